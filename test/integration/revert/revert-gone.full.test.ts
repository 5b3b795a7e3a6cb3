// The documents and keys that come straight from the backup, while clients write to those whose turn has not come yet.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { Timestamp } from 'mongodb';
import { setSmallLimits } from '../../../shared/limits.ts';
import { followBench } from '../../fixtures/backup/follow-bench.ts';
import { previewOfRevert } from '../../../main/features/timeline/revert.ts';
import { assertDone, startBench } from '../../fixtures/bench/start-bench.ts';
import { testServers } from '../../fixtures/servers.ts';

setSmallLimits(['revertGoneSubjects', 'revertBatchSubjects', 'revertRestoredKeys', 'revertPackedBytes']);
const servers = await testServers();
const { lifetime } = servers;
const numbers = Array.from({ length: 60 }, (_, number) => number);

/** `meanwhile` runs once, after the first batch of the next revert. */
async function benchWith(target) {
  const hook = { meanwhile: undefined };
  const onJournal = async (entry, phase) => {
    const work = phase === 'after' && JSON.stringify(entry).includes('"checksum"') && hook.meanwhile;
    if (work) hook.meanwhile = undefined;
    if (work) await work();
  };
  return { hook, bench: await startBench({ dataFolder: await servers.newFolder(), lifetime, onJournal, ...target }) };
}

async function clusterTimeOf(client) {
  const { operationTime } = await client
    .db('admin')
    .command({ appendOplogNote: 1, data: {}, writeConcern: { w: 'majority' } });
  return `${operationTime.t}.${operationTime.i}`;
}

for (const conflict of ['newer', 'old'])
  test(`a drop is reverted around the writes that come before and during the run, with conflict=${conflict}`, async () => {
    const set = await servers.sharedSet(1);
    const client = await set.connect();
    lifetime.add(() => client.close());
    const users = client.db('shop').collection(conflict);
    await users.insertMany(numbers.map((_id) => ({ _id, by: 'backup' })));
    const { bench, hook } = await benchWith({ mongo: { seeds: set.seeds, replicaSet: set.name } });
    await bench.take({ verify: 'false' });
    await users.updateOne({ _id: 20 }, { $set: { by: 'update' } });
    await users.deleteOne({ _id: 21 });
    const from = await clusterTimeOf(client);
    await users.drop();
    const to = await clusterTimeOf(client);
    await users.insertOne({ _id: 30, by: 'before' });
    assertDone(await bench.run('backup.oplog-slice'));
    hook.meanwhile = async () => {
      await users.insertMany([50, 51].map((_id) => ({ _id, by: 'during' })));
      await users.deleteOne({ _id: 51 });
    };

    const { run } = await bench.run('backup.revert', { from, to, conflict, collections: `shop.${conflict}` });
    const written = { 20: 'update', 30: conflict === 'old' ? 'backup' : 'before', 50: 'during' };
    const expected = numbers
      .filter((_id) => _id !== 21 && _id !== 51)
      .map((_id) => ({ _id, by: written[_id] ?? 'backup' }));
    assert.deepEqual([run.status, await users.find().sort('_id').toArray()], ['incomplete', expected]);

    await users.updateOne({ _id: 1 }, { $set: { by: 'after' } });
    await bench.run('backup.revert', { undo: run.id });
    assert.deepEqual(await users.distinct('by'), ['after', 'before', 'during']);
  });

test('dropped documents that a plain insert would refuse or change come back as they were, and an undo removes them', async () => {
  const set = await servers.sharedSet(1);
  const client = await set.connect();
  lifetime.add(() => client.close());
  const shop = client.db('odd');
  const [users, notes] = [shop.collection('users'), shop.collection('notes')];
  await users.insertMany(numbers.map((_id) => ({ _id, mail: `m${_id}`, ...(_id % 7 > 0 && { age: _id }) })));
  await users.updateOne({ _id: 9 }, [{ $set: { seen: { $literal: new Timestamp({ t: 0, i: 0 }) } } }]);
  await users.createIndex({ mail: 1 }, { unique: true });
  await shop.command({ collMod: 'users', validator: { age: { $exists: true } } });
  await notes.insertMany(numbers.map((_id) => ({ _id, text: 'x'.repeat(_id) })));
  const all = () => Promise.all([users, notes].map((each) => each.find({}, { raw: true }).sort('_id').toArray()));
  const [oldUsers, oldNotes] = await all();
  const { bench, hook } = await benchWith({ mongo: { seeds: set.seeds, replicaSet: set.name } });
  await bench.take({ verify: 'false' });
  const from = await clusterTimeOf(client);
  await shop.dropDatabase();
  const to = await clusterTimeOf(client);
  assertDone(await bench.run('backup.oplog-slice'));
  hook.meanwhile = () => users.insertOne({ _id: 100, mail: 'm50', age: 1 });

  const { run } = await bench.run('backup.revert', { from, to, collections: 'odd.*' });
  const [nowUsers, nowNotes] = await all();
  assert.deepEqual([run.status, nowUsers.slice(0, -1), nowNotes], ['incomplete', oldUsers.toSpliced(50, 1), oldNotes]);

  await bench.run('backup.revert', { undo: run.id });
  assert.deepEqual([await users.distinct('_id'), await notes.countDocuments()], [[100], 0]);
});

