// What MongoDB 8 and Redis 8.8 do otherwise than MongoDB 7.0 and Redis 7.0, on one server of each. All else about them is in the proof of deployments.

import assert from 'node:assert/strict';
import { before, test } from 'node:test';
import type { Redis } from 'ioredis';
import type { MongoClient } from 'mongodb';
import { mongoMetricsPage } from '../../../main/features/metrics/mongo-page.ts';
import { runRunbook, startConsole, type TestConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';
import { findTestServer, lacksTestServer } from '../../fixtures/test-servers.ts';
import { type Bench, assertDone, startBench } from '../../fixtures/bench/start-bench.ts';
import { describeDatabase } from '../backup-mongo-data.ts';

const [lacksMongo, lacksRedis] = [await lacksTestServer('mongo-8.0'), await lacksTestServer('redis-8.8')];
const servers = await testServers();
const { lifetime } = servers;

const timeseries = { timeField: 't', metaField: 'place' };
let client: MongoClient;
let console: TestConsole;

before(async () => {
  if (lacksMongo) return;
  const { path: program } = await findTestServer('mongo-8.0');
  // One batch then takes several entries of the oplog, as a large transaction does.
  const args = ['--setParameter', 'maxNumberOfBatchedOperationsInSingleOplogEntry=20'];
  const set = await servers.mongoSet({ members: [{}], program, args });
  client = await set.connect();
  lifetime.add(() => client.close());
  console = await startConsole({ lifetime, folder: await servers.newFolder(), mongo: set });
});

test(
  'MongoDB 8: a moment comes back after batched writes, packed buckets and $out into a time series',
  { skip: lacksMongo },
  async () => {
    const shop = client.db('shop');
    const weather = await shop.createCollection('weather', { timeseries });
    await weather.dropIndex('place_1_t_1');
    const measure = (degrees: number) => weather.insertOne({ t: new Date(degrees * 1000), place: 1, degrees });
    const copyTo = (coll: string) => weather.aggregate([{ $out: { db: 'shop', coll, timeseries } }]).toArray();
    await measure(1);
    await copyTo('replaced');
    await runRunbook(console, 'backup.take');
    for (const degrees of [3, 4, 2]) await measure(degrees);
    for (const name of ['replaced', 'made']) await copyTo(name);
    await shop.collection('orders').insertMany(Array.from({ length: 100 }, (_, number) => ({ number })));
    await shop.collection('orders').deleteMany({ number: { $lt: 30 } });
    const { operationTime } = await shop.command({ ping: 1 });
    const wanted = await describeDatabase(client, 'shop');
    await measure(5);
    await runRunbook(console, 'backup.oplog-slice');

    const restored = async (parameters: Record<string, string>) => {
      const until = `${operationTime.t}.${operationTime.i}`;
      await runRunbook(console, 'backup.restore', { set: 'newest', mode: 'beside', until, ...parameters });
      const { databases } = await client.db('admin').admin().listDatabases({ nameOnly: true });
      const side = databases.find(({ name }) => name.startsWith('shop__restore_'))!.name;
      return describeDatabase(client, side).finally(() => client.db(side).dropDatabase());
    };
    assert.deepEqual(await restored({}), wanted);
    assert.deepEqual([...(await restored({ collections: 'shop.replaced' }))], [['replaced', wanted.get('replaced')]]);
  },
);

test('MongoDB 8: a drill passes a time series with a TTL index', { skip: lacksMongo }, async () => {
  const series = await client.db('newer').createCollection('expiring', { timeseries });
  await series.createIndex({ t: 1 }, { expireAfterSeconds: 5000, partialFilterExpression: { place: 1 } });
  await runRunbook(console, 'backup.take');
  assert.equal((await runRunbook(console, 'backup.drill', { set: 'newest' })).run.status, 'done');
  await series.drop();
});

test(
  'MongoDB 8: a time series that 6.0 takes and cannot read is named, and the rest is restored',
  { skip: lacksMongo },
  async (context) => {
    const series = await client.db('newer').createCollection('unsorted', { timeseries });
    for (const ms of [3, 1, 2]) await series.insertOne({ t: new Date(ms), place: 1 });
    await client.db('newer').collection('plain').insertOne({});
    await runRunbook(console, 'backup.take');
    const older = await servers.mongod({ program: (await findTestServer('mongo-6.0')).path });
    const mongo = { seeds: [`127.0.0.1:${older.port}`] };
    const bench = await startBench({
      dataFolder: await servers.newFolder(),
      storeFolder: console.store,
      lifetime,
      mongo,
    });
    const [newest] = await bench.catalogue.list();
    const { run, missing } = await bench.run('backup.restore', { set: newest!.id, mode: 'in-place' });
    assert.equal(run.status, 'incomplete');
    assert.match(JSON.stringify(missing), /cannot read the time series newer\.unsorted/);
    const there = await older.connect();
    context.after(() => there.close());
    assert.equal(await there.db('newer').collection('plain').countDocuments(), 1);
  },
);

test(
  'MongoDB 8: plans are told of express stages, of the slot-based engine and of a time series',
  { skip: lacksMongo },
  async () => {
    const { app, profileId } = console;
    const people = client.db('plans').collection('people');
    await people.createIndex({ mail: 1 }, { unique: true });
    await people.insertOne({ mail: 'a@x', age: 7 });
    const series = await client.db('plans').createCollection('series', { timeseries });
    await series.insertMany([1, 2].map((ms) => ({ t: new Date(ms), age: 7 })));
    const explain = async (namespace: string, shape: string) => {
      const { plan, sortsInMemory, returned } = await app.call('mongo.explain', { profileId, namespace, shape });
      return [plan, sortsInMemory, returned];
    };
    assert.deepEqual(await explain('plans.people', '{mail: ?}'), ['EXPRESS_IXSCAN { mail: 1 }', false, 1]);
    assert.deepEqual(await explain('plans.series', '{age: ?} sort {name: 1}'), ['COLLSCAN', true, 2]);
    await client.db('admin').command({ setParameter: 1, internalQueryFrameworkControl: 'trySbeEngine' });
    assert.deepEqual(await explain('plans.people', '{age: ?} sort {name: 1}'), ['COLLSCAN', true, 1]);
  },
);

test('MongoDB 8: the writes of bulkWrite are among the slow queries', { skip: lacksMongo }, async () => {
  await client.db('bulk').command({ profile: 0, slowms: -1 });
  await client.bulkWrite([
    { namespace: 'bulk.carts', name: 'insertOne', document: { user: 1 } },
    { namespace: 'bulk.carts', name: 'deleteMany', filter: { user: 2 } },
  ]);
  await client.db('bulk').command({ profile: 0, slowms: 100 });
  const { rows } = await console.app.call('mongo.slowQueries', { profileId: console.profileId });
  assert.deepEqual(
    rows.filter(({ namespace }) => namespace === 'bulk.carts').map(({ shape }) => shape),
    ['{user: ?}'],
  );
});

test('MongoDB 8: figures that have moved keep their metrics', { skip: lacksMongo }, async () => {
  const { text } = await mongoMetricsPage(client);
  assert.match(text, /available_tickets\{txn_rw="write"\} \d/);
  assert.match(text, /repl_buffer_size_bytes \d/);
});

const FAR = '18446744073709551000';
const KEYS = ['array', 'ring', 'large', 'stream', 'given-back'];
let source: Awaited<ReturnType<typeof start>>;
let set: string;

async function start(options: {
  version?: 'redis-8.8';
}): Promise<{ client: Redis; bench: Bench; redisSeeds: string[] }> {
  const node = await servers.redisNode({ ...options, settings: { 'repl-diskless-sync-delay': '0' } });
  const [client, redisSeeds] = [node.connect(), [`127.0.0.1:${node.port}`]];
  lifetime.add(() => client.disconnect());
  const folders = { dataFolder: await servers.newFolder(), storeFolder: `${servers.folder}/keys` };
  return { client, redisSeeds, bench: await startBench({ ...folders, lifetime, redisSeeds }) };
}

before(async () => {
  if (lacksRedis) return;
  source = await start({ version: 'redis-8.8' });
  const { client, bench } = source;
  await client.call('ARMSET', 'array', 0, 'short', 1, -7, 5, 1.5, FAR, 'longer than seven');
  await client.call('ARRING', 'ring', 2, 'a', 'b', 'c');
  // Too large to be held while the file is read.
  await client.config('SET', 'rdbcompression', 'no');
  await client.call(
    'ARINSERT',
    'large',
    ...Array.from({ length: 20 }, (_, index) => (index % 2 ? index : 'x'.repeat(500_000))),
  );
  for (const key of ['stream', 'given-back']) {
    await client.xadd(key, '1-1', 'order', 1);
    await client.call('XCFGSET', key, 'IDMP-DURATION', 3600);
    await client.call('XADD', key, 'IDMP', 'till', 'first', '*', 'order', 2);
    await client.xgroup('CREATE', key, 'readers', '0');
    await client.xreadgroup('GROUP', 'readers', 'one', 'STREAMS', key, '>');
  }
  await client.call('XNACK', 'given-back', 'readers', 'FAIL', 'IDS', 1, '1-1');
  set = (await bench.take()).id;
});

test(
  'Redis 8.8: arrays and streams come back byte for byte, and a drill proves them',
  { skip: lacksRedis },
  async (context) => {
    const { client, bench } = source;
    const dumps = () => Promise.all(KEYS.map((key) => client.dumpBuffer(key)));
    const wanted = await dumps();
    await client.flushall();
    assertDone(await bench.run('backup.restore', { set }));
    for (const [index, dump] of (await dumps()).entries()) assert.ok(dump.equals(wanted[index]!), KEYS[index]);

    const setting = process.env['MARSAD_REDIS_SERVER'] ?? '';
    context.after(() => (process.env['MARSAD_REDIS_SERVER'] = setting));
    process.env['MARSAD_REDIS_SERVER'] = (await findTestServer('redis-8.8')).path;
    assertDone(await bench.run('backup.drill', { set }));
  },
);

test(
  'Redis 8.8: an older server gets the stream, and the run names what it has no form for',
  { skip: lacksRedis },
  async () => {
    const { client, bench } = await start({});
    const { run, missing } = await bench.run('backup.restore', { set });
    assert.equal(run.status, 'incomplete');
    assert.match(JSON.stringify(missing), /redis\.left\.form.*"keys":4/);
    assert.deepEqual(await client.keys('*'), ['stream']);
    const read = (of: Redis) => Promise.all([of.xrange('stream', '-', '+'), of.xpending('stream', 'readers')]);
    assert.deepEqual(await read(client), await read(source.client));
  },
);

test('Redis 8.8: an array is shown with its indexes', { skip: lacksRedis }, async () => {
  const { app, profileId } = await startConsole({
    lifetime,
    folder: await servers.newFolder(),
    redisSeeds: source.redisSeeds,
  });
  const key = await app.call('redis.key', { profileId, key: btoa('array'), from: '5' });
  assert.equal(key?.length, 4);
  assert.deepEqual(
    key.elements.map(({ name, value }) => [name, value]),
    [
      ['5', '1.5'],
      [FAR, 'longer than seven'],
    ],
  );
});
