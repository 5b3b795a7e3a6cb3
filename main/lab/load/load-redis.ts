// What one customer does to the cache, one operation at a time: mostly reads, some writes, some keys that expire soon.

import type { Cluster } from 'ioredis';
import type { SeededRandom } from '../sample/random.ts';
import { SAMPLE_KEY_TTL_SECONDS, sampleSessionKey } from '../sample/sample-keys.ts';
import {
  sampleCustomerId,
  sampleProductId,
  sampleShopStoreId,
  SAMPLE_SHOP_STORE_COUNT,
} from '../sample/sample-shape.ts';

export interface LabLoadContext {
  readonly random: SeededRandom;
  readonly users: number;
  readonly products: number;
  /** One-time codes sent out and not asked for yet, oldest first. */
  readonly codes: string[];
}

const STREAM_LENGTH = 500;
const QUEUE_LENGTH = 200;
const CODES_UNDER_WAY = 30;

type Operation = (redis: Cluster, context: LabLoadContext) => Promise<unknown>;

/** Weight → operation; the weights add up to 100. */
const OPERATIONS: readonly (readonly [weight: number, operation: Operation])[] = [
  [16, (redis, { random, users }) => redis.hgetall(`user:${sampleCustomerId(random.skewed(users))}`)],
  [14, (redis, { random }) => redis.hget(sampleSessionKey(random.skewed(4000)), 'user')],
  [10, (redis, { random, users }) => redis.hgetall(`cart:{${sampleCustomerId(random.skewed(users / 4))}}:items`)],
  [10, (redis, { random, products }) => redis.incr(`analytics:views:${sampleProductId(random.skewed(products / 4))}`)],
  [10, writeCart],
  [7, sendCode],
  [5, checkCode],
  [
    8,
    (redis, { random }) => redis.zincrby(board(random), random.integer(1, 20), sampleCustomerId(random.skewed(2000))),
  ],
  [6, (redis, { random }) => redis.zrevrange(board(random), 0, 9)],
  [6, noteView],
  [4, workQueue],
  [
    4,
    (redis, { random }) =>
      redis.hincrby(`store:${sampleShopStoreId(random.skewed(SAMPLE_SHOP_STORE_COUNT))}`, 'orders', 1),
  ],
];

export function runRedisLoadOperation(redis: Cluster, context: LabLoadContext): Promise<unknown> {
  return pickByWeight(OPERATIONS, context.random)(redis, context);
}

/** By weight. */
export function pickByWeight<Operation>(
  operations: readonly (readonly [number, Operation])[],
  random: SeededRandom,
): Operation {
  let place = random.integer(0, 99);
  return operations.find(([weight]) => (place -= weight) < 0)![1];
}

function board(random: SeededRandom): string {
  return `leaderboard:${sampleShopStoreId(random.skewed(50))}`;
}

function noteView(redis: Cluster, { random, products }: LabLoadContext): Promise<unknown> {
  const view = ['type', 'view', 'product', sampleProductId(random.skewed(products))];
  return redis.xadd(`events:${random.skewed(20)}`, 'MAXLEN', '~', STREAM_LENGTH, '*', ...view);
}

async function sendCode(redis: Cluster, { random, codes }: LabLoadContext): Promise<void> {
  const key = `otp:${random.hex(10)}`;
  codes.push(key);
  if (codes.length > 2 * CODES_UNDER_WAY) codes.shift();
  await redis.set(key, random.hex(6), 'EX', random.integer(2, 12));
}

/** Some customers are too slow: the code has expired, which the server notices at this moment. */
async function checkCode(redis: Cluster, { codes }: LabLoadContext): Promise<void> {
  const key = codes.length > CODES_UNDER_WAY ? codes.shift() : undefined;
  if (key !== undefined) await redis.getdel(key);
}

/** Both keys of a cart share a hash tag, so they live on one node. */
async function writeCart(redis: Cluster, { random, users, products }: LabLoadContext): Promise<void> {
  const cart = `cart:{${sampleCustomerId(random.skewed(users / 4))}}`;
  await redis.hset(`${cart}:items`, sampleProductId(random.skewed(products)), String(random.integer(1, 3)));
  await redis.set(`${cart}:total`, random.integer(5, 900).toFixed(2), 'EX', SAMPLE_KEY_TTL_SECONDS.cart);
}

async function workQueue(redis: Cluster, { random }: LabLoadContext): Promise<void> {
  const queue = `queue:delivery:${random.skewed(20)}`;
  const length = await redis.lpush(queue, JSON.stringify({ order: random.integer(0, 30_000) }));
  if (length > QUEUE_LENGTH) await redis.ltrim(queue, 0, QUEUE_LENGTH - 1);
  else if (random.next() < 0.8) await redis.rpop(queue);
}
