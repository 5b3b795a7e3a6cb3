// Both databases on one axis of time: what can be restored, how much was written, and what destroyed data.

import type { BackedUpUsers } from '../backups/users/backed-up-users.ts';
import type { DestructiveWriteMark, DestructiveWriteKind } from '../timeline/activity.ts';
import type { OplogCoverageGap } from './coverage.ts';
import type { TimePeriod, RedisPitrGap } from './redis-coverage.ts';

export type TimelineDatabaseKind = 'mongo' | 'redis';

export type { TimePeriod };

export interface TimelineCoverageGap extends TimePeriod {
  /** For Redis, `backlog` and `stream-missing` stand for `outrun` and `missing`, whose words are about the oplog. */
  readonly reason: OplogCoverageGap['reason'] | RedisPitrGap['reason'] | 'backlog' | 'stream-missing';
}

export interface RestorableTimeSpan extends TimePeriod {
  /** Only where history has several. */
  readonly branch?: string;
}

export interface ReplayProofSpan extends TimePeriod {
  readonly outcome: 'proven' | 'failed';
}

export interface TimelineLane {
  readonly database: TimelineDatabaseKind;
  /** What can be restored, oldest first. A backup without slices is a period of no length. */
  readonly spans: readonly RestorableTimeSpan[];
  /** The writes that the servers lost by going back, which exist only in the store. Absent: there are none. */
  readonly abandoned?: readonly Required<RestorableTimeSpan>[];
  readonly gaps: readonly TimelineCoverageGap[];
  /** A restore to these times replays TS.INCRBY or TS.DECRBY, whose samples may get other timestamps. Absent: there are none. */
  readonly inexact?: readonly TimePeriod[];
  /** Periods between two full backups whose writes were replayed and compared. The rest is only saved. */
  readonly proofs?: readonly ReplayProofSpan[];
  readonly backups: readonly { readonly id: string; readonly atMs: number }[];
  /** Per second, in equal columns of the timeline. The deletes are among the writes. */
  readonly writes: readonly number[];
  readonly deletes: readonly number[];
  /** The columns in which a mark begins that is not listed. */
  readonly marked: readonly number[];
}

export type TimelineCoverage = Pick<TimelineLane, 'database' | 'spans' | 'gaps' | 'abandoned' | 'inexact' | 'proofs'>;

/** What a store holds of one connection, which this console need not know. */
export interface BackedUpDeployment {
  /** What `from` of a restore takes. */
  readonly id: string;
  /** A few of its servers. Encrypted backups name none. */
  readonly servers: readonly string[];
  readonly backups: number;
  readonly newest: {
    readonly id: string;
    readonly finishedMs: number;
    readonly isEncrypted: boolean;
    readonly keyId: string | null;
    /** Its key or passphrase is not at hand. */
    readonly isLocked: boolean;
  };
  readonly lanes: readonly TimelineCoverage[];
  /** That of the first choice. Null if nothing of it can be restored into this connection. */
  readonly restore: OfferedParameters | null;
  /** The first is the last saved state of each database, unless that was emptied. */
  readonly choices: readonly RecoveryChoice[];
  /** What the first choice does not bring back. */
  readonly leavesOut: readonly RecoveryOmission[];
  /** The users that go with the first choice. A locked backup names none. */
  readonly users: readonly BackedUpUsers[];
}

/** About how much a state of one database holds. */
export interface RecoveryContents {
  readonly database: TimelineDatabaseKind;
  /** Documents or keys. */
  readonly count: number;
  /** Writes after the full backup whose effect `count` does not include. */
  readonly laterWrites: number;
}

export interface RecoveredState extends RecoveryContents {
  readonly atMs: number;
  /** The event that the restore stops just before. Null for every other kind of state. */
  readonly before: DataLossEvent | null;
  readonly isLast: boolean;
  /** It is the last saved state before a gap, or before the servers went back. */
  readonly isBeforeGap: boolean;
  /** It is the last saved state, and has less than half of what an earlier one had. */
  readonly isEmptied: boolean;
  /** The number of collections that its full backup excludes. Absent: none. */
  readonly excluded?: number;
}

export interface RecoveryChoice {
  /** For `backup.restore`. */
  readonly restore: OfferedParameters;
  /** One for each database that it restores. */
  readonly states: readonly RecoveredState[];
}

export const RECOVERY_OMISSION_KINDS = [
  'shrunk',
  'accounts',
  'unreadable',
  'excluded',
  'redis-settings',
  'mongo',
  'redis',
  'no-mongo',
  'no-redis',
] as const;

/** `mongo`, `redis`: the first choice lacks that database. `no-mongo`, `no-redis`: so does the connection. */
export interface RecoveryOmission {
  readonly kind: (typeof RECOVERY_OMISSION_KINDS)[number];
  /** Users and roles, or collections that could not be read or were excluded. Otherwise 0. */
  readonly count: number;
}

/**
 * What a burst of Redis commands did to one key, or to the fields that it named.
 * - `created`: nothing was there before.
 * - `unchanged`: the value is the same, and expires no earlier.
 * - `refreshed`: an expiring value was replaced by another expiring value, as in a cache.
 * - `job`: it changed while a queue took or removed its job.
 * - `unclear`: an expiring value was deleted early, or the old value could not be read.
 * - `lost`: any other value was deleted, replaced or made to expire.
 */
