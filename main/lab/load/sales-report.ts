// The shop's report job: it sums up the sales of one store after the other, and changes nothing.

import type { Db } from 'mongodb';
import { sampleShopStoreId, SAMPLE_SHOP_STORE_COUNT } from '../sample/sample-shape.ts';
import { anyLeaderboard, BOUNDED, type ShopApplication, type ShopContext } from './shop.ts';

const ORDERS_OF_REPORT = 20;

export function openSalesReport(shop: ShopContext): ShopApplication {
  let reports = 0;
  return {
    onRedis: [[2.5, (redis) => redis.zrevrange(anyLeaderboard(shop), 0, 9)]],
    onMongo: [[0.3, (database) => sumUp(database, sampleShopStoreId(reports++ % SAMPLE_SHOP_STORE_COUNT))]],
  };
}

/** One row for each order, so that the report examines no more documents than it returns. */
function sumUp(database: Db, storeId: string): Promise<unknown> {
  const stages = [
    { $match: { storeId } },
    { $sort: { createdAt: -1 } },
    { $limit: ORDERS_OF_REPORT },
    { $project: { createdAt: 1, total: 1, pieces: { $sum: '$items.quantity' } } },
  ];
  return database.collection('orders').aggregate(stages, BOUNDED).toArray();
}
