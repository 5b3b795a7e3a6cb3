// The frame around every screen: top bar, banners, navigation, and the screen once there is a connected profile to show.

import { useEffect, useLayoutEffect, type ReactNode } from 'react';
import { useStore } from 'zustand';
import { Toasts } from '../../components/Toasts.tsx';
import { useWords, getUiTranslator } from '../../words/words.ts';
import { href, useRoute } from '../../route.ts';
import { screenDefinition, SCREEN_DEFINITIONS } from '../../screens.ts';
import { RequireConnection } from '../profiles/RequireConnection.tsx';
import { useAutoSelectProfile, profileEditorStore } from '../profiles/use-chosen-profile.ts';
import { useWaitingRunToast, useWaitingRunTitlePrefix } from '../run/RunAttention.tsx';
import { ScheduleResultNotifier } from '../schedules/ScheduleResultNotifier.tsx';
import { GlobalBanners } from './GlobalBanners.tsx';
import { KeyboardShortcutsDialog } from './KeyboardShortcutsDialog.tsx';
import { Navigation, NavigationItemTabs } from './Navigation.tsx';
import { CommandPalette } from './CommandPalette.tsx';
import { SignInPrompts } from './SignInPrompts.tsx';
import { TopBar } from './TopBar.tsx';
import { useKeyboardShortcuts } from './use-keys.ts';
import { useApplyThemeAndLanguage } from './use-settings.ts';
import { useUi } from '../../stores/ui-store.ts';
import { noteOrigin } from '../run/outcome/origin.ts';
import { lazyComponent } from '../../lazy-component.tsx';
import en from './en.json';
import { ErrorBoundary } from '../../components/States.tsx';

export function AppShell({ children }: { readonly children: ReactNode }) {
  const t = useWords(en);
  const { screen, visit } = useRoute();
  const name = useWords(screenDefinition(screen).words)('screen');
  useDesktopMenu();
  useKeyboardShortcuts();
  useApplyThemeAndLanguage();
  useAutoSelectProfile();
  useWaitingRunToast();
  const waiting = useWaitingRunTitlePrefix();

  useEffect(() => {
    document.title = `${waiting}${name} · ${t('brand')}`;
  }, [waiting, name, t]);
  useEffect(() => {
    window.addEventListener('hashchange', noteOrigin);
    return () => window.removeEventListener('hashchange', noteOrigin);
  }, []);
  useLayoutEffect(() => void document.getElementById('screen')?.scrollTo(0, 0), [screen]);
  // The button that led here has left the page, and the keyboard would begin again at the top bar.
  useEffect(() => {
    if (visit > 1 && document.activeElement === document.body)
      document.getElementById('screen')?.focus({ preventScroll: true });
  }, [visit]);

  return (
    <div className="stack h-full overflow-hidden bg-panel">
      <a
        className="absolute -top-60 start-12 z-70 px-14 py-8 rounded-small bg-raised focus-visible:top-10"
        href="#screen"
        onClick={skipToScreen}
      >
        {t('skip')}
      </a>
      <TopBar />
      <ErrorBoundary>
        <GlobalBanners />
      </ErrorBoundary>
      <div className="relative flex flex-1 min-h-0">
        <Navigation />
        <main
          id="screen"
          className="@container-size/screen stack flex-1 min-w-0 overflow-auto bg-background outline-none has-data-sticky-bottom:scroll-pb-140"
          tabIndex={-1}
        >
          <NavigationItemTabs />
          <ErrorBoundary resetKey={visit}>
            <RequireConnection>{children}</RequireConnection>
          </ErrorBoundary>
        </main>
        <ErrorBoundary>
          <HelpHost />
        </ErrorBoundary>
      </div>
      <CommandPalette />
      <KeyboardShortcutsDialog />
      <ErrorBoundary>
        <ProfileEditorHost />
      </ErrorBoundary>
      <ScheduleResultNotifier />
      <SignInPrompts />
      <Toasts />
    </div>
  );
}

/** The address belongs to the router, so the link moves the focus itself. */
function skipToScreen(event: { preventDefault(): void }): void {
  event.preventDefault();
  document.getElementById('screen')?.focus();
}

/** The page tells the shell its screens, by their names, and the language somebody reads. */
function useDesktopMenu(): void {
  const language = useUi((state) => state.language);
  useEffect(() => {
    const screens = SCREEN_DEFINITIONS.map(({ id, words }) => ({
      name: getUiTranslator(words)('screen'),
      address: href(id),
    }));
    window.marsad?.showMenu?.({ language, screens });
  }, [language]);
}

// Keeps the help and the editor out of the first load: their code comes when they are opened.

const HelpPanel = lazyComponent(async () => (await import('../help/HelpPanel.tsx')).HelpPanel);

function HelpHost() {
  const help = useUi((state) => state.help);
  return help && <HelpPanel taskId={help.task} />;
}

const ProfileEditor = lazyComponent(async () => (await import('../profiles/ProfileEditor.tsx')).ProfileEditor);

function ProfileEditorHost() {
  const editing = useStore(profileEditorStore, (state) => state.editing);
  return editing && <ProfileEditor {...editing} />;
}
