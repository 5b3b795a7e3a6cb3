// An edit of a large key does not block Redis unless its plan says so, and is undone all the same. The server's counters are the judge.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertDone, startBench } from '../../fixtures/bench/start-bench.ts';
import { undo } from '../../fixtures/bench/undo.ts';
import { testServers } from '../../fixtures/servers.ts';

const servers = await testServers();
const node = await servers.redisNode({ version: 'redis-8.8' });
const redis = node.connect();
servers.lifetime.add(() => redis.disconnect());
const bench = await startBench({
  redisSeeds: [`127.0.0.1:${node.port}`],
  withoutLocal: true,
  dataFolder: await servers.newFolder(),
  lifetime: servers.lifetime,
});
const BINARY = Buffer.of(0, 255, 10);
await redis.eval(
  `for i = 1, 6000 do
     local name = i .. string.rep('x', 1000)
     redis.call('HSET', 'hash', name, i) redis.call('SADD', 'set', name) redis.call('ZADD', 'zset', i, name)
     redis.call('RPUSH', 'list', name) redis.call('XADD', 'stream', '*', 'name', name)
   end`,
  0,
);
await redis.hset('hash', 'a', BINARY, 'empty', '', 'brief', 1);
await redis.call('HPEXPIREAT', 'hash', Date.now() + 86_400_000, 'FIELDS', 1, 'brief');
await redis.sadd('set', 'a', BINARY);
await redis.zadd('zset', 0.1, 'a');
await redis.xgroup('CREATE', 'stream', 'workers', '0');

const NAMES = ['a', 'b', 'empty', 'brief', BINARY];
const read = () =>
  Promise.all([
    redis.hmgetBuffer('hash', ...NAMES),
    redis.call('HPEXPIRETIME', 'hash', 'FIELDS', 1, 'brief'),
    redis.smismember('set', ...NAMES),
    redis.zmscore('zset', ...NAMES),
    redis.lrange('list', 4, 6),
    redis.xinfo('GROUPS', 'stream'),
    ...['HLEN hash', 'SCARD set', 'ZCARD zset', 'PEXPIRETIME set'].map((line) => redis.call(...line.split(' '))),
  ]);
const dumps = async () => Number(/cmdstat_dump:calls=(\d+)/.exec(await redis.info('commandstats'))?.[1] ?? 0);
const edit = (parameters) => bench.run('redis.edit-key', { ...parameters, applications: 'running' });
const warnsOfBlocking = ({ plan }) => plan.warnings.some(({ key }) => key === 'undo.blocks');

for (const parameters of [
  { key: 'hash', element: 'a', value: 'new', format: 'text' },
  { key: 'hash', element: 'empty', action: 'remove' },
  { key: 'hash', element: 'a', action: 'rename', value: 'b' },
  { key: 'set', action: 'add', value: 'b' },
  { key: 'set', element: '\\x00\\xff\\n', names: 'escaped', action: 'remove' },
  { key: 'zset', element: 'a', value: '2.50' },
  { key: 'zset', element: 'a', action: 'remove' },
  { key: 'list', element: '5', value: 'new' },
])
  test(`${Object.values(parameters).join(' ')} is undone and done again without a DUMP`, async () => {
    const before = await read();
    const run = await edit(parameters);
    assertDone(run);
    const after = await read();
    assert.notDeepEqual(after, before);
    const undone = await undo(bench, run);
    assertDone(undone);
    assert.deepEqual(await read(), before);
    const again = await undo(bench, undone);
    assert.deepEqual(await read(), after);
    assertDone(await undo(bench, again));
    assert.deepEqual([await read(), await dumps(), warnsOfBlocking(run)], [before, 0, false]);
  });

test('the undo keeps what a client has written since, unless the old value is to win', async () => {
  const run = await edit({ key: 'hash', element: 'empty', value: '1' });
  await redis.hincrby('hash', 'empty', 1);
  assert.equal((await undo(bench, run)).run.status, 'incomplete');
  assert.equal(await redis.hget('hash', 'empty'), '2');
  assertDone(await undo(bench, run, { conflict: 'old' }));
  assert.equal(await redis.hget('hash', 'empty'), '');
});

test('the undo leaves a list alone whose indexes have shifted', async () => {
  await redis.lset('list', 0, 'new');
  const run = await edit({ key: 'list', element: '1', value: 'new' });
  await redis.lpush('list', 'first');
  assert.equal((await undo(bench, run)).run.status, 'incomplete');
  assert.deepEqual(await redis.lrange('list', 0, 2), ['first', 'new', 'new']);
});

for (const count of [20, 21])
  test(`${count} new members are undone ${count > 20 ? 'from the whole key' : 'one by one'}`, async () => {
    const [before, dumpsBefore] = [await read(), await dumps()];
    const rows = JSON.stringify(Array.from({ length: count }, (_, at) => [`added ${at}`]));
    const run = await edit({ key: 'set', action: 'add', rows });
    assert.equal(await redis.sismember('set', `added ${count - 1}`), 1);
    assertDone(await undo(bench, run));
    assert.deepEqual(
      [await read(), (await dumps()) > dumpsBefore, warnsOfBlocking(run)],
      [before, count > 20, count > 20],
    );
  });

test('a typed write to a small key does not warn of blocking', async () => {
  const run = await bench.run('redis.command', { command: 'SET small 1', applications: 'running' });
  assertDone(run);
  assert.equal(warnsOfBlocking(run), false);
});

test('an edit that declines the undo log keeps the old value nowhere', async () => {
  await redis.hset('hash', 'b', 'personal data');
  const run = await edit({ key: 'hash', element: 'b', action: 'remove', losingCopy: 'discard-without-backup' });
  assertDone(run);
  assert.doesNotMatch(JSON.stringify(run), /personal data/);
  assert.equal(run.undo, undefined);
});

for (const [id, parameters, most] of [
  ['edit-key', { key: 'hash', element: 'brief', action: 'remove' }, 3],
  ['edit-key', { key: 'set', action: 'expire', ttl: '1h' }, 1],
  ['edit-key', { key: 'zset', action: 'delete' }, 2],
  ['delete-keys', { pattern: '*set' }, 4],
  ['command', { command: 'DEL absent list' }, 4],
  ['consumer-group', { key: 'stream', group: 'workers', action: 'delete' }, 3],
])
  test(`${id} ${Object.values(parameters).join(' ')} needs the whole key, and its plan says so`, async () => {
    const [before, dumpsBefore] = [await read(), await dumps()];
    const run = await bench.run(
      `redis.${id}`,
      id === 'consumer-group' ? parameters : { ...parameters, applications: 'running' },
    );
    assertDone(run);
    assert.ok((await dumps()) - dumpsBefore <= most);
    assert.ok(warnsOfBlocking(run));
    assertDone(await undo(bench, run));
    assert.deepEqual(await read(), before);
  });
