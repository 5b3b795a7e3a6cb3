// How applications meet a real replica set: their connection pools, their read preferences, and what their writes cost.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MongoClient } from 'mongodb';
import { MARSAD_DATABASE } from '../../../main/servers/mongo/mongo-access.ts';
import { connectionPoolFindings } from '../../../shared/views/mongo/pool-settings.ts';
import { startConsole, runRunbook } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const set = await servers.sharedSet(3);
const client = await set.connect();
servers.lifetime.add(() => client.close());
const console = await startConsole({
  lifetime: servers.lifetime,
  folder: await servers.newFolder('console'),
  mongo: { seeds: set.seeds, name: set.name },
});
const { app, profileId } = console;

test('a pool of the recommended size is not called large, and one that differs is told how', async (context) => {
  const sizes = { usual: 50, large: 60, cold: 1 };
  for (const [appName, size] of Object.entries(sizes)) {
    const options = { appName, minPoolSize: size, maxPoolSize: size, directConnection: true };
    const application = await MongoClient.connect(`mongodb://${set.seeds[1]}/`, options);
    context.after(() => application.close());
  }
  const rows = await waitFor(async () => {
    const all = (await app.call('mongo.pools', { profileId })).rows;
    const filled = Object.entries(sizes).flatMap(([name, size]) =>
      // Until its driver has the second connection that watches, a pool looks smaller by one.
      all.filter(
        ({ application, connections, pooled }) =>
          application === name && connections > size && pooled <= size && pooled >= size - 1,
      ),
    );
    return filled.length === 3 && filled;
  });
  assert.deepEqual(rows.map(connectionPoolFindings), [[], ['large'], ['cold']]);
});

test('a client for each request is told from a pool that is too small, and neither is advised minPoolSize', async (context) => {
  const address = `mongodb://127.0.0.1:${(await set.primary()).port}/?directConnection=true`;
  async function request(appName: string, options = {}): Promise<MongoClient> {
    const application = await MongoClient.connect(address, { appName, ...options });
    context.after(() => application.close());
    await application.db('shop').collection('carts').findOne();
    return application;
  }
  for (let count = 0; count < 20; count += 1) await request('leaks');
  for (let count = 0; count < 20; count += 1) await (await request('closes')).close();
  const carts = (await request('small', { maxPoolSize: 3 })).db('shop').collection('carts');
  await carts.insertOne({});
  for (let count = 0; count < 12; count += 1) void carts.findOne({ $where: 'sleep(4000) || true' }).catch(() => null);
  await waitFor(async () => {
    const { rows } = await app.call('mongo.pools', { profileId });
    const found = ['leaks', 'closes', 'small'].map((name) => rows.filter(({ application }) => application === name));
    return found.map((own) => own.map(connectionPoolFindings)).join() === 'many-clients,per-request,full';
  });
});

test('which member answers a read preference, and what writes cost', async () => {
  const primary = `127.0.0.1:${(await set.primary()).port}`;
  const { ways } = await app.call('mongo.readTest', { profileId });
  const roles = ways.map(({ way, servers: answering }) => [
    way,
    [
      ...new Set(
        answering.map((server) => (server === primary ? 'primary' : set.seeds.includes(server) && 'secondary')),
      ),
    ],
  ]);
  assert.deepEqual(roles.slice(0, 4), [
    ['primary', ['primary']],
    ['primaryPreferred', ['primary']],
    ['secondary', ['secondary']],
    ['secondaryPreferred', ['secondary']],
  ]);

  const { run, measures } = await runRunbook(console, 'mongo.measure-writes');
  assert.deepEqual(Object.keys(measures).toSorted(), ['all', 'majority', 'one']);
  for (const { value } of Object.values(measures)) assert.ok(value > 0 && value < run.endedMs! - run.startedMs);
  const ns = `${MARSAD_DATABASE}.writes-${run.id}`;
  assert.equal(await client.db('local').collection('oplog.rs').countDocuments({ ns, op: 'i' }), 90);
  assert.deepEqual(
    await client
      .db(MARSAD_DATABASE)
      .listCollections({ name: /^writes-/ })
      .toArray(),
    [],
  );
});
