// Somebody who writes to both stores all the time, and remembers what was acknowledged: Redis by the primary and one replica
// (WAIT 1), MongoDB by a majority. After every harm the page is turned: what was acknowledged must be there, and nothing that was never sent. It is then
// deleted, so that a long proof on a slow machine has no more to read at its end than at its beginning.

import { Cluster } from 'ioredis';
import type { MongoClient } from 'mongodb';
import { waitFor } from '../../fixtures/wait-for.ts';

/** What is wrong on a page: `redis 17`, `mongo 4`. */
export interface Page {
  /** Acknowledged, and gone. */
  readonly lost: readonly string[];
  /** There, and never sent. A write that was sent and not acknowledged may be there or not. */
  readonly invented: readonly string[];
}

export interface Ledger {
  /** Judges this page, and begins the next. */
  turnPage(): Promise<Page>;
  /** Stops writing. Returns how many writes were acknowledged on all pages. */
  close(): Promise<number>;
}

const PAUSE_MS = 20;
/** Keys of one tag live in one slot, so that one command reads them all. */
const TAGS = ['a', 'b', 'c', 'd'] as const;

/** The numbers below these were sent. A ledger counts on from the one before it, whose last writes are still there. */
const sent = { mongo: 0, redis: 0 };

/** `redisSeeds` null: it writes to MongoDB alone. */
export function openLedger(redisSeeds: readonly string[] | null, client: MongoClient): Ledger {
  const over = new AbortController();
  let acknowledged = 0;
  const books = [mongoStore(client), ...(redisSeeds === null ? [] : [redisStore(redisSeeds)])].map((store) => ({
    store,
    page: new Set<number>(),
  }));

  const writing = books.map(async (book) => {
    while (!over.signal.aborted) {
      const number = sent[book.store.name]++;
      if (await book.store.write(number).catch(() => false)) {
        book.page.add(number);
        acknowledged += 1;
      }
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  });

  async function turn(book: (typeof books)[number]): Promise<Page> {
    const { store, page } = book;
    const written = new Set(page);
    page.clear();
    const held = await waitFor(() => store.read(), { what: `${store.name} tells what it holds` });
    const isSent = ({ number }: Held): boolean => Number.isInteger(number) && number >= 0 && number < sent[store.name];
    const numbers = new Set(held.map(({ number }) => number));
    const invented = held.filter((each) => !isSent(each));
    const judged = [...invented, ...held.filter(({ number }) => written.has(number))];
    await store.remove(judged.map(({ id }) => id)).catch(() => 0); // what stays was sent, or is named again
    return {
      lost: [...written].filter((number) => !numbers.has(number)).map((number) => `${store.name} ${number}`),
      invented: invented.map(({ id }) => `${store.name} ${JSON.stringify(id)}`),
    };
  }

  return {
    async turnPage() {
      const pages = await Promise.all(books.map(turn));
      return { lost: pages.flatMap(({ lost }) => lost), invented: pages.flatMap(({ invented }) => invented) };
    },
    async close() {
      over.abort();
      await Promise.all(writing);
      for (const { store } of books) store.close?.();
      return acknowledged;
    },
  };
}

interface Held {
  readonly id: unknown;
  /** NaN: the write of no number looks like this. */
  readonly number: number;
}

interface Store {
  readonly name: keyof typeof sent;
  /** True: it was acknowledged. */
  write(number: number): Promise<boolean>;
  /** All that is there, whoever wrote it. */
  read(): Promise<readonly Held[]>;
  remove(ids: readonly unknown[]): Promise<unknown>;
  close?(): void;
}

function mongoStore(client: MongoClient): Store {
  const entries = client.db('ledger').collection<{ _id: number }>('entries', {
    writeConcern: { w: 'majority', wtimeoutMS: 2000 },
  });
  return {
    name: 'mongo',
    write: async (number) => (await entries.insertOne({ _id: number })).acknowledged,
    read: async () =>
      (await entries.find().toArray()).map(({ _id, ...more }) => ({
        id: _id,
        number: typeof _id === 'number' && Object.keys(more).length === 0 ? _id : Number.NaN,
      })),
    remove: (ids) => entries.deleteMany({ _id: { $in: ids as number[] } }),
  };
}

function redisStore(seeds: readonly string[]): Store {
  const cluster = new Cluster(
    seeds.map((seed) => ({ host: '127.0.0.1', port: Number(seed.split(':')[1]) })),
    { clusterRetryStrategy: () => 50, redisOptions: { commandTimeout: 2000 }, slotsRefreshTimeout: 500 },
  );
  cluster.on('error', () => undefined);

  async function readTag(tag: string): Promise<readonly Held[]> {
    // KEYS names no key, so it would go to any node. The script goes to the one that has the slot.
    const keys = (await cluster.eval("return redis.call('keys', KEYS[1])", 1, `ledger:{${tag}}:*`)) as string[];
    const values = keys.length === 0 ? [] : await cluster.mget(keys);
    return keys.map((id, index) => {
      const number = Number(values[index]);
      return { id, number: id === keyOf(number) && values[index] === String(number) ? number : Number.NaN };
    });
  }

  return {
    name: 'redis',
    async write(number) {
      const [set, wait] =
        (await cluster
          .pipeline([
            ['set', keyOf(number), String(number)],
            ['wait', '1', '1000'],
          ])
          .exec()) ?? [];
      return set?.[1] === 'OK' && Number(wait?.[1] ?? 0) >= 1;
    },
    read: async () => (await Promise.all(TAGS.map(readTag))).flat(),
    remove: (ids) => Promise.all(ids.map((id) => cluster.unlink(String(id)))),
    close: () => cluster.disconnect(),
  };
}

function tagOf(number: number): (typeof TAGS)[number] {
  return TAGS[number % TAGS.length]!;
}

function keyOf(number: number): string {
  return `ledger:{${tagOf(number)}}:${number}`;
}
