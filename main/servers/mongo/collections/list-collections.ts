// Lists the collections of users, with all that is needed to make them again: options, indexes, kind.

import { type AggregateOptions, type BSON, type Document, type MongoClient, MongoServerError } from 'mongodb';
import { isRefused } from '../errors.ts';
import { SYSTEM_DATABASES } from '../mongo-access.ts';
import { type InternalNamespaces, readInternalNamespaces } from '../own-names.ts';
import { decodeDocument } from '../values/documents.ts';
import { readRawCursorDocuments } from '../raw/raw-batches.ts';
import { timeSeriesOptions } from './metadata.ts';
import { isServerCollection, timeSeriesName, type Namespace } from './names.ts';
import { isTransientMongoError } from '../transient-errors.ts';
import { mapSideBySide } from '../wire/distance.ts';

/** What it takes to list collections and to read their documents. */
export const MONGO_READ_COMMANDS = ['listDatabases', 'listCollections', 'listIndexes', 'find', 'getMore'] as const;

export interface ListedCollection {
  readonly database: string;
  readonly name: string;
  readonly type: 'collection' | 'view' | 'timeseries';
  /** Exactly as listCollections gives them: the direction of an index may be an int, a long or a double, and must stay so. */
  readonly options: Document;
  readonly uuid: string | null;
  /** Of the collection that holds the documents; a time series keeps them in another one. Null for views. */
  readonly storedUuid: string | null;
  /** As listIndexes gives them, without namespaces. */
  readonly indexes: readonly Document[];
  /** Takes only these documents. */
  readonly filter?: Document;
}

/** Databases of users, and those the console made beside them. */
export async function listDatabases(client: MongoClient): Promise<readonly string[]> {
  const { databases } = await client.db('admin').admin().listDatabases({ nameOnly: true });
  return databases
    .map(({ name }) => name)
    .filter((name) => !SYSTEM_DATABASES.has(name))
    .sort();
}

/** Leaves out what the console made: otherwise a backup would grow with each restore. */
export async function listUserDatabases(client: MongoClient): Promise<readonly string[]> {
  const [names, own] = await Promise.all([listDatabases(client), readInternalNamespaces(client)]);
  return names.filter((name) => !own.hasDatabase(name));
}

export interface DatabasesByAccess {
  readonly allowed: readonly string[];
  /** User databases whose collections this user may not list, with what the server says. */
  readonly denied: ReadonlyMap<string, unknown>;
}

export async function groupDatabasesByAccess(client: MongoClient): Promise<DatabasesByAccess> {
  const databases = await listUserDatabases(client);
  const refusals = await mapSideBySide(client, databases, 1, async (database) => {
    try {
      await client.db(database).listCollections({}, { nameOnly: true }).toArray();
      return [];
    } catch (error) {
      if (!isRefused(error)) throw error;
      return [[database, error] as const];
    }
  });
  const denied = new Map<string, unknown>(refusals.flat());
  return { allowed: databases.filter((database) => !denied.has(database)), denied };
}

const INDEX_LISTS_AT_ONCE = 8;
const NAMESPACE_NOT_FOUND = 26;

/**
 * Collections, views and time series of a database, by name. Like mongodump it leaves out system collections. It skips what is being
 * dropped.
 */
