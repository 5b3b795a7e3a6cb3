// `marsad runs ways | resume | undo | stop | answer`: ends an interrupted run, or undoes a finished one. `ways` shows what each of the others
// would do; `--hash` refuses to do anything else.

import type { Command } from 'commander';
import { AppError } from '../../../shared/errors.ts';
import { isRunFinished, type RunbookInfo } from '../../../shared/model/run.ts';
import type { RunRecoveryOption, RunRecoveryOptions } from '../../../shared/model/runs/recovery.ts';
import { runbookCommand } from '../../../shared/writers/marsad-command.ts';
import { connectProfilesOfRun, connectProfile, findProfile } from '../../terminal/choose-profile.ts';
import { promptChangeConfirmation } from '../../terminal/confirm-target.ts';
import { exitCodeOfRun, type ExitCode } from '../../terminal/exit-codes.ts';
import type { PresetStepAnswer } from './follow-run.ts';
import {
  findRunbookOfRun,
  personOn,
  runStateOf,
  requireRunSummary,
  runbookTextsOfRun,
  withTeamRuns,
} from './known-run.ts';
import { escapeForTerminal, escapeMessageForTerminal } from '../../terminal/printable.ts';
import { styleTerminalText } from '../../terminal/printer.ts';
import {
  addJsonLinesOption,
  printRunResult,
  printRun,
  withImpliedJsonFlag,
  type JsonLinesOption,
} from './print-run.ts';
import { formatRunSummary, runView, type RunResult } from './run-view.ts';
import type { AppSession, CommonCliOptions } from '../../terminal/session.ts';
import { formatSection } from '../../terminal/table.ts';
import {
  addApprovalOptions,
  addLeaseTakeOverOption,
  parseLeaseTakeOver,
  planAndRun,
  type LeaseTakeOverOption,
} from './run-command.ts';
import { runbookTranslator, terminalWords } from '../../terminal/words.ts';
import { addWorkerLocationOptions } from '../workers/where.ts';
import { canUndoRun, UNDO_RUNBOOK } from '../../../shared/model/runs/shown-run.ts';
import { formatPlanLines, planView } from '../runbooks/plan-view.ts';
import { canPromptUser, withTerminalPrompt } from '../../terminal/terminal.ts';
import { appError } from '../../kit/app-error.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

interface RecoveryFlags extends JsonLinesOption, LeaseTakeOverOption {
  readonly reason: string;
  readonly hash?: string;
  readonly confirm?: string;
  readonly yes?: boolean;
}

export function registerRecovery(runs: Command): void {
  addWorkerLocationOptions(runs.command('ways <run>'))
    .description(t('help.runs.ways'))
    .action((runId: string, options: CommonCliOptions) =>
      withTeamRuns(options, runId, async (session) => {
        const { texts, profileId } = await connectRun(session, runId);
        const view = waysView(
          await session.app.call('runs.ways', { runId }, { signal: session.signal }),
          texts,
          profileId,
        );
        session.printer.result(view, () => [...view.ways.flatMap(wayLines), ...newPlanLines(view)]);
      }),
    );
  for (const way of ['resume', 'undo', 'stop'] as const) {
    const command = withRecoveryOptions(runs.command(`${way} <run>`), way === 'undo');
    if (way === 'undo') addApprovalOptions(command);
    (way === 'stop' ? command : addJsonLinesOption(addLeaseTakeOverOption(command)))
      .description(t(`help.runs.${way}`))
      .action((runId: string, options: RecoveryFlags) =>
        withTeamRuns(withImpliedJsonFlag(options), runId, (session) =>
          way === 'undo' ? undoRun(session, runId, options) : recover(session, runId, way, options),
        ),
      );
  }
  addJsonLinesOption(addLeaseTakeOverOption(withRecoveryOptions(runs.command('answer <run> <step> <answer>'))))
    .description(t('help.runs.answer'))
    .option('--note <text>', t('help.runs.answer.note'), '')
    .action((runId: string, stepId: string, answer: string, options: RecoveryFlags & { readonly note: string }) =>
      withTeamRuns(withImpliedJsonFlag(options), runId, (session) =>
        answerRun(session, runId, { stepId, answer, note: options.note }, options),
      ),
    );
}

