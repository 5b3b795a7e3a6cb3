// Figures of two collections that people compare: documents, bytes, options, indexes.

import { type MongoClient, MongoServerError, ObjectId } from 'mongodb';
import { aggregateTogether } from './aggregate-together.ts';
import { listCollections, storageStatsOf, type ListedCollection, type StorageNamespace } from './list-collections.ts';
import type { Namespace } from './names.ts';
import { mapSideBySide } from '../wire/distance.ts';

export interface CollectionTotals {
  readonly documents: number;
  readonly sizeBytes: number;
}

/** The server's own counters; zero if the collection is gone. */
export async function readCollectionTotals(client: MongoClient, place: Namespace): Promise<CollectionTotals> {
  try {
    const { count = 0, size = 0 } = await storageStatsOf(client, place);
    return { documents: Number(count), sizeBytes: Number(size) };
  } catch (error) {
    if (error instanceof MongoServerError && error.code === 26) return { documents: 0, sizeBytes: 0 };
    throw error;
  }
}

/** A pipeline may have 1,000 stages. */
const COUNTED_TOGETHER = 250;
const COUNTS_AT_ONCE = 4;
export const DOCUMENT_COUNT = [{ $collStats: { count: {} } }];

/** The server's own counters of documents, by namespace. One pipeline asks for many collections of a database. */
export async function readDocumentCounts(
  client: MongoClient,
  places: readonly StorageNamespace[],
): Promise<ReadonlyMap<string, number>> {
  const plain = places.flatMap(({ database, name, rawData }) => (rawData ? [] : `${database}.${name}`));
  // The pipeline needs the privilege collStats, which `count` does not.
  const together = await aggregateTogether(client, plain, DOCUMENT_COUNT, { size: [2, COUNTED_TOGETHER] });
  const counts = new Map([...together].map(([namespace, rows]) => [namespace, Number(rows[0]?.['count'] ?? 0)]));
  const left = places.filter(({ database, name }) => !counts.has(`${database}.${name}`));
  await mapSideBySide(client, left, COUNTS_AT_ONCE, async ({ database, name, rawData }) => {
    const { n } = await client.db(database).command({ count: name, ...(rawData && { rawData }) });
    counts.set(`${database}.${name}`, Number(n));
  });
  return counts;
}

/** Counting stops here. */
export const MAX_NEW_DOCUMENTS_COUNTED = 10_000;
const NEWER_LIMIT_MS = 2000;
/** An _id from later than this was not made by a clock. */
const CLOCKS_APART_MS = 86_400_000;

/** Counts documents made between two moments, as far as their _id tells, up to {@link MAX_NEW_DOCUMENTS_COUNTED}. Null if that cannot be told. */
export async function countDocumentsCreatedSince(
  client: MongoClient,
  { database, name }: Namespace,
  fromMs: number,
  nowMs: number,
): Promise<number | null> {
  const collection = client.db(database).collection(name);
  const after = (atMs: number) => ({ _id: { $gt: ObjectId.createFromTime(Math.floor(atMs / 1000) + 1) } });
  const limits = { maxTimeMS: NEWER_LIMIT_MS };
  try {
    if ((await collection.countDocuments(after(nowMs + CLOCKS_APART_MS), { limit: 1, ...limits })) > 0) return null;
    return await collection.countDocuments(after(fromMs), { limit: MAX_NEW_DOCUMENTS_COUNTED, ...limits });
  } catch (error) {
    if (error instanceof MongoServerError) return null;
    throw error;
  }
}

/** Options and indexes by `database.collection`, without collections that are not there. */
export async function readCollectionDefinitions(
  client: MongoClient,
  places: readonly Namespace[],
): Promise<ReadonlyMap<string, ListedCollection>> {
  const shapes = new Map<string, ListedCollection>();
  await mapSideBySide(client, [...Map.groupBy(places, (place) => place.database)], 1, async ([database, mine]) => {
    const wanted = new Set(mine.map(({ name }) => name));
    for (const found of await listCollections(client, database, ({ name }) => wanted.has(String(name))))
      shapes.set(`${database}.${found.name}`, found);
  });
  return shapes;
}
