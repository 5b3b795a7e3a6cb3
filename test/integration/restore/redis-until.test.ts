// Restores to a point in time from what real servers have replicated. The judge is the servers' own DEBUG DIGEST.

import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { test } from 'node:test';
import { Cluster, Redis } from 'ioredis';
import { changesAt, keyAt } from '../../../main/runbooks/backup/restore/redis-state.ts';
import { followBench } from '../../fixtures/backup/follow-bench.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { assertDone, backupBench } from '../backup-bench.ts';

const servers = await testServers();
const { lifetime } = servers;
const settings = { 'enable-debug-command': 'local' };
const iso = (atMs: number): string => new Date(atMs).toISOString();
const EXACTLY = { redisConflict: 'replace', redisNewer: 'remove' };

function connect(port: number): Redis {
  const client = new Redis({ port });
  lifetime.add(() => client.disconnect());
  return client;
}

test('one server goes back to a time and forward again, whole or by one key', async () => {
  const { port } = await servers.redisNode({ settings });
  const client = connect(port);
  const digest = () => client.call('DEBUG', 'DIGEST');
  await client.mset({ old: 'in the base', price: '1' });
  const dataFolder = await servers.newFolder('data');
  const passphrase = 'a long enough passphrase';
  const bench = await backupBench({ dataFolder, lifetime, redisSeeds: [`127.0.0.1:${port}`], passphrase });
  const { settledMs } = await followBench(bench, lifetime);
  await client.multi().incr('price').hset('hash', 'a', 1).zadd('ranks', 1.5, 'a').expire('hash', 3600).exec();
  await client.eval("redis.call('sadd', 'set', 1, 2, 3) redis.call('spop', 'set') redis.call('pfadd', 'seen', 1)", 0);
  await client.xadd('events', '*', 'a', 'b');
  await client.xgroup('CREATE', 'events', 'readers', '0');
  await client.xreadgroup('GROUP', 'readers', 'one', 'STREAMS', 'events', '>');
  await client.multi().select(2).rpush('list', 'a').swapdb(2, 3).select(0).exec();
  await client.function('LOAD', "#!lua name=kept\nredis.register_function('one', function() return 1 end)");
  const [then, thenMs] = [await digest(), await settledMs()];
  await client.multi().set('price', 'wrong').del('old').set('newer', 'x').function('FLUSH').exec();
  const [later, laterMs] = [await digest(), await settledMs()];

  const live = { ...bench.context, redis: bench.context.redis! };
  assert.deepEqual(await changesAt(live, { atMs: thenMs }), {
    created: 1,
    changed: 1,
    same: 6,
    removed: 1,
    expired: 0,
  });
  const price = { key: Buffer.from('price'), database: 0 };
  assert.equal(await keyAt(live, { atMs: thenMs }, price, (redis, node) => redis.command(node, ['GET', 'price'])), '2');

  assertDone(await bench.run('backup.restore', { until: iso(thenMs), ...EXACTLY }));
  assert.equal(await digest(), then);
  assert.equal(await client.fcall('one', 0), 1);
  assertDone(await bench.run('backup.restore', { until: iso(laterMs), ...EXACTLY }));
  assert.equal(await digest(), later);
  assertDone(await bench.run('backup.restore', { until: iso(thenMs), redisKeys: 'price', ...EXACTLY }));
  assert.deepEqual(await client.mget('price', 'old', 'newer'), ['2', null, 'x']);
  assert.deepEqual(await readdir(bench.context.scratch.workFolder('')), []);

  for (const until of ['2020-01-01 00:00 UTC', '2099-01-01 00:00 UTC'])
    await assert.rejects(bench.engine.plan('bench', 'backup.restore', { until }), {
      code: 'bad_request',
      hint: /nearest/,
    });
  await assert.rejects(bench.engine.plan('bench', 'backup.restore', {}), { code: 'bad_request' });
});

test('a flushed cluster and a collection dropped later both come back, and a drill restores a random second', async () => {
  const [nodes, set] = await Promise.all([
    servers.redisCluster({ replicasPerPrimary: 0, settings }),
    servers.mongoSet({ members: [{}] }),
  ]);
  const mongo = await set.connect();
  const cluster = new Cluster([...nodes.seeds]);
  lifetime.add(() => (cluster.disconnect(), mongo.close()));
  const primaries = nodes.seeds.map((seed) => connect(Number(seed.split(':')[1])));
  const digests = () => Promise.all(primaries.map((each) => each.call('DEBUG', 'DIGEST')));
  const orders = mongo.db('shop').collection('orders');
  await orders.insertOne({ number: 1 });
  const dataFolder = await servers.newFolder('data');
  const bench = await backupBench({ dataFolder, lifetime, redisSeeds: nodes.seeds, mongo: set });
  const { settledMs } = await followBench(bench, lifetime);
  const write = (from: number) =>
    Promise.all(Array.from({ length: 50 }, (_, at) => cluster.set(`cart:${from + at}`, at)));
  await write(0);
  const redisUntil = iso(await settledMs());
  await write(50);
  const before = await digests();
  for (const primary of primaries) await primary.flushall();
  await orders.insertOne({ number: 2 });
  const { operationTime } = await mongo.db('shop').command({ ping: 1 });
  await orders.drop();
  await settledMs();
  await waitFor(() => Date.now() > Date.parse(redisUntil) + 2000, { what: 'a whole covered second' });
  await mongo.db('shop').collection('visits').insertOne({});
  assertDone(await bench.run('backup.oplog-slice'));

  const until = `${operationTime.t}.${operationTime.i}`;
  assertDone(await bench.run('backup.restore', { mode: 'in-place', until, redisUntil, redisStop: 'flush' }));
  assert.deepEqual(await digests(), before);
  assert.deepEqual(await orders.distinct('number'), [1, 2]);

  const drilled = await bench.run('backup.drill', { set: 'newest' });
  assertDone(drilled);
  assert.match(JSON.stringify(drilled.steps), /drill\.time\.done.*MongoDB, Redis/);
});
