// Which slices of a store go, once retention has decided about its full backups. Pure.

import { toMongoBaseBackup } from './coverage.ts';
import type { OplogSlice } from '../model/coverage.ts';
import { compareClusterTimes, msToClusterTime } from './moment.ts';
import type { ReplStreamSlice } from '../model/redis-coverage.ts';
import { redisBaseBackups, unneededRedisSliceIds } from './redis-coverage.ts';
import { isBackupExpired, type BackupRetentionDecision, type StoreRetention } from './retention.ts';

const DAY_MS = 86_400_000;

/**
 * Slices of a store that no moment of its days is restored with: those that end before the sets that `setsNeededFor` names, or before
 * the days themselves where no set does. A rule without days keeps them from the oldest set that stays. The last slice always
 * stays: the next one goes on from it. None goes while a set of MongoDB is held, or another store is behind. Oldest first.
 */
export function expiredOplogSlices(
  { rule, fates, isAwaited }: StoreRetention,
  slices: readonly OplogSlice[],
  nowMs: number,
): readonly OplogSlice[] {
  if (isAwaited || fates.some(({ set, keptBy }) => set.mongo !== null && keptBy.includes('held'))) return [];
  const inOrder = [...slices].sort((a, b) => compareClusterTimes(a.upTo, b.upTo));
  const bases = fates.flatMap(({ set, keptBy }) => {
    const base = toMongoBaseBackup(set);
    return base === null ? [] : [{ moment: base.moment, keptBy }];
  });
  const ofDays = rule.days === undefined ? [] : [msToClusterTime(nowMs - rule.days * DAY_MS)];
  const staying = bases.filter((base) => (ofDays.length > 0 ? isBaseOfSlices(base) : !isBackupExpired(base)));
  const [first] = [...ofDays, ...staying.map(({ moment }) => moment)].sort(compareClusterTimes);
  return first === undefined ? [] : inOrder.slice(0, -1).filter(({ upTo }) => compareClusterTimes(upTo, first) < 0);
}

/** The same of Redis' replication stream. `slices`: oldest first. */
export function expiredRedisSlices(
  { rule, fates, isAwaited }: StoreRetention,
  slices: readonly ReplStreamSlice[],
  nowMs: number,
): readonly ReplStreamSlice[] {
  if (isAwaited || fates.some(({ set, keptBy }) => set.redis !== null && keptBy.includes('held'))) return [];
  const fromMs = rule.days === undefined ? -Infinity : nowMs - rule.days * DAY_MS;
  const staying = fates.filter(
    (fate) => !isBackupExpired(fate) && fate.set.positions && (fate.set.startedMs > fromMs || isBaseOfSlices(fate)),
  );
  const sets = staying.map(({ set }) => set);
  const firstMs = sets.at(-1)?.startedMs ?? -Infinity;
  const unneeded = new Set(unneededRedisSliceIds(redisBaseBackups(sets, sets[0]?.profileId ?? ''), slices));
  return slices.filter(({ id, upToMs }) => unneeded.has(id) && upToMs < firstMs);
}

const isBaseOfSlices = ({ keptBy }: Pick<BackupRetentionDecision, 'keptBy'>): boolean =>
  keptBy.some((reason) => ['needed', 'awaited', 'reading', 'unreplaced'].includes(reason));
