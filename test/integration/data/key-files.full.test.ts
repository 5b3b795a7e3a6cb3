// Keys go into a file and come back. The driver's reading of both servers is the judge.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { commandLineWith, keySpaceOf, readKeys } from '../../fixtures/data/two-sides.ts';
import { testServers } from '../../fixtures/servers.ts';
import { onServer, type ServerVersion } from '../../fixtures/test-servers.ts';

const servers = await testServers();
const source = await keySpaceOf(servers, [await servers.redisNode()]);
const target = await keySpaceOf(servers, [await servers.redisNode()]);
const desk = await commandLineWith(servers, {
  from: { redis: { seeds: source.seeds } },
  to: { redis: { seeds: target.seeds } },
});
const [from, to] = [source.clients[0]!, target.clients[0]!];
const LATER_MS = Date.now() + 86_400_123;
const BINARY = Buffer.of(0, 255, 13, 10, 34);
const TEXTS = [
  '',
  '-5',
  '=1+1',
  "'=x",
  'a,"b"\r\nc;@d',
  '\uFEFFحلب 😀',
  '__proto__',
  'C:\\new\\x41',
  '9007199254740993',
];

for (const text of TEXTS) await from.set(`text:${text}`, text);
await from.hset('text:hash', ...TEXTS.flatMap((text) => [text, text]));
await from.pexpireat('text:hash', LATER_MS);
await from.set(Buffer.concat([Buffer.from('other:'), BINARY]), BINARY, 'PXAT', LATER_MS);
await from.hset('other:hash', BINARY, BINARY);
await from.rpush('other:list', 'b', BINARY, 'b', 7);
await from.sadd('other:set', 1, BINARY, 'حلب');
await from.zadd('other:zset', 0.1, 'a', '-inf', BINARY, 2 ** 60, 'c');
await from.xadd('other:stream', '1-1', 'f', BINARY, 'f', 'twice');
await from.xgroup('CREATE', 'other:stream', 'workers', '0');
await from.xreadgroup('GROUP', 'workers', 'one', 'STREAMS', 'other:stream', '>');

const exported = async (code: number, pattern: string, name: string): Promise<string> => {
  await desk.ending(code, ['export-keys', pattern, '--out', join(desk.root, name), '--profile', 'from']);
  return join(desk.root, name);
};
const imported = (code: number, file: string, ...words: string[]) =>
  desk.run(code, 'to', 'redis.import', `file=${file}`, 'applications=running', ...words);

test('JSON lines bring every type back exactly, overwrite only on request, and are undone', async () => {
  await from.set('large', randomBytes(9_000_000));
  const file = await exported(0, '*', 'all.jsonl');
  await to.set('other:list', 'mine');
  await imported(0, file);
  assert.ok((await to.getBuffer('large'))!.equals((await from.getBuffer('large'))!));
  await from.del('large');
  await to.set('large', 'small');
  const kept = await readKeys(target);
  const whole = await readKeys(source);
  assert.deepEqual(kept, { ...whole, 'other:list': ['string', 'mine', -1], large: ['string', 'small', -1] });
  const said = await imported(0, file, 'existing=overwrite', '--json');
  assert.deepEqual(await readKeys(target, '*:*'), whole);
  const runId = /"runId": ?"(.+?)"/.exec(said)![1]!;
  await desk.ending(0, ['runs', 'undo', runId, '--yes', '--profile', 'to']);
  assert.deepEqual(await readKeys(target), kept);
});

test('CSV brings strings and hashes of text back, and its export reports the other keys', async () => {
  await to.flushall();
  const file = await exported(7, '*:*', 'text.csv');
  assert.doesNotMatch(await readFile(file, 'utf8'), /,"?=1/);
  await imported(0, file);
  assert.deepEqual(await readKeys(target), await readKeys(source, 'text:*'));
});

test('an expired key deletes no live one, and a fault in the last line writes nothing', async () => {
  await to.flushall();
  await to.set('live', 'mine');
  const file = join(desk.root, 'typed.jsonl');
  const lines = '{"key":"live","value":"old","expiresAt":"2020-01-01T00:00:00Z"}\n{"key":"new","value":1.50}\n';
  await writeFile(file, `${lines}{"key":"new","value":"twice"}\n`);
  await imported(2, file, 'existing=overwrite');
  assert.equal(await to.dbsize(), 1);
  await writeFile(file, lines);
  await imported(0, file, 'existing=overwrite');
  assert.deepEqual(await to.mget('live', 'new'), ['mine', '1.50']);
});

for (const version of [undefined, 'valkey-9.1'] satisfies (ServerVersion | undefined)[])
  test(`a large string, hash, set and sorted set come back exactly without their DUMP, ${onServer(version)}`, async () => {
    const sides = await Promise.all(
      [0, 1].map(async () => keySpaceOf(servers, [await servers.redisNode(version && { version })])),
    );
    const here = sides[0]!.clients[0]!;
    const own = await commandLineWith(servers, {
      from: { redis: { seeds: sides[0]!.seeds } },
      to: { redis: { seeds: sides[1]!.seeds } },
    });
    await here.eval(
      `for i = 1, 30000 do
         local name = i .. string.rep('x', 150) .. ARGV[1]
         redis.call('HSET', 'hash', name, ARGV[1] .. i) redis.call('SADD', 'set', name) redis.call('ZADD', 'zset', i / 7, name)
       end`,
      0,
      BINARY,
    );
    await here.zadd('zset', '-inf', 'first', 'inf', 'last', 1e-300, 'small');
    await here.pexpireat('set', LATER_MS);
    await here.set('string', randomBytes(5_000_000), 'PXAT', LATER_MS);
    await here.hset('hash', '0', 'expires');
    if (version) await here.call('HPEXPIREAT', 'hash', LATER_MS, 'FIELDS', 1, '0');
    const file = join(own.root, 'large.jsonl');
    await own.ending(0, ['export-keys', 'string', '--out', join(own.root, 'one.jsonl'), '--profile', 'from']);
    assert.doesNotMatch(await here.info('commandstats'), /cmdstat_scan/);
    await own.ending(0, ['export-keys', '--out', file, '--profile', 'from']);
    assert.doesNotMatch(await here.info('commandstats'), /cmdstat_dump/);
    await own.run(0, 'to', 'redis.import', `file=${file}`, 'applications=running');
    assert.deepEqual(await readKeys(sides[1]!), await readKeys(sides[0]!));
  });
