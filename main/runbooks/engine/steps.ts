// This file runs one step of each kind: a check reads, an act changes something, a verification proves it, and a manual step waits for an operator.
// Each function throws if its step fails.

import { machineNowMs, type Clock } from '../../../shared/clock.ts';
import { AppError, isCancelled } from '../../../shared/errors.ts';
import { say, text, type Text, type Wording } from '../../../shared/text.ts';
import type { StepCompletionVerdict } from './records/journal.ts';
import type {
  ActStep,
  CheckStep,
  ManualStep,
  Runbook,
  RunbookContext,
  Step,
  StepContext,
  VerifyStep,
} from './runbook.ts';
import type { RunRecord } from './records/run-record.ts';
import type { Reading } from '../../steps/step.ts';
import {
  createStepContext,
  NEVER_ABORTED_SIGNAL,
  englishStepTitle,
  toRunError,
  untilLeasesHeld,
  withStepTimeout,
  type RunExecutionContext,
  type ReportError,
} from './step-context.ts';
import { unlessAborted } from '../../kit/within-time.ts';
import { appError } from '../../kit/app-error.ts';
import { toStepOutcome } from '../../steps/outcome.ts';
import type { StepOutcome } from '../../steps/step.ts';
import type { JournalEvent } from './records/journal.ts';
import { retry, waitUntil, mayPass } from '../../../shared/errors/retry.ts';
import { waitForChecksMs } from './plan/passing-checks.ts';
import { discardAs } from '../../../shared/errors/discard.ts';

export async function runStep(execution: RunExecutionContext, step: Step): Promise<void> {
  // The first try of an act may itself have made its condition false, and left the rest undone.
  const isOwed = step.kind === 'act' && step.repeatsIfInterrupted && execution.view.record().begun.includes(step.id);
  if (step.when && !isOwed && !(await step.when(createStepContext(execution, step, execution.signal)))) {
    const reading = text('engine.skipped');
    return execution.write({ type: 'result', step: step.id, status: 'skipped', reading });
  }
  switch (step.kind) {
    case 'check':
      return runChecks(execution, [step]);
    case 'act':
      return runAct(execution, step);
    case 'verify':
      return runVerification(execution, step);
    case 'manual':
      return runManual(execution, step);
  }
}

/**
 * Evaluates the checks concurrently, and throws `blocked` for the first that fails. The checks at the start of a run reuse the results of the plan
 * that was just made under the lease.
 */
export async function runChecks(execution: RunExecutionContext, checks: readonly CheckStep[]): Promise<void> {
  const { write, signal, runbook } = execution;
  const begun = Promise.all(checks.map((step) => write({ type: 'begin', step: step.id })));
  let readings = newsOfPlan(execution, checks);
  if (readings === null) {
    [readings] = await Promise.all([readUntilSettled(execution, checks), begun]);
    signal.throwIfAborted();
  }
  const results = checks.map((step, index) => ({ step, ...readings[index]! }));
  await Promise.all([begun, ...results.map(({ step, ...reading }) => write(resultOfReading(step, reading)))]);
  const failure = results.find(({ ok }) => !ok);
  if (!failure) return;
  throw appError('blocked', 'runbook.check-blocks', {
    step: wordingOfRun(runbook, failure.step.title),
    reason: wordingOfRun(runbook, failure.text),
  });
}

const SETTLE_POLL_MS = 500;
/** The wait lasts this much longer than a check predicts, because clocks differ and reading the servers takes time. */
const SETTLE_SLACK_MS = 2000;

/**
 * Waits while the only failing checks are those that pass with time, such as after a recent election. Every round reads all checks, because the
 * others must still pass at the end.
 */
