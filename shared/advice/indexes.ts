// What to do about an index. The scorecard, the commands and the screens all offer this.

import type { IndexRow, SuggestedIndex } from '../contract/mongo/insight.ts';
import { advise, type Advice } from './advice.ts';

export function suggestedIndexAdvice(namespace: string, { keys, collation }: SuggestedIndex): Advice {
  return advise('index.create', { namespace, keys, collation });
}

/** `mongo.drop-index` waits as long. Hiding an index resets its counters. */
const HIDDEN_MS = 86_400_000;

/** An index is hidden first, and dropped in a second run. Null in between. */
export function indexRemoval({ namespace, name: index, kinds, sinceMs }: IndexRow, nowMs: number): Advice | null {
  if (!kinds.includes('hidden')) return advise('index.hide', { namespace, index });
  return sinceMs !== null && nowMs - sinceMs >= HIDDEN_MS ? advise('index.drop', { namespace, index }) : null;
}

/** Null where its finding has no runbook. An index that enforces uniqueness or deletes documents is never offered for removal. */
export function indexAdvice(row: IndexRow, nowMs: number): Advice | null {
  const { namespace, keys, finding, kinds, build } = row;
  if (build) return advise('index.create', { namespace, keys, ...build });
  const hasDuty = kinds.includes('unique') || kinds.includes('ttl');
  return !hasDuty && (finding === 'unused' || finding === 'redundant' || finding === 'differs')
    ? indexRemoval(row, nowMs)
    : null;
}
