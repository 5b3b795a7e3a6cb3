// The form of a backup.

import type { ParameterField } from '../../../../shared/model/run.ts';
import {
  REDIS_BACKUP_METHODS,
  REDIS_BACKUP_SOURCE_ROLES,
  COMPRESSIONS,
  BACKUP_READ_PREFERENCES,
} from '../../../backup/take.ts';
import { choiceField, field } from '../../parts.ts';

const ofMongo = { name: 'what', in: ['all', 'mongo'] } as const;

const ofRedis = { name: 'what', in: ['all', 'redis'] } as const;

const ofSecondary = { name: 'mongoFrom', in: ['secondary-preferred', 'secondary'] } as const;

export const TAKE_BACKUP_FORM_FIELDS: readonly ParameterField[] = [
  choiceField('what', 'all', ['all', 'mongo', 'redis'], { hasHelp: false }),
  field('store', 'backup-stores'),
  { ...choiceField('redisFrom', 'auto', REDIS_BACKUP_SOURCE_ROLES), when: ofRedis },
  { ...choiceField('redisBy', 'psync', REDIS_BACKUP_METHODS), when: ofRedis, rare: true },
  { ...choiceField('mongoFrom', 'secondary-preferred', BACKUP_READ_PREFERENCES), when: ofMongo },
  { ...field('mongoLag', 'number'), when: ofSecondary },
  { ...field('mongoTags', 'list'), when: ofSecondary },
  { ...choiceField('mongoAccounts', 'databases', ['databases', 'all', 'none']), when: ofMongo, rare: true },
  { ...choiceField('mongoDenied', 'stop', ['stop', 'leave-out']), when: ofMongo, rare: true },
  { ...field('rate', 'number'), rare: true },
  { ...choiceField('priority', 'normal', ['normal', 'low']), rare: true },
  { ...field('verify', 'boolean'), initial: 'true', rare: true },
  { ...choiceField('compression', 'zstd', COMPRESSIONS), rare: true },
];