test('the revert of a drop names an index that is new, and a name that the collection has got since', async () => {
  const set = await servers.sharedSet(1);
  const client = await set.connect();
  lifetime.add(() => client.close());
  const users = client.db('shop').collection('moved');
  await users.insertOne({ _id: 1 });
  await users.createIndex({ mail: 1 });
  const { bench } = await benchWith({ mongo: { seeds: set.seeds, replicaSet: set.name } });
  await bench.take({ verify: 'false' });
  const from = await clusterTimeOf(client);
  await users.drop();
  const to = await clusterTimeOf(client);
  await users.createIndexes([{ key: { mail: 1 } }, { key: { nick: 1 } }]);
  await users.rename('aside');
  assertDone(await bench.run('backup.oplog-slice'));

  const [preview] = await previewOfRevert(bench.context, { from, to }, () => undefined);
  assert.deepEqual(preview!.skipped, [
    { namespace: 'shop.moved', name: 'shop.aside', reason: 'renamed' },
    { namespace: 'shop.aside', name: 'nick_1', reason: 'added' },
  ]);
});

test('a flush is reverted around the writes that come before and during the run', async () => {
  const { port } = await servers.redisNode();
  const [redis, cache] = [0, 1].map((db) => new Redis({ port, db }));
  for (const client of [redis, cache]) lifetime.add(() => client.disconnect());
  const keys = numbers.map((number) => `count:${number}`);
  await redis
    .multi()
    .mset(keys.flatMap((key) => [key, 10]))
    .rpush('jobs', 'old')
    .set('session', 'x', 'EX', 9000)
    .exec();
  await cache.mset('page', 'cleared on purpose', 'jobs', 'the same');
  const { bench, hook } = await benchWith({ redisSeeds: [`127.0.0.1:${port}`] });
  const { settledMs } = await followBench(bench, lifetime);
  await cache.flushdb();
  await redis.multi().incr('count:0').del('count:1').exec();
  const from = new Date(await settledMs()).toISOString();
  await redis.flushall();
  const to = new Date(await settledMs()).toISOString();
  await redis.multi().incr('count:2').set('count:3', 'x').del('count:3').rpush('jobs', 'new').exec();
  let raced = [];
  hook.meanwhile = async () => {
    const values = await redis.mget(keys);
    raced = keys.filter((_, number) => number > 3 && values[number] === null).slice(0, 20);
    for (const key of raced) await redis.incr(key);
  };

  const { run } = await bench.run('backup.revert', { from, to });
  assert.equal(raced.length, 20);
  const written = { 'count:0': '11', 'count:1': null, 'count:2': '11', 'count:3': null };
  assert.deepEqual(
    [run.status, await redis.mget(keys), await redis.lrange('jobs', 0, -1), await cache.dbsize()],
    [
      'incomplete',
      keys.map((key) => (key in written ? written[key] : raced.includes(key) ? '11' : '10')),
      ['old', 'new'],
      0,
    ],
  );
  assert.ok((await redis.ttl('session')) > 8000);

  await redis.set('session', 'x', 'KEEPTTL');
  await bench.run('backup.revert', { undo: run.id });
  assert.deepEqual([await redis.get('session'), await redis.get('count:1')], ['x', null]);
  assert.equal((await redis.mget(keys)).includes('10'), false);
});

test('the revert of a flush with `fields` brings back only those fields, and does not wait for the next regular slice', async () => {
  const { port } = await servers.redisNode();
  const redis = new Redis({ port });
  lifetime.add(() => redis.disconnect());
  for (const key of ['as-saved', 'changed']) await redis.hset(key, 'name', 'Ada', 'token', 'revoked');
  const { bench } = await benchWith({ redisSeeds: [`127.0.0.1:${port}`] });
  const { settledMs } = await followBench(bench, lifetime, 3_600_000);
  await redis.hset('changed', 'name', 'Eve');
  const from = new Date(await settledMs()).toISOString();
  await redis.flushall();
  await settledMs();

  assertDone(await bench.run('backup.revert', { from, to: new Date().toISOString(), fields: 'name' }));
  assert.deepEqual(
    [await redis.hgetall('as-saved'), await redis.hgetall('changed')],
    [{ name: 'Ada' }, { name: 'Eve' }],
  );
});

test('a wider revert removes the fixtures that the revert of the flushes alone has brought back', async () => {
  const { port } = await servers.redisNode();
  const redis = new Redis({ port });
  lifetime.add(() => redis.disconnect());
  await redis.multi().flushall().set('user', 'real').exec();
  const { bench } = await benchWith({ redisSeeds: [`127.0.0.1:${port}`] });
  const { settledMs } = await followBench(bench, lifetime);
  const from = new Date(await settledMs()).toISOString();
  await redis.pipeline().flushdb().hset('admin', 'role', 'test').set('token', 'test', 'EX', 9000).flushdb().exec();
  const to = new Date(await settledMs()).toISOString();
  assertDone(await bench.run('backup.revert', { from, to, kinds: 'drop' }));
  assert.equal(await redis.exists('user', 'admin', 'token'), 3);

  assertDone(await bench.run('backup.revert', { from, to }));
  assert.deepEqual([await redis.get('user'), await redis.exists('admin', 'token')], ['real', 0]);
});
