// The form of a restore.

import type { ParameterField } from '../../../../shared/model/run.ts';
import { choiceField, field, formSection } from '../../parts.ts';
import { BACKUP_STORE_FIELD } from '../fields.ts';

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
  { ...field('accountsFrom', 'backup-set'), when: ofMongo, rare: true },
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
  { ...choiceField('redisStop', 'time', ['time', 'flush', 'flushdb', 'mark']), when: ofRedis, rare: true },
  { ...choiceField('redisNewer', 'keep', ['keep', 'remove']), when: ofRedis, rare: true },
  { ...choiceField('queues', 'together', ['together', 'replace', 'merge']), when: ofRedis, rare: true },
  { ...choiceField('redisTimes', 'keep', ['keep', 'shift']), when: ofRedis, rare: true },
  { ...choiceField('redisFunctions', 'missing', ['missing', 'replace', 'none']), when: ofRedis, rare: true },
  { ...choiceField('redisWhenFull', 'stop', ['stop', 'go-on']), when: ofRedis, rare: true },
  { ...choiceField('redisUnfit', 'stop', ['stop', 'leave-out']), when: ofRedis, rare: true },
  { ...field('redisSave', 'boolean'), initial: 'false', when: ofRedis, rare: true },
  { ...field('rate', 'number'), rare: true },
  { ...BACKUP_STORE_FIELD, rare: true },
];
