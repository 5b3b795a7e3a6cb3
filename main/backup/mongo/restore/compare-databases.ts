// Compares restored databases with the set and names every difference, not only the first: documents by count and hash, indexes, options
// with validators, views.

import type { MongoClient } from 'mongodb';
import type { CollectionManifest } from '../../set/manifest.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import type { RateLimiter } from '../../workers/pace.ts';
import { collectionExpiryOf, enableCollectionTtl, withExpiry } from '../../../servers/mongo/collections/expiry.ts';
import { type ListedCollection, listCollections } from '../../../servers/mongo/collections/list-collections.ts';
import { type CollectionMetadata, diffCollectionMetadata } from '../../../servers/mongo/collections/metadata.ts';
import { accountCollections, namespaceOf, type Namespace } from '../../../servers/mongo/collections/names.ts';
import { compareCollectionDigests, readCollectionDigest, readCollectionMetadata } from './load-collection.ts';

export interface MongoDifference {
  readonly kind: 'missing' | 'documents' | 'content' | 'indexes' | 'options';
  /** `shop.orders`, as in the set. */
  readonly where: string;
}

export interface CompareDatabasesOptions {
  readonly client: MongoClient;
  readonly set: OpenedBackup;
  readonly collections: readonly CollectionManifest[];
  /** Where a collection of the set was restored to. */
  readonly placeOf: (collection: CollectionManifest) => Namespace;
  /** Namespaces in which the restore found a fault. It alone can compare the documents of a collection that the set's oplog changes. */
  readonly incomplete: ReadonlySet<string>;
  readonly pace: RateLimiter;
  readonly signal: AbortSignal;
  readonly onDocuments: (documents: number, bytes: number) => void;
}

/** Empty if everything is as in the set. */
export async function compareDatabases(options: CompareDatabasesOptions): Promise<readonly MongoDifference[]> {
  const { client, collections, placeOf } = options;
  const differences: MongoDifference[] = [];
  for (const [database, mine] of Map.groupBy(collections, (each) => placeOf(each).database)) {
    const found = new Map((await listCollections(client, database)).map((each) => [each.name, each]));
    for (const collection of mine) {
      const there = found.get(placeOf(collection).name);
      const kinds = there?.type === collection.type ? await compareOne(collection, there, options) : ['missing'];
      differences.push(...kinds.map((kind) => ({ kind, where: namespaceOf(collection) }) as MongoDifference));
    }
  }
  return differences;
}

async function compareOne(collection: CollectionManifest, found: ListedCollection, options: CompareDatabasesOptions) {
  const at = options.placeOf(collection);
  const metadata = await readCollectionMetadata(options.set, collection);
  const content = collection.replay
    ? options.incomplete.has(namespaceOf(collection)) && 'content'
    : collection.type !== 'view' &&
      compareCollectionDigests(await readCollectionDigest({ ...options, collection, at }), collection);
  const now = await expiringAgain(options.client, at, found, metadata);
  return [...(content ? [content] : []), ...diffCollectionMetadata(now, metadata)];
}

/** Documents beside do not expire. They expire again for the comparison, as after a cut-over, so that this is compared, too. */
async function expiringAgain(
  client: MongoClient,
  at: Namespace,
  found: ListedCollection,
  metadata: CollectionMetadata,
) {
  const expiry = collectionExpiryOf(metadata);
  if (expiry === null) return found;
  // `collMod` sets no TTL on an index of a time series. A cut-over builds that index anew.
  const isSeries = found.type === 'timeseries';
  await enableCollectionTtl(client, at, isSeries ? { ...expiry, indexes: {} } : expiry);
  const [now = found] = await listCollections(client, at.database, ({ name }) => name === at.name);
  return isSeries ? withExpiry(now, { ...expiry, seconds: null }) : now;
}

/**
 * Compares the users and roles that an empty server got: every field, with restrictions and hashes of passwords. `collections`: all of the
 * set.
 */
export async function compareUsersAndRoles(
  options: Pick<CompareDatabasesOptions, 'client' | 'collections' | 'pace' | 'signal'>,
): Promise<readonly MongoDifference[]> {
  const { users, roles } = accountCollections(options.collections);
  const differences: MongoDifference[] = [];
  for (const collection of [users, roles].filter((each) => each !== null)) {
    const reading = { ...options, collection, at: collection, onDocuments: () => undefined };
    const kind = compareCollectionDigests(await readCollectionDigest(reading), collection);
    if (kind) differences.push({ kind, where: namespaceOf(collection) });
  }
  return differences;
}
