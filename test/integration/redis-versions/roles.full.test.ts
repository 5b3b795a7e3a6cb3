// Runs that change roles keep every acknowledged write, on a server or in a rescue backup.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { startRedisNode, type RedisNodeHandle } from '../../../main/lab/servers/redis-node.ts';
import { assertDone, clusterBench, startBench } from '../../fixtures/bench/start-bench.ts';
import { STEADY_CLUSTER, testServers } from '../../fixtures/servers.ts';
import { SERVER_VERSIONS } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const { lifetime } = servers;
const addressOf = ({ port }: RedisNodeHandle): string => `127.0.0.1:${port}`;
const benchOn = async (...nodes: RedisNodeHandle[]) =>
  startBench({ redisSeeds: nodes.map(addressOf), dataFolder: await servers.newFolder(), lifetime });

function clientOf(node: RedisNodeHandle) {
  const client = node.connect();
  lifetime.add(() => client.disconnect());
  return client;
}

for (const version of [undefined, ...SERVER_VERSIONS])
  test(`${version ?? 'the server of the lab'}: a planned switch of the primary keeps the writes of scripts`, async () => {
    const old = await servers.redisNode({ ...(version && { version }) });
    const next = await servers.redisNode({
      ...(version && { version }),
      settings: { replicaof: `127.0.0.1 ${old.port}` },
    });
    const reader = clientOf(next);
    await waitFor(async () => /link_status:up/.test(await reader.info()));
    const bench = await benchOn(old, next);
    let [acknowledged, isOver] = [0, false];
    const workers = Array.from({ length: 4 }, async () => {
      for (const client = clientOf(old); !isOver;)
        await client.eval("return redis.call('incr', KEYS[1])", 1, 'jobs').then(
          () => (acknowledged += 1),
          () => sleep(20),
        );
    });
    const state = await bench.run('redis.set-primary', { primary: addressOf(next), replicas: addressOf(old) });
    isOver = true;
    await Promise.all(workers);
    assertDone(state);
    assert.ok(acknowledged > 0);
    assert.equal(Number(await reader.get('jobs')), acknowledged);
  });

test('a primary without slots is saved before its restart deletes its keys', async () => {
  const { cluster, bench, client } = await clusterBench(servers, {
    ...STEADY_CLUSTER,
    version: 'redis-8.8',
    replicasPerPrimary: 0,
  });
  const spare = await servers.redisNode({ version: 'redis-8.8', cluster: {} });
  assertDone(await bench.run('redis.add-node', { server: addressOf(spare), role: 'primary' }));
  const [own, slot] = [clientOf(spare), await client.cluster('KEYSLOT', 'order')];
  await own.cluster('SETSLOT', slot, 'IMPORTING', [...cluster.byId.keys()][0]!);
  await waitFor(() => Promise.all([own.asking(), own.set('order', 'only here')]));
  await own.cluster('SETSLOT', slot, 'STABLE');
  const runId = await bench.start('redis.restart-nodes', { nodes: addressOf(spare) });
  const { outputs } = await waitFor(() => {
    const { state } = bench.engine.run(runId).get();
    return state.waitingFor !== null && state;
  });
  await spare.kill();
  await spare.restart();
  assert.deepEqual(await waitFor(async () => [await clientOf(spare).dbsize()]), [0]);
  await bench.engine.cancel(runId);
  await bench.engine.settled(runId);
  assertDone(await bench.run('backup.restore', { set: outputs['rescued']!, what: 'redis' }));
  assert.equal(await client.get('order'), 'only here');
});

test('a moved primary that was replaced meanwhile is saved before it meets its successor', async () => {
  const cluster = await servers.redisCluster({ ...STEADY_CLUSTER, replicas: [1, 0, 0] });
  const [former, , , successor] = cluster.nodes.map(clientOf);
  await successor!.config('SET', 'masterauth', 'wrong');
  await successor!.client('KILL', 'TYPE', 'master');
  await former!.set('{b}:order', 'only here');
  await cluster.nodes[0]!.kill('SIGTERM');
  await successor!.cluster('FAILOVER', 'TAKEOVER');
  await successor!.cluster('SAVECONFIG');
  await Promise.all(cluster.nodes.map((node) => node.stop()));
  const moved = await Promise.all(
    cluster.nodes.map(({ folder }) => startRedisNode({ folder, cluster: { nodeTimeoutMs: 3000 } })),
  );
  for (const node of moved) lifetime.add(() => node.stop());
  const bench = await benchOn(...moved);
  const state = await bench.run('redis.meet-nodes', { servers: moved.map(addressOf).join() });
  assertDone(state);
  const owner = clientOf(moved[3]!);
  assert.equal(await owner.get('{b}:order'), null);
  assertDone(await bench.run('backup.restore', { set: state.outputs['rescued']!, what: 'redis' }));
  assert.equal(await owner.get('{b}:order'), 'only here');
});
