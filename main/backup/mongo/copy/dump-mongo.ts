// This file copies every user collection into a backup set, so that a restore gives all of them at one point in time. If the server keeps the first
// snapshot until the end, that is the snapshot's time. Otherwise it is the end of the copy, and the backup includes the oplog in between. It
// changes nothing on the servers.

import type { Clock } from '../../../../shared/clock.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import type { TimeSpan } from '../../../../shared/model/backup.ts';
import { appError } from '../../../kit/app-error.ts';
import { readInternalNamespaces } from '../../../servers/mongo/own-names.ts';
import type {
  InconsistentCollection,
  CollectionManifest,
  MongoManifest,
  UnreadableNamespace,
  ManifestFileEntry,
} from '../../set/manifest.ts';
import type { UsersAndRolesScope } from '../../../../shared/backups/users/mongo-accounts.ts';
import { findAdminCollections, findUsersAndRoles } from '../collections/accounts.ts';
import type { ListedCollection } from '../../../servers/mongo/collections/list-collections.ts';
import { isInAdminDatabase, namespaceOf } from '../../../servers/mongo/collections/names.ts';
import { MONGO_BACKUP_FOLDER } from '../collections/file-names.ts';
import { OPLOG_FOLDER } from '../oplog/dump-oplog.ts';
import { type OplogPart, OplogCapture } from '../oplog/save-writes.ts';
import { afterTransientError } from '../../../servers/mongo/transient-errors.ts';
import { CollectionCopier, type CollectionCopierOptions, missingCollectionEntry } from './copies.ts';
import { collectionManifestEntry, segmentFileEntries } from './describe-collection.ts';
import {
  type CollectionCheckpoint,
  commonClusterTime,
  type CollectionResumeState,
  stableCollectionKey,
} from './dump-collection.ts';
import { chooseDumpEndTime } from './end-of-copy.ts';
import {
  chooseSnapshotTime,
  listCollectionsToDump,
  type CollectionsAtSnapshot,
  type SnapshotTimeOptions,
  withoutExcluded,
} from './moment.ts';
import { MongoSnapshotReader } from './snapshots.ts';
import { writeCollectionMetadata } from './write-documents.ts';
import { formatClusterTime, canReadOplog } from '../../../servers/mongo/oplog/find-entry.ts';
import { readSearchIndexSpecs } from '../../../servers/mongo/collections/search-indexes.ts';
import { mapSideBySide, collectionsAtOnce } from '../../../servers/mongo/wire/distance.ts';
import { retry } from '../../../../shared/errors/retry.ts';

export interface DumpMongoOptions extends Omit<CollectionCopierOptions, 'snapshots' | 'kept' | 'onCheckpoint'> {
  /** Default: every user database. */
  readonly databases?: readonly string[];
  /** Databases that are left out. */
  readonly without?: ReadonlySet<string>;
  /** The patterns of collections that are left out. */
  readonly exclude?: readonly string[] | undefined;
  /** The read concern: `snapshot` on a replica set, and `local` on a standalone server. */
  readonly level: 'snapshot' | 'local';
  /** Which users and roles are saved. By default none are. */
  readonly accounts?: UsersAndRolesScope;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Is called when the dump starts over. Without the oplog, it must do so if a collection is dropped or renamed. */
  readonly onRestart?: (namespace: string) => void;
  /** The checkpoints of an earlier run, from which this dump resumes. */
  readonly kept?: DumpResumeState;
  /** Saves a checkpoint from which a later run can resume. The files that a checkpoint names are complete. */
  readonly onCheckpoint?: (note: DumpCheckpoint) => Promise<void>;
  /**
   * Delegates collections to other processes. It is used only if the oplog is saved, because its replay brings their reads to one point in
   * time.
   */
  readonly copyElsewhere?: DelegateCollectionDump;
}

