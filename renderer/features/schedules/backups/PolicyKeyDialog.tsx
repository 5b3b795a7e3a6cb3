// Shows the recovery text of a new backup key, hides it, asks for it back, and stores the key. No policy encrypts with a key that nobody has written down.

import { useState } from 'react';
import type { CreatedBackupKey } from '../../../../shared/contract/backup-keys.ts';
import { Button } from '../../../components/Button.tsx';
import { ConfirmActionDialog } from '../../../components/Dialog.tsx';
import { TextField } from '../../../components/Field.tsx';
import { showToast } from '../../../components/toasts.ts';
import { call } from '../../../rpc/connection.ts';
import { useWords } from '../../../words/words.ts';
import { RecoveryText } from '../../profiles/BackupKeyPicker.tsx';
import en from '../en.json';

export function PolicyKeyDialog({
  profileId,
  created: { keyId, recoveryText },
  onEnd,
}: {
  readonly profileId: string;
  readonly created: CreatedBackupKey;
  readonly onEnd: (isConfirmed: boolean) => void;
}) {
  const t = useWords(en);
  const [isShown, setShown] = useState(true);
  const [typed, setTyped] = useState('');
  const common = { title: t('key.title'), keepOpen: true, onClose: () => onEnd(false) };
  const keep = async (): Promise<void> => {
    await call('backupKeys.check', { keyId, recoveryText: typed });
    const { file } = await call('schedules.keepBackupKey', { profileId, recoveryText });
    if (file !== null) showToast({ health: 'healthy', text: t('key.kept', { file }) });
  };
  return isShown ? (
    <ConfirmActionDialog
      key="shown"
      {...common}
      action={t('key.written')}
      onAct={() => undefined}
      onDone={() => setShown(false)}
    >
      <RecoveryText text={recoveryText} />
    </ConfirmActionDialog>
  ) : (
    <ConfirmActionDialog
      key="asked"
      {...common}
      action={t('key.confirm')}
      isReady={typed.trim() !== ''}
      onAct={keep}
      onDone={() => onEnd(true)}
    >
      <TextField label={t('key.text')} help={t('key.typeBack')} value={typed} onChange={setTyped} code autoFocus />
      <div>
        <Button kind="quiet" onPress={() => setShown(true)}>
          {t('key.showAgain')}
        </Button>
      </div>
    </ConfirmActionDialog>
  );
}
