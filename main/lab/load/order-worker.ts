// The shop's worker: it confirms the orders of the checkout, tells their customers, and hands deliveries on.

import type { Db } from 'mongodb';
import { CONFIRM_ORDER, openJobQueue, type OrderJob } from './job-queue.ts';
import { anyDeliveryQueue, insertNow, setFields, type ShopApplication, type ShopContext } from './shop.ts';

export function openOrderWorker(shop: ShopContext): ShopApplication {
  const { mongo } = shop;
  const jobs = mongo && openJobQueue(mongo, 'order-worker');
  jobs?.define<OrderJob>(CONFIRM_ORDER, ({ attrs }) => confirmOrder(mongo!, attrs.data));
  const starting = jobs?.start();
  return {
    onRedis: [[1.3, (redis) => redis.rpop(anyDeliveryQueue(shop))]],
    onMongo: [],
    async stop() {
      await starting;
      await jobs?.stop();
    },
  };
}

async function confirmOrder(database: Db, { orderNumber, customerId }: OrderJob): Promise<void> {
  await setFields(database, 'orders', { orderNumber }, { orderStatus: 'confirmed' });
  const words = { priority: 'normal', title: 'Notice', body: 'Your order is confirmed.', isRead: false };
  await insertNow(database, 'notifications', { recipientId: customerId, type: 'order', ...words });
  await insertNow(database, 'audit_log', {
    actorId: customerId,
    action: 'update',
    entity: 'order',
    entityId: orderNumber,
  });
}
