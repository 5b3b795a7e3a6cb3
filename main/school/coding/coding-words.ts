// What the coding tests say, in both languages: a verdict is kept, and may be read by the trainer in another language.

import { wordingsOf, type TranslationKeyOf } from '../../../shared/text.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

export type CodingTestTextKey = TranslationKeyOf<typeof en>;

export const codingTestWords = wordingsOf(en, ar);
