// Adds to the events of the timeline what other consoles have done about them. Their runs are no authority, so no offer is taken away.

import type { RunSummary } from '../../../shared/model/run.ts';
import type { BackupTimeline, TimelineMark } from '../../../shared/model/timeline.ts';
import { lastRestoreSince } from '../../../shared/timeline/restored-since.ts';
import type { RunbookEngine } from '../../runbooks/engine/runbook-engine.ts';

type Runs = Pick<RunbookEngine, 'history' | 'summaryOf' | 'run'>;

const RESTORING_RUNBOOKS = ['backup.restore', 'backup.cut-over', 'backup.cut-back', 'runs.undo'];
const MOST_RESTORES = 200;

export async function withWorkOfOtherConsoles(
  timeline: BackupTimeline,
  profileId: string,
  runs: Runs,
): Promise<BackupTimeline> {
  if (timeline.marks.length === 0) return timeline;
  const restores = await runs.history({ profileId, runbookIds: RESTORING_RUNBOOKS, limit: MOST_RESTORES });
  const done = restores.filter(({ status, dryRun }) => status === 'done' && !dryRun);
  const marks = timeline.marks.map((mark): TimelineMark => {
    const restore = mark.revertRun || mark.revertedBy ? undefined : restoreOf(mark, timeline.marks, done, runs);
    const restoredBy = restore?.console && restore.id;
    const named = new Set([mark.run?.runId, mark.revertRun, mark.revertedBy, mark.undoneBy, restoredBy]);
    const otherConsoles = [...named].flatMap((runId) => {
      const run = runId === undefined ? undefined : runs.summaryOf(runId);
      return run?.console ? { runId: run.id, operator: run.operator, machine: run.console.machine } : [];
    });
    return { ...mark, ...(restoredBy && { restoredBy }), ...(otherConsoles.length > 0 && { otherConsoles }) };
  });
  return { ...timeline, marks };
}

const namesOf = ({ collections, families }: TimelineMark): readonly string[] | undefined => collections ?? families;

/** The run that has restored all of the event's data, or has made the restore that is offered for it. `done`: newest first. */
function restoreOf(mark: TimelineMark, all: readonly TimelineMark[], done: readonly RunSummary[], runs: Runs) {
  const parts = namesOf(mark)?.map((name) => ({ ...mark, collections: [name], families: [name] })) ?? [mark];
  const last = parts.map((part) => lastRestoreSince(done, part));
  if (last.some((run) => run && !run.restored)) return undefined;
  // A restore after two losses of the same data is taken for that of the later one.
  const isLostAgain = ({ endedMs }: RunSummary): boolean =>
    all.some(
      (later) =>
        later.database === mark.database &&
        !later.run &&
        String(namesOf(later)) === String(namesOf(mark)) &&
        mark.atMs < later.atMs &&
        later.atMs < endedMs!,
    );
  if (last[0] && last.every(Boolean) && !isLostAgain(last[0])) return last[0];
  // A restore side by side replaces no data, so only its parameters tell what it was for.
  const offer = Object.entries(mark.restore ?? {}).filter(([name]) => name !== 'mode');
  return done.find(
    ({ id, console, endedMs }) =>
      console &&
      offer.length > 0 &&
      endedMs! >= mark.atMs &&
      offer.every(([name, value]) => runs.run(id).get().state.plan.parameters[name] === value),
  );
}
