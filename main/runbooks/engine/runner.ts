// The runner holds the runs of this process. Each runs in the background until its end is in the journal, and then releases its locks and
// leases.

import { isRunActive } from '../../../shared/model/run.ts';
import type { LeasedRun } from '../lease/lease.ts';
import type { RunbookEngineOptions } from './engine-options.ts';
import { CONSOLE_CLOSED_ERROR, type RunOutcome } from './execute.ts';
import {
  auditRun,
  openJournal,
  type AuditDetails,
  type Journal,
  type JournalEntry,
  type WriteJournal,
} from './records/journal.ts';
import { createRunControl, serveRunControlFiles, type BackgroundRun } from './operator-commands.ts';
import { stepsOfRun } from './planning.ts';
import type { RunView } from './records/run-list.ts';
import type { RunbookContext } from './runbook.ts';
import { NEVER_ABORTED_SIGNAL, toRunError, type RunExecutionContext } from './step-context.ts';
import type { TargetLockRequest, TargetLocks } from './target-locks.ts';
import { appError } from '../../kit/app-error.ts';
import { auditStates } from './audit/rows.ts';
import { readStateAfterRun } from './audit/state-after.ts';
import { shareJournal } from './team/share-journal.ts';
import { createRunUndoLogs } from './records/undo-logs.ts';

interface RunToBegin {
  /** The servers that the run locks. */
  readonly target: TargetLockRequest;
  /** Is called once the servers are locked. It throws if the run may not begin, and otherwise returns the journal's first entries. */
  prepare(opened: LeasedRun<RunbookContext>): Promise<readonly JournalEntry[]>;
  /** Is called once the journal's first entries are on disk, to add the run to the list of runs. */
  show(entries: readonly JournalEntry[]): RunView;
  readonly work: (execution: RunExecutionContext) => Promise<RunOutcome>;
}

export interface RunbookRunner {
  /** Returns the run if this process is executing it. */
  active(runId: string): BackgroundRun | undefined;
  /** Resolves when the run has begun, and the run then continues in the background. A refused run writes no journal. */
  begin(run: RunToBegin): Promise<void>;
  /** Leaves runs that wait for an operator resumable. Stops the other runs at their next safe point, and waits for them. */
  close(): Promise<void>;
}

