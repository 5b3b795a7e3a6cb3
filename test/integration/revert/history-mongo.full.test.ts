// The history of a document and the preview of a time, on a real replica set.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ObjectId } from 'mongodb';
import { previewMongoAtTime } from '../../../main/features/timeline/preview-mongo.ts';
import { deletedValues } from '../../../main/backup/revert/deleted-values.ts';
import { valueHistory } from '../../../main/backup/revert/value-history.ts';
import { assertDone } from '../../fixtures/bench/start-bench.ts';
import { openShop } from './mongo-shop.ts';

const { client, bench, named, all, quiet, windowOf } = await openShop();

test('the history of a document lists its changes, and each can be reverted', async () => {
  const carts = named('carts');
  await windowOf(async () => {
    await carts.insertMany([{ _id: 1, total: 1 }, { _id: 2 }]);
    for (const total of [2, 3]) await carts.updateMany({}, { $set: { total } });
    await carts.deleteMany({});
  });
  const { changes, moreChanges } = await valueHistory(
    bench.context,
    { profileId: 'bench', of: { collection: 'shop.carts', id: '1' }, limit: 2 },
    quiet,
  );
  assert.deepEqual(
    [moreChanges, ...changes.map(({ operation, fields }) => [operation, ...fields])],
    [
      2,
      ['delete', { field: '', before: '{ _id: 1, total: 3 }', after: null }],
      ['update', { field: 'total', before: '2', after: '3' }],
    ],
  );
  assertDone(await bench.run('backup.revert', changes[0]!.revert));
  assert.deepEqual(await all('carts'), [{ _id: 1, total: 3 }]);
});

test('the revert in the history of a document takes back one write of a transaction, also before it is saved', async () => {
  const accounts = named('accounts');
  await accounts.insertOne({ _id: 1, email: 'a', balance: 1 });
  await client.withSession((session) =>
    session.withTransaction(async () => {
      await accounts.updateOne({ _id: 1 }, { $set: { email: 'b' } }, { session });
      await accounts.updateOne({ _id: 1 }, { $inc: { balance: 5 } }, { session });
    }),
  );
  const of = { collection: 'shop.accounts', id: '1' };
  const { changes } = await valueHistory(bench.context, { profileId: 'bench', of }, quiet);
  assertDone(await bench.run('backup.revert', changes[1]!.revert));
  assert.deepEqual(await all('accounts'), [{ _id: 1, email: 'a', balance: 6 }]);
});

test('the history of a document follows its name through $out, renames and convertToCapped', async () => {
  const [db, prices] = [client.db('shop'), named('prices')];
  const out = (price: number) => prices.aggregate([{ $set: { price } }, { $out: 'prices' }]).toArray();
  await prices.insertOne({ _id: 1, price: 50 });
  await out(0);
  await out(0);
  await prices.rename('aside');
  await named('aside').updateOne({ _id: 1 }, { $set: { price: 7 } });
  await named('aside').rename('prices');
  await prices.updateOne({ _id: 1 }, { $set: { price: 8 } });
  const historyOf = async (collection: string) =>
    (await valueHistory(bench.context, { profileId: 'bench', of: { collection, id: '1' } }, quiet)).changes
      .map(({ operation, fields: [change], revert }) => [operation, change!.after, 'from' in revert])
      .reverse();
  const changes = [
    ['insert', '{ _id: 1, price: 50 }', false],
    ['rename', '0', false],
    ['rename', null, false],
    ['rename', '{ _id: 1, price: 7 }', false],
  ];
  assert.deepEqual(await historyOf('shop.prices'), [...changes, ['update', '8', true]]);
  await db.command({ convertToCapped: 'prices', size: 4096 });
  assert.deepEqual(await historyOf('shop.prices'), [...changes, ['update', '8', false]]);
  await db.createCollection('cheap', { viewOn: 'prices', pipeline: [] });
  await assert.rejects(historyOf('shop.cheap'), /is a view/);
});