/** Lets other processes dump as many of these collections as they can, from the cluster time `start`. Their documents contain no write after `upTo`. */
export type DelegateCollectionDump = (
  all: readonly ListedCollection[],
  start: string,
  signal: AbortSignal,
) => Promise<{ readonly collections: ReadonlyMap<string, CollectionResumeState>; readonly upTo: string }>;

/** The databases, collections, users and roles that existed at one cluster time. */
export interface DumpStartCatalog extends CollectionsAtSnapshot {
  /** The collections of users and roles. Null if this user may not read them. */
  readonly accounts: readonly ListedCollection[] | null;
  /** The namespaces that are left out. They are not among `collections`. */
  readonly excluded: readonly string[];
}

export interface DumpResumeState {
  readonly found: DumpStartCatalog;
  /** The progress of each collection, keyed by {@link stableCollectionKey}. */
  readonly collections: ReadonlyMap<string, CollectionResumeState>;
  readonly oplog: readonly OplogPart[];
}

/** A checkpoint of the kind `moment` starts the dump again, and invalidates all earlier checkpoints. */
export type DumpCheckpoint =
  | CollectionCheckpoint
  | { readonly kind: 'moment'; readonly found: DumpStartCatalog }
  | { readonly kind: 'oplog'; readonly part: OplogPart };

export interface MongoDumpResult
  extends Pick<MongoManifest, 'oplog' | 'inconsistency'>, Pick<DumpStartCatalog, 'excluded'> {
  readonly databases: readonly string[];
  /** The cluster time at which all collections are consistent, except those in `apart`. Null on a standalone server. */
  readonly clusterTime: string | null;
  /** The period, by this machine's clock, in which the data was as it is in the backup. Null if that is unknown. */
  readonly asOf: TimeSpan | null;
  readonly apart: readonly InconsistentCollection[];
  /** Collections that could not be read. */
  readonly missing: readonly UnreadableNamespace[];
  /** True if the replica set had no majority, so that an election may roll back some of the data that was read. */
  readonly isUnconfirmed: boolean;
  /** Users and roles were wanted, but this user may not read them. */
  readonly lacksAccounts: boolean;
  /** The user's own collections in the `admin` database, which no backup includes. */
  readonly adminCollections: readonly string[];
  readonly collections: readonly CollectionManifest[];
  readonly files: readonly ManifestFileEntry[];
}

const MAX_ATTEMPTS = 3;
const MAX_ENDS = 5;
const METADATA_AT_ONCE = 4;

class MomentLost extends Error {}

export async function dumpMongo(options: DumpMongoOptions): Promise<MongoDumpResult> {
  const { source, level, signal } = options;
  // The number of free connections is read now and cached, so that no later listing has to wait for it.
  const [hasOplog] = await Promise.all([
    level === 'snapshot' && retry(() => canReadOplog(source.client()), afterTransientError(signal, source)),
    collectionsAtOnce(source.client(), 1),
  ]);
  for (let { kept } = options, attempt = 1; ; attempt += 1) {
    const first = kept?.found ?? (await findStart(options, hasOplog));
    const start = first.clusterTime && formatClusterTime(first.clusterTime);
    const onChanged = (namespace: string): void => {
      if (!hasOplog && attempt < MAX_ATTEMPTS) throw new MomentLost(namespace);
    };
    const snapshots = new MongoSnapshotReader({ source, start, onChanged });
    const onCheckpoint = (note: DumpCheckpoint): Promise<void> => options.onCheckpoint?.(note) ?? Promise.resolve();
    const copies = new CollectionCopier({ ...options, snapshots, kept: kept?.collections ?? new Map(), onCheckpoint });
    const oplog =
      hasOplog && start !== null ? await followOplog(options, start, kept?.oplog ?? [], onCheckpoint) : null;
    try {
      const dump = { options, first, start, snapshots, copies, oplog };
      const dumped = await describe(dump, await copyAll(dump));
      await oplog?.abandon();
      await removeUnusedDumpFiles(options, dumped.files);
      return dumped;
    } catch (error) {
      await oplog?.abandon();
      if (!(error instanceof MomentLost)) throw error;
      kept = undefined;
      options.onRestart?.(error.message);
      await removeUnusedDumpFiles(options, []);
    }
  }
}

