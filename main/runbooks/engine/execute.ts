// This file runs all steps of a plan: for real, as a dry run, or backwards to clean up. It stops at the first step that fails. It never throws:
// every error becomes the outcome of the run.

import { AppError, isCancelled, type ErrorData } from '../../../shared/errors.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import type { RunStatus, RunConclusion } from '../../../shared/model/run.ts';
import type { FailedRunAftermath } from '../../../shared/model/runs/aftermath.ts';
import {
  inBothLanguages,
  joinWordings,
  say,
  text,
  wordingToText,
  type Language,
  type Wording,
} from '../../../shared/text.ts';
import { watchReturns } from './applications/watch-returns.ts';
import { describeRunAftermath, startRunHarmCheck } from './harm/around-run.ts';
import type { HarmCheck } from './harm/harm-check.ts';
import type { StepCompletionVerdict } from './records/journal.ts';
import type { ActStep, CheckStep, Step } from './runbook.ts';
import type { ChangeEstimate } from '../../steps/step.ts';
import {
  createStepContext,
  isStepDone,
  NEVER_ABORTED_SIGNAL,
  rejectJournalWrite,
  toRunError,
  untilLeasesHeld,
  type RunExecutionContext,
} from './step-context.ts';
import { recordTarget } from './recovery/changes-since.ts';
import { hasRunCommitted, runChecks, runStep, isUndecidedActError } from './steps.ts';
import { appError, errorPart, errorWording, localiseError } from '../../kit/app-error.ts';
import { judgeRun } from '../../../shared/model/runs/verdict.ts';
import { startOutageWatch, type OutageWatch } from './outage/outage-watch.ts';
import { reactionTo } from '../../../shared/errors/kinds.ts';
import { stepJournalOver } from '../../../shared/model/runs/journal-key.ts';
import { applicationNotesIn } from '../../../shared/model/runs/conclusion.ts';

export interface RunOutcome {
  /** An `interrupted` run is not cleaned up, and can be resumed later. */
  readonly status: RunStatus;
  readonly error: ErrorData | null;
  readonly aftermath?: FailedRunAftermath;
  readonly conclusion?: RunConclusion;
}

/** Runs the steps that are not done yet, under the harm check. In a new run, that is all of them. */
export async function runSteps(execution: RunExecutionContext): Promise<RunOutcome> {
  const outages = startOutageWatch(execution);
  const harm = startRunHarmCheck(execution, outages.untilLinked);
  // An act that can safely pause at some point can also be stopped there by the harm check.
  const untilContinued = (signal: AbortSignal) => execution.untilContinued(signal).then(harm.assertNoHarm);
  const outcome = await runChecked(execution, { ...execution, untilContinued }, harm, outages)
    .finally(harm.close)
    .finally(outages.close);
  if (outcome.status === 'interrupted') return outcome;
  // A run that has reached its end lists its accidents with what is missing.
  const found = [...harm.found(), ...(['done', 'incomplete'].includes(outcome.status) ? [] : harm.accidents())];
  const isBad = outcome.status === 'failed' || found.length > 0;
  const aftermath = isBad ? await describeRunAftermath(execution, found) : null;
  const noted = await harm.noted().catch((error: unknown) => void execution.report(error));
  const applications = applicationNotesIn(execution.view.record().records).map(wordingToText);
  const notes = {
    ...(noted?.length && { byOthers: noted.map(wordingToText) }),
    ...(applications.length > 0 && { applications }),
  };
  if (Object.keys(notes).length > 0)
    return { ...outcome, aftermath: { ...(aftermath ?? { harm: [], rollback: [], now: [] }), ...notes } };
  return aftermath === null ? outcome : { ...outcome, aftermath };
}

