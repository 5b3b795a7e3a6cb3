// What the stores hold of other deployments, with the way to restore it into this one. Shown only while there is something.

import { useState } from 'react';
import { countsFor, isKnownOwn } from '../../../shared/backups/stores/own-sets.ts';
import { describeBackedUpUsers } from '../../../shared/backups/users/backed-up-users.ts';
import type { BackupSet } from '../../../shared/model/backup.ts';
import type { BackedUpDeployment, RecoveryChoice } from '../../../shared/model/timeline.ts';
import {
  describeBackedUpDeployment,
  describeRecoveredState,
  describeRecoveryOmission,
} from '../../../shared/timeline/parts.ts';
import { ButtonLink } from '../../components/Button.tsx';
import { MissingBackupKey } from '../../components/advice/MissingBackupKey.tsx';
import { HealthLabel } from '../../components/Health.tsx';
import { HelpLink } from '../../components/HelpLink.tsx';
import { Disclosure, Panel } from '../../components/Screen.tsx';
import { href } from '../../route.ts';
import { call } from '../../rpc/connection.ts';
import { useShownProfileId } from '../../stores/profile-store.ts';
import { usePolledQuery } from '../../stores/use-asked-again.ts';
import { useViewWords } from '../../views/view-words.ts';
import { sayWording, useWords } from '../../words/words.ts';
import { TimelineCoverageText } from './timeline/TimelineCoverageText.tsx';
import en from './en.json';

export function OtherConnectionBackupsPanel({ sets }: { readonly sets: readonly BackupSet[] }) {
  const say = useViewWords();
  const profileId = useShownProfileId();
  // Backups in doubt may be listed under this connection's id. Until it has one of its own, they are what can be recovered.
  const hasOwn = sets.some((set) => countsFor(set, profileId) && isKnownOwn(set));
  const isForeign = (source: string): boolean =>
    !hasOwn || !sets.some((set) => set.profileId === source && countsFor(set, profileId));
  const foreign = sets.filter((set) => isForeign(set.profileId)).map(({ id }) => id);
  const [importedKeys, setImportedKeys] = useState(0);
  const all = usePolledQuery(foreign.length === 0 ? null : profileId, [importedKeys, ...foreign].join(' '), (signal) =>
    call('backups.deployments', { profileId }, { signal }),
  );
  const others = all?.filter(({ id }) => isForeign(id)) ?? [];
  if (others.length === 0) return null;
  return (
    <Panel title={say('recover.title')} aside={<HelpLink task="recover-from-a-store" />}>
      <ul className="stack gap-16">
        {others.map((deployment) => (
          <Deployment key={deployment.id} deployment={deployment} onKey={() => setImportedKeys(importedKeys + 1)} />
        ))}
      </ul>
    </Panel>
  );
}

function Deployment({ deployment, onKey }: { readonly deployment: BackedUpDeployment; readonly onKey: () => void }) {
  const say = useViewWords();
  const {
    id,
    servers,
    lanes,
    newest: { isLocked, keyId },
    choices: [first, ...others],
    leavesOut,
    users,
  } = deployment;
  return (
    <li className="stack gap-8">
      <div className="min-w-0 wrap-anywhere">
        <p>
          <bdi className="font-semibold">{id}</bdi> <bdi className="small">{servers.join(', ')}</bdi>
        </p>
        <p className="text-muted">
          {describeBackedUpDeployment(deployment)
            .map((words) => say(words))
            .join(' ')}
        </p>
      </div>
      {isLocked && keyId !== null && <MissingBackupKey keyId={keyId} onImported={onKey} />}
      {first ? <Choice choice={first} /> : <p>{say('recover.nothing')}</p>}
      {leavesOut.map((omission) => (
        <HealthLabel key={omission.kind} health="attention">
          {say(describeRecoveryOmission(omission))}
        </HealthLabel>
      ))}
      {users.flatMap(describeBackedUpUsers).map(({ health, words }) => (
        <HealthLabel key={words.en} health={health}>
          {sayWording(words)}
        </HealthLabel>
      ))}
      {others.length > 0 && (
        <Disclosure summary={say('recover.others')}>
          <div className="stack gap-8">
            {others.map((choice) => (
              <Choice key={JSON.stringify(choice.restore)} choice={choice} />
            ))}
          </div>
        </Disclosure>
      )}
      <TimelineCoverageText lanes={lanes} />
    </li>
  );
}

function Choice({ choice: { restore, states } }: { readonly choice: RecoveryChoice }) {
  const t = useWords(en);
  const say = useViewWords();
  return (
    <div className="row flex-wrap justify-between gap-12">
      <div className="stack flex-[1_1_320px] gap-4 min-w-0 wrap-anywhere">
        {states.map(describeRecoveredState).map(({ health, words }, index) => (
          <HealthLabel key={index} health={health}>
            {words.map((each) => say(each)).join(' ')}
          </HealthLabel>
        ))}
      </div>
      <ButtonLink href={href('runbooks', 'backup.restore', restore)}>{t('recover.restore')}</ButtonLink>
    </div>
  );
}
