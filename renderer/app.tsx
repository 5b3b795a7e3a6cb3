// The frame of the page, and in it the screen that the address names. A screen is loaded when somebody first opens it.

import { I18nProvider } from 'react-aria-components';
import { ScreenBody } from './components/Screen.tsx';
import { Skeleton } from './components/States.tsx';
import { FleetScreen } from './features/fleet/FleetScreen.tsx';
import { AppShell } from './features/shell/AppShell.tsx';
import { lazyComponent } from './lazy-component.tsx';
import { useRoute } from './route.ts';
import { SCREEN_DEFINITIONS } from './screens.ts';
import { useUi } from './stores/ui-store.ts';

const SCREENS = new Map(
  SCREEN_DEFINITIONS.map(({ id, load, loadOne }) => [
    id,
    { All: lazyComponent(load, <Waiting />), One: loadOne && lazyComponent(loadOne, <Waiting />) },
  ]),
);

/** What the component library reads its direction, its own words and its digits from. */
const LOCALES = { en: 'en', ar: 'ar-u-nu-latn' } as const;

export function App() {
  const route = useRoute();
  const language = useUi((state) => state.language);
  return (
    <I18nProvider locale={LOCALES[language]}>
      <AppShell>
        <ScreenOf {...route} />
      </AppShell>
    </I18nProvider>
  );
}

function ScreenOf({ screen, id, parameters, visit }: ReturnType<typeof useRoute>) {
  // Nearly every start opens it, so its code comes with the page.
  if (screen === 'fleet') return <FleetScreen />;
  const { All, One } = SCREENS.get(screen)!;
  return id !== undefined && One ? <One key={id} id={id} parameters={parameters} visit={visit} /> : <All />;
}

function Waiting() {
  return (
    <ScreenBody>
      <Skeleton lines={3} height={22} />
    </ScreenBody>
  );
}
