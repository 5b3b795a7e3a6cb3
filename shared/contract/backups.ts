import { z } from 'zod';
import { call, Nothing, OnProfile, stream } from './define.ts';
import type { CollectionInSet, RedisSettingsInSet, RestoreLeft } from '../model/backup.ts';
import { RTO_LIMITS } from '../backups/rto/rto.ts';
import type { ContinuousStatus, RtoStatus } from '../model/continuous.ts';
import type { Coverage } from '../model/coverage.ts';
import type { LaneCoverage, SavedDeployment } from '../model/timeline.ts';

export const backupsContract = {
  /** Which moments of MongoDB can be restored, from all stores. Reads headers of sets and slices: asked when it is looked at. */
  'backups.coverage': call<Coverage>()('read', OnProfile),
  /** The same of Redis. With `atMs`, also the full backup that a restore to that time would begin at, or null if there is none. */
  'backups.redisCoverage': call<LaneCoverage & { readonly set?: string | null }>()(
    'read',
    OnProfile.extend({ atMs: z.number().int().optional() }),
  ),
  /** Every connection that has backups in this one's stores, the one with the newest first. Asks no server. */
  'backups.deployments': call<readonly SavedDeployment[]>()('read', OnProfile),
  /** What restores have left on the servers of MongoDB, newest first. Reads all their names: asked when it is looked at. */
  'backups.restoresLeft': call<readonly RestoreLeft[]>()('read', OnProfile),
  /** The collections of a set. Reads its manifest. */
  'backups.collections': call<readonly CollectionInSet[]>()('read', OnProfile.extend({ setId: z.string().max(100) })),
  /** What the Redis nodes of a set were set to, shard by shard. Reads the set. */
  'backups.redisSettings': call<readonly RedisSettingsInSet[]>()(
    'read',
    OnProfile.extend({ setId: z.string().max(100) }),
  ),
};

export const continuousContract = {
  /** The switch and the RPO of each database. Cheap enough to ask every few seconds. */
  'continuous.status': call<ContinuousStatus>()('read', OnProfile),
  /** Turns continuous backup on or off. What was saved stays. */
  'continuous.set': call<ContinuousStatus>()('write', OnProfile.extend({ enabled: z.boolean() })),
  /** How long a restore to the newest second would take, beside the RTO. */
  'continuous.rto': call<RtoStatus>()('read', OnProfile),
  /** Sets the RTO for every console that uses the connection's first store. Null removes it. */
  'continuous.setRto': call<RtoStatus>()(
    'write',
    OnProfile.extend({ objectiveMs: z.int().min(RTO_LIMITS.leastMs).max(RTO_LIMITS.mostMs).nullable() }),
  ),
  /** The connections that have it on. */
  'continuous.watch': stream<{ readonly profileIds: readonly string[] }>()(Nothing, []),
  /** Makes this console save for the connections that have it on, until it ends. Only the command line needs to be told. */
  'continuous.start': call<null>()('read', z.strictObject({ onProfile: z.string().nullable() })),
};
