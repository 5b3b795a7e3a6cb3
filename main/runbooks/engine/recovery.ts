// The ways out of an interrupted run: resume goes on, undo cleans up, stop leaves everything as it is. The journal and the servers
// tell which of them are possible. An operator confirms one by its hash. If the servers say something else by then, it is refused.

import { AppError } from '../../../shared/errors.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import type { RunRecoveryOption, RunRecoveryOptions } from '../../../shared/model/runs/recovery.ts';
import { runbookIdOfRun } from '../../../shared/runbook-id.ts';
import { engineTextToWording } from '../../../shared/texts/say-server.ts';
import { appError } from '../../kit/app-error.ts';
import { ownProcessIdentity } from '../../kit/process/process-identity.ts';
import type { StartRunRequest } from './engine-options.ts';
import { runSteps, undoSteps } from './execute.ts';
import { requireRunbookAvailable } from './harm/service-limits.ts';
import { addToJournal, auditRun, dismissJournal, type AuditDetails } from './records/journal.ts';
import { auditStates } from './audit/rows.ts';
import { readStateAfterRun } from './audit/state-after.ts';
import { stepsOfRun } from './planning.ts';
import { loadRun } from './records/load-run.ts';
import type { RunView } from './records/run-list.ts';
import { nextTurn, runNeedsRecovery } from './records/run-record.ts';
import { findWays, requireRecoverable, whyStepsAreUnknown } from './recovery/options.ts';
import type { RunbookContext } from './runbook.ts';
import { requireAuditReason, type RunbookEngineParts } from './start-run.ts';
import { NEVER_ABORTED_SIGNAL } from './step-context.ts';
import type { TargetLockRequest } from './target-locks.ts';

/** Confirms one of the ways out. */
export interface RunRecoveryRequest extends Pick<StartRunRequest, 'takeOver' | 'signal'> {
  readonly hash: string;
  readonly reason: string;
}

/** Reads the servers and changes nothing. Throws `conflict` while the run is going on. */
export async function readRecoveryOptions(parts: RunbookEngineParts, runId: string): Promise<RunRecoveryOptions> {
  const { options, list } = parts;
  const view = list.view(runId);
  requireRecoverable(view.record());
  const { profileId } = view.record().state.run;
  let context: RunbookContext | AppError;
  try {
    context = await options.contextOf(profileId, NEVER_ABORTED_SIGNAL);
  } catch (thrown) {
    if (!(thrown instanceof AppError)) throw thrown;
    context = thrown;
  }
  const { intents: _intents, ...found } = await findWays(parts, view, context);
  return found;
}

/** Goes on with the run, or cleans up after it. Checks everything while the servers are locked, so only one console can do it. */
export async function resumeOrUndo(
  parts: RunbookEngineParts,
  runId: string,
  way: 'resume' | 'undo',
  choice: RunRecoveryRequest,
): Promise<void> {
  const { options, runner } = parts;
  const { reason } = choice;
  const library = await options.library.load();
  const view = await chosenRun(parts, runId, reason);
  const { state, data, isOfOtherRelease, isOnlyShown } = view.record();
  const { run } = state;
  const { profileId, dryRun } = run;
  const runbook = library.find(runbookIdOfRun(run));
  if (!runbook || isOfOtherRelease || isOnlyShown)
    throw appError('blocked', 'runbook.way-not-possible', {
      reason: engineTextToWording(whyStepsAreUnknown(view.record())),
    });
  const operator = options.operator();
  const undo = way === 'undo';
  let cleaned: readonly string[] = [];
  const begin = (takeOver: TargetLockRequest['takeOver']): Promise<void> =>
    runner.begin({
      target: { runId, runbook, profileId, data, operator, dryRun, takeOver, isKnownRun: true, signal: choice.signal },
      async prepare({ context }) {
        reload(parts, view);
        if (!undo) await requireRunbookAvailable(context, runbook);
        const found = await findWays(parts, view, context);
        const { steps } = requireWay(found, way, choice.hash);
        cleaned = steps.filter(({ does }) => does === 'clean').map(({ stepId }) => stepId);
        if (takeOver) await auditRun(options, run, 'run.takeOver', 'started', { who: operator, why: takeOver.reason });
        await auditRun(options, run, `run.${way}`, 'started', { who: operator, why: reason });
        const [atMs, position] = [options.clock.now(), nextTurn(view.record())];
        return [
          { type: 'resumed', operator, reason, process: ownProcessIdentity(), undo, atMs, position },
          ...found.intents,
        ];
      },
      show(entries) {
        for (const entry of entries) view.apply(entry);
        return view;
      },
      work: undo ? (execution) => undoSteps(execution, cleaned) : runSteps,
    });
  await begin(choice.takeOver ?? null).catch((error: unknown) => {
    // The machine that has gone still has the run's own lease. Taking over the run means taking that, once it has expired.
    const { details } = error instanceof AppError ? error : {};
    if (!run.console || choice.takeOver || details?.['runId'] !== runId || details['takeOverPossible'] !== true)
      throw error;
    return begin({ reason: reason || runId });
  });
}

