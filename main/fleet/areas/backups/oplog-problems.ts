// Says whether any moment of MongoDB could be brought back where slices of the oplog are saved for that: do they still come, do they
// lead back to a set, did they leave a gap. A profile whose oplog was never saved has promised nothing.

import { findMongoRestorePoint } from '../../../../shared/backups/coverage.ts';
import {
  compareClusterTimes,
  maxClusterTime,
  formatClusterTimeUtc,
  clusterTimeToMs,
} from '../../../../shared/backups/moment.ts';
import { FAILURE_CAUSES } from '../../../../shared/model/schedule.ts';
import { BACKUP_READINGS } from '../../../../shared/readings/totals.ts';
import type { OplogBackupStatus, SavedOplogSlice } from '../../../backup/status.ts';
import {
  problemFinding,
  floorToStepMs,
  type ProblemFinding,
  type ProblemRule,
  type ProblemRuleContext,
} from '../finding.ts';

const TAKE = { id: 'backup.take', parameters: {} };
const SAVE = { id: 'backup.oplog-slice', parameters: {} };
/** Rows of the fleet round the oplog's reach, and the servers' clocks are not this one. */
const CLOCK_TOLERANCE_MS = 2 * 60_000;
/** Slices are late after so many of the times that usually lie between them, but never before the least. */
const SLICES_LATE_AFTER = 3;
const SLICES_LATE_MIN_MS = 15 * 60_000;
/** A gap cannot be closed any more: it is told for a day, so that whoever looks once a day sees it. */
export const PITR_GAP_REPORT_WINDOW_MS = 24 * 3_600_000;

export const oplogBackupProblems: ProblemRule = (view) => {
  const { oplog } = view;
  if (oplog === null) return [];
  // What cannot be read cannot be told from what is gone.
  if (oplog.troubled.length > 0) return troubleProblems(view, oplog);
  const forks = forkProblems(oplog, view.nowMs);
  if (oplog.saved.length === 0) return forks;
  return [...forks, ...savingProblems(view, oplog), ...adriftProblems(oplog), ...gapProblems(oplog, view.nowMs)];
};

/** Where all of the store is in trouble, that is said of the store itself. */
function troubleProblems({ backups }: ProblemRuleContext, { troubled }: OplogBackupStatus): ProblemFinding[] {
  return troubled
    .filter(({ id }) => backups?.stores[id]?.trouble === null)
    .map(({ id, place, trouble, failure }) =>
      problemFinding('critical', 'backup.store', {
        subject: `${id}/oplog`,
        causes: failure && [FAILURE_CAUSES.store(id)],
        values: { place, trouble: trouble ?? '?' },
      }),
    );
}

/** Not saved any more: writes are lost to it for good once the server has forgotten them. */
function savingProblems(view: ProblemRuleContext, { saved, coverage }: OplogBackupStatus): ProblemFinding[] {
  const { state, nowMs, heartbeat } = view;
  const { mongo } = state;
  // Continuous backup has its own problem while it is on, and promises nothing once it is turned off.
  if (heartbeat && (heartbeat.on || saved.at(-1)!.finishedMs <= heartbeat.atMs + CLOCK_TOLERANCE_MS)) return [];
  const end = lastMoment(saved);
  const at = formatClusterTimeUtc(end);
  const windowMs = mongo?.primary ? mongo.oplogWindowMs : null;
  if (windowMs !== null && nowMs - clusterTimeToMs(end) > windowMs + CLOCK_TOLERANCE_MS) {
    const hasNewerSet = coverage.spans.some(({ to }) => compareClusterTimes(to, end) > 0);
    const [cause, runbook] = hasNewerSet ? (['save', SAVE] as const) : (['take', TAKE] as const);
    return [problemFinding('critical', 'backup.oplog-outrun', { cause, values: { at }, runbook })];
  }
  const everyMs = usualTimeBetween(saved);
  const limitMs = Math.min(
    BACKUP_READINGS.ageMs.limit.above,
    Math.max(SLICES_LATE_MIN_MS, SLICES_LATE_AFTER * everyMs),
  );
  const ageMs = nowMs - saved.at(-1)!.finishedMs;
  if (ageMs <= limitMs) return [];
  // Whole quarters of an hour: the sentence should not change at every tick.
  const values = { ageMs: floorToStepMs(ageMs, 900_000), at };
  return [problemFinding('attention', 'backup.oplog-late', { values, runbook: SAVE })];
}

/** Half of the times between the last slices are shorter. Of one slice alone nothing can be told. */
function usualTimeBetween(saved: readonly SavedOplogSlice[]): number {
  const last = saved.slice(-10);
  const times = last.slice(1).map(({ finishedMs }, index) => finishedMs - last[index]!.finishedMs);
  return times.toSorted((a, b) => a - b)[Math.floor(times.length / 2)] ?? Number.POSITIVE_INFINITY;
}

/** Slices come, and no set is there they could be replayed on. */
function adriftProblems({ saved, coverage: { spans } }: OplogBackupStatus): ProblemFinding[] {
  const end = lastMoment(saved);
  if (spans.some(({ to }) => compareClusterTimes(to, end) >= 0)) return [];
  const reached = spans.map(({ to }) => to);
  const cause = reached.length === 0 ? 'nothing' : 'reached';
  const values = {
    at: formatClusterTimeUtc(end),
    ...(reached.length > 0 && { reached: formatClusterTimeUtc(reached.reduce(maxClusterTime)) }),
  };
  return [problemFinding('critical', 'backup.oplog-adrift', { cause, values, runbook: TAKE })];
}

/** Between days that are covered again. Before the first slice there is no gap: nobody had begun. */
function gapProblems({ coverage: { gaps, forks = [] } }: OplogBackupStatus, nowMs: number): ProblemFinding[] {
  return gaps
    .filter(
      ({ to, reason }) =>
        reason !== 'not-saved' &&
        !forks.some(({ at }) => at === to) &&
        nowMs - clusterTimeToMs(to) < PITR_GAP_REPORT_WINDOW_MS,
    )
    .map(({ from, to, reason }) => {
      const values = { from: formatClusterTimeUtc(from), to: formatClusterTimeUtc(to) };
      return {
        ...problemFinding('attention', 'backup.oplog-gap', { subject: from, cause: reason, values }),
        isDismissible: true,
      };
    });
}

/** The branch that was left stays restorable. Somebody has to decide whether its writes are brought back. */
function forkProblems({ coverage }: OplogBackupStatus, nowMs: number): ProblemFinding[] {
  return (coverage.forks ?? [])
    .filter(({ at }) => nowMs - clusterTimeToMs(at) < PITR_GAP_REPORT_WINDOW_MS)
    .map(({ branch, parent, shared, lost }) => {
      const values = {
        parent,
        to: formatClusterTimeUtc(lost),
        ...(shared !== null && { from: formatClusterTimeUtc(shared) }),
      };
      // The end of that branch may have gone from the store since.
      const answer = findMongoRestorePoint(coverage, lost, { branch: parent });
      const until = answer.possible ? lost : answer.before;
      const runbook = until && { id: 'backup.restore', parameters: { what: 'mongo', until, branch: parent } };
      return problemFinding('attention', 'backup.fork', {
        subject: branch,
        cause: shared === null ? 'other' : 'back',
        values,
        ...(runbook && { runbook }),
      });
    });
}

function lastMoment(saved: readonly SavedOplogSlice[]): string {
  return saved.map(({ upTo }) => upTo).reduce(maxClusterTime);
}
