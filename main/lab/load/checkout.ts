// The shop's checkout: it reads a cart, takes the payment, and leaves the rest of the order to the worker.

import type { Agenda } from 'agenda';
import type { Cluster } from 'ioredis';
import { Decimal128, Int32, type Db } from 'mongodb';
import {
  sampleCustomerId,
  sampleProductId,
  sampleShopStoreId,
  SAMPLE_SHOP_STORE_COUNT,
  sampleWalletId,
} from '../sample/sample-shape.ts';
import { CONFIRM_ORDER, openJobQueue, type OrderJob } from './job-queue.ts';
import {
  anyCartOwner,
  anyDeliveryQueue,
  anyLeaderboard,
  findNewest,
  insertNow,
  type ShopApplication,
  type ShopContext,
} from './shop.ts';

const QUEUE_LENGTH = 200;
/** Some jobs wait at any moment, and the worker's writes still begin with the lab. A revert takes a new kind of write for a suspect. */
const CONFIRM_AFTER_MS = 3000;

export function openCheckout(shop: ShopContext): ShopApplication {
  const { mongo, random, users } = shop;
  const jobs = mongo && openJobQueue(mongo, 'checkout');
  return {
    onRedis: [
      [4, (redis) => redis.hgetall(`cart:{${anyCartOwner(shop)}}:items`)],
      [3, (redis) => redis.zincrby(anyLeaderboard(shop), random.integer(1, 20), sampleCustomerId(random.skewed(2000)))],
      [
        1.5,
        (redis) => redis.hincrby(`store:${sampleShopStoreId(random.skewed(SAMPLE_SHOP_STORE_COUNT))}`, 'orders', 1),
      ],
      [1.5, (redis) => requestDelivery(redis, shop)],
    ],
    onMongo: [
      [
        1.5,
        (database) => findNewest(database, 'wallet_transactions', { walletId: sampleWalletId(random.skewed(users)) }),
      ],
      [1, (database) => placeOrder(database, jobs!, shop)],
    ],
  };
}

async function requestDelivery(redis: Cluster, shop: ShopContext): Promise<void> {
  const queue = anyDeliveryQueue(shop);
  const length = await redis.lpush(queue, JSON.stringify({ order: shop.random.integer(0, 30_000) }));
  if (length > QUEUE_LENGTH) await redis.ltrim(queue, 0, QUEUE_LENGTH - 1);
}

async function placeOrder(database: Db, jobs: Agenda, { random, products, users }: ShopContext): Promise<void> {
  const total = Decimal128.fromString(random.integer(10, 3000).toFixed(2));
  const buyer = random.skewed(users);
  const order: OrderJob = {
    orderNumber: `order-live-${Date.now().toString(36)}-${random.hex(6)}`,
    customerId: sampleCustomerId(buyer),
  };
  await insertNow(database, 'orders', {
    ...order,
    storeId: sampleShopStoreId(random.skewed(SAMPLE_SHOP_STORE_COUNT)),
    orderStatus: 'pending',
    items: [{ productId: sampleProductId(random.skewed(products)), quantity: new Int32(1), price: total }],
    total,
    payment: { method: 'wallet', status: 'pending' },
    updatedAt: new Date(),
  });
  const payment = { type: 'payment', status: 'completed', amount: total, orderId: order.orderNumber };
  await insertNow(database, 'wallet_transactions', { walletId: sampleWalletId(buyer), ...payment });
  await jobs.schedule(new Date(Date.now() + CONFIRM_AFTER_MS), CONFIRM_ORDER, order);
}
