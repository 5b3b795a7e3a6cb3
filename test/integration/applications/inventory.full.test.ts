// The inventory of real servers under real clients.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';
import { GridFSBucket, MongoClient } from 'mongodb';
import { readInventory } from '../../../main/inventory/inventory.ts';
import { runRunbook, startConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();

async function inventoryReader(options) {
  const folder = await servers.newFolder('console');
  const { app, profileId } = await startConsole({ lifetime: servers.lifetime, folder, ...options });
  return async (how = {}) => readInventory(await app.contextOf(profileId, new AbortController().signal), how);
}

test('Redis: workers are found with their queues, and a refused command is named', async (t) => {
  const node = await servers.redisNode();
  const connection = { host: '127.0.0.1', port: node.port };
  const client = (connectionName) => {
    const redis = new Redis({ ...connection, connectionName });
    t.after(() => redis.disconnect());
    return redis;
  };
  const [web, mailer, chat] = ['web-1', 'mailer', 'chat'].map(client);
  await client('web-2').set('cart:1', 'x'.repeat(100_000));
  await web.set('shop:cache:1', JSON.stringify({ cookie: { originalMaxAge: 1 } }), 'EX', 600);
  await web.xgroup('CREATE', 'clicks', 'counters', '$', 'MKSTREAM');
  await chat.subscribe('room:1');
  const queue = new Queue('mail', { connection });
  const workers = [1, 2].map(() => new Worker('mail', async () => {}, { connection }));
  t.after(() => Promise.all([queue.close(), ...workers.map((worker) => worker.close(true))]));
  await queue.add('later', {}, { delay: 3_600_000 });
  await Promise.all(workers.map((worker) => worker.waitUntilReady()));
  // Neither the name of this list nor the server tells what the mailer waits for.
  void (async () => {
    for (;;) await Promise.all([mailer.brpop('خروج "x"', 0.1), web.set('cart:1', 'y'.repeat(100_000))]);
  })().catch(() => {});
  const read = await inventoryReader({ redisSeeds: [`127.0.0.1:${node.port}`] });

  const { applications, groups, holds, gaps, isWhole } = await read();
  const named = (id) => applications.find((each) => each.id === id).name;
  assert.deepEqual([gaps, isWhole], [[], true]);
  assert.equal(applications.find(({ name }) => name === 'web-*').connections, 2);
  assert.equal(applications.filter(({ role }) => role === 'marsad').length, 1);
  assert.deepEqual(
    groups.map(({ members, purpose, usedBy }) => [
      members[0],
      purpose,
      usedBy
        .filter(({ application, isSeen }) => named(application) !== '' && isSeen)
        .map(({ application, as, connections }) => `${named(application)} ${as} ${connections}`),
    ]),
    [
      ['bull:mail:*', 'queue', ['bull:mail consumer 2']],
      ['clicks', 'queue', []],
      ['خروج "x"', 'queue', ['mailer consumer 1']],
      ['shop:cache:*', 'sessions', []],
      ['cart:*', 'unknown', ['web-* client 1']],
    ],
  );
  assert.deepEqual(
    holds.filter(({ kind }) => kind !== 'blocking-read').map(({ kind, on }) => `${kind} ${on}`),
    ['subscription room:*', 'consumer-group clicks'],
  );

  await web.acl('SETUSER', 'default', '-monitor', '-scan');
  const blind = await read();
  assert.deepEqual([blind.gaps.map(({ command }) => command), blind.isWhole], [['MONITOR', 'SCAN'], false]);
  assert.ok(blind.holds.some(({ kind }) => kind === 'blocking-read'));
});

test('MongoDB: clients are counted, with their change streams, transactions and file buckets', async (t) => {
  const set = await servers.sharedSet();
  await using admin = await set.connect();
  const hosts = admin.options.hosts.join();
  const clients = [1, 2].map(() => new MongoClient(`mongodb://${hosts}/`, { appName: 'shop-api' }));
  t.after(() => Promise.all(clients.map((client) => client.close())));
  const db = clients[0].db('inventory');
  await db.collection('mail').insertOne({ lockedAt: null, attempts: 0 });
  await new Promise((resolve) => new GridFSBucket(db).openUploadStream('a').end('text', resolve));
  clients[1]
    .db('inventory')
    .collection('mail')
    .watch()
    .on('change', () => {})
    .on('error', () => {});
  const session = clients[0].startSession();
  session.startTransaction();
  await db.collection('mail').findOne({}, { session });
  const read = await inventoryReader({ mongo: set });

  const { applications, holds } = await waitFor(async () => {
    const found = await read({ depth: 'applications' });
    // Between two getMores, the server does not tell whose cursor it is.
    const owned = found.holds.filter(({ application }) => application !== null);
    return owned.length === 2 && found.applications.some(({ clients: count }) => count === 2) && found;
  });
  const shop = applications.find(({ name }) => name === 'shop-api');
  assert.deepEqual([shop.clients, shop.hosts, shop.role], [2, ['127.0.0.1'], 'application']);
  assert.deepEqual(holds.map(({ kind, on, application }) => [kind, on, application]).sort(), [
    ['change-stream', 'inventory.mail', shop.id],
    ['transaction', null, shop.id],
  ]);
  const groups = (await read()).groups.filter(({ members }) => members[0].startsWith('inventory.'));
  assert.deepEqual(
    groups.map(({ members, purpose, items }) => [members.join(), purpose, items]),
    [
      ['inventory.fs.files,inventory.fs.chunks', 'unknown', 2],
      ['inventory.mail', 'queue', 1],
    ],
  );
});

test('a watch shows who uses which data, and leaves the profiler as it was', async (t) => {
  const [node, set] = await Promise.all([servers.redisNode(), servers.mongoSet({ members: [{}] })]);
  await using admin = await set.connect();
  const shop = admin.db('shop');
  const redis = new Redis({ host: '127.0.0.1', port: node.port, connectionName: 'checkout' });
  const [checkout, billing] = ['checkout', 'billing'].map(
    (appName) => new MongoClient(`mongodb://${set.seeds}/`, { appName }),
  );
  await Promise.all([
    redis.set('cart:1', 'x'),
    ...['orders', 'invoices'].map((name) => shop.collection(name).insertOne({})),
  ]);
  const setting = { was: 1, slowms: 60_000 };
  await shop.command({ profile: setting.was, slowms: setting.slowms });
  const profiler = () => shop.command({ profile: -1 }).then(({ was, slowms }) => ({ was, slowms }));
  const folder = await servers.newFolder('console');
  const on = await startConsole({
    lifetime: servers.lifetime,
    folder,
    mongo: set,
    redisSeeds: [`127.0.0.1:${node.port}`],
  });
  const { app, profileId } = on;
  async function map() {
    const { applications, groups } = await app.call('applications.read', { profileId, isWatched: false });
    const nameOf = ({ application }) => applications.find(({ id }) => id === application).name;
    return Object.fromEntries(
      groups.map(({ members, usedBy }) => [members[0], usedBy.map(nameOf).filter(Boolean).join()]),
    );
  }
  const use = () =>
    Promise.all([
      redis.get('cart:1'),
      checkout.db('shop').collection('orders').findOne(),
      billing.db('shop').collection('invoices').findOne(),
    ]);
  await use();
  assert.deepEqual(await map(), { 'cart:*': '', 'shop.orders': '', 'shop.invoices': '' });
  const first = await app.call('applications.read', { profileId, withData: false });
  assert.deepEqual([first.groups, first.applications.some(({ name }) => name === 'billing')], [[], true]);

  const traffic = setInterval(() => void use().catch(() => {}), 50);
  t.after(() => (clearInterval(traffic), redis.disconnect(), Promise.all([checkout.close(), billing.close()])));
  await runRunbook(on, 'applications.watch', { for: '2 s' });
  clearInterval(traffic);
  assert.deepEqual(await profiler(), setting);
  await billing.close();
  await shop.command({ profile: 0 });
  await shop.collection('system.profile').drop();
  assert.deepEqual(await map(), { 'cart:*': 'checkout', 'shop.orders': 'checkout', 'shop.invoices': 'billing' });

  let runId;
  const cancelled = runRunbook(on, 'applications.watch', {}, ({ run }) => (runId = run.id));
  await waitFor(async () => runId && (await profiler()).was === 2);
  await app.call('runs.cancel', { runId });
  await assert.rejects(cancelled, /cancelled/);
  assert.deepEqual(await profiler(), { ...setting, was: 0 });

  await app.call('profiles.setReadOnly', { profileId, readOnly: true, confirmation: '', reason: '' });
  await assert.rejects(runRunbook(on, 'applications.watch'), { code: 'denied' });
});

test('a worker that waits for a list is no suspect for a stream, and one that a watch saw taking from it is', async (t) => {
  const node = await servers.redisNode();
  const [worker, poller] = ['order-worker', 'counter'].map(
    (connectionName) => new Redis({ port: node.port, connectionName }),
  );
  t.after(() => [worker, poller].forEach((each) => each.disconnect()));
  await poller.xgroup('CREATE', 'clicks', 'counters', '$', 'MKSTREAM');
  worker.brpop('orders', 0).catch(() => {});
  await waitFor(async () => (await poller.info('clients')).includes('blocked_clients:1'));
  const folder = await servers.newFolder('console');
  const { app, profileId } = await startConsole({
    lifetime: servers.lifetime,
    folder,
    redisSeeds: [`127.0.0.1:${node.port}`],
  });
  const context = await app.contextOf(profileId, new AbortController().signal);
  async function usersOfStream(more = {}) {
    const { applications, groups } = await readInventory({ ...context, ...more }, { depth: 'data' });
    const { usedBy } = groups.find(({ members }) => members[0] === 'clicks');
    return usedBy.map(({ application, isSeen }) => [applications.find(({ id }) => id === application).name, isSeen]);
  }
  assert.deepEqual(await usersOfStream(), []);

  const { applications } = await readInventory(context, { depth: 'applications' });
  const application = applications.find(({ name }) => name === 'counter');
  const uses = [{ application, database: 0, on: 'clicks', isTaking: true }];
  const lastWatch = async () => ({ atMs: Date.now(), uses, habits: [] });
  assert.deepEqual(await usersOfStream({ lastWatch }), [['counter', false]]);
});
