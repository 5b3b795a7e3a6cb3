// Opens the backup and the saved writes that lead through the window of a revert, and on to the present.

import type { InheritedOplogRange } from '../../../shared/backups/branches.ts';
import { clusterTimeToMs, compareClusterTimes, minClusterTime } from '../../../shared/backups/moment.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import type { RedisPitrCoverage } from '../../../shared/model/redis-coverage.ts';
import { mapConcurrently } from '../../kit/at-once.ts';
import { afterTransientError } from '../../servers/mongo/transient-errors.ts';
import { isContinuousBackupOn } from '../continuous/heartbeat.ts';
import { canReadOplog, oldestOplogEntry } from '../../servers/mongo/oplog/find-entry.ts';
import { openOplogSlice, type PlannedOplogSlice } from '../mongo/oplog/open-slice.ts';
import { readPartialMongoCoverage, withOplogRolloverCheck } from './read-coverage.ts';
import { readRedisPitrCoverage } from '../redis/stream/read-stream.ts';
import type { MongoRevertSource } from '../revert/mongo/indexed-writes.ts';
import type { RedisRevertSource } from '../revert/redis/change-set.ts';
import type { RecoveryContext } from '../context.ts';
import { withKeptSlices } from './kept-slices.ts';
import { planMongoPitr } from './planner.ts';
import {
  mongoSpansForRevert,
  redisRouteForRevert,
  type MongoRevertWindow,
  type RedisRevertWindow,
} from './revert-window.ts';
import { CONTINUOUS_BACKUP_WAIT_MS, waitForContinuousBackup } from './until-saved.ts';
import type { OplogSlice } from '../../../shared/model/coverage.ts';
import { mongoTimeMs } from '../../servers/mongo/clock.ts';
import { redisClock } from '../../servers/redis/clock.ts';
import { retry } from '../../../shared/errors/retry.ts';

const SLICES_AT_ONCE = 8;

export interface PlannedRevertHistory {
  /** False if the writes between the last saved one and now cannot be read. */
  readonly isComplete: boolean;
  /** All slices of the span in which the window begins, also those before the backup. */
  readonly slices: readonly (OplogSlice & PlannedOplogSlice)[];
  open(): Promise<MongoRevertSource>;
}

export async function planMongoRevertHistory(
  { backups, profile, clock, mongo, signal }: RecoveryContext,
  window: MongoRevertWindow,
): Promise<PlannedRevertHistory> {
  const client = mongo!.client();
  const coverage = await withOplogRolloverCheck(await readPartialMongoCoverage(backups, profile.id), mongo, clock);
  const oldest = await retry(
    async () => ((await canReadOplog(client)) ? (await oldestOplogEntry(client)).at : null),
    afterTransientError(signal),
  );
  const continuesInOplog = ({ slices, to, sharedUpTo }: InheritedOplogRange): boolean => {
    const end = slices.at(-1)?.upTo ?? to;
    return oldest !== null && compareClusterTimes(oldest, minClusterTime(end, sharedUpTo ?? end)) <= 0;
  };
  // What continuous backup is about to save is read from the server, so that nobody has to wait for it.
  const isBeingSaved =
    clusterTimeToMs(window.upTo) <= (await mongoTimeMs(client, clock)) &&
    (await isContinuousBackupOn({ backups, clock }, profile.id));
  const spans = mongoSpansForRevert(
    coverage,
    window,
    (found) => continuesInOplog(found[0]!) && (window.isPosition || (found.length === 1 && isBeingSaved)),
  );
  const { to, branch } = spans[0]!;
  const isComplete = continuesInOplog(spans[0]!);
  const { set } = await planMongoPitr(backups, profile.id, { moment: minClusterTime(window.after, to), branch });
  const needed = spans.slice(0, isComplete ? 1 : undefined).flatMap((span) =>
    span.slices
      .filter(({ upTo }) => compareClusterTimes(upTo, set.moment) >= 0)
      .filter(({ after, upTo }) => compareClusterTimes(after, span.sharedUpTo ?? upTo) < 0)
      .map((slice) => ({ ...slice, branch: span.branch, sharedUpTo: span.sharedUpTo })),
  );
  const source = { oplog: withKeptSlices(backups).oplog, profileId: profile.id, signal };
  return {
    isComplete,
    slices: spans[0]!.slices.map((slice) => ({ ...slice, branch, sharedUpTo: spans[0]!.sharedUpTo })),
    open: async () => ({
      set: await backups.open(set.id, { signal }),
      after: set.moment,
      slices: await mapConcurrently(needed, SLICES_AT_ONCE, (slice) => openOplogSlice(source, slice), signal),
      client: isComplete ? client : null,
      signal,
    }),
  };
}

/** `seenUpToMs`: it waits for the writes up to then. The caller adds the temporary server. */
export async function planRedisRevertHistory(
  context: RecoveryContext,
  window: RedisRevertWindow,
  seenUpToMs = window.toMs,
): Promise<Omit<RedisRevertSource, 'replay' | 'temporaryServer' | 'withReadableBases'>> {
  const { backups, profile, clock, signal } = context;
  const coverageNow = (): Promise<RedisPitrCoverage> => readRedisPitrCoverage(backups, profile.id);
  const savedUpTo = async (): Promise<number | undefined> => (await coverageNow()).spans.at(-1)?.toMs;
  await waitForContinuousBackup(context, seenUpToMs, CONTINUOUS_BACKUP_WAIT_MS, savedUpTo);
  const { point, reaches } = redisRouteForRevert(await coverageNow(), window);
  return {
    backups: withKeptSlices(backups),
    // The history of a key can be read while Redis is down.
    clock: context.redis ? await redisClock(context.redis, clock).catch(discardAs('optional', () => clock)) : clock,
    signal,
    point,
    laterReaches: reaches.slice(1),
    isComplete:
      reaches.length === 1 && reaches[0]!.toMs >= Math.max(seenUpToMs, clock.now() - 2 * CONTINUOUS_BACKUP_WAIT_MS),
    async untilSaved() {
      const nowMs = Math.floor(clock.now());
      await waitForContinuousBackup(context, nowMs, CONTINUOUS_BACKUP_WAIT_MS, savedUpTo);
      const { base, branch } = reaches[0]!;
      return (await coverageNow()).reaches.some(
        (each) => each.base.id === base.id && each.branch === branch && each.toMs >= nowMs,
      );
    },
    async shardsNow() {
      backups.stream.expire();
      const now = (await coverageNow()).reaches;
      return reaches.map(
        ({ base, branch }) => now.findLast((each) => each.base.id === base.id && each.branch === branch)?.shards ?? [],
      );
    },
  };
}
