// `backup.revert`, its marks and the history of a key, on a real server. test/prove/revert has the generated cases on a cluster.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { createLiveKeyAccess } from '../../../main/backup/revert/redis/live-keys.ts';
import { readRevertConflicts } from '../../../main/backup/revert/undo/undo-summary.ts';
import { createBackupTimelineReader } from '../../../main/backup/timeline/read-timeline.ts';
import { deletedValues } from '../../../main/backup/revert/deleted-values.ts';
import { ledgersOfRequest } from '../../../main/backup/revert/ledger/request-ledgers.ts';
import { RevertParameters } from '../../../main/backup/revert/parameters.ts';
import { valueHistory } from '../../../main/backup/revert/value-history.ts';
import { followBench } from '../../fixtures/backup/follow-bench.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { assertDone, startBench } from '../../fixtures/bench/start-bench.ts';

const servers = await testServers();
const { lifetime } = servers;
const { port } = await servers.redisNode();
const [redis, other] = [0, 3].map((db) => new Redis({ host: '127.0.0.1', port, db })) as [Redis, Redis];
for (const client of [redis, other]) lifetime.add(() => client.disconnect());
const prices = Array.from({ length: 500 }, (_, index) => `price:${index}`);
await redis.mset(prices.flatMap((key) => [key, key]));
await other
  .multi()
  .xadd('events', '1-1', 'a', '1')
  .set('large', Buffer.from(Float64Array.from({ length: 700_000 }, Math.random).buffer))
  .exec();
const bench = await startBench({
  dataFolder: await servers.newFolder('data'),
  lifetime,
  redisSeeds: [`127.0.0.1:${port}`],
});
const followed = await followBench(bench, lifetime);

async function windowOf(mistake: () => Promise<unknown>): Promise<{ from: string; to: string }> {
  const from = new Date(await followed.settledMs()).toISOString();
  await mistake();
  return { from, to: new Date(await followed.settledMs()).toISOString() };
}

test('a bulk write is marked, and its revert says that a write in the middle of it may have been good', async () => {
  await redis.pipeline(prices.map((key, index) => ['set', key, index === 250 ? 'good' : '0'])).exec();
  const read = createBackupTimelineReader({ ...bench.context, lifetime });
  const mark = await waitFor(async () =>
    (await read(bench.catalogue, { profileId: 'bench', lengthMs: 3_600_000 })).marks.find(({ families }) => families),
  );
  assert.deepEqual([mark.kind, mark.families], ['updates', ['price:*']]);
  const { missing } = await bench.run('backup.revert', mark.revert!);
  assert.deepEqual(
    Object.values(missing).map(({ key, values }) => [key, values?.['mixed']]),
    [['missing.mixed', 1]],
  );
  assert.deepEqual(await redis.mget(prices), prices);
});

test('keys that expire beside a mistake are no doubt, and keys that a client deletes are @full', async () => {
  const names = (family: string) => Array.from({ length: 60 }, (_, index) => `${family}:${index}`);
  const read = createBackupTimelineReader({ ...bench.context, lifetime });
  await redis.pipeline(names('token').map((key) => ['set', key, 'x', 'EX', 9000])).exec();
  await redis.pipeline(names('code').map((key) => ['set', key, 'x', 'PX', 300])).exec();
  await waitFor(async () => (await redis.mget(names('code'))).every((value) => value === null));
  await redis.pipeline(names('token').map((key) => ['del', key])).exec();
  await redis.pipeline(prices.map((key) => ['set', `old-${key}`, '0'])).exec();
  const mark = await waitFor(async () =>
    (await read(bench.catalogue, { profileId: 'bench', lengthMs: 3_600_000 })).marks.find(
      ({ families }) => families?.[0] === 'old-price:*',
    ),
  );
  const [ledger] = await ledgersOfRequest(bench.context, RevertParameters.parse(mark.revert));
  const deletes = ledger!.groups.filter(({ kind }) => kind === 'delete');
  assert.deepEqual(deletes.map(({ container, count, verdict, reason }) => [container, count, verdict, reason]).sort(), [
    ['code:*', 60, 'kept', 'expired'],
    ['token:*', 60, 'unsure', 'unusual'],
  ]);
});

