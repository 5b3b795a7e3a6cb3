// Watching the commands of a cluster and its channels, and what a server keeps for a watcher that stops reading.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster } from 'ioredis';
import type { RpcRequestOf } from '../../../shared/contract/index.ts';
import type { RedisWatchState } from '../../../shared/contract/redis/watch.ts';
import { startConsole, type RunbookConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';
import { onServer } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const { lifetime } = servers;
const open = async (redisSeeds: readonly string[], more = {}) =>
  startConsole({ lifetime, folder: await servers.newFolder(), redisSeeds, ...more });

/** Resolves once that many servers are being watched. */
async function watch(
  { app, profileId }: RunbookConsole,
  input: Omit<RpcRequestOf<'redis.watch'>, 'profileId'>,
  count = 1,
) {
  let state: RedisWatchState | undefined;
  let failure: unknown;
  const stop = app.watch(
    'redis.watch',
    { profileId, seconds: 60, ...input },
    { onState: (next) => (state = next), onEnd: (error) => (failure = error) },
  );
  const until = async (holds: (now: RedisWatchState) => boolean): Promise<RedisWatchState> => {
    await waitFor(() => failure ?? (state && holds(state)));
    if (failure) throw failure;
    return state!;
  };
  await until((now) => now.servers.filter(({ readBytes }) => readBytes > 0).length === count);
  return { until, stop };
}

const cluster = await servers.sharedCluster();
const console = await open(cluster.seeds);
function clientNamed(connectionName: string): Cluster {
  const client = new Cluster(
    cluster.nodes.map(({ host, port }) => ({ host, port })),
    { redisOptions: { connectionName } },
  );
  lifetime.add(() => client.disconnect());
  return client;
}

test('the commands of all primaries are filtered, and counted by application and key family', async () => {
  const [shop, billing] = [clientNamed('shop'), clientNamed('billing')];
  const { until, stop } = await watch(console, { of: 'commands', filter: '*:*' }, 3);
  for (let id = 0; id < 30; id += 1) await shop.hset(`cart:${id}`, 'tea', 1);
  for (let id = 0; id < 10; id += 1) await billing.eval("return redis.call('get', KEYS[1])", 1, `invoice:${id}`);
  await shop.get('plain');
  await shop.hset('user:1', 'name', 'Salma', 'password', 'hunter2');
  await shop.set('user:2', '{"api_key":"hunter2","url":"redis://a:hunter2@b"}');
  await shop.set('reset:token:3', 'hunter2');
  const state = await until(({ matched, applications }) => matched === 53 && applications.length === 2);
  const counts = (totals: RedisWatchState['families']) => totals.map(({ name, count }) => `${name} ${count}`);
  assert.deepEqual(counts(state.applications), ['shop 33', 'billing 20']);
  assert.deepEqual(counts(state.families), ['cart:* 30', 'invoice:* 20', 'user:* 2', 'reset:token:* 1']);
  assert.ok(state.lines.some(({ text }) => text === 'HSET user:1 name Salma password ***'));
  assert.doesNotMatch(JSON.stringify(state), /hunter2/);
  stop();
  for (const node of shop.nodes('master'))
    await waitFor(async () => !/flags=\w*O/.test(String(await node.client('LIST'))));
});

test('a message is seen once, by a name, a pattern or a shard channel', async () => {
  const shop = clientNamed('shop');
  const [named, matching, sharded] = await Promise.all([
    watch(console, { of: 'channel', channel: 'orders:1' }),
    watch(console, { of: 'pattern', channel: '*' }, 3),
    watch(console, { of: 'shard', channel: 'orders:1' }),
  ]);
  await shop.publish('orders:1', `large\r\n${'x'.repeat(300_000)}`);
  await shop.publish('orders:2', '');
  await shop.call('SPUBLISH', 'orders:1', 'شاي');
  const linesOf = async ({ until, stop }: typeof named, count: number) =>
    (await until(({ seen }) => seen >= count).finally(stop)).lines
      .map(({ source, text, bytes }) => `${source} ${bytes} ${text.slice(0, 10)}`)
      .sort();
  assert.deepEqual(await linesOf(named, 1), ['orders:1 300007 large\\r\\nx']);
  assert.deepEqual(await linesOf(matching, 2), ['orders:1 300007 large\\r\\nx', 'orders:2 0 ']);
  assert.deepEqual(await linesOf(sharded, 1), ['orders:1 6 شاي']);
});

for (const version of ['redis-6.2', 'redis-8.8', 'valkey-9.1'] as const)
  test(`a watch ends by its time, by its size, and with its connection ${onServer(version)}`, async () => {
    const node = await servers.redisNode({ version });
    const client = node.connect();
    lifetime.add(() => client.disconnect());
    const own = await open([`127.0.0.1:${node.port}`]);
    const endOf = async ({ until }: Awaited<ReturnType<typeof watch>>) =>
      (await until(({ isOver }) => isOver)).servers[0]!;
    for (const kind of ['commands', 'channel'] as const) {
      const { end, endsOnServer } = await endOf(await watch(own, { of: kind, channel: 'news', seconds: 1 }));
      assert.deepEqual({ end, endsOnServer }, { end: 'time', endsOnServer: true });
      const flooded = await watch(own, { of: kind, channel: 'news' });
      for (let sent = 0; sent < 70; sent += 1) await client.publish('news', 'x'.repeat(1_000_000));
      assert.match((await endOf(flooded)).end!, /full|behind/);
    }
    const killed = await watch(own, { of: 'channel', channel: 'news' });
    await client.client('KILL', 'TYPE', 'pubsub');
    assert.equal((await endOf(killed)).end, 'closed');

    await client.call('ACL', 'SETUSER', 'default', '-wait');
    assert.equal((await endOf(await watch(own, { of: 'commands', seconds: 1 }))).endsOnServer, false);
    await client.call('ACL', 'SETUSER', 'default', '-monitor');
    await assert.rejects(watch(own, { of: 'commands' }), { code: 'denied' });
  });
