// Asks whose some backups are, where the evidence does not tell. Shown only until somebody has answered.

import { backupsInDoubt } from '../../../shared/backups/stores/own-sets.ts';
import type { BackupSet } from '../../../shared/model/backup.ts';
import { describeOwnershipDoubt } from '../../../shared/views/backup-ownership.ts';
import { ButtonLink } from '../../components/Button.tsx';
import { Notice } from '../../components/States.tsx';
import { href } from '../../route.ts';
import { useViewWords } from '../../views/view-words.ts';

export function OwnershipQuestions({ sets }: { readonly sets: readonly BackupSet[] }) {
  const say = useViewWords();
  return backupsInDoubt(sets).map((doubted) => (
    <Notice
      key={doubted[0]!.owner}
      health="attention"
      title={say('owner.question')}
      action={
        <span className="row flex-wrap gap-8">
          {(['this', 'other'] as const).map((owner) => (
            <ButtonLink key={owner} href={href('runbooks', 'backup.claim', { set: doubted[0]!.id, owner })}>
              {say(`owner.${owner}`)}
            </ButtonLink>
          ))}
        </span>
      }
    >
      {say(describeOwnershipDoubt(doubted))}
    </Notice>
  ));
}