function withRecoveryOptions(command: Command, startsRun = false): Command {
  return addWorkerLocationOptions(command)
    .option('--reason <text>', t('help.runs.answer.reason'), '')
    .option('--hash <hash>', t('help.runs.answer.hash'))
    .option('--confirm <target>', t('help.runs.answer.confirm'))
    .option('--yes', t(startsRun ? 'help.run.yes' : 'help.runs.answer.yes'));
}

/** An interrupted run is cleaned up and ended first. What it has changed in the data is then taken back by a run of its own. */
async function undoRun(session: AppSession, runId: string, options: RecoveryFlags): Promise<ExitCode | void> {
  const { profileId, status } = await requireRunSummary(session, runId);
  if (session.options.profile !== undefined && (await findProfile(session)).profile.id !== profileId)
    throw appError('bad_request', 'runs.of-other-connection', { runId, profileId });
  const needsCleaning = !isRunFinished(status) || (await runStateOf(session, runId)).canCancel;
  if (needsCleaning) {
    let hasTargetChanged = false;
    const code = await recover(session, runId, 'undo', options, { onTargetChanged: () => (hasTargetChanged = true) });
    // A program has confirmed the clean-up by its hash, or reads one JSON document.
    const isAsked = options.hash === undefined && !session.printer.isJson && (options.yes === true || canPromptUser());
    if (code !== exitCodeOfRun('done') || !isAsked || hasTargetChanged || !canUndoRun(await runStateOf(session, runId)))
      return code;
  }
  const { hash: planHash, ...others } = options;
  return planAndRun(
    { ...session, options: { ...session.options, profile: profileId } },
    UNDO_RUNBOOK,
    [`run=${runId}`],
    { ...others, ...(planHash && { planHash }) },
  );
}

async function recover(
  session: AppSession,
  runId: string,
  way: RunRecoveryOption['way'],
  options: RecoveryFlags,
  { given, onTargetChanged }: { readonly given?: PresetStepAnswer; readonly onTargetChanged?: () => void } = {},
): Promise<ExitCode> {
  const { app, printer, signal } = session;
  const { texts, reason, profileId } = await connectRun(session, runId, way === 'stop' ? undefined : options);
  const found = waysView(await app.call('runs.ways', { runId }, { signal }), texts, profileId);
  if (newPlanLines(found).length > 0) onTargetChanged?.();
  const shown = found.ways.find((candidate) => candidate.way === way)!;
  const isTakenOver = way !== 'stop' && shown.possible && (await showPlanOfOtherConsole(session, runId, texts));
  for (const line of [...wayLines(shown), ...newPlanLines(found)]) printer.note(line);
  if (isTakenOver) await confirmTakeOver(session, options);
  const choice = { profileId, runId, hash: options.hash ?? shown.hash, reason: reason ?? options.reason };
  if (way === 'stop') await app.call('runs.stop', choice, { signal });
  else await app.call(`runs.${way}`, { ...choice, takeOver: parseLeaseTakeOver(options) }, { signal });
  if (shown.isOfDamagedRun) {
    printRunResult(session, options, { runId, status: 'stopped' }, () => [t('damagedAside')]);
    return exitCodeOfRun('done');
  }
  const runbook = await findRunbookOfRun(session, runId);
  const view =
    way === 'stop' || runbook === undefined
      ? await printStopped(session, runId, options)
      : await printRun(session, runId, runbook, options, { given, isUndo: way === 'undo' });
  const isAsWanted = way === 'stop' ? view.status === 'stopped' : way === 'undo' && view.status === 'cancelled';
  return exitCodeOfRun(isAsWanted ? 'done' : view.status);
}

/** True if another console had the run last. Nobody here has seen its plan then. */
async function showPlanOfOtherConsole(
  session: AppSession,
  runId: string,
  texts: RunbookInfo['texts'],
): Promise<boolean> {
  const { run, plan } = await runStateOf(session, runId);
  if (!run.console) return false;
  const heading = escapeForTerminal(t('takenFrom', { operator: personOn(run.console.operator, run.console) }));
  for (const line of [heading, ...formatPlanLines(planView(plan, { texts })), '']) session.printer.note(line);
  return true;
}

async function confirmTakeOver({ signal }: AppSession, { yes, hash, confirm }: RecoveryFlags): Promise<void> {
  if (yes === true || hash !== undefined || confirm !== undefined) return;
  if (!canPromptUser()) throw appError('bad_request', 'team.confirm-take-over');
  const answer = await withTerminalPrompt(signal, (ask) => ask(t('takeOver')));
  if (!/^y(es)?$/i.test(answer.trim())) throw appError('cancelled', 'terminal.nothing-started');
}