/** Removes the files of MongoDB that are not among `used`. */
export async function removeUnusedDumpFiles(
  { format: { files } }: Pick<DumpMongoOptions, 'format'>,
  used: readonly ManifestFileEntry[],
): Promise<void> {
  const paths = new Set(used.map(({ path }) => path));
  const isOfMongo = (path: string): boolean => [MONGO_BACKUP_FOLDER, OPLOG_FOLDER].includes(path.split('/', 1)[0]!);
  for (const path of (await files.sizes(paths)).keys())
    if (isOfMongo(path) && !paths.has(path)) await files.remove(path);
}

/** Calls `ask` for a cluster time and its collections, and adds the users and roles. Retries after transient errors, such as an election. */
function look(
  options: DumpMongoOptions,
  ask: (asked: SnapshotTimeOptions) => Promise<CollectionsAtSnapshot>,
): Promise<DumpStartCatalog> {
  const { source, databases: only, without, accounts = 'none', clock, signal } = options;
  const once = async (): Promise<DumpStartCatalog> => {
    const client = source.client();
    const found = await ask({ client, primary: source.primary?.(), only, without, clock, signal });
    return {
      ...withoutExcluded(found, options.exclude),
      accounts: await findUsersAndRoles(client, found.databases, accounts),
    };
  };
  return retry(once, afterTransientError(signal, source));
}

async function findStart(options: DumpMongoOptions, hasOplog: boolean): Promise<DumpStartCatalog> {
  const found = await look(options, async (asked) => {
    if (options.level === 'snapshot') return chooseSnapshotTime(asked, hasOplog);
    const fromMs = asked.clock.now();
    return {
      ...(await listCollectionsToDump(asked)),
      clusterTime: null,
      asOf: { fromMs, toMs: fromMs },
      unsettled: new Set(),
    };
  });
  await options.onCheckpoint?.({ kind: 'moment', found });
  return found;
}

async function followOplog(
  { source, format, databases, without, exclude, signal }: DumpMongoOptions,
  start: string,
  kept: readonly OplogPart[],
  onCheckpoint: (note: DumpCheckpoint) => Promise<void>,
): Promise<OplogCapture> {
  const own = await retry(() => readInternalNamespaces(source.client()), afterTransientError(signal, source));
  const isWanted = (database: string): boolean =>
    (databases?.includes(database) ?? !own.hasDatabase(database)) && !without?.has(database);
  return new OplogCapture({
    source,
    format,
    start,
    kept,
    isWanted,
    exclude,
    onPart: (part) => onCheckpoint({ kind: 'oplog', part }),
  });
}

interface Dump {
  readonly options: DumpMongoOptions;
  readonly first: DumpStartCatalog;
  readonly start: string | null;
  readonly snapshots: MongoSnapshotReader;
  readonly copies: CollectionCopier;
  readonly oplog: OplogCapture | null;
}

interface Outcome {
  /** The listing that determines which collections the backup contains. */
  readonly moment: DumpStartCatalog;
  readonly apart: readonly InconsistentCollection[];
  /** The captured oplog, present only if a restore must replay it. */
  readonly replayed?: OplogCapture;
}

const allOf = ({ accounts, collections }: DumpStartCatalog): ListedCollection[] => [
  ...(accounts ?? []),
  ...collections,
];

async function copyAll(dump: Dump): Promise<Outcome> {
  const { options, first, start, copies, oplog } = dump;
  const { signal } = options;
  // Without a snapshot or the oplog, a collection that was dropped and recreated is saved as it is now.
  const all = allOf(first).map((each) => (start === null ? byName(each) : each));
  const copy = async (stopped: AbortSignal): Promise<void> => {
    if (oplog) await adoptFromElsewhere(dump, all, stopped);
    await copies.copy(all, { ownsName: true, signal: stopped });
  };
  await (oplog ? oplog.during(signal, copy) : copy(signal));
  copies.requireSome(all);
  if (start === null) return { moment: { ...first, accounts: first.accounts && [], collections: all }, apart: [] };
  if (oplog && (await isOfStart(dump, oplog))) return { moment: first, apart: [] };
  return (oplog && (await bringToEnd(dump, oplog))) ?? standApart(dump);
}

