// Which named key encrypts a profile's sets; makes one, brings one back, and shows its recovery text to whoever asks.

import { useEffect, useState } from 'react';
import type { BackupKeyInfo, LocalBackupKeys } from '../../../shared/contract/backup-keys.ts';
import type { AppError } from '../../../shared/errors.ts';
import { Button, CopyButton } from '../../components/Button.tsx';
import { ErrorNote } from '../../components/States.tsx';
import { SelectField, TextField } from '../../components/Field.tsx';
import { sayText, useWords } from '../../words/words.ts';
import { call, toAppError } from '../../rpc/connection.ts';
import { ConfirmActionDialog, Dialog } from '../../components/Dialog.tsx';
import { showToast } from '../../components/toasts.ts';
import { Code } from '../../components/Code.tsx';
import type { ProfileSectionProps } from './profile-form.ts';
import en from './en.json';

export function BackupKeyPicker({ draft, change, problems, secrets, changeSecret }: ProfileSectionProps) {
  const t = useWords(en);
  const [here, setHere] = useState<LocalBackupKeys>();
  const [error, setError] = useState<AppError>();
  const [task, setTask] = useState<BackupKeyAction>();

  const read = (): void => {
    call('backupKeys.list', {}).then(setHere, (failure: unknown) => setError(toAppError(failure)));
  };
  useEffect(read, []);

  if (error) return <ErrorNote error={error} />;
  if (here === undefined) return null;
  const chosen = here.keys.find(({ keyId }) => keyId === draft.keyId);
  const choices = here.keys.map(({ keyId, name, isHere }) => ({
    value: keyId,
    label: name,
    description: isHere ? keyId : t('key.notHere', { id: keyId }),
  }));
  const isStranger = draft.keyId !== '' && chosen === undefined;
  return (
    <>
      <p className="small">{t('key.help')}</p>
      <SelectField
        label={t('key.choose')}
        value={draft.keyId === '' ? null : draft.keyId}
        onChange={(keyId) => change({ keyId })}
        placeholder={t(choices.length === 0 ? 'key.none' : 'key.choose')}
        choices={isStranger ? [...choices, { value: draft.keyId, label: draft.keyId }] : choices}
        error={problems.keyId && t('editor.problem.keyId')}
      />
      <div className="flex flex-wrap gap-8">
        <Button aria-haspopup="dialog" onPress={() => setTask({ kind: 'create' })}>
          {t('key.create')}
        </Button>
        <Button kind="quiet" aria-haspopup="dialog" onPress={() => setTask({ kind: 'import' })}>
          {t('key.import')}
        </Button>
        {chosen?.isHere === true && (
          <Button kind="quiet" aria-haspopup="dialog" onPress={() => setTask({ kind: 'export', key: chosen })}>
            {t('key.export')}
          </Button>
        )}
        {chosen !== undefined && (
          <Button kind="quiet" aria-haspopup="dialog" onPress={() => setTask({ kind: 'check', key: chosen })}>
            {t('key.check')}
          </Button>
        )}
      </div>
      {draft.keyId !== '' && chosen?.isHere !== true && (
        <TextField
          type="password"
          label={t('key.recoveryText')}
          help={here.keystore.reason ? sayText({ key: `keystore.${here.keystore.reason}` }) : t('key.typeHelp')}
          value={secrets.backupKey ?? ''}
          onChange={(value) => changeSecret('backupKey', value)}
        />
      )}
      {task && (
        <BackupKeyDialog
          task={task}
          onClose={() => setTask(undefined)}
          onKey={(keyId, recoveryText) => {
            change({ keyId });
            if (recoveryText !== null) changeSecret('backupKey', recoveryText);
            read();
          }}
        />
      )}
    </>
  );
}

export type BackupKeyAction =
  | { readonly kind: 'create' | 'import' }
  | { readonly kind: 'export' | 'check'; readonly key: BackupKeyInfo };

export interface BackupKeyDialogProps {
  readonly task: BackupKeyAction;
  readonly onClose: () => void;
  /** There is such a key now. `recoveryText`: of one that no keystore holds, for this session. */
  readonly onKey: (keyId: string, recoveryText: string | null) => void;
}

