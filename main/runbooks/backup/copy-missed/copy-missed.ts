// The name and form of `backup.copy-missed`. Its plan and steps are in main/backup/jobs/sets/copy-missed.ts.

import { copyMissedBackupsJob } from '../../../backup/sets.ts';
import { wordsIn, concludeWith, defineRunbook } from '../../parts.ts';

export const copyMissedBackupsRunbook = defineRunbook({
  id: 'backup.copy-missed',
  area: 'backup',
  effect: 'read',
  texts: wordsIn(import.meta.dirname, '..'),
  ...copyMissedBackupsJob,
  conclude: concludeWith('backups'),
});
