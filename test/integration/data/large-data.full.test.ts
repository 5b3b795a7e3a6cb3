// What small questions cost on large data. The servers' own counters are the judge.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { test } from 'node:test';
import { startConsole } from '../../fixtures/console.ts';
import { mongoOf, redisOf } from '../../fixtures/data/move.ts';
import { commandLineWith } from '../../fixtures/data/two-sides.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const [node, set] = await Promise.all([servers.redisNode(), servers.mongoSet({ members: [{}] })]);
const [redis, mongo] = [node.connect(), await set.connect()];
servers.lifetime.add(async () => (redis.disconnect(), mongo.close()));
const desk = await commandLineWith(
  servers,
  { shop: { redis: redisOf([node]), mongo: mongoOf(set) } },
  { MARSAD_PROFILE: 'shop' },
);
await redis.eval("for i = 1, 30000 do redis.call('SET', 'session:' .. i, i); redis.call('HSET', 'big', i, i) end", 0);
const numbers = { $documents: [{ _id: { $range: [0, 210_000] } }] };
await mongo
  .db('shop')
  .aggregate([numbers, { $unwind: '$_id' }, { $out: 'orders' }])
  .toArray();

const status = () => mongo.db('admin').command({ serverStatus: 1 });
const callsOf = async (name: string) =>
  Number(new RegExp(`cmdstat_${name}:calls=(\\d+)`).exec(await redis.info('commandstats'))?.[1] ?? 0);

test('a typed read of a whole large key is not sent, and a part of it is', async () => {
  await desk.ending(4, ['redis-command', 'HGETALL big']);
  assert.equal(await callsOf('hgetall'), 0);
  assert.match(await desk.ending(0, ['redis-command', 'HGET big 29999']), /^29999$/m);
});

test('the edit of one field asks only a few other keys for their type', async () => {
  await redis.eval(
    "for i = 0, 675 do redis.call('SET', 'x' .. string.char(97 + i % 26, 97 + i / 26) .. ':1', i) end",
    0,
  );
  await desk.run(0, 'shop', 'redis.edit-key', 'key=big', 'element=7', 'value=changed');
  assert.equal(await redis.hget('big', '7'), 'changed');
  assert.ok((await callsOf('type')) < 50);
});

test('a command about Redis opens no connection to MongoDB, and the other way round', async () => {
  const connections = async () => [
    // MongoDB's counter has the monitoring connections of this test's driver too, so its log tells the last one of Marsad.
    (await mongo.db('admin').command({ getLog: 'global' })).log.findLast((line) =>
      /"client metadata".*"name":"marsad/.test(line),
    ),
    /total_connections_received:\d+/.exec(await redis.info('stats'))[0],
  ];
  const before = await connections();
  await desk.ending(0, ['key', 'session:1']);
  const between = await connections();
  await desk.ending(0, ['collections']);
  const after = await connections();
  assert.deepEqual([between[0], after[1]], [before[0], between[1]]);
  assert.ok(between[1] !== before[1] && after[0] !== between[0], 'each opens one to its own database');
});

test('a page and a sample of a large collection do not read all of it', async () => {
  const examined = async () => (await status()).metrics.queryExecutor.scannedObjects;
  const before = await examined();
  assert.equal(JSON.parse((await desk.marsad(['documents', 'shop.orders', '--json'])).stdout).count, 210_000);
  await desk.ending(0, ['fields', 'shop.orders']);
  assert.ok((await examined()) - before < 10_000);
});

const json = async (...words: string[]) => JSON.parse((await desk.marsad([...words, '--json'])).stdout);

test('a sample of many keys asks few of them for their type, and still finds the rare queues', async () => {
  await redis.eval(
    `for i = 1, 2028 do redis.call('SET', 'app:' .. string.char(97 + i % 26, 97 + i / 26 % 26, 97 + i / 676), i) end
     for i = 1, 26 do redis.call('RPUSH', 'app:tasks-' .. string.char(96 + i), i) end
     for i = 1, 40 do redis.call('XGROUP', 'CREATE', 'events:' .. i, 'workers', '0', 'MKSTREAM') end`,
    0,
  );
  const before = await callsOf('type');
  const { groups, holds } = await json('applications', '--no-monitor');
  assert.ok((await callsOf('type')) - before < 5000);
  // The sample has nine tenths of the names.
  const queues = groups.flatMap(({ purpose, members }) => (purpose === 'queue' ? members : []));
  assert.ok(queues.filter((member) => /^app:tasks-.$/.test(member)).length > 13);
  assert.ok(holds.filter(({ kind }) => kind === 'consumer-group').length > 20);
  const sessions = groups.find(({ members }) => members[0] === 'session:*');
  assert.ok(sessions.purpose === 'sessions' && Math.abs(sessions.items - 30_000) < 600);
});

