// A gentle life for the lab: a shop of four applications, each with its own name and connections, so that every chart moves. It may fail at
// any moment (failovers are what the lab is for): errors are never thrown, and never pile up.

import { setTimeout as delay } from 'node:timers/promises';
import { Cluster } from 'ioredis';
import { MongoClient } from 'mongodb';
import { discard, discardAs } from '../../../shared/errors/discard.ts';
import type { LabServers } from '../lab-servers.ts';
import { createSeededRandom } from '../sample/random.ts';
import { sampleDocumentCounts, SAMPLE_DATABASE, SAMPLE_SEED, type SampleDataSize } from '../sample/sample-shape.ts';
import { QUIET_HANDSHAKE } from '../servers/quiet-handshake.ts';
import { openCheckout } from './checkout.ts';
import { isRefusedByFence } from './open-side.ts';
import { openOrderWorker } from './order-worker.ts';
import { openSalesReport } from './sales-report.ts';
import type { ShopApplication, ShopContext, ShopOperation } from './shop.ts';
import { openStorefront } from './storefront.ts';

/** By the names that the servers see. Together they send about 120 operations a second to Redis and 25 to MongoDB. */
const APPLICATIONS: Readonly<Record<string, (shop: ShopContext) => ShopApplication>> = {
  storefront: openStorefront,
  checkout: openCheckout,
  'order-worker': openOrderWorker,
  'sales-report': openSalesReport,
};

const TICK_MS = 250;
/** Beyond this many unanswered operations an application leaves a tick out: a fleet in trouble is not given more to do. */
const MAX_WAITING = 150;
const PACE_WAVE_MS = 45_000;

/** Resolves when nothing is under way any more, and the connections are closed. */
export type StopLoad = () => Promise<void>;

/** `onFenced` hears of each write that the fence of a move may have refused. */
export function startLabLoad(servers: LabServers, size: SampleDataSize, onFenced: () => void = () => {}): StopLoad {
  const stops = Object.keys(APPLICATIONS).map((name, index) => startApplication(name, index, servers, size, onFenced));
  return async () => void (await Promise.all(stops.map((stop) => stop())));
}

function startApplication(
  name: string,
  index: number,
  servers: LabServers,
  size: SampleDataSize,
  onFenced: () => void,
): StopLoad {
  const redis = servers.redis?.mode === 'cluster' ? connectCluster(servers.redis.seeds, name) : null;
  const options = { serverSelectionTimeoutMS: 4000, maxPoolSize: 4, appName: name };
  const client = servers.mongo && new MongoClient(servers.mongo.uri, options);
  const mongo = client?.db(SAMPLE_DATABASE) ?? null;
  const random = createSeededRandom(SAMPLE_SEED + index);
  const { products, users } = sampleDocumentCounts(size.documents);
  const application = APPLICATIONS[name]!({ redis, mongo, random, users, products });
  const stopping = new AbortController();
  const waiting = new Set<Promise<unknown>>();
  /** What the last tick left of each operation. So rare writes come evenly, and a revert in a young lab knows them as usual. */
  const owed = new Map<unknown, number>();

  function launch<Client>(on: Client, operations: readonly ShopOperation<Client>[], seconds: number): void {
    for (const [perSecond, operation] of operations) {
      const due = (owed.get(operation) ?? 0) + perSecond * seconds;
      owed.set(operation, due % 1);
      for (let count = Math.floor(due); count > 0; count--) {
        const settled: Promise<unknown> = operation(on)
          .catch((error: unknown) => (isRefusedByFence(error) ? onFenced() : discard('tried-again', error)))
          .finally(() => waiting.delete(settled));
        waiting.add(settled);
      }
    }
  }

  async function run(): Promise<void> {
    while (!stopping.signal.aborted) {
      const pace = 1 + 0.35 * Math.sin((Date.now() / PACE_WAVE_MS) * 2 * Math.PI) + 0.1 * random.next();
      const seconds = waiting.size >= MAX_WAITING ? 0 : (pace * TICK_MS) / 1000;
      if (redis) launch(redis, application.onRedis, seconds);
      if (mongo) launch(mongo, application.onMongo, seconds);
      await delay(TICK_MS, undefined, { signal: stopping.signal }).catch(discardAs('wait-ended'));
    }
  }
  const running = run();

  return async () => {
    stopping.abort();
    await running;
    await Promise.allSettled([...waiting, application.stop?.()]);
    redis?.disconnect();
    await client?.close();
  };
}

function connectCluster(seeds: readonly string[], connectionName: string): Cluster {
  const cluster = new Cluster([...seeds], {
    enableAutoPipelining: true,
    clusterRetryStrategy: () => 500,
    retryDelayOnFailover: 250,
    redisOptions: { commandTimeout: 4000, connectTimeout: 2000, connectionName, ...QUIET_HANDSHAKE },
  });
  cluster.on('error', () => undefined); // the operation fails, too
  return cluster;
}
