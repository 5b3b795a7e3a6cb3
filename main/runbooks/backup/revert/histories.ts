// Asks the planner for the backup and the saved writes that lead through the window of a revert, and on to the present.

import { randomUUID } from 'node:crypto';
import { DATABASE_KIND_LABELS } from '../../../../shared/backups/marks.ts';
import {
  compareClusterTimes,
  minClusterTime,
  formatExactUtcTime,
  maxClusterTime,
  formatClusterTimeUtc,
  clusterTimeToMs,
  type ClusterTime,
} from '../../../../shared/backups/moment.ts';
import { AppError } from '../../../../shared/errors.ts';
import type { TimePeriod, RedisPitrCoverage, RedisRestorableRange } from '../../../../shared/model/redis-coverage.ts';
import type { TimelineDatabaseKind } from '../../../../shared/model/timeline.ts';
import { periodsContainTime } from '../../../../shared/timeline/marks.ts';
import { readBackupHeartbeat } from '../../../backup/continuous/heartbeat.ts';
import { canReadOplog, oldestOplogEntry } from '../../../backup/mongo/oplog/find-entry.ts';
import { openOplogSlice } from '../../../backup/mongo/oplog/open-slice.ts';
import { readMongoPitrCoverage, withOplogRolloverCheck } from '../../../backup/read-coverage.ts';
import { planMongoPitr, lookUpRedisRestorePoint } from '../../../backup/recovery/planner.ts';
import type { RedisPitrTarget } from '../../../backup/redis/replay/history.ts';
import { readRedisPitrCoverage } from '../../../backup/redis/stream/read-stream.ts';
import type { MongoRevertSource } from '../../../backup/revert/mongo/mongo-mistake.ts';
import { retryReadAfterElection } from '../../../backup/revert/mongo/oplog-reader.ts';
import type { RedisRevertSource } from '../../../backup/revert/redis/redis-mistake.ts';
import type { MongoRevertSelection, RedisRevertSelection } from '../../../backup/revert/selection.ts';
import { appError } from '../../../kit/app-error.ts';
import { mapConcurrently } from '../../../kit/at-once.ts';
import type { RunbookContext } from '../../../runbook/runbook.ts';
import { waitForContinuousBackup } from '../restore/until-saved.ts';
import { removeReplayedBackup, replayFullShardHistories } from '../restore/redis-state.ts';
import type { RevertRequest } from './parameters.ts';
import { parseRevertTime } from './selections.ts';

/** Continuous backup saves more often than this. */
const SAVED_WITHIN_MS = 12_000;

function notCovered(
  database: TimelineDatabaseKind,
  field: 'from' | 'to',
  spans: readonly (readonly string[])[],
): AppError {
  const values = {
    database: DATABASE_KIND_LABELS[database],
    covered: spans
      .slice(-3)
      .map((ends) => ends.join(' – '))
      .join(', '),
  };
  return appError('bad_request', spans.length === 0 ? 'revert.never-saved' : 'revert.not-covered', values, {
    details: { field },
  });
}

export interface PlannedRevertHistory {
  /** False if the writes between the last saved one and now cannot be read. */
  readonly isComplete: boolean;
  open(): Promise<MongoRevertSource>;
}

