// The name and form of `backup.prove-replay`. Its plan and steps are in main/backup/jobs/drill/prove-replay.ts.

import { defineRunbook, concludeWith, wordsIn } from '../../parts.ts';
import { proveReplayJob } from '../../../backup/drill.ts';

export const backupProveReplayRunbook = defineRunbook({
  id: 'backup.prove-replay',
  area: 'backup',
  effect: 'read',
  texts: wordsIn(import.meta.dirname, '../restore', '../drill', '../../../steps'),
  ...proveReplayJob,
  conclude: concludeWith('backups'),
});
