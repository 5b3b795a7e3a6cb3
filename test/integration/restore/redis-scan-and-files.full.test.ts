// Generated keys of every type go into a set by SCAN, as an RDB and as an AOF. The servers say whether they come back as they were.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cp, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { Cluster, type Redis } from 'ioredis';
import { encodeRespCommands } from '../../../main/servers/redis/wire/resp.ts';
import type { AppError } from '../../../shared/errors.ts';
import { commandCalls } from '../../fixtures/network/command-calls.ts';
import { testServers, type TestNodeOptions } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { contentOf } from '../../prove/databases/redis-content.ts';
import { fillRedis } from '../../prove/databases/redis-values.ts';
import { seededRandom } from '../../prove/proof.ts';
import { type Bench, assertDone, startBench, inStore } from '../../fixtures/bench/start-bench.ts';

const servers = await testServers();
const random = seededRandom(30);
const KEYS = 30;

async function benchOn(redisSeeds: readonly string[]): Promise<Bench> {
  return startBench({ dataFolder: await servers.newFolder('data'), lifetime: servers.lifetime, redisSeeds });
}

async function start(options: TestNodeOptions = {}) {
  const node = await servers.redisNode(options);
  const client = node.connect();
  servers.lifetime.add(() => client.disconnect());
  return { node, client, bench: await benchOn([`127.0.0.1:${node.port}`]) };
}

/** Without DEBUG. Expiries are given to two seconds, and so may be one step apart. */
async function assertHolds(client: Redis, expected: ReadonlyMap<string, string>): Promise<void> {
  const found = await contentOf(client, false);
  assert.deepEqual([...found.keys()].sort(), [...expected.keys()].sort());
  for (const [key, text] of expected) {
    const [was, is] = [JSON.parse(text), JSON.parse(found.get(key)!)];
    if (key !== 'functions' && was[2] > 0 && Math.abs(was[2] - is[2]) === 1) is[2] = was[2];
    assert.deepEqual(is, was, key);
  }
}

async function restoreNewest(bench: Bench, client: Redis): Promise<void> {
  await client.flushall();
  await client.call('FUNCTION', 'FLUSH').catch(() => undefined); // Redis 6.2 has none
  const [set] = await bench.catalogue.list();
  assertDone(await bench.run('backup.restore', { set: set!.id }));
}

/** The key of the error that a plan or its run ends with. */
function refusalOf(bench: Bench, path: string): Promise<string | undefined> {
  return bench.run('backup.adopt-rdb', { path }).then(
    ({ run }) => run.error?.text?.key,
    (error: AppError) => error.text?.key,
  );
}

for (const version of ['redis-6.2', 'valkey-9.1'] as const)
  test(`${version} without PSYNC is backed up by SCAN, into an RDB that it loads and that is adopted again`, async () => {
    const { client, bench } = await start({ version, settings: { 'rename-command': 'PSYNC ""', appendonly: 'no' } });
    await fillRedis(client, random, KEYS);
    const expected = await contentOf(client, false);
    const { steps } = await bench.engine.plan('bench', 'backup.take', {});
    assert.equal(steps.find(({ id }) => id === 'check-redis')!.reading!.offers![0]!.parameters['redisBy'], 'scan');
    const byScan = await bench.engine.plan('bench', 'backup.take', { redisBy: 'scan' });
    assert.equal(byScan.steps.find(({ id }) => id === 'check-redis')!.reading!.text.key, 'redis.single');

    await client.acl('SETUSER', 'default', '-config');
    const set = await bench.take({ redisBy: 'scan' });
    assert.equal((await bench.catalogue.manifestOf(set.id)).redis!.consistency, 'each-key');
    await client.acl('SETUSER', 'default', '+config');

    const folder = join(await servers.newFolder('unpacked'), 'set');
    assertDone(await bench.run('backup.unpack', { set: set.id, folder }));
    const name = (await readdir(join(folder, 'redis'))).find((each) => each.endsWith('.rdb'))!;
    const settings = { dir: join(folder, 'redis'), dbfilename: name, appendonly: 'no' };
    const loaded = await start({ version, settings });
    await waitFor(async () => (await loaded.client.info('persistence')).includes('\nloading:0'));
    await assertHolds(loaded.client, expected);

    assertDone(await loaded.bench.run('backup.adopt-rdb', { path: join(folder, 'redis', name) }));
    await restoreNewest(loaded.bench, loaded.client);
    await assertHolds(loaded.client, expected);
  });

