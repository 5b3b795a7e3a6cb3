// Says whether changes are allowed. Leaving read-only takes the typed name of the profile; going back takes one press.

import { useState } from 'react';
import { Lock, LockOpen } from 'lucide-react';
import type { ProfileRow } from '../../../shared/contract/fleet.ts';
import { READ_ONLY_RELOCK_MS } from '../../../shared/model/profile.ts';
import { ConfirmActionDialog } from '../../components/Dialog.tsx';
import { TextField } from '../../components/Field.tsx';
import { showErrorToast } from '../../components/toasts.ts';
import { useWords } from '../../words/words.ts';
import { call } from '../../rpc/connection.ts';
import { TopBarChip } from './PollIntervalControl.tsx';
import en from './en.json';
import auditEn from '../audit/en.json';

export function ReadOnlyControl({ row }: { readonly row: ProfileRow }) {
  const t = useWords(en);
  const [isAsking, setAsking] = useState(false);
  const { id } = row.profile;
  const close = (): void => setAsking(false);
  const lock = (): void => {
    call('profiles.setReadOnly', { profileId: id, readOnly: true, confirmation: '' }).catch(showErrorToast);
  };
  const Icon = row.readOnly ? Lock : LockOpen;
  return (
    <>
      <TopBarChip
        className={`px-10 ${row.readOnly ? 'border-line-strong' : 'border-attention/55 [&>svg]:text-attention'}`}
        aria-pressed={row.readOnly}
        onPress={row.readOnly ? () => setAsking(true) : lock}
      >
        <Icon size={14} aria-hidden />
        <span className="max-medium:sr-only">{row.readOnly ? t('readOnly.on') : t('readOnly.off')}</span>
        {!row.readOnly && <span className="sr-only">{t('readOnly.turnOn')}</span>}
      </TopBarChip>
      {isAsking && <AllowChangesDialog row={row} onClose={close} />}
    </>
  );
}

export interface AllowChangesDialogProps {
  readonly row: ProfileRow;
  readonly onClose: () => void;
  readonly onAllowed?: (reason: string) => void;
}

/** Asks for the name of the profile, then allows changes on it. */
export function AllowChangesDialog({ row, onClose, onAllowed }: AllowChangesDialogProps) {
  const t = useWords(en);
  const audit = useWords(auditEn);
  const [typed, setTyped] = useState('');
  const [reason, setReason] = useState('');
  const { id, name, environment } = row.profile;
  return (
    <ConfirmActionDialog
      title={t('readOnly.title', { name })}
      action={t('readOnly.allow')}
      kind="danger"
      isReady={typed === name}
      onClose={onClose}
      onAct={async () => {
        await call('profiles.setReadOnly', { profileId: id, readOnly: false, confirmation: typed, reason });
        onAllowed?.(reason);
      }}
    >
      <p>
        {t('readOnly.text')}{' '}
        {environment === 'production' && t('readOnly.textProduction', { after: READ_ONLY_RELOCK_MS })}
      </p>
      <TextField label={t('readOnly.typeName', { name })} value={typed} onChange={setTyped} autoFocus />
      <TextField label={audit('unlock.reason')} help={audit('unlock.reasonHelp')} value={reason} onChange={setReason} />
    </ConfirmActionDialog>
  );
}
