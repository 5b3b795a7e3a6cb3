// Reads the ledgers of a revert: one for the marks of each period, or one for a window that the user typed.

import { liveRedisBranch, redisReachesAlong } from '../../../../shared/backups/branches.ts';
import { clusterTimeToMs, nextClusterTime } from '../../../../shared/backups/moment.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import type { TimePeriod } from '../../../../shared/model/redis-coverage.ts';
import type { RevertLedger } from '../../../../shared/model/revert.ts';
import { EVENT_MERGE_WINDOW_MS } from '../../../../shared/timeline/activity.ts';
import { dataLossEventId, type DataLossEventKey } from '../../../../shared/timeline/marks.ts';
import { appError } from '../../../kit/app-error.ts';
import { afterTransientError } from '../../../servers/mongo/transient-errors.ts';
import type { RecoveryContext } from '../../context.ts';
import { withKeptSlices } from '../../recovery/kept-slices.ts';
import { planMongoRevertHistory, planRedisRevertHistory } from '../../recovery/revert-history.ts';
import type { MongoRevertWindow, RedisRevertWindow } from '../../recovery/revert-window.ts';
import { readRedisPitrCoverage, readRestorableStream } from '../../redis/stream/read-stream.ts';
import { clockSkewOf, countOplog, countStream, type OplogToCount, type StreamToCount } from './count-log.ts';
import { eventsOfMark, type CountedLog } from './events.ts';
import { ledgerOf, settleExpiries, type JudgedLedger } from './ledger.ts';
import type { LedgerChoice } from './rows.ts';
import { hullOf } from './traffic.ts';
import { readRevertSummaries } from '../undo/revert-logs.ts';
import { retry } from '../../../../shared/errors/retry.ts';

/** A screen asks for its plan every few seconds. The log is counted again after this time, or after ten times what counting took. */
const REMEMBERED_MS = 10_000;

export interface LedgerRequest extends LedgerChoice {
  readonly around: NonNullable<OplogToCount['around']>;
  /** Equal for requests that count the same writes. */
  readonly key: string;
  readonly maxAgeMs?: number | undefined;
  readonly isAskedInMongo: NonNullable<OplogToCount['isAsked']>;
  readonly isAskedInRedis: NonNullable<StreamToCount['isAsked']>;
}

export type RevertWindow =
  | (MongoRevertWindow & { readonly database: 'mongo'; readonly period: TimePeriod; readonly isExact?: boolean })
  | (RedisRevertWindow & { readonly database: 'redis' });

export type MarkLedger = RevertLedger & JudgedLedger;

const remembered = new WeakMap<object, Map<string, Promise<{ log: CountedLog; atMs: number } | null>>>();
/** The plan, its list and its preview ask for the same ledger, and judging a log holds the event loop. */
const lastLedgers = new WeakMap<CountedLog, { choice: string; ledger: MarkLedger }>();

async function countOnce(...given: Parameters<typeof countLog>): Promise<CountedLog> {
  const [{ backups, clock }, window, request, periods] = given;
  const known = remembered.get(backups) ?? remembered.set(backups, new Map()).get(backups)!;
  const [key, nowMs] = [JSON.stringify([request.key, window, periods]), clock.now()];
  // The page and the start of a run may ask at the same time. Whoever allows no age needs a count that begins now.
  const last = request.maxAgeMs !== 0 && known.has(key) && (await known.get(key));
  if (last && nowMs - last.atMs < (request.maxAgeMs ?? Infinity)) return last.log;
  const counting = countLog(...given);
  // A count may fail because its caller was cancelled, so those who waited for it count again.
  const entry = counting.then((log) => ({ log, atMs: clock.now() }), discardAs('optional', null));
  known.set(key, entry);
  const forget = (): boolean => known.get(key) === entry && known.delete(key);
  return counting.finally(() => setTimeout(forget, Math.max(REMEMBERED_MS, 10 * (clock.now() - nowMs))).unref());
}

export const primaryTimeMs = async ({ mongo, signal }: RecoveryContext): Promise<number> =>
  Number(
    (await retry(() => mongo!.client().db('admin').command({ hello: 1 }), afterTransientError(signal)))['localTime'],
  );

