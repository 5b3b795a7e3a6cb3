// The parameters of a restore are read here, once, into a request that says what is restored, from when and where to. Nothing after this
// file looks at a parameter. Pure.

import type { AppError } from '../../../../shared/errors.ts';
import { DATABASE_KIND_LABELS, DATABASE_KINDS, type DatabaseKind } from '../../../../shared/backups/annotations.ts';
import { clusterTimeToMs, parseClusterTime, type ClusterTime } from '../../../../shared/backups/moment.ts';
import { parseDateTime } from '../../../../shared/input/date-time.ts';
import { standsInForWhole, type BackupSet } from '../../../../shared/model/backup.ts';
import { someOf, type TextPlaceholderValue } from '../../../../shared/text.ts';
import { appError, errorPart, type ErrorKey } from '../../../kit/app-error.ts';
import type { RedisPitrTarget } from '../../redis/replay/history.ts';
import type { CollectionPatterns, RedisRestoreOptions } from './choice.ts';
import { namedDatabases, refuseParametersOfOthers, wantedDatabases, type Databases } from './databases.ts';
import type { RestoreParameters } from './parameters.ts';
import { noOwnBackupError, onlyPartialBackupsError } from '../../stores/planned-copy.ts';
import { countsFor } from '../../../../shared/backups/stores/own-sets.ts';

/** What the meaning of the parameters depends on. */
export interface RestoreSetting {
  readonly profileId: string;
  /** The databases of the connection that is restored. */
  readonly databases: readonly DatabaseKind[];
  /** The connection's own database of Redis. */
  readonly redisDatabase?: number | undefined;
  /** The backups of all connections in the stores, newest first. */
  readonly sets: readonly Pick<BackupSet, 'id' | 'profileId' | 'ownership' | 'sharedWith' | DatabaseKind>[];
}

interface FromBackup {
  readonly kind: 'backup';
  readonly set: string;
}

export interface MongoTime {
  readonly kind: 'time';
  readonly moment: ClusterTime;
  readonly branch?: string | undefined;
  /** Absent: the backup from which the replay is shortest. */
  readonly set?: string | undefined;
}

export interface MongoRestoreRequest {
  readonly what: CollectionPatterns;
  readonly when: FromBackup | MongoTime;
  readonly where:
    | { readonly mode: 'beside' }
    | { readonly mode: 'in-place'; readonly accounts: boolean; readonly accountsFrom?: string };
  readonly keepOld: boolean;
  readonly ttl: RestoreParameters['mongoTtl'];
}

export interface RedisRestoreRequest {
  readonly when: FromBackup | { readonly kind: 'time'; readonly time: RedisPitrTarget };
  /** Which keys, and what happens to those that exist. */
  readonly options: Omit<RedisRestoreOptions, 'time' | 'expectsNoFunctions'>;
}

/** What the plan has to point out, because the parameters did not spell it out. */
export type RestoreRemark =
  /** Keys have no side-by-side restore, so Redis is left out. */
  | 'leaves-redis'
  /** In place, `rename` was given without `collections`, so the collections that it does not mention are replaced. */
  | 'renames-some'
  /** Both databases go to a point in time, and the parameters do not say whether existing keys go there too. */
  | 'asks-about-keys'
  /** One typed time stands for both databases, whose clocks differ. */
  | 'one-time';

/** At least one database is restored. */
export interface RestoreRequest {
  /** The connection that saved the backups. */
  readonly source: string;
  readonly store: string | undefined;
  readonly mongo: MongoRestoreRequest | null;
  readonly redis: RedisRestoreRequest | null;
  /** The databases that were asked for, whether or not the backup has them. */
  readonly expects: Databases;
  readonly bytesPerSecond: number | null;
  readonly remarks: ReadonlySet<RestoreRemark>;
}

/** A typed time as each database takes it. */
export interface TypedTime {
  readonly moment: ClusterTime;
  readonly atMs: number;
}

function refuse(key: ErrorKey, field: string, values: Readonly<Record<string, TextPlaceholderValue>> = {}): never {
  throw appError('bad_request', key, values, { details: { field } });
}

/** A date and time, or a cluster time. Throws `bad_request` for that field. */
export function parseTypedTime(until: string, field: string): TypedTime {
  const { value: moment, fault } = parseClusterTime(until);
  if (fault) refuse('backup.no-date-time', field, { until, cause: fault.cause });
  return { moment, atMs: parseDateTime(until).value ?? clusterTimeToMs(moment) };
}

/** A pattern means the keys that the connection's other runbooks see. Without one, all databases are meant. */
export function redisDatabaseMeant(
  { redisDatabase, redisKeys }: Pick<RestoreParameters, 'redisDatabase' | 'redisKeys'>,
  own: number | undefined,
): number | undefined {
  return redisDatabase ?? (redisKeys === undefined ? undefined : own);
}

