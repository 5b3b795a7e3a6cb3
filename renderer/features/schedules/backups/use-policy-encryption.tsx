// Proposes encryption in the form of a new policy, and makes its key when the form is saved.

import { type ReactNode, useEffect, useState } from 'react';
import { policyKeyName } from '../../../../shared/backups/stores/policy.ts';
import type { ProfileRow } from '../../../../shared/contract/fleet.ts';
import { encryptsBackups, type Profile } from '../../../../shared/model/profile.ts';
import { CheckboxField } from '../../../components/Field.tsx';
import { call } from '../../../rpc/connection.ts';
import { useWords } from '../../../words/words.ts';
import { AllowChangesDialog } from '../../shell/ReadOnlyControl.tsx';
import en from '../en.json';
import { PolicyKeyDialog } from './PolicyKeyDialog.tsx';

export interface PolicyEncryption {
  readonly field: ReactNode;
  readonly isOn: boolean;
  /** Resolves with what the connection gains, or with null if the person did not confirm the key. */
  prepare(): Promise<Pick<Profile, 'backup'> | null>;
}

/** By connection, the id of a key that was written down for a policy that is not saved yet. The next attempt must use the same one. */
const writtenDown = new Map<string, string>();

/** Only the connection's editor turns encryption off, because that concerns all its backups. */
export function usePolicyEncryption(row: ProfileRow | undefined, isNew: boolean): PolicyEncryption {
  const t = useWords(en);
  const [isTicked, setTicked] = useState(isNew);
  const [question, setQuestion] = useState<ReactNode>();
  const encrypts = row !== undefined && encryptsBackups(row.profile);
  useEffect(() => {
    if (encrypts) writtenDown.delete(row.profile.id);
  }, [encrypts, row]);

  const ask = (dialog: (onEnd: (isConfirmed: boolean) => void) => ReactNode): Promise<boolean> =>
    new Promise<boolean>((onEnd) => setQuestion(dialog(onEnd))).finally(() => setQuestion(undefined));

  async function newKeyId(of: ProfileRow): Promise<string | null> {
    const profileId = of.profile.id;
    // A read-only connection would refuse the key after the person has written it down.
    const isAllowed =
      !of.readOnly ||
      (await ask((onEnd) => (
        <AllowChangesDialog row={of} onAllowed={() => onEnd(true)} onClose={() => onEnd(false)} />
      )));
    if (!isAllowed) return null;
    const created = await call('backupKeys.create', { name: policyKeyName(profileId, Date.now()) });
    if (!(await ask((onEnd) => <PolicyKeyDialog profileId={profileId} created={created} onEnd={onEnd} />)))
      return call('backupKeys.remove', { keyId: created.keyId }).then(() => null);
    writtenDown.set(profileId, created.keyId);
    return created.keyId;
  }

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
        {question}
      </>
    ),
    async prepare() {
      if (row === undefined || encrypts || !isTicked) return {};
      const keyId = (await writtenDownKeyId(row.profile.id)) ?? (await newKeyId(row));
      return keyId === null ? null : { backup: { encryption: 'key', keyId } };
    },
  };
}

async function writtenDownKeyId(profileId: string): Promise<string | undefined> {
  const { keys } = await call('backupKeys.list', {});
  return keys.find(({ keyId }) => keyId === writtenDown.get(profileId))?.keyId;
}