test('a scan of a cluster holds every lasting key once while its tables shrink, and its files are adopted together', async () => {
  const { seeds, byId } = await servers.sharedCluster({ replicasPerPrimary: 0 });
  const bench = await benchOn(seeds);
  const nodes = [...byId.values()].map((node) => node.connect());
  const cluster = new Cluster([...byId.values()].map(({ port }) => ({ host: '127.0.0.1', port })));
  servers.lifetime.add(() => [cluster, ...nodes].forEach((client) => client.disconnect()));
  const lasting = Array.from({ length: 3000 }, (_, index) => `lasting:${index}`);
  await Promise.all(lasting.map((key) => cluster.set(key, key)));
  const churn = (command: string) =>
    cluster.eval(`for i = 1, 40000 do redis.call(${command}) end`, 1, '{passing}') as Promise<unknown>;
  await churn(`'SET', KEYS[1] .. i, string.rep('v', 100)`);
  await waitFor(async () => !(await bench.engine.plan('bench', 'backup.take', {})).blocked);

  const runId = await bench.start('backup.take', { redisBy: 'scan', rate: '0.3' });
  await waitFor(async () => {
    const dumps = await Promise.all(nodes.map((node) => commandCalls(node, 'dump')));
    return dumps.some((calls) => calls > 1900);
  });
  await churn(`'DEL', KEYS[1] .. i`);
  assertDone(await bench.engine.settled(runId));
  const [set] = await bench.catalogue.list();
  const folder = join(await servers.newFolder('unpacked'), 'set');
  assertDone(await bench.run('backup.unpack', { set: set!.id, folder }));

  const single = await start();
  assertDone(await single.bench.run('backup.adopt-rdb', { path: folder }));
  await restoreNewest(single.bench, single.client);
  assert.equal(await single.client.dbsize(), set!.redis!.keys);
  assert.deepEqual(await single.client.mget(lasting), lasting);
});