/** Throws what the planner says if the window is not covered. It waits until the writes just after the window can be read. */
async function countLog(
  context: RecoveryContext,
  window: RevertWindow,
  request: LedgerRequest,
  periods: readonly TimePeriod[],
): Promise<CountedLog> {
  const { clock, signal } = context;
  const backups = withKeptSlices(context.backups);
  const source = { backups, profileId: context.profile.id, signal, around: request.around, window: request.window };
  const untilAfter = (toMs: number, nowMs: number): Promise<void> =>
    clock.sleep(Math.max(0, Math.min(EVENT_MERGE_WINDOW_MS, toMs + EVENT_MERGE_WINDOW_MS - nowMs)), signal);
  if (window.database === 'redis') {
    await untilAfter(window.toMs, clock.now());
    await planRedisRevertHistory(context, window, Math.min(window.toMs + EVENT_MERGE_WINDOW_MS, clock.now()));
    const coverage = await readRedisPitrCoverage(backups, source.profileId);
    const activity = (await readRestorableStream(backups.stream, source.profileId)).map((slice) => slice.activity);
    const reaches = redisReachesAlong(coverage, liveRedisBranch(coverage));
    return countStream({ ...source, reaches, atMs: window.fromMs, activity, isAsked: request.isAskedInRedis }, periods);
  }
  const { slices, isComplete } = await planMongoRevertHistory(context, window);
  const client = context.mongo!.client();
  if (isComplete) await untilAfter(window.period.toMs, await primaryTimeMs(context));
  const skewMs = clockSkewOf(window.period.fromMs, window.after);
  const live = isComplete
    ? { client, fromMs: clusterTimeToMs(window.after), toMs: await primaryTimeMs(context) }
    : undefined;
  const exactly = window.isExact ? window : undefined;
  return countOplog({ ...source, slices, live, skewMs, exactly, isAsked: request.isAskedInMongo }, periods);
}

/** The marks are of one database, oldest first. Each stands for its largest event. */
export async function readMarkLedger(
  context: RecoveryContext,
  marks: readonly DataLossEventKey[],
  request: LedgerRequest,
): Promise<MarkLedger> {
  const { database, before } = marks[0]!;
  const periods = marks.map(({ atMs, toMs }) => ({ fromMs: atMs, toMs }));
  // A mark is made of saved writes, so only its first write has to be covered.
  const window: RevertWindow =
    before === undefined
      ? { database: 'redis', ...hullOf(periods), isPosition: true }
      : { database: 'mongo', period: hullOf(periods), after: before, upTo: nextClusterTime(before) };
  const log = await countOnce(context, window, request, request.window ? [...periods, request.window] : periods);
  const reverts = await readRevertSummaries(context.backups, context.profile.id, database);
  const [choice, last] = [JSON.stringify([request.take, request.keep, reverts]), lastLedgers.get(log)];
  if (last?.choice === choice) return last.ledger;
  const events = marks.map((mark) => {
    const [event] = eventsOfMark(log, { ...mark, shards: Infinity });
    if (event) return event;
    throw appError('not_found', 'revert.no-such-mark', { mark: dataLossEventId(mark) }, { details: { field: 'mark' } });
  });
  await settleExpiries(log, events, { ...request, reverts }, context.signal);
  const ledger = { database, ...ledgerOf(log, events, { ...request, reverts }) };
  lastLedgers.set(log, { choice, ledger });
  return ledger;
}

export async function readWindowLedger(
  context: RecoveryContext,
  window: RevertWindow,
  request: LedgerRequest,
): Promise<MarkLedger> {
  const { fromMs, toMs } = window.database === 'mongo' ? window.period : window;
  const reverts = await readRevertSummaries(context.backups, context.profile.id, window.database);
  const choice = { ...request, reverts, window: { fromMs, toMs } };
  const log = await countOnce(context, window, choice, [choice.window]);
  await settleExpiries(log, [], choice, context.signal);
  return { database: window.database, ...ledgerOf(log, [], choice) };
}
