// What one customer does to the database, one operation at a time: indexed reads for the most part, a few writes.

import { Decimal128, Int32, type Db, type Document } from 'mongodb';
import {
  sampleCustomerId,
  SAMPLE_NOTIFICATION_TYPES,
  SAMPLE_ORDER_STATUSES,
  sampleOrderId,
  sampleProductId,
  sampleShopStoreId,
  SAMPLE_SHOP_STORE_COUNT,
  sampleWalletId,
} from '../sample/sample-shape.ts';
import { pickByWeight, type LabLoadContext } from './load-redis.ts';

/** Bounds every operation, so that a member that went away costs no more than this. */
const BOUNDED = { maxTimeMS: 4000 } as const;

type Operation = (database: Db, context: LabLoadContext) => Promise<unknown>;

/** Weight → operation; the weights add up to 100. */
const OPERATIONS: readonly (readonly [weight: number, operation: Operation])[] = [
  [24, (database, context) => newest(database, 'orders', { customerId: customer(context) }, 'orderStatus')],
  [18, (database, context) => database.collection('users').findOne({ accountNumber: customer(context) }, BOUNDED)],
  [16, (database, context) => newest(database, 'notifications', { recipientId: customer(context), isRead: false })],
  [
    10,
    (database, { random, users }) =>
      newest(database, 'wallet_transactions', { walletId: sampleWalletId(random.skewed(users)) }),
  ],
  [8, placeOrder],
  [
    8,
    (database, { random, users }) =>
      change(database, 'carts', { customerId: sampleCustomerId(random.skewed(users / 4)) }, { isActive: true }),
  ],
  [
    6,
    (database, { random }) => {
      const order = { orderNumber: sampleOrderId(random.integer(0, 20_000)) };
      return change(database, 'orders', order, { orderStatus: random.pick(SAMPLE_ORDER_STATUSES) });
    },
  ],
  [
    6,
    (database, context) => {
      const words = { priority: 'normal', title: 'Notice', body: 'Your order moved on.', isRead: false };
      const type = context.random.pick(SAMPLE_NOTIFICATION_TYPES);
      return add(database, 'notifications', { recipientId: customer(context), type, ...words });
    },
  ],
  [
    4,
    (database, context) => {
      const entry = { action: 'update', entity: 'order', entityId: context.random.hex(12) };
      return add(database, 'audit_log', { actorId: customer(context), ...entry });
    },
  ],
];

export function runMongoLoadOperation(database: Db, context: LabLoadContext): Promise<unknown> {
  return pickByWeight(OPERATIONS, context.random)(database, context);
}

/** What a cache miss reads. */
export function findSampleProduct(database: Db, index: number): Promise<Document | null> {
  const options = { ...BOUNDED, projection: { _id: 0 } };
  return database.collection('products').findOne({ productId: sampleProductId(index) }, options);
}

function customer({ random, users }: LabLoadContext): string {
  return sampleCustomerId(random.skewed(users));
}

/** The newest ten, as a screen shows them; those of each group together. */
function newest(database: Db, collection: string, filter: Document, group?: string): Promise<Document[]> {
  const order = { ...(group !== undefined && { [group]: 1 }), createdAt: -1 } as const;
  return database.collection(collection).find(filter, BOUNDED).sort(order).limit(10).toArray();
}

function change(database: Db, collection: string, filter: Document, fields: Document): Promise<unknown> {
  return database.collection(collection).updateOne(filter, { $set: { ...fields, updatedAt: new Date() } }, BOUNDED);
}

function add(database: Db, collection: string, document: Document): Promise<unknown> {
  return database.collection(collection).insertOne({ ...document, createdAt: new Date() }, BOUNDED);
}

async function placeOrder(database: Db, context: LabLoadContext): Promise<void> {
  const { random, products } = context;
  const total = Decimal128.fromString(random.integer(10, 3000).toFixed(2));
  const buyer = random.skewed(context.users);
  const orderNumber = `order-live-${Date.now().toString(36)}-${random.hex(6)}`;
  await add(database, 'orders', {
    orderNumber,
    customerId: sampleCustomerId(buyer),
    storeId: sampleShopStoreId(random.skewed(SAMPLE_SHOP_STORE_COUNT)),
    orderStatus: 'pending',
    items: [{ productId: sampleProductId(random.skewed(products)), quantity: new Int32(1), price: total }],
    total,
    payment: { method: 'wallet', status: 'pending' },
    updatedAt: new Date(),
  });
  const payment = { type: 'payment', status: 'completed', amount: total, orderId: orderNumber };
  await add(database, 'wallet_transactions', { walletId: sampleWalletId(buyer), ...payment });
}
