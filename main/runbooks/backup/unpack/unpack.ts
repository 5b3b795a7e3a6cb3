// The name and form of `backup.unpack`. Its plan and steps are in main/backup/jobs/sets/unpack.ts.

import { defineRunbook, concludeWith, wordsIn } from '../../parts.ts';
import { backupUnpackJob } from '../../../backup/sets.ts';

export const backupUnpackRunbook = defineRunbook({
  id: 'backup.unpack',
  area: 'backup',
  effect: 'read',
  texts: wordsIn(import.meta.dirname),
  ...backupUnpackJob,
  conclude: concludeWith('backups'),
});
