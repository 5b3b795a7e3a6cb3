// Proposes encryption in the form of a new policy, and makes its key when the form is saved.

import { type ReactNode, useState } from 'react';
import { policyKeyName } from '../../../../shared/backups/stores/policy.ts';
import type { CreatedBackupKey } from '../../../../shared/contract/backup-keys.ts';
import { encryptsBackups, type Profile } from '../../../../shared/model/profile.ts';
import { CheckboxField } from '../../../components/Field.tsx';
import { showToast } from '../../../components/toasts.ts';
import { call } from '../../../rpc/connection.ts';
import { useWords } from '../../../words/words.ts';
import en from '../en.json';
import { PolicyKeyDialog } from './PolicyKeyDialog.tsx';

export interface PolicyEncryption {
  readonly field: ReactNode;
  readonly isOn: boolean;
  /** Resolves with what the connection gains, or with null if the person did not confirm the key. */
  prepare(profileId: string): Promise<Pick<Profile, 'backup'> | null>;
}

/** Only the connection's editor turns encryption off, because that concerns all its backups. */
export function usePolicyEncryption(profile: Profile | undefined, isNew: boolean): PolicyEncryption {
  const t = useWords(en);
  const [isTicked, setTicked] = useState(isNew);
  const [asked, setAsked] = useState<{ readonly created: CreatedBackupKey; readonly onEnd: (is: boolean) => void }>();
  const encrypts = profile !== undefined && encryptsBackups(profile);
  return {
    isOn: encrypts || isTicked,
    field: (
      <>
        <CheckboxField
          label={t('encrypt')}
          isSelected={encrypts || isTicked}
          isDisabled={encrypts}
          onChange={setTicked}
        />
        {asked && <PolicyKeyDialog {...asked} />}
      </>
    ),
    async prepare(profileId) {
      if (encrypts || !isTicked) return {};
      const created = await call('backupKeys.create', { name: policyKeyName(profileId, Date.now()) });
      const isConfirmed = await new Promise<boolean>((onEnd) => setAsked({ created, onEnd }));
      setAsked(undefined);
      if (!isConfirmed) return call('backupKeys.remove', { keyId: created.keyId }).then(() => null);
      const { keyId, file } = await call('schedules.keepBackupKey', { profileId, recoveryText: created.recoveryText });
      if (file !== null) showToast({ health: 'healthy', text: t('key.kept', { file }) });
      return { backup: { encryption: 'key', keyId } };
    },
  };
}
