// Copies what MongoDB cannot rename (a time series, stored functions) to a free name, through this machine and byte for byte.

import type { MongoClient } from 'mongodb';
import { damaged } from '../../set/errors.ts';
import { FREE_PACE } from '../../workers/pace.ts';
import { withPool } from '../../workers/worker-pool.ts';
import { eachDocument } from '../bson/bson.ts';
import { insertRaw } from '../bson/insert-raw.ts';
import { batchSizeOf, readRawBatches } from '../bson/raw-batches.ts';
import { type CollectionExpiry, startExpiry, withExpiry } from '../collections/expiry.ts';
import {
  listCollections,
  findStored,
  storageNamespaceOf,
  type FoundCollection,
} from '../collections/list-collections.ts';
import { buildIndexes, type IndexFaults } from '../restore/build-indexes.ts';
import { createCollection, differenceOf, readContent } from '../restore/load-collection.ts';
import { namespaceOf, type Namespace } from '../collections/names.ts';
import { readNames } from './put-in-place.ts';

export interface CopyCollectionOptions {
  readonly client: MongoClient;
  readonly from: Namespace;
  readonly to: Namespace;
  readonly expiry: CollectionExpiry | undefined;
  readonly signal: AbortSignal;
}

/** Can be repeated: it leaves what is there already. Throws `damaged` if the two differ in the end. */
export async function copyCollection({
  client,
  from,
  to,
  expiry,
  signal,
}: CopyCollectionOptions): Promise<IndexFaults> {
  const [found] = await listCollections(client, from.database, ({ name }) => name === from.name);
  if (!found) throw damaged('damage.collection-gone', { database: from.database, name: from.name });
  if (!(await readNames(client, to.database, to.name)).has(to.name)) await createCollection(client, to, found);
  const target = await findStored(client, to, found.type);
  const { name: collection, ...place } = storageNamespaceOf(found);
  const batches = readRawBatches({ client, ...place, collection, level: 'local', batchSize: batchSizeOf(0), signal });
  for await (const { array } of batches) {
    const parts: Buffer[] = [];
    eachDocument(array, (start, end) => parts.push(array.subarray(start, end)));
    if (parts.length > 0) await insertRaw(client, target, { parts, documents: parts.length, bytes: array.length });
  }
  await requireSame(client, found.type, from, to, signal);
  const faults = await buildIndexes(client, to, withExpiry(found, expiry), signal);
  if (expiry) await startExpiry(client, to, { ...expiry, indexes: {} });
  return faults;
}

async function requireSame(
  client: MongoClient,
  type: FoundCollection['type'],
  from: Namespace,
  to: Namespace,
  signal: AbortSignal,
) {
  const collection = { type, documents: 0, sizeBytes: 0 };
  await withPool(async (pool) => {
    const options = { client, collection, pool, signal, pace: FREE_PACE, onDocuments: () => undefined };
    const copy = await readContent({ ...options, at: to });
    if (differenceOf(await readContent({ ...options, at: from }), copy) === null) return;
    throw damaged('damage.not-what-restored-clients-may', { namespace: namespaceOf(to) });
  });
}
