// What the console tells of keys, slow commands and clients, against what the servers themselves say.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { Cluster, Redis } from 'ioredis';
import type { KeyDetails, KeyScanState } from '../../../shared/contract/redis/insight.ts';
import { ttlQuantileMs } from '../../../shared/readings/expiry-outlook.ts';
import { startConsole } from '../../fixtures/console.ts';
import { STEADY_CLUSTER, testServers, type TestClusterOptions } from '../../fixtures/servers.ts';
import { onServer, type ServerVersion } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import type { App } from '../../../main/terminal/app.ts';

const servers = await testServers();

async function consoleOn(options: TestClusterOptions = {}) {
  const cluster = await servers.redisCluster({ ...STEADY_CLUSTER, ...options });
  const folder = await servers.newFolder('console');
  const console = await startConsole({
    lifetime: servers.lifetime,
    folder: join(folder, 'own'),
    redisSeeds: cluster.seeds,
  });
  const client = new Cluster([{ host: '127.0.0.1', port: cluster.nodes[0]!.port }], { enableAutoPipelining: true });
  servers.lifetime.add(() => client.disconnect());
  return { ...console, cluster, client };
}

/** `cart:*` without expiry, `session:*` with one, and a large list. */
async function fill(client: Cluster, count: number): Promise<void> {
  for (let at = 0; at < count; at += 500) {
    await Promise.all(
      Array.from({ length: 500 }, (_, index) =>
        index % 5 === 0
          ? client.set(`session:${at + index}`, 'x'.repeat(50), 'PX', 3_600_000)
          : client.hset(`cart:${at + index}`, 'item', 'y'.repeat(20)),
      ),
    );
  }
  await client.rpush('{big}:list', ...Array.from({ length: 3000 }, (_, index) => `${index}`.repeat(10)));
}

async function scanned(
  app: App,
  profileId: string,
  share?: number,
  isEnough: (state: KeyScanState) => boolean = ({ scan }) => !['none', 'running'].includes(scan.status),
): Promise<KeyScanState> {
  await app.call('redis.startKeyScan', { profileId, ...(share !== undefined && { share }) });
  return stateNow(app, profileId, isEnough);
}

function stateNow(
  app: App,
  profileId: string,
  isEnough: (state: KeyScanState) => boolean = () => true,
): Promise<KeyScanState> {
  const { promise, resolve, reject } = Promise.withResolvers<KeyScanState>();
  const stop = app.watch(
    'redis.keyScan',
    { profileId },
    { onState: (state) => isEnough(state) && resolve(state), onEnd: reject },
  );
  return promise.finally(stop);
}

for (const version of [undefined, 'redis-6.2', 'redis-8.8', 'valkey-9.1'] satisfies (ServerVersion | undefined)[]) {
  test(`every key is counted once, by family, ${onServer(version)}`, async () => {
    const { app, profileId, cluster, client } = await consoleOn({ replicasPerPrimary: 1, ...(version && { version }) });
    const hostile = Buffer.from('odd:\n\u0000\u202Ename');
    await client.set(hostile, 'value');
    await fill(client, 4000);
    // One slot with more keys than a page, which newer servers are asked for in another way.
    await Promise.all(Array.from({ length: 3500 }, (_, index) => client.set(`{tag}:${index}`, 'z')));
    for (const node of client.nodes('master')) assert.equal(await node.wait(1, 10_000), 1);
    const sizes = await Promise.all(client.nodes('master').map((node) => node.dbsize()));
    const state = await scanned(app, profileId);
    const { scan, families, largest, shards } = state;
    assert.equal(scan.status, 'done');
    assert.equal(
      scan.seen,
      sizes.reduce((sum, size) => sum + size, 0),
    );
    assert.equal(scan.share, 1);
    assert.deepEqual(families['cart:*']!.keys, { value: 3200, margin: 0 });
    assert.deepEqual(families['cart:*']!.types, ['hash']);
    assert.deepEqual(families['cart:*']!.withoutExpiry, { value: 3200, margin: 0 });
    assert.deepEqual(families['session:*']!.withoutExpiry, { value: 0, margin: 0 });
    assert.ok(ttlQuantileMs(families['session:*']!.expiries, 0.5)! > 0);
    assert.equal(ttlQuantileMs(families['cart:*']!.expiries, 0.5), null);
    assert.equal(families['{tag}:*']!.keys.value, 3500);
    const [first] = Object.values(largest);
    assert.equal(first!.key.text, '{big}:list');
    assert.equal(first!.isExact, true);
    assert.equal(first!.bytes, await client.memory('USAGE', '{big}:list', 'SAMPLES', 0));
    assert.ok(Object.values(shards).every(({ role, status }) => role === 'replica' && status === 'done'));
    const name = hostile.toString('base64');
    const key = await app.call('redis.key', { profileId, key: name });
    assert.equal(key!.key.text, 'odd:\\n\\x00\\u202ename');
    assert.equal(key!.elements[0]!.value, 'value');
    assert.equal(cluster.nodes.length, 6);

    const part = await scanned(app, profileId, 0.3);
    assert.ok(part.scan.share! >= 0.3 && part.scan.share! < 1, `${part.scan.share}`);
    const { value, margin } = part.families['cart:*']!.keys;
    assert.ok(margin! > 0 && Math.abs(value - 3200) <= 2 * margin!, `${value} ± ${margin}`);
  });
}

