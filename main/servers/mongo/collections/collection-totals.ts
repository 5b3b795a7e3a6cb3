// Figures of two collections that people compare: documents, bytes, options, indexes.

import { type MongoClient, MongoServerError, ObjectId } from 'mongodb';
import { listCollections, storageStatsOf, type ListedCollection } from './list-collections.ts';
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