/** Only acts run with the `stoppable` context, which the harm check can stop. Verifications still run, and clean-up is never stopped. */
async function runChecked(
  execution: RunExecutionContext,
  stoppable: RunExecutionContext,
  harm: HarmCheck,
  outages: OutageWatch,
): Promise<RunOutcome> {
  const { signal, view } = execution;
  let started: readonly Step[] = [];
  const unfinished = (steps: readonly Step[]): Step[] => steps.filter((step) => !isStepDone(execution, step));
  try {
    const applications = watchReturns(execution);
    await recordTarget(execution);
    for (const group of groupsOf(unfinished(execution.steps))) {
      await execution.untilContinued(signal);
      const [first] = group as [Step];
      if (group.every(isPlainCheck)) await outages.outlast(() => runChecks(execution, group));
      else {
        await Promise.all([harm.before(first, signal), applications.before()]);
        started = group;
        const run = () => runOverlapping(first.kind === 'act' ? stoppable : execution, unfinished(group));
        await (first.kind === 'manual' ? run() : outages.outlast(run));
      }
    }
    // Every step is done, so harm found now causes no rollback. The operator decides whether to keep the change.
    const [isFinished] = await Promise.all([harm.finish(signal), applications.finish().catch(execution.report)]);
    if (outages.interruption()) throw outages.interruption();
    for (const [index, what] of harm.accidents().entries())
      await execution.write({ type: 'missing', name: `accident ${index + 1}`, what: wordingToText(what) });
    const found = harm.found();
    if (found.length > 0)
      return {
        status: 'incomplete',
        error: appError('conflict', 'harm.done', { harm: joinWordings(found) }, { retryable: false }).toData(),
      };
    if (!isFinished) return { status: 'incomplete', error: appError('cancelled', 'harm.cut-short').toData() };
    // A read-only run checks at its end that it still holds its leases. If not, another run may have rewritten the data, so this run fails.
    if (execution.runbook.effect === 'read') {
      const [held] = await Promise.allSettled([outages.outlast(() => untilLeasesHeld(execution, signal))]);
      if (held.status === 'rejected' && outages.interruption()) throw held.reason;
      if (held.status === 'rejected')
        return { status: 'failed', error: runFailureCause(execution, held.reason).toData() };
    }
    const shortfall = execution.runbook.isChecklist && judgeRun(view.record().state).checklistShortfall;
    if (shortfall) await execution.write({ type: 'missing', name: 'checklist', what: shortfall });
    const conclusion = conclusionOf(execution);
    return { status: judgeRun(view.record().state).status, error: null, ...(conclusion && { conclusion }) };
  } catch (thrown) {
    const cancelled = isCancelledBy(signal, thrown);
    const [running = null, ...overlapping] = unfinished(started);
    const error = outages.interruption() ?? runFailureCause(execution, thrown);
    const interrupted = interruptionOf(execution, outages, running, error);
    if (interrupted !== null) return interrupted;
    if (await hasRunCommitted(execution.steps, view.record(), execution.observer))
      return { status: 'interrupted', error: error.toData() };
    harm.close(); // the harm check must not report the rollback's own changes
    if (running !== null) await writeFailure(execution, running, cancelled).catch(execution.report);
    for (const step of overlapping) await writeFailure(execution, step, true).catch(execution.report);
    const leftovers = await cleanUp(execution, outages);
    if (leftovers === null) return { status: 'interrupted', error: outages.interruption()!.toData() };
    if (cancelled && leftovers.length === 0 && running?.kind === 'act' && running.whenCancelled) {
      const { id, whenCancelled: conclusion } = running;
      await execution
        .write({ type: 'result', step: id, status: 'done', reading: conclusion.sentence })
        .catch(execution.report);
      return { status: 'cancelled', error: null, conclusion };
    }
    const isLooking = running?.kind === 'act' && running.touchesNoServer;
    const isBlocked = error.code === 'blocked' && view.record().begun.every((id) => isLooking && id === running.id);
    const status = cancelled ? 'cancelled' : isBlocked ? 'blocked' : 'failed';
    return { status, error: withLeftovers(cancelled ? null : error, leftovers) };
  }
}

function conclusionOf({ runbook, view, report }: RunExecutionContext): RunConclusion | undefined {
  const { state, data, records } = view.record();
  const { recorded } = stepJournalOver(
    async () => undefined,
    (name) => records[name],
  );
  try {
    // A run that began at a later step gets no conclusion, because the conclusion would claim work that this run did not do.
    const { from, outcome } = state.plan;
    const own = from ? undefined : runbook.conclude?.(data, { ...state, recorded });
    if (!own || !outcome?.changesNothing) return own;
    return { sentence: outcome.sentence, changedNothing: true, keySteps: [], ...(own.views && { views: own.views }) };
  } catch (error) {
    report(error); // an error in `conclude` must not roll back finished work
    return undefined;
  }
}

const isPlainCheck = (step: Step): step is CheckStep => step.kind === 'check' && !step.when;
const isPlainAct = (step: Step): step is ActStep => step.kind === 'act' && !step.when;

/** Groups the steps that run together: neighbouring checks, and acts that overlap. A step with a condition stays alone. */
function groupsOf(steps: readonly Step[]): Step[][] {
  const groups: Step[][] = [];
  for (const [index, step] of steps.entries()) {
    const pair = steps.slice(Math.max(0, index - 1), index + 1);
    const joins = pair.every(isPlainCheck) || (pair.every(isPlainAct) && isPlainAct(step) && step.overlapsPrevious);
    if (index > 0 && joins) groups.at(-1)!.push(step);
    else groups.push([step]);
  }
  return groups;
}

