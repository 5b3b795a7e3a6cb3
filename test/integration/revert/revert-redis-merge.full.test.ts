// How `backup.revert` merges the values of Redis with later writes. A twin server that never got the mistake is the judge.

import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';
import { readRevertConflicts } from '../../../main/backup/revert/undo/undo-summary.ts';
import { setSmallLimits } from '../../../shared/limits.ts';
import { followBench } from '../../fixtures/backup/follow-bench.ts';
import { testServers } from '../../fixtures/servers.ts';
import { findTestServer, onServer, SERVER_VERSIONS, type ServerVersion } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { assertDone, startBench } from '../../fixtures/bench/start-bench.ts';
import { MERGE_CASES } from './merge-cases.ts';

const servers = await testServers();

/** Each test has its own, because a revert reads every slice since the full backup, and a follower adds three a second. */
async function openSite(t: TestContext, version?: ServerVersion) {
  const lifetime = servers.lifetime.child('site');
  t.after(() => lifetime.dispose());
  if (version) process.env['MARSAD_REDIS_SERVER'] = (await findTestServer(version)).path;
  const [node, other] = await Promise.all([0, 1].map(() => servers.redisNode(version && { version })));
  const connection = { host: '127.0.0.1', port: node!.port };
  const [live, twin] = [new Redis(connection), new Redis({ ...connection, port: other!.port })];
  for (const client of [live, twin]) lifetime.add(() => client.disconnect());
  const bench = await startBench({
    dataFolder: await servers.newFolder('data'),
    lifetime,
    redisSeeds: [`127.0.0.1:${node!.port}`],
  });
  const followed = await followBench(bench, lifetime);
  return {
    live,
    twin,
    bench,
    connection,
    settled: followed.settledMs,
    async windowOf(mistake: () => Promise<unknown>): Promise<{ from: string; to: string }> {
      const from = new Date(await followed.settledMs()).toISOString();
      await mistake();
      return { from, to: new Date(await followed.settledMs()).toISOString() };
    },
    async listedBy(runId: string) {
      const rows = [];
      for (
        let page = 1, more;
        (more = await readRevertConflicts(bench.catalogue, { profileId: 'bench', runId, page })).length > 0;
        page += 1
      )
        rows.push(...more);
      return rows;
    },
  };
}

/** Reads a key with the commands of its type. */
async function readKey(redis: Redis, key: string): Promise<unknown> {
  const type = await redis.type(key);
  const fieldTimes = (fields: string[]) =>
    redis.call('hpexpiretime', key, 'fields', fields.length, ...fields).catch(() => null);
  const content = await {
    none: () => null,
    string: async () => ((await redis.getrange(key, 0, 3)) === 'HYLL' ? redis.pfcount(key) : redis.getBuffer(key)),
    list: () => redis.lrange(key, 0, -1),
    set: async () => (await redis.smembers(key)).sort(),
    zset: () => redis.zrange(key, 0, -1, 'WITHSCORES'),
    hash: async () => [await redis.hgetall(key), await fieldTimes((await redis.hkeys(key)).sort())],
    stream: async () => [
      await redis.xrange(key, '-', '+'),
      ((await redis.xinfo('GROUPS', key)) as unknown[][]).map((group) => group.slice(0, 8)),
    ],
    array: () => redis.call('argetrange', key, 0, 9),
  }[type]!();
  // To the quarter of an hour, because Redis 6.2 tells only the time that is left.
  const ttl = await redis.pttl(key);
  return { type, content, expiry: ttl < 0 ? null : Math.round((Date.now() + ttl) / 1e6) };
}

test('counters, queues and streams are merged while clients keep writing to them', async (t) => {
  const { live, twin, bench, windowOf, listedBy } = await openSite(t);
  let serial = 0;
  const write = async (): Promise<void> => {
    serial += 1;
    const send = (redis: Redis) =>
      redis
        .pipeline()
        .incr('views')
        .hincrby('store', `orders:${serial % 1800}`, 2)
        .zincrby('board', 3, serial % 1900)
        .rpush('jobs', serial)
        .xadd('events', 'MAXLEN', '~', 1_000_000, `${serial}-1`, 'n', serial)
        .pfadd('visitors', serial % 300)
        .incr(`first:${serial % 2000}`)
        .exec();
    await Promise.all([live, twin].map(send));
  };
  await Promise.all(Array.from({ length: 2000 }, write));
  const window = await windowOf(() => live.flushall());
  let isOver = false;
  const clients = (async () => {
    while (!isOver) await write();
  })();
  await waitFor(() => serial > 2010);
  const state = await bench.run('backup.revert', { ...window, kinds: 'drop' }).finally(() => (isOver = true));
  await clients;
  assert.deepEqual(await listedBy(state.run.id), []);
  assertDone(state);
  const compare = async (key: string) => assert.deepEqual(await readKey(live, key), await readKey(twin, key), key);
  await Promise.all((await twin.keys('*')).map(compare));
});

