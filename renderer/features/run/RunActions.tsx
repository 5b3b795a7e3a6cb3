// These buttons pause and continue a run, hand it over to another operator, cancel it at a safe point, and export its report.

import { useState } from 'react';
import { ClipboardList, Copy, FileText, FileType, Pause, Play, Printer } from 'lucide-react';
import { isRunActive, type RunbookInfo, type RunState } from '../../../shared/model/run.ts';
import { Button } from '../../components/Button.tsx';
import { showErrorToast, showToast } from '../../components/toasts.ts';
import { sayText, useWords } from '../../words/words.ts';
import { call } from '../../rpc/connection.ts';
import { useUi } from '../../stores/ui-store.ts';
import { MenuButton } from '../../components/Menu.tsx';
import { HandOverRunDialog } from './notes/RunNotes.tsx';
import type { StepRow } from './step-rows.ts';
import { checklistText } from './paper/checklist.ts';
import { PrintableChecklist, useRunChecklist } from './paper/PrintableChecklist.tsx';
import { downloadDocument } from './save-document.ts';
import en from './en.json';

export interface RunActionsProps {
  readonly state: RunState;
  readonly rows: readonly StepRow[];
  readonly texts: RunbookInfo['texts'] | undefined;
}

export function RunActions({ state, rows, texts }: RunActionsProps) {
  const t = useWords(en);
  const [isHandingOver, setIsHandingOver] = useState(false);
  const { run } = state;
  // Only the console that has the run can steer it.
  const goesOn = isRunActive(run.status) && !run.console;
  return (
    <>
      <RunMenu state={state} rows={rows} texts={texts} />
      {goesOn && (
        <Button aria-haspopup="dialog" onPress={() => setIsHandingOver(true)}>
          {t('handOver')}
        </Button>
      )}
      {goesOn && run.status === 'paused' ? (
        <ContinueButton state={state} />
      ) : (
        goesOn && <PauseButton key={run.status} state={state} />
      )}
      {goesOn && <CancelButton state={state} rows={rows} />}
      {isHandingOver && <HandOverRunDialog run={run} onClose={() => setIsHandingOver(false)} />}
    </>
  );
}

/** This button pauses the run after its current step, and never interrupts a step. */
function PauseButton({ state }: { readonly state: RunState }) {
  const t = useWords(en);
  const [isAsked, setIsAsked] = useState(false);
  const pause = (): void => {
    setIsAsked(true);
    call('runs.pause', { runId: state.run.id }).catch((error: unknown) => {
      setIsAsked(false);
      showErrorToast(error);
    });
  };
  if (!state.canPause && !isAsked) return null;
  return (
    <Button isPending={isAsked} onPress={pause}>
      <Pause size={14} aria-hidden />
      {t(isAsked ? 'pause.asked' : 'pause.button')}
    </Button>
  );
}

function ContinueButton({ state: { run } }: { readonly state: RunState }) {
  const t = useWords(en);
  const [isAsked, setIsAsked] = useState(false);
  const goOn = (): void => {
    setIsAsked(true);
    call('runs.continue', { profileId: run.profileId, runId: run.id })
      .catch(showErrorToast)
      .finally(() => setIsAsked(false));
  };
  return (
    <Button kind="primary" isPending={isAsked} onPress={goOn}>
      <Play size={14} aria-hidden />
      {t('pause.continue')}
    </Button>
  );
}

/** This button also works on a read-only connection. Its label says what a cancel would do at the current step. */
function CancelButton({ state, rows }: Pick<RunActionsProps, 'state' | 'rows'>) {
  const t = useWords(en);
  const [isAsked, setIsAsked] = useState(false);
  const running = rows.find((row) => row.status === 'running');
  const isNow = running === undefined || running.planned.cancellable;
  const cancel = async (): Promise<void> => {
    setIsAsked(true);
    try {
      await call('runs.cancel', { runId: state.run.id });
    } catch (error) {
      setIsAsked(false);
      showErrorToast(error);
    }
  };
  return (
    <Button kind="danger" isPending={isAsked} isDisabled={!state.canCancel} onPress={() => void cancel()}>
      {t(isAsked ? 'cancel.asked' : isNow ? 'cancel.now' : 'cancel.afterStep')}
    </Button>
  );
}

export interface RunMenuProps {
  readonly state: RunState;
  readonly rows: readonly StepRow[];
  readonly texts: RunbookInfo['texts'] | undefined;
}

const ICON = { size: 14, 'aria-hidden': true } as const;

/** This menu exports a run's report, and copies or prints its checklist. */
function RunMenu({ state, rows, texts }: RunMenuProps) {
  const t = useWords(en);
  const { run } = state;
  const checklist = useRunChecklist(state, rows, texts);
  const language = useUi((ui) => ui.language);
  const attempt = (work: () => Promise<void>): void => void work().catch(showErrorToast);
  const save = (format: 'markdown' | 'pdf'): void =>
    attempt(async () => downloadDocument(await call('runs.report', { runId: run.id, format, language })));
  const copy = (text: () => Promise<string>): void =>
    attempt(async () => {
      await navigator.clipboard.writeText(await text());
      showToast({ health: 'healthy', text: t('report.copied') });
    });
  return (
    <>
      <MenuButton
        label={t('report.title')}
        actions={[
          {
            id: 'markdown',
            label: t('report.markdown'),
            icon: <FileText {...ICON} />,
            onAction: () => save('markdown'),
          },
          { id: 'pdf', label: t('report.pdf'), icon: <FileType {...ICON} />, onAction: () => save('pdf') },
          {
            id: 'copy',
            label: t('report.copy'),
            icon: <Copy {...ICON} />,
            onAction: () =>
              copy(async () => (await call('runs.report', { runId: run.id, format: 'markdown', language })).content),
          },
          {
            id: 'text',
            label: t('report.text'),
            icon: <ClipboardList {...ICON} />,
            onAction: () => copy(async () => checklistText(sayText(run.title, texts), checklist.rows, checklist.words)),
          },
          { id: 'print', label: t('report.print'), icon: <Printer {...ICON} />, onAction: () => window.print() },
        ]}
      />
      <PrintableChecklist plan={state.plan} rows={checklist.rows} texts={texts} facts={checklist.facts} />
    </>
  );
}