async function adoptFromElsewhere(dump: Dump, all: readonly ListedCollection[], signal: AbortSignal): Promise<void> {
  const { options, start, snapshots, copies } = dump;
  if (options.copyElsewhere === undefined) return;
  const unread = all.filter((each) => !options.kept?.collections.has(stableCollectionKey(each)));
  const { collections, upTo } = await options.copyElsewhere(unread, start!, signal);
  for (const [key, kept] of collections) await copies.adopt(key, kept);
  // The other processes may have read a member that is ahead of the one that this process reads.
  if (upTo !== start) await snapshots.advance(signal, upTo);
}

const byName = (found: ListedCollection): ListedCollection => ({ ...found, storedUuid: null });

/** True if every collection was read at the first snapshot, or was read without a snapshot and had no writes meanwhile. */
async function isOfStart({ options, first, start, snapshots, copies }: Dump, oplog: OplogCapture): Promise<boolean> {
  const all = allOf(first).filter((each) => copies.refusalOf(each) === undefined);
  const isAtStart = (each: ListedCollection) => copies.of(each)?.segments.every((one) => one.clusterTime === start);
  if (first.unsettled.size > 0 || !all.every(isAtStart)) return false;
  const inexact = all.filter((each) => copies.of(each)!.segments.some((one) => one.readConcern !== 'snapshot'));
  if (inexact.length === 0) return true;
  await oplog.saveUpTo(await snapshots.advance(options.signal, oplog.position), options.signal);
  return (
    !oplog.isOutrun &&
    oplog.unknown.size === 0 &&
    inexact.every((each) => !isInAdminDatabase(each) && !oplog.written.has(stableCollectionKey(each)))
  );
}

/** Makes the backup consistent at the end of the copy, using the captured oplog. Returns null if the oplog rolled over before it was captured. */
async function bringToEnd({ options, start, snapshots, copies }: Dump, oplog: OplogCapture): Promise<Outcome | null> {
  const { signal } = options;
  for (let round = 1; !oplog.isOutrun; round += 1) {
    const moment = await look(options, (asked) => chooseDumpEndTime(oplog, snapshots, asked));
    if (oplog.isOutrun) break;
    snapshots.moveTo(formatClusterTime(moment.clusterTime!));
    // New collections are copied in one extra round, because loading them is faster than replaying them. Collections created after that are
    // restored from the oplog.
    const isNew = (each: ListedCollection): boolean => !copies.of(each) && copies.refusalOf(each) === undefined;
    const fresh = moment.collections.filter((each) => each.type !== 'view' && isNew(each));
    const toCopy = fresh.filter((each) => round === 1 || !oplog.created.has(stableCollectionKey(each)));
    if (toCopy.length > 0) {
      if (round === MAX_ENDS)
        throw appError('conflict', 'backup.other-documents-than-can-read', { namespaceOf: namespaceOf(toCopy[0]!) });
      await oplog.during(signal, (stopped) => copies.copy(toCopy, { ownsName: false, signal: stopped }));
      continue;
    }
    for (const each of fresh) copies.addEmpty(each, start!);
    // The saved oplog excludes users and roles, so they are copied again.
    await copies.copyAgain(moment.accounts ?? [], signal);
    await oplog.finishPart();
    const apart = [...new Set([...moment.unsettled, ...oplog.unknown])].map((namespace): InconsistentCollection => ({
      namespace,
      reason: 'changed',
    }));
    const isReplayed = moment.collections.some((each) => oplog.written.has(stableCollectionKey(each)));
    return { moment, apart, ...(isReplayed && { replayed: oplog }) };
  }
  return null;
}