test('with queues=merge, a flushed BullMQ queue gets its waiting jobs back, ahead of the newer ones and none twice', async (t) => {
  const { live, bench, connection, windowOf, listedBy } = await openSite(t);
  const queue = new Queue('mail', { connection });
  const add = (from: number, to: number) =>
    queue.addBulk(Array.from({ length: to - from }, (_, index) => ({ name: 'send', data: from + index })));
  await add(0, 200);
  const window = await windowOf(() => live.flushall());
  await add(1000, 1003);
  const { run } = await bench.run('backup.revert', { ...window, queues: 'merge' });
  // The three new jobs took the ids of the first three old ones.
  assert.deepEqual(
    [...new Set((await listedBy(run.id)).map(({ id }) => id))].sort(),
    ['1', '2', '3', 'wait'].map((name) => `bull:mail:${name}`),
  );
  assert.equal((await add(2000, 2001))[0]!.id, '204');
  const ran: number[] = [];
  const worker = new Worker('mail', async ({ data }) => void ran.push(data), { connection });
  await waitFor(() => ran.includes(2000));
  await Promise.all([worker.close(), queue.close()]);
  assert.deepEqual(ran, [...Array.from({ length: 197 }, (_, index) => index + 3), 1000, 1001, 1002, 2000]);
});

test('a revert evicts nothing, and a key that does not fit stops no other', async (t) => {
  const { live, bench, windowOf, listedBy } = await openSite(t);
  const fill = (family: string, count: number) =>
    live.eval(`for i = 1, ${count} do redis.call('set', '${family}:' .. i, string.rep('x', 2000)) end`, 0);
  await fill('page', 3500);
  await live.multi().setrange('huge', 2_000_000, 'x').setbit('huge', 5, 1).exec();
  await live.set('long', Buffer.from(Float64Array.from({ length: 140_000 }, Math.random).buffer));
  const window = await windowOf(() => live.flushall());
  await fill('session', 2500);
  const used = Number(/used_memory:(\d+)/.exec(await live.info('memory'))![1]);
  for (const setting of [
    ['maxmemory', used + 3e6],
    ['maxmemory-policy', 'allkeys-lru'],
    ['proto-max-bulk-len', '1mb'],
  ] as const)
    await live.config('SET', ...setting);
  const { run } = await bench.run('backup.revert', window);
  const listed = await listedBy(run.id);
  const pages = (await live.keys('page:*')).length;
  assert.equal(run.status, 'incomplete', run.error?.message);
  assert.match(await live.info('stats'), /evicted_keys:0\r/);
  assert.ok(pages > 500, `${pages}`);
  assert.equal(
    listed.filter(({ id, reason }) => id.startsWith('page:') && reason === 'maxmemory').length,
    3500 - pages,
  );
  await live.config('SET', 'maxmemory', 0);
  const second = await bench.run('backup.revert', window);
  assert.deepEqual(
    (await listedBy(second.run.id)).map(({ id, reason }) => [id, reason]),
    [['long', 'proto-max-bulk-len']],
  );
  assert.equal(await live.dbsize(), 6001);
});

test('large values are merged', async (t) => {
  const { live, twin, bench, windowOf } = await openSite(t);
  await live.pfadd('visitors', 'old');
  await live.eval("for i = 1, 150000 do redis.call('zadd', 'board', i, i) redis.call('rpush', 'jobs', i) end", 0);
  const window = await windowOf(() => live.flushall());
  const visitors = Array.from({ length: 200_000 }, (_, index) => index);
  await live.multi().zadd('board', 1, 'new').rpush('jobs', 'new').pfadd('visitors', visitors).exec();
  await twin.multi().pfadd('visitors', visitors).pfadd('visitors', 'old').exec();
  assertDone(await bench.run('backup.revert', window));
  assert.deepEqual(
    [await live.zcard('board'), await live.lrange('jobs', 149_998, -1)],
    [150_001, ['149999', '150000', 'new']],
  );
  assert.equal(await live.pfcount('visitors'), await twin.pfcount('visitors'));
});

