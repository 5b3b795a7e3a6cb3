// The words that all advice shares, whoever gives it.

import { wordingsOf } from '../text.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

export const adviceWords = wordingsOf(en, ar);
