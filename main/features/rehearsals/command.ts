// `marsad rehearse <runbook> k=v…`: runs it first on a lab shaped like the profile, and compares the two plans.

import type { Command } from 'commander';
import type { RehearsalState } from '../../../shared/model/runs/rehearsal.ts';
import type { RunbookInfo } from '../../../shared/model/run.ts';
import { connectProfile } from '../../terminal/choose-profile.ts';
import { requireNoMissingArguments } from '../../terminal/confirm-target.ts';
import { EXIT, exitCodeOfRun, type ExitCode } from '../../terminal/exit-codes.ts';
import { formatCliBytes, formatCliCount, formatCliDuration } from '../../terminal/figures.ts';
import { requireRunbookById } from '../runs/known-run.ts';
import { missingParameters, parseKeyValueArguments } from '../../terminal/parameters.ts';
import { escapeMessageForTerminal } from '../../terminal/printable.ts';
import { styleTerminalText } from '../../terminal/printer.ts';
import { addCommonCliOptions, runWithApp, type AppSession, type CommonCliOptions } from '../../terminal/session.ts';
import { formatSection } from '../../terminal/table.ts';
import { translateEngineText } from '../../../shared/texts/say-server.ts';
import { appError } from '../../kit/app-error.ts';
import { errorLines, runbookTranslator, spokenLanguage, terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

const rehearseJson = (): string => `
JSON (--json):
  runbookId, profileId, status, result (${t('json.result')}), tookMs, error, notes[],
  phases[]: id, status, tookMs    differences[]: kind, stepId, target[], lab[]
  measures[]: name, label, value, unit`;

interface RehearseOptions extends CommonCliOptions {
  readonly largest?: boolean;
}

export function registerRehearse(program: Command): void {
  addCommonCliOptions(program.command('rehearse <runbook> [parameters...]'))
    .description(t('help.rehearse'))
    .option('--largest', t('help.rehearse.largest'))
    .addHelpText('after', `\n${t('help.rehearse.more')}\n${rehearseJson()}`)
    .action((runbookId: string, words: readonly string[], options: RehearseOptions) =>
      runWithApp(options, async (session) => {
        const { app, printer, signal } = session;
        const runbook = await requireRunbookById(session, runbookId);
        const parameters = parseKeyValueArguments(words, runbook);
        requireNoMissingArguments(runbookId, missingParameters(parameters, runbook));
        const { profile } = await connectProfile(session);
        const order = { profileId: profile.id, runbookId, parameters, largest: options.largest === true };
        const { rehearsalId } = await app.call('rehearsals.start', order, { signal });
        const state = await followRehearsal(session, rehearsalId);
        const view = rehearsalView(state, runbook);
        printer.result(view, () => rehearsalLines(view));
        return exitCodeOf(state);
      }),
    );
}

function exitCodeOf({ rehearsal, labPlan, differences }: RehearsalState): ExitCode {
  if (rehearsal.status === 'cancelled') return EXIT.cancelled;
  if (rehearsal.status === 'failed') return EXIT.failed;
  if (rehearsal.result === null || labPlan?.blocked) return EXIT.blocked;
  const code = exitCodeOfRun(rehearsal.result);
  return code === EXIT.done && Object.keys(differences).length > 0 ? EXIT.blocked : code;
}

/** Tells each phase as it ends. Ctrl-C cancels; the lab is taken away before this resolves. */
function followRehearsal({ app, printer, signal }: AppSession, rehearsalId: string): Promise<RehearsalState> {
  return new Promise((resolve, reject) => {
    const reported = new Set<string>();
    const onCancel = (): void => {
      printer.note(t('cancelling'));
      app.call('rehearsals.cancel', { rehearsalId }).catch(reject);
    };
    const stop = app.watch(
      'rehearsal.watch',
      { rehearsalId },
      {
        onState(state) {
          for (const { id, status, startedMs, endedMs, detail } of Object.values(state.phases)) {
            if (status === 'running') printer.progress(`${id.padEnd(8)}  ${detail?.[spokenLanguage()] ?? ''}`);
            if (endedMs === null || startedMs === null || reported.has(id)) continue;
            reported.add(id);
            printer.note(
              `${id.padEnd(8)}  ${t(`phase.${status}`)}  ${styleTerminalText('dim', formatCliDuration(endedMs - startedMs), process.stderr)}`,
            );
          }
          if (state.rehearsal.status === 'running') return;
          signal.removeEventListener('abort', onCancel);
          stop();
          resolve(state);
        },
        onEnd: (error) => reject(error ?? appError('unreachable', 'rehearsals.rehearsal-no-longer-told')),
      },
    );
    if (signal.aborted) onCancel();
    else signal.addEventListener('abort', onCancel, { once: true });
  });
}

type RehearsalView = ReturnType<typeof rehearsalView>;

function rehearsalView({ rehearsal, phases, differences, notes, measures }: RehearsalState, { texts }: RunbookInfo) {
  const say = runbookTranslator(texts);
  const { runStartedMs, runEndedMs } = rehearsal;
  return {
    runbookId: rehearsal.runbookId,
    profileId: rehearsal.profileId,
    status: rehearsal.status,
    result: rehearsal.result,
    tookMs: runStartedMs === null || runEndedMs === null ? null : runEndedMs - runStartedMs,
    error: rehearsal.error ?? rehearsal.runError,
    notes: notes.map((note) => translateEngineText(note, spokenLanguage())),
    phases: Object.values(phases).map(({ id, status, startedMs, endedMs }) => ({
      id,
      status,
      tookMs: startedMs === null || endedMs === null ? null : endedMs - startedMs,
    })),
    differences: Object.values(differences).map(({ kind, stepId, target, lab }) => ({ kind, stepId, target, lab })),
    measures: Object.entries(measures).map(([name, { label, value, unit }]) => ({
      name,
      label: say(label),
      value,
      unit,
    })),
  };
}

function rehearsalLines(view: RehearsalView): string[] {
  const words = { ms: formatCliDuration, bytes: formatCliBytes, count: formatCliCount } as const;
  const result = view.status === 'done' ? view.result : view.status;
  const took = view.tookMs === null ? '' : t('took', { time: view.tookMs });
  return [
    `${styleTerminalText(result === 'done' ? 'green' : 'red', t('onLab'))}: ${result === null ? t('blocked') : t(`result.${result}`)}${took}`,
    ...(view.error === null ? [] : errorLines(view.error)),
    ...(view.status === 'done' && view.differences.length === 0 ? [t('same')] : []),
    ...formatSection(
      t('differences'),
      view.differences.flatMap(({ kind, stepId, target, lab }) => [
        `${kind}${stepId === null ? '' : ` ${stepId}`}`,
        ...target.map((line) => t('target', { line })),
        ...lab.map((line) => t('inLab', { line })),
      ]),
    ),
    ...formatSection(
      t('measured'),
      view.measures.map(({ label, value, unit }) => `${escapeMessageForTerminal(label)}: ${words[unit](value)}`),
    ),
    ...formatSection(t('lab'), view.notes.map(escapeMessageForTerminal)),
  ];
}
