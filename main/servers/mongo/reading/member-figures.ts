// One member's figures row out of its serverStatus.

import { Timestamp, type Document } from 'mongodb';
import { MONGO_FIGURES } from '../../../../shared/model/mongo.ts';
import type { MongoFigure, MongoFigures } from '../../../../shared/readings/mongo.ts';
import type { FiguresRow } from '../../../../shared/model/redis.ts';
import { RateMeter, type CounterValues } from '../../connect/rate-meter.ts';
import { ZERO_OPCOUNTERS, OPCOUNTERS, type Opcounter, type OpcounterValues } from '../wire/own-operations.ts';
import { OpcounterRateMeter } from './operation-meter.ts';
import { bsonToNumber, subdocumentOf, type MemberStatus } from './set-status.ts';
import { MemberTraffic } from '../health/traffic-symptoms.ts';
import type { SettledCounterStore } from '../../connect/traffic/traffic-watch.ts';

/** Sections of serverStatus that cost the server time and that nobody here reads. Unknown names are ignored by the server. */
// prettier-ignore
const UNREAD_SECTIONS = [
  'activeIndexBuilds', 'batchedDeletes', 'bucketCatalog', 'catalogStats', 'collectionCatalog',
  'electionMetrics', 'encryptionAtRest', 'extra_info', 'freeMonitoring', 'health', 'hedgingMetrics', 'indexBulkBuilder', 'indexStats', 'internalTransactions', 'ingressAdmission',
  'locks', 'logicalSessionRecordCache', 'mem', 'metrics', 'network', 'opReadConcernCounters',
  'opWorkingTime', 'opcountersRepl', 'oplogTruncation', 'planCache', 'profiler', 'queryAnalyzers', 'queryStats', 'queues',
  'readConcernCounters', 'readPreferenceCounters', 'scramCache', 'sharding', 'shardingStatistics', 'shardSplits',
  'spillWiredTiger', 'storageEngine', 'tcmalloc', 'tenantMigrations', 'testCommands', 'timeseriesCatalogBucketParamsChanged',
  'trafficRecording', 'transactions', 'transportSecurity', 'twoPhaseCommitCoordinator', 'watchdog',
] as const;

/** With `oplog` the server adds the first and last time of its oplog. */
export const SERVER_STATUS_COMMAND: Document = {
  serverStatus: 1,
  ...Object.fromEntries(UNREAD_SECTIONS.map((section) => [section, 0])),
  oplog: 1,
  mirroredReads: 1,
  opLatencies: { histograms: true },
};

/** Counters of `opcounters`. Only the first four are shown alone. */
const OPERATIONS = {
  insertsPerSecond: 'insert',
  queriesPerSecond: 'query',
  updatesPerSecond: 'update',
  deletesPerSecond: 'delete',
  getmoresPerSecond: 'getmore',
  commandsPerSecond: 'command',
} as const;

type Rate = keyof typeof OPERATIONS;
const RATES = Object.keys(OPERATIONS) as Rate[];
/** A single sign-in that failed is somebody's typing error. */
const SIGN_INS_WINDOW_MS = 60_000;
const ERRORS_WINDOW_MS = 60_000;

export interface ReplicationFigures {
  readonly lagMs: number | null;
  readonly appliedAtMs: number | null;
}

/** Of `opLatencies`. Its `commands` count connections that wait for news as well. */
const ANSWERED = ['reads', 'writes'];

/** Remembers the last reading of one member. */
export class MemberFiguresMeter {
  readonly traffic: MemberTraffic;
  readonly #operations = new OpcounterRateMeter();
  readonly #answers = new RateMeter<'micros' | 'count'>();
  readonly #errors = new RateMeter<'errors' | 'operations'>(ERRORS_WINDOW_MS);
  readonly #signIns = new RateMeter<'tried' | 'done'>(SIGN_INS_WINDOW_MS);

  constructor(settled?: SettledCounterStore) {
    this.traffic = new MemberTraffic(settled);
  }