test('members are merged, and an expiry comes back unless it would take later writes with it', async () => {
  await redis
    .multi()
    .hset('cart', { a: 1, b: 2 })
    .expire('cart', 9000)
    .set('session', 'x', 'EX', 9000)
    .sadd('tags', 'a')
    .zadd('ranks', '-inf', 'a', 0.1, 'b')
    .set('gone', 'x')
    .exec();
  const window = await windowOf(() =>
    redis
      .multi()
      .del('cart', 'session', 'gone')
      .pexpire('tags', 1500)
      .zadd('ranks', 'inf', 'a', 5, 'b')
      .set('junk', 'x')
      .exec(),
  );
  await redis.multi().hset('cart', { b: 20, c: 30 }).zincrby('ranks', 1, 'b').set('gone', 'y').del('gone').exec();
  await waitFor(async () => (await redis.exists('tags')) === 0);
  const state = async () =>
    (await redis
      .multi()
      .hmget('cart', 'a', 'b', 'c')
      .ttl('cart')
      .mget('session', 'gone', 'junk')
      .smembers('tags')
      .zrange('ranks', 0, -1, 'WITHSCORES')
      .exec())!.map(([, reply]) => reply);
  const spoilt = await state();

  const { run } = await bench.run('backup.revert', window);
  assert.equal(run.status, 'incomplete', run.error?.message);
  assert.deepEqual(await state(), [
    ['1', '20', '30'],
    -1,
    ['x', null, null],
    ['a'],
    ['a', '-inf', 'b', '1.1000000000000001'],
  ]);
  assert.deepEqual([(await redis.ttl('session')) > 8000, await redis.ttl('tags')], [true, -1]);
  const conflicts = await readRevertConflicts(bench.catalogue, { profileId: 'bench', runId: run.id, page: 1 });
  assert.deepEqual(
    conflicts.map(({ id, field, outcome }) => `${id} ${field} ${outcome}`),
    ['cart b conflict', 'cart (TTL) conflict', 'gone  deleted'],
  );

  assertDone(await bench.run('backup.revert', { undo: run.id }));
  assert.deepEqual(await state(), spoilt);
});

test('a client that writes between the read and the write of a batch loses nothing', async () => {
  const { redis: access, clock, signal } = bench.context;
  const live = await createLiveKeyAccess(
    access!.forRun({ lifetime, connectionName: null, permit: () => undefined, confirm: async () => undefined }),
    clock,
    signal,
  );
  const subject = { number: 1, container: 'db0', id: Buffer.from('race'), changes: [] };
  const after = async (commands: string) => {
    for (const [name, ...words] of commands.split(', ').map((each) => each.split(' ')))
      await redis.call(name!, 'race', ...words);
    return (await live.read([subject]))[0]!;
  };
  for (const [good, bad, client] of [
    ['set 1', 'set 0', 'set 7'],
    ['set 1', 'set 0', 'expire 9000'],
    ['set 1', 'del', 'set 7'],
    ['del', 'sadd a', 'sadd b'],
    ['hset a 1', 'hset a 0', 'hset a 7'],
    ['hset a 1 b 1', 'hdel a', 'del'],
    ['zadd 1 a', 'zadd 0 a', 'zadd 7 a'],
    ['sadd a, expire 9000', 'persist', 'sadd b'],
  ] as const) {
    const [result, now, written] = [await after(`del, ${good}`), await after(bad), await after(client)];
    assert.deepEqual(
      await live.write([{ subject, now, result, isChanged: true, conflicts: [] }], 0),
      ['changed'],
      client,
    );
    assert.ok(live.model.isSame(await after('type'), written), client);
  }
});

