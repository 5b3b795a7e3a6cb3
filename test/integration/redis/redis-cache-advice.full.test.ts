// What the console reckons about a cache, against what real servers then do: memory after an expiry, keys in use, and evictions.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { Queue, Worker } from 'bullmq';
import { Cluster } from 'ioredis';
import { TTL_BUCKETS_MS } from '../../../shared/readings/expiry-outlook.ts';
import { cacheRecommendations, expiryOffers } from '../../../shared/views/redis/cache-advice.ts';
import { keyFamilyTtlForecasts } from '../../../shared/views/redis/cache-sample.ts';
import { promoteReplica } from '../../fixtures/faults.ts';
import { runRunbook, startConsole } from '../../fixtures/console.ts';
import { evidenceOf, judgePoint } from '../../fixtures/point-trials.ts';
import { STEADY_CLUSTER, testServers, type TestClusterOptions } from '../../fixtures/servers.ts';
import { onServer, type ServerVersion } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();

async function cacheOn(options: TestClusterOptions) {
  const cluster = await servers.redisCluster({ ...STEADY_CLUSTER, replicasPerPrimary: 0, ...options });
  const folder = await servers.newFolder('console');
  const { app, profileId } = await startConsole({
    lifetime: servers.lifetime,
    folder: join(folder, 'own'),
    redisSeeds: cluster.seeds,
  });
  const client = new Cluster(cluster.nodes.map(({ port }) => ({ host: '127.0.0.1', port })));
  servers.lifetime.add(() => client.disconnect());
  const report = () => app.call('redis.cacheReport', { profileId });
  return { cluster, client, report };
}

for (const version of [undefined, 'valkey-9.1'] satisfies (ServerVersion | undefined)[]) {
  test(`families are told by size, expiry and last use ${onServer(version)}`, async () => {
    const { client, report } = await cacheOn({
      ...(version && { version }),
      settings: { maxmemory: '100mb', 'maxmemory-policy': 'volatile-lru' },
    });
    await Promise.all(Array.from({ length: 900 }, (_, index) => client.set(`page:${index}`, 'x'.repeat(500))));
    await Promise.all(Array.from({ length: 100 }, (_, index) => client.set(`session:${index}`, 'x', 'EX', 120)));
    const before = await Promise.all(
      client.nodes('master').map((node) => node.memory('USAGE', 'page:1').catch(() => 0)),
    );
    const { families, servers: nodes, seen, total, idleKnownMs } = await report();
    assert.deepEqual([seen, total, nodes.length], [1000, 1000, 3]);
    const pages = families.find(({ pattern }) => pattern === 'page:*')!;
    assert.deepEqual(pages.withoutExpiry, { value: 900, margin: 0 });
    const bytes = pages.cells.reduce((sum, cell) => sum + cell.bytes, 0);
    assert.equal(bytes, pages.bytes.value);
    assert.ok(Math.max(...before.map(Number)) > 500);
    // All keys were used a moment ago, and the servers are too young to know of a minute.
    assert.ok(pages.cells.every(({ idle, expiry }) => idle === 0 && expiry === null));
    assert.ok(idleKnownMs !== null && idleKnownMs < TTL_BUCKETS_MS['1 d']);
    const question = { expiryMs: TTL_BUCKETS_MS['1 d'], afterMs: TTL_BUCKETS_MS['1 d'] };
    const outlook = keyFamilyTtlForecasts({ families, idleKnownMs: TTL_BUCKETS_MS['30 d'] }, question);
    const [first] = outlook.filter(({ pattern }) => pattern === 'page:*');
    assert.deepEqual([first!.keysGone, first!.inUse!.value, first!.bytesThen], [900, 900, 0]);
    const session = outlook.find(({ pattern }) => pattern === 'session:*')!;
    assert.deepEqual([session.bytesAsIs, session.keysGone], [0, 0]);
    assert.equal(keyFamilyTtlForecasts({ families, idleKnownMs }, question)[0]!.inUse, null);
    // Nine of ten keys can never be evicted.
    assert.ok(cacheRecommendations(await report()).some(({ id }) => id === 'fewToEvict'));
  });
}