/** Waits until all steps have ended, and throws the error of the first in their order. */
async function runOverlapping(execution: RunExecutionContext, [step, ...later]: readonly Step[]): Promise<void> {
  if (later.length === 0) return step && runStep(execution, step);
  const failed = new AbortController();
  const own = runStep(execution, step!);
  own.catch(discardAs('reported', () => failed.abort(appError('cancelled', 'runbook.run-cancelled'))));
  const others = runOverlapping({ ...execution, signal: AbortSignal.any([execution.signal, failed.signal]) }, later);
  for (const ended of await Promise.allSettled([own, others])) if (ended.status === 'rejected') throw ended.reason;
}

/** Writes the result of the step that was running. A cancelled act may still have taken effect, so the servers are read first. */
async function writeFailure(execution: RunExecutionContext, step: Step, cancelled: boolean): Promise<void> {
  const { view, write } = execution;
  let status: StepCompletionVerdict | 'failed' = cancelled ? 'not-done' : 'failed';
  if (cancelled && step.kind === 'act' && view.record().begun.includes(step.id)) {
    status = await step
      .observe(createStepContext(execution, step, NEVER_ABORTED_SIGNAL))
      .catch(discardAs('unknown', () => 'unknown' as const));
  }
  if (view.record().state.steps[step.id]?.status === 'failed') return; // a check has written its own result
  await write({ type: 'result', step: step.id, status, reading: null });
}

function withLeftovers(error: AppError | null, leftovers: readonly Wording[]): ErrorData | null {
  if (leftovers.length === 0) return error?.toData() ?? null;
  const base = error ?? appError('cancelled', 'runbook.run-cancelled');
  const left = errorPart('runbook.not-cleaned-up', { leftovers: joinWordings(leftovers) });
  const hint = inBothLanguages((language) => `${localiseError(base, language).hint ?? ''} ${left[language]}`.trim());
  return { ...base.toData(), hint: hint.en, hintText: wordingToText(hint) };
}

/** The abort reason of a run that is waiting for an operator when the console closes. */
export const CONSOLE_CLOSED_ERROR = appError('cancelled', 'runbook.console-closed');

/** Returns the outcome of a run that is left interrupted, so that it can be resumed. Returns null if the run has to clean up and end. */
function interruptionOf(
  { signal, runbook, view }: RunExecutionContext,
  outages: OutageWatch,
  running: Step | null,
  error: AppError,
): RunOutcome | null {
  const reason = signal.reason as unknown;
  if (reason === CONSOLE_CLOSED_ERROR) return { status: 'interrupted', error: null };
  const changes = runbook.effect !== 'read';
  // A cancelled run that has changed no server can end at once, even during an outage.
  if (isCancelled(reason) && !(changes && view.record().begun.length > 0)) return null;
  if (outages.interruption() !== null) return { status: 'interrupted', error: error.toData() };
  // A run that has lost its lease may not clean up the servers. A backup that has lost it may have copied data that another run was rewriting.
  const isLost = reason instanceof AppError && reason.code !== 'cancelled';
  if (isLost && (changes || running?.kind !== 'act' || running.isResumable))
    return { status: 'interrupted', error: reason.toData() };
  const needsPerson = running?.kind === 'act' && changes && (reactionTo(error) === 'ask' || isUndecidedActError(error));
  return needsPerson ? { status: 'interrupted', error: error.toData() } : null;
}

function isCancelledBy(signal: AbortSignal, thrown: unknown): boolean {
  if (!signal.aborted || (signal.reason instanceof AppError && signal.reason.code !== 'cancelled')) return false;
  return thrown === signal.reason || isCancelled(thrown);
}

/**
 * Returns the error that ends the run. If the run was aborted from outside, the abort reason is the cause, and not the error that the step then
 * threw.
 */
function runFailureCause({ signal, report }: RunExecutionContext, thrown: unknown): AppError {
  const { reason } = signal as { readonly reason: unknown };
  const isConsequence = signal.aborted && (thrown === reason || isCancelled(thrown));
  return isConsequence && reason instanceof AppError ? reason : toRunError(thrown, report);
}

/**
 * Cleans up after all acts that began, the latest first, and returns a message for each clean-up that failed. It continues if the journal cannot be
 * written, because a dropped index must be rebuilt even when the console's disk is full. Returns null if an outage interrupted it.
 */
