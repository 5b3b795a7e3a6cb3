// The name and form of `backup.claim`. Its plan and steps are in main/backup/jobs/sets/claim.ts.

import { CLAIM_OWNERS, claimBackupsJob } from '../../../backup/sets.ts';
import { defineRunbook } from '../../engine/runbook.ts';
import { choiceField, concludeWith, field, wordsIn } from '../../parts.ts';

export const claimBackupsRunbook = defineRunbook({
  id: 'backup.claim',
  area: 'backup',
  // It changes no server, but it lets retention delete: whoever may only read must not do that.
  effect: 'write',
  texts: wordsIn(import.meta.dirname),
  fields: [
    { ...field('set', 'backup-set'), required: true },
    { ...choiceField('owner', '', CLAIM_OWNERS), required: true },
  ],
  ...claimBackupsJob,
  conclude: concludeWith('backups'),
});
