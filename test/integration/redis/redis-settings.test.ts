// What the console says of settings and users, on real servers that were changed behind its back.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RedisConfigRow } from '../../../shared/contract/redis/settings.ts';
import { startConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';
import { onServer, SERVER_VERSIONS } from '../../fixtures/test-servers.ts';

const servers = await testServers();

async function consoleOn(seeds: readonly string[], username?: string) {
  const folder = await servers.newFolder('console');
  const common = { lifetime: servers.lifetime, folder };
  return username === undefined
    ? startConsole({ ...common, redisSeeds: seeds })
    : startConsole({
        ...common,
        profile: { redis: { seeds: [...seeds], username } },
        secrets: { redisPassword: 'sesame' },
      });
}

const unsaved = (rows: readonly RedisConfigRow[]) =>
  rows.flatMap(({ name, values }) =>
    values.filter(({ isSaved }) => isSaved === false).map(({ saved }) => [name, saved]),
  );

for (const version of [undefined, ...SERVER_VERSIONS]) {
  test(`only what was changed differs from the file, ${onServer(version)}`, async () => {
    const node = await servers.redisNode({
      settings: { maxmemory: '64mb', 'client-output-buffer-limit': 'pubsub 1mb 1mb 1' },
      ...(version && { version }),
    });
    const { app, profileId } = await consoleOn([`127.0.0.1:${node.port}`]);
    const read = async () => unsaved((await app.call('redis.settings', { profileId })).rows);
    assert.deepEqual(await read(), []);
    const client = node.connect();
    await client.config('SET', 'maxmemory', '32mb');
    await client.config('SET', 'timeout', '9');
    await client.config('SET', 'masterauth', 'sesame');
    assert.deepEqual(await read(), [
      ['masterauth', ''],
      ['maxmemory', '64mb'],
      ['timeout', '0'],
    ]);
    await client.call('CONFIG', 'REWRITE');
    client.disconnect();
    assert.deepEqual(await read(), []);
  });
}

test('nodes that differ, one that refuses to tell, and one that would be refused', async () => {
  const cluster = await servers.redisCluster({
    replicasPerPrimary: 0,
    users: [{ name: 'looker', password: 'sesame', rules: '~* &* +@all' }],
  });
  const [first, second, third] = cluster.nodes.map((node) => node.connect());
  await first!.config('SET', 'maxmemory-policy', 'volatile-lru');
  await second!.call('ACL', 'SETUSER', 'shop', 'on', '>one', '~cart:*', '+get');
  await first!.call('ACL', 'SETUSER', 'shop', 'on', '>two', '~cart:*', '+get');
  await second!.config('SET', 'masterauth', 'needless');
  await third!.call('ACL', 'SETUSER', 'looker', '-acl|list');
  const { app, profileId } = await consoleOn(cluster.seeds, 'looker');
  const [settings, users] = await Promise.all([
    app.call('redis.settings', { profileId }),
    app.call('redis.users', { profileId }),
  ]);
  assert.deepEqual(
    settings.rows.filter(({ differs }) => differs).map(({ name }) => name),
    ['masterauth', 'maxmemory-policy'],
  );
  assert.doesNotMatch(JSON.stringify([settings, users]), /needless|[0-9a-f]{64}/);
  const [address, other, silent] = cluster.seeds;
  assert.deepEqual(
    users.unread.map(({ server, error }) => [server, error.code, error.details?.['missing']]),
    [[silent, 'denied', '+acl|list']],
  );
  const shop = users.rows.find(({ name }) => name === 'shop')!;
  assert.deepEqual(shop.versions.flatMap(({ servers: where }) => where).toSorted(), [address, other].toSorted());
  assert.deepEqual(
    shop.versions.flatMap(({ passwords }) => passwords),
    [1, 2],
    'two passwords that are not the same',
  );
  assert.deepEqual(users.refused, [other]);
  for (const client of [first!, second!, third!]) client.disconnect();
});

test('the same rights in other words are no difference, between versions too @full', async () => {
  // No Valkey among them: beside a Redis 8 it comes to announce a wrong address.
  const cluster = await servers.redisCluster({ replicasPerPrimary: 0, versions: [null, 'redis-8.8', null] });
  const nodes = cluster.nodes.map((node) => node.connect());
  const spellings = [
    '~a +@read +@write -@dangerous +get',
    '~a +@write +@read -@dangerous',
    '~a -@all +@read +@write -@dangerous -keys',
  ];
  for (const [index, node] of nodes.entries())
    await node.call('ACL', 'SETUSER', 'shop', 'on', '>pw', ...spellings[index]!.split(' '));
  const { app, profileId } = await consoleOn(cluster.seeds);
  const versionsOf = async () =>
    (await app.call('redis.users', { profileId })).rows.find(({ name }) => name === 'shop')!.versions;
  const found = await versionsOf();
  assert.equal(found.length, 1, JSON.stringify(found));
  await nodes[1]!.call('ACL', 'SETUSER', 'shop', '-get');
  assert.equal((await versionsOf()).length, 2);
  for (const node of nodes) node.disconnect();
});