async function readUntilSettled(
  execution: RunExecutionContext,
  checks: readonly CheckStep[],
): Promise<readonly Reading[]> {
  const { view, opened, signal, runbook, report } = execution;
  const { clock } = opened.context;
  let deadlineMs: number | undefined;
  for (;;) {
    const shared = { ...opened.context, signal }; // readings are cached for each context object, so every round gets a new one
    const readings = await Promise.all(checks.map((step) => evaluateCheckStep(runbook, step, shared, report)));
    const waitMs = waitForChecksMs(readings);
    deadlineMs ??= clock.now() + waitMs + SETTLE_SLACK_MS;
    if (waitMs === 0 || clock.now() >= deadlineMs) return readings;
    for (const [index, { ok, text: reason }] of readings.entries()) if (!ok) view.note(checks[index]!.id, reason);
    await clock.sleep(Math.min(waitMs, SETTLE_POLL_MS), signal);
  }
}

function resultOfReading({ id }: Step, { ok, verdict = 'met', text: reading }: Reading): JournalEvent {
  return ok ? doneWith(id, toStepOutcome(reading, verdict)) : { type: 'result', step: id, status: 'failed', reading };
}

function doneWith(step: string, outcome: StepOutcome | null): JournalEvent {
  const { verdict = 'met', facts = {}, text: reading = null } = outcome ?? {};
  return { type: 'result', step, status: 'done', reading, verdict, facts };
}

/** The plan's check results are reused up to this age. A plan is older if the disk was slow, or if another process resumes the run. */
const NEWS_MS = 250;

/**
 * Returns the plan's results for these checks if they are still fresh. Returns null if the plan is too old, or if another kind of step
 * precedes them.
 */
function newsOfPlan({ view, opened }: RunExecutionContext, checks: readonly CheckStep[]): readonly Reading[] | null {
  const { createdMs, steps } = view.record().state.plan;
  const ageMs = machineNowMs(opened.context.clock) - createdMs;
  if (ageMs < 0 || ageMs > NEWS_MS) return null;
  const other = steps.findIndex(({ kind }) => kind !== 'check');
  const first = other < 0 ? steps : steps.slice(0, other);
  const readings = checks.flatMap(({ id }) => first.find((step) => step.id === id)?.reading ?? []);
  const isSettled = readings.every(({ passesWithinMs }) => passesWithinMs === undefined);
  return readings.length === checks.length && isSettled ? readings : null;
}

/** Renders one of the runbook's texts in both languages, so that it can be inserted into another message. */
export function wordingOfRun({ texts }: Pick<Runbook, 'texts'>, said: Text): Wording {
  return { en: say(texts.en, said), ar: say(texts.ar ?? texts.en, said, texts.ar ? 'ar' : 'en') };
}

/** Evaluates one check, for a plan or for a run. A check that cannot read the servers fails, and its result gives the reason. */
export async function evaluateCheckStep(
  runbook: Runbook,
  check: CheckStep,
  context: RunbookContext,
  report: ReportError,
): Promise<Reading> {
  const { clock } = context;
  const { limitMs } = check;
  try {
    if (limitMs === undefined) return await check.read(context); // this passes the same context object, so that checks share its cached readings
    return await withStepTimeout({ limitMs, what: say(runbook.texts.en, check.title), clock }, (limit) => {
      const signal = AbortSignal.any([context.signal, limit]);
      return unlessAborted(limit, check.read({ ...context, signal }));
    });
  } catch (thrown) {
    return { ok: false, text: errorText(toRunError(thrown, report)) };
  }
}

/**
 * Journals the intent, runs the act, confirms its effect on the servers, and journals the result. If the act began before a crash or an outage, the
 * servers are read first. If they do not show whether it happened, the act is not repeated.
 */
async function runAct(execution: RunExecutionContext, step: ActStep): Promise<void> {
  const { write, view, opened } = execution;
  const { clock } = opened.context;
  const context = (): StepContext => createStepContext(execution, step, NEVER_ABORTED_SIGNAL);
  const hasBegun = view.record().begun.includes(step.id);
  const seen = hasBegun ? await pollStepCompletion(step, context, clock) : 'not-done';
  const before = completionOfBegunAct(view.record(), step, seen);
  if (before === 'unknown') throw cannotTell(execution, step, { wasBrokenOff: true });
  let outcome: StepOutcome | null = null;
  if (before !== 'done') {
    const limited = { limitMs: step.limitMs, what: englishStepTitle(execution, step), clock };
    outcome = await withStepTimeout(limited, (limit) => actWithRetries(execution, step, limit));
  }
  for (const part of (await step.inverses?.(context())) ?? []) await write({ type: 'undo', part });
  await Promise.all([write({ type: 'observed', step: step.id, verdict: 'done' }), write(doneWith(step.id, outcome))]);
}

