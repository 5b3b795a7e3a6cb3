// The name and form of `backup.resume`. Its plan and steps are in main/backup/jobs/take/resume.ts.

import { defineRunbook, concludeWith, wordsIn } from '../../parts.ts';
import { backupResumeJob } from '../../../backup/take.ts';

export const backupResumeRunbook = defineRunbook({
  id: 'backup.resume',
  area: 'backup',
  effect: 'read',
  texts: wordsIn(import.meta.dirname, '../take', '..'),
  ...backupResumeJob,
  conclude: concludeWith('backups'),
});