export function createRunbookRunner(options: RunbookEngineOptions, locks: TargetLocks): RunbookRunner {
  const { dataFolder, clock } = options;
  const report = (error: unknown): void => options.report?.(error);
  const running = new Map<string, BackgroundRun>();

  async function begin({ target, prepare, show, work }: RunToBegin): Promise<void> {
    const { runId, runbook, takeOver } = target;
    await untilEndedRunsReleased(target.profileId);
    const { opened, controller, release } = await locks.hold(target);
    let journal: Journal | undefined;
    try {
      const observer = await options.contextOf(target.profileId, NEVER_ABORTED_SIGNAL);
      const entries = [...(await prepare(opened)), ...leaseEntries(opened, takeOver, clock.now())];
      const writing = (journal = await openJournal(dataFolder, runId, options.onJournal));
      await Promise.all(entries.map((entry) => writing.append(entry)));
      const view = show(entries);
      const share = shareJournal(options, view, () => controller.abort(CONSOLE_CLOSED_ERROR));
      const write: WriteJournal = async (event) => {
        const entry = { ...event, atMs: clock.now() };
        await writing.append(entry);
        view.apply(entry);
        await share(entry);
      };
      const control = createRunControl(view, write);
      const { untilContinued, untilAnswered } = control;
      const steps = stepsOfRun(runbook, view.record());
      const { signal } = controller;
      const active = { view, write, control, controller };
      const over = new AbortController();
      const serving = serveRunControlFiles(options, runId, active, over.signal);
      const execution = {
        runbook,
        steps,
        opened,
        observer,
        view,
        write,
        undo: createRunUndoLogs(opened.context, runbook, view, write),
        untilContinued,
        untilAnswered,
        signal,
        abort: (reason: unknown) => controller.abort(reason),
        report,
      };
      const ended = finish(execution, work).finally(async () => {
        over.abort();
        await serving;
        await writing.close();
        await release();
        running.delete(runId);
      });
      running.set(runId, { ...active, ended });
    } catch (error) {
      await journal?.close();
      await release();
      throw error;
    }
  }

  /** A run is shown as ended before it has released its locks and leases. A new run waits for that release, so that it is not refused. */
  async function untilEndedRunsReleased(profileId: string): Promise<void> {
    const releasing = [...running.values()].filter(({ view }) => {
      const { run } = view.record().state;
      return run.profileId === profileId && !isRunActive(run.status);
    });
    await Promise.allSettled(releasing.map(({ ended }) => ended));
  }

  /** Runs the steps, and writes the run's end to the journal. Never rejects. */
  async function finish(execution: RunExecutionContext, work: RunToBegin['work']): Promise<void> {
    const { view, write } = execution;
    let outcome: RunOutcome | undefined;
    try {
      outcome = await work(execution).catch((thrown: unknown): RunOutcome => {
        return { status: 'failed', error: toRunError(thrown, report).toData() };
      });
      if (outcome.status === 'interrupted') {
        await writeEvidence(execution);
        const { error } = outcome; // the error is null when the console closes, which needs no entry in the audit log
        if (error)
          await auditRun(
            options,
            view.record().state.run,
            'run.interrupted',
            resultOf(outcome),
            await stateAfter(execution, outcome),
          );
        return await write({ type: 'left', error });
      }
      const { run, outputs } = view.record().state;
      const after = await stateAfter(execution, outcome);
      const about = Object.keys(outputs).length > 0 && { about: outputs };
      const [auditHead] = await Promise.all([
        auditRun(options, run, run.dryRun ? 'run.dry.end' : 'run.end', resultOf(outcome), { ...after, ...about }),
        writeEvidence(execution),
      ]);
      await write({ type: 'end', ...outcome, auditHead });
    } catch (thrown) {
      // The journal or the audit log cannot be written. This console shows the run as ended, and a later process finds it interrupted.
      const error = outcome?.error ?? toRunError(thrown, report).toData();
      view.apply({ type: 'end', status: 'failed', error, auditHead: null, atMs: clock.now() });
    }
  }

  return {
    active: (runId) => running.get(runId),
    begin,
    async close() {
      for (const { controller, view } of running.values()) {
        const { status } = view.record().state.run;
        const waits = status === 'waiting' || status === 'paused';
        controller.abort(waits ? CONSOLE_CLOSED_ERROR : appError('cancelled', 'runbook.console-closed'));
      }
      await Promise.all([...running.values()].map(({ ended }) => ended));
    },
  };
}

/** The journal entry about the leases. None if the run holds no lease. */
function leaseEntries(
  { leases, remarks }: LeasedRun<RunbookContext>,
  takeOver: TargetLockRequest['takeOver'],
  atMs: number,
): readonly JournalEntry[] {
  if (leases.length === 0 && takeOver === null) return [];
  const held = leases.map(({ area, scope, fence }) => ({ area, scope, fence }));
  return [{ type: 'leases', leases: held, remarks, takeOver: takeOver?.reason ?? null, atMs }];
}

/** Writes the run's measurements and the write probe's latencies to the journal, if there are any. */
async function writeEvidence({ view, write }: RunExecutionContext): Promise<void> {
  const { measures, probe } = view.record().state;
  if (Object.keys(measures).length + Object.keys(probe).length > 0) await write({ type: 'evidence', measures, probe });
}

async function stateAfter(execution: RunExecutionContext, { status }: RunOutcome): Promise<AuditDetails> {
  if (execution.view.record().state.run.dryRun) return {};
  // The end of the run must reach the log, whatever becomes of this reading.
  const after = await readStateAfterRun(execution, status === 'done').catch(execution.report);
  return after ? auditStates({ after }) : {};
}

function resultOf({ status, error }: RunOutcome): string {
  return error && error.code !== status ? `${status}: ${error.code}` : status;
}
