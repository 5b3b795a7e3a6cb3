// A rehearsal on real servers: a lab shaped like the target is started, the runbook runs there, the plans are compared, and
// nothing is left, neither of the lab nor on the target.

import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { waitForStreamState } from '../../../main/kit/within-time.ts';
import { formatAddress } from '../../../shared/address.ts';
import type { RehearsalState } from '../../../shared/model/runs/rehearsal.ts';
import { translateEngineText } from '../../../shared/texts/say-server.ts';
import { startConsole, type TestConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const LIMIT_MS = 180_000;
const emptyNode = () => servers.redisNode({ cluster: { nodeTimeoutMs: 2000 } });
/** No stall brings an election, which would be taken for the rehearsal's doing. */
const steadySet = () => servers.mongoSet({ settings: { electionTimeoutMillis: 60_000 } });

function rehearsalEnd({ app }: TestConsole, rehearsalId: string): Promise<RehearsalState> {
  return new Promise((resolve, reject) => {
    const stop = app.watch(
      'rehearsal.watch',
      { rehearsalId },
      {
        onState: (state) => {
          if (state.rehearsal.status === 'running') return;
          stop();
          resolve(state);
        },
        onEnd: (error) => reject(error ?? new Error('the stream of the rehearsal ended')),
      },
    );
  });
}

/** What a person reads when it went otherwise than expected. */
function story({ rehearsal, phases, notes, differences, steps }: RehearsalState): string {
  const said = notes.map((note) => translateEngineText(note));
  return JSON.stringify({ rehearsal, phases, said, differences, steps }, null, 1);
}

function assertRehearsed(state: RehearsalState): void {
  assert.equal(state.rehearsal.status, 'done', story(state));
  assert.equal(state.rehearsal.result, 'done', story(state));
  assert.deepEqual(Object.values(state.differences), [], story(state));
  for (const phase of Object.values(state.phases)) assert.equal(phase.status, 'done', story(state));
}

/** Once nothing blocks it on the target. */
async function rehearsed(console: TestConsole, runbookId: string, parameters: Readonly<Record<string, string>>) {
  const { app, profileId } = console;
  const order = { profileId, runbookId, parameters };
  const plan = await waitFor(async () => {
    const made = await app.call('runbooks.plan', order);
    return !made.blocked && made;
  });
  assertRehearsed(await rehearsalEnd(console, (await app.call('rehearsals.start', order)).rehearsalId));
  const after = await app.call('runbooks.plan', order);
  assert.deepEqual([after.blocked, after.hash], [false, plan.hash], 'the real servers are as they were');
}

async function assertNothingLeft({ host }: TestConsole): Promise<void> {
  const left = await readdir(join(host.paths.cache, 'rehearsals'));
  assert.deepEqual(left, [], 'the lab and its folder are gone');
}

test('redis.failover is rehearsed on three shards, and the target is left alone', { timeout: LIMIT_MS }, async () => {
  const cluster = await servers.redisCluster();
  const console = await startConsole({
    lifetime: servers.lifetime.child('redis'),
    folder: await servers.newFolder('redis-console'),
    redisSeeds: cluster.seeds,
  });
  const { app, profileId } = console;
  const replica = [...cluster.byId.keys()].at(-1)!;
  const plan = await waitFor(async () => {
    const made = await app.call('runbooks.plan', { profileId, runbookId: 'redis.failover', parameters: { replica } });
    return !made.blocked && made;
  });
  const order = { profileId, runbookId: 'redis.failover', parameters: { replica } };
  const { rehearsalId } = await app.call('rehearsals.start', order);
  await assert.rejects(app.call('rehearsals.start', order), { code: 'conflict' });
  const state = await rehearsalEnd(console, rehearsalId);
  assertRehearsed(state);
  assert.ok(translateEngineText(state.notes[0]!).includes('3 shards, 6 nodes'), story(state));
  assert.ok(Object.keys(state.measures).length > 0, 'times were measured');
  await assertNothingLeft(console);
  const after = await app.call('runbooks.plan', order);
  assert.equal(after.hash, plan.hash, 'the target is as it was');
});

test(
  'redis.add-node is rehearsed with a new server of the lab: the real one joins nobody',
  { timeout: LIMIT_MS },
  async () => {
    const [cluster, empty] = await Promise.all([servers.redisCluster(), servers.redisNode({ cluster: {} })]);
    const console = await startConsole({
      lifetime: servers.lifetime.child('joining'),
      folder: await servers.newFolder('joining-console'),
      redisSeeds: cluster.seeds,
    });
    const { app, profileId } = console;
    const parameters = { server: `${empty.host}:${empty.port}`, role: 'primary' };
    const order = { profileId, runbookId: 'redis.add-node', parameters };
    await waitFor(async () => !(await app.call('runbooks.plan', order)).blocked);
    const { rehearsalId } = await app.call('rehearsals.start', order);
    assertRehearsed(await rehearsalEnd(console, rehearsalId));
    const client = empty.connect();
    assert.match(String(await client.call('CLUSTER', 'INFO')), /cluster_known_nodes:1\r/);
    client.disconnect();
    await assertNothingLeft(console);
  },
);

test('a new cluster and a new set are rehearsed on empty servers of the lab', { timeout: 2 * LIMIT_MS }, async () => {
  const [member, ...nodes] = await Promise.all([
    servers.mongod({ replicaSet: 'fresh' }),
    ...Array.from({ length: 3 }, emptyNode),
  ]);
  const console = await startConsole({
    lifetime: servers.lifetime.child('founding'),
    folder: await servers.newFolder('founding-console'),
    redisSeeds: [formatAddress(nodes[0]!)],
    mongo: { seeds: [formatAddress(member)], name: 'fresh' },
  });
  await rehearsed(console, 'redis.create-cluster', { servers: nodes.map(formatAddress).join(','), replicas: '0' });
  await rehearsed(console, 'mongo.initiate', { name: 'fresh', servers: formatAddress(member) });
  await assertNothingLeft(console);
  const newcomer = await servers.mongod({ replicaSet: 'fresh' });
  const client = await member.connect();
  await client
    .db('admin')
    .command({ replSetInitiate: { _id: 'fresh', members: [{ _id: 0, host: formatAddress(member) }] } });
  await client.close();
  const { app, profileId } = console;
  const until = { late: 'late.servers', timeoutMs: LIMIT_MS, signal: new AbortController().signal };
  await waitForStreamState(
    app,
    'fleet.watch',
    { profileId },
    { ...until, holds: ({ mongo }) => Boolean(mongo?.primary) },
  );
  await rehearsed(console, 'mongo.add-member', { address: formatAddress(newcomer) });
});

test(
  'a repair, a restart, and runs about a primary without slots are rehearsed on one cluster',
  { timeout: 4 * LIMIT_MS },
  async () => {
    const [cluster, empty] = await Promise.all([servers.redisCluster({ replicas: [1, 0, 0] }), emptyNode()]);
    const console = await startConsole({
      lifetime: servers.lifetime.child('work'),
      folder: await servers.newFolder('work-console'),
      redisSeeds: cluster.seeds,
    });
    const { app, profileId } = console;
    const first = cluster.nodes[0]!.connect();
    await first.call('CLUSTER', 'MEET', empty.host, String(empty.port), String(empty.busPort));
    const [from, to] = [...cluster.byId.keys()];
    await first.call('CLUSTER', 'SETSLOT', '7', 'MIGRATING', to!);
    const rehearse = async (runbookId: string, parameters: Readonly<Record<string, string>>) => {
      const order = { profileId, runbookId, parameters };
      await waitFor(() => app.call('runbooks.plan', order).catch(() => false));
      const { rehearsalId } = await app.call('rehearsals.start', order);
      const state = await rehearsalEnd(console, rehearsalId);
      assert.deepEqual([state.rehearsal.status, state.rehearsal.result], ['done', 'done'], story(state));
      return state;
    };
    for (const node of [...cluster.nodes, empty]) {
      const client = node.connect();
      // A node in a handshake has no role yet.
      await waitFor(async () => String(await client.cluster('NODES')).match(/\b(master|slave)\b/g)?.length === 5);
      client.disconnect();
    }
    await rehearse('redis.repair-slots', {});
    await first.call('CLUSTER', 'SETSLOT', '7', 'STABLE');
    first.disconnect();
    const address = `${empty.host}:${empty.port}`;
    const balanced = await rehearse('redis.rebalance', { by: 'slots', weights: `${from}=2,${address}=1` });
    assert.equal(balanced.labPlan?.changes.length, 4, 'the newcomer gets its share');
    const removed = await rehearse('redis.remove-node', { node: address });
    assert.deepEqual(Object.values(removed.differences), [], story(removed));
    const restarted = await rehearse('redis.restart-nodes', { nodes: [...cluster.byId.keys()].at(-1)! });
    assert.equal(restarted.steps['back-1']?.status, 'done', story(restarted));
    await assertNothingLeft(console);
  },
);

test('mongo.failover is rehearsed on a set of three', { timeout: LIMIT_MS }, async () => {
  const set = await steadySet();
  const console = await startConsole({
    lifetime: servers.lifetime.child('mongo'),
    folder: await servers.newFolder('mongo-console'),
    mongo: { seeds: set.seeds, name: set.name },
  });
  const { app, profileId } = console;
  const primary = (await set.primary()).port;
  await waitFor(
    async () => !(await app.call('runbooks.plan', { profileId, runbookId: 'mongo.failover', parameters: {} })).blocked,
    { what: 'the set is quiet' },
  );
  const order = { profileId, runbookId: 'mongo.failover', parameters: {} };
  const { rehearsalId } = await app.call('rehearsals.start', order);
  const state = await rehearsalEnd(console, rehearsalId);
  assertRehearsed(state);
  const wellKnown = /:(2701[789]|700[0-5])\b/;
  assert.doesNotMatch(JSON.stringify(state.labPlan), wellKnown, 'the demo’s ports are left to it');
  await assertNothingLeft(console);
  assert.equal((await set.primary()).port, primary, 'the target elected nobody');
});

test(
  'a rehearsal that is cancelled, and one that cannot be planned, leave nothing',
  { timeout: LIMIT_MS },
  async () => {
    const set = await steadySet();
    const console = await startConsole({
      lifetime: servers.lifetime.child('cancelled'),
      folder: await servers.newFolder('cancelled-console'),
      mongo: { seeds: set.seeds, name: set.name },
    });
    const { app, profileId } = console;
    const order = { profileId, runbookId: 'mongo.failover', parameters: {} };
    const { rehearsalId } = await app.call('rehearsals.start', order);
    await app.call('rehearsals.cancel', { rehearsalId });
    const state = await rehearsalEnd(console, rehearsalId);
    assert.equal(state.rehearsal.status, 'cancelled', story(state));
    await assertNothingLeft(console);
    await assert.rejects(
      app.call('rehearsals.start', { ...order, parameters: { primary: 'nobody' } }),
      { code: 'bad_request' },
      'what cannot be planned is refused before anything starts',
    );
  },
);

test('a failover and a second primary are rehearsed with Sentinels of the lab', { timeout: 2 * LIMIT_MS }, async () => {
  const setup = await servers.redisSentinel();
  const console = await startConsole({
    lifetime: servers.lifetime.child('sentinel'),
    folder: await servers.newFolder('sentinel-console'),
    profile: { redis: { seeds: [setup.seeds[0]!], sentinel: { master: setup.name } } },
  });
  const { app, profileId } = console;
  const address = formatAddress(await servers.redisNode());
  await rehearsed(console, 'redis.sentinel-monitor', { address, master: 'second' });
  const order = { profileId, runbookId: 'redis.sentinel-failover', parameters: {} };
  await waitFor(async () => !(await app.call('runbooks.plan', order)).blocked);
  const { rehearsalId } = await app.call('rehearsals.start', order);
  const state = await rehearsalEnd(console, rehearsalId);
  // Whom the Sentinels would take is theirs to say: the plans may differ in that.
  assert.equal(state.rehearsal.result, 'done', story(state));
  assert.ok(translateEngineText(state.notes[0]!).includes('3 nodes'), story(state));
  await assertNothingLeft(console);
});
