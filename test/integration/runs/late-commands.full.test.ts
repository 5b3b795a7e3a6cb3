// A change that the link holds back, and delivers after Marsad has given it up.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { systemClock } from '../../../main/kit/system-clock.ts';
import { createMongoAccess } from '../../../main/servers/mongo/create-mongo-access.ts';
import { createRedisAccess } from '../../../main/servers/redis/create-redis-access.ts';
import { encodeRespCommand } from '../../../main/servers/redis/wire/resp.ts';
import { runRunbook, startConsole } from '../../fixtures/console.ts';
import { startRelay } from '../../fixtures/network/relay.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const { lifetime } = servers;
const setup = await servers.redisSentinel({ sentinels: 1, replicas: 1, downAfterMs: 60_000 });
const [primary, sentinel] = [setup.nodes[0]!.connect(), setup.sentinels[0]!.connect()];
lifetime.add(() => [primary, sentinel].forEach((client) => client.disconnect()));
const run = { lifetime, connectionName: 'run', permit() {}, async confirm() {} };

async function behindRelay({ port }: { readonly port: number }) {
  const relay = await startRelay(lifetime, port);
  const seed = `127.0.0.1:${relay.port}`;
  return { relay, target: { seeds: [seed], addressMap: { [`127.0.0.1:${port}`]: seed } } };
}

for (const way of ['command', 'pipe'])
  test(`a write of a Redis ${way} cannot happen after the run has read that it did not`, async () => {
    const { relay, target } = await behindRelay(setup.nodes[0]!);
    const redis = createRedisAccess({ target, lifetime, clock: systemClock }).forRun(run);
    const node = (await redis.read()).summary.askedNode;
    const [held, write] = [relay.holdBack(/INCR/), ['INCR', way]];
    await assert.rejects(
      way === 'pipe' ? (await redis.openPipe(node)).exchange(encodeRespCommand(write), 1) : redis.command(node, write),
    );
    assert.equal(await redis.command(node, ['GET', way]), null);
    await held.then((deliver) => deliver());
    assert.equal(await primary.get(way), null);
  });

test('a run, and the plan of the next one, read MongoDB only after an unanswered write has arrived', async () => {
  const set = await servers.mongoSet({ members: [{}] });
  const { relay, target } = await behindRelay(set.members[0]!);
  const mongo = createMongoAccess({ target: { ...target, replicaSet: set.name }, lifetime, clock: systemClock });
  await mongo.read();
  const shop = mongo.forRun(run).client().db('shop');
  const held = relay.holdBack(/delayed/);
  await assert.rejects(shop.command({ insert: 'orders', documents: [{ note: 'delayed' }] }));
  const counted = shop.collection('orders').countDocuments();
  const planned = mongo.forRun(run).forPlanning().client().db('shop').collection('orders').countDocuments();
  await Promise.race([counted, planned, delay(2000)]);
  await held.then((deliver) => deliver());
  assert.deepEqual([await counted, await planned], [1, 1]);
});

test('a Sentinel discards a delayed SENTINEL FAILOVER by itself, and the run sends another', async () => {
  const { relay, target } = await behindRelay(setup.sentinels[0]!);
  const profile = { redis: { ...target, sentinel: { master: setup.name } } };
  const desk = await startConsole({ lifetime, folder: await servers.newFolder(), profile });
  const held = relay.holdBack(/\nFAILOVER\r/);
  const ended = runRunbook(desk, 'redis.sentinel-failover');
  const deliver = await Promise.race([held, ended.then(() => assert.fail('no failover was sent'))]);
  relay.become('silent');
  // Marsad cannot reach the Sentinel, so only the Sentinel's own timer can have run CLIENT KILL.
  await waitFor(async () => /cmd=client\|kill/.test(String(await sentinel.client('LIST'))), { what: 'the deadline' });
  await deliver();
  const state = String(await sentinel.call('SENTINEL', 'MASTER', setup.name));
  assert.match(state, /flags,master,.*config-epoch,0,/);
  relay.become('whole');
  await ended;
  assert.match(String(await sentinel.call('SENTINEL', 'MASTER', setup.name)), /config-epoch,1,/);
});
