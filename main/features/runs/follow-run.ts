// Follows a run and prints each step, until the run ends or a script must answer. On a terminal it asks for the manual steps. Ctrl-C asks
// the engine to stop where that is safe.

import type { RunbookInfo, RunState, RunStep } from '../../../shared/model/run.ts';
import type { Progress, ProgressPart } from '../../../shared/model/runs/progress.ts';
import { AppError, isCancelled } from '../../../shared/errors.ts';
import { promptManualStep, answerStepHint, formatWaitingStep, type ManualStepResponse } from './ask-step.ts';
import { formatCliBytes, formatCliCount, formatCliDuration } from '../../terminal/figures.ts';
import { escapeForTerminal, escapeLinesForTerminal, escapeMessageForTerminal } from '../../terminal/printable.ts';
import { styleTerminalText, type Printer, type TerminalStyle } from '../../terminal/printer.ts';
import type { AppSession } from '../../terminal/session.ts';
import { canPromptUser } from '../../terminal/terminal.ts';
import { appError } from '../../kit/app-error.ts';
import { runbookTranslator, spokenLanguage, terminalWords } from '../../terminal/words.ts';
import { shownStepStatus, isStepShown } from '../../../shared/model/runs/verdict.ts';
import { roundedAge } from '../../../shared/text.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

/** For a step whose answer is known before it is asked. */
export interface PresetStepAnswer extends ManualStepResponse {
  readonly stepId: string;
}

export interface FollowRunOptions {
  readonly given?: PresetStepAnswer | undefined;
  /** A step ended, well or not. */
  readonly onStep?: (state: RunState, stepId: string) => void;
}

/**
 * Resolves with the run's last state, whatever its status. `waiting`: nobody is here to ask; when this process ends, the run is
 * interrupted there, and an answer goes on with it.
 */
export function followRun(
  { app, printer, signal }: AppSession,
  runId: string,
  runbook: RunbookInfo,
  { given, onStep = () => undefined }: FollowRunOptions = {},
): Promise<RunState> {
  return new Promise((resolve, reject) => {
    const tellSteps = createStepTeller(printer, runbook, onStep);
    let last: RunState | undefined;
    let asked: { readonly stepId: string; readonly question: AbortController } | null = null;

    const onCancel = (): void => {
      asked?.question.abort();
      printer.note(t(last?.canCancel === false ? 'cancellingLater' : 'cancelling', { runId }));
      app.call('runs.cancel', { runId }).catch((error: unknown) => printer.error(error as AppError));
    };
    const finish = (end: () => void): void => {
      signal.removeEventListener('abort', onCancel);
      asked?.question.abort();
      printer.progress(null);
      stop();
      end();
    };

    async function answer(state: RunState, stepId: string, question: AbortController): Promise<void> {
      const said =
        given?.stepId === stepId ? given : await promptManualStep({ printer }, state, runbook, question.signal);
      if (said === null) return;
      const { profileId } = state.run;
      await app.call('runs.answer', { profileId, runId, stepId, answer: said.answer, note: said.note });
    }

    /** True when nobody is here who could answer. */
    function mustLeave(state: RunState): boolean {
      const stepId = state.waitingFor;
      if (asked?.stepId !== stepId) {
        asked?.question.abort();
        asked = null;
      }
      if (state.run.console) return false; // only its own console can answer it
      if (stepId === null || asked !== null || signal.aborted) return false;
      if (given?.stepId !== stepId && !canPromptUser()) {
        for (const line of [...formatWaitingStep(state, runbook), answerStepHint(state)]) printer.note(line);
        return true;
      }
      const question = new AbortController();
      asked = { stepId, question };
      answer(state, stepId, question).catch((error: unknown) => {
        if (!isCancelled(error)) return finish(() => reject(error));
        printer.note(answerStepHint(state)); // the terminal is gone: the run waits for somebody else
        finish(() => resolve(state));
      });
      return false;
    }

    const stop = app.watch(
      'run.watch',
      { runId },
      {
        onState(state) {
          last = state;
          tellSteps(state);
          const isOver = state.run.endedMs !== null || state.run.status === 'interrupted';
          if (isOver || mustLeave(state)) finish(() => resolve(state));
        },
        onEnd: (error) => finish(() => reject(error ?? appError('unreachable', 'runs.run-no-longer-told', { runId }))),
      },
    );
    if (signal.aborted) onCancel();
    else signal.addEventListener('abort', onCancel, { once: true });
  });
}

/** Of steps that have ended. */
const STATUS_STYLES: Readonly<Partial<Record<RunStep['status'] | 'unmet' | 'unproven', TerminalStyle>>> = {
  done: 'green',
  unmet: 'yellow',
  unproven: 'yellow',
  failed: 'red',
  skipped: 'dim',
  'not-done': 'yellow',
  unknown: 'yellow',
};

const READING_INDENT = ' '.repeat(12);

