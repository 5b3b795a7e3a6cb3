// What the trainer is asked before an order goes out, or results are deleted. Without a trainee it is about the whole class.

import { useState } from 'react';
import type { TrainerCommand } from '../../../../shared/contract/school/classroom.ts';
import type { ClassBoard, TraineeRow } from '../../../../shared/model/school/classroom.ts';
import { ConfirmActionDialog } from '../../../components/Dialog.tsx';
import { SegmentedControl, TextField } from '../../../components/Field.tsx';
import { showToast } from '../../../components/toasts.ts';
import { call } from '../../../rpc/connection.ts';
import { useWords, getUiTranslator } from '../../../words/words.ts';
import en from './en.json';

const MINUTES = ['5', '10', '15', '30'] as const;
const MAX_LETTERS = 500;

export interface PendingTrainerCommand {
  readonly kind: 'message' | 'time' | 'reset' | 'delete';
  readonly trainee?: TraineeRow;
}

export async function sendTrainerCommand(
  classId: string,
  traineeId: string | undefined,
  order: TrainerCommand,
): Promise<void> {
  const sent = await call('classroom.order', { classId, order, ...(traineeId !== undefined && { traineeId }) });
  showToast({ health: 'healthy', text: getUiTranslator(en)('ordered', sent) });
}

export function TrainerCommandDialog({
  kind,
  trainee,
  board,
  onClose,
}: PendingTrainerCommand & { board: ClassBoard; onClose: () => void }) {
  const t = useWords(en);
  const [text, setText] = useState('');
  const [minutes, setMinutes] = useState<(typeof MINUTES)[number]>('10');
  const common = { title: t(`${kind}.title`, { name: (trainee ?? board).name }), action: t(`${kind}.action`), onClose };
  const send = (order: TrainerCommand) => () => sendTrainerCommand(board.id, trainee?.id, order);
  switch (kind) {
    case 'message':
      return (
        <ConfirmActionDialog
          {...common}
          keepOpen={text !== ''}
          isReady={text.trim() !== ''}
          onAct={send({ kind, text })}
        >
          <TextField
            label={t('message.text')}
            value={text}
            onChange={(typed) => setText(typed.slice(0, MAX_LETTERS))}
            rows={3}
            autoFocus
            isRequired
          />
        </ConfirmActionDialog>
      );
    case 'time':
      return (
        <ConfirmActionDialog {...common} onAct={send({ kind, minutes: Number(minutes) })}>
          <p>{t('time.text')}</p>
          <div>
            <SegmentedControl
              label={t('time.text')}
              value={minutes}
              onChange={setMinutes}
              choices={MINUTES.map((value) => ({ value, label: value }))}
            />
          </div>
        </ConfirmActionDialog>
      );
    case 'reset':
      return (
        <ConfirmActionDialog {...common} kind="danger" isQuestion onAct={send({ kind })}>
          <p>{t('reset.text')}</p>
        </ConfirmActionDialog>
      );
    case 'delete':
      return (
        <ConfirmActionDialog
          {...common}
          kind="danger"
          isQuestion
          onAct={() => call('classroom.delete', { classId: board.id, ...(trainee && { traineeId: trainee.id }) })}
        >
          <p>{t(trainee ? 'delete.one' : 'delete.all')}</p>
        </ConfirmActionDialog>
      );
  }
}
