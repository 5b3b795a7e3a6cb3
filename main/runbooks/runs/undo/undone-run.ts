// Finds the run that is to be undone, or says why it cannot be.

import { machineNowMs } from '../../../../shared/clock.ts';
import { isRunFinished, type RunState } from '../../../../shared/model/run.ts';
import { UNDO_RUNBOOK } from '../../../../shared/model/runs/shown-run.ts';
import { UNDO_KEPT_MS, type UndoPart } from '../../../../shared/model/runs/undo.ts';
import { inBothLanguages, type Wording } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import { wordingOfRun } from '../../engine/steps.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const FIELD = { details: { field: 'run' } };

export function requireEndedRun({ journals, profile }: RunbookContext, runId: string): RunState {
  const state = journals?.run(runId);
  if (state?.run.profileId !== profile.id) throw appError('not_found', 'runs.undo-no-run', { runId }, FIELD);
  if (!isRunFinished(state.run.status)) throw appError('conflict', 'runs.undo-not-ended', { runId }, FIELD);
  return state;
}

/** An own runbook's words may be gone with its file. */
export function titleOfRun(context: RunbookContext, runId: string): Wording | string {
  const { run } = requireEndedRun(context, runId);
  return run.ownRunbook ? run.runbookId : wordingOfRun(context.runbook(run.runbookId), run.title);
}

export async function requireUndoParts(context: RunbookContext, runId: string): Promise<readonly UndoPart[]> {
  const { run, plan, undo: parts } = requireEndedRun(context, runId);
  if (parts === undefined) {
    const declared = run.ownRunbook ? undefined : context.runbook(run.runbookId).undo;
    const isDeclined = plan.parameters['losingCopy'] === 'discard-without-backup' && typeof declared === 'object';
    const why = isDeclined ? 'declined' : typeof declared === 'string' ? declared : 'nothing';
    const reason = inBothLanguages((language) => ({ en, ar })[language][`none.${why}`]);
    throw appError('bad_request', 'runs.no-undo', { runId, reason }, FIELD);
  }
  if (run.startedMs + UNDO_KEPT_MS < machineNowMs(context.clock))
    throw appError('bad_request', 'runs.undo-expired', { runId }, FIELD);
  // A second undo would bring back what clients have deleted since the first.
  // The clock of the console that undid it may be behind.
  const by = lastingUndoOf(runId, await context.journals!.since(UNDO_RUNBOOK, run.startedMs - UNDO_KEPT_MS));
  if (by) throw appError('conflict', 'runs.undone-already', { runId, by: by.run.id }, { ...FIELD, retryable: false });
  return parts;
}

function lastingUndoOf(runId: string, undos: readonly RunState[]): RunState | undefined {
  return undos.find(
    ({ run, plan, undo }) =>
      plan.parameters['run'] === runId &&
      ['done', 'incomplete'].includes(run.status) &&
      undo !== undefined &&
      !lastingUndoOf(run.id, undos),
  );
}
