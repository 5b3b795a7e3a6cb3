// The name and form of `backup.oplog-slice`. Its plan and steps are in main/backup/jobs/take/oplog-slice.ts.

import { oplogSliceJob } from '../../../backup/take.ts';
import { defineRunbook, concludeWith, wordsIn } from '../../parts.ts';

export const backupOplogSliceRunbook = defineRunbook({
  id: 'backup.oplog-slice',
  area: 'backup',
  effect: 'read',
  texts: wordsIn(import.meta.dirname, '..'),
  ...oplogSliceJob,
  conclude: concludeWith('backups'),
});