/** Cancellation and the step's time limit both interrupt the wait between tries, even if the act itself cannot be cancelled. */
async function actWithRetries(
  execution: RunExecutionContext,
  step: ActStep,
  limit: AbortSignal,
): Promise<StepOutcome | null> {
  const { write, view, opened, report } = execution;
  const { tries, firstPauseMs } = step.retry ?? { tries: 1, firstPauseMs: 0 };
  const anyEnd = AbortSignal.any([execution.signal, limit]);
  const signal = step.cancellable ? anyEnd : NEVER_ABORTED_SIGNAL;
  const act = async (attempt: number) => {
    if (attempt > 1) await write({ type: 'attempt', step: step.id, attempt });
    return actOnce(execution, step, signal);
  };
  return retry(act, {
    clock: opened.context.clock,
    signal: anyEnd,
    tries,
    mayRepeat: (thrown) => !anyEnd.aborted && !isCancelled(thrown),
    pauseMs(attempt, thrown) {
      const { message } = toRunError(thrown, report);
      view.note(step.id, text('engine.retry', { message, attempt: attempt + 1, tries }));
      return firstPauseMs * 2 ** (attempt - 1);
    },
  });
}

async function actOnce(
  execution: RunExecutionContext,
  step: ActStep,
  signal: AbortSignal,
  isAgain = false,
): Promise<StepOutcome | null> {
  const { write, opened } = execution;
  await untilLeasesHeld(execution, execution.signal);
  await write({ type: 'intent', step: step.id });
  // A lease may have expired during a slow journal write, so it is checked again. A read-only run skips this, and checks before its next act.
  if (execution.runbook.effect !== 'read') await untilLeasesHeld(execution, signal);
  signal.throwIfAborted();
  const returned = await step.act(createStepContext(execution, step, signal));
  const outcome = returned ? toStepOutcome(returned) : null;
  const [verdict] = await Promise.all([
    pollStepCompletion(step, () => createStepContext(execution, step, signal), opened.context.clock),
    write({ type: 'act', step: step.id }),
  ]);
  if (verdict === 'done') return outcome;
  await write({ type: 'observed', step: step.id, verdict });
  if (verdict === 'unknown') throw cannotTell(execution, step);
  // A server may fail between the end of the act and this `observe`. A resumable act is run once more, and waits for that server or its
  // replacement.
  if (step.isResumable === true && !isAgain) return actOnce(execution, step, signal, true).then(() => outcome);
  throw appError('internal', 'runbook.done-but-servers-do-not', { titleOf: englishStepTitle(execution, step) });
}

/** Returns whether an act that began earlier is done, given what its `observe` has seen. */
export function completionOfBegunAct(
  { unreturned }: RunRecord,
  step: ActStep,
  seen: StepCompletionVerdict,
): StepCompletionVerdict {
  return seen === 'done' && step.repeatsIfInterrupted && unreturned.includes(step.id) ? 'not-done' : seen;
}

/** A commit that cannot be read counts as made, because to clean up after one would do the greater harm. */
export async function hasRunCommitted(
  steps: readonly Step[],
  { begun }: RunRecord,
  context: RunbookContext,
): Promise<boolean> {
  const acts = steps.flatMap((step) => (step.kind === 'act' && begun.includes(step.id) ? step : []));
  const answers = acts.map(async (act) => act.hasCommitted?.(context).catch(discardAs('unknown', true)));
  return (await Promise.all(answers)).includes(true);
}

const OBSERVE_TRIES = 100;
const OBSERVE_PAUSE_MS = 50;

