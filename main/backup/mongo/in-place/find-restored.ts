// Finds what restores have left on the servers: collections beside, waiting under side names, or in place with the old ones kept. The
// servers tell names and identities; the records only say what belongs together.

import type { MongoClient } from 'mongodb';
import type { RestoreLeftover } from '../../../../shared/model/backup.ts';
import { restoreIdOfDatabase, parseRestoreCollectionName } from '../../../servers/mongo/own-names.ts';
import {
  listDatabases,
  type CollectionEntry,
  type CollectionsByName,
  readCollectionsOfDatabases,
} from '../../../servers/mongo/collections/list-collections.ts';
import { namespaceOf, type Namespace } from '../../../servers/mongo/collections/names.ts';
import { readCollectionTotals } from '../../../servers/mongo/collections/collection-totals.ts';
import { collectionIdentityOf, hasCollectionIdentity, type CollectionPlacement } from './put-in-place.ts';
import { preRestoreCollectionName, sideBySideNamespace, stagingCollectionName } from './restore-names.ts';
import { readRestoredRecords, type RestoredCollection, type RestoredRecord } from './restored-record.ts';

/** A collection with a working name. The id tells it from another one that may get the name later. */
export interface LeftoverCollection extends Namespace {
  readonly uuid: string | null;
}

/** A restored collection and where it is now. `gone`: it has none of the names that a restore gives. */
export interface RestoredCollectionLocation extends RestoredCollection {
  readonly state: 'beside' | 'waiting' | 'placed' | 'gone';
  /** Its name now. */
  readonly at: Namespace;
  /** Null if it has none, or is gone. */
  readonly uuid: string | null;
  /** The collection that has its final name now, if that is another one. */
  readonly live: CollectionEntry | null;
  /** The old one has left its name and can be put back, whether or not the restored one got that name. */
  readonly canGoBack: boolean;
}

export interface RestoreOnServer {
  readonly id: string;
  /** Null for a restore of an older version, or one that did not finish. */
  readonly record: RestoredRecord | null;
  readonly collections: readonly RestoredCollectionLocation[];
  /** All with the id of this restore, recorded or not. */
  readonly sideDatabases: readonly string[];
  readonly side: readonly LeftoverCollection[];
  readonly kept: readonly LeftoverCollection[];
}

type AllNames = ReadonlyMap<string, CollectionsByName>;

/** Newest first, and those without a record last. */
export async function findRestoresOnServer(client: MongoClient): Promise<readonly RestoreOnServer[]> {
  const records = await readRestoredRecords(client);
  const databases = await listDatabases(client);
  const all = await readCollectionsOfDatabases(client, databases);
  /** Every collection that has a working name. */
  const working = [...all].flatMap(([database, names]) =>
    [...names]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .flatMap(([name, { uuid }]) => {
        const { id, kind } = parseRestoreCollectionName(name) ?? {};
        return id === undefined ? [] : [{ id, kind, collection: { database, name, uuid } }];
      }),
  );
  const ids = [...records, ...working]
    .map(({ id }) => id)
    .concat(databases.flatMap((name) => restoreIdOfDatabase(name) ?? []));
  return [...new Set(ids)].flatMap((id) => {
    const record = records.find((each) => each.id === id) ?? null;
    const sideDatabases = databases.filter((name) => restoreIdOfDatabase(name) === id);
    const mine = working.filter((each) => each.id === id);
    const of = (kind: 'side' | 'before') => mine.filter((each) => each.kind === kind).map((each) => each.collection);
    const [side, kept] = [of('side'), of('before')];
    if (sideDatabases.length + mine.length === 0) return [];
    const collections = (record?.collections ?? fromNames(kept, all)).map((each) => locate(id, each, all));
    return [{ id, record, collections, sideDatabases, side, kept }];
  });
}

/** Older versions wrote no record: the collection that has the name now is the restored one. */
function fromNames(kept: readonly Namespace[], all: AllNames): readonly RestoredCollection[] {
  return kept.flatMap(({ database, name }) => {
    const working = parseRestoreCollectionName(name)!;
    const old = all.get(database)?.get(name);
    const live = all.get(database)?.get(working.collection);
    if (working.number !== 1 || old === undefined || live === undefined || live.type === 'timeseries') return [];
    const of = { database, name: working.collection, documents: null };
    return [{ ...of, restored: collectionIdentityOf(live), was: collectionIdentityOf(old) }];
  });
}