export type WriteOutcome = 'created' | 'unchanged' | 'refreshed' | 'job' | 'unclear' | 'lost';

export interface BurstSample {
  readonly found: Readonly<Record<WriteOutcome, number>>;
  /** Each sampled key stands for this many. */
  readonly scale: number;
  /** How many such writes the applications usually send in the time of the burst. */
  readonly usualCount: number;
}

export interface DataLossEvent extends DestructiveWriteMark {
  readonly kind: Exclude<DestructiveWriteKind, 'slot-move'>;
  readonly database: TimelineDatabaseKind;
  /** `shop.orders` or `shop.*`. Absent where the slice was not read, for example without its key. */
  readonly collections?: readonly string[];
  /** Of a bulk change, under the same condition: the fields that it wrote, and for Redis the patterns of its keys. */
  readonly fields?: readonly string[];
  readonly families?: readonly string[];
  /** Of a bulk change: the id of its largest group of writes. It tells the event from another at the same time. */
  readonly group?: string;
  /** What a sample of a bulk change's keys held before it. Absent where they were not looked up. In MongoDB, only new documents make one. */
  readonly sample?: BurstSample;
  /** The store is still being read for its names or its sample. */
  readonly isBeingRead?: boolean;
  /** How many groups of writes around it may belong to it or not. */
  readonly unsure?: number;
  /** The first of those writes, if it came before the event. A restore to just before the event keeps it. */
  readonly earlierMs?: number;
  /** Its writes were still coming where the saved log ends. */
  readonly mayGoOn?: boolean;
  /** The id of the run that has reverted it. */
  readonly revertedBy?: string;
  /** The id of the run that has undone its revert. A new revert would leave that run's writes, so its undo is offered first. */
  readonly undoneBy?: string;
  /** The id of the run of `backup.revert` that made these writes. */
  readonly revertRun?: string;
  /** The run of Marsad that made these writes. */
  readonly run?: Readonly<Record<'runId' | 'runbookId' | 'operator', string>>;
  /** Of a flush: how many shards Redis had. */
  readonly shards?: number;
  /** Only where history has several. */
  readonly branch?: string;
}

/** An operation that is writing to a collection now. */
export type RunningWrite = Readonly<Record<'opid' | 'kind' | 'namespace' | 'client', string> & { runningMs: number }>;

/** Parameters of a runbook that the planner has accepted. */
export type OfferedParameters = Readonly<Record<string, string>>;

/** The ways back from one event, or from several at once. Null where the planner refuses. */
export interface EventOffers {
  /** For `backup.restore`, to just before. */
  readonly restore: OfferedParameters | null;
  /** For `backup.revert`. */
  readonly revert: OfferedParameters | null;
  /** Whether one of their collections had a TTL index, as far as the backup and the oplog were read. */
  readonly hasTtlIndex?: boolean;
}

export interface TimelineMark extends DataLossEvent, EventOffers {
  /** It has a `restore`. */
  readonly isRestorable: boolean;
  /** The id of another console's run that has restored its data since. Its offers are then not shown. */
  readonly restoredBy?: string;
  /** Those of the runs that it names which another console has. */
  readonly otherConsoles?: readonly Readonly<Record<'runId' | 'operator' | 'machine', string>>[];
}

export interface BackupTimeline extends TimePeriod {
  /** Spans and gaps are all there are; backups, rates and marks are those of the period. */
  readonly lanes: readonly TimelineLane[];
  /** Newest first. */
  readonly marks: readonly TimelineMark[];
  /** Marks of the period that are not listed. Bursts of deletes are left out first. */
  readonly moreMarks: number;
}

/** What a restore would do to the keys or documents that are there now. */
export interface RestoreChangeCounts {
  readonly created: number;
  readonly changed: number;
  /** Those that did not exist then. */
  readonly removed: number;
  readonly same: number;
}

export interface CollectionChangeCounts extends RestoreChangeCounts {
  readonly collection: string;
}

export interface PreviewedValue {
  /** A Redis type, or `document`. */
  readonly type: string;
  readonly text: string;
  /** Only its beginning is shown. */
  readonly isCut: boolean;
  /** Of a key at the chosen time: its TTL has run out since, so only `redisTimes=shift` restores it. */
  readonly hasExpired?: boolean;
}

export interface PointInTimePreviewResult {
  /** Of one key or document. Null where it does not exist. */
  readonly value?: { readonly past: PreviewedValue | null; readonly now: PreviewedValue | null };
  readonly changes?: RestoreChangeCounts;
  /** Redis: keys of that time whose TTL has run out since. They are not restored. */
  readonly expired?: number;
  readonly collections?: readonly CollectionChangeCounts[];
}

export interface BackupPreviewState<Result = PointInTimePreviewResult> {
  readonly stage: 'waiting' | 'starting' | 'replaying' | 'comparing' | 'done';
  /** Of the stage, from 0 to 1, where that is known. */
  readonly share: number | null;
  readonly result: Result | null;
}
