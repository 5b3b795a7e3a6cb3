// The name and form of `backup.revert`. Its plan and steps are in main/backup/jobs/revert/revert.ts.

import { wordsIn } from '../../parts.ts';
import { defineRunbook } from '../../engine/runbook.ts';
import { REVERT_FORM_FIELDS } from './form.ts';
import { revertJob } from '../../../backup/revert.ts';

export const backupRevertRunbook = defineRunbook({
  id: 'backup.revert',
  area: 'backup',
  effect: 'destroy',
  texts: wordsIn(import.meta.dirname, '../../../steps'),
  fields: REVERT_FORM_FIELDS,
  ...revertJob,
});
