// The name and form of `backup.rotate-key`. Its plan and steps are in main/backup/jobs/sets/rotate-key.ts.

import { defineRunbook, concludeWith, wordsIn } from '../../parts.ts';
import { backupRotateKeyJob } from '../../../backup/sets.ts';

export const backupRotateKeyRunbook = defineRunbook({
  id: 'backup.rotate-key',
  area: 'backup',
  effect: 'read',
  texts: wordsIn(import.meta.dirname),
  ...backupRotateKeyJob,
  conclude: concludeWith('backups'),
});
