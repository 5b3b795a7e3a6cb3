// Which times of Redis can be restored: what full backups and slices of the replication stream make possible together. Every time is in
// milliseconds by the clock of the console that saved it. An offset counts the bytes of a stream, as `master_repl_offset` does.

import type { SlotRange } from '../slots.ts';
import type { WriteActivity } from '../timeline/activity.ts';

export interface ReplicationPosition {
  readonly replicationId: string;
  readonly offset: number;
}

export interface TimePeriod {
  readonly fromMs: number;
  readonly toMs: number;
}

/** `outrun`: the backlog no longer held the next write. `restarted`: it went back, or is another one. `new-shard`: it had keys. */
export const REPL_STREAM_BREAK_REASONS = ['outrun', 'restarted', 'new-shard'] as const;
export type ReplStreamBreakReason = (typeof REPL_STREAM_BREAK_REASONS)[number];

/** A line of history that began because a primary did not continue the saved stream. An ordinary failover begins none. */
export interface RedisHistoryBranch {
  readonly name: string;
  readonly parent: string;
  /** When that was noticed. No earlier backup belongs to the branch, whatever its offsets. */
  readonly atMs: number;
  /** The primary still had the writes up to then. Null if it does not say where it left the stream. */
  readonly sharedMs: number | null;
}

/** A stretch of one shard's stream. With it, every write that was acknowledged before `toMs` is saved. */
export interface ReplStreamSegment extends TimePeriod {
  readonly replicationId: string;
  /** Where this history branched off from an earlier one at a failover. What that one holds beyond the offset was rolled back. */
  readonly fork: ReplicationPosition | null;
  /** It holds the bytes after offset `from` and up to `to`, and may end inside a command. */
  readonly from: number;
  readonly to: number;
  /** The end of the last whole command. */
  readonly resumeAt: number;
  /** Null if it holds no bytes. */
  readonly file: string | null;
  /** The time noted for a write is at most this much later than the write, except within `blind`. */
  readonly lagMs: number;
  /** Longer periods in which the primary could not be asked. Their writes are saved, but noted as late as the period's end. */
  readonly blind: readonly TimePeriod[];
  /** The shard's slots from each time on, as they were seen. At least one. */
  readonly slots: readonly { readonly fromMs: number; readonly ranges: readonly SlotRange[] }[];
  /** At this offset the shard had neither slots nor keys, so a replay can begin there without a full backup. */
  readonly emptyAt: number | null;
  /** The first and last command of atomic slot migrations, by where they end. No replay goes past one. Absent: there was none. */
  readonly migrations?: readonly { readonly atMs: number; readonly offset: number }[] | undefined;
  /** For each name of a command that a replay refuses: when the first arrived, and where the last ends. Absent: there was none. */
  readonly unreplayable?: readonly { readonly atMs: number; readonly offset: number }[] | undefined;
  /** When a SWAPDB arrived, after which no earlier write can be reverted. Absent: there was none, or an earlier release saved it. */
  readonly swapMs?: number | undefined;
  /** The modules whose commands are in it. */
  readonly modules?: readonly string[] | undefined;
  /** When TS.INCRBY or TS.DECRBY arrived, which may lack the time of their sample. */
  readonly increments?: TimePeriod | undefined;
  /** How many keys the primary had at `toMs`, by its own count. Absent: it was not asked, or an earlier release saved it. */
  readonly keys?: number | undefined;
  /** Why it does not continue an earlier piece. */
  readonly gap: ReplStreamBreakReason | null;
  /** The shard gave up its slots and left. */
  readonly isLast: boolean;
  /** Absent on the first branch. */
  readonly branch?: RedisHistoryBranch | undefined;
  /** A hash of the connection's addresses, and the primary's `run_id` and release, such as `Valkey 9.1.2`. Absent before format 5. */
  readonly source?: { readonly deployment: string; readonly runId: string; readonly release: string } | undefined;
}

