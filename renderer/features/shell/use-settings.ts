// The console's settings, as a stream; what is chosen on one screen is seen on all.

import { useEffect } from 'react';
import type { Settings } from '../../../shared/model/settings.ts';
import { showErrorToast } from '../../components/toasts.ts';
import { call } from '../../rpc/connection.ts';
import { setUiLanguage } from '../../words/words.ts';
import { applyTheme, uiStore } from '../../stores/ui-store.ts';
import { useStream } from '../../stores/use-stream.ts';

export const THEMES: readonly Settings['theme'][] = ['system', 'dark', 'light'];
export const OTHER_LANGUAGE = { en: 'ar', ar: 'en' } as const;

export function useSettings(): Settings | undefined {
  return useStream('settings.watch', {}, ({ data }) => data?.settings);
}

/** Saves what changed; a failure is said, and the stream keeps showing what really holds. */
export function saveSettings(change: Partial<Settings>): void {
  call('settings.save', change).catch(showErrorToast);
}

/** Applied at once, then remembered. */
export function chooseTheme(theme: Settings['theme']): void {
  applyTheme(theme);
  saveSettings({ theme });
}

export function switchLanguage(): void {
  const language = OTHER_LANGUAGE[uiStore.getState().language];
  setUiLanguage(language).then(() => saveSettings({ language }), showErrorToast);
}

/** Paints the page as the settings say. */
export function useApplyThemeAndLanguage(): void {
  const settings = useSettings();
  const theme = settings?.theme;
  const language = settings?.language;
  useEffect(() => {
    if (theme !== undefined) applyTheme(theme);
  }, [theme]);
  useEffect(() => {
    if (language === undefined) return;
    setUiLanguage(language).catch(showErrorToast);
  }, [language]);
}