  /** Takes a reading in and returns the member's row. `known`: figures that serverStatus does not tell. `sent`: by this process. */
  row(status: Document, atMs: number, known: Partial<MongoFigures>, sent = ZERO_OPCOUNTERS): FiguresRow {
    const operations = subdocumentOf(status, 'opcounters');
    const counts = Object.fromEntries(
      OPCOUNTERS.map((name) => [name, bsonToNumber(operations[name])]),
    ) as CounterValues<Opcounter>;
    const { others, own } = this.#operations.take(
      atMs,
      { ...counts, uptimeMs: bsonToNumber(status['uptimeMillis']) },
      sent,
    );
    const rates = RATES.map((rate) => [rate, others[OPERATIONS[rate]]] as const);
    const connections = subdocumentOf(status, 'connections');
    const cache = subdocumentOf(subdocumentOf(status, 'wiredTiger'), 'cache');
    const figures: Partial<Record<MongoFigure, number | null>> = {
      ...known,
      ...Object.fromEntries(rates),
      opsPerSecond: sumOf(rates.map(([, rate]) => rate)),
      responseMs: this.#responseMs(subdocumentOf(status, 'opLatencies'), atMs, own),
      errorShare: this.#errorShare(
        bsonToNumber(subdocumentOf(status, 'asserts')['user']),
        sumOf(Object.values(counts)),
        atMs,
      ),
      connections: bsonToNumber(connections['current']),
      connectionsAvailable: bsonToNumber(connections['available']),
      cacheUsedBytes: bsonToNumber(cache['bytes currently in the cache']),
      cacheMaxBytes: bsonToNumber(cache['maximum bytes configured']),
      cacheDirtyBytes: bsonToNumber(cache['tracked dirty bytes in the cache']),
      queuedOperations: bsonToNumber(subdocumentOf(subdocumentOf(status, 'globalLock'), 'currentQueue')['total']),
      slowsWriters: slowsWriters(subdocumentOf(status, 'flowControl')),
      failedSignInsPerSecond: this.#failedSignIns(status, atMs),
    };
    return MONGO_FIGURES.map((figure) => figures[figure] ?? null);
  }

  /** The time of Marsad's operations cannot be subtracted. So there is none while it copies data, or where most operations are its own. */
  #responseMs(latencies: Document, atMs: number, own: OpcounterValues): number | null {
    const sum = (field: string): number | null =>
      sumOf(ANSWERED.map((kind) => bsonToNumber(subdocumentOf(latencies, kind)[field])));
    this.#answers.take(atMs, '', { micros: sum('latency'), count: sum('ops') });
    const [micros, count] = [this.#answers.perSecond('micros'), this.#answers.perSecond('count')];
    const isOwn = own.getmore + own.insert > 0 || (own.query + own.update + own.delete) * 2 > (count ?? 0);
    return micros === null || !count || isOwn ? null : micros / count / 1000;
  }

  #errorShare(errors: number | null, operations: number | null, atMs: number): number | null {
    this.#errors.take(atMs, '', { errors, operations });
    const [failed, all] = [this.#errors.change('errors'), this.#errors.change('operations')];
    return failed === null || !all ? null : Math.min(1, failed / all);
  }

  #failedSignIns(status: Document, atMs: number): number | null {
    this.#signIns.take(atMs, '', authenticationCounters(status));
    const [tried, right] = [this.#signIns.average('tried'), this.#signIns.average('done')];
    return tried === null || right === null ? null : Math.max(0, tried - right);
  }
}

/** A client of a user with an old password tries SCRAM-SHA-256 in vain before SCRAM-SHA-1, which is no failure. */
export function authenticationCounters(status: Document): CounterValues<'tried' | 'done'> {
  const mechanisms = subdocumentOf(subdocumentOf(subdocumentOf(status, 'security'), 'authentication'), 'mechanisms');
  const all = Object.keys(mechanisms).map((name) => subdocumentOf(subdocumentOf(mechanisms, name), 'authenticate'));
  const sum = (field: string): number | null => {
    const counts = all.flatMap((each) => bsonToNumber(each[field]) ?? []);
    return counts.length === 0 ? null : counts.reduce((total, count) => total + count, 0);
  };
  const old = bsonToNumber(subdocumentOf(subdocumentOf(mechanisms, 'SCRAM-SHA-1'), 'authenticate')['successful']) ?? 0;
  const done = sum('successful');
  return { tried: sum('received'), done: done === null ? null : done + old };
}

/** Null where one of them is not known. */
function sumOf(counts: readonly (number | null)[]): number | null {
  return counts.reduce((sum, count) => (sum === null || count === null ? null : sum + count), 0);
}

/** Null before MongoDB 4.2, and where it is switched off. */
function slowsWriters({ enabled, isLagged }: Document): number | null {
  return enabled === true && typeof isLagged === 'boolean' ? Number(isLagged) : null;
}

/** The row of a member that gave no serverStatus: only what another member says about its replication. */
export function unreachableMemberFigures(replication: ReplicationFigures): FiguresRow {
  return MONGO_FIGURES.map((figure) => (figure === 'lagMs' || figure === 'appliedAtMs' ? replication[figure] : null));
}

/** Newest minus oldest entry, of the `oplog` section. */
export function oplogWindowOf(status: Document): number | null {
  const oplog = subdocumentOf(status, 'oplog');
  const earliest = secondsOf(oplog['earliestOptime']);
  const latest = secondsOf(oplog['latestOptime']);
  return earliest === null || latest === null || latest < earliest ? null : (latest - earliest) * 1000;
}

/** Seconds of a BSON timestamp. */
function secondsOf(value: unknown): number | null {
  return value instanceof Timestamp ? value.t : null;
}

/**
 * How far a member is behind the primary, in time.
 *
 * The lag of a member is the wall clock of the primary's last applied entry minus that of the member's own, as one
 * replSetGetStatus reply tells both. On a quiet set that difference overstates: when the first entry after ten quiet seconds
 * is under way for a millisecond, it says ten seconds. A member cannot be further behind than the time since it was last
 * seen to have everything, so the smaller of the two counts.
 */
export class LagMeter {
  /** Member id → the asked member's clock when it had everything. */
  readonly #caughtUpMs = new Map<number, number>();

  /** Null for a primary, an arbiter, a member that is down, one that never applied anything, and while there is no primary. */
  lagOf(member: MemberStatus, primary: MemberStatus | undefined, dateMs: number): number | null {
    if (primary === undefined || primary.appliedAtMs === null) return null;
    if (member.state === 'PRIMARY' || member.state === 'ARBITER' || member.state === 'DOWN') return null;
    if (member.appliedAtMs === null) return null;
    const differenceMs = primary.appliedAtMs - member.appliedAtMs;
    if (differenceMs <= 0) {
      this.#caughtUpMs.set(member.memberId, dateMs);
      return 0;
    }
    const caughtUpMs = this.#caughtUpMs.get(member.memberId);
    return caughtUpMs === undefined ? differenceMs : Math.min(differenceMs, Math.max(0, dateMs - caughtUpMs));
  }

  /** Forgets all: another member answers, with another clock. */
  reset(): void {
    this.#caughtUpMs.clear();
  }
}