test('a scan holds every key once while slots move back and forth, and a tar of its files is adopted', async () => {
  const { seeds, byId } = await servers.redisCluster({ replicasPerPrimary: 0 });
  const bench = await benchOn(seeds);
  const nodes = [...byId].map(([id, node]) => ({ id, port: node.port, client: node.connect() }));
  const cluster = new Cluster(nodes.map(({ port }) => ({ host: '127.0.0.1', port })));
  servers.lifetime.add(() => [cluster, ...nodes.map(({ client }) => client)].forEach((client) => client.disconnect()));
  const keys = Array.from({ length: 6000 }, (_, index) => `{${index % 30}}${index}`);
  const values = keys.map((key, index) => key.padEnd(index === 0 ? 5e6 : 1000));
  await Promise.all(keys.map((key, index) => cluster.set(key, values[index], 'EX', 9000)));
  await waitFor(async () => !(await bench.engine.plan('bench', 'backup.take', {})).blocked);

  /** As the manual of CLUSTER SETSLOT has it. */
  async function move(tag: number, isLeftOpen = false): Promise<void> {
    const slot = await cluster.cluster('KEYSLOT', String(tag));
    const counts = await Promise.all(nodes.map(({ client }) => client.cluster('COUNTKEYSINSLOT', slot)));
    const at = counts.findIndex(Boolean);
    const [from, to] = [nodes[at], nodes[(at + 1 + Math.floor(random() * 2)) % 3]];
    await to.client.cluster('SETSLOT', slot, 'IMPORTING', from.id);
    await from.client.cluster('SETSLOT', slot, 'MIGRATING', to.id);
    for (let some; (some = await from.client.cluster('GETKEYSINSLOT', slot, 20)).length > 0;) {
      await from.client.call('MIGRATE', '127.0.0.1', to.port, '', 0, 60_000, 'KEYS', ...some);
      if (isLeftOpen) return;
    }
    for (const { client } of new Set([to, from, ...nodes])) await client.cluster('SETSLOT', slot, 'NODE', to.id);
    await waitFor(async () => {
      const views = await Promise.all(nodes.map(({ client }) => client.cluster('NODES')));
      const epochsIn = (view) =>
        view
          .trim()
          .split('\n')
          .sort()
          .map((line) => line.split(' ').slice(6).join().replace(/,\[.*/, ''))
          .join();
      return new Set(views.map(epochsIn)).size === 1;
    });
  }
  await move(29, true);
  const taking = bench.take({ redisBy: 'scan', rate: '2' });
  let moves = 0;
  for (; (await Promise.race([taking, null])) === null; moves += 1) await move(moves % 8);
  const set = await taking;
  assert.ok(moves > 1);
  assert.equal(set.redis!.keys, keys.length);

  const folder = join(await servers.newFolder('unpacked'), 'set');
  assertDone(await bench.run('backup.unpack', { set: set.id, folder }));
  await writeFile(
    `${folder}.tar.zst`,
    zstdCompressSync(execFileSync('tar', ['cf', '-', '-C', folder, '.'], { maxBuffer: 1e8 })),
  );
  const single = await start();
  assertDone(await single.bench.run('backup.adopt-rdb', { path: `${folder}.tar.zst` }));
  await restoreNewest(single.bench, single.client);
  assert.ok((await single.client.mget(keys)).every((value, index) => value === values[index]));
  assert.match(await single.client.info('keyspace'), /keys=6000,expires=6000/);
});

test('an AOF is adopted in each of its forms', async () => {
  for (const [version, preamble] of [
    [undefined, 'yes'],
    [undefined, 'no'],
    ['redis-6.2', 'yes'],
  ] as const) {
    const debug = version === undefined && { 'enable-debug-command': 'local' };
    const settings = { 'aof-use-rdb-preamble': preamble, appendfsync: 'always', ...debug };
    const { node, client, bench } = await start({ ...(version && { version }), settings });
    await fillRedis(client, random, KEYS);
    await client.bgrewriteaof();
    await waitFor(async () => /aof_rewrite_in_progress:0\s+aof_rewrite_scheduled:0/.test(await client.info()));
    await client.multi().incr('counter').rpush('later', 'a', 'b').exec();
    // What the server makes of its own AOF counts: rewritten as commands, a stream loses pending entries that were deleted.
    await client.call('DEBUG', 'LOADAOF');
    const expected = await contentOf(client, false);
    assertDone(await bench.run('backup.adopt-rdb', { path: node.folder }));
    await restoreNewest(bench, client);
    await assertHolds(client, expected);
  }
});

test('an RDB in a tar is dated by the time inside it', async () => {
  const { node, client, bench } = await start();
  await client.set('a', 'b');
  const beforeMs = Date.now() - 1000;
  await client.save();
  execFileSync('sh', ['-ec', 'touch -t 200101010000 ._dump.rdb dump.rdb; tar czf a.tgz ._dump.rdb dump.rdb'], {
    cwd: node.folder,
  });
  assertDone(await bench.run('backup.adopt-rdb', { path: join(node.folder, 'a.tgz') }));
  const [{ startedMs }] = await bench.catalogue.list();
  assert.ok(startedMs >= beforeMs && startedMs <= (await client.lastsave()) * 1000);
});

test('files that are damaged, incomplete or overlapping are refused, and nothing is stored', async () => {
  const { node, client, bench } = await start();
  await client.multi().set('a', 'some text').hset('b', 'field', 'value').exec();
  await client.save();
  const rdb = await readFile(join(node.folder, 'dump.rdb'));
  const aof = (...commands: string[]): Buffer => encodeRespCommands(commands.map((command) => command.split(' ')));
  const manifest = 'file a.1.base.rdb seq 1 type b\nfile a.1.incr.aof seq 1 type i\n';
  const cases: readonly (readonly [string, Readonly<Record<string, Buffer | string>>])[] = [
    ['redis-file-damaged', { 'dump.rdb': rdb.subarray(0, -9) }],
    ['redis-file-damaged', { 'dump.rdb': Buffer.from(rdb.toString('latin1').replace('some', 'same'), 'latin1') }],
    ['redis-file-damaged', { 'dump.rdb': Buffer.concat([rdb, Buffer.from('more')]) }],
    ['redis-file-damaged', { 'dump.rdb.gz': gzipSync(rdb).subarray(0, -4) }],
    ['redis-file-damaged', { 'a.aof': aof('SET a 1').subarray(0, -1) }],
    ['redis-file-damaged', { 'a.aof': Buffer.concat([rdb, aof('MULTI', 'SET a 1')]) }],
    ['no-redis-file', { 'dump.rdb': '' }],
    ['no-redis-files', { 'notes.txt': 'text' }],
    ['key-in-two-files', { 'primary.rdb': rdb, 'replica.rdb': rdb }],
    ['aof-part-missing', { 'a.manifest': manifest, 'a.1.base.rdb': rdb }],
    ['aof-part-alone', { 'a.1.base.rdb': rdb, 'a.1.incr.aof': aof('SET a 1') }],
    ['aof-manifest-invalid', { 'a.manifest': 'file ../a seq 1 type b\n' }],
    ['aof-command-refused', { 'a.aof': aof('SET a 1', 'CONFIG SET maxmemory 1') }],
    ['aof-needs-other-server', { 'a.aof': aof('JSON.SET a $ 1') }],
    ['aof-not-loaded', { 'a.aof': aof('SET a 1 NEWER-OPTION') }],
  ];
  const folderOf = async (files: Readonly<Record<string, Buffer | string>>): Promise<string> => {
    const folder = await servers.newFolder('files');
    for (const [name, content] of Object.entries(files)) await writeFile(join(folder, name), content);
    return folder;
  };
  for (const [key, files] of cases) assert.equal(await refusalOf(bench, await folderOf(files)), `backup.${key}`);
  assert.deepEqual(await inStore(bench), []);

  // As `redis-cli --rdb - | gzip` writes it, beside a shard whose key expired long ago and was then kept.
  const path = await folderOf({ 'one.rdb.gz': gzipSync(Buffer.concat([rdb, Buffer.from('0a'.repeat(20))])) });
  const other = await folderOf({
    'two.aof': aof('SET c 1', 'PEXPIREAT c 1000', 'INCR c', 'PERSIST c', `SET far 1 PXAT ${2n ** 63n - 1n}`),
  });
  await cp(other, join(path, 'shard/data'), { recursive: true });
  assertDone(await bench.run('backup.adopt-rdb', { path }));
  await restoreNewest(bench, client);
  assert.deepEqual(await client.mget('a', 'c'), ['some text', '2']);
  assertDone(await bench.run('backup.drill', { set: (await bench.catalogue.list())[0]!.id }));
});
