// What the servers remember of a restore that was compared: the collections it made and, once they are in place, what had their names
// before. There is one document per restore in the console's own database, so that every console can cut over, go back and release.

import { z } from 'zod';
import type { Collection, MongoClient } from 'mongodb';
import { MARSAD_DATABASE } from '../../../servers/mongo/mongo-access.ts';
import { RESTORES_COLLECTION } from '../../../servers/mongo/own-names.ts';
import { CollectionExpiry } from '../../../servers/mongo/collections/expiry.ts';

const Bearer = z.union([
  z.object({ type: z.literal('collection'), uuid: z.string().nullable() }),
  z.object({ type: z.literal('view'), definition: z.string() }),
]);

const RestoredCollection = z.object({
  /** Its final name. */
  database: z.string(),
  name: z.string(),
  restored: z.union([Bearer, z.object({ type: z.literal('timeseries') })]),
  /** The count when they were compared; null for views. */
  documents: z.number().nullable(),
  /** When its documents expire once it is in place. */
  expiry: CollectionExpiry.optional(),
  /** What had the name at the cut-over; absent before that. */
  was: Bearer.nullable().optional(),
});

const RestoredRecord = z.object({
  id: z.string(),
  set: z.string(),
  /** The moment that the data show. */
  momentMs: z.number(),
  restoredMs: z.number(),
  by: z.string(),
  collections: z.array(RestoredCollection),
  /** Namespaces that the restore left out, or restored without some documents or indexes. */
  incomplete: z.array(z.string()).optional(),
});

export type RestoredCollection = z.output<typeof RestoredCollection>;
export type RestoredRecord = z.output<typeof RestoredRecord>;

interface Stored {
  readonly _id: string;
  readonly record?: unknown;
  readonly settled?: number;
}

function stored(client: MongoClient): Collection<Stored> {
  return client.db(MARSAD_DATABASE).collection<Stored>(RESTORES_COLLECTION, { writeConcern: { w: 'majority' } });
}

export async function writeRestoredRecord(client: MongoClient, record: RestoredRecord): Promise<void> {
  await stored(client).updateOne({ _id: record.id }, { $set: { record } }, { upsert: true });
}

/** Resolves once a majority has this write and all before it. */
export async function awaitMajority(client: MongoClient, id: string): Promise<void> {
  await stored(client).updateOne({ _id: id }, { $inc: { settled: 1 } }, { upsert: true });
}

/** From now on, names with this id belong to the console. False if they did already. */
export async function registerRestoreId(client: MongoClient, id: string): Promise<boolean> {
  const { upsertedCount } = await stored(client).updateOne(
    { _id: id },
    { $setOnInsert: { settled: 0 } },
    { upsert: true },
  );
  return upsertedCount === 1;
}

/** Keeps the id: a replay of the oplog may meet these collections long after they are gone. */
export async function clearRestoredRecord(client: MongoClient, id: string): Promise<void> {
  await stored(client).updateOne({ _id: id }, { $unset: { record: 1 } });
}

/** Newest first. Leaves out what it does not understand of other versions. */
export async function readRestoredRecords(client: MongoClient): Promise<readonly RestoredRecord[]> {
  const documents = await stored(client).find().toArray();
  return documents
    .flatMap(({ record }) => {
      const parsed = RestoredRecord.safeParse(record);
      return parsed.success ? [parsed.data] : [];
    })
    .sort((a, b) => b.restoredMs - a.restoredMs);
}
