// What small questions cost on large data. The servers' own counters are the judge.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mongoOf, redisOf } from '../../fixtures/data/move.ts';
import { commandLineWith } from '../../fixtures/data/two-sides.ts';
import { testServers } from '../../fixtures/servers.ts';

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
  await desk.run(0, 'shop', 'redis.edit-key', 'key=big', 'element=7', 'value=changed');
  assert.equal(await redis.hget('big', '7'), 'changed');
  assert.ok((await callsOf('type')) < 1000);
});

test('a command about Redis opens no connection to MongoDB, and the other way round', async () => {
  const connections = async () => [
    (await status()).connections.totalCreated,
    /total_connections_received:\d+/.exec(await redis.info('stats'))[0],
  ];
  const before = await connections();
  await desk.ending(0, ['key', 'session:1']);
  const between = await connections();
  await desk.ending(0, ['collections']);
  assert.deepEqual([between[0], (await connections())[1]], [before[0], between[1]]);
});

test('a page and a sample of a large collection do not read all of it', async () => {
  const examined = async () => (await status()).metrics.queryExecutor.scannedObjects;
  const before = await examined();
  assert.equal(JSON.parse((await desk.marsad(['documents', 'shop.orders', '--json'])).stdout).count, 210_000);
  await desk.ending(0, ['fields', 'shop.orders']);
  assert.ok((await examined()) - before < 10_000);
});

test('a command about MongoDB that shows no sizes measures no collection', async () => {
  const measured = async () => (await status()).metrics.aggStageCounters.$collStats;
  for (let number = 0; number < 20; number += 1) await mongo.db('many').createCollection(`c${number}`);
  const before = await measured();
  await desk.ending(0, ['top']);
  assert.ok((await measured()) - before < 20, 'it measures only the oplog');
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
