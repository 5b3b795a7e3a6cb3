// What is damaged is found and named, and never restored.

import assert from 'node:assert/strict';
import { cp, mkdir, readdir, readFile, rename, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { before, test } from 'node:test';
import { Redis } from 'ioredis';
import type { MongoClient } from 'mongodb';
import { testServers } from '../../fixtures/servers.ts';
import { type BenchOptions, type Bench, assertDone, startBench, inStore } from '../../fixtures/bench/start-bench.ts';

const servers = await testServers();
let bench: Bench;
let set: string;
let folder: string;
let unharmed: string;
let client: MongoClient;
let redis: Redis;
let target: Pick<BenchOptions, 'lifetime' | 'redisSeeds' | 'mongo'>;

before(async () => {
  const [mongo, node] = await Promise.all([servers.sharedSet(), servers.redisNode()]);
  client = await mongo.connect();
  servers.lifetime.add(() => client.close());
  await client
    .db('shop')
    .collection('orders')
    .insertMany(Array.from({ length: 3000 }, (_, index) => ({ index, text: `order ${index}` })));
  redis = new Redis({ host: '127.0.0.1', port: node.port });
  servers.lifetime.add(() => redis.disconnect());
  for (let index = 0; index < 500; index += 1) await redis.set(`key:${index}`, `value ${index}`);
  target = {
    lifetime: servers.lifetime,
    redisSeeds: [`127.0.0.1:${node.port}`],
    mongo: { seeds: mongo.seeds, replicaSet: mongo.name },
  };
  bench = await startBench({
    ...target,
    dataFolder: await servers.newFolder('data'),
    stores: [{ kind: 'local', id: 'there', folder: await servers.newFolder('there') }],
  });
  set = (await bench.take()).id;
  folder = await bench.catalogue.folderOf(set);
  unharmed = join(await servers.newFolder('unharmed'), set);
  await cp(folder, unharmed, { recursive: true });
});

const ORDERS = 'mongo/shop/orders.bson.zst';
const RDB = 'redis/0-standalone.rdb.zst';

async function flipBit(path: string, where: number): Promise<void> {
  const bytes = await readFile(path);
  const at = Math.floor(bytes.length * where);
  bytes[at]! ^= 4;
  await writeFile(path, bytes);
}

const DAMAGES: readonly {
  readonly what: string;
  readonly file: string;
  readonly reason: RegExp;
  damage(set: string): Promise<void>;
}[] = [
  {
    what: 'a flipped bit in the documents',
    file: ORDERS,
    reason: /chunk 1 of 1 .*changed/,
    damage: (at) => flipBit(join(at, ORDERS), 0.5),
  },
  {
    what: 'a flipped bit in an RDB',
    file: RDB,
    reason: /chunk 1 of 1 .*changed/,
    damage: (at) => flipBit(join(at, RDB), 0.6),
  },
  {
    what: 'a cut dump',
    file: ORDERS,
    reason: /truncated.*chunk 1 of 1 .*truncated/,
    damage: async (at) => truncate(join(at, ORDERS), 5000),
  },
  {
    what: 'a cut RDB',
    file: RDB,
    reason: /truncated/,
    damage: async (at) => truncate(join(at, RDB), (await stat(join(at, RDB))).size - 9),
  },
  {
    what: 'bytes at the end',
    file: RDB,
    reason: /too long/,
    damage: async (at) => writeFile(join(at, RDB), 'more', { flag: 'a' }),
  },
  { what: 'a missing file', file: RDB, reason: /missing/, damage: (at) => rm(join(at, RDB)) },
  {
    what: 'a file too many',
    file: 'mongo/extra.bson.gz',
    reason: /does not belong/,
    damage: (at) => writeFile(join(at, 'mongo/extra.bson.gz'), 'x'),
  },
  {
    what: 'another file under the name',
    file: ORDERS,
    reason: /SHA-256|truncated|too long/,
    damage: (at) => cp(join(at, 'mongo/shop/orders.metadata.json.zst'), join(at, ORDERS)),
  },
];

for (const { what, file, reason, damage } of DAMAGES) {
  test(`${what} is found, named, and not restored`, async () => {
    await rm(folder, { recursive: true });
    await cp(unharmed, folder, { recursive: true });
    await damage(folder);
    const state = await bench.run('backup.verify', { set });
    assert.equal(state.run.status, 'failed');
    assert.equal(state.run.error?.code, 'damaged');
    assert.match(state.run.error.message, new RegExp(file.replaceAll('.', '\\.')));
    const { verified } = (await bench.catalogue.list())[0]!;
    assert.equal(verified?.ok, false);
    assert.deepEqual(
      verified.faults.map((fault) => fault.file),
      [file],
    );
    assert.match(verified.faults[0]!.reason, reason);
    const plan = await bench.engine.plan('bench', 'backup.restore', { set, mode: 'in-place' });
    assert.equal(plan.blocked, true);
  });
}

test('previously undetected damage stops a restore before anything is written', async () => {
  await rm(folder, { recursive: true });
  await cp(unharmed, folder, { recursive: true });
  await flipBit(join(folder, RDB), 0.5);
  await redis.set('key:1', 'newer');
  const state = await bench.run('backup.restore', { set, what: 'redis' });
  assert.equal(state.run.error?.code, 'damaged');
  assert.equal(await redis.get('key:1'), 'newer');
  assert.equal((await bench.catalogue.list())[0]?.verified?.ok, false);
});

test('a copy of a backup that is marked as damaged is also marked as damaged', async () => {
  const damaged = (await bench.catalogue.list())[0]!;
  assert.equal(damaged.verified?.ok, false);
  assertDone(await bench.run('backup.copy', { set, to: 'there' }));
  const { copies } = (await bench.catalogue.list())[0]!;
  assert.deepEqual(copies.find(({ store }) => store === 'there')?.verified, damaged.verified);
  await (await bench.catalogue.find('there')).remove(set);
});

test('an edited manifest is detected, and invalidates the backup', async () => {
  await rm(folder, { recursive: true });
  await cp(unharmed, folder, { recursive: true });
  const path = join(folder, 'manifest.json');
  await writeFile(path, (await readFile(path, 'utf8')).replace('"documents": 3000', '"documents": 2999'));
  assert.deepEqual(await bench.catalogue.list(), []);
  assert.match((await bench.catalogue.read()).stores['here']?.trouble?.en ?? '', /manifest\.json was changed/);
  const state = await bench.run('backup.verify', { set });
  assert.match(state.run.error?.message ?? '', /manifest\.json/);
  await assert.rejects(bench.engine.plan('bench', 'backup.restore', { set }), { code: 'damaged' });
});

test('verification fails if a manifest has a valid checksum but does not match the data', async () => {
  await rm(folder, { recursive: true });
  await cp(unharmed, folder, { recursive: true });
  const { serialiseManifest } = await import('../../../main/backup/set/manifest-text.ts');
  const { manifest } = await bench.catalogue.open(set);
  const [orders] = manifest.mongo!.collections;
  await writeFile(
    join(folder, 'manifest.json'),
    serialiseManifest({ ...manifest, mongo: { ...manifest.mongo!, collections: [{ ...orders!, documents: 2999 }] } }),
  );
  const state = await bench.run('backup.verify', { set });
  assert.match(
    state.run.error?.message ?? '',
    /orders\.bson\.zst: it holds 3,000 documents; 2,999 documents were written/,
  );
});

test('unrelated folders are not listed; unfinished backups are listed and can be removed', async () => {
  await rm(folder, { recursive: true });
  await cp(unharmed, folder, { recursive: true });
  const partial = '2026-01-01T00-00-00Z-abcd.partial';
  await mkdir(join(bench.storeFolder, partial, 'redis'), { recursive: true });
  await mkdir(join(bench.storeFolder, 'something else'));
  const { stores, sets } = await bench.catalogue.read();
  assert.deepEqual(Object.keys(sets), [set]);
  const [unfinished, ...others] = stores['here']?.unfinished ?? [];
  assert.deepEqual([unfinished?.name, unfinished?.goesOnBy, others], [partial, null, []]);
  await assert.rejects(bench.catalogue.removeUnfinished('here', set), { code: 'bad_request' });
  await assert.rejects(bench.catalogue.removeUnfinished('here', `../${set}`), { code: 'bad_request' });
  await bench.catalogue.removeUnfinished('here', partial);
  assert.deepEqual(
    (await inStore(bench)).filter((name) => name !== 'in-use'),
    [set, 'something else'],
  );
  await rename(folder, join(bench.storeFolder, '2026-01-01T00-00-00Z-abcd'));
  assert.match((await bench.catalogue.read()).stores['here']?.trouble?.en ?? '', /belongs to another backup/);
  await rename(join(bench.storeFolder, '2026-01-01T00-00-00Z-abcd'), folder);
  assertDone(await bench.run('backup.verify', { set }));
});

test('a missing store is reported, and a backup to it is refused', async () => {
  const away = await startBench({
    dataFolder: await servers.newFolder('data'),
    lifetime: servers.lifetime,
    storeFolder: join(servers.folder, 'not mounted', 'store'),
    redisSeeds: [`127.0.0.1:${redis.options.port}`],
  });
  const { stores } = await away.catalogue.read();
  assert.match(stores['here']?.trouble?.en ?? '', /missing/);
  assert.equal(stores['here']?.freeBytes, null);
  await assert.rejects(away.engine.plan('bench', 'backup.take', {}), { code: 'not_found' });
});

test('a compressed and encrypted set of an earlier version is as it was: MongoDB, Redis and its functions', async () => {
  const older = join(import.meta.dirname, '../../fixtures/older-set');
  const id = (await readdir(older)).sort().at(-1)!;
  const storeFolder = await servers.newFolder('older');
  await cp(join(older, id), join(storeFolder, id), { recursive: true });
  const dataFolder = await servers.newFolder('data');
  const later = await startBench({ ...target, dataFolder, storeFolder, passphrase: 'of the older set' });
  assertDone(await later.run('backup.restore', { set: id, what: 'all', mode: 'in-place' }));
  assert.ok((await later.catalogue.list())[0]!.proven);
  const people = client.db('sealed').collection('people');
  assert.deepEqual(await people.distinct('name'), ['Ann', 'Bob']);
  assert.equal((await people.indexes()).find(({ name }) => name === 'name_1')?.unique, true);
  assert.equal(await redis.get('sealed:text'), 'some text');
  assert.deepEqual(await redis.hgetall('sealed:hash'), { a: '1', b: '2' });
  assert.deepEqual(await redis.lrange('sealed:list', 0, -1), ['x', 'y']);
  assert.equal(await redis.zscore('sealed:zset', 'm'), '1.5');
  assert.deepEqual(await redis.xrange('sealed:stream', '-', '+'), [['1-1', ['f', 'v']]]);
  assert.equal(await redis.call('FCALL', 'sealed', '0'), 7);
});

for (const [store, passphrase] of [['clear'], ['encrypted', 'of the older set']]) {
  test(`${store}: a set and an oplog slice of format 3 restore, to the backup and to a later point in time`, async () => {
    const storeFolder = await servers.newFolder(store);
    await cp(join(import.meta.dirname, '../../fixtures/older-stores', store), storeFolder, { recursive: true });
    const later = await startBench({
      ...target,
      dataFolder: await servers.newFolder('data'),
      storeFolder,
      passphrase,
    });
    const [{ id }] = await later.catalogue.list();
    const db = client.db('third');
    const balances = async () => (await db.collection('accounts').find().toArray()).map(({ balance }) => balance);

    assertDone(await later.run('backup.restore', { set: id, what: 'all', mode: 'in-place' }));
    assert.deepEqual(await balances(), [70, 30]);
    assert.deepEqual(await db.collection('log').distinct('_id'), ['opened']);
    assert.equal((await db.collection('weather').findOne()).degrees, 41);
    assert.deepEqual(await redis.hgetall('third:hash'), { a: '1' });
    await db.dropDatabase();
    await redis.del('third:hash');

    assertDone(
      await later.run('backup.restore', { set: id, collections: 'third.*', mode: 'in-place', until: '1798361529.4' }),
    );
    assert.deepEqual(await balances(), [50, 50]);
    assert.equal(await db.collection('invoices').countDocuments(), 1);
    await db.dropDatabase();
  });
}

test('`eachDatabase`, as in the daily check, reads the newest backup of each database', async () => {
  const own = await startBench({ ...target, dataFolder: await servers.newFolder('daily') });
  const ofMongo = (await own.take({ what: 'mongo' })).id;
  await own.take({ what: 'redis' });
  assertDone(await own.run('backup.verify', { set: 'newest', eachDatabase: 'true' }));
  await writeFile(join(await own.catalogue.folderOf(ofMongo), ORDERS), 'damaged');
  assertDone(await own.run('backup.verify', { set: 'newest' }));
  const { run } = await own.run('backup.verify', { set: 'newest', eachDatabase: 'true' });
  assert.equal(run.error?.code, 'damaged');
});
