// What a restore can be asked for, and its form.

import { z } from 'zod';
import type { ParameterField } from '../../../../shared/model/run.ts';
import { choiceField, field, formSection } from '../../parts.ts';
import { numberParameterSchema } from '../../typed-number.ts';
import { BACKUP_STORE_FIELD } from '../stored-set.ts';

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
  redisStop: z.enum(['time', 'flush', 'flushdb']).default('time'),
  redisNewer: z.enum(['keep', 'remove']).default('keep'),
  mode: z.enum(['beside', 'in-place']).default('beside'),
  keepOld: z.enum(['true', 'false']).default('true'),
  mongoTtl: z.enum(['stop', 'suspend', 'go-on']).default('stop'),
  accounts: z.enum(['true', 'false']).default('false'),
  redisConflict: z.enum(['replace', 'skip', 'fail']).default('skip'),
  redisKeys: z.string().min(1).max(1000).optional(),
  redisDatabase: numberParameterSchema(z.number().int().min(0).max(1_000_000)).optional(),
  redisTimes: z.enum(['keep', 'shift']).default('keep'),
  redisFunctions: z.enum(['missing', 'replace', 'none']).default('missing'),
  redisWhenFull: z.enum(['stop', 'go-on']).default('stop'),
  redisUnfit: z.enum(['stop', 'leave-out']).default('stop'),
  redisSave: z.enum(['true', 'false']).default('false'),
  /** Megabytes per second. */
  rate: numberParameterSchema(z.number().positive().max(100_000), 'MB/s').optional(),
  store: z.string().optional(),
});

export type RestoreRequest = z.output<typeof RestoreParameters>;

const ofMongo = { name: 'what', in: ['usual', 'all', 'mongo'] } as const;

const ofRedis = { name: 'what', in: ['usual', 'all', 'redis'] } as const;

const WHAT = formSection(1, 'what');
const FROM_WHEN = formSection(2, 'when');
const WHERE_TO = formSection(3, 'where');

export const RESTORE_FORM_FIELDS: readonly ParameterField[] = [
  { ...field('set', 'backup-set', false), section: FROM_WHEN },
  { ...choiceField('what', 'usual', ['usual', 'all', 'mongo', 'redis']), section: WHAT },
  { ...field('databases', 'text'), when: ofMongo, rare: true },
  { ...field('collections', 'collections'), when: ofMongo, section: WHAT },
  { ...field('rename', 'text'), when: ofMongo, rare: true },
  { ...field('until', 'text'), isMoment: true, section: FROM_WHEN },
  { ...choiceField('mode', 'beside', ['beside', 'in-place']), when: ofMongo, section: WHERE_TO },
  { ...field('keepOld', 'boolean'), initial: 'true', when: { name: 'mode', in: ['in-place'] }, section: WHERE_TO },
  { ...choiceField('redisConflict', 'skip', ['replace', 'skip', 'fail']), when: ofRedis, section: WHERE_TO },
  { ...field('accounts', 'boolean'), initial: 'false', when: ofMongo, rare: true },
  {
    ...choiceField('mongoTtl', 'stop', ['stop', 'suspend', 'go-on']),
    when: { name: 'mode', in: ['in-place'] },
    rare: true,
  },
  { ...field('redisKeys', 'text'), when: ofRedis, section: WHAT },
  { ...field('redisDatabase', 'number'), when: ofRedis, rare: true },
  { ...field('from', 'text'), rare: true },
  { ...field('branch', 'text'), rare: true },
  { ...field('redisBranch', 'text'), when: ofRedis, rare: true },
  { ...field('redisUntil', 'text'), isMoment: true, when: ofRedis, rare: true },
  { ...field('replayOn', 'connection'), when: ofRedis, rare: true },
  { ...choiceField('redisStop', 'time', ['time', 'flush', 'flushdb']), when: ofRedis, rare: true },
  { ...choiceField('redisNewer', 'keep', ['keep', 'remove']), when: ofRedis, rare: true },
  { ...choiceField('redisTimes', 'keep', ['keep', 'shift']), when: ofRedis, rare: true },
  { ...choiceField('redisFunctions', 'missing', ['missing', 'replace', 'none']), when: ofRedis, rare: true },
  { ...choiceField('redisWhenFull', 'stop', ['stop', 'go-on']), when: ofRedis, rare: true },
  { ...choiceField('redisUnfit', 'stop', ['stop', 'leave-out']), when: ofRedis, rare: true },
  { ...field('redisSave', 'boolean'), initial: 'false', when: ofRedis, rare: true },
  { ...field('rate', 'number'), rare: true },
  { ...BACKUP_STORE_FIELD, rare: true },
];
