// Redis as people run it: what one server cannot give or take is named, the rest is backed up and restored, and a plan says before
// what would go wrong.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster, Redis } from 'ioredis';
import type { RedisNodeHandle } from '../../../main/lab/servers/redis-node.ts';
import type { RunState } from '../../../shared/model/run.ts';
import { testServers, type TestNodeOptions } from '../../fixtures/servers.ts';
import { findRedisModule } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { contentOf } from '../../prove/databases/redis-content.ts';
import { type Bench, type Parameters, assertDone, startBench } from '../../fixtures/bench/start-bench.ts';

const servers = await testServers();
const storeFolder = await servers.newFolder('store');

interface Server {
  readonly node: RedisNodeHandle;
  readonly client: Redis;
  readonly bench: Bench;
}

async function start(options: TestNodeOptions = {}): Promise<Server> {
  const debug = options.version === 'redis-6.2' ? {} : { 'enable-debug-command': 'local' };
  const settings = { 'repl-diskless-sync-delay': '0', ...debug, ...options.settings };
  const node = await servers.redisNode({ ...options, settings });
  return { node, client: connect(node), bench: await benchOn([`127.0.0.1:${node.port}`]) };
}

function connect({ port }: Pick<RedisNodeHandle, 'port'>): Redis {
  const client = new Redis({ host: '127.0.0.1', port });
  client.on('error', () => undefined); // some of these servers start again
  servers.lifetime.add(() => client.disconnect());
  return client;
}

const benchOn = async (redisSeeds: readonly string[]): Promise<Bench> =>
  startBench({ dataFolder: await servers.newFolder('data'), lifetime: servers.lifetime, redisSeeds, storeFolder });

async function readingOf({ engine }: Bench, check: string, parameters: Parameters): Promise<string> {
  const { steps, blocked } = await engine.plan('bench', 'backup.restore', parameters);
  const { reading } = steps.find(({ id }) => id === `check-${check}`)!;
  return `${blocked ? 'blocked' : 'open'} ${reading!.ok} ${reading!.text.key} ${JSON.stringify(reading!.text.values)}`;
}

const missingOf = ({ run, missing }: RunState): string => `${run.status} ${JSON.stringify(missing)}`;

test('values of a module are carried as they are: restored where it is loaded, named where it is not', async () => {
  const withModule = { settings: { loadmodule: await findRedisModule() } };
  const [from, with_, without] = [await start(withModule), await start(withModule), await start()];
  for (const name of ['one', 'two'])
    await from.client.call('FT.SUGADD', `words:${name}`, `word ${name}`, '1.5', 'PAYLOAD', name);
  await from.client.mset({ 'plain:1': 'a', 'plain:2': 'b' });
  await from.client.mset(Object.fromEntries(Array.from({ length: 50 }, (_, index) => [`more:${index}`, 'a'])));
  const set = await from.bench.take();

  assertDone(await with_.bench.run('backup.restore', { set: set.id }));
  assert.deepEqual(await with_.client.call('FT.SUGGET', 'words:two', 'word', 'WITHPAYLOADS'), ['word two', 'two']);

  assert.match(
    await readingOf(without.bench, 'redisForm', { set: set.id }),
    /open true redisForm\.modules .*trietype0/,
  );
  const partly = await without.bench.run('backup.restore', { set: set.id });
  assert.match(missingOf(partly), /incomplete .*redis\.left\.module.*trietype0/);
  assert.deepEqual(await without.client.mget('plain:1', 'plain:2'), ['a', 'b']);

  const drilled = await without.bench.run('backup.drill', { set: set.id });
  assert.match(
    missingOf(drilled),
    /incomplete .*redis\.left\.module.*trietype0/,
    'a drill names what it could not try',
  );
  assert.match((await without.bench.catalogue.list())[0]!.proven!.by, /^backup\.restore/, 'and proves nothing');

  const restored = { isOver: false };
  const flushing = (async () => {
    while (!restored.isOver) await without.client.flushall();
  })();
  const emptied = await without.bench.run('backup.restore', { set: set.id });
  restored.isOver = true;
  await flushing;
  assert.equal(emptied.run.error?.code, 'damaged', 'two keys that are left do not excuse fifty that are gone');

  const alone = await without.bench.run('backup.restore', { set: set.id, redisKeys: 'words:one' });
  assert.equal(alone.run.error?.text?.key, 'backup.key-needs-module');
});

test('a cache that is nearly full is not emptied to make room, and whoever accepts it is told what was evicted', async () => {
  const value = 'v'.repeat(10_000);
  const [from, full] = [
    await start(),
    await start({ settings: { maxmemory: '12mb', 'maxmemory-policy': 'allkeys-lru' } }),
  ];
  for (let index = 0; index < 600; index += 1) await from.client.set(`stored:${index}`, value + index);
  const set = await from.bench.take();
  for (let index = 0; index < 700; index += 1) await full.client.set(`live:${index}`, value + index);
  const live = await full.client.dbsize();

  assert.match(
    await readingOf(full.bench, 'redisRoom', { set: set.id }),
    /blocked false redisRoom\.evicts .*allkeys-lru/,
  );
  assert.equal(await full.client.dbsize(), live);
  await full.client.config('SET', 'maxmemory-policy', 'noeviction');
  assert.match(await readingOf(full.bench, 'redisRoom', { set: set.id }), /blocked false redisRoom\.refuses/);
  await full.client.config('SET', 'maxmemory-policy', 'allkeys-lru');

  const evicting = await full.bench.run('backup.restore', { set: set.id, redisWhenFull: 'go-on' });
  assert.match(missingOf(evicting), /incomplete .*redis\.evicted/);
  assert.doesNotMatch(JSON.stringify(evicting), /harm\.evicted/, 'evictions that were accepted are no harm');

  await full.client.config('SET', 'maxmemory', '100mb');
  await full.client.flushall();
  assertDone(await full.bench.run('backup.restore', { set: set.id }));
  assert.match(
    await readingOf(full.bench, 'redisRoom', { set: set.id, redisConflict: 'replace' }),
    /open true redisRoom\.ok/,
  );
  await full.client.config('SET', 'maxmemory', '12mb');
  const again = await readingOf(full.bench, 'redisRoom', { set: set.id, redisConflict: 'replace' });
  assert.match(again, /open true redisRoom\.ok/, 'keys that are there take nothing more');
});

