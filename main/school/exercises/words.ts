// What an attempt says by itself. All other words come from the exercise's file.

import { wordingsOf } from '../../../shared/text.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

export const exerciseWords = wordingsOf(en, ar);
