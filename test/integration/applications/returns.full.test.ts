// Failovers under applications of which only some come back.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import { assertDone, startBench } from '../../fixtures/bench/start-bench.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { reportOf } from './affected.ts';

const servers = await testServers();

test('a failover names the worker that has not come back, and is done once all do', async () => {
  const { lifetime } = servers;
  const { name, sentinels, nodes } = await servers.redisSentinel({ replicas: 1, downAfterMs: 60_000 });
  const addresses = sentinels.map(({ port }) => ({ host: '127.0.0.1', port }));
  const bench = await startBench({
    dataFolder: await servers.newFolder('data'),
    lifetime,
    redisSeeds: addresses.map(({ host, port }) => `${host}:${port}`),
    sentinel: { master: name },
  });
  const follower = new Redis({ name, sentinels: addresses, connectionName: 'mailer', maxRetriesPerRequest: null });
  const fragile = new Redis({
    host: '127.0.0.1',
    port: nodes[0]!.port,
    connectionName: 'billing',
    retryStrategy: null,
  });
  for (const worker of [follower, fragile]) {
    worker.on('error', () => undefined);
    lifetime.add(() => worker.disconnect());
    const pop = (): unknown => worker.blpop('jobs', 0).catch(() => worker.status !== 'end' && setTimeout(pop, 50));
    pop();
  }
  const primary = nodes[0]!.connect();
  await waitFor(async () => (await primary.info('clients')).includes('blocked_clients:2'));
  primary.disconnect();

  const first = await bench.run('redis.sentinel-failover');
  assert.equal(first.run.status, 'incomplete');
  assert.deepEqual(reportOf(first).match(/billing|mailer/g), ['billing']);
  await waitFor(async () => !(await bench.plan('redis.sentinel-failover')).blocked);
  const second = await bench.run('redis.sentinel-failover');
  assertDone(second);
  assert.equal(reportOf(second), '');
});

test('a failover of MongoDB names the application that has ended during it', async () => {
  const { lifetime } = servers;
  const set = await servers.mongoSet();
  const [steady, fragile] = await Promise.all(
    ['search', 'audit'].map((appName) => MongoClient.connect(set.uri, { appName })),
  );
  for (const client of [steady!, fragile!]) lifetime.add(() => client.close());
  const bench = await startBench({
    dataFolder: await servers.newFolder('data'),
    lifetime,
    mongo: { seeds: set.seeds, replicaSet: set.name },
    onJournal: ({ type }) => (type === 'intent' ? fragile!.close() : undefined),
  });
  await waitFor(async () => !(await bench.plan('mongo.failover')).blocked);
  const failover = await bench.run('mongo.failover');
  assert.deepEqual([failover.run.status, reportOf(failover).match(/audit|search/g)], ['done', ['audit']]);
});
