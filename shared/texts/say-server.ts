// Puts the engine's own texts into words where both languages are at hand: in the engine and on the command line.

import { say, type Catalogue, type Language, type TextFormatOptions, type Text, type Wording } from '../text.ts';
import arabic from './ar.json' with { type: 'json' };
import { ENGLISH, withSpokenValues } from './texts.ts';
import { writeConcernText, type WriteConcernShortfall, type WriteConcernW } from '../readings/write-concern.ts';
import type { KeystoreUnavailableReason } from '../contract/app.ts';

export const SERVER_TEXTS: Readonly<Record<Language, Catalogue>> = { en: ENGLISH, ar: arabic };

/** A text of the engine (not of a runbook) in words. */
export function sayServer(text: Text, language: Language = 'en', manner?: TextFormatOptions): string {
  const spoken = withSpokenValues(text, (key) => say(SERVER_TEXTS[language], { key }, language));
  return say(SERVER_TEXTS[language], spoken, language, manner);
}

/** A text of the engine as a value of another one. */
export function serverWording(text: Text): Wording {
  return { en: sayServer(text), ar: sayServer(text, 'ar') };
}

/** What a write concern lacks, as a clause for the board and for plans. */
export function shortfallWording(w: WriteConcernW, shortfall: WriteConcernShortfall): Wording {
  if (shortfall.kind === 'unknown-mode')
    return serverWording({ key: 'shortfall.mode', values: { w: writeConcernText(w) } });
  const { kind, tag, needed, configured, available } = shortfall;
  return serverWording({
    key: `shortfall.${kind}.${tag === null ? 'members' : 'tag'}`,
    values: { w: writeConcernText(w), tag: tag ?? '', needed, have: kind === 'waits' ? available : configured },
  });
}

/** Why secrets are not kept here. */
export function keystoreWording(gap: KeystoreUnavailableReason | null): Wording {
  return serverWording({ key: `keystore.${gap ?? 'locked'}` });
}

/** What the engine says of steps and of ways out of a run. */
const OF_RUNS = { en: ofRuns(ENGLISH), ar: ofRuns(arabic) };

function ofRuns(words: Catalogue): Catalogue {
  return Object.fromEntries(Object.entries(words).filter(([key]) => key.startsWith('engine.')));
}

/** A runbook's catalogues with the engine's own words beside its own. */
export function withRunTexts<Texts extends Readonly<Partial<Record<Language, Catalogue>>>>(texts: Texts): Texts {
  const languages = Object.entries(texts) as [Language, Catalogue][];
  return Object.fromEntries(
    languages.map(([language, words]) => [language, { ...OF_RUNS[language], ...words }]),
  ) as unknown as Texts;
}
