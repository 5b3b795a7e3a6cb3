// The servers of other versions are what their names say, alone and as clusters: what everything tried on them rests on.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testServers } from '../../fixtures/servers.ts';

const servers = await testServers();

test('a cluster in the middle of an upgrade: Redis 6.2 primaries, newer replicas', async () => {
  const cluster = await servers.redisCluster({
    versions: ['redis-6.2', 'redis-6.2', 'redis-6.2', null, 'redis-8.8', null],
  });
  const versions = await Promise.all(
    cluster.nodes.map(async (node) => {
      const client = node.connect();
      try {
        return /redis_version:(\d+)/.exec(await client.info('server'))?.[1];
      } finally {
        client.disconnect();
      }
    }),
  );
  assert.deepEqual(versions, ['6', '6', '6', '7', '8', '7']);
});

test('a cluster of Valkey 9.1', async () => {
  const cluster = await servers.redisCluster({ version: 'valkey-9.1', replicasPerPrimary: 0 });
  const client = cluster.nodes[0]!.connect();
  try {
    assert.match(await client.info('server'), /valkey_version:9\.1\./);
    assert.match(String(await client.call('CLUSTER', 'INFO')), /cluster_state:ok/);
  } finally {
    client.disconnect();
  }
});
