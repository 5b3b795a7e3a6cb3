// Keeps track of the collections while an oplog is replayed, with their options and indexes. Indexes are built afterwards: a TTL index
// would delete documents, and a unique one would refuse what later entries put right. Where an entry does not hold the spec that the source
// listed from then on, the server works it out on an empty collection.

import type { Document, MongoClient } from 'mongodb';
import type { Wording } from '../../../../shared/text.ts';
import { findStorageNamespace, listIndexes } from '../collections/list-collections.ts';
import { isIdOrClusteredIndex, type CollectionMetadata } from '../collections/metadata.ts';
import { type Namespace, timeSeriesName } from '../collections/names.ts';
import { dropDefaultTimeSeriesIndex, indexBuilder, isAcceptedByServer } from '../restore/build-indexes.ts';
import { createCollection, dropCollection } from '../restore/load-collection.ts';

export interface ReplayCollectionState extends CollectionMetadata {
  readonly database: string;
  /** A time series has its own name here, not that of its buckets. */
  readonly name: string;
  readonly type: 'collection' | 'view' | 'timeseries';
  /** Why it is not on the server: it could not be loaded, or a write to it was refused. Absent if it is there. */
  readonly leftOut?: string | Wording;
}

/** Where the empty collection is made, and dropped again. */
export interface ScratchCollectionContext {
  readonly client: MongoClient;
  readonly at: Namespace;
  readonly signal: AbortSignal;
}

/** Makes the collection that `create` of the oplog describes. */
export function collectionFromCreateOp(
  database: string,
  { create, idIndex, temp: _temp, ...options }: Document,
): ReplayCollectionState {
  const series = timeSeriesName(String(create)) ?? (options['timeseries'] ? String(create) : null);
  if (series === null)
    return { database, name: String(create), type: 'collection', options, indexes: idIndex ? [idIndex] : [] };
  // The server gives these two to the buckets of every time series.
  const { validator: _validator, clusteredIndex: _clustered, ...own } = options;
  return { database, name: series, type: 'timeseries', options: own, indexes: [] };
}

/** Adds the index of `createIndexes` or `commitIndexBuild`. For a time series the oplog has it as it is on the buckets. */
export async function collectionWithIndex(
  collection: ReplayCollectionState,
  spec: Document,
  scratch: ScratchCollectionContext,
): Promise<ReplayCollectionState> {
  if (collection.type !== 'timeseries') return withIndexSpec(collection, spec);
  const { client, at, signal } = scratch;
  // Beside some indexes the server keeps the spec that it was given for the measurements.
  const original = spec['originalSpec'] as Document | undefined;
  const listed = await listedAfter(collection, spec['name'], scratch, async () => {
    const target = original ? at : await findStorageNamespace(client, at, collection.type);
    await (await indexBuilder(client, target, collection.options, signal)).create([original ?? spec]);
  });
  return withIndexSpec(collection, listed ?? original ?? spec);
}

export function collectionWithoutIndex(collection: ReplayCollectionState, name: string): ReplayCollectionState {
  const isKept = (index: Document): boolean => (name === '*' ? isIdOrClusteredIndex(index) : index['name'] !== name);
  return { ...collection, indexes: collection.indexes.filter(isKept) };
}

/** `change` is the field `index` of `collMod`. */
export async function withChangedIndex(
  collection: ReplayCollectionState,
  change: Document,
  scratch: ScratchCollectionContext,
): Promise<ReplayCollectionState> {
  const spec = collection.indexes.find(({ name }) => name === change['name']);
  if (spec === undefined) return collection;
  const listed = await listedAfter(collection, spec['name'], scratch, async () => {
    const builder = await indexBuilder(scratch.client, scratch.at, collection.options, scratch.signal);
    await builder.create([spec]);
    await builder.modify(change);
  });
  return withIndexSpec(collection, listed ?? { ...spec, ...change });
}

/** It keeps the place of an index of the same name. */
export function withIndexSpec(collection: ReplayCollectionState, spec: Document): ReplayCollectionState {
  const byName = new Map([...collection.indexes, spec].map((each) => [each['name'], each]));
  return { ...collection, indexes: [...byName.values()] };
}

/** Undefined if the server refuses the work, as an older one may. It will then refuse the index at the end, too, where that is reported. */
async function listedAfter(
  { options, leftOut }: ReplayCollectionState,
  index: unknown,
  { client, at }: ScratchCollectionContext,
  work: () => Promise<void>,
): Promise<Document | undefined> {
  if (leftOut !== undefined) return undefined;
  const empty = { options, indexes: [] };
  await dropCollection(client, at); // An interrupted attempt may have left it.
  await createCollection(client, at, empty);
  await dropDefaultTimeSeriesIndex(client, at, empty);
  const listed = (await isAcceptedByServer(work())) ? await listIndexes(client, at.database, at.name) : [];
  await dropCollection(client, at);
  return listed.find(({ name }) => name === index);
}
