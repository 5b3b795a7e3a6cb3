// What runs mean for the fleet: they are events on its board and lines in the console's log, and a finished backup run means the sets must be read again.

import type { RunbookInfo, RunsState, RunSummary } from '../../shared/model/run.ts';
import { HEALTH_BY_RUN_STATUS } from '../../shared/model/runs/run-health.ts';
import { RECENT_RUNS } from '../../shared/model/runs/history.ts';
import { isAwaitingColleague } from '../../shared/model/runs/shown-run.ts';
import { text } from '../../shared/text.ts';
import type { Log } from '../kit/log.ts';
import type { Session } from './session.ts';

export interface RunEventsOptions {
  /** Undefined while the profile is not connected. */
  readonly sessionOf: (profileId: string) => Session | undefined;
  readonly areaOf: (runbookId: string) => RunbookInfo['area'];
  readonly log: Log;
}

/**
 * Hears of every run whenever its summary changes; tells each status once. Runs that were over at the start are history, and dry
 * runs changed nothing.
 */
export function createRunEvents({ sessionOf, areaOf, log }: RunEventsOptions): (run: RunSummary) => void {
  const reported = new Map<string, RunSummary['status']>();

  return (run) => {
    const before = reported.get(run.id);
    reported.delete(run.id);
    reported.set(run.id, run.status);
    if (reported.size > RECENT_RUNS) reported.delete(reported.keys().next().value!);
    if (before === run.status || (before === undefined && run.endedMs !== null)) return;
    if (
      run.dryRun ||
      isAwaitingColleague(run) ||
      (run.status === 'running' && (before === 'waiting' || before === 'paused'))
    )
      return;
    const kind = run.status !== 'running' ? run.status : before === undefined ? 'started' : 'resumed';
    log.info(`run.${kind}`, { runId: run.id, runbookId: run.runbookId, profileId: run.profileId });
    const session = sessionOf(run.profileId);
    if (session === undefined) return;
    session.addEvent({
      area: areaOf(run.runbookId),
      health: run.status === 'running' ? 'healthy' : HEALTH_BY_RUN_STATUS[run.status],
      title: text(`event.run.${kind}`, { runbook: run.runbookId }),
      runId: run.id,
    });
    if (run.endedMs !== null) session.backupsChanged(); // runbooks of any area may have called backup.take
  };
}

/** True while a set of the profile is being written: what looks unfinished then is not left over. */
export function isBackupBeingWritten({ runs }: RunsState, profileId: string): boolean {
  const isWriting = ({ runbookId, status }: RunSummary): boolean =>
    (runbookId === 'backup.take' || runbookId === 'backup.copy') && status === 'running';
  return Object.values(runs).some((run) => run.profileId === profileId && isWriting(run));
}