/** Polls the act's `observe` until the servers show whether the act has happened. */
export async function pollStepCompletion(
  step: ActStep,
  context: () => StepContext,
  clock: Clock,
  tries = OBSERVE_TRIES,
): Promise<StepCompletionVerdict> {
  const look = () => step.observe(context()).then((verdict) => verdict !== 'unknown' && verdict);
  return (await waitUntil(look, { clock, tries, pauseMs: OBSERVE_PAUSE_MS })) ?? 'unknown';
}

/** True if an act was interrupted and the servers do not show whether it happened. An operator has to find out. */
export function isUndecidedActError({ details }: AppError): boolean {
  return details?.['wasBrokenOff'] === true;
}

function cannotTell(execution: RunExecutionContext, step: ActStep, details?: AppError['details']): AppError {
  return appError(
    'conflict',
    'runbook.servers-do-not-tell-whether',
    { titleOf: englishStepTitle(execution, step) },
    { retryable: false, ...(details && { details }) },
  );
}

async function runVerification(execution: RunExecutionContext, step: VerifyStep): Promise<void> {
  const { write, view, opened, signal, runbook } = execution;
  const { clock } = opened.context;
  const beganMs = clock.now();
  const read = (): Promise<Reading> => readVerification(step, createStepContext(execution, step, signal));
  signal.throwIfAborted();
  const [, first] = await Promise.all([write({ type: 'begin', step: step.id }), read()]);
  // A runbook file turns the later checks of a called runbook into verifications without a timeout. They get the same wait as a check.
  const waitMs = waitForChecksMs([first]);
  const timeoutMs = Math.max(step.timeoutMs, waitMs && waitMs + SETTLE_SLACK_MS);
  const deadlineMs = beganMs + Math.min(timeoutMs, step.limitMs ?? Infinity);
  for (let reading = first; ; reading = await read()) {
    signal.throwIfAborted();
    if (reading.ok) return write(resultOfReading(step, reading));
    view.note(step.id, reading.text);
    if (clock.now() >= deadlineMs) {
      if (step.isGoal) {
        await write({ type: 'missing', name: step.id, what: reading.text });
        return write(resultOfReading(step, reading));
      }
      throw appError('timeout', 'runbook.not-in-time', {
        step: wordingOfRun(runbook, step.title),
        reason: wordingOfRun(runbook, reading.text),
      });
    }
    await clock.sleep(step.pollMs, signal);
  }
}

/** Retries a verification whose server does not respond, so that a brief outage does not fail a run whose acts are done. */
async function readVerification(step: VerifyStep, context: StepContext): Promise<Reading> {
  try {
    return await step.read(context);
  } catch (thrown) {
    if (!mayPass(thrown) || step.timeoutMs === 0) throw thrown;
    return { ok: false, text: errorText(thrown) };
  }
}

/** Waits for an operator's answer. An answer that was given before a crash counts. */
async function runManual(execution: RunExecutionContext, step: ManualStep): Promise<void> {
  const { view, write, untilAnswered, signal, opened, runbook } = execution;
  const answerNow = () => view.record().state.steps[step.id]?.answer ?? null;
  if (answerNow() === null) {
    await write({ type: 'waiting', step: step.id });
    const limited = { limitMs: step.limitMs, what: englishStepTitle(execution, step), clock: opened.context.clock };
    await withStepTimeout(limited, (limit) => untilAnswered(AbortSignal.any([signal, limit])));
  }
  const { value, by } = answerNow()!;
  const answer = step.answers.find((candidate) => candidate.value === value);
  if (answer?.outcome === 'stop' || answer === undefined) {
    const words = answer === undefined ? value : say(runbook.texts.en, answer.label);
    throw appError('cancelled', 'runbook.ended-run-at', { by, titleOf: englishStepTitle(execution, step), words });
  }
  const status = answer.outcome === 'skip' ? 'skipped' : 'done';
  await write({ type: 'result', step: step.id, status, reading: null });
}

/** Wraps an error's message as a `Text` that needs no entry in the translation files. */
function errorText({ message }: AppError): Text {
  return text('{message}', { message });
}
