// Asks for the two names, signs the certificate and hands over its PDF.

import { useState } from 'react';
import type { ExamCandidate } from '../../../../shared/model/school/exam.ts';
import { ConfirmActionDialog } from '../../../components/Dialog.tsx';
import { CheckboxField, TextField } from '../../../components/Field.tsx';
import { call } from '../../../rpc/connection.ts';
import { useUi } from '../../../stores/ui-store.ts';
import { useWords } from '../../../words/words.ts';
import { downloadDocument } from '../../run/save-document.ts';
import en from './en.json';

interface IssueDialogProps {
  readonly candidate: ExamCandidate;
  readonly lastTrainer: string;
  readonly needsPassphrase: boolean;
  onIssued(): void;
  onClose(): void;
}

export function IssueCertificateDialog({
  candidate,
  lastTrainer,
  needsPassphrase,
  onIssued,
  onClose,
}: IssueDialogProps) {
  const t = useWords(en);
  const language = useUi((state) => state.language);
  const [name, setName] = useState(candidate.name ?? '');
  const [trainer, setTrainer] = useState(lastTrainer);
  const [arabicName, setArabicName] = useState('');
  const [arabicTrainer, setArabicTrainer] = useState('');
  const [passphrase, setPassphrase] = useState('');
  const [practicalDecides, setPracticalDecides] = useState(false);
  const isClose = candidate.standing === 'close';
  const needed = [name.trim(), trainer.trim(), ...(needsPassphrase ? [passphrase] : [])];
  const issue = async (): Promise<void> => {
    const order = { candidate: candidate.id, name, trainer, practicalDecides, passphrase: passphrase || null };
    const arabic = { arabicName: arabicName.trim() || undefined, arabicTrainer: arabicTrainer.trim() || undefined };
    downloadDocument((await call('certificate.issue', { ...order, ...arabic, language })).document);
    onIssued();
  };
  return (
    <ConfirmActionDialog
      title={t('issue.title')}
      action={t('issue.action')}
      isReady={!needed.includes('') && (practicalDecides || !isClose)}
      keepOpen={name !== (candidate.name ?? '') || trainer !== lastTrainer || arabicName + arabicTrainer !== ''}
      onAct={issue}
      onClose={onClose}
    >
      <p className="text-muted">{t('issue.text')}</p>
      <TextField label={t('issue.name')} value={name} onChange={setName} autoFocus />
      <TextField label={t('issue.arabicName')} value={arabicName} onChange={setArabicName} />
      <TextField label={t('issue.trainer')} value={trainer} onChange={setTrainer} />
      <TextField label={t('issue.arabicTrainer')} value={arabicTrainer} onChange={setArabicTrainer} />
      {needsPassphrase && (
        <TextField type="password" label={t('issue.passphrase')} value={passphrase} onChange={setPassphrase} />
      )}
      {isClose && (
        <CheckboxField label={t('issue.close')} isSelected={practicalDecides} onChange={setPracticalDecides} />
      )}
    </ConfirmActionDialog>
  );
}