async function printStopped(session: AppSession, runId: string, options: JsonLinesOption): Promise<RunResult> {
  const view = runView(await runStateOf(session, runId), await runbookTextsOfRun(session, runId));
  printRunResult(session, options, options.jsonLines === true ? { runId, run: view } : view, () =>
    formatRunSummary(view),
  );
  return view;
}

/** A run that goes on elsewhere is answered there; an interrupted one goes on here, to its end or its next question. */
async function answerRun(
  session: AppSession,
  runId: string,
  given: PresetStepAnswer,
  options: RecoveryFlags,
): Promise<ExitCode> {
  const { profileId, status } = await requireRunSummary(session, runId);
  if (status === 'interrupted') return recover(session, runId, 'resume', options, { given });
  const { stepId, answer, note } = given;
  await session.app.call('runs.answer', { profileId, runId, stepId, answer, note }, { signal: session.signal });
  printRunResult(session, options, { runId, stepId, answer }, () => [t('answered')]);
  return exitCodeOfRun('done');
}

/** Connects the run's own profile. With `options` what changes it is confirmed too, and the reason may have been asked for. */
async function connectRun(
  session: AppSession,
  runId: string,
  options?: RecoveryFlags,
): Promise<{ readonly texts: RunbookInfo['texts']; readonly profileId: string; readonly reason?: string }> {
  const { profileId } = await requireRunSummary(session, runId);
  const runbook = await findRunbookOfRun(session, runId);
  let reason: string | undefined;
  try {
    const chosen = await connectProfile({ ...session, options: { ...session.options, profile: profileId } });
    const plan = options && (await runStateOf(session, runId)).plan;
    if (plan)
      await connectProfilesOfRun(
        session,
        plan.parameters,
        runbook,
        plan.alsoChanges?.map((other) => other.profileId),
      );
    if (options)
      ({ reason } = await promptChangeConfirmation(session, chosen, effectOf(runbook), { ...options, yes: true })); // a yes was said at its start
  } catch (error) {
    const isGone = error instanceof AppError && (error.code === 'not_found' || error.code === 'unreachable');
    if (options || !isGone) throw error; // a run can be looked at and stopped although its servers are gone
  }
  return { texts: await runbookTextsOfRun(session, runId), profileId, ...(reason !== undefined && { reason }) };
}

function effectOf(runbook: RunbookInfo | undefined): RunbookInfo['effect'] {
  return runbook?.effect ?? 'destroy';
}

function waysView(
  { ways, isDamaged, newPlan, ...read }: RunRecoveryOptions,
  texts: RunbookInfo['texts'],
  profileId: string,
) {
  const say = runbookTranslator(texts);
  return {
    ...read,
    ...(newPlan && { newPlan: runbookCommand('run', newPlan.runbookId, newPlan.parameters, profileId) }),
    ways: ways.map(({ way, possible, reason, hash, steps }) => ({
      way,
      possible,
      reason: reason === null ? null : say(reason),
      hash,
      isOfDamagedRun: isDamaged === true,
      steps: steps.map(({ stepId, title, does, detail }) => ({
        stepId,
        title: say(title),
        does,
        detail: detail === null ? null : say(detail),
      })),
    })),
  };
}

function newPlanLines({ newPlan }: ReturnType<typeof waysView>): string[] {
  return newPlan === undefined ? [] : [t('on.again'), `  ${escapeMessageForTerminal(newPlan)}`];
}

function wayLines({ way, possible, reason, steps, hash }: ReturnType<typeof waysView>['ways'][number]): string[] {
  const isEndOnly = way === 'undo' && possible && steps.every(({ does }) => does !== 'clean');
  const title = t(isEndOnly ? 'way.ends' : possible ? 'way' : 'way.impossible', { way });
  return [
    `${styleTerminalText('bold', title)}  ${escapeMessageForTerminal(reason ?? '')}`,
    ...formatSection(
      '',
      steps.map(({ does, title: step, detail }) =>
        escapeMessageForTerminal(`${t(`does.${does}`).padEnd(8)}  ${step}${detail === null ? '' : ` (${detail})`}`),
      ),
    ).slice(1),
    styleTerminalText('dim', `  --hash ${hash}`),
    '',
  ];
}
