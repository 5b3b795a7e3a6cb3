// This file chooses the cluster time at which a copy begins, and finds the collections that existed then. `listCollections` cannot read the past,
// so it runs before and after that time. Only the oplog shows a collection that was created and dropped in between.

import { type MongoClient, MongoError, type Timestamp, type Document } from 'mongodb';
import { requireLastWrite, awaitMajorityCommitTime } from '../../../servers/mongo/majority.ts';
import { documentToBase64 } from '../../../servers/mongo/values/documents.ts';
import type { Clock } from '../../../../shared/clock.ts';
import type { TimeSpan } from '../../../../shared/model/backup.ts';
import {
  type ListedCollection,
  listCollections,
  listUserDatabases,
} from '../../../servers/mongo/collections/list-collections.ts';
import { namespaceOf, parseNamespace, parseUserNamespace } from '../../../servers/mongo/collections/names.ts';
import { memberWait } from '../../../servers/mongo/transient-errors.ts';
import { appError } from '../../../kit/app-error.ts';
import { limits } from '../../../../shared/limits.ts';
import { SYSTEM_DATABASES } from '../../../servers/mongo/mongo-access.ts';
import { eachBsonDocument } from '../../../servers/mongo/raw/bson.ts';
import { readRawBatches } from '../../../servers/mongo/raw/raw-batches.ts';
import { OPLOG_NAMESPACE } from '../../../servers/mongo/oplog/find-entry.ts';
import { decodeOplogEntry } from '../../../servers/mongo/oplog/decode.ts';
import { OplogEntry } from '../../../servers/mongo/oplog/oplog-entry.ts';
import { mapSideBySide } from '../../../servers/mongo/wire/distance.ts';
import { waitUntil } from '../../../../shared/errors/retry.ts';
import { isExcludedNamespace } from '../../../../shared/backups/stores/exclusion.ts';

export interface CollectionsAtSnapshot {
  /** The cluster time is majority-committed, so no election can roll it back. Null if no majority acknowledges writes now. */
  readonly clusterTime: Timestamp | null;
  /** The period, by this machine's clock, in which the data was current. Null if the member's replication lag is unknown. */
  readonly asOf: TimeSpan | null;
  readonly databases: readonly string[];
  readonly collections: readonly ListedCollection[];
  /** The namespaces that kept changing while they were listed, so their definition at the cluster time is unknown. */
  readonly unsettled: ReadonlySet<string>;
}

export interface SnapshotTimeOptions {
  readonly client: MongoClient;
  /** A client that follows the primary. Without it, only `client` is used. */
  readonly primary?: MongoClient | undefined;
  readonly clock: Clock;
  /** Default: every user database. */
  readonly only?: readonly string[] | undefined;
  /** Databases that are left out. */
  readonly without?: ReadonlySet<string> | undefined;
  readonly signal: AbortSignal;
}
/** How long a secondary may take to catch up with its primary. */
const CATCH_UP_MS = 3000;
const PRIMARY_ANSWERS_MS = 3000;
const MAX_LISTINGS = 10;
/** With the oplog, fewer listings suffice: a namespace that keeps changing now is resolved at the end of the copy. */
const MAX_LISTINGS_WITH_OPLOG = 2;

/** `hasOplog` is true if the user may read the oplog. */
export async function chooseSnapshotTime(
  options: SnapshotTimeOptions,
  hasOplog: boolean,
): Promise<CollectionsAtSnapshot> {
  let since = (await lastWriteOf(options.client)).at;
  let before = await listCollectionsToDump(options);
  for (let listing = 1; ; listing += 1) {
    const { clusterTime, asOf } = await readSnapshotTime(options);
    const [after, logged] = await Promise.all([
      listCollectionsToDump(options),
      hasOplog && clusterTime !== null ? changedInOplog(options, since, clusterTime) : [],
    ]);
    // Without a common cluster time, each collection is saved as it is when it is read.
    if (clusterTime === null) return { ...after, clusterTime, asOf, unsettled: new Set() };
    const unsettled = new Set([...changedBetween(before.collections, after.collections), ...logged]);
    if (unsettled.size === 0 || listing === (hasOplog ? MAX_LISTINGS_WITH_OPLOG : MAX_LISTINGS))
      return { ...after, clusterTime, asOf, unsettled };
    [before, since] = [after, clusterTime];
  }
}

export async function listCollectionsToDump({
  client,
  only,
  without,
}: Pick<SnapshotTimeOptions, 'client' | 'only' | 'without'>): Promise<
  Pick<CollectionsAtSnapshot, 'databases' | 'collections'>
> {
  const databases = (only ?? (await listUserDatabases(client))).filter((name) => !without?.has(name));
  const listed = await mapSideBySide(client, databases, 1, (database) => listCollections(client, database));
  return { databases, collections: listed.flat() };
}

