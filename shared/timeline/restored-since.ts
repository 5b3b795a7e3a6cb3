// Tells which losses a later restore has dealt with, so that the Overview stops reporting those and keeps the others. Pure.

import type { RunSummary } from '../model/run.ts';
import type { DataLossEvent } from '../model/timeline.ts';
import { matchesWildcard } from '../name-patterns.ts';

export type RestoreRun = Pick<RunSummary, 'status' | 'endedMs' | 'restored' | 'unrestored'>;
type Loss = Pick<DataLossEvent, 'database' | 'atMs' | 'collections' | 'families'>;

/** By what precedes the first wildcard of each pattern. */
function mayShareKeys(...patterns: readonly [string, string]): boolean {
  const [a, b] = patterns.map((pattern) => pattern.split(/[*?[\\]/, 1)[0]!) as [string, string];
  return a.startsWith(b) || b.startsWith(a);
}

/** A loss without names, such as a flush, is dealt with only by a restore of all keys, or by any restore of MongoDB. An undo brings it back. */
export function isRestoredSince(runs: readonly RestoreRun[], loss: Loss): boolean {
  return lastRestoreSince(runs, loss)?.restored !== undefined;
}

/** The last run that has restored some of the lost data, or has undone such a restore. */
export function lastRestoreSince<Run extends RestoreRun>(
  runs: readonly Run[],
  { database, atMs, collections, families }: Loss,
): Run | undefined {
  const meets = (restored: string): boolean =>
    database === 'redis'
      ? restored === '*' || (families ?? []).some((lost) => mayShareKeys(restored, lost))
      : (collections ?? ['*']).some((lost) => matchesWildcard(restored, lost) || matchesWildcard(lost, restored));
  return runs
    .filter(({ status, endedMs }) => status === 'done' && endedMs! >= atMs)
    .filter(({ restored, unrestored }) => (restored ?? unrestored)?.[database].some(meets))
    .sort((a, b) => b.endedMs! - a.endedMs!)[0];
}
