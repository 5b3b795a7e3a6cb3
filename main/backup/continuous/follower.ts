// What continuous backup asks of the code that follows one database's writes. The service around it decides which console follows, takes
// full backups, copies slices to further stores and tries again after an error.

import type { Clock } from '../../../shared/clock.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import type { RedisPitrGap, RedisHistoryFork } from '../../../shared/model/redis-coverage.ts';
import type { BackupCatalogue } from '../catalogue.ts';

/** A slice is closed this often, which leaves the rest of the promised 10 s for writing it. */
export const BACKUP_SLICE_INTERVAL_MS = 4000;

export interface FollowedStore {
  readonly id: string;
  /** It aborts when saving moves to another store. */
  readonly left: AbortSignal;
}

const NEVER_LEFT = new AbortController().signal;

export const followedStoreOf = ({ storeId, currentStore }: BackupFollowerContext<unknown>): FollowedStore =>
  currentStore?.() ?? { id: storeId, left: NEVER_LEFT };

export interface BackupFollowerContext<Access> {
  /** It only reads. */
  readonly access: Access;
  readonly profile: Profile;
  /** Full backups, slices and keys. */
  readonly backups: BackupCatalogue;
  /** The store that slices are written to at first. */
  readonly storeId: string;
  /** Absent if that never changes. */
  readonly currentStore?: () => FollowedStore;
  /** Up to when this or another console has said that it saved, in whichever store. */
  readonly reportedUpToMs?: number | null;
  readonly operator: string;
  readonly clock: Clock;
  readonly sliceEveryMs: number;
  /** Once it aborts, the follower saves what is pending and resolves. */
  readonly signal: AbortSignal;
  /** Every write that arrived before `atMs` is in the store. Also called while nothing is written. */
  onSaved(atMs: number): void;
  /** It cannot save, and goes on trying by itself. The next `onSaved` ends the trouble. */
  onTrouble?(error: unknown): void;
  /** A slice is saved with the first command of a Redis module. */
  onNewModule?(): void;
  /** The newest gap and forks in Redis' coverage, whenever that was read. */
  onGap?(gap: RedisPitrGap | undefined, forks: readonly RedisHistoryFork[]): void;
  /**
   * Takes a full backup of this database with `backup.take`, and resolves with its id. The follower may go on saving meanwhile. Rejects
   * if it fails, or if the last one was so recent that another would harm the servers.
   */
  takeBase(): Promise<string>;
}

/** Runs until `signal` aborts. What it throws is shown as the problem, and it is started again after a pause: it resumes from the store. */
export type ContinuousBackupFollower<Access> = (following: BackupFollowerContext<Access>) => Promise<void>;
