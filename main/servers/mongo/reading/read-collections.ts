// Sizes and indexes of all user collections. Measured on a secondary while none lags, a few collections at a time, so that
// a database with thousands of them is not felt. Views and time-series buckets are left out: they store nothing themselves.

import type { Collection, Document, MongoClient, ReadPreferenceMode } from 'mongodb';
import type { MongoCollection, MongoSummary } from '../../../../shared/model/mongo.ts';
import { mapConcurrently } from '../../../kit/at-once.ts';
import { aggregateTogether, STATS_TOGETHER } from '../collections/aggregate-together.ts';
import { isWithheld, isRefused, toMongoError } from '../errors.ts';
import { restoreIdOfDatabase, readInternalNamespaces, type InternalNamespaces } from '../own-names.ts';
import { bsonToNumber, subdocumentOf } from './set-status.ts';
import { describeRefusedCommands, type RefusedCommands } from '../rights.ts';

type Index = MongoCollection['indexes'][number];

const AT_ONCE = 4;
const TIMEOUT_MS = 10_000;
const ON_PRIMARY = { readPreference: 'primaryPreferred', maxTimeMS: TIMEOUT_MS } as const;

export class CollectionStatsReader {
  readonly #client: () => MongoClient;
  readonly #where: string;
  #refused: RefusedCommands = new Map();
  #known: Readonly<Record<string, MongoCollection>> = {};
  #turn = 0;
  /** Follows the newest reading of the members. */
  readPreference: ReadPreferenceMode = 'secondaryPreferred';

  constructor(client: () => MongoClient, where: string) {
    this.#client = client;
    this.#where = where;
  }

