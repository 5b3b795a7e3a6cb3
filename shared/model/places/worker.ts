// Where a connection's backups can run, other than in the console.

import type { Profile } from '../profile.ts';

export const WORKER_PLACES = ['jump-host', 'kubernetes'] as const;
export type WorkerPlace = (typeof WORKER_PLACES)[number];

/** A connection has at most one. */
export function workerPlaceOf({ ssh, kubernetes }: Pick<Profile, 'ssh' | 'kubernetes'>): WorkerPlace | null {
  return kubernetes ? 'kubernetes' : ssh ? 'jump-host' : null;
}

export const runsOnWorker = (runbookId: string): boolean => runbookId.startsWith('backup.');
