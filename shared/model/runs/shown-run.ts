// What screens and commands show of a run besides its stored state.

import type { RunState, RunStatus, RunSummary, SuggestedRunbook } from '../run.ts';

/** The status that every screen and list shows to people. */
export function shownRunStatus({ status, awaitsAnswer }: RunSummary): RunStatus {
  return status === 'interrupted' && awaitsAnswer ? 'waiting' : status;
}

/** Tells what is offered after a run. A dry run has changed nothing that another could go on from. */
export function followUpRunbooks({ run, plan, conclusion }: RunState): readonly SuggestedRunbook[] {
  const planned = run.status === 'done' && !run.dryRun ? plan.next : [];
  return [...(conclusion?.next ?? []), ...(planned ?? [])];
}
