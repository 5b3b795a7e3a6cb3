// What each slot holds, by the servers' own counts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster, Redis } from 'ioredis';
import { slotOfKey } from '../../../shared/slots.ts';
import { startConsole } from '../../fixtures/console.ts';
import { STEADY_CLUSTER, testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();

async function consoleWithKeys(version?: 'valkey-9.1') {
  const cluster = await servers.redisCluster({ ...STEADY_CLUSTER, replicasPerPrimary: 0, ...(version && { version }) });
  const client = new Cluster(cluster.nodes.map(({ port }) => ({ host: '127.0.0.1', port })));
  client.on('error', () => undefined); // a node is killed
  servers.lifetime.add(() => client.disconnect());
  await Promise.all(Array.from({ length: 300 }, (_, index) => client.set(`{tag}:${index}`, 'value')));
  await client.set('other', 'value');
  const folder = await servers.newFolder('weights');
  return { cluster, ...(await startConsole({ lifetime: servers.lifetime, folder, redisSeeds: cluster.seeds })) };
}

test('keys of every slot; a node that is gone leaves its slots unknown', async () => {
  const { app, profileId, cluster } = await consoleWithKeys();
  const { slots, heaviest } = await app.call('redis.slotWeights', { profileId, by: 'keys' });
  assert.deepEqual(
    heaviest.map(({ slot, weight, tag }) => [slot, weight, tag]),
    [
      [slotOfKey('{tag}'), 300, 'tag'],
      [slotOfKey('other'), 1, null],
    ],
  );
  assert.equal(slots[slotOfKey('{tag}')], 300);
  assert.equal(
    slots.reduce((sum: number, keys) => sum + keys!, 0),
    301,
  );
  await assert.rejects(app.call('redis.slotWeights', { profileId, by: 'traffic' }), { code: 'unsupported' });

  await cluster.nodes[0]!.kill();
  const { slots: left } = await app.call('redis.slotWeights', { profileId, by: 'keys' });
  assert.ok(left.some((keys) => keys === null) && left.some((keys) => keys !== null));
});

test('memory, as the newest scan of the keys has seen it', async () => {
  const { app, profileId, cluster } = await consoleWithKeys();
  await assert.rejects(app.call('redis.slotWeights', { profileId, by: 'memory' }), { code: 'not_found' });
  await app.call('redis.startKeyScan', { profileId });
  const { slots, scan } = await waitFor(() =>
    app.call('redis.slotWeights', { profileId, by: 'memory' }).catch(() => undefined),
  );
  assert.equal(scan!.share, 1);
  const client = new Cluster([{ host: '127.0.0.1', port: cluster.nodes[0]!.port }]);
  servers.lifetime.add(() => client.disconnect());
  const sizes = await Promise.all(Array.from({ length: 300 }, (_, index) => client.memory('USAGE', `{tag}:${index}`)));
  assert.equal(
    slots[slotOfKey('{tag}')],
    sizes.reduce<number>((sum, size) => sum + size!, 0),
  );
  assert.equal(slots.filter((bytes) => bytes !== 0).length, 2);
});

test('traffic of now, where the servers count it @full', async () => {
  const { app, profileId, cluster } = await consoleWithKeys('valkey-9.1');
  await assert.rejects(app.call('redis.slotWeights', { profileId, by: 'traffic' }), { code: 'unsupported' });
  const clients = cluster.nodes.map(({ port }) => new Redis({ host: '127.0.0.1', port }));
  servers.lifetime.add(() => clients.forEach((client) => client.disconnect()));
  for (const client of clients) {
    await client.config('SET', 'cluster-slot-stats-enabled', 'yes');
    await client.set('{before}', Buffer.alloc(100_000)).catch(() => undefined); // one of them owns the slot
  }
  const reading = setInterval(() => clients.forEach((client) => client.get('{tag}:1').catch(() => undefined)), 50);
  servers.lifetime.add(() => clearInterval(reading));
  const { slots } = await app.call('redis.slotWeights', { profileId, by: 'traffic' });
  assert.ok(slots[slotOfKey('{tag}')]! > 0);
  assert.equal(slots[slotOfKey('{before}')], 0);
});
