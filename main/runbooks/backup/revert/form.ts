// What a revert can be asked for, and its form.

import { choiceField, field, formSection } from '../../parts.ts';
import type { ParameterField } from '../../../../shared/model/run.ts';

const ofMongo = { name: 'what', in: ['usual', 'all', 'mongo'] } as const;
const ofRedis = { name: 'what', in: ['usual', 'all', 'redis'] } as const;
const [WHEN, WHAT] = [formSection(1, 'when'), formSection(2, 'what')];

export const REVERT_FORM_FIELDS: readonly ParameterField[] = [
  { ...field('from', 'text'), isMoment: true, section: WHEN },
  { ...field('to', 'text'), isMoment: true, section: WHEN },
  { ...choiceField('what', 'usual', ['usual', 'all', 'mongo', 'redis'], { hasHelp: false }), section: WHAT },
  { ...field('collections', 'text'), when: ofMongo, section: WHAT },
  { ...field('redisKeys', 'text'), when: ofRedis, section: WHAT },
  { ...field('fields', 'text'), section: WHAT },
  { ...choiceField('conflict', 'newer', ['newer', 'old']), section: WHAT },
  { ...choiceField('queues', 'together', ['together', 'merge']), rare: true },
  { ...field('kinds', 'text'), rare: true },
  { ...field('filter', 'text'), when: ofMongo, rare: true },
  { ...field('id', 'text'), when: ofMongo, rare: true },
  { ...field('redisDatabase', 'number'), when: ofRedis, rare: true },
  { ...field('rate', 'number'), rare: true },
  { ...field('offset', 'number'), rare: true },
  { ...field('mark', 'text'), rare: true },
  { ...field('around', 'text'), rare: true },
  { ...field('take', 'text'), rare: true },
  { ...field('keep', 'text'), rare: true },
  { ...field('undo', 'text'), rare: true },
];
