// Figures of two collections that people compare: documents, bytes, options, indexes.

import { type MongoClient, MongoServerError, ObjectId } from 'mongodb';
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

/** The server's own counters of documents, by namespace. One pipeline asks for many collections of a database. */
export async function readDocumentCounts(
  client: MongoClient,
  places: readonly StorageNamespace[],
): Promise<ReadonlyMap<string, number>> {
  type Count = readonly [namespace: string, documents: number];
  const alone = async ({ database, name, rawData }: StorageNamespace): Promise<Count> => {
    const { n } = await client.db(database).command({ count: name, ...(rawData && { rawData }) });
    return [`${database}.${name}`, Number(n)];
  };
  const together = async (some: readonly StorageNamespace[]): Promise<readonly Count[]> => {
    const pipeline = [{ $collStats: { count: {} } }];
    const stages = [...pipeline, ...some.slice(1).map(({ name: coll }) => ({ $unionWith: { coll, pipeline } }))];
    const cursor = client
      .db(some[0]!.database)
      .collection(some[0]!.name)
      .aggregate(stages, { batchSize: some.length + 1 });
    return (await cursor.toArray()).map(({ ns, count }) => [String(ns), Number(count)]);
  };
  const groups = [...Map.groupBy(places, ({ database }) => database).values()].flatMap((own) => [
    ...Map.groupBy(own, (_, index) => Math.floor(index / COUNTED_TOGETHER)).values(),
  ]);
  const counts = await mapSideBySide(client, groups, 1, async (some) => {
    const oneByOne = () => mapSideBySide(client, some, COUNTS_AT_ONCE, alone);
    if (some.length === 1 || some.some(({ rawData }) => rawData)) return oneByOne();
    // The pipeline needs the privilege collStats, and fails if one of the collections has just been dropped.
    return together(some).catch((error: unknown) =>
      error instanceof MongoServerError ? oneByOne() : Promise.reject(error),
    );
  });
  return new Map(counts.flat());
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