test('a key that was left alone is told from one that is read, also by the questions of the console', async () => {
  const { client, report } = await cacheOn({ settings: { 'maxmemory-policy': 'allkeys-lru' } });
  await client.set('left:1', 'x');
  await client.set('read:1', 'x');
  const idle = async (): Promise<number> => Number(await client.object('IDLETIME', 'left:1'));
  await waitFor(async () => (await idle()) >= 2);
  await client.get('read:1');
  const before = await idle();
  await report();
  assert.ok((await idle()) >= before, 'to look is no use');
  assert.ok(Number(await client.object('IDLETIME', 'read:1')) < (await idle()));
});

test('a replica that takes over knows nothing of reads before', async () => {
  const { cluster, report } = await cacheOn({ replicasPerPrimary: 1 });
  const nodes = cluster.nodes.map((node) => node.connect());
  servers.lifetime.add(() => nodes.forEach((node) => node.disconnect()));
  const replica = nodes.at(-1)!;
  await waitFor(async () => Number(/uptime_in_seconds:(\d+)/.exec(await replica.info('server'))![1]) >= 10);
  const beganMs = performance.now();
  await promoteReplica((...words) => replica.call(...words));
  await waitFor(async () => {
    const [own, ...others] = await Promise.all(nodes.toReversed().map((node) => node.role()));
    return own![0] === 'master' && others.filter(([role]) => role === 'master').length === 2;
  });
  const { idleKnownMs } = await report();
  assert.ok(idleKnownMs! <= performance.now() - beganMs + 1000, `${idleKnownMs}`);
});

test('where an LFU policy counts, nobody claims to know when a key was used', async () => {
  const { client, report } = await cacheOn({ settings: { 'maxmemory-policy': 'allkeys-lfu' } });
  await client.set('page:1', 'x');
  const seen = await report();
  assert.equal(seen.idleKnownMs, null);
  assert.deepEqual(
    seen.families[0]!.cells.map(({ idle }) => idle),
    [null],
  );
  const [outlook] = keyFamilyTtlForecasts(seen, { expiryMs: TTL_BUCKETS_MS['1 h'], afterMs: TTL_BUCKETS_MS['1 d'] });
  assert.deepEqual([outlook!.keysGone, outlook!.inUse], [1, null]);
});

test('evictions are read from the servers, and one that is down is named', async () => {
  const { client, cluster, report } = await cacheOn({
    settings: { maxmemory: '6mb', 'maxmemory-policy': 'allkeys-random', 'cluster-require-full-coverage': 'no' },
  });
  await Promise.all(Array.from({ length: 3000 }, (_, index) => client.set(`page:${index}`, 'x'.repeat(10_000))));
  await Promise.all(Array.from({ length: 3000 }, (_, index) => client.get(`page:${index}`)));
  const full = await report();
  assert.ok(full.servers.every(({ evicted, hitRatio }) => evicted > 0 && hitRatio! < 0.85));
  const ids = cacheRecommendations(full).map(({ id }) => id);
  assert.ok(ids.includes('random') && ids.includes('tooSmall'), ids.join(' '));
  await cluster.nodes[2]!.kill();
  const part = await report();
  assert.equal(part.servers.length, 2);
  assert.equal(part.unread.length, 1);
  assert.ok(part.seen > 0);
});

async function oneRedis(settings: Record<string, string> = {}) {
  const node = await servers.redisNode({ settings: { maxmemory: '100mb', ...settings } });
  const redis = node.connect();
  servers.lifetime.add(() => redis.disconnect());
  const folder = await servers.newFolder('console');
  const on = await startConsole({ lifetime: servers.lifetime, folder, redisSeeds: [`127.0.0.1:${node.port}`] });
  const { app, profileId } = on;
  const fill = (name: (index: number) => string, count: number, ...more: string[]) =>
    redis.pipeline(Array.from({ length: count }, (_, index) => ['set', name(index), '<p>', ...more])).exec();
  const report = () => app.call('redis.cacheReport', { profileId });
  const mark = (pattern: string) =>
    app.call('redis.markCache', { onProfile: profileId, family: { database: 0, pattern }, isCache: true });
  const standings = async () =>
    Object.fromEntries((await report()).families.map(({ pattern, standing }) => [pattern, standing]));
  return { on, redis, fill, report, mark, standings, connection: { host: '127.0.0.1', port: node.port } };
}