/** `upTo` must be covered, too. */
export async function planMongoRevertHistory(
  context: RunbookContext,
  after: ClusterTime,
  upTo: ClusterTime,
): Promise<PlannedRevertHistory> {
  const { backups, profile, clock, mongo, signal } = context;
  const client = mongo!.client();
  const coverage = await withOplogRolloverCheck(await readMongoPitrCoverage(backups, profile.id), mongo, clock);
  // The live data descends from the newest branch alone.
  const branch = coverage.forks?.at(-1)?.branch ?? coverage.spans.at(-1)?.branch;
  if (coverage.diverged) throw appError('conflict', 'revert.diverged');
  const spans = coverage.spans.filter((span) => span.branch === branch);
  const refusal = (field: 'from' | 'to'): AppError =>
    notCovered(
      'mongo',
      field,
      spans.map(({ from, to }) => [from, to].map(formatClusterTimeUtc)),
    );
  const span = spans.findLast(({ from }) => compareClusterTimes(from, after) <= 0);
  if (span === undefined) throw refusal('from');
  const end = span.slices.at(-1)?.upTo ?? span.to;
  const isComplete = await retryReadAfterElection(
    async () => (await canReadOplog(client)) && compareClusterTimes((await oldestOplogEntry(client)).at, end) <= 0,
    signal,
  );
  if (compareClusterTimes(upTo, span.to) > 0) {
    // What continuous backup is about to save is read from the server, so that nobody has to wait for it.
    const isBeingSaved =
      isComplete &&
      span === spans.at(-1) &&
      clusterTimeToMs(upTo) <= clock.now() &&
      (await readBackupHeartbeat(backups, profile.id))?.on;
    if (!isBeingSaved) throw refusal('to');
  }
  const { set } = await planMongoPitr(backups, profile.id, { moment: minClusterTime(after, span.to), branch });
  const needed = spans
    .slice(spans.indexOf(span), isComplete ? spans.indexOf(span) + 1 : undefined)
    .flatMap(({ slices }) => slices)
    .filter((slice) => compareClusterTimes(slice.upTo, set.moment) >= 0);
  const source = { oplog: backups.oplog, profileId: profile.id, signal };
  return {
    isComplete,

    open: async () => ({
      set: await backups.open(set.id, { signal }),
      after: set.moment,
      slices: await mapConcurrently(
        needed,
        8,
        (slice) => openOplogSlice(source, { ...slice, branch: span.branch }),
        signal,
      ),
      client: isComplete ? client : null,
      signal,
    }),
  };
}

/** The last point in time of the window that has to be covered. A mark is made of saved writes, so its beginning is enough. */
export function mongoRevertWindow(
  { rules }: MongoRevertSelection,
  asked: RevertRequest,
): readonly [after: ClusterTime, upTo: ClusterTime] {
  const starts = rules.map(({ after }) => after);
  return [
    starts.reduce(minClusterTime),
    asked.mark ? starts.reduce(maxClusterTime) : parseRevertTime(asked, 'to').moment,
  ];
}

export function redisRevertWindow({ rules }: RedisRevertSelection): TimePeriod & { readonly isFlush: boolean } {
  const isFlush = rules.every(({ kinds }) => kinds.join() === 'drop');
  return {
    fromMs: Math.min(...rules.map(({ fromMs }) => fromMs)),
    toMs: Math.max(...rules.map(({ toMs }) => toMs)) - 1,
    isFlush,
  };
}

/** `isFlush`: a flush is a place in the stream, which is exact even where times are not. `seenUpToMs`: it waits for the writes up to then. */
export async function planRedisRevertHistory(
  context: RunbookContext,
  { fromMs, toMs, isFlush }: ReturnType<typeof redisRevertWindow>,
  seenUpToMs = toMs,
): Promise<RedisRevertSource> {
  const { backups, profile, clock, signal } = context;
  const coverageNow = (): Promise<RedisPitrCoverage> => readRedisPitrCoverage(backups, profile.id);
  await waitForContinuousBackup(
    context,
    seenUpToMs,
    SAVED_WITHIN_MS,
    async () => (await coverageNow()).spans.at(-1)?.toMs,
  );
  const { spans: all, reaches } = await coverageNow();
  const branch = reaches.at(-1)?.branch;
  const spans = all.filter((span) => (span.branch ?? branch) === branch);
  const time: RedisPitrTarget = { atMs: fromMs, ...(branch && { branch }), ...(isFlush && { stop: 'flush' }) };
  const answer = await lookUpRedisRestorePoint(backups, profile.id, time);
  const refusal = (field: 'from' | 'to'): AppError =>
    notCovered(
      'redis',
      field,
      spans.map((span) => [span.fromMs, span.toMs].map(formatExactUtcTime)),
    );
  if (!answer.possible) throw refusal('from');
  const { point } = answer;
  const isOwn = (reach: RedisRestorableRange): boolean => reach.base.id === point.setId && reach.branch === branch;
  const reach = reaches.findLast(isOwn);
  if (reach === undefined || reach.toMs < toMs || !(isFlush || periodsContainTime(spans, toMs))) throw refusal('to');
  return {
    backups,
    clock,
    signal,
    point,
    isComplete: reach.toMs >= Math.max(seenUpToMs, clock.now() - 2 * SAVED_WITHIN_MS),
    async shardsNow() {
      backups.stream.expire();
      return (await coverageNow()).reaches.findLast(isOwn)?.shards ?? [];
    },
    async replay(histories, use) {
      const name = randomUUID();
      try {
        await use(await replayFullShardHistories(context, histories, name));
      } finally {
        await removeReplayedBackup(context, name);
      }
    },
  };
}