/** Without the oplog, the backup contains the collections that existed when it began, and lists those whose data is from another time. */
async function standApart({ options, first, start, copies }: Dump): Promise<Outcome> {
  const isLost = (each: ListedCollection): boolean => !copies.of(each) && copies.refusalOf(each) === undefined;
  const lost = new Set(first.collections.filter(isLost));
  const collections = first.collections.map((each) => (lost.has(each) ? byName(each) : each));
  await copies.copy([...lost].map(byName), { ownsName: false, signal: options.signal });
  const reasons = new Map<string, InconsistentCollection['reason']>();
  for (const each of allOf(first)) {
    const segments = copies.of(each)?.segments ?? [];
    if (segments.length > 0 && commonClusterTime(segments) !== start)
      reasons.set(namespaceOf(each), each.options['capped'] === undefined ? 'history' : 'capped');
  }
  for (const namespace of [...first.unsettled, ...[...lost].map(namespaceOf)]) reasons.set(namespace, 'changed');
  const apart = [...reasons].map(([namespace, reason]) => ({ namespace, reason }));
  return { moment: { ...first, collections }, apart };
}

async function describe({ options, copies, oplog, start }: Dump, outcome: Outcome): Promise<MongoDumpResult> {
  const { source, format, level, clock, signal } = options;
  const { moment, apart, replayed } = outcome;
  const all = allOf(moment);
  const describeOne = async (found: ListedCollection) => {
    const copied = found.type === 'view' ? { segments: [], counted: null } : copies.of(found);
    if (copied === undefined) return [];
    signal.throwIfAborted();
    const maySearch = found.type === 'collection' && found.database !== 'admin';
    const searchIndexes = maySearch
      ? await retry(() => readSearchIndexSpecs(source.client(), found), afterTransientError(signal, source))
      : [];
    const metadata = await writeCollectionMetadata(format, { ...found, searchIndexes });
    const collection = collectionManifestEntry(
      found,
      copied,
      metadata,
      replayed?.written.has(stableCollectionKey(found)) ?? false,
    );
    if (searchIndexes.length > 0) collection.searchIndexNames = searchIndexes.map(({ name }) => String(name));
    return [{ collection, files: [...copied.segments.flatMap(({ file }) => file ?? []), metadata] }];
  };
  const ofAdmin = retry(() => findAdminCollections(source.client()), afterTransientError(signal, source));
  ofAdmin.catch(discardAs('reported')); // this promise is awaited below, and must not count as unhandled until then
  const written = (await mapSideBySide(source.client(), all, METADATA_AT_ONCE, describeOne, signal))
    .flat()
    .sort((a, b) => (a.collection.metadataFile < b.collection.metadataFile ? -1 : 1));
  const isOneTime = start !== null && apart.length === 0;
  const cause = level === 'local' ? 'standalone' : oplog === null ? 'no-oplog-access' : 'oplog-outrun';
  const hasCause = level === 'local' || (apart.length > 0 && (oplog?.isOutrun ?? true));
  return {
    databases: moment.databases,
    excluded: moment.excluded,
    clusterTime: moment.clusterTime && formatClusterTime(moment.clusterTime),
    asOf: moment.asOf && { fromMs: moment.asOf.fromMs, toMs: isOneTime ? moment.asOf.toMs : clock.now() },
    isUnconfirmed: start === null && level === 'snapshot',
    lacksAccounts: moment.accounts === null,
    adminCollections: await ofAdmin,
    apart,
    ...(hasCause && { inconsistency: cause }),
    ...(replayed && { oplog: { after: start!, parts: segmentFileEntries(replayed.parts) } }),
    missing: all.flatMap((each) => {
      const refusal = copies.refusalOf(each);
      return refusal === undefined ? [] : [missingCollectionEntry(namespaceOf(each), refusal)];
    }),
    collections: written.map(({ collection }) => collection),
    files: [...written.flatMap(({ files }) => files), ...(replayed?.parts ?? []).flatMap(({ file }) => file ?? [])],
  };
}
