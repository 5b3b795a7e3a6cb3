// The shop's storefront: customers sign in, browse products through a cache, and fill their carts.

import type { Cluster } from 'ioredis';
import { SAMPLE_KEY_TTL_SECONDS, sampleSessionKey } from '../sample/sample-keys.ts';
import { precachedProductCount, sampleProductId } from '../sample/sample-shape.ts';
import {
  anyCartOwner,
  anyCustomer,
  BOUNDED,
  findNewest,
  setFields,
  type ShopApplication,
  type ShopContext,
} from './shop.ts';

const HIT_WAVE_MS = 90_000;
const STREAM_LENGTH = 500;
const CODES_UNDER_WAY = 30;

export function openStorefront(shop: ShopContext): ShopApplication {
  const { random, products } = shop;
  /** One-time codes sent out and not asked for yet, oldest first. */
  const codes: string[] = [];
  return {
    onRedis: [
      [78, (redis) => browse(redis, shop)],
      [7, (redis) => redis.hgetall(`user:${anyCustomer(shop)}`)],
      [6, (redis) => redis.hget(sampleSessionKey(random.skewed(4000)), 'user')],
      [4, (redis) => redis.incr(`analytics:views:${sampleProductId(random.skewed(products / 4))}`)],
      [4, (redis) => fillCart(redis, shop)],
      [3, (redis) => sendCode(redis, shop, codes)],
      [2, (redis) => checkCode(redis, codes)],
      [2.5, (redis) => noteView(redis, shop)],
    ],
    onMongo: [
      [3, (database) => findNewest(database, 'orders', { customerId: anyCustomer(shop) }, 'orderStatus')],
      [3, (database) => database.collection('users').findOne({ accountNumber: anyCustomer(shop) }, BOUNDED)],
      [2, (database) => findNewest(database, 'notifications', { recipientId: anyCustomer(shop), isRead: false })],
      [1.5, (database) => setFields(database, 'carts', { customerId: anyCartOwner(shop) }, {})],
    ],
  };
}

/** Cache-aside: the cache first, then the database, whose answer is kept for a while. */
async function browse(redis: Cluster, { mongo, random, products }: ShopContext): Promise<void> {
  const warm = precachedProductCount(products);
  // The trough stays clear of the limit of the hit rate, or a short reading of a healthy lab would find a problem.
  const isHit = random.next() < 0.93 + 0.03 * Math.sin((Date.now() / HIT_WAVE_MS) * 2 * Math.PI);
  const productId = sampleProductId(isHit ? random.skewed(warm) : warm + random.integer(0, products - warm - 1));
  const key = `product:${productId}`;
  if ((await redis.get(key)) !== null || !mongo) return;
  const found = await mongo.collection('products').findOne({ productId }, { ...BOUNDED, projection: { _id: 0 } });
  const seconds = isHit ? SAMPLE_KEY_TTL_SECONDS.product : random.integer(5, 40);
  if (found !== null) await redis.set(key, JSON.stringify(found), 'EX', seconds);
}

function noteView(redis: Cluster, { random, products }: ShopContext): Promise<unknown> {
  const view = ['type', 'view', 'product', sampleProductId(random.skewed(products))];
  return redis.xadd(`events:${random.skewed(20)}`, 'MAXLEN', '~', STREAM_LENGTH, '*', ...view);
}

async function sendCode(redis: Cluster, { random }: ShopContext, codes: string[]): Promise<void> {
  const key = `otp:${random.hex(10)}`;
  codes.push(key);
  if (codes.length > 2 * CODES_UNDER_WAY) codes.shift();
  await redis.set(key, random.hex(6), 'EX', random.integer(2, 12));
}

/** Some customers are too slow: the code has expired, which the server notices at this moment. */
async function checkCode(redis: Cluster, codes: string[]): Promise<void> {
  const key = codes.length > CODES_UNDER_WAY ? codes.shift() : undefined;
  if (key !== undefined) await redis.getdel(key);
}

/** Both keys of a cart share a hash tag, so they live on one node. */
async function fillCart(redis: Cluster, shop: ShopContext): Promise<void> {
  const { random, products } = shop;
  const cart = `cart:{${anyCartOwner(shop)}}`;
  await redis.hset(`${cart}:items`, sampleProductId(random.skewed(products)), String(random.integer(1, 3)));
  await redis.set(`${cart}:total`, random.integer(5, 900).toFixed(2), 'EX', SAMPLE_KEY_TTL_SECONDS.cart);
}
