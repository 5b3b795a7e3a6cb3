// The state of a connection's continuous backup.

import type { ErrorData } from '../errors.ts';

export type ContinuousBackupDatabase = 'mongo' | 'redis';

/** `standby`: another console saves, or none does. `base`: a full backup is being taken. `retrying`: see `error`. */
export type ContinuousBackupPhase = 'off' | 'standby' | 'starting' | 'base' | 'saving' | 'retrying';

/**
 * `console`: none runs continuous backup. `lease`: the console that did has fallen silent, and this one takes over. `servers`: they have
 * not sent their first writes yet.
 */
export type ContinuousBackupWait = 'console' | 'lease' | 'servers' | 'full-backup';

export interface ContinuousBackupDbStatus {
  readonly side: ContinuousBackupDatabase;
  /** What this console does. */
  readonly phase: ContinuousBackupPhase;
  /** What keeps it from saving, in whichever console. Null while it saves, or if `error` says why it does not. */
  readonly waitsFor: ContinuousBackupWait | null;
  /** The newest time that can be restored, as read from the stores. Null if there is none. */
  readonly savedUpToMs: number | null;
  /** How long ago that is. */
  readonly rpoMs: number | null;
  readonly error: ErrorData | null;
}

export interface ContinuousBackupStatus {
  readonly enabled: boolean;
  /** The store that the writes go to while the first one fails. Otherwise null. */
  readonly fallbackStore: string | null;
  /** One for each database of the connection that can be followed. */
  readonly sides: readonly ContinuousBackupDbStatus[];
  /** The others: a MongoDB without an oplog, or a Redis without PSYNC. */
  readonly leftOut: readonly ContinuousBackupDatabase[];
}

/** `exceeded`: until the next full backup. `unreachable`: however often full backups are taken. */
export type RtoState = 'unknown' | 'not-set' | 'met' | 'exceeded' | 'unreachable';

export interface RtoStatus {
  /** The RTO that a user has set. */
  readonly objectiveMs: number | null;
  /** How long a restore of all databases to the newest second would take. Null until restores of a comparable size were timed. */
  readonly estimateMs: number | null;
  /** The shortest RTO that full backups could keep at the recent rate of writes. */
  readonly leastMs: number | null;
  readonly state: RtoState;
}
