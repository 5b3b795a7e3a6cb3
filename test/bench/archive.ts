// Archiving old documents beside what people write for it: a loop that copies a batch and deletes it by its ids. The loop compares nothing, loses
// what changes in between, and lets the other members fall behind as they may. How far they do is measured for both.

import type { Collection, Document, MongoClient } from 'mongodb';
import { Lifetime } from '../../shared/lifetime.ts';
import { runRunbook, startConsole } from '../fixtures/console.ts';
import { serversIn } from '../fixtures/servers.ts';
import { inTurn, median, timed, type BenchRow, scaled, turns } from './bench.ts';

const RUNS = turns(3);
const DOCUMENTS = scaled(60_000);
const BATCH = 500;
const TEXT = 'x'.repeat(400);
const MAX_LAG_MS = 10_000;

export async function bench(): Promise<readonly BenchRow[]> {
  const lifetime = new Lifetime('archive');
  try {
    const servers = await serversIn(lifetime);
    const set = await servers.mongoSet();
    const client = await set.connect();
    lifetime.add(() => client.close());
    const console = await startConsole({
      lifetime,
      folder: await servers.newFolder('console'),
      mongo: { seeds: set.seeds, name: set.name },
    });
    const lags: number[] = [];
    const worst: number[] = [];
    const looking = setInterval(
      () =>
        void lagOf(client).then(
          (lag) => lags.push(lag),
          () => undefined,
        ),
      500,
    );
    lifetime.add(() => clearInterval(looking));
    const { a: ours, b: peer } = await inTurn(
      RUNS,
      async () => {
        await fill(client);
        lags.length = 0;
        const tookMs = await timed(() =>
          runRunbook(console, 'mongo.archive', { namespace: 'shop.old', only: '{done: true}' }),
        );
        worst.push(Math.max(0, ...lags));
        return tookMs;
      },
      async () => {
        await fill(client);
        return timed(() =>
          copyAndDelete(client.db('shop').collection('old'), client.db('shop').collection('old_archive')),
        );
      },
    );
    return [
      {
        name: 'archiving old documents, the whole run',
        ours: DOCUMENTS / median(ours),
        peer: { name: 'copy-and-delete loop', value: DOCUMENTS / median(peer) },
        unit: 'documents/ms',
        bar: '≥ 1×',
        note: `${DOCUMENTS} documents of 400 bytes, each read back and compared; ${RUNS} runs each`,
      },
      {
        name: 'replicas behind while archiving, at worst',
        ours: Math.max(...worst),
        peer: null,
        unit: 'ms',
        bar: `≤ ${MAX_LAG_MS} ms`,
      },
    ];
  } finally {
    await lifetime.dispose();
  }
}

async function fill(client: MongoClient): Promise<void> {
  const shop = client.db('shop');
  await Promise.all(['old', 'old_archive'].map((name) => shop.collection(name).drop()));
  for (let from = 0; from < DOCUMENTS; from += 10_000)
    await shop
      .collection<{ _id: number }>('old')
      .insertMany(Array.from({ length: 10_000 }, (_, index) => ({ _id: from + index, done: true, text: TEXT })));
}

async function copyAndDelete(from: Collection, into: Collection): Promise<void> {
  const options = { writeConcern: { w: 'majority' } } as const;
  for (;;) {
    const batch: Document[] = await from.find({ done: true }).limit(BATCH).toArray();
    if (batch.length === 0) return;
    await into.insertMany(batch, options);
    await from.deleteMany({ _id: { $in: batch.map(({ _id }) => _id as never) } }, options);
  }
}

async function lagOf(client: MongoClient): Promise<number> {
  const { members } = await client.db('admin').command({ replSetGetStatus: 1 });
  const times = (members as readonly Document[]).map(({ optimeDate }) => new Date(optimeDate as Date).getTime());
  return Math.max(...times) - Math.min(...times);
}
