// Copies what MongoDB cannot rename (a time series, stored functions) to a free name, through this machine and byte for byte.

import type { MongoClient } from 'mongodb';
import { damaged } from '../../../kit/damage.ts';
import { NO_RATE_LIMIT } from '../../workers/pace.ts';
import { eachBsonDocument } from '../../../servers/mongo/raw/bson.ts';
import { insertRawDocuments } from '../../../servers/mongo/raw/insert-raw.ts';
import { batchSizeOf, readRawBatches } from '../../../servers/mongo/raw/raw-batches.ts';
import { type CollectionExpiry, enableCollectionTtl, withExpiry } from '../../../servers/mongo/collections/expiry.ts';
import {
  listCollections,
  findStorageNamespace,
  storageNamespaceOf,
  type ListedCollection,
  readCollectionsByName,
} from '../../../servers/mongo/collections/list-collections.ts';
import { buildIndexes, type IndexBuildFailures } from '../../../servers/mongo/collections/build-indexes.ts';
import { compareCollectionDigests, readCollectionDigest } from '../restore/load-collection.ts';
import { namespaceOf, type Namespace } from '../../../servers/mongo/collections/names.ts';
import { createCollection } from '../../../servers/mongo/collections/create-and-drop.ts';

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
}: CopyCollectionOptions): Promise<IndexBuildFailures> {
  const [found] = await listCollections(client, from.database, ({ name }) => name === from.name);
  if (!found) throw damaged('damage.collection-gone', { database: from.database, name: from.name });
  if (!(await readCollectionsByName(client, to.database, to.name)).has(to.name))
    await createCollection(client, to, found);
  const target = await findStorageNamespace(client, to, found.type);
  const { name: collection, ...place } = storageNamespaceOf(found);
  const batches = readRawBatches({ client, ...place, collection, level: 'local', batchSize: batchSizeOf(0), signal });
  for await (const { array } of batches) {
    const parts: Buffer[] = [];
    eachBsonDocument(array, (start, end) => parts.push(array.subarray(start, end)));
    await insertRawDocuments(client, target, parts);
  }
  await requireSame(client, found.type, from, to, signal);
  const faults = await buildIndexes(client, to, withExpiry(found, expiry), signal);
  if (expiry) await enableCollectionTtl(client, to, { ...expiry, indexes: {} });
  return faults;
}

async function requireSame(
  client: MongoClient,
  type: ListedCollection['type'],
  from: Namespace,
  to: Namespace,
  signal: AbortSignal,
) {
  const collection = { type, documents: 0, sizeBytes: 0 };
  const options = { client, collection, signal, pace: NO_RATE_LIMIT, onDocuments: () => undefined };
  const copy = await readCollectionDigest({ ...options, at: to });
  if (compareCollectionDigests(await readCollectionDigest({ ...options, at: from }), copy) === null) return;
  throw damaged('damage.not-what-restored-clients-may', { namespace: namespaceOf(to) });
}