test('with an LFU policy the keys that are read most stand first, though a replica is scanned', async () => {
  const { app, profileId, client } = await consoleOn({ settings: { 'maxmemory-policy': 'allkeys-lfu' } });
  await fill(client, 2000);
  for (let round = 0; round < 100; round += 1)
    await Promise.all(Array.from({ length: 50 }, () => client.hgetall('cart:7')));
  for (const node of client.nodes('master')) await node.wait(1, 10_000);
  const { hottest, shards } = await scanned(app, profileId);
  assert.ok(Object.values(shards).every(({ role }) => role === 'replica'));
  assert.equal(hottest['0']!.key.text, 'cart:7');
  assert.equal(hottest['0']!.type, 'hash');
  assert.ok(hottest['0']!.frequency! > hottest['1']!.frequency!);
});

test('outside a cluster a primary and its replica are one shard', async () => {
  const primary = await servers.redisNode();
  const replica = await servers.redisNode();
  const client = new Redis({ port: primary.port });
  const other = new Redis({ port: replica.port });
  servers.lifetime.add(() => (client.disconnect(), other.disconnect()));
  await other.replicaof('127.0.0.1', primary.port);
  await client.mset(Object.fromEntries(Array.from({ length: 500 }, (_, index) => [`cart:${index}`, 'x'])));
  await waitFor(async () => (await client.wait(1, 1000)) === 1, { what: 'the replica has all keys' });
  const { app, profileId } = await startConsole({
    lifetime: servers.lifetime,
    folder: join(await servers.newFolder('console'), 'own'),
    redisSeeds: [`127.0.0.1:${primary.port}`],
  });
  await new Promise((resolve) => setTimeout(resolve, 2100)); // servers know the last use to the second
  await client.get('cart:7');
  const { scan, families, shards, hottest } = await scanned(app, profileId);
  assert.equal(scan.share, 1);
  assert.deepEqual(families['cart:*']!.keys, { value: 500, margin: 0 });
  assert.equal(scan.use, 'dated');
  const [last, before] = [hottest['0']!, hottest['1']!];
  assert.deepEqual([last.key.text, last.frequency], ['cart:7', null]);
  assert.ok(last.idleMs! < before.idleMs!, `${last.idleMs} ${before.idleMs}`);
  assert.equal(Object.keys(shards).length, 1);
  const key = await app.call('redis.key', { profileId, key: Buffer.from('cart:7').toString('base64') });
  assert.equal(key!.elements[0]!.value, 'x');

  // Two bytes a letter, after a single one: every page of even length ends in the middle of a letter.
  const text = `a${'ش'.repeat(25_000)}`;
  await client.set('text', text);
  const name = Buffer.from('text').toString('base64');
  const parts: string[] = [];
  for (let from: string | null = ''; from !== null;) {
    const part: KeyDetails | null = await app.call('redis.key', { profileId, key: name, from });
    parts.push(part!.elements[0]!.value);
    from = part!.next;
  }
  assert.ok(parts.length > 1 && parts.join('') === text);

  // The server reckons from the first elements, which are small.
  const large = 'x'.repeat(1_000_000);
  await client.rpush('uneven', ...Array.from({ length: 3000 }, () => 'x'.repeat(100)));
  for (let count = 0; count < 30; count += 1) await client.rpush('uneven', large);
  const uneven = await app.call('redis.key', {
    profileId,
    key: Buffer.from('uneven').toString('base64'),
    from: '3000',
  });
  assert.ok(uneven!.bytes! > 30_000_000, `${uneven!.bytes}`);
  assert.ok(uneven!.elements.length <= 10, `${uneven!.elements.length}`);
});

