// The one planner: which full backup and which slices give a database as it was at a time, or why none do. Restores, drills, previews
// and `backups coverage` ask here. It reads only headers in the stores; the rules are the pure ones of shared/backups, which the
// timeline, the RPO and retention apply to the same headers.

import {
  computeOplogCoverage,
  findMongoRestorePoint,
  type RestorePointFilter,
} from '../../../shared/backups/coverage.ts';
import {
  compareClusterTimes,
  formatExactUtcTime,
  formatClusterTimeUtc,
  clusterTimeToMs,
  type ClusterTime,
} from '../../../shared/backups/moment.ts';
import { findRedisRestorePoint } from '../../../shared/backups/redis-coverage.ts';
import type { AppError } from '../../../shared/errors.ts';
import type { OplogCoverage, OplogSlice, MongoRestorePoint } from '../../../shared/model/coverage.ts';
import type { BackupSet } from '../../../shared/model/backup.ts';
import type {
  RedisPitrCoverage,
  ReplStreamSlice,
  RedisRestorePointResult,
  RedisRestorePoint,
} from '../../../shared/model/redis-coverage.ts';
import { someOf } from '../../../shared/text.ts';
import type { DestructiveWriteMark } from '../../../shared/timeline/activity.ts';
import { SAME_FLUSH_MS, toDataLossEvents } from '../../../shared/timeline/marks.ts';
import { appError } from '../../kit/app-error.ts';
import { withDamagedSlices, type BackupCatalogue, type BackupReadOptions } from '../catalogue.ts';
import { pitrBaseBackups, readMongoPitrCoverage, readPartialMongoCoverage, oplogSlicesOf } from './read-coverage.ts';
import { CLUSTER_FLUSH_WINDOW_MS, type RedisPitrTarget, type ShardHistory } from '../redis/replay/history.ts';
import { readRedisPitrCoverage, readRedisHistory, readShardStream } from '../redis/stream/read-stream.ts';
import { DATABASE_KIND_LABELS, type DatabaseKind } from '../../../shared/backups/annotations.ts';
import { pitrHistoryOf } from '../../../shared/backups/stores/own-sets.ts';

/** The form shows the error where the time is typed. */
const OF_TIME = { details: { field: 'until' } } as const;
const OF_BRANCH = { details: { field: 'branch' } } as const;

export interface MongoPitrTarget extends RestorePointFilter {
  readonly moment: ClusterTime;
  /** Adds what the servers know. It is asked only to explain a refusal. */
  readonly explain?: (coverage: OplogCoverage) => Promise<OplogCoverage>;
}

/** What the headers in the stores say of one connection. */
export interface SavedHistory {
  /** The connection that saved it. */
  readonly source: string;
  /** Of all connections, newest first. */
  readonly sets: readonly BackupSet[];
  readonly mongo: OplogCoverage;
  readonly redis: RedisPitrCoverage;
  readonly redisSlices: readonly ReplStreamSlice[];
  readonly oplogSlices: readonly OplogSlice[];
}

type MongoHistory = Pick<SavedHistory, 'source' | 'sets' | 'mongo'>;
type RedisHistory = Omit<SavedHistory, 'mongo' | 'oplogSlices'>;

export async function readSavedHistory(backups: BackupCatalogue, source: string): Promise<SavedHistory> {
  const [history, all] = await Promise.all([readRedisHistory(backups, source), backups.oplog.list()]);
  const { sets, slices } = pitrHistoryOf(history.sets, all, source);
  const oplogSlices = oplogSlicesOf(slices, source);
  return { ...history, oplogSlices, mongo: computeOplogCoverage(pitrBaseBackups(sets, source), oplogSlices) };
}

/** `source`: the connection that saved the history. Throws as `mongoPointIn` does. */
export async function planMongoPitr(
  backups: BackupCatalogue,
  source: string,
  time: MongoPitrTarget,
): Promise<MongoRestorePoint> {
  const [sets, mongo] = await Promise.all([backups.list(), readPartialMongoCoverage(backups, source)]);
  if (!findMongoRestorePoint(mongo, time.moment, time).possible) {
    // A damaged slice may have been replaced by a sound copy since. The restore verifies it before it writes.
    const answer = findMongoRestorePoint(
      await readPartialMongoCoverage(withDamagedSlices(backups), source),
      time.moment,
      time,
    );
    if (answer.possible) return answer.point;
  }
  // What came after the last slice is mostly still in the servers' oplog.
  const isLater = mongo.spans.every(({ to }) => compareClusterTimes(to, time.moment) < 0);
  const isInOplog = isLater && time.explain !== undefined && !(await time.explain(mongo)).outrun;
  return mongoPointIn({ source, sets, mongo }, time, isInOplog);
}

