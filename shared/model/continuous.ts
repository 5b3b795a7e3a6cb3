// The state of a connection's continuous backup.

import type { ErrorData } from '../errors.ts';

export type ContinuousSide = 'mongo' | 'redis';

/** `standby`: another console saves, or none does. `base`: a full backup is being taken. `retrying`: see `error`. */
export type ContinuousPhase = 'off' | 'standby' | 'starting' | 'base' | 'saving' | 'retrying';

export interface SideStatus {
  readonly side: ContinuousSide;
  /** What this console does. */
  readonly phase: ContinuousPhase;
  /** The newest time that can be restored, as read from the stores. Null if there is none. */
  readonly savedUpToMs: number | null;
  /** How long ago that is. */
  readonly rpoMs: number | null;
  readonly error: ErrorData | null;
}

export interface ContinuousStatus {
  readonly enabled: boolean;
  /** One for each database of the connection that can be followed. */
  readonly sides: readonly SideStatus[];
  /** The others: a MongoDB without an oplog, or a Redis without PSYNC. */
  readonly leftOut: readonly ContinuousSide[];
}
