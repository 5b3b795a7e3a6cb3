// What the applications of the lab's shop have in common. Each lists its operations, and how often it runs them.

import type { Cluster } from 'ioredis';
import type { Db, Document } from 'mongodb';
import type { SeededRandom } from '../sample/random.ts';
import { sampleCustomerId, sampleShopStoreId } from '../sample/sample-shape.ts';

/** Bounds every operation, so that a member that went away costs no more than this. */
export const BOUNDED = { maxTimeMS: 4000 } as const;

/** A lab may run with only one of its databases. */
export interface ShopContext {
  readonly redis: Cluster | null;
  readonly mongo: Db | null;
  readonly random: SeededRandom;
  readonly users: number;
  readonly products: number;
}

export type ShopOperation<Client> = readonly [perSecond: number, run: (client: Client) => Promise<unknown>];

export interface ShopApplication {
  readonly onRedis: readonly ShopOperation<Cluster>[];
  readonly onMongo: readonly ShopOperation<Db>[];
  /** Ends what it runs besides its operations. */
  stop?(): Promise<void>;
}

export function anyCustomer({ random, users }: ShopContext): string {
  return sampleCustomerId(random.skewed(users));
}

export function anyCartOwner({ random, users }: ShopContext): string {
  return sampleCustomerId(random.skewed(users / 4));
}

export function anyLeaderboard({ random }: ShopContext): string {
  return `leaderboard:${sampleShopStoreId(random.skewed(50))}`;
}

export function anyDeliveryQueue({ random }: ShopContext): string {
  return `queue:delivery:${random.skewed(20)}`;
}

/** The newest ten, as a screen shows them; those of each group together. */
export function findNewest(database: Db, collection: string, filter: Document, group?: string): Promise<Document[]> {
  const order = { ...(group !== undefined && { [group]: 1 }), createdAt: -1 } as const;
  return database.collection(collection).find(filter, BOUNDED).sort(order).limit(10).toArray();
}

export function setFields(database: Db, collection: string, filter: Document, fields: Document): Promise<unknown> {
  return database.collection(collection).updateOne(filter, { $set: { ...fields, updatedAt: new Date() } }, BOUNDED);
}

export function insertNow(database: Db, collection: string, document: Document): Promise<unknown> {
  return database.collection(collection).insertOne({ ...document, createdAt: new Date() }, BOUNDED);
}
