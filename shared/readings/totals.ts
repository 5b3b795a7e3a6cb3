// The readings of a cluster, a replica set and the backups as a whole.

import { MAX_BACKUP_AGE_MS } from '../backups/stores/freshness.ts';
import { hasEnoughCacheLookups, clusterHitRatioIfComplete } from './cache-totals.ts';
import type { BackupSet } from '../model/backup.ts';
import type { FleetState } from '../model/fleet.ts';
import type { ServerMetricDefinition } from './reading.ts';

export const REDIS_CLUSTER_READINGS = {
  hitRatio: {
    as: 'percent',
    charts: ['cache-cluster'],
    of: clusterHitRatioIfComplete,
    limit: {
      below: 0.84,
      goal: 0.85,
      problem: 'redis.hit-ratio',
      counts: (state) => hasEnoughCacheLookups(state) && (state.lookupOwner ?? 'cache') === 'cache',
    },
  },
} as const satisfies Readonly<Record<string, ServerMetricDefinition<FleetState, FleetState>>>;

export const HIT_RATIO_GOAL = REDIS_CLUSTER_READINGS.hitRatio.limit.goal;

export const isHitRatioLow = (state: FleetState): boolean =>
  hasEnoughCacheLookups(state) && (clusterHitRatioIfComplete(state) ?? 1) < HIT_RATIO_GOAL;

export const REPLICA_SET_READINGS = {
  /** A young set has a short window because little was written yet: only an oplog that drops entries is too short. */
  oplogWindowMs: {
    as: 'ms',
    title: 'area.oplog',
    of: ({ mongo }) => mongo?.shortestOplog?.windowMs ?? mongo?.oplogWindowMs ?? null,
    limit: {
      below: 24 * 3_600_000,
      problem: 'mongo.oplog-window',
      step: 360_000,
      counts: ({ mongo }) => mongo?.shortestOplog !== undefined || mongo?.oplogFull === true,
    },
  },
} as const satisfies Readonly<Record<string, ServerMetricDefinition<FleetState, FleetState>>>;

export const BACKUP_READINGS = {
  /** Of the newest one. A daily backup may be two hours late. */
  ageMs: { as: 'ms', limit: { above: MAX_BACKUP_AGE_MS, problem: 'backup.old', step: 360_000 } },
} as const satisfies Readonly<Record<string, ServerMetricDefinition<BackupSet>>>;
