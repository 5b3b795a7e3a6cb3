// How often the plan, the preview and the run of one revert read the saved log, and that they still see what was written in between.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { sampleHistory } from '../../../main/backup/affected/history-sample.ts';
import { planRedisRevertHistory } from '../../../main/backup/recovery/revert-history.ts';
import { RedisRevertChangeSet } from '../../../main/backup/revert/redis/change-set.ts';
import { KeySampler } from '../../../main/inventory/key-sampler.ts';
import { previewOfRevert } from '../../../main/features/timeline/revert.ts';
import { followBench } from '../../fixtures/backup/follow-bench.ts';
import { hookedBench } from '../../fixtures/backup/hooked-bench.ts';
import { assertDone, startBench } from '../../fixtures/bench/start-bench.ts';
import { testServers } from '../../fixtures/servers.ts';

const servers = await testServers();
const { lifetime } = servers;

async function followedRedis() {
  const { port } = await servers.redisNode();
  const redis = new Redis({ port });
  lifetime.add(() => redis.disconnect());
  await redis.multi().set('saved', 10).set('count', 10).rpush('list', 'old').exec();
  const { bench, hook } = await hookedBench(servers, { redisSeeds: [`127.0.0.1:${port}`] });
  return { redis, bench, hook, ...(await followBench(bench, lifetime, 3_600_000)) };
}

const mostOpenings = ({ mock }): number =>
  Math.max(...Array.from(Map.groupBy(mock.calls, ({ arguments: [id] }) => id).values(), ({ length }) => length));

test('the plan, the preview and the run fetch and sample each slice of the stream once, and the run sees later writes', async (t) => {
  const { redis, bench, settledMs } = await followedRedis();
  await redis.set('streamed', 1);
  const from = new Date(await settledMs()).toISOString();
  await redis.flushall();
  const window = { from, to: new Date(await settledMs()).toISOString() };
  const open = t.mock.method(bench.context.backups.stream, 'open');
  const sampled = t.mock.method(KeySampler.prototype, 'add');

  await bench.plan('backup.revert', window);
  assert.equal((await previewOfRevert(bench.context, window, () => undefined))[0]!.counts.reverted, 4);
  await redis.multi().incr('count').set('saved', 'x').del('saved').exec();
  await bench.run('backup.revert', window);

  assert.deepEqual(await redis.mget('streamed', 'count', 'saved'), ['1', '11', null]);
  const samples = sampled.mock.calls.filter(({ arguments: [, name] }) => String(name) === 'streamed');
  assert.deepEqual([mostOpenings(open), samples.length], [1, 1]);
});

test('a sample of the history has the keys that were saved since the last one, and the held jobs of the time that is asked', async () => {
  const { redis, bench, settledMs } = await followedRedis();
  const sample = async (heldAtMs: number) => {
    const history = await planRedisRevertHistory(bench.context, { fromMs: beforeMs, toMs: beforeMs + 1 });
    const { keys, held } = await sampleHistory(history, Infinity, heldAtMs);
    return [keys.get(0)!.some(({ name }) => String(name) === 'mail:active'), held.map(([, key]) => String(key))];
  };
  const beforeMs = await settledMs();
  assert.deepEqual(await sample(beforeMs), [false, []]);
  await redis.rpush('mail:active', 'job');
  const afterMs = await settledMs();
  assert.deepEqual(await sample(beforeMs), [true, []]);
  assert.deepEqual(await sample(afterMs), [true, ['mail:active']]);
});

test('the next flushed keys are read from the backup while the last ones are written', async (t) => {
  const { redis, bench, hook, settledMs } = await followedRedis();
  const from = new Date(await settledMs()).toISOString();
  await redis.flushall();
  const to = new Date(await settledMs()).toISOString();
  const batches = t.mock.method(RedisRevertChangeSet.prototype, 'batchAfter');
  let atFirstCheckpoint;
  hook.begun = () => batches.mock.resetCalls();
  hook.meanwhile = () => (atFirstCheckpoint = batches.mock.callCount());

  assertDone(await bench.run('backup.revert', { from, to }));
  assert.deepEqual([atFirstCheckpoint, await redis.dbsize()], [2, 3]);
});

test('the plan, the preview and the run fetch each slice of the oplog once', async (t) => {
  const set = await servers.sharedSet(1);
  const client = await set.connect();
  lifetime.add(() => client.close());
  const orders = client.db('readings').collection('orders');
  await orders.insertOne({ _id: 1 });
  const mongo = { seeds: set.seeds, replicaSet: set.name };
  const bench = await startBench({ dataFolder: await servers.newFolder(), lifetime, mongo });
  await bench.take();
  const timeOf = async (command) => {
    const { operationTime } = await client.db('readings').command({ ...command, writeConcern: { w: 'majority' } });
    return `${operationTime.t}.${operationTime.i}`;
  };
  const from = await timeOf({ insert: 'orders', documents: [{ _id: 2 }] });
  const window = { from, to: await timeOf({ drop: 'orders' }), collections: 'readings.orders' };
  await timeOf({ insert: 'other', documents: [{}] });
  assertDone(await bench.run('backup.oplog-slice'));
  const open = t.mock.method(bench.context.backups.oplog, 'open');

  await previewOfRevert(bench.context, window, () => undefined);
  await bench.run('backup.revert', window);
  assert.deepEqual([await orders.countDocuments(), mostOpenings(open)], [2, 1]);
});
