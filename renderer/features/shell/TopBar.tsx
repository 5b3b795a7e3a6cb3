// Brand, which servers, how live, search, the look of the console, and how much is allowed.

import { Button } from 'react-aria-components';
import { Languages, Monitor, Moon, Search, Sun } from 'lucide-react';
import { Code } from '../../components/Code.tsx';
import { formatUtcOffset } from '../../words/format.ts';
import { useWords } from '../../words/words.ts';
import { href } from '../../route.ts';
import { useSelectedProfileRow } from '../../stores/profile-store.ts';
import { uiStore, useUi } from '../../stores/ui-store.ts';
import { useStream } from '../../stores/use-stream.ts';
import { ProfileMenu } from '../profiles/ProfileMenu.tsx';
import { TopBarChip, PollIntervalControl } from './PollIntervalControl.tsx';
import { ReadOnlyControl } from './ReadOnlyControl.tsx';
import { chooseTheme, OTHER_LANGUAGE, switchLanguage } from './use-settings.ts';
import markUrl from '../../../assets/mark.svg';
import en from './en.json';

const IS_APPLE = navigator.platform.startsWith('Mac');
/** One button goes round. */
const NEXT_THEME = { system: 'dark', dark: 'light', light: 'system' } as const;
const THEME_ICONS = { system: Monitor, dark: Moon, light: Sun };

export function TopBar() {
  const t = useWords(en);
  const row = useSelectedProfileRow();
  return (
    <header className="row flex-none gap-12 min-h-52 px-16 border-b border-line bg-panel max-small:flex-wrap max-small:gap-8 max-small:px-12 max-small:py-10">
      <a className="row gap-8 w-188 rounded-small max-narrow:w-auto max-narrow:me-4" href={href('fleet')}>
        <img src={markUrl} alt="" width="24" height="24" />
        <span className="text-[15px] font-title max-narrow:sr-only">{t('brand')}</span>
      </a>
      <ProfileMenu />
      {row && row.connection !== 'idle' && <PollIntervalControl profileId={row.profile.id} />}
      <OtherConnections />
      <div className="flex flex-1 justify-end gap-[inherit] min-w-0 max-small:flex-[1_0_auto]">
        <bdi className="small self-center flex-none" title={t('zone')}>
          {formatUtcOffset()}
        </bdi>
        <SearchButton />
        <LanguageSwitch />
        <ThemeSwitch />
        {row && <ReadOnlyControl row={row} />}
      </div>
    </header>
  );
}

/** It only counts them: nothing is connected before somebody asks. */
function OtherConnections() {
  const t = useWords(en);
  const others = useStream('profiles.watch', {}, ({ data }) => Object.keys(data?.profiles ?? {}).length - 1);
  if (others < 1) return null;
  return (
    <a className="small whitespace-nowrap hover:text-text max-medium:hidden" href={href('connections')}>
      {t('allConnections', { all: others + 1 })}
    </a>
  );
}

/** Opens the palette; looks like the search field it leads to. */
function SearchButton() {
  const t = useWords(en);
  return (
    <Button
      className="row flex-[0_1_290px] gap-8 min-w-120 h-30 ps-10 pe-8 py-0 border border-line-strong rounded-small bg-raised text-[12px] text-muted cursor-pointer data-hovered:bg-hover max-small:flex-none max-small:justify-center max-small:min-w-30 max-small:px-0"
      aria-keyshortcuts="Control+K Meta+K"
      onPress={() => uiStore.setState({ isPaletteOpen: true })}
    >
      <Search size={14} aria-hidden className="flex-none" />
      <span className="truncate flex-1 text-start max-small:sr-only">{t('search')}</span>
      <kbd className="px-6 border border-line-strong rounded-[5px] text-label max-small:hidden" aria-hidden>
        <Code>{IS_APPLE ? '⌘ K' : 'Ctrl K'}</Code>
      </kbd>
    </Button>
  );
}

/** The other language, by its own name: one press shows the whole console in it. */
function LanguageSwitch() {
  const t = useWords(en);
  const other = OTHER_LANGUAGE[useUi((state) => state.language)];
  return (
    <TopBarChip aria-label={t('language.label', { language: t('language.name') })} onPress={switchLanguage}>
      <Languages size={15} aria-hidden className="hidden max-medium:block" />
      <span className="max-medium:sr-only" lang={other}>
        {t('language.name')}
      </span>
    </TopBarChip>
  );
}

function ThemeSwitch() {
  const t = useWords(en);
  const themeChoice = useUi((state) => state.themeChoice);
  const Icon = THEME_ICONS[themeChoice];
  return (
    <TopBarChip
      className="justify-center w-30 px-0 border-line-strong"
      aria-label={t('theme.label', { theme: t(`theme.${themeChoice}`) })}
      onPress={() => chooseTheme(NEXT_THEME[themeChoice])}
    >
      <Icon size={15} aria-hidden />
    </TopBarChip>
  );
}