/** Throws `bad_request`, with the nearest times that can be restored. */
export function mongoPointIn(history: MongoHistory, time: MongoPitrTarget, isInOplog = false): MongoRestorePoint {
  const { moment, set, branch } = time;
  requireBranch(branch, history.mongo.spans);
  const answer = findMongoRestorePoint(history.mongo, moment, time);
  if (answer.possible) return answer.point;

  const about = { moment: formatClusterTimeUtc(moment), id: set };
  if (answer.branches) throw twoBranches('mongo', about.moment, answer.branches);
  const near = [answer.before, answer.after].flatMap((each) =>
    each ? [`${formatClusterTimeUtc(each)} (${each})`] : [],
  );
  if (set === undefined) throw notCovered(history, 'mongo', about.moment, near);
  const other = findMongoRestorePoint(history.mongo, moment, { branch });
  if (other.possible)
    throw appError('bad_request', 'backup.moment-of-other-set', { ...about, other: other.point.set.id }, OF_TIME);
  if (near.length === 0) throw appError('bad_request', 'backup.moment-none-near', about, OF_TIME);
  const key = isInOplog ? 'backup.moment-later' : 'backup.moment-near';
  throw appError('bad_request', key, { ...about, near: near.join(', ') }, OF_TIME);
}

function requireBranch(branch: string | undefined, saved: readonly { readonly branch: string }[]): void {
  const all = [...new Set(saved.map((each) => each.branch))];
  if (branch !== undefined && all.length > 0 && !all.includes(branch))
    throw appError('bad_request', 'backup.no-such-branch', { branch, branches: all.join(', ') }, OF_BRANCH);
}

function twoBranches(side: DatabaseKind, moment: string, branches: readonly string[]): AppError {
  const values = { database: DATABASE_KIND_LABELS[side], moment, branches: branches.join(', ') };
  return appError('bad_request', 'backup.moment-of-two-branches', values, OF_BRANCH);
}

export async function lookUpRedisRestorePoint(
  backups: BackupCatalogue,
  connection: string,
  time: RedisPitrTarget,
): Promise<RedisRestorePointResult> {
  return lookUpRedisIn(await readRedisHistory(backups, time.source ?? connection, time.storeId), time);
}

function lookUpRedisIn({ redis: coverage, redisSlices }: RedisHistory, time: RedisPitrTarget): RedisRestorePointResult {
  const { atMs, stop, branch } = time;
  const next = flushesIn(redisSlices).filter(
    (mark) => atMs <= mark.toMs && mark.atMs <= atMs + CLUSTER_FLUSH_WINDOW_MS,
  );
  if (stop === 'flushdb' && !next.some(({ kind }) => kind === 'flushdb'))
    throw appError('bad_request', 'backup.no-flushdb-there', {}, OF_TIME);
  const isPosition = time.isPosition || (stop !== undefined && next.some((mark) => atMs <= mark.atMs));
  requireBranch(branch, coverage.reaches);
  return findRedisRestorePoint(coverage, atMs, { isPosition, branch });
}

/** Throws as `mongoPointIn` does. */
export function redisPointIn(history: RedisHistory, time: RedisPitrTarget): RedisRestorePoint {
  const answer = lookUpRedisIn(history, time);
  if (answer.possible) return answer.point;
  const moment = formatExactUtcTime(time.atMs);
  if (answer.branches) throw twoBranches('redis', moment, answer.branches);
  const near = [answer.beforeMs, answer.afterMs].filter((each) => each !== null);
  throw notCovered(history, 'redis', moment, near.map(formatExactUtcTime));
}

export interface RedisPitrPlan {
  readonly histories: readonly ShardHistory[];
  /** See `RedisRestorePoint`. */
  readonly exactMs: number;
}

/** `connection`: whose history it is, unless the time names another. Throws as `planMongoPitr` does. */
export async function planRedisPitr(
  backups: BackupCatalogue,
  connection: string,
  time: RedisPitrTarget,
  signal: AbortSignal,
): Promise<RedisPitrPlan> {
  const { storeId, source = connection } = time;
  const sound = await readRedisHistory(backups, source, storeId);
  // The time may lie before the damage in a slice. The replay checks every chunk that it uses.
  const history = lookUpRedisIn(sound, time).possible
    ? sound
    : await readRedisHistory(withDamagedSlices(backups), source, storeId);
  const { setId, shards, exactMs } = redisPointIn(history, time);
  const histories = await openShardHistories(backups, setId, shards, { storeId, signal });
  const lastFlushMs = time.stop && endOfFlush(history.redisSlices, time.atMs, shards.length);
  return { histories: histories.map((each) => ({ ...each, lastFlushMs })), exactMs };
}

