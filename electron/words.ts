// Words of the shell: its menu, its tray and its questions, in the language that the page shows.

import { say, type Language, type Text } from '../shared/text.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const WORDS = { en, ar };
let language: Language = 'en';
const listeners = new Set<() => void>();

export function t(key: keyof typeof en, values?: Text['values']): string {
  return say(WORDS[language], values ? { key, values } : { key }, language);
}

export function setShellLanguage(next: Language): void {
  if (next === language) return;
  language = next;
  for (const listener of listeners) listener();
}

export function onShellLanguageChange(listener: () => void): void {
  listeners.add(listener);
}

export function shellLocale(): string {
  return language === 'ar' ? 'ar-u-nu-latn' : 'en-GB';
}