/** Throws `bad_request` for parameters that contradict each other or have no effect, and `not_found` where there is no newest backup. */
export function resolveRestoreRequest(given: RestoreParameters, setting: RestoreSetting): RestoreRequest {
  const { source, set, what, holds } = resolveSource(given, setting);
  const typed = { ...given, what };
  const { until, redisUntil = until } = typed;
  if ((set ?? redisUntil) === undefined)
    throw appError('bad_request', 'backup.name-set-or-time', {}, { details: { field: 'set', isUnanswered: true } });
  const has = (database: DatabaseKind): boolean => setting.databases.includes(database);
  const available = {
    mongo: has('mongo') && (set === undefined ? until !== undefined : holds('mongo')),
    redis: has('redis') && (redisUntil !== undefined || holds('redis')),
  };
  const [named, wanted] = [namedDatabases(typed), wantedDatabases(typed, available)];
  if (has('mongo') && (set ?? until) === undefined && (what === 'all' || named.mongo))
    refuse('backup.name-set-or-time', 'until');
  const restored = { mongo: wanted.mongo && available.mongo, redis: wanted.redis && available.redis };
  // One database is never restored in place of the other.
  const lacking = DATABASE_KINDS.find((database) => named[database] && wanted[database] && !available[database]);
  if (lacking || !(restored.mongo || restored.redis)) throw nothingToRestoreError(set, holds, lacking ?? what);
  refuseParametersOfOthers(typed, restored);

  const mongo = restored.mongo ? mongoRequestOf(typed, set) : null;
  // `branch` belongs to the database that has `until`.
  const redisBranch = typed.redisBranch ?? (mongo?.when.kind === 'time' ? undefined : typed.branch);
  if (redisBranch !== undefined && !(restored.redis && redisUntil)) refuse('backup.branch-needs-time', 'branch');
  const redis = restored.redis ? redisRequestOf({ ...typed, redisUntil, redisBranch }, set, setting) : null;
  const areBothTimed = mongo?.when.kind === 'time' && redis?.when.kind === 'time';
  const remarks: readonly (RestoreRemark | false)[] = [
    !wanted.redis &&
      what === 'usual' &&
      typed.mode === 'beside' &&
      set !== undefined &&
      has('redis') &&
      holds('redis') &&
      'leaves-redis',
    mongo?.where.mode === 'in-place' && typed.rename !== undefined && !typed.collections && 'renames-some',
    areBothTimed && typed.redisUntil === undefined && 'one-time',
    areBothTimed && typed.redisConflict === 'usual' && 'asks-about-keys',
  ];
  return {
    source,
    store: typed.store || undefined,
    mongo,
    redis,
    expects: { mongo: wanted.mongo, redis: wanted.redis && redisUntil === undefined },
    bytesPerSecond: typed.rate === undefined ? null : typed.rate * 1e6,
    remarks: new Set(remarks.filter((remark) => remark !== false)),
  };
}

function nothingToRestoreError(
  set: string | undefined,
  holds: (database: DatabaseKind) => boolean,
  what: string,
): AppError {
  if (set === undefined)
    return appError('bad_request', 'backup.no-such-database-here', {}, { details: { field: 'what' } });
  const held = DATABASE_KINDS.filter(holds).map((database) => DATABASE_KIND_LABELS[database]);
  return appError('bad_request', 'backup.nothing-restore-set-holds-asked', {
    set,
    holds: held.join(' and ') || 'nothing',
    what,
  });
}

/** The newest backup is the newest that holds the named databases. With `from` it is that connection's, and a database that it never saved is left out. */
function resolveSource(typed: RestoreParameters, { profileId, sets }: RestoreSetting) {
  const { from, set: named, what } = typed;
  // A time of Redis needs no backup of it.
  const isNamed = namedDatabases({ ...typed, redisUntil: undefined });
  const asked = DATABASE_KINDS.filter((database) => isNamed[database]);
  const source = from ?? profileId;
  const taken = sets.filter((each) => each.profileId === source);
  // A connection's slices are replayed only on its own backups.
  const isReplayed = named === 'newest' && typed.until !== undefined && taken.length > 0;
  const own = isReplayed ? taken : sets.filter((each) => countsFor(each, source));
  const others = { from: source, others: someOf([...new Set(sets.map((each) => each.profileId))]) || '–' };
  if (from !== undefined && own.length === 0) refuse('backup.no-such-source', 'from', others);
  if (named === 'newest' && own.length === 0) throw noOwnBackupError(sets);
  const isOnlyOfRedis = asked.length === 1 && asked[0] === 'redis';
  const whole = isOnlyOfRedis ? own : own.filter(standsInForWhole);
  const holdsAsked = (each: (typeof own)[number]): boolean => asked.every((database) => each[database] !== null);
  const newest = whole.find(holdsAsked) ?? own.find(holdsAsked) ?? own[0];
  if (named === 'newest' && !whole.includes(newest!)) throw onlyPartialBackupsError(newest!);
  const set = named === 'newest' ? newest!.id : named;
  if (from !== undefined && set !== undefined && !own.some(({ id }) => id === set))
    refuse('backup.set-of-other-source', 'from', others);
  const saved = DATABASE_KINDS.filter((database) => own.some((each) => each[database] !== null));
  const listed = sets.find(({ id }) => id === set);
  return {
    source,
    set,
    what: from !== undefined && what === 'usual' && saved.length === 1 ? saved[0]! : what,
    // Whoever opens a backup that is not listed says what is wrong with it.
    holds: (database: DatabaseKind): boolean => listed?.[database] !== null,
  };
}

