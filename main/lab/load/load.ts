// A gentle life for the lab: a shop whose customers browse, buy and leave, so that every chart moves. It may fail at any
// moment (failovers are what the lab is for): errors are never thrown, and never pile up.

import { setTimeout as delay } from 'node:timers/promises';
import { Cluster } from 'ioredis';
import { MongoClient, type Db } from 'mongodb';
import type { LabServers } from '../lab-servers.ts';
import { createSeededRandom } from '../sample/random.ts';
import { SAMPLE_KEY_TTL_SECONDS } from '../sample/sample-keys.ts';
import {
  sampleDocumentCounts,
  sampleProductId,
  SAMPLE_DATABASE,
  SAMPLE_SEED,
  precachedProductCount,
  type SampleDataSize,
} from '../sample/sample-shape.ts';
import { runMongoLoadOperation, findSampleProduct } from './load-mongo.ts';
import { runRedisLoadOperation, type LabLoadContext } from './load-redis.ts';
import { QUIET_HANDSHAKE } from '../servers/quiet-handshake.ts';

export interface LabLoadSwitch {
  /** Resolves when it is so. */
  set(wanted: 'on' | 'off'): Promise<void>;
}

/** About 120 operations of Redis a second and 16 of MongoDB: enough for every chart, and a laptop does not notice them. */
const TICK_MS = 250;
const REDIS_PER_TICK = 30;
const MONGO_PER_TICK = 4;
/** Share of the cache operations that look at a product. */
const BROWSING = 0.65;
/** Beyond this many unanswered operations the tick is left out: a fleet in trouble is not given more to do. */
const MAX_WAITING = 200;
const HIT_WAVE_MS = 90_000;
const PACE_WAVE_MS = 45_000;

export function createLabLoadSwitch({ redis, mongo }: LabServers, size: SampleDataSize): LabLoadSwitch {
  const cluster = redis?.mode === 'cluster' ? connectCluster(redis.seeds) : null;
  const options = { serverSelectionTimeoutMS: 4000, maxPoolSize: 8, appName: 'marsad-lab-load' };
  const database = mongo && new MongoClient(mongo.uri, options).db(SAMPLE_DATABASE);
  let stop: (() => Promise<void>) | null = null;
  return {
    async set(wanted) {
      if ((stop !== null) === (wanted === 'on')) return;
      const stopLast = stop;
      stop = wanted === 'on' ? startLoad(cluster, database, size) : null;
      await stopLast?.();
    },
  };
}

function connectCluster(seeds: readonly string[]): Cluster {
  const cluster = new Cluster([...seeds], {
    enableAutoPipelining: true,
    clusterRetryStrategy: () => 500,
    retryDelayOnFailover: 250,
    redisOptions: { commandTimeout: 4000, connectTimeout: 2000, connectionName: 'marsad-lab-load', ...QUIET_HANDSHAKE },
  });
  cluster.on('error', () => undefined); // the operation fails, too
  return cluster;
}

/** Returns what stops it, and resolves when nothing is under way any more. */
function startLoad(redis: Cluster | null, mongo: Db | null, size: SampleDataSize): () => Promise<void> {
  const generator = createSeededRandom(SAMPLE_SEED);
  const { products, users } = sampleDocumentCounts(size.documents);
  const context: LabLoadContext = { random: generator, users, products, codes: [] };
  const stopping = new AbortController();
  const waiting = new Set<Promise<unknown>>();

  const launch = (operation: Promise<unknown>): void => {
    const settled: Promise<unknown> = operation.catch(() => undefined).finally(() => waiting.delete(settled));
    waiting.add(settled);
  };

  /** Cache-aside, as the platform reads: the cache first, then the database, whose answer is kept for a while. */
  const browse = async (cache: Cluster, hitShare: number): Promise<void> => {
    const warm = precachedProductCount(products);
    const isHit = generator.next() < hitShare;
    const index = isHit ? generator.skewed(warm) : warm + generator.integer(0, products - warm - 1);
    const key = `product:${sampleProductId(index)}`;
    if ((await cache.get(key)) !== null || !mongo) return;
    const found = await findSampleProduct(mongo, index);
    const seconds = isHit ? SAMPLE_KEY_TTL_SECONDS.product : generator.integer(5, 40);
    if (found !== null) await cache.set(key, JSON.stringify(found), 'EX', seconds);
  };

  const run = async (): Promise<void> => {
    while (!stopping.signal.aborted) {
      const now = Date.now();
      const hitShare = 0.89 + 0.05 * Math.sin((now / HIT_WAVE_MS) * 2 * Math.PI);
      const pace = 1 + 0.35 * Math.sin((now / PACE_WAVE_MS) * 2 * Math.PI) + 0.1 * generator.next();
      const isTroubled = waiting.size >= MAX_WAITING;
      for (let count = Math.round(REDIS_PER_TICK * pace); redis && !isTroubled && count > 0; count--)
        launch(generator.next() < BROWSING ? browse(redis, hitShare) : runRedisLoadOperation(redis, context));
      for (let count = Math.round(MONGO_PER_TICK * pace); mongo && !isTroubled && count > 0; count--)
        launch(runMongoLoadOperation(mongo, context));
      await delay(TICK_MS, undefined, { signal: stopping.signal }).catch(() => undefined);
    }
  };
  const running = run();

  return async () => {
    stopping.abort();
    await running;
    await Promise.all(waiting);
  };
}
