// A Redis under Sentinel, on real servers with two passwords: the connection follows the Sentinels, and a failover loses nothing.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { sentinelAgreedPrimary, sentinelMasterReports, sentinelPreferredReplicas } from '../../../shared/sentinel.ts';
import type { SentinelSetupHandle } from '../../../main/lab/servers/redis-sentinel.ts';
import type { RedisReading } from '../../../main/servers/redis/redis-access.ts';
import { readRedisHarmSample } from '../../../main/runbooks/engine/harm/redis-sample.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { takeWay } from '../../fixtures/take-way.ts';
import { killAfterIntent } from '../killed-run.ts';
import { assertEveryStepDone, readingOf, startBench } from '../../fixtures/bench/start-bench.ts';
import { restartByHand } from './rolling-restart.ts';

const [redisPassword, sentinelPassword] = ['of-the-servers', 'of-the-Sentinels'];
const servers = await testServers();
const setup = await servers.redisSentinel({ password: redisPassword, sentinelPassword });
const bench = await startBench({
  dataFolder: await servers.newFolder('data'),
  lifetime: servers.lifetime,
  redisSeeds: [setup.seeds[0]!], // the others are found
  redisPassword,
  sentinel: { master: setup.name, sentinelPassword },
});
const redis = bench.context.redis!;

/** The same servers, for a console that is killed and the one after it. */
const target = { redisSeeds: setup.seeds, redisPassword, sentinel: { master: setup.name, sentinelPassword } };

const primaryOf = ({ nodes, summary }: RedisReading) => nodes[summary.askedNode]!;
const nodeAt = (port: number) => setup.nodes.find((node) => node.port === port)!;

/** Writes as an application does that asks the Sentinels, and remembers what was acknowledged. */
function writer({ seeds }: Pick<SentinelSetupHandle, 'seeds'> = setup) {
  const client = new Redis({
    sentinels: seeds.map((seed) => ({ host: '127.0.0.1', port: Number(seed.split(':')[1]) })),
    name: setup.name,
    password: redisPassword,
    sentinelPassword,
    maxRetriesPerRequest: null,
    sentinelRetryStrategy: () => 20,
  });
  client.on('error', () => undefined); // it connects again
  const prefix = `ledger:${Math.random()}`;
  const acknowledged: string[] = [];
  let isOver = false;
  servers.lifetime.add(() => {
    isOver = true;
    client.disconnect();
  });
  const writing = (async () => {
    for (let count = 0; !isOver; count += 1) {
      const key = `${prefix}:${count}`;
      const isAcknowledged = await client.set(key, 1).then(
        () => true,
        () => false,
      );
      if (isAcknowledged) acknowledged.push(key);
      await delay(2);
    }
  })();
  return {
    acknowledged,
    /** How many acknowledged writes the present primary does not have. */
    async lost(): Promise<number> {
      isOver = true;
      await writing;
      const there = await client.mget(acknowledged);
      client.disconnect();
      return there.filter((value) => value === null).length;
    },
  };
}

test('the other Sentinels, the primary and its replicas are discovered from one Sentinel', async () => {
  const reading = await redis.read();
  const { sentinel, state } = reading.summary;
  assert.equal(state, 'ok');
  assert.equal(primaryOf(reading).port, setup.nodes[0]!.port);
  const rowOf = (port: number) => Object.values(reading.nodes).find((node) => node.port === port);
  for (const { port } of setup.nodes.slice(1)) assert.equal(rowOf(port)?.replicationLink, 'up');
  assert.equal(Object.keys(reading.nodes).length, 3);
  assert.deepEqual(
    sentinel!.sentinels.map(({ port }) => port).toSorted(),
    setup.sentinels.map(({ port }) => port).toSorted(),
  );
  assert.ok(
    sentinelMasterReports(sentinel!).every(
      ({ hasQuorum, quorum, peers }) => hasQuorum && quorum === 2 && peers.length === 2,
    ),
  );
  // Each Sentinel reads the replicas' offsets at another time, so they may prefer different ones.
  assert.ok([1, 2].includes(sentinelPreferredReplicas(sentinel!).length));
});