/** Ends the run as it is. Touches no server. The journal keeps what stays. */
export async function stopRun(
  parts: RunbookEngineParts,
  runId: string,
  { hash, reason }: RunRecoveryRequest,
): Promise<void> {
  const { options, list, locks } = parts;
  const view = await chosenRun(parts, runId, reason);
  const unlock = await locks.lockRun(runId);
  try {
    reload(parts, view);
    const { steps } = requireWay(await readRecoveryOptions(parts, runId), 'stop', hash);
    const by = options.operator();
    const { state, isDamaged } = view.record();
    const after = await stateOfStopped(parts, view).catch(discardAs('unknown', {}));
    const auditHead = await auditRun(options, state.run, 'run.stop', 'stopped', { who: by, why: reason, ...after });
    const atMs = options.clock.now();
    if (isDamaged) {
      await dismissJournal(options.dataFolder, runId);
      return list.remove(runId);
    }
    const entries = [
      {
        type: 'stopped',
        by,
        reason,
        stays: steps.map(({ stepId }) => stepId),
        atMs,
        position: nextTurn(view.record()),
      },
      { type: 'end', status: 'stopped', error: null, auditHead, atMs },
    ] as const;
    await addToJournal(options, state.run, entries);
    for (const entry of entries) view.apply(entry);
  } finally {
    await unlock();
  }
}

/** Throws if this release does not know the run's steps. */
async function stateOfStopped({ options }: RunbookEngineParts, view: RunView): Promise<AuditDetails> {
  const { run } = view.record().state;
  const runbook = (await options.library.load()).get(runbookIdOfRun(run));
  const connect = async () => options.contextOf(run.profileId, NEVER_ABORTED_SIGNAL);
  const observer = await connect().catch(discardAs('unknown', null));
  const steps = stepsOfRun(runbook, view.record());
  return auditStates({ after: await readStateAfterRun({ runbook, steps, view, observer }, false) });
}

/** The run that an operator decided about. Throws if there is nothing to decide, or if the reason is missing. */
async function chosenRun(
  { options, list, runner }: RunbookEngineParts,
  runId: string,
  reason: string,
): Promise<RunView> {
  const view = list.view(runId);
  await options.team?.sync(view.record().state.run.profileId).catch(discardAs('unknown')); // a colleague may have gone on with it
  requireRecoverable(view.record());
  await runner.active(runId)?.ended; // a run that was just interrupted may still be giving back its leases
  const { run, plan } = view.record().state;
  // A run on a profile that is not connected can still be stopped.
  const context = await Promise.resolve(options.contextOf(run.profileId, NEVER_ABORTED_SIGNAL)).catch(
    discardAs('unknown', null),
  );
  requireAuditReason(reason, plan.effect, context?.profile.environment === 'production');
  return view;
}

/** Reads the journal again once the run is locked. Throws `conflict` if another console has gone on with the run. */
function reload({ options }: RunbookEngineParts, view: RunView): void {
  const runId = view.record().state.run.id;
  const record = loadRun(options.dataFolder, runId, options.team);
  if (record !== null) view.change(() => record);
  if (record !== null && runNeedsRecovery(record)) return;
  throw appError('conflict', 'runbook.another-console-gone-with-run', { runId }, { retryable: false });
}

function requireWay({ ways }: RunRecoveryOptions, wanted: RunRecoveryOption['way'], hash: string): RunRecoveryOption {
  const way = ways.find((candidate) => candidate.way === wanted)!;
  if (way.hash !== hash) {
    throw appError('conflict', 'runbook.what-servers-say-run-not', {}, { retryable: false });
  }
  if (!way.possible)
    throw appError('blocked', 'runbook.way-not-possible', {
      reason: way.reason ? engineTextToWording(way.reason) : wanted,
    });
  return way;
}