  /** Privileges the last reading missed. */
  get missing(): MongoSummary['missing'] {
    return describeRefusedCommands(this.#refused);
  }

  /** `in-turn`: of those that were measured before, only one is measured again. Each costs the server milliseconds. */
  async read(which: 'all' | 'in-turn' | readonly string[] = 'all'): Promise<Readonly<Record<string, MongoCollection>>> {
    const refused = new Map(which === 'all' ? [] : this.#refused);
    try {
      const collections = await this.#list(refused, (own, name) => !own.hasDatabase(name));
      if (typeof which !== 'string')
        return await this.#measure(
          collections.filter(({ namespace }) => which.includes(namespace)),
          refused,
        );
      const turn = collections.map(({ namespace }) => namespace).sort()[this.#turn++ % collections.length];
      const known = which === 'all' ? {} : this.#known;
      const isDue = ({ namespace }: Collection): boolean => namespace === turn || known[namespace] === undefined;
      const fresh = await this.#measure(collections.filter(isDue), refused);
      const rows = collections.flatMap((each) => (isDue(each) ? fresh : known)[each.namespace] ?? []);
      this.#known = Object.fromEntries(rows.map((row) => [row.namespace, row]));
      return this.#known;
    } catch (error) {
      throw toMongoError(error, this.#where);
    } finally {
      this.#refused = refused;
    }
  }

  /** Reads the collections that restores made beside. They are in no other reading: nobody is to be advised or warned of a copy. */
  async readRestored(): Promise<readonly MongoCollection[]> {
    const refused: RefusedCommands = new Map();
    try {
      const collections = await this.#list(
        refused,
        (own, name) => own.hasDatabase(name) && restoreIdOfDatabase(name) !== null,
      );
      return Object.values(await this.#measure(collections, refused));
    } catch (error) {
      throw toMongoError(error, this.#where);
    }
  }

  async #measure(
    collections: readonly Collection[],
    refused: RefusedCommands,
  ): Promise<Record<string, MongoCollection>> {
    const { readPreference } = this;
    const options = { readPreference, maxTimeMS: TIMEOUT_MS, size: STATS_TOGETHER };
    const [client, namespaces] = [this.#client(), collections.map(({ namespace }) => namespace)];
    const stats = await aggregateTogether(client, namespaces, STORAGE_STATS, options);
    const uses = await aggregateTogether(client, namespaces, INDEX_STATS, options);
    const rows = await mapConcurrently(collections, AT_ONCE, async (collection) => {
      const [own, used] = [stats.get(collection.namespace)?.[0], uses.get(collection.namespace)];
      const sizes = own?.['storageStats']?.['indexSizes'] ?? {};
      // In the order of `listIndexes`. Only that lists the index of a clustered collection.
      const specs = Object.keys(sizes).map((index) => used?.find(({ name }) => name === index)?.['spec']);
      return '_id_' in sizes && specs.every(Boolean)
        ? collectionOf(collection.namespace, specs, own, used!)
        : readCollection(collection, refused, readPreference);
    });
    return Object.fromEntries(rows.flatMap((row) => (row === null ? [] : [[row.namespace, row]])));
  }

  async #list(
    refused: RefusedCommands,
    isWanted: (own: InternalNamespaces, database: string) => boolean,
  ): Promise<Collection[]> {
    const client = this.#client();
    const reply = await allowed('listDatabases', refused, () =>
      client.db('admin').command({ listDatabases: 1, nameOnly: true, authorizedDatabases: true }, ON_PRIMARY),
    );
    const names = ((reply?.['databases'] ?? []) as Document[]).map((database) => String(database['name']));
    const own = await readInternalNamespaces(client);
    const found: Collection[] = [];
    for (const name of names.filter((database) => isWanted(own, database))) {
      const database = client.db(name);
      const list = await allowed('listCollections', refused, () =>
        database.listCollections({}, { nameOnly: true, ...ON_PRIMARY }).toArray(),
      );
      for (const { name: collection, type } of list ?? []) {
        const isOfUser = !collection.startsWith('system.') && !own.hasCollection(collection);
        if (type === 'collection' && isOfUser) found.push(database.collection(collection));
      }
    }
    return found;
  }
}

/** The whole reply has hundreds of counters for each index. */
const READ_STATS = { count: 1, size: 1, storageSize: 1, indexSizes: 1, wiredTiger: { 'block-manager': 1 } };
const STORAGE_STATS = [{ $collStats: { storageStats: {} } }, { $project: { storageStats: READ_STATS } }];
const INDEX_STATS = [{ $indexStats: {} }];

/** Null for a collection that was dropped meanwhile. */
async function readCollection(
  collection: Collection,
  refused: RefusedCommands,
  readPreference: ReadPreferenceMode,
): Promise<MongoCollection | null> {
  const options = { readPreference, maxTimeMS: TIMEOUT_MS };
  const ask = (...stages: Document[]): Promise<Document[]> => collection.aggregate(stages, options).toArray();
  try {
    const [specs, stats, uses] = await Promise.all([
      allowed('listIndexes', refused, () => collection.listIndexes(options).toArray()),
      allowed('collStats', refused, () => ask(...STORAGE_STATS)),
      allowed('indexStats', refused, () => ask(...INDEX_STATS)),
    ]);
    return collectionOf(collection.namespace, specs, stats?.[0], uses);
  } catch (error) {
    if (toMongoError(error, collection.namespace).code !== 'not_found') throw error;
    // A secondary may not have a new collection yet.
    return readPreference === 'primaryPreferred' ? null : readCollection(collection, refused, 'primaryPreferred');
  }
}

function collectionOf(
  namespace: string,
  specs: readonly Document[] | null,
  stats: Document | undefined,
  uses: readonly Document[] | null,
): MongoCollection {
  const storage = subdocumentOf(stats ?? {}, 'storageStats');
  const sizes = subdocumentOf(storage, 'indexSizes');
  return {
    namespace,
    documents: bsonToNumber(storage['count']) ?? 0,
    dataBytes: bsonToNumber(storage['size']) ?? 0,
    storageBytes: bsonToNumber(storage['storageSize']) ?? 0,
    reusableBytes: bsonToNumber(
      subdocumentOf(subdocumentOf(storage, 'wiredTiger'), 'block-manager')['file bytes available for reuse'],
    ),
    indexes: (specs ?? []).map((spec) => indexOf(spec, sizes, uses)),
  };
}

function indexOf(spec: Document, sizes: Document, uses: readonly Document[] | null): Index {
  const name = String(spec['name']);
  const used = uses?.find((row) => row['name'] === name);
  return {
    name,
    key: keyOf(subdocumentOf(spec, 'key')),
    sizeBytes: bsonToNumber(sizes[name]) ?? 0,
    unique: spec['unique'] === true || name === '_id_',
    ttlSeconds: bsonToNumber(spec['expireAfterSeconds']),
    uses: used === undefined ? null : bsonToNumber(subdocumentOf(used, 'accesses')['ops']),
  };
}

/** Directions are numbers (1, -1), kinds are names (`text`, `2dsphere`, `hashed`). */
function keyOf(key: Document): Index['key'] {
  return Object.fromEntries(
    Object.entries(key).map(([field, kind]) => [field, typeof kind === 'string' ? kind : (bsonToNumber(kind) ?? 0)]),
  );
}

/** What `ask` gives; null where the user may not (noted by name). */
async function allowed<T>(privilege: string, refused: RefusedCommands, ask: () => Promise<T>): Promise<T | null> {
  try {
    return await ask();
  } catch (error) {
    if (!isRefused(error)) throw error;
    refused.set(privilege, isWithheld(error));
    return null;
  }
}