test('a flush of one database is reverted, and the old value can win @full', async () => {
  await other.multi().rpush('source', 'a', 'b').rename('source', 'queue').exec();
  const large = await other.getBuffer('large');
  const window = await windowOf(() => other.flushdb().then(() => redis.set('kept', '1')));
  await other.set('queue', 'newer');
  assertDone(await bench.run('backup.revert', { ...window, kinds: 'drop', conflict: 'old' }));
  assert.deepEqual(
    [await other.lrange('queue', 0, -1), await other.xlen('events'), await other.dbsize(), await redis.get('kept')],
    [['a', 'b'], 1, 3, '1'],
  );
  assert.ok(large!.equals((await other.getBuffer('large'))!));
});

test('the history of a key follows a rename, and each change can be reverted @full', async () => {
  await redis.multi().hset('draft', 'name', 'a').rename('draft', 'user*').exec();
  await windowOf(() => redis.hset('user*', 'name', 'b'));
  await redis.hincrby('user*', 'visits', 1);
  const { changes } = await valueHistory(
    bench.context,
    { profileId: 'bench', of: { key: btoa('user*') } },
    () => undefined,
  );
  assert.deepEqual(
    changes.map(({ operation, fields }) => [operation, ...fields.flatMap(Object.values)]),
    [
      ['HINCRBY', 'visits', null, '"1"'],
      ['HSET', 'name', '"a"', '"b"'],
      ['RENAME', '', null, '{ "name": "a" }'],
    ],
  );
  assertDone(await bench.run('backup.revert', changes[1]!.revert));
  assert.deepEqual(await redis.hgetall('user*'), { name: 'a', visits: '1' });
});

test('deleted keys are found by a pattern with their last values, and an expired one is told apart', async () => {
  await redis.mset('bag:420', 'first', 'bag:421', 'kept', 'bag:5', 'other');
  await redis.multi().append('bag:420', '!').hset('bag:422', 'a', 1).set('bag:423', 'brief', 'PX', 1).exec();
  await waitFor(async () => (await redis.get('bag:423')) === null);
  await redis.multi().del('bag:420', 'bag:5').hdel('bag:422', 'a').exec();
  const asked = { profileId: 'bench', of: { pattern: 'bag:42*' } };
  const { found, cutShort, gaps } = await deletedValues(bench.context, asked, () => undefined);
  assert.deepEqual(
    [
      cutShort,
      gaps,
      ...found.map(({ id, operation, value, revert }) => [id, operation, value, 'from' in revert]).sort(),
    ],
    [
      null,
      [],
      ['bag:420', 'DEL', '"first!"', true],
      ['bag:422', 'HDEL', '{ "a": "1" }', true],
      ['bag:423', 'expiry', '"brief"', false],
    ],
  );
  for (const [key, ...expected] of [
    ['bag:420', 'plan.bringBack.key', 'write'],
    ['bag:422', 'plan.oneChange.key', 'destroy'],
  ]) {
    const { title, effect } = await bench.engine.plan(
      'bench',
      'backup.revert',
      found.find(({ id }) => id === key)!.revert,
    );
    assert.deepEqual([title.key, effect], expected);
  }
  assertDone(await bench.run('backup.revert', found.find(({ id }) => id === 'bag:420')!.revert));
  assert.deepEqual(await redis.mget('bag:420', 'bag:5'), ['first!', null]);
});

test('after SWAPDB the timeline offers no revert, and the plan refuses one', async () => {
  await redis.multi().select(5).set('swapped', 'five').select(0).exec();
  const window = await windowOf(() => redis.swapdb(5, 6));
  await assert.rejects(bench.engine.plan('bench', 'backup.revert', window), /SWAPDB/);
  const swapped = { profileId: 'bench', of: { key: btoa('swapped'), redisDatabase: 6 } };
  const { changes } = await valueHistory(bench.context, swapped, () => undefined);
  assert.deepEqual(
    changes.map(({ operation, fields, revert }) => [operation, fields[0]?.after, revert]),
    [['SWAPDB', '"five"', {}]],
  );
  const read = createBackupTimelineReader({ ...bench.context, lifetime });
  const { marks } = await read(bench.catalogue, { profileId: 'bench', lengthMs: 3_600_000 });
  assert.deepEqual(new Set(marks.map(({ revert }) => revert)), new Set([null]));
});
