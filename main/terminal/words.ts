// The words of the command line, in the language of the settings. What `--json` prints is for programs: it stays English.

import { join } from 'node:path';
import type { RunbookInfo } from '../../shared/model/run.ts';
import { say, type Catalogue, type TranslationKeyOf, type Language, type Text } from '../../shared/text.ts';
import { localiseError, type ErrorMessageAndHint } from '../kit/app-error.ts';
import { escapeForTerminal, escapeMessageForTerminal } from './printable.ts';
import { readUserFile } from '../kit/files/user-file.ts';

let language: Language = 'en';

export function setTerminalLanguage(next: Language): void {
  language = next;
}

export function spokenLanguage(): Language {
  return language;
}

/** English where nothing else was chosen, or can be read. */
export async function readLanguageSetting(settingsFolder: string): Promise<Language> {
  try {
    const settings: unknown = JSON.parse(
      (await readUserFile(join(settingsFolder, 'settings.json'), 'stored')).value ?? '{}',
    );
    return (settings as { readonly language?: unknown }).language === 'ar' ? 'ar' : 'en';
  } catch {
    return 'en';
  }
}

/** The words of a folder. Names among the values cannot steer the terminal. */
export function terminalWords<Words extends Catalogue>(
  en: Words,
  ar: Catalogue,
): (key: TranslationKeyOf<Words>, values?: Text['values']) => string {
  return (key, values = {}) => {
    const safe = Object.entries(values).map(([name, value]) => [
      name,
      typeof value === 'string' ? escapeForTerminal(value) : value,
    ]);
    return say(language === 'ar' ? ar : en, { key, values: Object.fromEntries(safe) }, language);
  };
}

/** What went wrong, and below it what to do next. */
export function errorLines(error: ErrorMessageAndHint): readonly string[] {
  const { message, hint } = localiseError(error, language);
  return [message, ...(hint ? [`  ${hint}`] : [])].map(escapeMessageForTerminal);
}

/** The words of a runbook, as far as it has them in that language. */
export function runbookTranslator(texts: RunbookInfo['texts']): (text: Text) => string {
  return (text) => say(texts[language] ?? texts.en, text, texts[language] ? language : 'en');
}
