// The readings of a MongoDB member. The first table is also the order in which a member's figures travel.

import {
  certificateExpiryThreshold,
  LAG_ALERT_MS,
  LAG_SEVERE_MS,
  LAG_CAUGHT_UP_MS,
  ratioOrNull,
  type ServerMetricDefinition,
} from './reading.ts';

/** What a limit of a member may depend on. */
interface Member {
  readonly state: string;
  readonly arbiter: boolean;
  readonly delaySeconds: number;
}

/** Rates are per second over the last tick, without what this process sent. Null: no figure, and never a guess. */
export const MONGO_READINGS = {
  /** Against the primary's last applied entry, by wall clock of the entries. Null for primary, arbiter, down members, and with no primary. */
  lagMs: {
    as: 'ms',
    title: 'lag',
    charts: ['mongo-lag'],
    limit: {
      above: LAG_ALERT_MS,
      goal: LAG_CAUGHT_UP_MS,
      problem: 'mongo.lag',
      step: 100,
      judge: ({ delaySeconds }, lagMs) => ({ grave: lagMs > LAG_SEVERE_MS + delaySeconds * 1000 }),
      extra: ({ delaySeconds }) => delaySeconds * 1000,
    },
    check: {
      name: 'mongo.lag.max',
      among: ({ arbiter, delaySeconds, state }) => !arbiter && delaySeconds === 0 && state !== 'PRIMARY',
    },
  },
  /** Last applied entry, ms since 1970. */
  appliedAtMs: { as: 'number' },
  opsPerSecond: { as: 'rate', title: 'ops', charts: ['mongo-ops'] },
  insertsPerSecond: { as: 'rate', charts: ['mongo-ops'] },
  queriesPerSecond: { as: 'rate', charts: ['mongo-ops'] },
  updatesPerSecond: { as: 'rate', charts: ['mongo-ops'] },
  deletesPerSecond: { as: 'rate', charts: ['mongo-ops'] },
  /** Of a read or a write, inside the server; null while there are none. */
  responseMs: { as: 'ms' },
  /** Errors that users got, for each operation of the last minute. */
  errorShare: { as: 'percent' },
  connections: { as: 'number', title: 'connections', check: { name: 'mongo.connections' } },
  connectionsAvailable: { as: 'number' },
  cacheUsedBytes: { as: 'bytes', title: 'wiredTigerCache', grain: 1000 },
  cacheMaxBytes: { as: 'bytes' },
  cacheDirtyBytes: { as: 'bytes', grain: 1000 },
  /** Of the machine that the member runs on. */
  processorShare: { as: 'percent' },
  machineMemoryShare: { as: 'percent' },
  /** Of the disk that its data lie on. */
  diskShare: {
    as: 'percent',
    limit: {
      above: 0.85,
      goal: 0.84,
      problem: 'mongo.disk',
      judge: (_, share) => (share > 0.95 ? { health: 'critical', grave: true } : {}),
    },
  },
  diskFreeBytes: { as: 'bytes', grain: 1_000_000 },
  /** Of the time, in which the busiest disk of the machine was at work. */
  diskBusyShare: { as: 'percent' },
  /** Operations that wait for their turn in the storage engine. A short queue comes and goes; one that stays so long does not empty. */
  queuedOperations: { as: 'number', limit: { above: 50, goal: 25, problem: 'mongo.queue' } },
  /** 1 while it slows its writers down, so that its secondaries can follow; else 0. A former primary keeps its last word. */
  slowsWriters: {
    as: 'number',
    limit: { above: 0, problem: 'mongo.flow-control', counts: ({ state }) => state === 'PRIMARY' },
  },
  /** Sign-ins that failed, over the last minute. */
  failedSignInsPerSecond: { as: 'rate', limit: { above: 1, goal: 0.5, problem: 'mongo.sign-ins' } },
  /** How long its certificate is still valid. Below 0: it has expired. Null while its end is far, and without TLS. */
  certificateMs: {
    as: 'ms',
    grain: 60_000,
    limit: certificateExpiryThreshold('mongo.certificate', 'mongo.certificate-expired'),
  },
} as const satisfies Readonly<Record<string, ServerMetricDefinition<Member>>>;

export type MongoFigure = keyof typeof MONGO_READINGS;
export type MongoFigures = Readonly<Record<MongoFigure, number | null>>;

export const MONGO_RATIO_READINGS = {
  usedConnections: {
    as: 'percent',
    of: ({ connections: used, connectionsAvailable: free }) =>
      used === null || free === null ? null : ratioOrNull(used, used + free),
    limit: { above: 0.8, goal: 0.78, problem: 'mongo.connections' },
    check: { name: 'mongo.connections.share' },
  },
  usedCache: {
    as: 'percent',
    title: 'wiredTigerCache',
    of: ({ cacheUsedBytes, cacheMaxBytes }) => ratioOrNull(cacheUsedBytes, cacheMaxBytes),
    limit: { above: 0.95, goal: 0.94, problem: 'mongo.cache-full' },
    check: { name: 'mongo.cache.share' },
  },
  /** Where the engine itself makes its clients write to disk. */
  dirtyCache: {
    as: 'percent',
    of: ({ cacheDirtyBytes, cacheMaxBytes }) => ratioOrNull(cacheDirtyBytes, cacheMaxBytes),
    limit: { above: 0.2, goal: 0.18, problem: 'mongo.cache-dirty' },
  },
} as const satisfies Readonly<Record<string, ServerMetricDefinition<Member, MongoFigures>>>;
