// Chooses the point in time of a copy that was read at several times, and finds out which collections there were then. The oplog tells which
// definitions changed while they were listed. Only those are listed again, until none has changed.

import type { Document } from 'mongodb';
import { compareClusterTimes } from '../../../../shared/backups/moment.ts';
import { appError } from '../../../kit/app-error.ts';
import { readInternalNamespaces } from '../../../servers/mongo/own-names.ts';
import {
  type ListedCollection,
  listCollections,
  listUserDatabases,
  userCollectionFilter,
} from '../../../servers/mongo/collections/list-collections.ts';
import { namespaceOf, parseNamespace } from '../../../servers/mongo/collections/names.ts';
import type { OplogCapture } from '../oplog/save-writes.ts';
import {
  readSnapshotTime,
  listCollectionsToDump,
  type CollectionsAtSnapshot,
  type SnapshotTimeOptions,
} from './moment.ts';
import { formatClusterTime } from '../../../servers/mongo/oplog/find-entry.ts';
import type { MongoSnapshotReader } from './snapshots.ts';

type Listed = Pick<CollectionsAtSnapshot, 'databases' | 'collections'>;

/** A round takes milliseconds, so only a client that changes definitions without a pause outlasts them. */
const MAX_ROUNDS = 100;

/** Saves the oplog up to the time that it returns. Throws `blocked` if no majority confirms the member's writes. */
export async function chooseDumpEndTime(
  oplog: OplogCapture,
  snapshots: MongoSnapshotReader,
  options: SnapshotTimeOptions,
): Promise<CollectionsAtSnapshot> {
  const { signal } = options;
  await oplog.saveUpTo(await snapshots.advance(signal, oplog.position), signal);
  let listed = await listCollectionsToDump(options);
  for (let round = 1; ; round += 1) {
    const { clusterTime, asOf } = await readSnapshotTime(options);
    const isUsable = clusterTime !== null && compareClusterTimes(formatClusterTime(clusterTime), oplog.position) >= 0;
    if (!isUsable) {
      if (round === MAX_ROUNDS) throw appError('blocked', 'backup.majority-set-does-not-confirm');
      await snapshots.advance(signal, oplog.position);
      continue;
    }
    const unsettled = await oplog.saveUpTo(formatClusterTime(clusterTime), signal);
    if (unsettled.size === 0 || round >= MAX_ROUNDS) return { ...listed, clusterTime, asOf, unsettled };
    listed = await listAgain(listed, unsettled, options);
  }
}

async function listAgain(
  before: Listed,
  changed: ReadonlySet<string>,
  { client, only, without }: SnapshotTimeOptions,
): Promise<Listed> {
  const databases = (only ?? (await listUserDatabases(client))).filter((name) => !without?.has(name));
  const touched = new Set([...changed].map((namespace) => parseNamespace(namespace).database));
  const known = Map.groupBy(before.collections, ({ database }) => database);
  const isOfUser = userCollectionFilter(await readInternalNamespaces(client));
  const collections: (readonly ListedCollection[])[] = [];
  for (const database of databases) {
    const mine = known.get(database) ?? [];
    // Views cost nothing to list, and the oplog has them as documents.
    const isStale = ({ name, type }: Document): boolean =>
      touched.has(database) && (type === 'view' || changed.has(namespaceOf({ database, name })));
    const isWanted = (entry: Document): boolean => isOfUser(entry) && isStale(entry);
    collections.push(mine.filter((each) => !isStale(each)));
    if (touched.has(database)) collections.push(await listCollections(client, database, isWanted));
  }
  return { databases, collections: collections.flat() };
}