test('a scan reads every key from the primaries if the user may not run READONLY', async () => {
  const cluster = await servers.redisCluster(STEADY_CLUSTER);
  const client = new Cluster([{ host: '127.0.0.1', port: cluster.nodes[0]!.port }]);
  servers.lifetime.add(() => client.disconnect());
  await fill(client, 1000);
  for (const { port } of cluster.nodes) {
    const node = new Redis({ port, retryStrategy: null });
    await node.call('ACL', 'SETUSER', 'reader', 'on', '>secret', '~*', '+@all', '-readonly');
    node.disconnect();
  }
  const { app, profileId } = await startConsole({
    lifetime: servers.lifetime,
    folder: join(await servers.newFolder('console'), 'own'),
    profile: { redis: { seeds: [...cluster.seeds], username: 'reader' } },
    secrets: { redisPassword: 'secret' },
  });
  const { scan, shards } = await scanned(app, profileId);
  assert.equal(scan.seen, 1001);
  assert.ok(Object.values(shards).every(({ role, status }) => role === 'primary' && status === 'done'));
});

test('a scan can be stopped, and only one runs at a time', async () => {
  const { app, profileId, client } = await consoleOn({ primaries: 3, replicasPerPrimary: 0 });
  // Fewer than 400,000 keys are all seen before anybody can stop it.
  for (let tag = 0; tag < 400; tag += 1)
    await client.mset(Array.from({ length: 1000 }, (_, index) => [`{${tag}}:${index}`, 'x']).flat());
  const begun = await scanned(app, profileId, undefined, ({ scan }) => scan.seen > 0);
  assert.equal(begun.scan.status, 'running');
  await app.call('redis.startKeyScan', { profileId });
  await app.call('redis.stopKeyScan', { profileId });
  const stopped = await stateNow(app, profileId);
  assert.equal(stopped.scan.status, 'stopped');
  assert.ok(stopped.scan.share! < 1, `${stopped.scan.share}`);
  assert.ok(Object.values(stopped.shards).every(({ role }) => role === 'primary'));
  await app.call('redis.stopKeyScan', { profileId });
});

test('a scan reports a failed node, reads the others, and uses the primary of an unresponsive replica', async () => {
  const { app, profileId, cluster, client } = await consoleOn({
    primaries: 3,
    replicas: [1, 0, 0],
    nodeTimeoutMs: 60_000,
  });
  await fill(client, 3000);
  const [, second] = cluster.nodes;
  const lost = `${second!.host}:${second!.port}`;
  const keysOfLost = await client
    .nodes('master')
    .find(({ options }) => options.port === second!.port)!
    .dbsize();
  second!.pause();
  try {
    const { scan, shards } = await scanned(app, profileId);
    assert.equal(scan.status, 'done');
    assert.equal(scan.share, null, 'nobody knows how many keys the dead node has');
    assert.equal(scan.seen, 3001 - keysOfLost);
    const failed = Object.values(shards).filter(({ status }) => status === 'failed');
    assert.deepEqual(
      failed.map(({ server }) => server),
      [lost],
    );
    assert.ok(failed[0]!.why!.ar.includes(lost));
    for (const name of ['redis.slowLog', 'redis.clients', 'redis.commands'] as const) {
      const list = await app.call(name, { profileId });
      assert.deepEqual(
        list.unread.map(({ server }) => server),
        [lost],
      );
      assert.equal(list.nodes, 4);
    }
  } finally {
    second!.resume();
  }
  const replica = cluster.nodes[3]!;
  replica.pause();
  try {
    const { scan, shards } = await scanned(app, profileId);
    assert.equal(scan.share, 1);
    assert.equal(scan.seen, 3001);
    assert.ok(Object.values(shards).every(({ role, error }) => role === 'primary' && error === null));
  } finally {
    replica.resume();
  }
});

