// A flush and a bulk update in one revert. An open transaction holds the documents up, and the servers show what Redis gets meanwhile.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { createBackupTimelineReader } from '../../../main/backup/timeline.ts';
import { dataLossEventId, isByClients } from '../../../shared/timeline/marks.ts';
import { followBench } from '../../fixtures/backup/follow-bench.ts';
import { assertDone, startBench } from '../../fixtures/bench/start-bench.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const { lifetime } = servers;
const set = await servers.sharedSet(1);
const client = await set.connect();
lifetime.add(() => client.close());
/** A write that must not come has this long to come all the same. */
const GRACE_MS = 1500;

async function heldRevert(t, name, fill) {
  const { port } = await servers.redisNode();
  const redis = new Redis({ port });
  lifetime.add(() => redis.disconnect());
  await fill(redis.multi().set('settings', 'o')).exec();
  const keys = (await redis.keys('*')).toSorted();
  const products = client.db(name).collection('products');
  for (const each of [products, client.db(name).collection('other')])
    await each.insertMany(Array.from({ length: 300 }, (_, _id) => ({ _id, price: 5 })));
  const mongo = { seeds: set.seeds, replicaSet: set.name };
  const dataFolder = await servers.newFolder();
  const bench = await startBench({ dataFolder, lifetime, mongo, redisSeeds: [`127.0.0.1:${port}`] });
  const { settledMs } = await followBench(bench, lifetime);
  // This write needs a temporary Redis, while the update holds a temporary mongod.
  await redis.append('settings', 'ld');
  const fromMs = await settledMs();
  await redis.flushall();
  await products.updateMany({}, { $set: { price: 0 } }, { writeConcern: { w: 'majority' } });
  assertDone(await bench.run('backup.oplog-slice'));
  await settledMs();
  async function marksNow() {
    const asked = { profileId: 'bench', lengthMs: Date.now() - fromMs + 1000, patienceMs: 60_000 };
    return (await createBackupTimelineReader({ ...bench.context, lifetime })(bench.catalogue, asked)).marks;
  }
  const marks = await marksNow();
  assert.equal(marks.length, 2);

  const session = client.startSession();
  t.after(() => session.endSession());
  session.startTransaction();
  await products.updateOne({ _id: 0 }, { $set: { isHeld: true } }, { session });
  const runId = await bench.start('backup.revert', { mark: marks.map(dataLossEventId).join() });
  await waitFor(() => bench.engine.run(runId).get().state.steps['revert-mongo'].progress ?? false);
  const held = async () => ({
    keys: (await redis.keys('*')).filter((key) => keys.includes(key)).toSorted(),
    wrongPrices: await products.countDocuments({ price: 0 }),
  });
  async function finish() {
    await session.endSession();
    const { run } = await bench.engine.settled(runId);
    assert.deepEqual(await held(), { keys, wrongPrices: 0 });
    return run.status;
  }
  return { bench, runId, redis, held, finish, marksNow };
}

test('flushed keys come back while the documents are reverted, and the queues follow the documents', async (t) => {
  const { bench, runId, redis, held, finish, marksNow } = await heldRevert(t, 'plain', (multi) =>
    multi.rpush('queue:mail:1', 'job').rpush('queue:mail:2', 'job'),
  );
  await waitFor(async () => (await redis.get('settings')) === 'old', { what: 'the key that is no queue' });
  await delay(GRACE_MS);
  const { keys, wrongPrices } = await held();
  assert.deepEqual([keys, wrongPrices > 0], [['settings'], true]);
  await client
    .db('plain')
    .collection('other')
    .updateMany({}, { $set: { price: 0 } }, { writeConcern: { w: 1 } });
  assert.equal(await finish(), 'done');
  assertDone(await bench.run('backup.oplog-slice'));
  const during = (await marksNow()).find(({ collections }) => collections?.includes('plain.other'));
  assert.equal(isByClients(during), true, 'a client’s accident during the revert is not the run’s');

  await bench.run('backup.revert', { undo: runId });
  assert.deepEqual(await held(), { keys: [], wrongPrices: 300 });
});

test('a queue whose keys belong together is judged only after the documents, so a job that came meanwhile meets no old one', async (t) => {
  const withJob = (multi, data) =>
    multi.set('bull:mail:id', 1).hset('bull:mail:1', 'data', data).rpush('bull:mail:wait', 1);
  const { redis, held, finish } = await heldRevert(t, 'linked', (multi) => withJob(multi, 'old'));
  await delay(GRACE_MS);
  assert.deepEqual((await held()).keys, []);
  await withJob(redis.multi(), 'new').exec();

  assert.equal(await finish(), 'incomplete');
  assert.deepEqual(
    [await redis.get('settings'), await redis.lrange('bull:mail:wait', 0, -1), await redis.hget('bull:mail:1', 'data')],
    ['old', ['1'], 'new'],
  );
});

test('a client’s bulk delete of other keys during a restore or a revert is not that run’s', async () => {
  const { port } = await servers.redisNode();
  const redis = new Redis({ port });
  lifetime.add(() => redis.disconnect());
  const keysOf = (family) => Array.from({ length: 3000 }, (_, n) => `${family}:${n}`);
  for (const family of ['user', 'cart', 'order']) await redis.mset(keysOf(family).flatMap((key) => [key, 'old']));
  const dataFolder = await servers.newFolder();
  const bench = await startBench({ dataFolder, lifetime, redisSeeds: [`127.0.0.1:${port}`] });
  const { settledMs } = await followBench(bench, lifetime);
  const fromMs = await settledMs();
  async function marksOf(family) {
    await settledMs();
    const asked = { profileId: 'bench', lengthMs: Date.now() - fromMs + 1000, patienceMs: 60_000 };
    const { marks } = await createBackupTimelineReader({ ...bench.context, lifetime })(bench.catalogue, asked);
    return marks.filter(({ families }) => families?.includes(`${family}:*`));
  }
  await redis.del(keysOf('user'));
  const mark = dataLossEventId((await marksOf('user'))[0]);

  for (const [family, runbookId, parameters] of [
    ['cart', 'backup.revert', { mark }],
    ['order', 'backup.restore', { set: 'newest', what: 'redis', redisKeys: 'user:*', redisConflict: 'replace' }],
  ]) {
    await bench.run(runbookId, parameters);
    // A run's period ends two seconds after the run.
    await redis.del(keysOf(family));
    assert.equal(await redis.exists(keysOf('user')), 3000);
    assert.equal(isByClients((await marksOf(family))[0]), true, runbookId);
  }
  assert.deepEqual((await marksOf('user')).filter(isByClients), [], 'the runs’ own writes raise no alarm');
});