test('a preview counts the measurements of a time series, and refuses a document of a view', async () => {
  const db = client.db('sensors');
  const series = await db.createCollection('heat', { timeseries: { timeField: 'at', metaField: 'room' } });
  await db.createCollection('warm', { viewOn: 'heat', pipeline: [] });
  await series.insertMany([0, 1, 2, 3, 4, 5].map((n) => ({ at: new Date(n % 2), room: n % 3 })));
  const { from: at } = await windowOf(async () => {
    await series.deleteMany({ room: 1 });
    await series.insertOne({ at: new Date(1), room: 9 });
  });
  const asked = { profileId: 'bench', database: 'mongo', at } as const;
  const { changes } = await previewMongoAtTime(bench.context, { ...asked, collections: 'sensors.*' }, quiet);
  assert.deepEqual(changes, { created: 2, changed: 0, removed: 1, same: 4 });
  await assert.rejects(
    previewMongoAtTime(bench.context, { ...asked, collections: 'sensors.warm', id: '1' }, quiet),
    /is a view/,
  );
});

const deletedOf = (collection: string, filter: string, more = {}) =>
  deletedValues(bench.context, { profileId: 'bench', of: { collection, filter }, ...more }, quiet);

test('a deleted document is found by a field that it got after the backup, and comes back alone', async () => {
  const products = named('products');
  await products.updateMany({ _id: { $in: [7, 8] } }, { $set: { email: 'x' } });
  await products.updateOne({ _id: 8 }, { $set: { email: 'y' } });
  await products.deleteMany({ _id: { $in: [7, 8, 9] } });
  const { found, cutShort, gaps } = await deletedOf('shop.products', "{email: 'x'}");
  assert.deepEqual(
    [cutShort, gaps, ...found.map(({ id, operation, value, existsNow }) => [id, operation, value, existsNow])],
    [null, [], ['7', 'delete', "{ _id: 7, price: 'secret-7', stock: 10, email: 'x' }", false]],
  );
  const { title, effect } = await bench.engine.plan('bench', 'backup.revert', found[0]!.revert);
  assert.deepEqual([title.key, title.values?.['name'], effect], ['plan.bringBack.document', '7', 'write']);
  assertDone(await bench.run('backup.revert', found[0]!.revert));
  assert.deepEqual(await products.distinct('_id', { _id: { $in: [7, 8, 9] } }), [7]);
  assert.equal((await deletedOf('shop.products', "{email: 'x'}")).found[0]!.existsNow, true);
});

test('a deleted document is found by its `_id` as a log shows it', async () => {
  const [_id, tickets] = [new ObjectId(), named('tickets')];
  await tickets.insertMany([{ _id }, { _id: new ObjectId() }]);
  await tickets.deleteMany({});
  const { found } = await deletedOf('shop.tickets', _id.toHexString());
  assert.deepEqual(
    found.map(({ id }) => id),
    [`ObjectId('${_id.toHexString()}')`],
  );
});

test('a search among deleted documents follows a drop, and says when it was cut short', async () => {
  const guests = named('guests');
  await guests.insertMany([1, 2, 3, 4, 5].map((_id) => ({ _id, room: _id % 2 })));
  await guests.drop();
  const { found } = await deletedOf('shop.guests', '{room: 0}');
  assert.deepEqual(found.map(({ id, operation }) => `${id} ${operation}`).sort(), ['2 drop', '4 drop']);
  assertDone(await bench.run('backup.revert', found.find(({ id }) => id === '4')!.revert));
  assert.deepEqual(await all('guests'), [{ _id: 4, room: 0 }]);
  await guests.deleteOne({ _id: 4 });
  const again = (await deletedOf('shop.guests', '{room: 0}')).found;
  assert.deepEqual(
    again.map(({ id, operation }) => `${id} ${operation}`),
    ['4 delete', '2 drop'],
  );

  const few = await deletedOf('shop.guests', '', { limit: 2 });
  assert.deepEqual([few.found.length, few.cutShort], [2, 'limit']);
  const clock = { ...bench.context.clock, now: Date.now, sleep: () => Promise.resolve() };
  const of = { collection: 'shop.guests', filter: '' };
  const late = await deletedValues({ ...bench.context, clock }, { profileId: 'bench', of }, quiet);
  assert.deepEqual([late.found, late.cutShort], [[], 'time']);
  await assert.rejects(deletedOf('shop.guest', ''), /shop\.guest/);
});
