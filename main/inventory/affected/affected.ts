// Who and what a planned change affects: queues with their workers, file buckets, and change streams. It changes nothing.

import { applicationLabel, type DataDeclaration, type Inventory } from '../../../shared/model/apps/inventory.ts';
import { journalKey } from '../../../shared/model/runs/journal-key.ts';
import type { SampledCollection } from '../collection-groups.ts';
import type { SampledKeys } from '../key-sampler.ts';
import type { Queue } from '../queues.ts';

/**
 * - `replaces`: older data takes its place as a whole.
 * - `overwrites`: the same, but only where no newer key would stay beside it.
 * - `fills`: missing keys come back.
 * - `mixes`: keys are written one by one, whatever belongs together.
 * - `leaves`: queues are left out.
 * - `reverts`, `undoes`: chosen writes are taken back.
 * - `removes`: keys are deleted, renamed or given an expiry.
 * - `deletes`: documents are deleted, each of which is a whole job.
 * - `drops`: collections lose their names.
 * - `edits`: values are changed, and their keys or documents stay.
 */
export type ChangeEffect =
  | 'replaces'
  | 'overwrites'
  | 'drops'
  | 'fills'
  | 'mixes'
  | 'reverts'
  | 'undoes'
  | 'removes'
  | 'deletes'
  | 'edits';

export interface KeysChange {
  readonly system: 'redis';
  readonly effect: ChangeEffect;
  /** Null for all. */
  readonly database: number | null;
  readonly patterns: readonly string[];
  /** Narrows the patterns. */
  readonly isChosen?: (key: Buffer, database: number) => boolean;
  /** Keys of the backup and the saved stream, or of a copy's source. The live servers do not show a queue that is empty. */
  readonly old?: {
    readonly keys: SampledKeys;
    readonly isWhole: boolean;
    /** The keys that may have had taken jobs at the moment that comes back. Absent: all of `keys` are of that moment. */
    readonly held?: readonly (readonly [database: number, key: Buffer])[];
  };
  /** It also changes keys that `old` lacks. */
  readonly reachesNewer?: boolean;
  /** The key patterns as they were typed, of a change that leaves out the registrations of workers. */
  readonly typed?: readonly string[];
  /** The keys come from another deployment. */
  readonly isCopy?: boolean;
  /** Later writes stay. */
  readonly isRevert?: boolean;
  /** The same run takes all of MongoDB back too. */
  readonly isWithMongo?: boolean;
}

export interface CollectionsChange {
  readonly system: 'mongo';
  readonly effect: ChangeEffect;
  readonly namespaces: readonly string[];
  /** What will have these names, as the backup shows it. */
  readonly old?: readonly SampledCollection[];
  /** Or where it lies on the servers, by the namespace that it will have. */
  readonly copies?: Readonly<Record<string, string>>;
  /** The data comes from other servers, whose oplog stays behind. */
  readonly isRecovery?: boolean;
  /** The collections come from another deployment. */
  readonly isCopy?: boolean;
  /** Those of `namespaces` that do not exist yet. */
  readonly added?: readonly string[];
}

export type DataChange = KeysChange | CollectionsChange;

/** A queue, or collections that belong together. */
export interface AffectedGroup extends Queue {
  /** `maybe`: Marsad cannot tell, such as of a client that waits for a key which the server does not name. */
  readonly use: 'seen' | 'maybe' | 'none';
  /** Connections that were seen to take jobs. */
  readonly workers: number;
  readonly applications: readonly string[];
  /** All its keys are of one family, so each has whole jobs, and no job moves from one to another. */
  readonly isPlain?: boolean;
  /** False if the data that comes shows that no worker held a job. */
  readonly mayHaveHeld?: boolean;
  /** Of a copy: whether jobs of another deployment come, and whether the queue has data here. */
  readonly copy?: { readonly bringsJobs: boolean; readonly hasOwn: boolean };
  /** The members that the change leaves out, of a group that is no queue. */
  readonly leftOut: readonly string[];
}

/** Which keys only say that a worker is alive: see registrations.ts. */
export interface RegistrationRule {
  readonly queues: readonly DataDeclaration[];
  /** The key patterns as they were typed. One that names such keys itself gets them. */
  readonly typed: readonly string[];
}

export interface Affected {
  readonly system: DataChange['system'];
  readonly effect: ChangeEffect;
  readonly groups: readonly AffectedGroup[];
  /** `isEnded` is false for a change stream on a whole database, which goes on. */
  readonly streams: readonly { readonly on: string; readonly application: string; readonly isEnded: boolean }[];
  /** No change stream is open, but a consumer may have stored its resume token. */
  readonly spoilsTokens: boolean;
  /** No change stream is open, but a consumer that is stopped would get the writes of the revert later. */
  readonly mayFeedStreams?: boolean;
  /** The commands that the servers refused, or the servers that gave no answer. */
  readonly unread: readonly string[];
  /** A queue may be among the keys that were not read. */
  readonly isPartial: boolean;
  /** The change reaches data outside `groups`, whose use nobody has watched. */
  readonly isUnwatched?: boolean;
  /** The change leaves these keys out. `names` are the families that the sample shows. */
  readonly registrations?: RegistrationRule & { readonly names: readonly string[] };
  /** The key patterns or collections with live sessions that end. */
  readonly sessions?: readonly string[];
  /** Those that get old sessions back. */
  readonly oldSessions?: readonly string[];
  /** They may go back, and `stays` does not. */
  readonly counters?: { readonly names: readonly string[]; readonly stays: readonly string[] };
}

/** What a run has found just before its change. */
export const affectedKey = (system: DataChange['system']) => journalKey<Affected>(`affected-${system}`);
/** The ids of the queues that a step has not changed after all. */
export const UNCHANGED_QUEUES = journalKey<readonly string[]>('unchanged-queues');
export const queueId = ({ database, members }: Queue): string => `${database} ${members[0]}`;

/** Workers have to stop only where they could meet half of the change, or keep a job that it takes away. */
export function needsWorkersStopped({ system, effect }: Pick<DataChange, 'system' | 'effect'>): boolean {
  return system === 'redis' ? effect !== 'edits' : effect === 'replaces' || effect === 'drops';
}

/** Each key is written at once, so the workers of a plain queue meet no half of it while it stays. They would still run copied jobs. */
export function mustStopFor(change: Pick<DataChange, 'system' | 'effect'>, { isPlain, copy }: AffectedGroup): boolean {
  if (copy?.bringsJobs) return true;
  return needsWorkersStopped(change) && (!isPlain || change.effect === 'replaces' || change.effect === 'removes');
}

/** For the names of the keys that come. A plan is waited for, and a run reads all of them. */
export const PLAN_READING_MS = 2000;

/** Workers that poll do so about every five seconds, or more often. */
export const LONGEST_POLL_MS = 5300;

export function labelOf({ applications }: Inventory, id: string | null): string {
  const application = applications.find((each) => each.id === id);
  return application ? applicationLabel(application) : '';
}

export const hasApplications = ({ applications, gaps }: Inventory): boolean =>
  applications.some(({ role }) => role === 'application') || gaps.some(({ part }) => part === 'applications');
