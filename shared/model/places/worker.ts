// Where a connection's backups and refreshes can run, other than in the console.

import type { Profile } from '../profile.ts';

export const WORKER_LOCATIONS = ['jump-host', 'kubernetes'] as const;
export type WorkerLocation = (typeof WORKER_LOCATIONS)[number];

/** A connection has at most one. */
export function workerLocationOf({ ssh, kubernetes }: Pick<Profile, 'ssh' | 'kubernetes'>): WorkerLocation | null {
  return kubernetes ? 'kubernetes' : ssh ? 'jump-host' : null;
}

export const MASKED_REFRESH = 'staging.refresh';

/** On a worker, such a runbook needs a bucket. */
export const isBackupRunbook = (runbookId: string): boolean => runbookId.startsWith('backup.');

/** These work on the journal of another run, so they run where that one ran. */
export const isAboutRun = (runbookId: string): boolean => runbookId.startsWith('runs.');

/** Only the command line sends these to a worker, because the screens show the moves of this machine. */
export const isMoveRunbook = (runbookId: string): boolean => runbookId.startsWith('move.');

export const canRunOnWorker = (runbookId: string): boolean =>
  isBackupRunbook(runbookId) || runbookId === MASKED_REFRESH || isAboutRun(runbookId);
