// What a restore can be asked for. `request.ts` says what it means.

import { z } from 'zod';

export const RestoreParameters = z.strictObject({
  /** Absent: the one that the point in time needs. */
  set: z.string().min(1).optional(),
  /** `usual`: all, but no Redis where MongoDB is restored beside, unless its keys are named: they have no beside. */
  what: z.enum(['usual', 'all', 'mongo', 'redis']).default('usual'),
  databases: z.string().optional(),
  collections: z.string().max(10_000).optional(),
  rename: z.string().max(10_000).optional(),
  /** A date and time, or a cluster time. */
  until: z.string().min(1).max(100).optional(),
  /** Where two were live at `until`. It is MongoDB's if both databases are restored. */
  branch: z.string().min(1).max(100).optional(),
  redisBranch: z.string().min(1).max(100).optional(),
  /** The id of the connection that saved the backups, if it is not this one. */
  from: z.string().min(1).max(200).optional(),
  /** In place of `until`, for Redis. */
  redisUntil: z.string().min(1).max(100).optional(),
  /** The connection of a spare Redis, where this machine has none to replay on. */
  replayOn: z.string().min(1).max(100).optional(),
  /** `mark`: the time is that of a mark, which is exact also where the times of writes are not known. */
  redisStop: z.enum(['time', 'flush', 'flushdb', 'mark']).default('time'),
  redisNewer: z.enum(['keep', 'remove']).default('keep'),
  /** `together`: a queue of Redis comes back as a whole, or stays as it is. */
  queues: z.enum(['together', 'replace', 'merge']).default('together'),
  mode: z.enum(['beside', 'in-place']).default('beside'),
  keepOld: z.enum(['true', 'false']).default('true'),
  mongoTtl: z.enum(['stop', 'suspend', 'go-on']).default('stop'),
  accounts: z.enum(['true', 'false']).default('false'),
  /** Another backup, which adds the users and roles that this one lacks. */
  accountsFrom: z.string().min(1).max(100).optional(),
  redisConflict: z.enum(['replace', 'skip', 'fail']).default('skip'),
  redisKeys: z.string().min(1).max(1000).optional(),
  redisDatabase: z.number().int().min(0).max(1_000_000).optional(),
  redisTimes: z.enum(['keep', 'shift']).default('keep'),
  redisFunctions: z.enum(['missing', 'replace', 'none']).default('missing'),
  redisWhenFull: z.enum(['stop', 'go-on']).default('stop'),
  redisUnfit: z.enum(['stop', 'leave-out']).default('stop'),
  redisSave: z.enum(['true', 'false']).default('false'),
  /** Megabytes per second. */
  rate: z.number().positive().max(100_000).optional(),
  store: z.string().optional(),
});

export type RestoreParameters = z.output<typeof RestoreParameters>;