test('the runbook fails over under writes, and none that was acknowledged is lost', async () => {
  const before = primaryOf(await redis.read());
  const ledger = writer();
  await waitFor(() => ledger.acknowledged.length > 20);
  const state = await bench.run('redis.sentinel-failover');
  assertEveryStepDone(state);
  const figures = Object.entries(state.measures).map(([name, { value }]) => `${name} ${value}`);
  console.log(`failover: ${figures.join(', ')}; whole run ${state.run.endedMs! - state.run.startedMs} ms`);
  const count = ledger.acknowledged.length;
  await waitFor(() => ledger.acknowledged.length > count + 20, { what: 'clients write to the new primary' });
  assert.equal(await ledger.lost(), 0);
  assert.equal(state.measures['lost']!.value, 0);
  const after = await redis.read();
  assert.notEqual(primaryOf(after).id, before.id);
  assert.equal(after.nodes[before.id]!.primary, primaryOf(after).id);
});

test('a failover is done only when the next one is not blocked', async () => {
  // It turns one replica a second to the new primary, and has no peers whose agreement would take longer than that.
  const own = await servers.redisSentinel({ sentinels: 1, replicas: 4 });
  const lifetime = servers.lifetime;
  const dataFolder = await servers.newFolder('data');
  const alone = await startBench({ dataFolder, lifetime, redisSeeds: own.seeds, sentinel: { master: own.name } });
  await waitFor(async () => !(await alone.plan('redis.sentinel-failover')).blocked);
  assertEveryStepDone(await alone.run('redis.sentinel-failover'));
  const next = await alone.plan('redis.sentinel-failover');
  for (const check of ['rest', 'successor']) assert.deepEqual(readingOf(next, check), { ok: true, key: `${check}.ok` });
  await own.stop();
});

test('a Sentinel that is killed is named, and the others still lead to the primary', async () => {
  const [, gone] = setup.sentinels;
  await gone!.kill();
  const view = await waitFor(async () => {
    const { sentinel } = (await redis.read()).summary;
    return sentinel!.sentinels.find(({ port, presence }) => port === gone!.port && presence === 'down') ?? false;
  });
  assert.equal(view.opinion, null, 'what it once thought says nothing of now');
  assert.equal((await redis.read()).summary.state, 'ok');
  await gone!.restart();
  await waitFor(async () => sentinelMasterReports((await redis.read()).summary.sentinel!).length === 3);
});

test('when the primary is killed the connection follows the Sentinels to the next one', async () => {
  const before = primaryOf(await redis.read());
  await nodeAt(before.port).kill();
  const after = await waitFor(async () => {
    const reading = await redis.read();
    return reading.summary.state === 'ok' && primaryOf(reading).id !== before.id && reading;
  });
  assert.equal(sentinelAgreedPrimary(after.summary.sentinel!), primaryOf(after).id);
  assert.equal(after.nodes[before.id]!.presence, 'down');
  await nodeAt(before.port).restart();
  await waitFor(async () => {
    const node = (await redis.read()).nodes[before.id];
    return node?.role === 'replica' && node.replicationLink === 'up';
  });
});

test('an option is set on all Sentinels, and on none where one is down', async () => {
  const values = async () => sentinelMasterReports(await redis.sentinels()).map(({ downAfterMs }) => downAfterMs);
  assertEveryStepDone(await bench.run('redis.sentinel-set', { option: 'down-after-milliseconds', value: '4000' }));
  assert.deepEqual(await values(), [4000, 4000, 4000]);
  await setup.sentinels[2]!.kill();
  const isBlocked = async () =>
    (await bench.plan('redis.sentinel-set', { option: 'down-after-milliseconds', value: '5000' })).blocked;
  await waitFor(isBlocked, { what: 'the plan names the one that is down' });
  await setup.sentinels[2]!.restart();
  await waitFor(async () => !(await isBlocked()));
});

test('the next console completes each killed run, and no acknowledged write is lost', async () => {
  const other = await servers.redisNode({ password: redisPassword });
  const ledger = writer();
  await waitFor(() => ledger.acknowledged.length > 20);
  for (const [runbookId, parameters] of [
    ['redis.sentinel-failover', {}],
    ['redis.sentinel-set', { option: 'down-after-milliseconds', value: '4500' }],
    ['redis.sentinel-monitor', { address: `127.0.0.1:${other.port}`, master: 'second' }],
    ['redis.sentinel-monitor', { action: 'stop', master: 'second' }],
  ] as const) {
    const { next, runId } = await killAfterIntent(servers, { target, runbookId, parameters });
    await takeWay(next.engine, runId, 'resume');
    assertEveryStepDone(await next.engine.settled(runId));
  }
  const opinions = sentinelMasterReports(await redis.sentinels());
  assert.deepEqual(
    opinions.map(({ downAfterMs }) => downAfterMs),
    [4500, 4500, 4500],
  );
  const count = ledger.acknowledged.length;
  await waitFor(() => ledger.acknowledged.length > count + 20, { what: 'clients write again' });
  assert.equal(await ledger.lost(), 0);
});