test('no backup is planned whose replication backlog would make the server refuse writes', async () => {
  const { client, bench } = await start({ settings: { maxmemory: '8mb', 'repl-backlog-size': '10mb' } });
  const isBlocked = async () => (await bench.engine.plan('bench', 'backup.take', {})).blocked;
  assert.equal(await isBlocked(), true);
  await client.config('SET', 'repl-backlog-size', '1mb');
  assert.equal(await isBlocked(), false);
});

test('a server that keeps nothing says so, and a snapshot at the end brings the keys back after a restart', async () => {
  const [from, to] = [await start(), await start({ settings: { save: '""', appendonly: 'no' } })];
  await from.client.set('key', 'v');
  const set = await from.bench.take();
  assert.match(await readingOf(to.bench, 'redisAof', { set: set.id }), /open true redisAof\.none/);
  const { warnings } = await to.bench.engine.plan('bench', 'backup.restore', { set: set.id });
  assert.ok(warnings.some(({ key }) => key === 'warning.redisNotKept'));
  assertDone(await to.bench.run('backup.restore', { set: set.id, redisSave: 'true' }));
  await to.node.kill();
  await to.node.restart();
  assert.equal(await connect(to.node).get('key'), 'v');
});

test('outside a cluster a backup spares the primary, and a replica is not restored into', async () => {
  const [primary, replica] = [await start(), await start()];
  await primary.client.set('key', 'v');
  const set = await primary.bench.take();
  await replica.client.replicaof('127.0.0.1', primary.node.port);
  await waitFor(async () => (await replica.client.info('replication')).includes('master_link_status:up'));
  const spared = await primary.bench.take();
  const [shard] = (await primary.bench.catalogue.open(spared.id)).manifest.redis!.shards;
  assert.deepEqual([shard!.readFrom.port, shard!.keys], [replica.node.port, 1]);
  const reading = await readingOf(await benchOn([`127.0.0.1:${replica.node.port}`]), 'redis', { set: set.id });
  assert.match(reading, new RegExp(`blocked false .*is a replica of 127\\.0\\.0\\.1:${primary.node.port}`));
});

test('a server that gives its data to nobody is known before a backup begins', async () => {
  const closed = await start({ settings: { 'rename-command': 'PSYNC ""' } });
  const { blocked, steps } = await closed.bench.engine.plan('bench', 'backup.take', {});
  assert.equal(blocked, true);
  assert.match(JSON.stringify(steps), /does not know PSYNC: it is renamed or disabled/);
});

test('fields that expire are named where the server has none, and all else goes into the older version', async () => {
  const [from, older] = [await start({ version: 'redis-8.8' }), await start()];
  await from.client.hset('hash', { stays: 'a', goes: 'b' });
  await from.client.sadd('words', 'one', 'two');
  const set = await from.bench.take();
  assert.match(await readingOf(older.bench, 'redisForm', { set: set.id }), /redisForm\.ok .*Redis 7\.0/);
  await from.client.call('HPEXPIRE', 'hash', '3600000', 'FIELDS', '1', 'goes');
  const timed = await from.bench.take();
  assert.match(
    await readingOf(older.bench, 'redisForm', { set: timed.id }),
    /open true redisForm\.without .*"without":1/,
  );
  const partly = await older.bench.run('backup.restore', { set: timed.id });
  assert.match(missingOf(partly), /incomplete .*redis\.left\.form.*\\"hash\\"/);
  assert.deepEqual((await older.client.smembers('words')).sort(), ['one', 'two']);
});

test('a cluster in the middle of an upgrade is backed up and restored', async () => {
  const cluster = await servers.redisCluster({
    primaries: 2,
    replicasPerPrimary: 0,
    nodeTimeoutMs: 60_000,
    versions: ['redis-6.2', null],
  });
  const bench = await benchOn(cluster.seeds);
  const client = new Cluster(cluster.nodes.map(({ port }) => ({ host: '127.0.0.1', port })));
  servers.lifetime.add(() => client.disconnect());
  for (let index = 0; index < 200; index += 1) {
    await client.sadd(`set:${index}`, index, 'word');
    if (index % 2 === 0) await client.pexpire(`set:${index}`, 3_600_000 + index);
  }
  const nodes = cluster.nodes.map(connect);
  const contents = () => Promise.all(nodes.map((node) => contentOf(node, false)));
  const before = await contents();
  const set = await bench.take();
  await Promise.all(nodes.map((node) => node.flushall()));
  assertDone(await bench.run('backup.restore', { set: set.id }));
  assert.deepEqual(await contents(), before);
  assert.ok((await bench.catalogue.list()).find(({ id }) => id === set.id)?.proven);
});