export async function listCollections(
  client: MongoClient,
  database: string,
  wanted?: (entry: Document) => boolean,
): Promise<readonly ListedCollection[]> {
  const [isWanted, listed] = await Promise.all([
    wanted ?? readInternalNamespaces(client).then(userCollectionFilter),
    readRawCursorDocuments(client, database, { listCollections: 1 }),
  ]);
  const entries = listed.map(decodeDocument);
  const uuids = new Map(entries.map((entry) => [String(entry.name), uuidOf(entry)]));
  // A time series has buckets and no view while `$out` fills it, and for a moment while it is created.
  const unfinished = entries.flatMap(({ name: buckets, options }) => {
    const name = timeSeriesName(buckets);
    const isBare = name !== null && !uuids.has(name) && options?.timeseries;
    return isBare ? [{ name, type: 'timeseries', options: timeSeriesOptions(options) }] : [];
  });
  const found = await mapSideBySide(
    client,
    [...entries, ...unfinished].filter(isWanted),
    INDEX_LISTS_AT_ONCE,
    async (entry) => {
      const { name, type = 'collection', options = {} } = entry;
      const storedUuid = uuidOf(entry) ?? uuids.get(storageCollectionName({ name, type })) ?? null;
      const indexes =
        type === 'view' ? [] : await listFinishedIndexes(client, { database, name, type }).catch(unlessDropped);
      return indexes && { database, name, type, options, uuid: uuidOf(entry), storedUuid, indexes };
    },
  );
  return found.filter((each) => each !== null).sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Tells the entries of `listCollections` that a backup takes. */
export const userCollectionFilter =
  (own: InternalNamespaces) =>
  ({ name, type = 'collection' }: Document): boolean => {
    const collection = String(name);
    if (isServerCollection(collection) || own.hasCollection(collection)) return false;
    return type === 'collection' || type === 'view' || type === 'timeseries';
  };

function unlessDropped(error: unknown): null {
  // The code, too, comes in its BSON type.
  if (error instanceof MongoServerError && Number(error.code) === NAMESPACE_NOT_FOUND) return null;
  throw error;
}

function uuidOf({ info }: Document): string | null {
  return info?.uuid ? Buffer.from((info.uuid as BSON.Binary).buffer).toString('hex') : null;
}

export async function listIndexes(client: MongoClient, database: string, name: string): Promise<readonly Document[]> {
  const specs = await readRawCursorDocuments(client, database, { listIndexes: name });
  return specs.map(decodeDocument).map(withoutIndexNamespace);
}

/** `listIndexes` also lists those that are being built. Such a build may be aborted; if it is committed, the oplog says so. */
async function listFinishedIndexes(
  client: MongoClient,
  at: Namespace & Pick<ListedCollection, 'type'>,
): Promise<readonly Document[]> {
  const { database, name, ...raw } = await findStorageNamespace(client, at, at.type);
  const command = { listIndexes: name, includeBuildUUIDs: true, ...raw };
  const listed = await readRawCursorDocuments(client, database, command).catch((error: unknown) => {
    // Servers that only speak MongoDB's protocol lack the option, and a user need not be allowed to list the buckets of a series.
    if (error instanceof MongoServerError && !isTransientMongoError(error)) return null;
    throw error;
  });
  // An unfinished one comes as `{ spec, buildUUID }`, without a name of its own.
  const finished = listed?.map(decodeDocument).filter((spec) => 'name' in spec);
  if (finished && at.type !== 'timeseries') return finished.map(withoutIndexNamespace);
  // The buckets of a time series list its indexes in another form than its user gave them.
  const all = await listIndexes(client, at.database, at.name);
  return all.filter((spec) => finished?.some((each) => each['name'] === spec['name']) ?? true);
}

/** Servers before MongoDB 4.4 put the namespace into every spec. */
export function withoutIndexNamespace({ ns: _namespace, ...spec }: Document): Document {
  return spec;
}

/** The server's own counters: `count`, `size`, `avgObjSize`. */
export async function storageStatsOf(
  client: MongoClient,
  { database, name, ...raw }: StorageNamespace,
): Promise<Document> {
  // The storage engine's statistics are 60 kB for a collection with two indexes.
  const pipeline = [
    { $collStats: { storageStats: {} } },
    { $project: { 'storageStats.wiredTiger': 0, 'storageStats.indexDetails': 0 } },
  ];
  // The driver passes `rawData` on, though its types do not list it.
  const [stats] = await client
    .db(database)
    .collection(name)
    .aggregate(pipeline, raw as AggregateOptions)
    .toArray();
  return stats?.['storageStats'] ?? {};
}

/** Where commands find the stored documents. A time series without a view gives its buckets under its own name, to commands with `rawData`. */
export interface StorageNamespace extends Namespace {
  readonly rawData?: true;
}

/** Only a time series without a view has a UUID of its own. */
export function storageNamespaceOf(
  found: Pick<ListedCollection, 'database' | 'name' | 'type' | 'uuid'>,
): StorageNamespace {
  const { database, name, type, uuid } = found;
  if (type === 'timeseries' && uuid !== null) return { database, name, rawData: true };
  return { database, name: storageCollectionName(found) };
}

/** The same for what a restore has created: the target decides which form a time series has. */
export async function findStorageNamespace(
  client: MongoClient,
  at: Namespace,
  type: ListedCollection['type'],
): Promise<StorageNamespace> {
  const { database, name } = at;
  const [entry] = type === 'timeseries' ? await client.db(database).listCollections({ name }).toArray() : [];
  return storageNamespaceOf({ database, name, type, uuid: entry ? uuidOf(entry) : null });
}

/** The collection that really holds the documents of a time series with a view. Files of a set are named after it in any case. */
export function storageCollectionName({ name, type }: Pick<ListedCollection, 'name' | 'type'>): string {
  return type === 'timeseries' ? `system.buckets.${name}` : name;
}

export interface CollectionEntry {
  readonly type: 'collection' | 'view' | 'timeseries';
  readonly options: Document;
  /** Stays the same through renames inside a database; null for views. */
  readonly uuid: string | null;
}

export type CollectionsByName = ReadonlyMap<string, CollectionEntry>;

/** What there is in a database, or under one name. The definition of a view is compared exactly. */
export async function readCollectionsByName(
  client: MongoClient,
  database: string,
  name?: string,
): Promise<CollectionsByName> {
  const filter = name === undefined ? {} : { name };
  const entries = await readRawCursorDocuments(client, database, { listCollections: 1, filter });
  return new Map(
    entries.map(decodeDocument).map(({ name, type, options, info }) => [
      String(name),
      {
        type: (type ?? 'collection') as CollectionEntry['type'],
        options: (options ?? {}) as Document,
        uuid: info?.uuid === undefined ? null : String(info.uuid),
      },
    ]),
  );
}

const DATABASES_AT_ONCE = 4;

/** The same for several databases, by their names. A name may be repeated. */
export async function readCollectionsOfDatabases(
  client: MongoClient,
  databases: readonly string[],
): Promise<ReadonlyMap<string, CollectionsByName>> {
  const read = async (database: string) => [database, await readCollectionsByName(client, database)] as const;
  return new Map(await mapSideBySide(client, [...new Set(databases)], DATABASES_AT_ONCE, read));
}