/**
 * Makes a backup key, brings one back from its recovery text, or holds a typed one against the key. A text that is shown or typed
 * is forgotten here when the dialog closes.
 */
function BackupKeyDialog({ task, onClose, onKey }: BackupKeyDialogProps) {
  const t = useWords(en);
  const [name, setName] = useState('');
  const [typed, setTyped] = useState('');
  const [made, setMade] = useState<string>();
  if (task.kind === 'export')
    return <RecoveryTextDialog title={t('key.title.export')} of={task.key} onClose={onClose} />;
  if (made !== undefined) return <RecoveryTextDialog title={t('key.title.create')} text={made} onClose={onClose} />;

  const asksName = task.kind !== 'check';
  const asksText = task.kind !== 'create';
  const act = async (): Promise<void> => {
    if (task.kind === 'create') {
      const { keyId, recoveryText, isHere } = await call('backupKeys.create', { name });
      setMade(recoveryText);
      onKey(keyId, isHere ? null : recoveryText);
    } else if (task.kind === 'import') {
      const { keyId, isHere } = await call('backupKeys.import', { name, recoveryText: typed, mayHoldInMemory: true });
      // As a secret of the connection, blanks would part it into several texts.
      onKey(keyId, isHere ? null : typed.replaceAll(/\s/g, ''));
    } else if (task.kind === 'check') {
      await call('backupKeys.check', { keyId: task.key.keyId, recoveryText: typed });
      showToast({ health: 'healthy', text: t('key.right') });
    }
  };
  return (
    <ConfirmActionDialog
      title={t(`key.title.${task.kind}`)}
      action={t(`key.do.${task.kind}`)}
      isReady={(!asksName || name.trim() !== '') && (!asksText || typed.trim() !== '')}
      onAct={act}
      onClose={onClose}
      {...(task.kind === 'create' && { onDone: () => undefined })} // its text is shown next
    >
      {asksName && (
        <TextField label={t('key.name')} help={t('key.nameHelp')} value={name} onChange={setName} autoFocus />
      )}
      {asksText && (
        <TextField
          label={t('key.recoveryText')}
          help={t('key.recoveryTextHelp')}
          value={typed}
          onChange={setTyped}
          code
          autoFocus={!asksName}
        />
      )}
    </ConfirmActionDialog>
  );
}

export type RecoveryTextDialogProps = { readonly title: string; readonly onClose: () => void } & (
  | { readonly text: string; readonly of?: undefined } // seen now, or perhaps never again
  | { readonly text?: undefined; readonly of: BackupKeyInfo }
);

/** Shows the recovery text of a backup key, to be written down: of one that was just made, or of one in the keystore. */
function RecoveryTextDialog({ title, text, of, onClose }: RecoveryTextDialogProps) {
  const t = useWords(en);
  const [shown, setShown] = useState(text);
  const [error, setError] = useState<AppError>();
  const keyId = of?.keyId;

  useEffect(() => {
    if (keyId === undefined) return;
    call('backupKeys.export', { keyId }).then(setShown, (failure: unknown) => setError(toAppError(failure)));
  }, [keyId]);

  return (
    <Dialog
      title={title}
      isOpen
      onClose={onClose}
      keepOpen={text !== undefined}
      size="small"
      footer={
        <Button kind="primary" onPress={onClose}>
          {t(shown === undefined ? 'key.close' : 'key.written')}
        </Button>
      }
    >
      {shown !== undefined && <RecoveryText text={shown} />}
      {error && <ErrorNote error={error} />}
    </Dialog>
  );
}

export function RecoveryText({ text }: { readonly text: string }) {
  const t = useWords(en);
  return (
    <div className="grid gap-12">
      <p>{t('key.writeDown')}</p>
      <Code className="block p-12 border border-line-strong rounded-[6px] text-title leading-[1.7] text-start wrap-anywhere whitespace-normal!">
        {text}
      </Code>
      <div>
        <CopyButton label={t('key.copy')} text={text} />
      </div>
    </div>
  );
}
