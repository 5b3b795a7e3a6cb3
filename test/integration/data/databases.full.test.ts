// Dropping a database and bringing it back, and the busiest collections.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { topWithSingleReads } from '../../../main/servers/mongo/collections/top-counts.ts';
import { runRunbook, startConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const set = await servers.sharedSet();
const client = await set.connect();
const { lifetime } = servers;
lifetime.add(() => client.close());
const db = client.db('shop');
const console = await startConsole({
  lifetime,
  folder: await servers.newFolder(),
  mongo: { seeds: set.seeds, name: set.name },
});
const { app, profileId } = console;

const run = (verb: string, more = {}) => runRunbook(console, `mongo.${verb}-database`, { database: 'shop', ...more });
async function blockers(verb: string, more = {}) {
  const asked = { profileId, runbookId: `mongo.${verb}-database`, parameters: { database: 'shop', ...more } };
  const { steps } = await app.call('runbooks.plan', asked);
  return steps.flatMap(({ reading }) => (reading?.ok === false ? reading.text.key : []));
}
const listed = async () =>
  (await db.listCollections({ name: { $not: /^system/ } }).toArray()).sort((a, b) => (a.name < b.name ? -1 : 1));
const names = async () => (await listed()).map(({ name }) => name);
const content = async () => [
  await listed(),
  await db.collection('orders').indexes(),
  await db.collection('large').find().toArray(),
];

test('a dropped database comes back with its indexes, validators and views, and never over a new collection', async () => {
  const orders = await db.createCollection('orders', { validator: { n: { $gte: 0 } }, collation: { locale: 'ar' } });
  await orders.insertMany([{ n: 1 }, { n: 2 }]);
  await orders.createIndex({ at: 1 }, { expireAfterSeconds: 60 });
  await db.createCollection('large', { viewOn: 'orders', pipeline: [{ $match: { n: 2 } }] });
  await db.collection('__dropped_1.carts').insertOne({});
  await db.command({ createUser: 'clerk', pwd: 'of-the-test', roles: ['read'] });
  lifetime.add(() => db.command({ dropUser: 'clerk' }).then(() => undefined));
  const before = await content();

  const { plan } = await run('drop');
  const named = (key: string) => plan.warnings.find((each) => each.key === key)?.values?.['names'];
  assert.match(JSON.stringify([named('warning.accounts'), named('warning.expires')]), /clerk.*orders/);
  assert.deepEqual(await names(), ['__dropped_1.carts', '__dropped_db_2.large', '__dropped_db_2.orders']);
  await assert.rejects(run('drop'), { id: 'mongo.database-dropped' });

  await orders.insertOne({ n: 3 });
  assert.deepEqual(await blockers('undrop'), ['free.no']);
  await orders.drop();
  await assert.rejects(run('undrop', { number: '3' }), { id: 'mongo.nothing-dropped' });
  await run('undrop');
  assert.deepEqual(await content(), before);
});

test('only a drop of the database comes back, the person chooses among several, and what stays is named', async () => {
  const crm = client.db('crm');
  const asked = { database: 'crm' };
  const blocking = async () => {
    const { steps } = await app.call('runbooks.plan', {
      profileId,
      runbookId: 'mongo.undrop-database',
      parameters: asked,
    });
    return steps.flatMap(({ reading }) => (reading?.ok === false ? (reading.offers ?? []) : []));
  };
  const write = (name: string, from: string) => crm.collection(name).insertOne({ from });
  const leads = () => crm.collection('leads').distinct('from');
  for (const name of ['leads', 'notes']) await write(name, 'first');
  await run('drop', asked);
  for (const name of ['leads', 'visits']) await write(name, 'stray');
  await runRunbook(console, 'mongo.drop-collection', { namespace: 'crm.visits' });
  for (const { runbookId, parameters } of await blocking()) await runRunbook(console, runbookId, parameters);
  const back = await run('undrop', asked);
  assert.deepEqual([await leads(), await crm.collection('visits').countDocuments()], [['first'], 0]);
  for (const said of [back.plan.warnings, back.conclusion?.sentence])
    assert.match(JSON.stringify(said), /__dropped_1\.visits.*__dropped_2\.leads/);
  await assert.rejects(run('undrop', asked), { id: 'mongo.nothing-dropped' });

  await run('drop', asked);
  await write('leads', 'second');
  await run('drop', asked);
  const choices = await blocking();
  assert.deepEqual(
    choices.map(({ parameters }) => parameters['number']),
    ['3', '4'],
  );
  await run('undrop', choices[0]!.parameters);
  assert.deepEqual(await leads(), ['first']);
  const { plan } = await runRunbook(console, 'mongo.rename-collection', {
    namespace: 'crm.__dropped_2.leads',
    to: 'strays',
  });
  assert.match(JSON.stringify(plan.warnings), /__dropped_db_4\.leads/);
});

test('a database with a time series is only deleted for good, and those of the servers never', async () => {
  await db.createCollection('weather', { timeseries: { timeField: 'at' } });
  assert.deepEqual(await blockers('drop'), ['kept.series']);
  for (const database of ['admin', 'local', 'config', 'marsad'])
    await assert.rejects(run('drop', { database, keep: 'false' }), { id: 'mongo.system-database' });
  await assert.rejects(run('drop', { database: 'shop.orders' }), { id: 'mongo.no-database-name' });
  await assert.rejects(run('drop', { database: 'shoq' }), { id: 'mongo.no-such-database' });
  await client.db('shop2').collection('orders').insertOne({});
  await run('drop', { keep: 'false' });
  assert.deepEqual([await names(), await client.db('shop2').collection('orders').countDocuments()], [[], 1]);
});

test('the busiest collections are those that applications use, and none that only Marsad reads', async () => {
  const busy = client.db('busy', { writeConcern: { w: set.members.length } });
  // So many are measured by one command.
  const idle = Array.from({ length: 10 }, (_, number) => `idle${number}`);
  for (const name of ['read', 'written', ...idle]) await busy.collection(name).insertOne({});
  const rows = await waitFor(async () => {
    const measuring = { isOver: false };
    const repeat = async (work: () => Promise<unknown>) => {
      while (!measuring.isOver) await work();
    };
    const [list] = await Promise.all([
      app.call('mongo.top', { profileId, forMs: 500 }).finally(() => (measuring.isOver = true)),
      repeat(() => busy.collection('read').findOne()),
      repeat(() => busy.collection('written').insertOne({})),
      repeat(() => app.call('mongo.collections', { profileId })),
    ]);
    const found = list.rows.filter(({ state }) => state === 'PRIMARY');
    return found.length >= 2 && list.rows;
  });
  // A secondary counts a write when it applies it, which may be long after the primary.
  const kinds = rows
    .filter(({ state, reads }) => state === 'PRIMARY' || reads > 0)
    .map(({ namespace, reads, writes }) => `${namespace} ${reads > 0} ${writes > 0}`);
  assert.deepEqual([...new Set(kinds)].sort(), ['busy.read true false', 'busy.written false true']);
});

test('a read of a view or a time series counts once', async () => {
  const kinds = client.db('kinds');
  await kinds.createCollection('series', { timeseries: { timeField: 'at' } });
  for (const name of ['plain', 'base', 'series']) await kinds.collection(name).insertOne({ at: new Date() });
  await kinds.createCollection('view', { viewOn: 'base' });
  const top = async () => (await client.db('admin').command({ top: 1 }))['totals'];
  const [before, names] = [await top(), ['plain', 'series', 'view']];
  for (const name of names) {
    for (let times = 0; times < 4; times += 1) await kinds.collection(name).findOne();
    await kinds.collection(name).aggregate([]).toArray();
  }
  const after = await topWithSingleReads(client, before, await top(), {});
  const grown = (name: string, counter: string) =>
    after[`kinds.${name}`][counter].count - (before[`kinds.${name}`]?.[counter].count ?? 0);
  assert.deepEqual(
    names.map((name) => grown(name, 'queries')),
    [4, 4, 4],
  );
  // Marsad's own commands may add to these.
  assert.ok(names.every((name) => grown(name, 'readLock') === 4 + grown(name, 'commands')));
});
