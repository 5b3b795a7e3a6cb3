// What the roadmap asks of a person: a start day, a few words, or a file with a plan.

import { useState } from 'react';
import { FileTrigger } from 'react-aria-components';
import type { RoadmapChange } from '../../../../shared/contract/readiness/roadmap.ts';
import { WEEKENDS, nthWorkingDay, type Roadmap, type Weekend } from '../../../../shared/model/readiness/roadmap.ts';
import type { RunbookFileProblem } from '../../../../shared/model/runs/runbook-file.ts';
import { Button } from '../../../components/Button.tsx';
import { ConfirmActionDialog, Dialog } from '../../../components/Dialog.tsx';
import { SegmentedControl, TextField } from '../../../components/Field.tsx';
import { Notice } from '../../../components/States.tsx';
import { showErrorToast } from '../../../components/toasts.ts';
import { call } from '../../../rpc/connection.ts';
import { translateError, sayWording, useWords } from '../../../words/words.ts';
import { downloadDocument } from '../../run/save-document.ts';
import { formatDate } from './RoadmapWeeklyProgress.tsx';
import { describeParseError } from '../../../../shared/input/fault.ts';
import type { Wording } from '../../../../shared/text.ts';
import { readChosenFile } from '../../../rpc/chosen-file.ts';
import en from './en.json';

interface Asking {
  readonly onChange: (change: RoadmapChange) => Promise<void>;
  readonly onClose: () => void;
}

export function RoadmapStartDateDialog({ roadmap, onChange, onClose }: Asking & { readonly roadmap: Roadmap }) {
  const t = useWords(en);
  const [startDay, setStartDay] = useState(roadmap.calendar?.startDay ?? roadmap.today);
  const [weekend, setWeekend] = useState<Weekend>(roadmap.calendar?.weekend ?? 'fri-sat');
  const isDay = /^2\d{3}-\d\d-\d\d$/.test(startDay);
  const days = roadmap.weeks.at(-1)?.stages.at(-1)?.lastDay ?? 1;
  const dateOf = (number: number): string => formatDate(nthWorkingDay({ startDay, weekend }, number));
  return (
    <ConfirmActionDialog
      title={t('start.title')}
      action={t('start.save')}
      isReady={isDay}
      onAct={() => onChange({ do: 'start', startDay, weekend })}
      onClose={onClose}
    >
      <TextField type="date" autoFocus label={t('start.day')} value={startDay} onChange={setStartDay} />
      <div className="row gap-12">
        <span className="small" aria-hidden>
          {t('weekend')}
        </span>
        <SegmentedControl
          label={t('weekend')}
          value={weekend}
          onChange={setWeekend}
          choices={WEEKENDS.map((value) => ({ value, label: t(`weekend.${value}`) }))}
        />
      </div>
      <p role="status">{isDay ? t('start.gives', { from: dateOf(1), due: dateOf(days) }) : t('start.enter')}</p>
    </ConfirmActionDialog>
  );
}

export interface RoadmapPrompt {
  readonly kind: 'owner' | 'aside' | 'obstacle' | 'solve' | 'tick';
  /** The task, stage or obstacle that it is about. */
  readonly about: string;
  readonly initial?: string;
  readonly changeOf: (answer: string) => RoadmapChange;
}

export function RoadmapPromptDialog({ question, onChange, onClose }: Asking & { readonly question: RoadmapPrompt }) {
  const t = useWords(en);
  const { kind, about, initial = '', changeOf } = question;
  const [answer, setAnswer] = useState(initial);
  const most = kind === 'owner' ? 80 : 1000;
  const isNeeded = kind === 'aside' || kind === 'obstacle';
  return (
    <ConfirmActionDialog
      title={t(`ask.${kind}`)}
      action={t(`ask.${kind}.do`)}
      isReady={answer.length <= most && (!isNeeded || answer.trim() !== '')}
      keepOpen={answer !== initial}
      onAct={() => onChange(changeOf(answer))}
      onClose={onClose}
    >
      <p className="wrap-anywhere">{about}</p>
      <TextField
        autoFocus
        isRequired={isNeeded}
        label={t(`ask.${kind}.field`)}
        error={answer.length > most ? t('ask.tooLong', { most }) : undefined}
        value={answer}
        onChange={setAnswer}
      />
    </ConfirmActionDialog>
  );
}

interface ImportDialogProps {
  readonly profileId: string;
  readonly onImported: () => void;
  readonly onClose: () => void;
}

export function ImportRoadmapDialog({ profileId, onImported, onClose }: ImportDialogProps) {
  const t = useWords(en);
  const [refused, setRefused] = useState<{
    readonly title: string;
    /** Why the file could not be read as text. */
    readonly cause?: Wording;
    readonly problems: readonly RunbookFileProblem[];
  }>();
  async function take(file: File | undefined): Promise<void> {
    if (file === undefined) return;
    const { name } = file;
    const { value: source, fault } = await readChosenFile(file, 'runbook');
    if (fault)
      return setRefused({ title: t('import.refused', { name }), cause: describeParseError(fault), problems: [] });
    const { problems } = await call('roadmap.import', { profileId, source });
    if (problems.length > 0) return setRefused({ title: t('import.refused', { name }), problems });
    onImported();
    onClose();
  }
  return (
    <Dialog
      isOpen
      title={t('import.title')}
      onClose={onClose}
      footer={
        <>
          <Button onPress={() => void call('roadmap.template', {}).then(downloadDocument, showErrorToast)}>
            {t('import.template')}
          </Button>
          <FileTrigger
            acceptedFileTypes={['.yaml', '.yml']}
            onSelect={(files) => void take(files?.[0]).catch(showErrorToast)}
          >
            <Button kind="primary">{t('import.choose')}</Button>
          </FileTrigger>
        </>
      }
    >
      <div className="stack gap-12">
        <p>{t('import.help')}</p>
        {refused !== undefined && (
          <Notice health="critical" title={refused.title} isUrgent>
            {refused.cause && sayWording(refused.cause)}
            {refused.problems.map((problem, index) => {
              const { message = '', hint = '' } = translateError(problem);
              return (
                <span key={index} className="block mt-4 wrap-anywhere">
                  <b>{t('import.line', { line: problem.line })}</b> {message} {hint}
                </span>
              );
            })}
          </Notice>
        )}
      </div>
    </Dialog>
  );
}