/** A collection is excluded by the name that it has at the cluster time. */
export function withoutExcluded(found: CollectionsAtSnapshot, patterns: readonly string[] | undefined) {
  const isKept = (namespace: string): boolean => !isExcludedNamespace(patterns, namespace);
  const { kept = [], excluded = [] } = Object.groupBy(found.collections, (each) =>
    isKept(namespaceOf(each)) ? 'kept' : 'excluded',
  );
  const unsettled = [...found.unsettled].filter((each) => isKept(namespaceOf(parseUserNamespace(each))));
  return { ...found, collections: kept, excluded: excluded.map(namespaceOf).sort(), unsettled: new Set(unsettled) };
}

/** Namespaces that are in only one of the lists, or differ. */
function changedBetween(before: readonly ListedCollection[], after: readonly ListedCollection[]): ReadonlySet<string> {
  const changed = new Map(before.map((each) => [namespaceOf(each), documentToBase64(each)]));
  for (const each of after) {
    const namespace = namespaceOf(each);
    if (changed.get(namespace) === documentToBase64(each)) changed.delete(namespace);
    else changed.set(namespace, '');
  }
  return new Set(changed.keys());
}

/** The namespaces whose definitions have changed in that period. */
async function changedInOplog(
  { client, only, without, signal }: SnapshotTimeOptions,
  after: Timestamp,
  upTo: Timestamp,
): Promise<readonly string[]> {
  const filter = { ts: { $gt: after, $lte: upTo }, $or: [{ op: 'c' }, { ns: /\.system\.views$/ }] };
  const changed: string[] = [];
  const batchSize = limits.oplogBatchEntries;
  for await (const { array } of readRawBatches({
    client,
    ...OPLOG_NAMESPACE,
    level: 'local',
    filter,
    batchSize,
    signal,
  }))
    eachBsonDocument(array, (from, to) => {
      for (const operation of decodeOplogEntry(new OplogEntry(array.subarray(from, to))))
        if (operation.kind !== 'write')
          changed.push(operation.namespace, ...(operation.kind === 'rename' ? [operation.to] : []));
    });
  return changed.filter((namespace) => {
    const { database } = parseNamespace(namespace);
    return (only?.includes(database) ?? !SYSTEM_DATABASES.has(database)) && !without?.has(database);
  });
}

/**
 * Dates the snapshot by this machine's clock, which may differ from the member's. The time is noted before the primary reports its last write, and
 * again after the member has had time to replicate that write.
 */
export async function readSnapshotTime(
  options: SnapshotTimeOptions,
): Promise<Pick<CollectionsAtSnapshot, 'clusterTime' | 'asOf'>> {
  const { client, primary = client, clock } = options;
  const fromMs = clock.now();
  const [newest, first] = await Promise.all([lastWriteOf(primary).catch(unlessOfDriver), lastWriteOf(client)]);
  const { behindMs, own } = newest?.isOfPrimary ? await catchUp(first, newest, options) : { behindMs: null, own: null };
  const clusterTime = await awaitMajorityCommitTime({ ...options, hello: own?.hello });
  return { clusterTime, asOf: behindMs === null ? null : { fromMs: fromMs - behindMs, toMs: clock.now() } };
}

interface LastWrite {
  readonly at: Timestamp;
  /** The time of the write, by the clock of the primary that accepted it. */
  readonly wallMs: number;
  readonly isOfPrimary: boolean;
  readonly hello: Document;
}

async function lastWriteOf(client: MongoClient): Promise<LastWrite> {
  const hello = await client.db('admin').command({ hello: 1 }, { promoteLongs: false, maxTimeMS: PRIMARY_ANSWERS_MS });
  const { opTime, lastWriteDate } = requireLastWrite(hello);
  return { at: opTime.ts, wallMs: lastWriteDate.getTime(), isOfPrimary: hello['isWritablePrimary'] === true, hello };
}

/** Waits for the member to replicate the write `newest`. `behindMs` is 0 if it did, and otherwise the member's lag behind that write. */
async function catchUp(
  first: LastWrite,
  newest: LastWrite,
  { client, signal }: SnapshotTimeOptions,
): Promise<{ readonly own: LastWrite; readonly behindMs: number }> {
  let own = first;
  const hasCaughtUp = await waitUntil(
    async (tries) => (tries > 1 ? (own = await lastWriteOf(client)) : own).at.greaterThanOrEqual(newest.at),
    memberWait(signal, CATCH_UP_MS),
  );
  return { own, behindMs: hasCaughtUp ? 0 : Math.max(0, newest.wallMs - own.wallMs) };
}

/** Returns null for a driver error: without a reachable primary, the member's lag is unknown. */
function unlessOfDriver(error: unknown): null {
  if (error instanceof MongoError) return null;
  throw error;
}

/** Returns the cluster time of the member's last write once it is majority-committed. Throws `blocked` if that takes too long. */
export async function requireMajorityCommitTime(
  options: Pick<SnapshotTimeOptions, 'client' | 'signal'>,
): Promise<Timestamp> {
  const time = await awaitMajorityCommitTime(options);
  if (time !== null) return time;
  throw appError('blocked', 'backup.majority-set-does-not-confirm');
}
