// The name and form of `backup.drill`. Its plan and steps are in main/backup/jobs/drill/drill.ts.

import { defineRunbook, wordsIn } from '../../parts.ts';
import { drillJob } from '../../../backup/drill.ts';

export const backupDrillRunbook = defineRunbook({
  id: 'backup.drill',
  area: 'backup',
  effect: 'read',
  texts: wordsIn(import.meta.dirname, '../restore', '../../../steps'),
  ...drillJob,
});