const BUSY_FOR_20_MS = `
  local function now() local time = redis.call('TIME') return time[1] * 1e6 + time[2] end
  local began = now()
  while now() - began < 21000 do end`;

test('slow commands, clients and errors of all nodes, the worst first', async () => {
  const { app, profileId, cluster, client } = await consoleOn({ primaries: 3, replicasPerPrimary: 0 });
  await client.rpush('{slow}:list', ...Array.from({ length: 50_000 }, (_, index) => `${index}`));
  const [one, two] = client.nodes('master');
  await Promise.all([one!, two!].map((node) => node.config('SET', 'slowlog-log-slower-than', '0')));
  await client.eval("for i = 1, 3e6 do end return redis.call('LLEN', KEYS[1])", 1, '{slow}:list');
  await client.get('{slow}:list').catch(() => undefined);
  await one!.call('ECHO', Buffer.from('\u0000\u202E\n'));
  await one!.echo('my cart:7');
  const { rows } = await app.call('redis.slowLog', { profileId });
  assert.ok(rows.length > 2);
  assert.ok(rows.some(({ firstArgument }) => firstArgument === 'my cart:7'));
  const isOwn = ({ clientName }: { clientName: string }) => Number(clientName.startsWith('marsad'));
  assert.deepEqual(
    rows,
    rows.toSorted((a, b) => isOwn(a) - isOwn(b) || b.tookMs - a.tookMs),
    "the applications' commands come first, the slowest at the top",
  );
  assert.ok(rows.some(({ command }) => /^ECHO \\x00\\u202e\\n$/i.test(command)));

  const waiting = new Redis({ port: one!.options.port!, connectionName: 'worker', retryStrategy: null });
  servers.lifetime.add(() => waiting.disconnect());
  const blocked = waiting.wait(1, 0).catch(() => undefined);
  const worker = await waitFor(async () =>
    (await app.call('redis.clients', { profileId })).rows.find(({ name, isBlocked }) => name === 'worker' && isBlocked),
  );
  assert.equal(worker.server, `127.0.0.1:${one!.options.port}`);
  waiting.disconnect();
  await blocked;
  const { rows: connected } = await app.call('redis.clients', { profileId });
  const own = connected.filter(({ kind, name }) => kind === 'marsad' && name === 'marsad');
  assert.equal(new Set(own.map(({ server }) => server)).size, 3, 'the console names its own connections');

  const commands = await app.call('redis.commands', { profileId });
  assert.ok(commands.rows.some(({ command, calls }) => command === 'RPUSH' && calls === 1));
  assert.ok(commands.troubles!.some(({ name, count }) => name === 'WRONGTYPE' && count === 1));
  assert.equal(commands.unwatched, 3);
  assert.ok(!commands.troubles!.some(({ kind }) => kind === 'latency'));

  const beganMs = Date.now();
  await one!.config('SET', 'latency-monitor-threshold', '5');
  await one!.eval(BUSY_FOR_20_MS, 0);
  const watched = await app.call('redis.commands', { profileId });
  const event = watched.troubles!.find(({ kind, name }) => kind === 'latency' && name === 'command');
  assert.deepEqual([event?.server, watched.unwatched], [`127.0.0.1:${one!.options.port}`, 2]);
  // On a busy machine another command may have been slow since.
  const latest = (await one!.call('LATENCY', 'LATEST')) as [string, number, number, number][];
  const [, lastSeconds, , worstMs] = latest.find(([name]) => name === 'command')!;
  assert.ok(event!.worstMs! >= 20 && event!.worstMs! <= worstMs, `${event!.worstMs} of ${worstMs}`);
  assert.ok(event!.lastMs! >= beganMs - 1000 && event!.lastMs! <= lastSeconds * 1000, `${event!.lastMs}`);

  for (const node of cluster.nodes) node.pause();
  try {
    const silent = await app.call('redis.commands', { profileId });
    assert.deepEqual([silent.unread.length, silent.troubles], [3, null], 'nothing heard is not nothing wrong');
  } finally {
    for (const node of cluster.nodes) node.resume();
  }
});
