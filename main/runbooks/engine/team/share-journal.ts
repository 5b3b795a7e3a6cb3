// Passes the entries of a running run on to the team's history, and lets go of a run that was handed over.

import type { RunbookEngineOptions } from '../engine-options.ts';
import type { JournalEntry } from '../records/journal.ts';
import type { RunView } from '../records/run-list.ts';

/** A console that takes the run over must know of these, so the run waits a moment until the store has them. */
const DECISIVE: readonly JournalEntry['type'][] = ['intent', 'record', 'undo', 'answer', 'cleaning', 'left', 'end'];

/** `leave` ends the run's turn on this console, so that it can be resumed anywhere. */
export function shareJournal(
  { team }: RunbookEngineOptions,
  view: RunView,
  leave: () => void,
): (entry: JournalEntry) => Promise<void> {
  const { run, plan } = view.record().state;
  const hasOthers = (): boolean => team?.hasOtherConsoles(run.profileId) === true;
  /** Set from a hand-over on. The colleague's console may appear in the history only after it. */
  let stopListening: (() => void) | undefined;

  /** No file may answer a run, so the colleague needs the run itself. */
  function leaveIfWaiting(): void {
    if (['waiting', 'paused'].includes(view.record().state.run.status) && hasOthers()) leave();
  }

  team?.noteGrowth(run.profileId, run.id);
  return async ({ type }) => {
    team?.noteGrowth(run.profileId, run.id);
    if (type === 'handover') stopListening ??= team?.onChange(leaveIfWaiting);
    if (type === 'left' || type === 'end') stopListening?.();
    else if (stopListening) leaveIfWaiting();
    if (DECISIVE.includes(type) && (plan.effect !== 'read' || type === 'end') && hasOthers())
      await team!.sendAhead(run.profileId);
  };
}
