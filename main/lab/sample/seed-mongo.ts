// Fills the lab's database with sample documents and builds their indexes. Only for servers the lab started.

import type { Db, Document, IndexDescription, MongoClient } from 'mongodb';
import { createSeededRandom } from './random.ts';
import { SAMPLE_DOCUMENT_FACTORIES, type SampleDocumentContext } from './sample-documents.ts';
import { SAMPLE_DATABASE, SAMPLE_SEED, sampleDocumentCounts, type SampleCollection } from './sample-shape.ts';

const BATCH = 2000;

export interface SeedMongoOptions {
  readonly documents: number;
  readonly nowMs: number;
  readonly onProgress?: (done: number, total: number) => void;
}

/** Resolves with the number of documents written. */
export async function seedMongo(
  client: MongoClient,
  { documents, nowMs, onProgress }: SeedMongoOptions,
): Promise<number> {
  const database = client.db(SAMPLE_DATABASE);
  const counts = sampleDocumentCounts(documents);
  const total = Object.values(counts).reduce((sum, count) => sum + count, 0);
  const context: SampleDocumentContext = { random: createSeededRandom(SAMPLE_SEED), nowMs, counts };
  const isSet = (await database.command({ hello: 1 }))['setName'] !== undefined;
  let done = 0;
  for (const [name, count] of Object.entries(counts) as [SampleCollection, number][]) {
    for (let first = 0; first < count; first += BATCH) {
      const batch: Document[] = [];
      for (let index = first; index < Math.min(count, first + BATCH); index++)
        batch.push(SAMPLE_DOCUMENT_FACTORIES[name](index, context));
      await database.collection(name).insertMany(batch, { ordered: false, writeConcern: { w: 1 } });
      done += batch.length;
      onProgress?.(done, total);
    }
    await buildIndexes(database, name, isSet);
  }
  return total;
}

/** All indexes of a collection in one command: one scan builds them all. */
async function buildIndexes(database: Db, name: SampleCollection, isSet: boolean): Promise<void> {
  await database.collection(name).createIndexes([...SAMPLE_INDEXES[name]], isSet ? { commitQuorum: 1 } : {});
}

const DAY_SECONDS = 86_400;

/** Compound, unique, sparse, partial, TTL, text, geo, hashed, wildcard and with a collation: backup and reindex meet every kind. */
export const SAMPLE_INDEXES: Readonly<Record<SampleCollection, readonly IndexDescription[]>> = {
  users: [
    { key: { accountNumber: 1 }, unique: true },
    { key: { email: 1 }, unique: true, collation: { locale: 'en', strength: 2 } },
    { key: { role: 1, status: 1 } },
    { key: { 'address.location': '2dsphere' } },
    { key: { 'preferences.$**': 1 } },
  ],
  products: [
    { key: { productId: 1 }, unique: true },
    { key: { sku: 1 }, unique: true },
    { key: { storeId: 1, status: 1 } },
    { key: { category: 1, price: -1 } },
    { key: { name: 'text', description: 'text', tags: 'text' }, name: 'product_search', weights: { name: 5, tags: 2 } },
  ],
  orders: [
    { key: { orderNumber: 1 }, unique: true },
    { key: { customerId: 1, orderStatus: 1, createdAt: -1 } },
    { key: { storeId: 1, createdAt: -1 } },
    {
      key: { customerId: 1, orderStatus: 1 },
      name: 'open_orders',
      partialFilterExpression: { orderStatus: { $in: ['pending', 'processing'] } },
    },
    { key: { 'deliveryAddress.location': '2dsphere' } },
  ],
  notifications: [
    { key: { recipientId: 1, isRead: 1, createdAt: -1 } },
    { key: { recipientId: 1, type: 1, createdAt: -1 } },
    { key: { createdAt: 1 }, expireAfterSeconds: 90 * DAY_SECONDS },
  ],
  wallet_transactions: [
    { key: { walletId: 1, createdAt: -1 } },
    { key: { walletId: 1, type: 1, status: 1 } },
    { key: { status: 1, createdAt: -1 } },
    { key: { transactionRef: 1 }, unique: true, sparse: true },
  ],
  carts: [
    { key: { customerId: 1, isActive: 1 } },
    { key: { customerId: 1, 'items.productId': 1 } },
    { key: { updatedAt: 1 } },
  ],
  audit_log: [
    { key: { createdAt: 1 }, expireAfterSeconds: 365 * DAY_SECONDS },
    { key: { actorId: 1, createdAt: -1 } },
    { key: { entityId: 'hashed' } },
  ],
};
