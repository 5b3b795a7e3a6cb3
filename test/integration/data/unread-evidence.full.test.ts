// Plans for a user who may do the work, and may not read what the plan would like to know. What was not read is never reported as fine.

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { MongoClient, type Document } from 'mongodb';
import { RIGHTS } from '../../../main/servers/mongo/rights.ts';
import { findMissingPrivileges, privilegesForRename } from '../../../main/steps/mongo-primary.ts';
import { startBench } from '../../fixtures/bench/start-bench.ts';
import { testKeyFile } from '../../fixtures/faults.ts';
import { testServers } from '../../fixtures/servers.ts';

const password = 'test-secret';
const servers = await testServers();
const keyFile = await testKeyFile(await servers.newFolder('key'));
const set = await servers.mongoSet({ members: [{}], keyFile, admin: { username: 'root', password } });
const client = await set.connect();
servers.lifetime.add(() => client.close());
const orders = client.db('shop').collection('orders');
await orders.insertOne({ n: 1 });
await orders.createIndex({ n: 1 }, { hidden: true });

/** The user has these actions on `shop`, and may read the state of the set. */
async function benchWith(username: string, actions: readonly string[]) {
  const privileges = [
    { resource: { db: 'shop', collection: '' }, actions },
    { resource: { cluster: true }, actions: ['replSetGetStatus', 'replSetGetConfig', 'inprog'] },
  ];
  await client.db('admin').command({ createRole: username, privileges, roles: [{ role: 'readWrite', db: 'marsad' }] });
  await client.db('admin').command({ createUser: username, pwd: password, roles: [username] });
  const mongo = { seeds: set.seeds, replicaSet: set.name, username, password };
  return startBench({ dataFolder: await servers.newFolder(), lifetime: servers.lifetime, mongo });
}

const LISTING = ['find', 'listCollections', 'listIndexes'];

test('a log that cannot be read does not show that no query misses a hidden index', async () => {
  const bench = await benchWith('dropper', [...LISTING, 'indexStats', 'dropIndex']);
  const plan = await bench.plan('mongo.drop-index', { namespace: 'shop.orders', index: 'n_1', action: 'drop' });
  assert.match(JSON.stringify(plan.changes[0]!.seen), /clusterMonitor/);
});

test('a size that cannot be read is not zero', async () => {
  const bench = await benchWith('compactor', [...LISTING, 'compact']);
  const plan = await bench.plan('mongo.compact', { collections: 'shop.orders', primary: 'last' });
  assert.equal(plan.changes[0]!.seen?.values?.['storageBytes'], undefined);
});

test('an import says that it does not know whether the collection removes documents', async () => {
  const file = join(await servers.newFolder(), 'rows.json');
  await writeFile(file, '[{"n": 2}]');
  const warningsOf = async (username: string, actions: readonly string[]) =>
    (await (await benchWith(username, actions)).plan('mongo.import', { namespace: 'shop.orders', file })).warnings
      .length;
  assert.deepEqual(
    [await warningsOf('inserter', ['insert']), await warningsOf('lister', ['insert', ...LISTING])],
    [1, 0],
  );
});

test('a check of space that cannot be read is unproven', async () => {
  await client
    .db('admin')
    .command({ createUser: 'resizer', pwd: password, roles: ['hostManager', { role: 'read', db: 'local' }] });
  const mongo = { seeds: set.seeds, replicaSet: set.name, username: 'resizer', password };
  const bench = await startBench({ dataFolder: await servers.newFolder(), lifetime: servers.lifetime, mongo });
  const { steps } = await bench.plan('mongo.resize-oplog', { sizeMb: '900000' });
  assert.equal(steps.find(({ id }) => id === 'check-space')!.reading!.verdict, 'unproven');
});

test('each role that Marsad names for a command grants that command’s action', async () => {
  const wrong: string[] = [];
  for (const [command, { action, role, perDatabase }] of Object.entries(RIGHTS)) {
    const { roles } = await client
      .db(perDatabase ? 'shop' : 'admin')
      .command({ rolesInfo: role, showPrivileges: true });
    if (!roles[0].privileges.some(({ actions }: Document) => actions.includes(action))) wrong.push(command);
  }
  assert.deepEqual(wrong, []);
});

test('a user who may read only single collections lacks a privilege to exchange names', async () => {
  const lacks = async (createUser: string, findOn: readonly string[]) => {
    const privileges = [
      { resource: { db: 'shop', collection: '' }, actions: ['renameCollectionSameDB'] },
      ...findOn.map((collection) => ({ resource: { db: 'shop', collection }, actions: ['find'] })),
    ];
    await client.db('admin').command({ createRole: createUser, privileges, roles: [] });
    await client.db('admin').command({ createUser, pwd: password, roles: [createUser] });
    await using own = new MongoClient(`mongodb://${createUser}:${password}@${set.seeds[0]}/`);
    return (await findMissingPrivileges(own, privilegesForRename(['shop'])))!.length;
  };
  const users = [lacks('some', ['orders']), lacks('all', ['', 'orders']), lacks('none', ['system.profile'])];
  assert.deepEqual(await Promise.all(users), [1, 0, 0]);
});
