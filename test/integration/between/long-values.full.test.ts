// The terminal shows where two long values differ, and a large key is compared without blocking Redis.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { deflateSync } from 'node:zlib';
import type { Comparison } from '../../../shared/contract/compare.ts';
import { commandLineWith } from '../../fixtures/data/two-sides.ts';
import { environmentOf, storeProfiles } from '../../fixtures/processes/command-line.ts';
import { commandRunner } from '../../fixtures/processes/command-runner.ts';
import { sentence } from '../../fixtures/sentence.ts';
import { testServers } from '../../fixtures/servers.ts';

const servers = await testServers();

test('a comparison shows a late difference, and says when only the bytes differ', async () => {
  const [folder, ...nodes] = await Promise.all([
    servers.newFolder('console'),
    servers.redisNode(),
    servers.redisNode(),
  ]);
  const packed = (length: number, price: number, level = 6): Buffer =>
    deflateSync(JSON.stringify({ text: 'x'.repeat(length), price, more: 'y'.repeat(length) }), { level });
  for (const [side, node] of nodes.entries()) {
    const redis = node.connect();
    servers.lifetime.add(() => redis.disconnect());
    await redis.set('item:long', packed(400, 10 + side), 'PX', 3_600_000 + side);
    await redis.set('item:longer', packed(30_000, 20 + side));
    await redis.set('item:repacked', packed(400, 30, side === 0 ? 1 : 9));
  }
  await storeProfiles(
    folder,
    ['own', 'other'].map((id, side) => ({
      id,
      name: id,
      environment: 'staging',
      colour: '#5aa9e6',
      stores: [],
      redis: { seeds: [`127.0.0.1:${nodes[side]!.port}`] },
    })),
  );
  const marsad = commandRunner(environmentOf(folder, join(folder, 'lab')), after);
  const compare = ['compare', 'other', '--profile', 'own', '--settle', '0s'];
  const { stdout } = await marsad(compare);
  for (const price of [10, 11, 20, 21]) assert.match(stdout, new RegExp(`"price": ${price}`));
  assert.match(stdout, sentence('values.sameText'));

  const { differences } = JSON.parse((await marsad([...compare, '--json'])).stdout) as Comparison;
  assert.deepEqual(
    differences.flatMap(({ name, isSameText }) => (isSameText ? name : [])),
    ['item:repacked'],
  );
  assert.match(differences.find(({ name }) => name === 'item:longer')!.here!, /^[^…]{20000}…$/);
});

test('large hashes and sets are compared without DUMP, and alike if one side may only use DUMP', async () => {
  const nodes = await Promise.all([0, 1].map(() => servers.redisNode({ version: 'redis-8.8' })));
  const [own, other] = nodes.map((node) => node.connect());
  const laterMs = Date.now() + 86_400_000;
  for (const redis of [own, other]) {
    servers.lifetime.add(() => redis.disconnect());
    await redis.eval(
      `for i = 1, 6000 do
         local name = i .. string.rep('x', 1000)
         redis.call('HSET', 'hash', name, i) redis.call('SADD', 'set', name) redis.call('ZADD', 'zset', i / 3, name)
       end`,
      0,
    );
    await redis.zadd('zset', '-inf', 'least', '-0', 'zero');
    await redis.hset('hash', 'brief', 1);
    await redis.call('HPEXPIREAT', 'hash', laterMs, 'FIELDS', 1, 'brief');
  }
  const [a, b] = nodes.map(({ port }) => ({ redis: { seeds: [`127.0.0.1:${port}`] } }));
  const { compare } = await commandLineWith(servers, { a, b });
  const differing = async (code) =>
    (await compare(code, 'a', 'b', '--settle', '0s')).differences.map(({ name }) => name);

  assert.deepEqual(await differing(0), []);
  await other.call('ACL', 'SETUSER', 'default', '-hscan', '-sscan', '-zscan');
  assert.deepEqual(await differing(0), []);
  await other.call('ACL', 'SETUSER', 'default', '+@all');
  await other.call('HPERSIST', 'hash', 'FIELDS', 1, 'brief');
  await other.pexpireat('set', laterMs);
  await other.zincrby('zset', 1e-9, 'zero');
  assert.deepEqual((await differing(8)).toSorted(), ['hash', 'set', 'zset']);
  assert.doesNotMatch(await own.info('commandstats'), /cmdstat_dump:calls=[1-9]/);
});