test('only a known cache is offered a TTL, and it reaches no other key', async () => {
  const { on, redis, fill, report, mark, standings } = await oneRedis();
  for (const name of ['cache:page:N', 'cache:user:N', 'cache:user:N:lock', 'user:N', 'user:N:cart', 'sess:N', 'shop:N'])
    await fill((index) => name.replace('N', String(index)), 20);
  await redis.rpush('shop:queue', 'job');
  assert.equal((await standings())['cache:page:*'], 'unknown');
  await Promise.all([mark('cache:page:*'), mark('user:*'), mark('shop:*')]);
  assert.deepEqual(await standings(), {
    'cache:page:*': 'cache',
    'cache:user:*': 'unknown',
    'cache:user:*:lock': 'kept',
    'user:*': 'cache-family',
    'user:*:cart': 'unknown',
    'sess:*': 'kept',
    'shop:*': 'kept',
  });
  for (const family of (await report()).families)
    for (const { runbookId, parameters } of expiryOffers(family, 0).runbooks)
      await runRunbook(on, runbookId, parameters);
  const keys = await redis.keys('*');
  const ttls = await Promise.all(keys.map((key) => redis.ttl(key)));
  const expiring = new Set(keys.filter((_, at) => ttls[at]! > 0).map((key) => key.replace(/\d+/, 'N')));
  assert.deepEqual([...expiring].toSorted(), ['cache:page:N', 'user:N']);
});

test('a sample proves no cache, and neither does a server whose queue is empty', async () => {
  const { redis, fill, report, mark, standings } = await oneRedis();
  await fill((index) => `cache:${index}`, 100);
  assert.equal((await report()).uses.isWhole, true);
  await redis.rpop('mail');
  assert.equal((await report()).uses.isWhole, false);
  await redis.config('RESETSTAT');
  await fill((index) => `cache:${index}`, 40_000, 'EX', '600');
  assert.deepEqual([(await report()).uses.isWhole, await standings()], [false, { 'cache:*': 'unknown' }]);
  await mark('*');
  assert.deepEqual([(await report()).uses.isWhole, await standings()], [true, { 'cache:*': 'cache' }]);
});

test('a plan names what its policy could evict, and the scorecard says so afterwards', async () => {
  const { on, redis, fill } = await oneRedis();
  await redis.rpush('mail:queue', 'job');
  await fill((index) => `sess:${index}`, 5, 'EX', '600');
  await fill((index) => `cart:${index}`, 5);
  const planned = async (value: string) => {
    const request = { runbookId: 'redis.configure', parameters: { setting: 'maxmemory-policy', value } };
    const { warnings, changes } = await on.app.call('runbooks.plan', { profileId: on.profileId, ...request });
    return [...new Set(JSON.stringify([warnings, changes]).match(/(?:mail|sess|cart):/g))];
  };
  assert.deepEqual(await planned('allkeys-lfu'), ['mail:', 'sess:', 'cart:']);
  assert.deepEqual(await planned('volatile-lru'), ['sess:']);
  assert.deepEqual(await planned('noeviction'), []);
  await redis.config('SET', 'maxmemory-policy', 'allkeys-lru');
  const point = await judgePoint(on, 'caching.eviction');
  assert.match(evidenceOf(point), /allkeys-lru can evict mail:queue/);
  assert.match(JSON.stringify(point.remedy), /noeviction/);
});

test('the misses of a queue ask for no attention, and those of a cache do', async () => {
  const { on, redis, connection } = await oneRedis();
  const [queue, worker] = [new Queue('mail', { connection }), new Worker('mail', async () => {}, { connection })];
  const adding = setInterval(() => void queue.add('job', {}).catch(() => {}), 20);
  servers.lifetime.add(() => clearInterval(adding));
  const stop = async () => (clearInterval(adding), await Promise.all([worker.close(), queue.close()]));
  await waitFor(async () => Number(/keyspace_misses:(\d+)/.exec(await redis.info('stats'))![1]) > 1500);
  const ofQueue = await judgePoint(on, 'caching.hit-rate').finally(stop);
  assert.equal(ofQueue.state, 'not-used', evidenceOf(ofQueue));
  const missing = setInterval(() => void redis.get('product:1').catch(() => {}), 20);
  servers.lifetime.add(() => clearInterval(missing));
  assert.equal((await judgePoint(on, 'caching.hit-rate')).state, 'missing');
});