function locate(id: string, collection: RestoredCollection, all: AllNames): RestoredCollectionLocation {
  const { database, name, restored, was } = collection;
  const find = (place: Namespace): CollectionEntry | undefined => all.get(place.database)?.get(place.name);
  const at = { database, name };
  const live = find(at);
  const isOldAside =
    was?.type === 'collection' &&
    hasCollectionIdentity(find({ database, name: preRestoreCollectionName(id, at) }), was);
  const canGoBack = isOldAside || (was?.type === 'view' && live === undefined);
  const found = { ...collection, at, uuid: null, live: live ?? null, canGoBack };
  // A record is written once everything is there, so the name alone tells whose collection it is.
  const waiting = { database, name: stagingCollectionName(id, at) };
  const beside = sideBySideNamespace(id, { ...at, type: restored.type });
  for (const place of [beside, waiting]) {
    const entry = find(place);
    const state = place === beside ? 'beside' : 'waiting';
    if (entry?.type === restored.type) return { ...found, state, at: place, uuid: entry.uuid };
  }
  if (was !== undefined && restored.type !== 'timeseries' && hasCollectionIdentity(live, restored)) {
    const isSame = was?.type === 'view' && restored.type === 'view' && was.definition === restored.definition;
    const isReversible = was?.type === 'collection' ? isOldAside : !isSame;
    return { ...found, state: 'placed', uuid: live?.uuid ?? null, live: null, canGoBack: isReversible };
  }
  // A view that went back has no side name. Only its definition is left.
  if (restored.type === 'view' && was !== undefined) return { ...found, state: 'waiting' };
  // Somebody has dropped the restored one. What has the name since then is theirs.
  return { ...found, state: 'gone', canGoBack: canGoBack && live === undefined };
}

/** Collections that can go back to what was there before: that is still kept, or there was nothing. */
export function cutoverEntriesToUndo(found: RestoreOnServer): readonly CollectionPlacement[] {
  return found.collections.flatMap(({ database, name, restored, was, canGoBack }) =>
    canGoBack && was !== undefined && restored.type !== 'timeseries' ? [{ database, name, restored, was }] : [],
  );
}

/** MongoDB renames neither time series nor its own collections. */
export function canRenameCollection({
  restored,
  name,
}: Pick<RestoredCollectionLocation, 'restored' | 'name'>): boolean {
  return restored.type !== 'timeseries' && name !== 'system.js';
}

/** Newest first, with the figures that screens and the command line show. */
export async function readRestoreLeftovers(client: MongoClient): Promise<readonly RestoreLeftover[]> {
  const left: RestoreLeftover[] = [];
  for (const found of await findRestoresOnServer(client)) left.push(await withFigures(client, found));
  return left;
}

async function withFigures(client: MongoClient, found: RestoreOnServer): Promise<RestoreLeftover> {
  const { id, record, collections, side, kept, sideDatabases } = found;
  const beside = await sumOf(client, side);
  for (const database of sideDatabases) {
    const stats = await client.db(database).command({ dbStats: 1 });
    beside.collections += Number(stats['collections']);
    beside.documents += Number(stats['objects']);
    beside.sizeBytes += Number(stats['dataSize']);
  }
  return {
    id,
    made: record && { set: record.set, momentMs: record.momentMs, atMs: record.restoredMs, by: record.by },
    databases: databasesOf(found),
    beside,
    kept: await sumOf(client, kept),
    toCutOver: record === null ? [] : collections.filter(canBeCutOver).map(namespaceOf),
    canCutBack: cutoverEntriesToUndo(found).length > 0,
  };
}

function databasesOf({ collections, side, kept, sideDatabases }: RestoreOnServer): readonly string[] {
  const known = [...collections, ...side, ...kept].map(({ database }) => database);
  return [...new Set(known.length > 0 ? known : sideDatabases)].sort();
}

/** What cannot be renamed can be copied to its place if the name is free. */
function canBeCutOver(each: RestoredCollectionLocation): boolean {
  return each.state === 'beside'
    ? canRenameCollection(each) || each.live === null
    : each.state === 'waiting' && canRenameCollection(each);
}

async function sumOf(client: MongoClient, places: readonly Namespace[]) {
  const sum = { collections: places.length, documents: 0, sizeBytes: 0 };
  for (const place of places) {
    const { documents, sizeBytes } = await readCollectionTotals(client, place);
    sum.documents += documents;
    sum.sizeBytes += sizeBytes;
  }
  return sum;
}
