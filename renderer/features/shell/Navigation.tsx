// The places, in the order of a shift: what is true, what can be done, what could be better. Collapses to icons on narrow windows.

import { Button } from 'react-aria-components';
import { CircleHelp } from 'lucide-react';
import { worseHealth, type FleetSubsystem, type Health } from '../../../shared/model/health.ts';
import { COLOUR_TONE_CLASSES } from '../../components/Health.tsx';
import { NavigationTabs } from '../../components/Screen.tsx';
import { NAVIGATION_GROUPS, navigationItemOfScreen, NAVIGATION_ITEMS, type NavigationItem } from '../../places.ts';
import { href, useRoute } from '../../route.ts';
import { screenDefinition } from '../../screens.ts';
import { useSelectedProfileRow } from '../../stores/profile-store.ts';
import { toggleHelp, useUi } from '../../stores/ui-store.ts';
import { useStream } from '../../stores/use-stream.ts';
import { useWords, getUiTranslator } from '../../words/words.ts';
import en from './en.json';
import { causesAmong, causesIn } from '../../../shared/texts/problem-order.ts';

const ITEM =
  'row relative gap-10 w-full min-h-34 px-10 py-4 rounded-small font-medium text-muted transition-colors hover:text-text aria-[current]:bg-raised aria-[current]:font-semibold aria-[current]:text-text aria-expanded:text-text -outline-offset-2 max-narrow:justify-center max-narrow:px-4';
const NAME = 'flex-1 text-start whitespace-nowrap max-narrow:sr-only';

export function Navigation() {
  const t = useWords(en);
  const isHelpOpen = useUi((state) => state.help !== null);
  return (
    <nav
      className="stack flex-none gap-20 w-204 px-10 pt-22 pb-12 overflow-auto border-e border-line bg-panel max-narrow:w-56"
      aria-label={t('navigation')}
    >
      {NAVIGATION_GROUPS.map((group) => (
        <div key={group}>
          <div className="small px-10 mb-8 font-semibold tracking-[0.06em] uppercase rtl:tracking-normal max-narrow:sr-only">
            {t(group)}
          </div>
          <ul>
            <Items group={group} />
          </ul>
        </div>
      ))}
      <ul className="mt-auto pt-10 border-t border-line">
        <li title={t('help')}>
          <Button
            className={`${ITEM} border-0 bg-transparent cursor-pointer`}
            aria-expanded={isHelpOpen}
            onPress={toggleHelp}
          >
            <CircleHelp size={16} strokeWidth={1.8} aria-hidden />
            <span className={NAME}>{t('help')}</span>
          </Button>
        </li>
        <Items group="foot" />
      </ul>
    </nav>
  );
}

function Items({ group }: Pick<NavigationItem, 'group'>) {
  return NAVIGATION_ITEMS.filter((place) => place.group === group).map((place) => (
    <Item key={place.screens[0]} place={place} />
  ));
}

function Item({ place }: { readonly place: NavigationItem }) {
  const { id: screen, letter, Icon } = screenDefinition(place.screens[0]);
  const name = useNameOf(place);
  const here = place.screens.includes(useRoute().screen);
  const row = useSelectedProfileRow();
  const area = screen === 'backups' ? 'backup' : screen === 'fleet' ? 'all' : undefined;
  return (
    <li>
      <a
        className={ITEM}
        href={href(screen)}
        aria-current={here ? 'page' : undefined}
        aria-keyshortcuts={letter && `g ${letter}`}
        title={name}
      >
        <Icon size={16} strokeWidth={1.8} aria-hidden />
        <span className={NAME}>{name}</span>
        {area && row && row.connection !== 'idle' && <ProblemBadge profileId={row.profile.id} area={area} />}
      </a>
    </li>
  );
}

function useNameOf({ name, screens }: NavigationItem): string {
  const t = useWords(en);
  return name === undefined ? getUiTranslator(screenDefinition(screens[0]).words)('screen') : t(`place.${name}`);
}

/** The screens of the place that is open. They stand outside of the screen, so that the focus stays on them when it changes. */
export function NavigationItemTabs() {
  const { screen, id } = useRoute();
  const place = navigationItemOfScreen(screen);
  const name = useNameOf(place);
  const hasConnection = useSelectedProfileRow() !== undefined;
  // One plan, run or incident has its way back above its title.
  const showsOne = id !== undefined && screenDefinition(screen).loadOne !== undefined;
  if (place.screens.length === 1 || place.hasOwnTabs || showsOne || !hasConnection) return null;
  return (
    <div className="flex-none px-20 pt-8 -mb-6">
      <NavigationTabs
        label={name}
        tabs={place.screens
          .filter((each) => each === screen || !place.untabbed?.includes(each))
          .map((each) => ({
            name: getUiTranslator(screenDefinition(each).words)('screen'),
            href: href(each),
            isHere: each === screen,
          }))}
      />
    </div>
  );
}

/** How many things are wrong, beside the screen that shows them. */
function ProblemBadge({ profileId, area }: { readonly profileId: string; readonly area: FleetSubsystem | 'all' }) {
  const t = useWords(en);
  const { count, health } = useStream('fleet.watch', { profileId }, ({ data }) => {
    const problems = area === 'all' ? causesAmong(data?.problems ?? {}) : causesIn(data?.problems ?? {}, area);
    return {
      count: problems.length,
      health: problems.reduce<Health>((worst, problem) => worseHealth(worst, problem.health), 'healthy'),
    };
  });
  if (count === 0) return null;
  return (
    <span
      className={`text-label font-medium max-narrow:absolute max-narrow:top-0 max-narrow:end-3 ${COLOUR_TONE_CLASSES[health]}`}
    >
      <span aria-hidden>{count}</span>
      <span className="sr-only">{t('problems', { count })}</span>
    </span>
  );
}
