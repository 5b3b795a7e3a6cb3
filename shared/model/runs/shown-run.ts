// What screens and commands show of a run besides its stored state.

import { isRunFinished, type RunState, type RunStatus, type RunSummary, type SuggestedRunbook } from '../run.ts';

export type ShownRunStatus = RunStatus | 'unchanged';

/** The status that every screen and list shows to people. */
export function shownRunStatus({ status, awaitsAnswer, changedNothing }: RunSummary): ShownRunStatus {
  if (status === 'done' && changedNothing) return 'unchanged';
  return status === 'interrupted' && awaitsAnswer ? 'waiting' : status;
}

/** The person on whose console the run is. After a hand-over, that is not yet its operator. */
export const holderOfRun = ({ handedOverBy, operator }: Pick<RunSummary, 'handedOverBy' | 'operator'>): string =>
  handedOverBy ?? operator;

/** Its console has let go of it after a hand-over. That is no interruption to people. */
export const isAwaitingColleague = ({ status, awaitsAnswer, handedOverBy }: RunSummary): boolean =>
  status === 'interrupted' && awaitsAnswer === true && handedOverBy !== undefined;

/** A run's outputs whose names begin so are the ids of rescue backups of single keys. */
export const RESCUED_KEYS_OUTPUT = 'rescuedKeys';

/** Tells what is offered after a run. A dry run has changed nothing that another could go on from. */
export function followUpRunbooks({ run, plan, conclusion, outputs }: RunState): readonly SuggestedRunbook[] {
  const planned = run.status === 'done' && !run.dryRun ? plan.next : [];
  const restores = Object.entries(outputs)
    .filter(([name]) => name.startsWith(RESCUED_KEYS_OUTPUT))
    .map(([, set]) => ({
      label: { key: 'offer.restoreKeys' },
      runbookId: 'backup.restore',
      parameters: { set, what: 'redis', redisConflict: 'replace' },
    }));
  return [...(conclusion?.next ?? []), ...(planned ?? []), ...restores];
}

export const UNDO_RUNBOOK = 'runs.undo';
export const DISCARD_UNDO_RUNBOOK = 'runs.discard-undo';

/** An interrupted run is ended first, because its clean-up may change the same data. */
export const canUndoRun = ({ run, undo }: RunState): boolean => undo !== undefined && isRunFinished(run.status);

/** True for an undo that has left keys or documents as they are. Its undo log lists them with their old values. */
export const hasUndoConflicts = ({ run, missing }: RunState): boolean =>
  run.runbookId === UNDO_RUNBOOK && Object.keys(missing).some((name) => /\.(?:changed|refused)$/.test(name));
