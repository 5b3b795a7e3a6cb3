// The trainer's board: the token to hand out, one row for each trainee, what most of them get wrong, and the results.

import { useState } from 'react';
import { Users } from 'lucide-react';
import type { TrainerBoardState, ClassBoard } from '../../../../shared/model/school/classroom.ts';
import { Button, CopyButton } from '../../../components/Button.tsx';
import { Tag } from '../../../components/Health.tsx';
import { MenuButton } from '../../../components/Menu.tsx';
import { Panel, ScreenHeader } from '../../../components/Screen.tsx';
import { EmptyState, Notice } from '../../../components/States.tsx';
import { showErrorToast, showToast } from '../../../components/toasts.ts';
import { call } from '../../../rpc/connection.ts';
import { useWords } from '../../../words/words.ts';
import { TextFilePicker } from '../../approval/TextFilePicker.tsx';
import { TextWithInlineCode } from '../exam/TextWithInlineCode.tsx';
import { OpenClassDialog } from './OpenClass.tsx';
import { TrainerCommandDialog, type PendingTrainerCommand } from './TrainerCommandDialog.tsx';
import { ClassResultsPanel } from './ClassResultsPanel.tsx';
import { TraineeTable } from './TraineeTable.tsx';
import en from './en.json';

interface BoardProps {
  readonly state: TrainerBoardState;
  readonly board: ClassBoard;
  readonly onChoose: (classId: string) => void;
}

export function TrainerBoard({ state, board, onChoose }: BoardProps) {
  const t = useWords(en);
  const [asking, setAsking] = useState<PendingTrainerCommand>();
  const [opening, setOpening] = useState<'new' | 'again'>();
  const { id: classId, status, isFrozen, trainees, commonWrong } = board;
  const isOpen = status === 'open';
  const freeze = (frozen: boolean): void => void call('classroom.freeze', { classId, frozen }).catch(showErrorToast);
  const take = (content: string): void =>
    void call('classroom.takeFile', { classId, content }).then(
      (taken) => showToast({ health: 'healthy', text: t('taken', taken) }),
      showErrorToast,
    );
  const more = [
    ...(isOpen
      ? (['message', 'time'] as const).map((kind) => ({
          id: kind,
          label: t(`all.${kind}`),
          onAction: () => setAsking({ kind }),
        }))
      : [{ id: 'new', label: t('open.new'), onAction: () => setOpening('new') }]),
    ...state.classes
      .filter(({ id }) => id !== classId)
      .map(({ id, name }) => ({ id, label: t('show', { name }), onAction: () => onChoose(id) })),
    { id: 'delete', label: t('all.delete'), onAction: () => setAsking({ kind: 'delete' }) },
  ];
  return (
    <>
      <ScreenHeader
        title={<bdi className="wrap-anywhere">{board.name}</bdi>}
        subtitle={t(`status.${status}`, { untilMs: board.openUntilMs ?? 0 })}
        actions={
          <>
            <TextFilePicker kind="classFile" label={t('take')} onText={take} />
            <MenuButton label={t('more')} actions={more} />
            {status !== 'closed' && (
              <Button onPress={() => void call('classroom.close', { classId }).catch(showErrorToast)}>
                {t('close')}
              </Button>
            )}
            <Button kind="primary" onPress={() => (isOpen ? freeze(!isFrozen) : setOpening('again'))}>
              {t(!isOpen ? 'open.again' : isFrozen ? 'resume' : 'freeze')}
            </Button>
          </>
        }
      />
      {isFrozen && isOpen && (
        <Notice health="attention" title={t('frozen')}>
          {t('frozen.trainer')}
        </Notice>
      )}
      {board.token !== null && (
        <Panel title={t('token')} aside={t(board.token.startsWith('127.') ? 'open.local' : 'token.how')}>
          <div className="row justify-between gap-14">
            <code dir="ltr" className="text-[20px] font-semibold wrap-anywhere select-all">
              {board.token}
            </code>
            <CopyButton text={board.token} />
          </div>
        </Panel>
      )}
      <Panel
        title={t('trainees')}
        aside={t('present', {
          here: trainees.filter(({ presence }) => presence === 'here').length,
          all: trainees.length,
        })}
      >
        {trainees.length === 0 ? (
          <EmptyState icon={<Users size={22} />} title={t('nobody')} text={t('nobody.how')} />
        ) : (
          <TraineeTable board={board} onAsk={setAsking} />
        )}
      </Panel>
      {commonWrong.length > 0 && (
        <Panel title={t('common')}>
          <ol className="stack gap-8">
            {commonWrong.map(({ words, trainees: count }) => (
              <li key={words.en} className="flex items-baseline gap-10">
                <Tag tone="attention">{t('common.count', { count })}</Tag>
                <span className="min-w-0 wrap-anywhere">
                  <TextWithInlineCode words={words} />
                </span>
              </li>
            ))}
          </ol>
        </Panel>
      )}
      {trainees.length > 0 && <ClassResultsPanel board={board} />}
      {asking && <TrainerCommandDialog {...asking} board={board} onClose={() => setAsking(undefined)} />}
      {opening && (
        <OpenClassDialog
          addresses={state.addresses}
          known={opening === 'again' ? board : undefined}
          onOpened={onChoose}
          onClose={() => setOpening(undefined)}
        />
      )}
    </>
  );
}
