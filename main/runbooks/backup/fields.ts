// The fields that the forms of several runbooks share.

import type { ParameterField } from '../../../shared/model/run.ts';
import { COMPRESSIONS } from '../../backup/take.ts';
import { choiceField, field } from '../parts.ts';

export const BACKUP_STORE_FIELD = field('store', 'backup-store');

export const DUMP_IMPORT_FIELDS: readonly ParameterField[] = [
  { ...field('path', 'text'), required: true },
  { ...field('taken', 'text'), isMoment: true },
  field('store', 'backup-stores'),
  { ...choiceField('compression', 'zstd', COMPRESSIONS, { hasHelp: false }), rare: true },
];
