// The work of Marsad is in no figure of a Redis server. One console watches, and another one does the work, as the command line does.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { cacheTotals } from '../../../shared/readings/cache-totals.ts';
import { commandCalls } from '../../fixtures/network/command-calls.ts';
import { PROFILE_ID as profileId, runRunbook, startConsole } from '../../fixtures/console.ts';
import { STEADY_CLUSTER, testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const KEYS = 20_000;

const servers = await testServers();
const node = await servers.redisNode({ settings: { appendonly: 'no' } });
const redis = node.connect();
servers.lifetime.add(() => redis.disconnect());
const consoleIn = (name: string) =>
  startConsole({
    lifetime: servers.lifetime,
    folder: join(servers.folder, name),
    redisSeeds: [`127.0.0.1:${node.port}`],
  });
const send = (count: number, command: (index: number) => string[]) =>
  redis.pipeline(Array.from({ length: count }, (_, index) => command(index))).exec();
const callsOf = (name: string): Promise<number> => commandCalls(redis, name);

await send(KEYS, (index) => ['set', `cart:${index}`, 'x']);
const [watcher, worker] = [await consoleIn('watcher'), await consoleIn('worker')];

test('the scorecard and the roadmap look at no more than 2,000 keys', async () => {
  for (const name of ['scorecard.read', 'roadmap.check'] as const) {
    const before = await callsOf('memory');
    await worker.app.call(name, { profileId });
    const measured = (await callsOf('memory')) - before;
    assert.ok(measured > 0 && measured <= 2100, `${name} measured ${measured} keys`);
  }
});

test('a key scan, a backup and a key runbook of another console change neither hit rate nor operations', async () => {
  const seen: ReturnType<typeof cacheTotals>[] = [];
  const stop = watcher.app.watch(
    'fleet.watch',
    { profileId },
    { onState: (fleet) => seen.push(cacheTotals(fleet)), onEnd: () => undefined },
  );
  await waitFor(() => seen.at(-1)?.opsPerSecond === 0);
  // The application finds one key in four.
  await send(400, (index) => ['get', `${index % 4 === 0 ? 'cart' : 'gone'}:${index}`]);
  await waitFor(() => seen.at(-1)!.hitRatio === 0.25 && seen.at(-1)!.opsPerSecond === 0);
  const from = seen.length;

  await worker.app.call('redis.startKeyScan', { profileId });
  await waitFor(async () => (await callsOf('memory')) >= KEYS);
  await runRunbook(worker, 'backup.take', { what: 'all' });
  await runRunbook(worker, 'redis.expire-keys', { pattern: 'cart:*', change: 'missing', after: '1 d' });
  const readings = await callsOf('info');
  await waitFor(async () => (await callsOf('info')) > readings + 20 && seen.at(-1)!.opsPerSecond === 0);
  stop();

  assert.ok(Number(/keyspace_hits:(\d+)/.exec(await redis.info('stats'))![1]) > KEYS, 'Redis counted hits of Marsad');
  const during = seen.slice(from);
  assert.deepEqual(new Set(during.map(({ hitRatio }) => hitRatio)), new Set([0.25]));
  assert.ok(during.at(-1)!.leftOutMs > 0);
  const busiest = Math.max(...during.map(({ opsPerSecond }) => opsPerSecond ?? 0));
  assert.ok(busiest < 100, `${busiest} operations a second`);

  const [server] = (await watcher.app.call('redis.cacheReport', { profileId })).servers;
  assert.deepEqual([server!.hits, server!.misses], [100, 300]);
  const { rows, troubles } = await watcher.app.call('redis.commands', { profileId });
  // The handshake of this test's own client has up to three subcommands that the server does not know.
  assert.ok((troubles![0]?.count ?? 0) <= 3, JSON.stringify(troubles));
  const senderOf = (name: string) => rows.find(({ command }) => command.startsWith(name))?.sender;
  assert.deepEqual(['GET', 'PTTL', 'MEMORY'].map(senderOf), ['applications', 'both', 'tools']);
});

test('a sample of the keys, slot by slot, gives an unused cache no hit rate', async () => {
  const cluster = await servers.redisCluster({ version: 'redis-8.8', replicasPerPrimary: 0, ...STEADY_CLUSTER });
  const clients = cluster.nodes.map((each) => each.connect());
  for (const client of clients) {
    servers.lifetime.add(() => client.disconnect());
    // Each node refuses the keys of the others.
    await client.pipeline(Array.from({ length: 6000 }, (_, index) => ['set', `cart:${index}`, 'x'])).exec();
  }
  const { app } = await startConsole({
    lifetime: servers.lifetime,
    folder: join(servers.folder, 'of-cluster'),
    redisSeeds: cluster.seeds,
  });
  const seen: ReturnType<typeof cacheTotals>[] = [];
  const onState = (fleet) => seen.push(cacheTotals(fleet));
  servers.lifetime.add(app.watch('fleet.watch', { profileId }, { onState, onEnd: () => undefined }));
  await waitFor(() => typeof seen.at(-1)?.opsPerSecond === 'number');

  await app.call('applications.read', { profileId, isWatched: false });
  assert.ok((await commandCalls(clients[0], 'type')) > 1000);
  await waitFor(() => seen.at(-1)!.leftOutMs > 0 || seen.at(-1)!.hitRatio !== null);
  assert.equal(seen.at(-1)!.hitRatio, null);
  const report = await app.call('redis.cacheReport', { profileId });
  assert.deepEqual(
    report.servers.map(({ hits }) => hits),
    [0, 0, 0],
  );
});
