// A backup set as the console lists it. The manifest (the truth on disk) is in main/backup; this is what screens need of it.

import type { ErrorCode } from '../errors.ts';
import type {
  BackupInconsistency,
  BackupOmission,
  BackupSizeStats,
  BackupShrink,
  DatabaseKind,
} from '../backups/annotations.ts';
import type { ClusterTime } from '../backups/moment.ts';
import type { Wording } from '../text.ts';
import type { SlotRange } from '../slots.ts';
import type { BackupLineage, OplogSliceHeader } from './coverage.ts';
import type { BackupStoreConfig } from './profile.ts';
import type { RdbReplicationPositions, ReplStreamSliceHeader } from './redis-coverage.ts';
import type { BackupOwnership, DeploymentIdentity } from './deployment.ts';

/** Two times by the clock of the machine that took the set. */
export interface TimeSpan {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Why a file is not as it was written. `said`: the reason in both languages; older consoles wrote it in English only. */
export interface BackupFileFault {
  readonly file: string;
  readonly reason: string;
  readonly said?: Wording | undefined;
}

export interface BackupSet {
  /** `2026-11-20T02-00-00Z-k3f9`: sortable, a valid folder name everywhere. */
  readonly id: string;
  /** The store it is read from: of several that hold it, the first one on this machine. */
  readonly store: string;
  /** Every store that holds it, this one first. */
  readonly copies: readonly BackupCopyStatus[];
  /** The connection that took it, as `from=` names it. Where several deployments share that name, the others' have `@` and an id after it. */
  readonly profileId: string;
  /** Absent before format 6. */
  readonly deployment?: DeploymentIdentity | undefined;
  /** The id under which the catalogue groups the backups of one deployment, whatever their format. */
  readonly owner: string;
  readonly ownership: BackupOwnership;
  /** The id of the connection that lists it, if a connection with another id took it of the same servers. Only that one's retention deletes it. */
  readonly sharedWith?: string | undefined;
  /** A few of the servers that it was taken of, as `host:port`. Absent in an encrypted set. */
  readonly sources?: readonly string[] | undefined;
  readonly startedMs: number;
  readonly finishedMs: number;
  /**
   * All that is inside is of moments between these two: nothing acknowledged before is missing, nothing begun after is in it, and
   * no two parts are further apart. Null: not known (older sets).
   */
  readonly checkpoint: TimeSpan | null;
  readonly sizeBytes: number;
  /** Then names (of databases, of the replica set) are not known without the key. */
  readonly isEncrypted: boolean;
  /** The backup key that opens it; null where it is a passphrase, or nothing is encrypted. */
  readonly keyId: string | null;
  /** What is inside; null where the set does not hold that kind. */
  readonly mongo: {
    readonly version: string;
    readonly replicaSet: string;
    readonly databases: readonly string[];
    readonly collections: number;
    readonly documents: number;
    readonly indexes: number;
    /** All of it is as it was then, capped collections aside. Null: each collection by itself. */
    readonly momentMs: number | null;
    /** The same as the server's cluster time. Not told by encrypted sets of older versions. */
    readonly moment?: ClusterTime | null;
    /** No majority of the replica set could confirm it: when the set elects anew, it may take back some of what is in here. */
    readonly unconfirmed?: true | undefined;
    /** Collections and databases that could not be read: so many are not in here. Absent: none. */
    readonly missing?: number | undefined;
    /** The collections that it was told to leave out. `leftOut` has their names. Absent: none. */
    readonly excluded?: BackupExclusion | undefined;
    /** Users and roles. */
    readonly accounts: number;
  } | null;
  readonly redis: {
    readonly version: string;
    readonly shards: number;
    readonly keys: number;
    readonly slotsCovered: number;
  } | null;
  /** Of MongoDB. Absent before format 5, and where the oplog cannot be read. */
  readonly lineage?: BackupLineage;
  /** Of a slice of the oplog, which holds neither. Slices are not among the sets. */
  readonly oplog?: OplogSliceHeader;
  /** Of a slice of Redis' replication stream. */
  readonly stream?: ReplStreamSliceHeader;
  /** Absent unless every shard of Redis was copied as a replica gets it, and in encrypted sets of older versions. */
  readonly positions?: RdbReplicationPositions;
  /** Why it is not of one point in time: at most one reason for each side. Absent: it is consistent. */
  readonly inconsistent?: readonly BackupInconsistency[] | undefined;
  /** Absent in encrypted sets of older versions, as is `sizes`. */
  readonly leftOut?: readonly BackupOmission[] | undefined;
  readonly sizes?: BackupSizeStats | undefined;
  /** It was made of files that somebody brought, not read from the servers of its profile. */
  readonly isAdopted?: true | undefined;
  /** Where it is empty or much smaller than earlier sets. The catalogue works this out from all sets; it is not stored. */
  readonly shrinks?: readonly BackupShrink[];
  /** From whichever copy has one. */
  readonly accepted?: BackupSizeAcceptance | undefined;
  /** The stores that it was meant for, and that have not been given their copy. Absent: none. */
  readonly awaitedBy?: readonly string[] | undefined;
  /** Earlier backups that retention deleted before another store got them. Absent: none. */
  readonly holes?: readonly StoreHole[] | undefined;
  /** Last verification of this very content. Null: never verified. */
  readonly verified: {
    readonly atMs: number;
    readonly ok: boolean;
    /** What verified it: runbook id and operator name. */
    readonly by: string;
    /** Files that failed, with the reason; empty when ok. */
    readonly faults: readonly BackupFileFault[];
  } | null;
  /** Last restore that was compared and found equal. */
  readonly proven: { readonly atMs: number; readonly by: string; readonly tookMs: number } | null;
  /** Whether the saved writes lead from the backup before it to exactly this one. Absent: nobody has tried. */
  readonly replayed?: Readonly<Partial<Record<DatabaseKind, ReplayVerdict | undefined>>> | undefined;
  /** Last restore drill that came to a verdict. */
  readonly drill: RestoreDrillVerdict | null;
}

export interface BackupExclusion {
  readonly collections: number;
  /** One for each pattern, sorted. */
  readonly digests: readonly string[];
  /** This machine's policy leaves out the same. The catalogue works this out; it is not stored. */
  readonly isByPolicy?: true;
}

export interface StoreHole {
  readonly store: string;
  /** The ids of the backups that it never got. */
  readonly sets: readonly string[];
}

/** Of the writes between two full backups. It bears no name of anything in them: the run has those. */
export interface ReplayVerdict {
  /** `unproven`: this machine could not replay them, for `reason`. */
  readonly outcome: 'proven' | 'failed' | 'unproven';
  readonly reason?: Wording | undefined;
  /** The earlier backup, and the times of the two. */
  readonly from: string;
  readonly fromMs: number;
  readonly toMs: number;
  readonly atMs: number;
  readonly runId: string;
}

/** Somebody said that a set is rightly as small as it is. Later sets are compared with it, and no longer with those before it. */
export interface BackupSizeAcceptance {
  readonly atMs: number;
  /** Operator. */
  readonly by: string;
  readonly runId: string;
  readonly sides: readonly DatabaseKind[];
}

/** What a restore drill found: the set restored into servers of its own, and compared. Bears no name of anything in the set. */
export interface RestoreDrillVerdict {
  readonly startedMs: number;
  readonly endedMs: number;
  readonly ok: boolean;
  /** Operator. */
  readonly by: string;
  readonly runId: string;
  /** From the beginning until everything was there to be compared: how long a restore takes. */
  readonly restoredMs: number;
  readonly compared: {
    readonly collections: number;
    readonly documents: number;
    readonly indexes: number;
    readonly accounts: number;
    readonly families: number;
    readonly keys: number;
  };
  /** Collections and key families that were not as in the set. */
  readonly differences: number;
  /** The name of the connection whose servers were used. Such a drill neither restores nor compares users and roles. */
  readonly into?: string | undefined;
}

/** A collection of a set, as somebody chooses it. */
export interface CollectionInBackup {
  readonly database: string;
  readonly name: string;
  readonly documents: number;
  /** Uncompressed. */
  readonly sizeBytes: number;
}

/** What a node of Redis was set to when its shard was copied. */
export interface RedisSettingsInBackup {
  readonly set: string;
  readonly atMs: number;
  /** The deployment that the backup was taken of. It is absent for this connection's own. */
  readonly from?: string;
  /** The users that differ on the servers now. It is null if the nodes that were copied cannot be asked. */
  readonly changedUsers: readonly string[] | null;
  /** `host:port` */
  readonly node: string;
  readonly ranges: readonly SlotRange[];
  /** Null: the set was taken before settings were kept. */
  readonly settings: {
    /** One line of ACL LIST each. Null: the profile's user might not read them. */
    readonly users: readonly string[] | null;
    /** Null: as above. */
    readonly configuration: Readonly<Record<string, string>> | null;
    /** What is set on the server and not in here: names of settings, and `passwords` of users. */
    readonly leftOut: readonly string[];
  } | null;
}

/** What is known of one store's copy of a set. */
export interface BackupCopyStatus {
  readonly store: string;
  readonly verified: BackupSet['verified'];
  readonly proven: BackupSet['proven'];
  readonly drill: BackupSet['drill'];
}

/** False for a backup that leaves out collections which the policy backs up. It is used only by its id, or where no other will do. */
export function standsInForWhole({ mongo }: Pick<BackupSet, 'mongo'>): boolean {
  return mongo?.excluded === undefined || mongo.excluded.isByPolicy === true;
}

/** True if it counts as a backup of that database. The keys in a partial backup are all there. */
export function isBackupOf(set: Pick<BackupSet, DatabaseKind>, database: DatabaseKind): boolean {
  return set[database] !== null && (database === 'redis' || standsInForWhole(set));
}

/** False: some of MongoDB could not be read, or was left out against the policy. It helps, and it is not the backup that people count on. */
export function hasCompleteMongoData(set: Pick<BackupSet, 'mongo'>): boolean {
  return set.mongo?.missing === undefined && standsInForWhole(set);
}

/** By when they were finished: ids tell seconds, and several sets may be begun in one. */
export function sortBackupsNewestFirst(sets: readonly BackupSet[]): BackupSet[] {
  return [...sets].sort((a, b) => b.finishedMs - a.finishedMs || (a.id < b.id ? 1 : -1));
}

export interface BackupsState {
  readonly stores: Readonly<Record<string, BackupStoreState>>;
  readonly sets: Readonly<Record<string, BackupSet>>;
  /** What single servers held before a run overwrote it. They are no backups of the deployment, so they are not in `sets`. Absent: none. */
  readonly rescued?: Readonly<Record<string, BackupSet>>;
}

const RESCUE_SUFFIX = '.rescue';

/** The `profileId` of a rescue backup. No connection has such an id, so an earlier release that shares the store never picks or expires one. */
export const rescueOwnerOf = (profileId: string): string => profileId + RESCUE_SUFFIX;
export const isRescueBackup = ({ profileId }: Pick<BackupSet, 'profileId'>): boolean =>
  profileId.endsWith(RESCUE_SUFFIX);
/** The id of the connection behind the `profileId` of a backup, which may also name a deployment or a rescue. */
export const connectionIdOfSource = (source: string): string => source.split('@')[0]!.replace(RESCUE_SUFFIX, '');

/** Every backup that can be named by its id, newest first. */
export function withRescueBackups({ sets, rescued }: BackupsState): readonly BackupSet[] {
  return sortBackupsNewestFirst(Object.values({ ...sets, ...rescued }));
}

export interface BackupStoreState {
  readonly id: string;
  readonly kind: BackupStoreConfig['kind'];
  /** A folder, or `s3://bucket/prefix`. */
  readonly place: string;
  /** Null where the store does not tell. */
  readonly freeBytes: number | null;
  readonly trouble: Wording | null;
  /** Set if the trouble is with the whole store. `unrecognised`: its folder is not the one that this machine knows. */
  readonly failure?: 'unreadable' | 'unrecognised';
  /** The id of the newest backup that is not listed because its manifest is damaged or gone. */
  readonly lastDamagedManifest?: string;
  /** It cannot be read because no keys for it are known. */
  readonly lacksKeys?: true;
  /** The number of backups that wait for it in other stores, and that its retention would keep. Absent: none. */
  readonly awaits?: number;
  /** What is no complete set: a backup or copy that did not come to its end. It can be removed, never restored. */
  readonly unfinished: readonly UnfinishedBackupInfo[];
}

/**
 * The worst comes first. `unclear`: its fresh backup is not known to be of these servers. `waiting`: the store has no fresh backup, and its
 * first scheduled one is yet to come.
 */
export const STORE_STATES = [
  'unreadable',
  'empty',
  'damaged',
  'stale',
  'unclear',
  'unverified',
  'waiting',
  'fresh',
] as const;

export interface StoreFreshness {
  readonly id: string;
  readonly place: string;
  readonly state: (typeof STORE_STATES)[number];
  /** The backup that the state is about. */
  readonly set: string | null;
  readonly finishedMs: number | null;
  readonly isScheduled: boolean;
  /** The ids of the backups that were deleted before it got them, oldest first. Absent: none. */
  readonly lost?: readonly string[];
  /** As in {@link BackupStoreState}. */
  readonly awaits?: number;
}

export interface UnfinishedBackupInfo {
  /** As the store calls it: the set's id, with `.partial` behind it while files lie in a folder. */
  readonly name: string;
  readonly setId: string;
  /** Whose backup it was; null of a copy, and where nobody noted it. */
  readonly profileId: string | null;
  readonly startedMs: number;
  /** 0 where nothing was written. */
  readonly lastWriteMs: number;
  readonly sizeBytes: number;
  /** What of a backup is finished; null of a copy, and where nobody noted it. */
  readonly holds: {
    /** Null: no shard is, since all shards are copied together. */
    readonly redis: { readonly shards: number; readonly keys: number } | null;
    /** `of`: there were so many at its moment. */
    readonly mongo: { readonly collections: number; readonly of: number; readonly documents: number } | null;
  } | null;
  /** Why it stopped; null where its console ended in the middle, and of a copy. */
  readonly stopped: {
    readonly atMs: number;
    readonly code: ErrorCode;
    /** Null in an encrypted set: it may bear names. */
    readonly message: string | null;
    readonly runId: string;
  } | null;
  /** The runbook that goes on with it: the whole set is elsewhere, or enough of it is here. Null: it can only be removed. */
  readonly goesOnBy: 'backup.copy' | 'backup.resume' | null;
  /** False if another deployment may have begun it. It is then neither resumed, replaced nor expired. */
  readonly isOwn: boolean;
}

export const BACKUPS_TABLES = ['stores', 'sets'] as const satisfies readonly (keyof BackupsState)[];

export interface LeftoverCollectionStats {
  readonly collections: number;
  readonly documents: number;
  readonly sizeBytes: number;
}

/** What a restore has left on the MongoDB servers: made beside what is there, or the old collections that it keeps. */
export interface RestoreLeftover {
  readonly id: string;
  /** Null: an older version's, or one that did not come to its end. */
  readonly made: {
    readonly set: string;
    /** What the data are of, and when they were restored. */
    readonly momentMs: number;
    readonly atMs: number;
    readonly by: string;
  } | null;
  /** Where its collections belong. */
  readonly databases: readonly string[];
  /** Restored and not in place. */
  readonly beside: LeftoverCollectionStats;
  /** Those that were there before. */
  readonly kept: LeftoverCollectionStats;
  /** `<database>.<collection>` of what a cut-over would put in place. */
  readonly toCutOver: readonly string[];
  readonly canCutBack: boolean;
}

const SET_ID = /^\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ-[a-z0-9]{4}$/;

export function isBackupId(name: string): boolean {
  return SET_ID.test(name);
}
