// Asks for the answer to a manual step on a terminal. Without a terminal it says how to answer later.

import { isRunActive, type RunbookInfo, type RunState } from '../../../shared/model/run.ts';
import { isAwaitingColleague } from '../../../shared/model/runs/shown-run.ts';
import { errorWordingWithHint } from '../../kit/app-error.ts';
import type { Text } from '../../../shared/text.ts';
import { escapeForTerminal, escapeLinesForTerminal, escapeMessageForTerminal } from '../../terminal/printable.ts';
import { styleTerminalText } from '../../terminal/printer.ts';
import type { AppSession } from '../../terminal/session.ts';
import { withTerminalPrompt, type AskUser } from '../../terminal/terminal.ts';
import { runbookTranslator, spokenLanguage, terminalWords } from '../../terminal/words.ts';
import { parseInteger } from '../../../shared/input/numbers.ts';
import { marsadCommand } from '../../../shared/writers/marsad-command.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

type Guide = NonNullable<RunState['plan']['steps'][number]['guide']>;

export interface ManualStepResponse {
  readonly answer: string;
  readonly note: string;
}

/** Resolves with null where `signal` ends the question: somebody else answered, or the run is over. Rejects with `cancelled` where nobody answers any more. */
export async function promptManualStep(
  { printer }: Pick<AppSession, 'printer'>,
  state: RunState,
  runbook: RunbookInfo,
  signal: AbortSignal,
): Promise<ManualStepResponse | null> {
  for (const line of formatWaitingStep(state, runbook)) printer.note(line);
  const values = answersOf(state).map(({ value }) => value);
  try {
    return await withTerminalPrompt(signal, async (ask) => {
      const answer = await askOneOf(ask, values);
      return { answer, note: (await ask(t('note'))).trim() };
    });
  } catch (error) {
    if (signal.aborted) return null;
    throw error;
  }
}

const GUIDE_INDENT = '    ';

/** Title, guide, commands and answers of the step that waits. */
export function formatWaitingStep(state: RunState, { texts }: Pick<RunbookInfo, 'texts'>): string[] {
  const say = runbookTranslator(texts);
  const words = (text: Text): string => escapeMessageForTerminal(say(text));
  const step = state.plan.steps.find(({ id }) => id === state.waitingFor);
  if (!step) return [];
  const { why, how, worked, otherwise } = step.guide ?? {};
  const guide = Object.entries({ why, how, worked, otherwise }) as [keyof Guide, Text | undefined][];
  return [
    '',
    styleTerminalText('bold', t('byHand', { title: words(step.title) }), process.stderr),
    ...guide.flatMap(([part, text]) =>
      text === undefined
        ? []
        : [`  ${t(`guide.${part}`)}: ${escapeLinesForTerminal(say(text).trimEnd(), GUIDE_INDENT)}`],
    ),
    ...step.commands.map(({ where, command }) => escapeForTerminal(`  ${where}> ${command}`)),
    ...(step.offers ?? []).map(({ runbookId }) => `  ${t('helps', { runbook: runbookId })}`),
    ...answersOf(state).map(
      ({ value, label }, index) => `  ${index + 1}) ${escapeForTerminal(value)}: ${words(label)}`,
    ),
  ];
}

/** How it is answered from a script. */
export function answerStepHint(state: Pick<RunState, 'run' | 'plan' | 'waitingFor'>): string {
  const values = answersOf(state).map(({ value }) => value);
  const command = marsadCommand('runs answer', [state.run.id, state.waitingFor ?? '']);
  return t('toAnswer', { command: `${command} ${values.join('|')} [--note …]` });
}

/** What somebody must do for it to go on; empty where it goes on by itself or is over. An interrupted run goes on with an answer too. */
export function continueRunHints(state: RunState): readonly string[] {
  const { run, plan, steps } = state;
  if (run.console && isRunActive(run.status))
    return [escapeForTerminal(t('runsElsewhere', { runId: run.id, machine: run.console.machine }))];
  if (run.status === 'waiting') return [answerStepHint(state)];
  if (run.status === 'paused') return [t('toContinue', { command: marsadCommand('runs continue', [run.id]) })];
  if (run.status !== 'interrupted') return [];
  if (run.error?.id === 'team.run-unread') return [`${run.id}: ${errorWordingWithHint(run.error)[spokenLanguage()]}`];
  const open = plan.steps.find(({ id }) => steps[id]?.status !== 'done' && steps[id]?.status !== 'skipped');
  const asked = open?.kind === 'manual' && steps[open.id]?.answer === null ? open.id : null;
  return [
    ...(asked === null || !state.canResume ? [] : [answerStepHint({ run, plan, waitingFor: asked })]),
    ...(isAwaitingColleague(run) ? [] : [t('toSettle', { command: marsadCommand('runs ways', [run.id]) })]),
  ];
}

function answersOf({ plan, waitingFor }: Pick<RunState, 'plan' | 'waitingFor'>) {
  return plan.steps.find(({ id }) => id === waitingFor)?.answers ?? [];
}

async function askOneOf(ask: AskUser, values: readonly string[]): Promise<string> {
  for (;;) {
    const typed = (await ask(t('answer', { count: values.length }))).trim();
    const chosen = values[(parseInteger(typed) ?? 0) - 1] ?? values.find((value) => value === typed);
    if (chosen !== undefined) return chosen;
  }
}