test('the count of all keys tells the types and TTLs of small families exactly', async () => {
  await redis.eval(
    `for i = 1, 26 do
       local name = 'rare-' .. string.char(96 + i) .. ':'
       redis.call('SET', name .. 1, i, 'EX', 3600) redis.call('SADD', name .. 2, i) redis.call('RPUSH', name .. 3, i)
     end`,
    0,
  );
  const { families } = await json('keys');
  const rare = families.filter(({ pattern }) => pattern.startsWith('rare-'));
  assert.ok(rare.length > 10);
  for (const { types, withoutExpiry } of rare)
    assert.deepEqual([types.toSorted(), withoutExpiry], [['list', 'set', 'string'], { value: 2, margin: 0 }]);
});

test('an export that is interrupted closes its cursor', async () => {
  const open = async () => Number((await status()).metrics.cursor.open.total);
  const words = ['documents', 'shop.orders', '--out', join(desk.root, 'orders.jsonl')];
  const child = spawn(process.execPath, ['main/cli/marsad.mjs', ...words], { env: desk.env, stdio: 'ignore' });
  const [ended, before] = [once(child, 'exit'), (await status()).opcounters.getmore];
  await waitFor(async () => (await status()).opcounters.getmore > before + 2);
  child.kill('SIGINT');
  await ended;
  await waitFor(async () => (await open()) === 0);
});

test('a sample of many keys asks all those of a family that expires', async () => {
  const asked = async () => {
    const before = await callsOf('type');
    await json('applications', '--no-monitor');
    return (await callsOf('type')) - before;
  };
  const without = await asked();
  await redis.eval("for i = 1, 1000 do redis.call('SET', 'page:' .. i, i, 'EX', 3600) end", 0);
  assert.ok((await asked()) - without > 400);
});

const many = mongo.db('many');
for (let number = 0; number < 48; number += 1) await many.collection(`c${number}`).insertOne({ number });
await many.collection('c7').createIndexes([{ key: { z: 1 } }, { key: { a: 1 }, expireAfterSeconds: 60 }]);
await many.collection('mail').insertOne({ lockedAt: null, attempts: 0 });
await many.createCollection('clustered', { clusteredIndex: { key: { _id: 1 }, unique: true } });

test('a command that shows no sizes measures no collection, and a plan only its own', async () => {
  const measured = async () => (await status()).metrics.aggStageCounters.$collStats;
  const before = await measured();
  for (const words of [['top'], ['security'], ['plan', 'mongo.compact', 'collections=many.c1']])
    await desk.marsad(words);
  assert.ok((await measured()) - before < 20, 'it measures only the oplog');
});

test('one command reads the sizes, the fields or the use of the indexes of many collections', async () => {
  async function withFewCommands(...words: string[]) {
    const sent = async () => (await status()).metrics.commands.aggregate.total;
    const [before, answer, after] = [await sent(), await json(...words), await sent()];
    assert.ok(after - before < 50, `${words[0]} sent ${after - before}`);
    return answer;
  }
  const { rows } = await withFewCommands('collections');
  const rowOf = (name: string) => rows.find(({ namespace }) => namespace === `many.${name}`);
  assert.deepEqual([rowOf('c7').indexes, rowOf('c7').documents, rowOf('clustered').indexes], [3, 1, 1]);
  const { groups } = await withFewCommands('applications', '--no-monitor');
  const mail = groups.find(({ members }) => members[0] === 'many.mail');
  assert.deepEqual([mail.purpose, mail.items], ['queue', 1]);
  const index = (await withFewCommands('indexes')).rows.find(({ name }) => name === 'z_1');
  assert.ok(index.sizeBytes > 0 && index.uses === 0);
});

test('a page of few but large documents does not read all of them', async () => {
  const examined = async () => (await status()).metrics.queryExecutor.scannedObjects;
  const filled = [{ $unwind: '$_id' }, { $set: { text: 'x'.repeat(200_000) } }, { $out: 'pages' }];
  await many.aggregate([{ $documents: [{ _id: { $range: [0, 400] } }] }, ...filled]).toArray();
  const before = await examined();
  assert.equal((await json('documents', 'many.pages')).count, 400);
  assert.ok((await examined()) - before < 100);
});

test('a first look at the indexes says what it leaves out, and one at the collections lists all', async () => {
  const { app, profileId } = await startConsole({
    lifetime: servers.lifetime,
    folder: await servers.newFolder('console'),
    mongo: set,
  });
  const { rows } = await app.call('mongo.collections', { profileId });
  assert.equal((await app.call('mongo.indexes', { profileId, isFirstLook: true })).leftOut, rows.length - 25);
  const first = await app.call('mongo.collections', { profileId, isFirstLook: true });
  assert.equal(first.rows.length, rows.length);
});

test('a typed find of large documents stops early, and says that there are more', async () => {
  await mongo
    .db('shop')
    .collection('blobs')
    .insertMany([1, 2, 3, 4].map((_id) => ({ _id, text: 'x'.repeat(2_000_000) })));
  const find = async (...words: string[]) => {
    const { documents, hasMore } = JSON.parse(
      (await desk.marsad(['mongo-command', 'db.blobs.find()', '--database', 'shop', '--json', ...words])).stdout,
    );
    return [documents, hasMore];
  };
  assert.deepEqual(
    [await find(), await find('--limit', '10')],
    [
      [1, true],
      [4, false],
    ],
  );
});
