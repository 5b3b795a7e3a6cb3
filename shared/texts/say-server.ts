// Puts the engine's own texts into words where both languages are at hand: in the engine and on the command line.

import { say, type Catalogue, type Language, type TextFormatOptions, type Text, type Wording } from '../text.ts';
import arabic from './ar.json' with { type: 'json' };
import { ENGLISH_ENGINE_TEXTS, withTranslatedValues } from './texts.ts';
import { writeConcernText, type WriteConcernShortfall, type WriteConcernW } from '../readings/write-concern.ts';
import type { KeystoreUnavailableReason } from '../contract/app.ts';

export const ENGINE_TEXT_CATALOGUES: Readonly<Record<Language, Catalogue>> = { en: ENGLISH_ENGINE_TEXTS, ar: arabic };

/** A text of the engine (not of a runbook) in words. */
export function translateEngineText(text: Text, language: Language = 'en', manner?: TextFormatOptions): string {
  const spoken = withTranslatedValues(text, (key) => say(ENGINE_TEXT_CATALOGUES[language], { key }, language));
  return say(ENGINE_TEXT_CATALOGUES[language], spoken, language, manner);
}

/** A text of the engine as a value of another one. */
export function engineTextToWording(text: Text): Wording {
  return { en: translateEngineText(text), ar: translateEngineText(text, 'ar') };
}

/** What a write concern lacks, as a clause for the board and for plans. */
export function describeUnmetWriteConcern(w: WriteConcernW, shortfall: WriteConcernShortfall): Wording {
  if (shortfall.kind === 'unknown-mode')
    return engineTextToWording({ key: 'shortfall.mode', values: { w: writeConcernText(w) } });
  const { kind, tag, needed, configured, available } = shortfall;
  return engineTextToWording({
    key: `shortfall.${kind}.${tag === null ? 'members' : 'tag'}`,
    values: { w: writeConcernText(w), tag: tag ?? '', needed, have: kind === 'waits' ? available : configured },
  });
}

/** Why secrets are not kept here. */
export function describeKeystoreUnavailable(gap: KeystoreUnavailableReason | null): Wording {
  return engineTextToWording({ key: `keystore.${gap ?? 'locked'}` });
}

/** What the engine says of steps and of ways out of a run. */
const OF_RUNS = { en: ofRuns(ENGLISH_ENGINE_TEXTS), ar: ofRuns(arabic) };

function ofRuns(words: Catalogue): Catalogue {
  return Object.fromEntries(Object.entries(words).filter(([key]) => key.startsWith('engine.')));
}

/** A runbook's catalogues with the engine's own words beside its own. */
export function withEngineRunTexts<Texts extends Readonly<Partial<Record<Language, Catalogue>>>>(texts: Texts): Texts {
  const languages = Object.entries(texts) as [Language, Catalogue][];
  return Object.fromEntries(
    languages.map(([language, words]) => [language, { ...OF_RUNS[language], ...words }]),
  ) as unknown as Texts;
}
