// The marks of a set in words, so that the board, the lists, the plans and the scorecard all say the same.

import type { BackupSet } from '../model/backup.ts';
import { wordingsOf, type Wording } from '../text.ts';
import type { Inconsistency, Omission, Shrink } from './marks.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const w = wordingsOf(en, ar);

const MAX_NAMES = 20;

export function inconsistencyWords(reason: Inconsistency): Wording {
  return w(`inconsistent.${reason}`);
}

export function omissionWords({ kind, names }: Omission): Wording {
  const what = w(`leftOut.${kind}`);
  if (names.length === 0) return what;
  const listed = names.slice(0, MAX_NAMES).join(', ') + (names.length > MAX_NAMES ? ', …' : '');
  return w('leftOut.named', { what, names: listed });
}

/** One line for each thing that the set leaves out. */
export function leftOutWords({ leftOut }: Pick<BackupSet, 'leftOut'>): readonly Wording[] {
  return leftOut === undefined ? [w('leftOut.unknown')] : leftOut.map(omissionWords);
}

export function shrinkWords({ side: database, of, name, before, now, comparedWith }: Shrink): Wording {
  const figures = { name, before, now, set: comparedWith };
  return of === 'total' || of === 'database' || of === 'bytes'
    ? w(`shrink.${of}.${database}`, figures)
    : w(`shrink.${of}`, figures);
}

/** One line for each figure that fell. An empty set is empty on both sides, which is said once. */
export function shrinksWords(shrinks: readonly Shrink[]): readonly Wording[] {
  return [...new Map(shrinks.map(shrinkWords).map((line) => [line.en, line])).values()];
}
