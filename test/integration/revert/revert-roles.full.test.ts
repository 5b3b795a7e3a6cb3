// A revert by a user who has only readWrite, and so cannot read the oplog.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runRunbook, startConsole } from '../../fixtures/console.ts';
import { testKeyFile } from '../../fixtures/faults.ts';
import { testServers } from '../../fixtures/servers.ts';

const servers = await testServers();

test('readWrite is enough to revert an update, an insert and a drop', async () => {
  const password = 'a password';
  const set = await servers.mongoSet({
    members: [{}],
    keyFile: await testKeyFile(await servers.newFolder('key')),
    admin: { username: 'root', password },
  });
  const root = await set.connect();
  servers.lifetime.add(() => root.close());
  await root
    .db('admin')
    .command({ createUser: 'app', pwd: password, roles: ['shop', 'marsad'].map((db) => ({ role: 'readWrite', db })) });
  const stores = [{ kind: 'local' as const, id: 'local', folder: await servers.newFolder('store') }];
  const consoleOf = async (username: string) =>
    startConsole({
      lifetime: servers.lifetime,
      folder: await servers.newFolder(username),
      profile: { stores, mongo: { seeds: [...set.seeds], replicaSet: set.name, username } },
      secrets: { mongoPassword: password },
    });
  const now = async (): Promise<string> => {
    const { operationTime } = await root
      .db('admin')
      .command({ appendOplogNote: 1, data: {}, writeConcern: { w: 'majority' } });
    return `${operationTime.t}.${operationTime.i}`;
  };
  const products = root.db('shop').collection('products');
  const orders = await root.db('shop').createCollection('orders', { validator: { price: { $gt: 0 } } });
  for (const each of [products, orders]) await each.insertOne({ price: 5 }).then(() => each.createIndex({ price: 1 }));
  const state = () =>
    Promise.all([products, orders].flatMap((each) => [each.find().toArray(), each.indexes(), each.options()]));
  const [before, saver] = [await state(), await consoleOf('root')];
  await runRunbook(saver, 'backup.take', { verify: 'false' });

  const from = await now();
  await Promise.all([products.updateMany({}, { $set: { price: 0 } }), products.insertOne({}), orders.drop()]);
  const to = await now();
  await runRunbook(saver, 'backup.oplog-slice');
  const { plan } = await runRunbook(await consoleOf('app'), 'backup.revert', { from, to, collections: 'shop.*' });
  assert.ok(plan.warnings.some(({ key }) => key === 'warning.unseen'));
  assert.deepEqual(await state(), before);
});