/** What a slice says of itself to anybody, without any key. */
export interface ReplStreamSliceHeader {
  readonly version: string;
  /** Up to then every shard is saved, and there was no shard that is not followed. */
  readonly upToMs: number;
  readonly pieces: readonly ReplStreamSegment[];
  readonly activity: WriteActivity;
}

export interface ReplStreamSlice extends ReplStreamSliceHeader {
  readonly id: string;
  readonly sizeBytes: number;
}

/** Where the RDBs of a full backup lie in their streams, in the order of the manifest's shards. All were begun by `atMs`. */
export interface RdbReplicationPositions {
  readonly atMs: number;
  readonly shards: readonly ReplicationPosition[];
}

export interface RedisBaseBackup extends RdbReplicationPositions {
  readonly id: string;
}

/** A piece without what a failover rolled back: its file may hold bytes beyond `to`. */
export interface SavedReplStreamSegment extends ReplStreamSegment {
  readonly sliceId: string;
}

/** How one shard is brought forward. */
export interface ShardReplayPlan {
  /** Its place in `manifest.redis.shards` of the full backup. Null for a shard that begins empty, in database 0. */
  readonly baseShard: number | null;
  /** The replay begins after this offset. */
  readonly offset: number;
  /** In order, without a gap, as far as the stream is saved. They may overlap. */
  readonly pieces: readonly SavedReplStreamSegment[];
}

/** What can be reached from one full backup: the times from `base.atMs` to `toMs`, except long blind periods. */
export interface RedisRestorableRange {
  readonly branch: string;
  readonly base: RedisBaseBackup;
  readonly toMs: number;
  readonly shards: readonly ShardReplayPlan[];
}

export const REDIS_PITR_GAP_REASONS = [
  ...REPL_STREAM_BREAK_REASONS,
  'late',
  'migration',
  'unreplayable',
  'not-saved',
  'missing',
] as const;

/**
 * `late`: the writes are saved, but not when they were made. `migration`: slots were moved atomically. `missing`: a slice is not found.
 * `unreplayable`: the stream has a command that no restore replays. `not-saved`: nothing explains it.
 */
export interface RedisPitrGap extends TimePeriod {
  readonly reason: (typeof REDIS_PITR_GAP_REASONS)[number];
  /** Only with `late`: the stream of a shard went on from a new primary within it. */
  readonly hasFailover?: boolean | undefined;
}

/** `lostMs`: the last time of the parent that can be restored. */
export interface RedisHistoryFork extends RedisHistoryBranch {
  readonly lostMs: number;
}

export interface RedisPitrCoverage {
  /** Every time within one can be restored. Oldest first. They name their branch if there are several. */
  readonly spans: readonly (TimePeriod & { readonly branch?: string })[];
  /** Oldest first, for as long as the parent is kept. */
  readonly forks: readonly RedisHistoryFork[];
  /** Between the spans. */
  readonly gaps: readonly RedisPitrGap[];
  /** Of the full backups that join the stream, oldest first. */
  readonly reaches: readonly RedisRestorableRange[];
}

/** How one time would be restored. */
export interface RedisRestorePoint {
  readonly atMs: number;
  readonly setId: string;
  /** The result holds no write sent after `atMs`, and every write acknowledged more than this long before it. */
  readonly exactMs: number;
  /** `ranges`: its slots at that time, as last seen. `bytes`: at most this much of its stream is replayed. */
  readonly shards: readonly (ShardReplayPlan & { readonly ranges: readonly SlotRange[]; readonly bytes: number })[];
}

export type RedisRestorePointResult =
  | { readonly possible: true; readonly point: RedisRestorePoint }
  /** The nearest times that can be restored. `branches`: several were live then, and one has to be chosen. */
  | {
      readonly possible: false;
      readonly beforeMs: number | null;
      readonly afterMs: number | null;
      readonly branches?: readonly string[];
    };
