// The name and form of `backup.take`. Its plan and steps are in main/backup/jobs/take/take.ts.

import { defineRunbook, wordsIn } from '../../parts.ts';
import { takeBackupJob } from '../../../backup/take.ts';

export const takeBackupRunbook = defineRunbook({
  id: 'backup.take',
  area: 'backup',
  effect: 'read',
  texts: wordsIn(import.meta.dirname, '..'),
  ...takeBackupJob,
});
