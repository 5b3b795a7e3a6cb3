// The name and form of `backup.drill`. Its plan and steps are in main/backup/jobs/drill/drill.ts.

import { textsOf } from '../../../../shared/text.ts';
import { defineRunbook } from '../../engine/runbook.ts';
import { field, wordsIn } from '../../parts.ts';
import { BACKUP_STORE_FIELD } from '../fields.ts';
import { drillJob } from '../../../backup/drill.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

export const backupDrillRunbook = defineRunbook({
  id: 'backup.drill',
  area: 'backup',
  effect: 'read',
  texts: wordsIn(import.meta.dirname, '../restore', '../../../steps'),
  fields: [
    { ...field('set', 'backup-set'), help: text('drill.field.set.help'), required: true },
    BACKUP_STORE_FIELD,
    field('into', 'connection'),
    {
      ...field('until', 'text'),
      label: text('drill.field.until'),
      help: text('drill.field.until.help'),
      isMoment: true,
      rare: true,
    },
  ],
  ...drillJob,
});