/** Tells each step once when it ends, and the running one as progress. The preconditions that hold share one line, unless the checks are the result. */
function createStepTeller(
  printer: Printer,
  { texts }: RunbookInfo,
  onStep: NonNullable<FollowRunOptions['onStep']>,
): (state: RunState) => void {
  const reported = new Map<string, RunStep['status']>();
  const say = runbookTranslator(texts);

  let toldOutage = '';
  let areChecksTold = false;

  return (state) => {
    const { steps, plan, waitingFor, outage } = state;
    const what = outage ? escapeMessageForTerminal(say(outage.what)) : '';
    if (outage && what !== toldOutage)
      printer.note(
        styleTerminalText(
          'yellow',
          t('outage', { what, time: roundedAge(Math.max(0, outage.untilMs - Date.now())) }),
          process.stderr,
        ),
      );
    toldOutage = what;
    const titles = new Map(plan.steps.map(({ id, title }) => [id, escapeMessageForTerminal(say(title))]));
    const running: string[] = [];
    const isReport =
      state.run.dryRun ||
      !plan.steps.some(({ kind }) => kind === 'act') ||
      plan.steps.some(({ kind }) => kind === 'manual');
    const quiet = new Set(
      plan.steps.flatMap((each) => (each.kind === 'check' && !(isReport && isStepShown(each)) ? each.id : [])),
    );
    const first = plan.steps.slice(
      0,
      plan.steps.findIndex(({ kind }) => kind !== 'check'),
    );
    if (!isReport && !areChecksTold && first.length > 0 && first.every(({ id }) => steps[id]?.status === 'done')) {
      areChecksTold = true;
      printer.note(`${styleTerminalText('green', statusWord('done'), process.stderr)}  ${t('checked')}`);
    }
    for (const step of Object.values(steps).sort((a, b) => a.index - b.index)) {
      const title = titles.get(step.id) ?? step.id;
      const status = shownStepStatus(step);
      const colour = STATUS_STYLES[status];
      if (colour && reported.get(step.id) !== step.status) {
        reported.set(step.id, step.status);
        onStep(state, step.id);
        const took =
          step.startedMs !== null && step.endedMs !== null
            ? styleTerminalText('dim', `  ${formatCliDuration(step.endedMs - step.startedMs)}`, process.stderr)
            : '';
        const reading = step.reading === null ? '' : `  ${escapeLinesForTerminal(say(step.reading), READING_INDENT)}`;
        if (!quiet.has(step.id) || (status !== 'done' && status !== 'skipped'))
          printer.note(`${styleTerminalText(colour, statusWord(status), process.stderr)}  ${title}${reading}${took}`);
      }
      if (step.status === 'running' && step.id !== waitingFor && !outage) {
        // The reading of a running step says what it waits for.
        const waitsFor = step.reading === null ? '' : `  ${escapeMessageForTerminal(say(step.reading))}`;
        running.push(`${title}${formatRunProgress(step.progress, say) || waitsFor}`);
      }
    }
    if (running.length > 0) printer.progress(`${statusWord('running')}  ${running.join(' · ')}`);
  };
}

/** In a column of its own. */
function statusWord(status: keyof typeof STATUS_STYLES): string {
  return t(`status.${status}`).padEnd(8);
}

const PARTS_IN_A_LINE = 3;

/** `shop.orders 45 %` */
function partWords({ name, done, total }: ProgressPart): string {
  return total === null || total === 0
    ? escapeForTerminal(name)
    : `${escapeForTerminal(name)} ${Math.floor((done / total) * 100)} %`;
}

/** `  412 MB of 1.9 GB, 38 MB/s, 40 s left`; with the words of the runbook also what it says beside them. */
export function formatRunProgress(progress: Progress | null, say?: ReturnType<typeof runbookTranslator>): string {
  if (progress === null) return '';
  const amount = (value: number): string =>
    progress.unit === 'bytes' ? formatCliBytes(value) : formatCliCount(Math.round(value));
  const unit = progress.unit === 'bytes' ? '' : progress.unit === 'percent' ? ' %' : ` ${t(`unit.${progress.unit}`)}`;
  const done = amount(progress.done);
  const hasTotal = progress.total !== null && progress.unit !== 'percent';
  const parts = [
    `${hasTotal ? t('of', { done, total: amount(progress.total!) }) : done}${unit}`,
    ...(progress.perSecond === null ? [] : [t('perSecond', { amount: amount(progress.perSecond) })]),
    ...(progress.remainingMs === null ? [] : [t('left', { time: progress.remainingMs })]),
    ...(progress.detail === null || say === undefined ? [] : [escapeMessageForTerminal(say(progress.detail))]),
  ];
  const underWay = (progress.parts ?? []).slice(0, PARTS_IN_A_LINE).map(partWords);
  return `  ${[...parts, ...underWay].join(spokenLanguage() === 'ar' ? '، ' : ', ')}`;
}
