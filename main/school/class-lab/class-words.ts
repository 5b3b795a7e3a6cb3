// What the class lab tells, in both languages: the supervisor does not know who will read it.

import { wordingsOf } from '../../../shared/text.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

export const classLabWords = wordingsOf(en, ar);