test('Sentinels start and stop monitoring another primary', async () => {
  const other = await servers.redisNode({ password: redisPassword });
  const address = `127.0.0.1:${other.port}`;
  assertEveryStepDone(await bench.run('redis.sentinel-monitor', { address, master: 'other' }));
  const asked = setup.sentinels[0]!.connect();
  assert.deepEqual(await asked.call('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'other'), ['127.0.0.1', String(other.port)]);
  assertEveryStepDone(await bench.run('redis.sentinel-monitor', { action: 'stop', master: 'other' }));
  assert.equal(await asked.call('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'other'), null);
  asked.disconnect();
});

test('a rolling restart with a new setting: the Sentinels replace the primary before it is its turn, and no write is lost', async () => {
  const primary = primaryOf(await redis.read());
  const ledger = writer();
  await waitFor(() => ledger.acknowledged.length > 20);
  const restarted = await restartByHand(bench, setup.nodes, 'tcp-backlog 300');
  assert.equal(new Set(restarted).size, 3);
  assert.equal(restarted.at(-1), primary.port);
  assert.equal(await ledger.lost(), 0);
});

test('Sentinels forget a replica that is gone for good, although the console is killed meanwhile', async () => {
  const reading = await redis.read();
  const gone = Object.values(reading.nodes).find(({ role }) => role === 'replica')!;
  await nodeAt(gone.port).kill();
  await waitFor(async () =>
    sentinelMasterReports(await redis.sentinels()).every(({ candidates }) =>
      candidates.some(({ obstacle }) => obstacle === 'down'),
    ),
  );
  const { next, runId } = await killAfterIntent(servers, {
    target,
    runbookId: 'redis.sentinel-reset',
    parameters: { silent: 'stopped' },
  });
  await takeWay(next.engine, runId, 'resume');
  assertEveryStepDone(await next.engine.settled(runId));
  const known = sentinelMasterReports(await redis.sentinels()).map(({ candidates }) => candidates.length);
  assert.deepEqual(known, [1, 1, 1]);
  await waitFor(async () => Object.keys((await redis.read()).nodes).length === 2, {
    what: 'the board forgets it, too',
  });
});

for (const [version, how] of [
  ['valkey-9.1', / SENTINEL FAILOVER lab COORDINATED$/],
  ['redis-6.2', / CLIENT PAUSE 30000 WRITE$/],
] as const) {
  test(`${version} fails over with the command for its version, and loses no acknowledged write`, async () => {
    const passwords = { password: redisPassword, sentinelPassword };
    const theirs = await servers.redisSentinel({ version, ...passwords });
    const own = await startBench({
      dataFolder: await servers.newFolder('data'),
      lifetime: servers.lifetime,
      redisSeeds: theirs.seeds,
      redisPassword,
      sentinel: { master: theirs.name, sentinelPassword },
    });
    const ledger = writer(theirs);
    await waitFor(() => ledger.acknowledged.length > 20);
    const { steps } = await own.plan('redis.sentinel-failover');
    assert.match(steps.find(({ id }) => id === 'failover')!.commands[0]!.command, how);
    const state = await own.run('redis.sentinel-failover');
    assertEveryStepDone(state);
    assert.equal(await ledger.lost(), 0);
    console.log(`${version}: no write acknowledged for ${state.measures['writeGap']!.value} ms`);
    await theirs.stop();
  });
}

test('the harm check counts each key once while two servers are primaries', async () => {
  const own = await servers.redisSentinel({ downAfterMs: 60_000 });
  const { context } = await startBench({
    dataFolder: await servers.newFolder('data'),
    lifetime: servers.lifetime,
    redisSeeds: own.seeds,
    sentinel: { master: own.name },
  });
  const [primary, replica] = own.nodes.slice(0, 2).map((node) => node.connect());
  servers.lifetime.add(() => [primary, replica].forEach((client) => client.disconnect()));
  await primary.mset('a', 1, 'b', 2);
  await waitFor(async () => (await replica.dbsize()) === 2);
  const { stock } = await waitFor(async () => {
    await replica.replicaof('NO', 'ONE');
    const sample = await readRedisHarmSample(context, context.redis);
    return sample.stock !== null && sample.servers.filter(({ isPrimary }) => isPrimary).length === 2 && sample;
  });
  assert.equal(stock.get('0').count, 2);
});