test('a key that the user may not touch is listed, and stops no other', async (t) => {
  const { live, bench, windowOf, listedBy } = await openSite(t);
  await live.mset('open', 1, 'secret', 2);
  const window = await windowOf(() => live.mset('open', 0, 'secret', 0));
  await live.acl('SETUSER', 'default', 'resetkeys', '~[^s]*');
  const { run } = await bench.run('backup.revert', window).finally(() => live.acl('SETUSER', 'default', 'allkeys'));
  assert.deepEqual(
    (await listedBy(run.id)).map(({ id, outcome }) => [id, outcome]),
    [['secret', 'refused']],
  );
  assert.deepEqual(await live.mget('open', 'secret'), ['1', '0']);
});

for (const version of [undefined, ...SERVER_VERSIONS])
  test(`each reverted key matches the reference server or is reported, also after a second run, ${onServer(version)}`, async (t) => {
    const { live, twin, bench, windowOf, settled, listedBy } = await openSite(t, version);
    if (version) setSmallLimits(['revertScriptMembers', 'revertBatchSubjects', 'pipelineCommands']);
    const known = new Set((await live.command()).map((info) => String((info as unknown[])[0])));
    const cases = Object.entries(MERGE_CASES).filter(([, { needs }]) => !needs || known.has(needs));
    let lapsesAtMs = 0;
    const send = async (redis: Redis, key: string, commands: string): Promise<void> => {
      for (const command of commands.split(', ').filter(Boolean)) {
        const [name, ...words] = command
          .split(' => ')
          .at(redis === twin ? -1 : 0)!
          .split(' ');
        const filled = words.map((word) =>
          word === '<soon>' ? lapsesAtMs - Date.now() : word.replace(/^k(2?)$/, `${key}$1`),
        );
        if (name === '<wait>') await waitFor(() => Date.now() > lapsesAtMs + 1200);
        else await redis.call(name!, ...filled);
      }
    };
    const each = (phase: 'before' | 'mistake' | 'later', ...targets: Redis[]) =>
      Promise.all(targets.flatMap((redis) => cases.map(([key, found]) => send(redis, key, found[phase]))));
    // The window and the writes that must come before the expiry take a few slices. A slow machine gets more time.
    const startedMs = Date.now();
    await windowOf(async () => undefined);
    lapsesAtMs = Date.now() + 2000 + 3 * (Date.now() - startedMs);
    await each('before', live, twin);
    // By default, a queue with a conflict would be left as it is.
    const window = { ...(await windowOf(() => each('mistake', live))), queues: 'merge' };
    await each('later', live, twin);
    const readAll = (redis: Redis) => Promise.all(cases.map(([key]) => readKey(redis, key)));
    const spoilt = await readAll(live);
    for (const [key, { kept }] of cases) if (kept !== undefined) await send(twin, key, `del k, ${kept}`);

    const { run } = await bench.run('backup.revert', window);
    assert.equal(run.status, 'incomplete', run.error?.message);
    const expectedRows = Object.fromEntries(cases.flatMap(([key, { listed }]) => (listed ? [[key, listed]] : [])));
    const rows = await listedBy(run.id);
    assert.deepEqual(Object.fromEntries(rows.map(({ id, outcome }) => [id, outcome])), expectedRows);
    assert.equal(rows.find(({ id }) => id === 'streamLowerId')!.before, '[ 5-1 { "a": "1" } ]');
    const merged = await readAll(live);
    for (const [index, [key, { listed, kept }]] of cases.entries())
      if (!listed || kept) assert.deepEqual(merged[index], await readKey(twin, key), key);

    for (const more of version ? [{}, { conflict: 'old', redisKeys: '[cqs][ouc][ueo][nur]*' }] : []) {
      await settled();
      await bench.run('backup.revert', { ...window, ...more });
      const after = await readAll(live);
      for (const [index, [key, { listed }]] of cases.entries())
        if (!listed || !('conflict' in more)) assert.deepEqual(after[index], merged[index], key);
    }
    if (version) return;
    assertDone(await bench.run('backup.revert', { undo: run.id, queues: 'merge' }));
    assert.deepEqual(await readAll(live), spoilt);
  });
