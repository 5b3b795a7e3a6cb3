// The name and form of `backup.copy`. Its plan and steps are in main/backup/jobs/sets/copy.ts.

import { defineRunbook, concludeWith, wordsIn } from '../../parts.ts';
import { backupCopyJob } from '../../../backup/sets.ts';

export const backupCopyRunbook = defineRunbook({
  id: 'backup.copy',
  area: 'backup',
  effect: 'read',
  texts: wordsIn(import.meta.dirname),
  ...backupCopyJob,
  conclude: concludeWith('backups'),
});
