// What the console knows of the runs on workers.

import type { ErrorData } from '../../errors.ts';
import type { RunSummary } from '../run.ts';
import type { WorkerLocation } from './worker.ts';

/** A run as its worker last told it. */
export interface WorkerRun extends RunSummary {
  readonly on: WorkerLocation;
}

export type WorkerConnectionStatus =
  | { readonly status: 'connecting' | 'connected' }
  | { readonly status: 'failed'; readonly error: ErrorData };

export interface WorkersState {
  readonly runs: Readonly<Record<string, WorkerRun>>;
  /** By connection. Unless it is `connected`, a run that had not ended may be in any state by now. */
  readonly contacts: Readonly<Record<string, WorkerConnectionStatus>>;
}
export const WORKERS_TABLES = ['runs', 'contacts'] as const satisfies readonly (keyof WorkersState)[];