function mongoRequestOf(typed: RestoreParameters, set: string | undefined): MongoRestoreRequest {
  const { databases, rename, until, branch, mode } = typed;
  // What is replaced has to be named, and nobody who restores everything should have to know that.
  const collections = typed.collections ?? (set === undefined && mode === 'in-place' ? '*' : undefined);
  // The plan has to know what is replaced or renamed, and reads the oplog only for collections that are named.
  if (until !== undefined && collections === undefined && (rename !== undefined || mode === 'in-place')) {
    const what = errorPart(rename === undefined ? 'backup.in-place' : 'backup.new-names');
    refuse('backup.up-moment-only-collections-named', 'collections', { what });
  }
  const { accountsFrom } = typed;
  const accounts = typed.accounts === 'true' || accountsFrom !== undefined;
  if (accounts && mode === 'beside') refuse('backup.users-roles-can-only-restored', 'accounts');
  return {
    what: { databases, collections, rename },
    when:
      until === undefined
        ? { kind: 'backup', set: set! }
        : { kind: 'time', moment: parseTypedTime(until, 'until').moment, branch, set },
    where: mode === 'beside' ? { mode } : { mode, accounts, ...(accountsFrom && { accountsFrom }) },
    keepOld: typed.keepOld === 'true',
    ttl: typed.mongoTtl,
  };
}

/** `redisUntil` and `redisBranch` are those that apply to Redis, whichever parameter has given them. */
function redisRequestOf(
  typed: RestoreParameters,
  set: string | undefined,
  setting: RestoreSetting,
): RedisRestoreRequest {
  const options = redisOptionsOf(typed, setting.redisDatabase);
  if (typed.redisUntil !== undefined)
    return { when: { kind: 'time', time: redisTimeOf(typed, typed.redisUntil) }, options };
  // The plan allows it only for the keys that a copy has saved.
  const mayRemove = typed.redisKeys !== undefined && typed.redisDatabase !== undefined;
  if (typed.replayOn !== undefined || typed.redisStop !== 'time' || (typed.redisNewer === 'remove' && !mayRemove))
    refuse('backup.only-with-redis-time', 'redisUntil');
  return { when: { kind: 'backup', set: set! }, options };
}

function redisTimeOf(typed: RestoreParameters, time: string): RedisPitrTarget {
  const { redisStop: stop, redisBranch: branch, store, from, replayOn } = typed;
  const { atMs } = parseTypedTime(time, time === typed.until ? 'until' : 'redisUntil');
  if (stop === 'flushdb' && typed.redisNewer === 'remove') refuse('backup.flushdb-keeps-newer', 'redisNewer');
  return {
    atMs,
    ...(stop === 'mark' ? { isPosition: true } : stop !== 'time' && { stop }),
    ...(stop === 'flushdb' && typeof typed.redisDatabase === 'number' && { flushedDatabase: typed.redisDatabase }),
    ...(store && { storeId: store }),
    ...(from && { source: from }),
    ...(replayOn && { replayOn }),
    ...(branch && { branch }),
  };
}

function redisOptionsOf(typed: RestoreParameters, own: number | undefined): RedisRestoreRequest['options'] {
  const { redisToDatabase: to } = typed;
  const from = redisDatabaseMeant(typed, own) ?? (to === undefined ? undefined : (own ?? 0));
  const database = to ?? from;
  return {
    conflict: typed.redisConflict === 'usual' ? 'skip' : typed.redisConflict,
    ...(typed.redisKeys !== undefined && { keys: typed.redisKeys }),
    ...(database !== undefined && { database }),
    ...(from !== database && { fromDatabase: from! }),
    ...(typed.redisTimes === 'shift' && { shiftsTimes: true }),
    ...(typed.redisWhenFull === 'go-on' && { whenFull: 'go-on' }),
    ...(typed.redisUnfit === 'leave-out' && { leavesUnfit: true }),
    ...(typed.redisSave === 'true' && { saves: true }),
    ...(typed.redisFunctions !== 'none' && { functions: typed.redisFunctions }),
    ...(typed.queues !== 'together' && { queues: typed.queues }),
    ...(typed.redisNewer === 'remove' && { removesNewer: true }),
  };
}
