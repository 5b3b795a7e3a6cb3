// The data that is moved, and what the benchmark reads of each side. The servers hash their own content, so no code of Marsad or a peer judges a copy.

import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import type { MongoClient } from 'mongodb';
import type { MovedSystem } from '../../../shared/model/move.ts';
import type { TestServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { fillOrders } from '../backup/mongo-backup.ts';
import { scaled } from '../bench.ts';

/** The documents have 101 MB. */
export const ITEMS: Readonly<Record<MovedSystem, number>> = { redis: scaled(500_000), mongo: scaled(200_000) };
const AT_ONCE = 5000;

/** One side of one database. Its keys or documents have the numbers from 0 on. */
export interface Store {
  fill(items: number): Promise<void>;
  /** Changes each of these, as often as it is named. */
  write(numbers: readonly number[]): Promise<void>;
  /** What `write` changes. */
  read(numbers: readonly number[]): Promise<readonly unknown[]>;
  count(): Promise<number>;
  /** The indexes that are built. */
  indexes(): Promise<readonly unknown[]>;
  digest(): Promise<unknown>;
}

export async function inBatches(count: number, send: (places: number[]) => Promise<unknown>): Promise<void> {
  for (let first = 0; first < count; first += AT_ONCE)
    await send(Array.from({ length: Math.min(AT_ONCE, count - first) }, (_, offset) => first + offset));
}

export async function areEqual(sides: readonly Store[]): Promise<boolean> {
  const [source, target] = await Promise.all(sides.map((side) => Promise.all([side.digest(), side.indexes()])));
  return isDeepStrictEqual(source, target);
}

export const untilEqual = (sides: readonly Store[], intervalMs = 500) =>
  waitFor(() => areEqual(sides), { what: 'both sides are equal', intervalMs });

export type RedisStore = Awaited<ReturnType<typeof startRedis>>;

export async function startRedis(servers: TestServers) {
  const node = await servers.redisNode({ settings: { 'enable-debug-command': 'local' } });
  let connection = node.connect();
  servers.lifetime.add(() => connection.disconnect());
  /** A fence closes the connections. */
  const client = () => (connection.status === 'end' ? (connection = node.connect()) : connection);
  const send = async (commands: (string | number)[][]): Promise<unknown[]> =>
    (await client().pipeline(commands).exec())!.map(([error, reply]) => (assert.ifError(error), reply));
  const isCart = (number: number): boolean => number % 4 === 0;
  const keyOf = (number: number): string => `${isCart(number) ? 'cart' : 'session'}:${number}`;
  let version = 0;
  const writeOf = (number: number) =>
    isCart(number)
      ? ['hset', keyOf(number), 'customer', number * 7919, 'items', `sku-${number},sku-${number * 31}`, 'at', ++version]
      : ['set', keyOf(number), `${++version} ${number * 104_729}`.padEnd(120, String(number)), 'EX', 86_400];
  const write = async (numbers: readonly number[]) => void (await send(numbers.map(writeOf)));
  const store: Store = {
    fill: (items) => inBatches(items, write),
    write,
    read: (numbers) => send(numbers.map((each) => (isCart(each) ? ['hget', keyOf(each), 'at'] : ['get', keyOf(each)]))),
    count: () => client().dbsize(),
    indexes: async () => [],
    // It covers names, values and whether a key expires, but not when.
    digest: () => client().call('DEBUG', 'DIGEST'),
  };
  return { ...store, node, address: `127.0.0.1:${node.port}`, send, keyOf };
}

export type MongoStore = Awaited<ReturnType<typeof startMongo>>;

export async function startMongo(servers: TestServers, name: string) {
  const set = await servers.mongoSet({ name, members: [{}] });
  return { ...mongoStore(servers, await set.connect()), set };
}

export function mongoStore(servers: TestServers, client: MongoClient) {
  servers.lifetime.add(() => client.close());
  const db = client.db('bench', { readPreference: 'primaryPreferred' });
  const orders = db.collection<{ _id: number; total: number }>('orders_0');
  const command = (words: object) => db.command(words, { readPreference: 'primaryPreferred' });
  const store: Store = {
    fill: (items) => fillOrders(client, 1, items),
    async write(numbers) {
      await orders.bulkWrite(
        numbers.map((_id) => ({ updateOne: { filter: { _id }, update: { $inc: { total: 1 } } } })),
      );
    },
    async read(numbers) {
      const found = await orders.find({ _id: { $in: numbers } }, { projection: { total: 1 } }).toArray();
      const totals = new Map(found.map(({ _id, total }) => [_id, total]));
      return numbers.map((number) => totals.get(number));
    },
    count: () => orders.estimatedDocumentCount(),
    async indexes() {
      const { cursor } = await command({ listIndexes: orders.collectionName, includeBuildUUIDs: true });
      const all: { buildUUID?: unknown; spec?: { key: object }; key?: object }[] = cursor.firstBatch;
      return all.flatMap((each) => (each.buildUUID ? [] : JSON.stringify((each.spec ?? each).key))).sort();
    },
    digest: async () => (await command({ dbHash: 1 }))['collections'],
  };
  return { ...store, client, orders };
}
