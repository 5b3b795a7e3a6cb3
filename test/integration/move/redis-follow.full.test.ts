// What a follower of Redis has to come through, between the oldest and the newest servers. After each fault the target must hold what the source holds.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { moveDesk, redisOf, takesWrite } from '../../fixtures/data/move.ts';
import { STEADY_CLUSTER, testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { openRedisClient, slotOf } from '../../fixtures/workload/redis-client.ts';
import { startRedisWorkload } from '../../fixtures/workload/redis.ts';

const servers = await testServers();
const portsOf = (nodes) => nodes.map(({ port }) => port);

async function ask(node, ...words) {
  const client = node.connect();
  return client.call(...words).finally(() => client.disconnect());
}

function clientOf(target) {
  const client = openRedisClient(target);
  servers.lifetime.add(async () => client.close());
  return async (name, key, ...words) => (await client.send(key, [[name, key, ...words]]))[0];
}

/** The clients stand still meanwhile. */
async function untilCopied(workload, target): Promise<void> {
  await workload.served();
  await workload.hold();
  await waitFor(
    async () => assert.deepEqual((await workload.judge(() => workload.readFrom(target))).faults, []) ?? true,
  );
  workload.release();
}

test('Sentinel of Redis 6.2 moves to a cluster of 8.8 through failovers, a slot move and a gap, and comes back', async (t) => {
  const users = [{ name: 'shop', password: 'shop-secret', rules: '~* &* +@all -@dangerous' }];
  const [sentinel, cluster] = await Promise.all([
    servers.redisSentinel({ version: 'redis-6.2', replicas: 1 }),
    servers.redisCluster({ version: 'redis-8.8', ...STEADY_CLUSTER }),
  ]);
  for (const node of sentinel.nodes)
    await ask(node, 'ACL', 'SETUSER', 'shop', 'on', '>shop-secret', ...users[0].rules.split(' '));
  const [old, latest] = [
    { ports: portsOf(sentinel.sentinels), sentinelName: sentinel.name },
    { ports: portsOf(cluster.nodes) },
  ];
  const desk = await moveDesk(servers, {
    old: { redis: { seeds: [...sentinel.seeds], sentinel: { master: sentinel.name } } },
    new: { redis: redisOf(cluster.nodes) },
  });
  const workload = await startRedisWorkload(old, servers.lifetime, {
    scattered: 500,
    standby: latest,
    waitsForReplica: false,
  });
  const [onOld, onNew] = [clientOf(old), clientOf(latest)];
  await desk.move(0, 'start', 'from=old');
  let follower = desk.follow();
  await desk.untilReady();

  await t.test('the users arrive with their passwords, and may not write yet', async () => {
    const asShop = clientOf({ ...latest, options: { username: 'shop', password: 'shop-secret' } });
    assert.deepEqual([await asShop('GET', 'none'), await takesWrite(asShop('DEL', 'none'))], [null, false]);
  });

  await t.test('a link that is cut', async () => {
    for (const node of [...sentinel.nodes, ...cluster.nodes])
      await ask(node, 'CLIENT', 'KILL', 'USER', 'marsad-move').catch(() => 0);
    for (const node of sentinel.nodes) await ask(node, 'CLIENT', 'KILL', 'TYPE', 'replica');
    await untilCopied(workload, latest);
  });

  await t.test('a gap in the log, in which keys are deleted', async () => {
    await onOld('SET', 'goes', 'soon');
    await waitFor(async () => (await onNew('GET', 'goes')) === 'soon');
    await follower.kill();
    await onOld('DEL', 'goes');
    for (const node of sentinel.nodes) await ask(node, 'CONFIG', 'SET', 'repl-backlog-size', 16_384);
    await onOld('SET', 'large', 'x'.repeat(100_000));
    await untilCopied(workload, old);
    for (const node of sentinel.nodes) await ask(node, 'CONFIG', 'SET', 'repl-backlog-size', '64mb');
    follower = desk.follow();
    await waitFor(async () => (await onNew('EXISTS', 'goes')) === 0 && (await onNew('STRLEN', 'large')) === 100_000);
    await untilCopied(workload, latest);
  });

  await t.test('a failover of the source', async () => {
    // A failover by hand loses the writes of some seconds on the source itself.
    await workload.hold();
    await waitFor(() => ask(sentinel.sentinels[0], 'SENTINEL', 'FAILOVER', sentinel.name));
    await waitFor(async () => /role:slave[^]*link_status:up/.test(await ask(sentinel.nodes[0], 'INFO', 'replication')));
    workload.release();
    await untilCopied(workload, latest);
  });

  await t.test('a failover of the target that loses copies', async () => {
    const [primary, replica] = [cluster.nodes[0], cluster.nodes[3]];
    await ask(replica, 'CONFIG', 'SET', 'masterauth', 'wrong');
    await ask(replica, 'CLIENT', 'KILL', 'TYPE', 'master');
    await untilCopied(workload, latest);
    await workload.hold();
    await ask(replica, 'CLUSTER', 'FAILOVER', 'TAKEOVER');
    await ask(replica, 'CONFIG', 'SET', 'masterauth', '');
    await waitFor(async () => /role:slave[^]*link_status:up/.test(await ask(primary, 'INFO', 'replication')));
    await waitFor(
      async () => assert.deepEqual((await workload.judge(() => workload.readFrom(latest))).faults, []) ?? true,
    );
    workload.release();
  });

  await t.test('writes that cross slots block the switch until the operator accepts them', async () => {
    await onOld('MSET', 'one', 1, 'two', 2);
    assert.equal((await desk.until(({ next }) => next === 'repair')).systems[0].crossSlot.example, 'MSET "one" "two"');
    await desk.move(3, 'switch');
    await desk.move(0, 'switch', 'crossSlot=accept');
    await untilCopied(workload, old);
  });

  await t.test('a slot moves on the source of the way back', async () => {
    const [from, to] = [cluster.nodes[2], cluster.nodes[1]];
    const slot = slotOf(workload.operations.find(({ name }) => slotOf(name) > 12_000).name);
    const [fromId, toId] = await Promise.all([from, to].map((node) => ask(node, 'CLUSTER', 'MYID')));
    await ask(to, 'CLUSTER', 'SETSLOT', slot, 'IMPORTING', fromId);
    await ask(from, 'CLUSTER', 'SETSLOT', slot, 'MIGRATING', toId);
    for (let keys; (keys = await ask(from, 'CLUSTER', 'GETKEYSINSLOT', slot, 5)).length > 0;)
      await ask(from, 'MIGRATE', '127.0.0.1', to.port, '', 0, 5000, 'KEYS', ...keys);
    for (const node of [to, from]) await ask(node, 'CLUSTER', 'SETSLOT', slot, 'NODE', toId);
    await untilCopied(workload, old);
  });

  await t.test('a value that the old server cannot hold blocks the way back until it is changed', async () => {
    await onNew('HSETEX', 'newer', 'EX', 3600, 'FIELDS', 1, 'field', 'value');
    assert.match((await desk.until(({ next }) => next === 'repair')).systems[0].obstacles[0], /newer/);
    await desk.move(3, 'back');
    await onNew('HPERSIST', 'newer', 'FIELDS', 1, 'field');
    await desk.untilReady();
    assert.equal(await onOld('HGET', 'newer', 'field'), 'value');
    await desk.move(0, 'back');
    await workload.served();
    await workload.settle();
    await follower.kill();
  });
});

test('busy large keys are replayed, and stay right through a kill; databases, functions and a flush arrive too', async (t) => {
  const nodes = await Promise.all([servers.redisNode(), servers.redisNode({ version: 'valkey-9.1' })]);
  const [source, target] = nodes.map((node) => node.connect());
  servers.lifetime.add(() => [source, target].forEach((client) => client.disconnect()));
  const range = (count) => Array.from({ length: count }, (_, index) => `element ${index}`);
  await source.rpush('queue', range(60_000));
  await source.zadd('scores', ...range(20_000).flatMap((name, index) => [index, name]));
  const desk = await moveDesk(servers, { old: { redis: redisOf([nodes[0]]) }, new: { redis: redisOf([nodes[1]]) } });
  await desk.move(0, 'start', 'from=old');
  let follower = desk.follow();
  let [turn, isWorking] = [0, true];
  const work = () =>
    source
      .pipeline()
      .lpush('queue', `job ${(turn += 1)}`)
      .rpoplpush('queue', 'active')
      .ltrim('active', 0, 5)
      .zincrby('scores', 1, `element ${turn % 50}`)
      .pexpire('scores', 3_600_000)
      .exec();
  const keepWorking = async () => {
    while (isWorking) await work().then(() => new Promise((resolve) => setTimeout(resolve, 2)));
  };
  const contentOf = (client) =>
    Promise.all([
      client.lrange('queue', 0, -1),
      client.lrange('active', 0, -1),
      client.zrange('scores', 0, -1, 'WITHSCORES'),
    ]);
  const untilEqual = (read = contentOf) =>
    waitFor(async () => assert.deepEqual(await read(target), await read(source)) ?? true, { intervalMs: 300 });
  const replayed = async () => Number(/cmdstat_zincrby:calls=(\d+)/.exec(await target.info('commandstats'))?.[1] ?? 0);

  await t.test('a kill doubles nothing', async () => {
    const working = keepWorking();
    await waitFor(async () => (await replayed()) > 200);
    await follower.kill();
    const before = await replayed();
    follower = desk.follow();
    await waitFor(async () => (await replayed()) > before + 200);
    isWorking = false;
    await working;
    await untilEqual();
    await source.rpoplpush('active', 'queue');
    await untilEqual();
  });

  await t.test('other databases, functions, a swap and a flush', async () => {
    const library = (value) =>
      `#!lua name=shop\nredis.register_function{function_name='answer', callback=function() return ${value} end, flags={'no-writes'}}`;
    const all = async (client) => [
      (await client.info('keyspace')).match(/db\d+:keys=\d+/g),
      await client.call('FCALL_RO', 'answer', 0),
    ];
    await source.multi().select(3).set('elsewhere', 1).select(0).call('FUNCTION', 'LOAD', library(1)).exec();
    await untilEqual(all);
    await source.multi().call('FUNCTION', 'LOAD', 'REPLACE', library(2)).swapdb(3, 5).exec();
    await untilEqual(all);
    await source.multi().select(5).flushdb().select(0).exec();
    await untilEqual(all);
  });

  await t.test('a worker that waits on the old server takes no job of the new one', async () => {
    const worker = nodes[0].connect();
    servers.lifetime.add(() => worker.disconnect());
    const waiting = worker.blpop('mails', 0).catch(() => 'closed');
    await desk.move(0, 'switch');
    await target.rpush('mails', 'first');
    assert.equal(await waiting, 'closed');
    await waitFor(async () => (await ask(nodes[0], 'LLEN', 'mails')) === 1);
  });
});