async function cleanUp(execution: RunExecutionContext, outages: OutageWatch): Promise<readonly Wording[] | null> {
  const { runbook, view, write, steps, report } = execution;
  const failures: Wording[] = [];
  if (view.record().begun.length > 0) await write({ type: 'cleaning' }).catch(report);
  for (const id of [...view.record().begun].reverse()) {
    const step = steps.find((candidate) => candidate.id === id);
    if (step?.kind !== 'act' || !step.cleanUp) continue;
    let error: AppError | null = null;
    try {
      // A read-only run has left only local files. It must remove them even if the servers are down and its lease is lost.
      const clean = () => step.cleanUp!(createStepContext(execution, step, NEVER_ABORTED_SIGNAL));
      await (runbook.effect === 'read' ? clean() : outages.outlast(() => untilLeasesHeld(execution).then(clean)));
    } catch (thrown) {
      if (runbook.effect !== 'read' && outages.interruption() !== null) return null;
      error = toRunError(thrown, report);
      const said = errorWording(error);
      const titleIn = (language: Language): string =>
        say(runbook.texts[language] ?? runbook.texts.en, step.title, language);
      failures.push(inBothLanguages((language) => `${titleIn(language)}: ${said[language]}`));
    }
    await write({ type: 'cleaned', step: id, error: error?.toData() ?? null }).catch(report);
  }
  return failures;
}

/** Ends an interrupted run by cleaning up after the acts that the operator confirmed. The others count as cleaned up. */
export async function undoSteps(execution: RunExecutionContext, confirmed: readonly string[]): Promise<RunOutcome> {
  const outages = startOutageWatch(execution);
  const steps = execution.steps.filter(({ id }) => confirmed.includes(id));
  const kept = execution.view.record().leftovers.filter((id) => !confirmed.includes(id));
  for (const step of kept) await execution.write({ type: 'cleaned', step, error: null });
  const leftovers = await cleanUp({ ...execution, steps }, outages).finally(outages.close);
  if (leftovers === null) return { status: 'interrupted', error: outages.interruption()!.toData() };
  if (leftovers.length === 0) return { status: 'cancelled', error: null };
  const error = appError('internal', 'runbook.not-cleaned-up', { leftovers: joinWordings(leftovers) });
  return { status: 'failed', error: error.toData() };
}

/** A dry run evaluates the checks and reports what the acts would change. It skips manual steps, and changes nothing. */
export async function executeDryRun(execution: RunExecutionContext): Promise<RunOutcome> {
  const { signal, steps, write } = execution;
  const looking: RunExecutionContext = { ...execution, write: rejectJournalWrite };
  try {
    for (const step of steps) {
      await execution.untilContinued(signal);
      const isSkipped = await wouldSkip(looking, step);
      if (step.kind === 'check' && !isSkipped) await runChecks(execution, [step]);
      else {
        await write({ type: 'begin', step: step.id });
        const { text: reading, changes } = isSkipped ? tells('engine.skipped') : await estimate(looking, step);
        const foreseen = changes.length === 0 ? {} : { foreseen: changes };
        await write({ type: 'result', step: step.id, status: 'skipped', reading, ...foreseen });
      }
    }
    return { status: 'done', error: null };
  } catch (thrown) {
    if (isCancelledBy(signal, thrown)) return { status: 'cancelled', error: null };
    const error = runFailureCause(execution, thrown);
    return { status: error.code === 'blocked' ? 'blocked' : 'failed', error: error.toData() };
  }
}

/**
 * A step's condition may need an operator's answer or a journal record, which only a real run has. If it throws, the dry run does not skip the
 * step.
 */
async function wouldSkip(looking: RunExecutionContext, step: Step): Promise<boolean> {
  if (!step.when) return false;
  return step
    .when(createStepContext(looking, step, looking.signal))
    .then((holds) => !holds, discardAs('optional', false));
}

async function estimate(looking: RunExecutionContext, step: Step): Promise<ChangeEstimate> {
  if (step.kind === 'manual') return tells('engine.dry.manual');
  if (step.kind !== 'act') return tells('engine.dry.verify');
  if (!step.estimate) return tells(`engine.dry.${await observeOnce(looking, step)}`);
  try {
    return await step.estimate(createStepContext(looking, step, looking.signal));
  } catch (thrown) {
    // The dry run reports why this estimate failed, and continues with the other steps.
    if (looking.signal.aborted || !(thrown instanceof AppError) || thrown.code === 'internal') throw thrown;
    return { text: text('engine.dry.unforeseen', { reason: thrown.message }), changes: [] };
  }
}

async function observeOnce(looking: RunExecutionContext, step: ActStep): Promise<StepCompletionVerdict> {
  try {
    return await step.observe(createStepContext(looking, step, looking.signal));
  } catch (thrown) {
    if (thrown instanceof AppError && thrown.code === 'cancelled') throw thrown;
    return 'unknown';
  }
}

function tells(key: string): ChangeEstimate {
  return { text: text(key), changes: [] };
}