/** A flush that is typed at one shard after the other is one event on the timeline, and its restore has to reach as far. */
function endOfFlush(slices: RedisHistory['redisSlices'], atMs: number, shards: number): number {
  const marks = flushesIn(slices).flatMap((mark) => (mark.toMs < atMs ? [] : { ...mark, shards }));
  const [event] = toDataLossEvents(marks, 'redis');
  if (event === undefined || event.atMs > atMs + CLUSTER_FLUSH_WINDOW_MS) return atMs;
  // A merged slice may join the flushes of a whole day.
  return Math.min(event.toMs, atMs + (shards - 1) * SAME_FLUSH_MS);
}

/** A merged slice stands beside its parts for some minutes, and repeats their marks. */
function flushesIn(slices: RedisHistory['redisSlices']): readonly DestructiveWriteMark[] {
  const marks = slices.flatMap(({ activity }) => activity.marks).filter(({ kind }) => kind.startsWith('flush'));
  return [...new Map(marks.map((mark) => [`${mark.kind} ${mark.atMs} ${mark.toMs}`, mark])).values()];
}

export async function openShardHistories(
  backups: BackupCatalogue,
  setId: string,
  shards: RedisRestorePoint['shards'],
  reading: BackupReadOptions,
): Promise<readonly ShardHistory[]> {
  const set = await backups.open(setId, reading);
  return shards.map((shard) => ({
    set,
    base: shard.baseShard === null ? null : set.manifest.redis!.shards[shard.baseShard]!,
    ranges: shard.ranges,
    streamBytes: shard.bytes,
    modules: [
      ...new Set(shard.pieces.flatMap(({ to, modules = [] }) => (to <= shard.offset + shard.bytes ? modules : []))),
    ],
    releases: [
      ...new Set(
        shard.pieces.flatMap(({ from, source }) => (from < shard.offset + shard.bytes && source?.release) || []),
      ),
    ],
    arrivals: () => readShardStream(backups.stream, shard, reading),
  }));
}

function notCovered(
  { source, sets }: Pick<SavedHistory, 'source' | 'sets'>,
  side: DatabaseKind,
  moment: string,
  near: readonly string[],
): AppError {
  const values = { database: DATABASE_KIND_LABELS[side], moment, near: near.join(', ') };
  if (near.length > 0) return appError('bad_request', 'backup.time-not-covered', values, OF_TIME);
  const others = new Set(sets.flatMap((set) => (set[side] === null ? [] : [set.profileId])));
  others.delete(source);
  if (others.size === 0) return appError('bad_request', 'backup.time-never-saved', values, OF_TIME);
  const owners = { ...values, source, others: someOf([...others]) };
  return appError('bad_request', 'backup.time-of-other-connection', owners, { details: { field: 'from' } });
}

/** Whole seconds, both ends included. */
export type SecondRanges = readonly (readonly [from: number, to: number])[];

export interface RestorableTimeRanges {
  /** Those of the databases that were asked for whose writes are saved. */
  readonly kinds: Readonly<Record<DatabaseKind, boolean>>;
  readonly seconds: SecondRanges;
}

/** The seconds that all those databases can be restored to. */
export async function readRestorableTimeRanges(
  backups: BackupCatalogue,
  source: string,
  wanted: RestorableTimeRanges['kinds'],
): Promise<RestorableTimeRanges> {
  const ofMongo = (wanted.mongo ? (await readMongoPitrCoverage(backups, source)).spans : [])
    .filter(({ slices }) => slices.length > 0)
    .map(({ from, to }) => [clusterTimeToMs(from) / 1000 + 1, clusterTimeToMs(to) / 1000] as const);
  const ofRedis = (wanted.redis ? (await readRedisPitrCoverage(backups, source)).spans : []).map(
    ({ fromMs, toMs }) => [Math.ceil(fromMs / 1000), Math.floor(toMs / 1000)] as const,
  );
  const kinds = { mongo: ofMongo.length > 0, redis: ofRedis.length > 0 };
  const seconds =
    kinds.mongo && kinds.redis
      ? ofMongo.flatMap((a) => ofRedis.map((b) => [Math.max(a[0], b[0]), Math.min(a[1], b[1])] as const))
      : [...ofMongo, ...ofRedis];
  return { kinds, seconds: seconds.filter(([from, to]) => from <= to) };
}
