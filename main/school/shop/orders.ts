// An order gets its id only when a majority of the members has it. Its receipt is sent later, from a queue in Redis.

import { Queue, Worker } from 'bullmq';
import { Decimal128, ObjectId } from 'mongodb';
import { shopHttpError } from './catalogue.ts';
import { FAIL_FAST_REDIS_OPTIONS, RETRY_FOREVER_REDIS_OPTIONS, type ShopContext } from './context.ts';

interface Wish {
  readonly customerId: string;
  readonly productId: string;
  readonly quantity: number;
}

interface Receipt {
  readonly id: string;
  readonly customerId: string;
  readonly isVip: boolean;
}

const VIP_POINTS = 4500;
/** The braces keep all keys of the queue in one slot: its scripts need that on a cluster. */
const IN_REDIS = { prefix: '{shop}', skipVersionCheck: true, skipWaitingForReady: true };

/** In BullMQ the lower number goes first. Adding points to it would let the best customers wait longest. */
const priorityOf = (isVip: boolean, amount: number): number =>
  10 - (isVip ? 3 : 0) - (amount > 1000 ? 2 : amount > 500 ? 1 : 0);

export type ShopOrders = ReturnType<typeof openShopOrders>;

export function openShopOrders(shop: ShopContext) {
  const { database, counters, isOn, withoutRedis } = shop;
  const queue = new Queue<Receipt>('receipts', {
    ...IN_REDIS,
    connection: shop.connectRedis(FAIL_FAST_REDIS_OPTIONS),
    streams: { events: { maxLen: 100 } },
    defaultJobOptions: {
      attempts: 10,
      backoff: { type: 'exponential', delay: 5000 },
      removeOnComplete: true,
      removeOnFail: 100,
    },
  }).on('error', () => undefined); // a receipt that cannot be queued is counted where it is added

  let worker: Worker<Receipt> | undefined;
  const connection = shop.connectRedis({ ...RETRY_FOREVER_REDIS_OPTIONS, socketTimeout: 20_000 });
  connection.once('ready', () => {
    // All instances together send 50 a second, as a mail service would allow. More orders than that make a queue.
    const limiter = { max: 5, duration: 100 };
    const options = { ...IN_REDIS, connection, limiter, runRetryDelay: 1000 };
    worker = new Worker<Receipt>('receipts', ({ data, timestamp }) => send(data, timestamp), options);
    worker.on('error', withoutRedis);
  });

  /** A job may run twice. The id of the order keeps it to one receipt. */
  async function send({ id, customerId, isVip }: Receipt, queuedMs: number): Promise<void> {
    const waitedMs = Date.now() - queuedMs;
    const $setOnInsert = { recipientId: customerId, type: 'order', title: id, isRead: false, createdAt: new Date() };
    await database
      .collection('notifications')
      .updateOne({ _id: new ObjectId(id) }, { $setOnInsert }, { upsert: true, writeConcern: { w: 1 } });
    counters[isVip ? 'urgentJobs' : 'otherJobs'] += 1;
    counters[isVip ? 'urgentWaitMs' : 'otherWaitMs'] += waitedMs;
  }

  async function place({ customerId, productId, quantity }: Wish): Promise<{ readonly id: string }> {
    // Never from the cache: a stale price may be shown, and must not be charged.
    const [product, user] = await Promise.all([
      database.collection('products').findOne({ productId }),
      database.collection('users').findOne({ accountNumber: customerId }),
    ]);
    if (product === null || user === null) throw shopHttpError(404, product ? 'no-such-customer' : 'no-such-product');
    const { price, storeId } = product;
    const [_id, amount, isVip] = [new ObjectId(), Number(price) * quantity, user['points'] > VIP_POINTS];
    const id = _id.toHexString();
    await database.collection('orders').insertOne({
      _id,
      orderNumber: id,
      customerId,
      storeId,
      orderStatus: 'pending',
      createdAt: new Date(),
      items: [{ productId, quantity, price }],
      total: Decimal128.fromString(amount.toFixed(2)),
    });
    // The order stands, whatever becomes of its receipt.
    const options = isOn('priorities') ? { priority: priorityOf(isVip, amount) } : {};
    queue.add('receipt', { id, customerId, isVip }, options).catch(withoutRedis);
    return { id };
  }

  return { place, empty: () => queue.drain(), close: async () => worker?.close() };
}
