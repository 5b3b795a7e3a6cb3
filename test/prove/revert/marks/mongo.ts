// Accidents of MongoDB as people make them, beside a shop that goes on selling.

import { setTimeout as delay } from 'node:timers/promises';
import { MongoClient, type Db } from 'mongodb';
import { limits } from '../../../../shared/limits.ts';
import { oneOf } from '../../proof.ts';
import { sizeAround, type DrawScene } from './scene.ts';

type Row = { _id: number; [field: string]: unknown };

const of = (shop: Db, name: string) => shop.collection<Row>(name, { writeConcern: { w: 1 } });
const SMALL = { users: 40, settings: 3, coupons: 25 };

export const drawMongoScene: DrawScene = ({ address }, random, lifetime) => {
  const connect = (uri: string): Db => {
    const client = new MongoClient(uri);
    lifetime.add(() => client.close());
    return client.db('shop');
  };
  const [live, twin] = [connect(address.live), connect(address.spare)];
  // A job inside the application shares its sessions.
  const script = random() < 0.3 ? live : connect(address.live);
  const both = (write: (shop: Db) => Promise<unknown>) => Promise.all([live, twin].map(write));
  const stamps = random() < 0.5;
  const stamp = () => (stamps ? { updatedAt: new Date() } : {});
  const products = of(script, 'products');
  const someIds = (): number[] => Array.from({ length: size }, (_, id) => id);
  const credit = (shop: Db) => of(shop, 'products').updateMany({}, { $inc: { credits: 10 } });

  const accidents: Record<
    string,
    readonly [isPlain: boolean, threshold: number, line: string, () => Promise<unknown>]
  > = {
    updateMany: [true, limits.bulkWrites, 'update', () => products.updateMany({}, { $set: { price: 0, ...stamp() } })],
    'updateMany of values that some had': [
      true,
      limits.bulkWrites * 1.5,
      'update',
      () => products.updateMany({}, { $set: { currency: 'SAR', visible: false, 'tax.rate': 15, ...stamp() } }),
    ],
    'updateMany by a pipeline': [
      true,
      limits.bulkWrites,
      'update',
      () =>
        products.updateMany({}, [
          { $set: { price: { $multiply: ['$price', 100] }, ...(stamps && { updatedAt: '$$NOW' }) } },
        ]),
    ],
    deleteMany: [true, limits.burstDeletes, 'deletes', () => products.deleteMany({ _id: { $lt: size } })],
    drop: [true, 0, 'dropped', () => of(script, 'coupons').drop()],
    'a job that ran twice': [
      false,
      limits.bulkWrites,
      'update',
      async () => (await both(credit), await delay(oneOf(random, [0, 400, 1500, 3000])), credit(script)),
    ],
    'a script that empties collections': [
      false,
      limits.burstDeletes,
      'deletes',
      async () => {
        for (const name of ['users', 'products', 'settings']) {
          await of(script, name).deleteMany({ _id: { $lt: size } });
          await delay(oneOf(random, [0, 0, 100, 1000]));
        }
      },
    ],
    'a migration with a small step': [
      false,
      limits.bulkWrites,
      'update',
      async () => {
        await products.updateMany({}, { $rename: { name: 'title' } });
        await of(script, 'settings').updateMany({}, { $set: { schema: 2 } });
      },
    ],
    'a script that deletes in batches': [
      false,
      limits.burstDeletes * 2,
      'deletes',
      async () => {
        const pauseMs = oneOf(random, [0, 300, 2500]);
        for (const end of [0.6, 0.95, 1])
          await products.deleteMany({ _id: { $lt: size * end } }).then(() => delay(pauseMs));
      },
    ],
    'a loop of single writes': [
      false,
      limits.bulkSingleWrites,
      'update',
      async () => {
        const field = oneOf(random, ['price', 'stock']);
        for (const _id of someIds()) await products.updateOne({ _id }, { $set: { [field]: -1, ...stamp() } });
      },
    ],
    'an import': [
      false,
      limits.bulkSingleWrites,
      'update',
      () =>
        products.bulkWrite(
          [...someIds(), -1, -2, -3].map((_id) => ({
            replaceOne: { filter: { _id }, replacement: { name: `old ${_id}` }, upsert: true },
          })),
        ),
    ],
    'a transaction': [
      false,
      limits.burstDeletes,
      'deletes',
      () =>
        script.client.withSession((session) =>
          session.withTransaction(async () => {
            for (const name of ['users', 'products'])
              await script.collection<Row>(name).deleteMany({ _id: { $lt: size } }, { session });
          }),
        ),
    ],
  };
  const name = oneOf(random, [...Object.keys(accidents), 'updateMany', 'deleteMany', 'drop']);
  const [isOneCommand, threshold, line, accident] = accidents[name]!;
  const size = Math.max(50, sizeAround(threshold, random));
  /** A write to a document that the accident has removed changes nothing, so no log could show it. */
  const writesProducts = line === 'update' && name !== 'an import';

  const jobs: Record<string, () => Promise<unknown>> = {
    'an update elsewhere': async () => {
      const $set = { shipped: true, ...stamp() };
      await both((shop) => of(shop, 'invoices').updateMany({ _id: { $lt: oneOfSizes } }, { $set }));
    },
    'a purge elsewhere': () => both((shop) => of(shop, 'invoices').deleteMany({ _id: { $lt: oneOfSizes } })),
    'a temporary collection': () =>
      both((shop) =>
        of(shop, 'report')
          .insertOne({ _id: 1 })
          .then(() => of(shop, 'report').drop()),
      ),
    ...(writesProducts && {
      'an update of the same documents': async () => {
        const $set = { featured: true, ...stamp() };
        await both((shop) => of(shop, 'products').updateMany({ _id: { $lt: 30 } }, { $set }));
      },
    }),
  };
  const [job, oneOfSizes] = [
    random() < 0.35 ? oneOf(random, Object.keys(jobs)) : undefined,
    oneOf(random, [2, 30, 300]),
  ];

  let orders = 0;
  const rows = (length: number, fields: (id: number) => object = () => ({})): Row[] =>
    Array.from({ length }, (_, _id) => ({
      _id,
      name: `the name of number ${_id}, which is long enough for a diff`,
      ...fields(_id),
    }));
  return {
    name: `${name} of ${size}${stamps ? ', stamped' : ''}${job ? `, beside ${job}` : ''}`,
    isPlain: isOneCommand && job === undefined,
    mustBeMarked: size >= 2 * threshold && isOneCommand,
    line: new RegExp(`${line}.*shop\\.${name === 'drop' ? 'coupons' : 'products'}`),
    async fill() {
      const product = (id: number) => ({
        price: id % 9 === 0 && name !== 'updateMany' ? 0 : id + 1,
        stock: 5,
        credits: id % 20 === 7 ? id : 0,
        currency: id % 5 === 0 ? 'SAR' : 'USD',
        visible: id % 7 !== 0,
        ...(id % 3 === 0 && { tax: { rate: 5, zone: 'a' } }),
      });
      const all = { products: rows(size, product), invoices: rows(400), carts: rows(50) };
      for (const [collection, documents] of [
        ...Object.entries(all),
        ...Object.entries(SMALL).map(([each, length]) => [each, rows(length)] as const),
      ])
        await both((shop) => of(shop, collection).insertMany(documents));
      await both((shop) => of(shop, 'coupons').createIndex({ name: 1 }, { unique: true }));
    },
    request() {
      const [dice, _id, stamped] = [random(), Math.floor(random() * 50), stamp()];
      const order = (orders += 1);
      if (dice < 0.35) return both((shop) => of(shop, 'orders').insertOne({ _id: order, total: _id, ...stamped }));
      if (dice < 0.6)
        return both((shop) =>
          of(shop, 'carts').updateOne({ _id }, { $inc: { items: 1 }, $set: { open: true, ...stamped } }),
        );
      if (dice < 0.75) return both((shop) => of(shop, 'orders').deleteOne({ _id: order - 3 }));
      const name = writesProducts ? 'products' : 'carts';
      return both((shop) => of(shop, name).updateOne({ _id }, { $set: { stock: 100 + order, ...stamped } }));
    },
    accident,
    goodJob: job === undefined ? undefined : jobs[job],
    hasUnusualGoodWrites: job !== undefined || name === 'a job that ran twice',
    nameOf: (container) => container,
  };
};
