// Misses, evictions and expiries by family, as real servers tell them; and the setting for it, which must never stay.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Runbook, StepContext } from '../../../main/runbooks/engine/runbook.ts';
import { redisWatchMissesRunbook } from '../../../main/runbooks/redis/watch-misses/watch-misses.ts';
import { STEADY_CLUSTER, testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { assertEveryStepDone, clusterBench, startBench } from '../../fixtures/bench/start-bench.ts';

const servers = await testServers();
let stoppedAtMs: number | null = null;
const now = (): number => stoppedAtMs ?? Date.now();
/** The watch does not end while its clock is stopped. The rest of the run keeps the real time. */
const runbooks = (): Runbook[] => [
  {
    ...redisWatchMissesRunbook,
    steps: (data) =>
      redisWatchMissesRunbook
        .steps(data)
        .map((step) =>
          step.kind === 'act'
            ? { ...step, act: (context: StepContext) => step.act({ ...context, clock: { ...context.clock, now } }) }
            : step,
        ),
  },
];
const { client, bench } = await clusterBench(
  servers,
  {
    ...STEADY_CLUSTER,
    replicasPerPrimary: 0,
    settings: { 'notify-keyspace-events': 'Kx' },
  },
  { runbooks },
);

async function settings(): Promise<readonly string[]> {
  const replies = await Promise.all(
    client.nodes('master').map((node) => node.config('GET', 'notify-keyspace-events') as Promise<readonly string[]>),
  );
  return replies.map(([, value]) => [...value!].toSorted().join(''));
}

const isWatching = async (): Promise<boolean> => (await settings()).every((value) => value.includes('m'));

test('every lookup in vain is counted for its family, and the setting is put back', async () => {
  await client.set('there:1', 'x');
  stoppedAtMs = Date.now();
  const runId = await bench.start('redis.watch-misses', { for: '1 s' });
  await waitFor(isWatching);
  await Promise.all(Array.from({ length: 90 }, (_, index) => client.get(`session:${index}`)));
  await Promise.all(Array.from({ length: 10 }, (_, index) => client.hgetall(`cart:${index}`)));
  await Promise.all(Array.from({ length: 100 }, () => client.get('there:1')));
  await client.set('brief:1', 'x', 'PX', 1);
  // A lookup of that key would be one more miss.
  const stats = () => Promise.all(client.nodes('master').map((node) => node.info('stats')));
  await waitFor(async () => /^expired_keys:1/m.test((await stats()).join()));
  stoppedAtMs = null;
  const state = await bench.engine.settled(runId);
  assertEveryStepDone(state);
  const { key, values } = state.steps['watch']!.reading!;
  assert.equal(key, 'watch.done');
  assert.equal(values!['missed'], 100);
  assert.equal(values!['missedFamilies'], 'session:* 90 %, cart:* 10 %');
  assert.equal(values!['expiredFamilies'], 'brief:* 100 %');
  assert.equal(values!['rate'], 0.5);
  assert.deepEqual(await settings(), ['Kx', 'Kx', 'Kx']);
});

test('whoever stops it gets the old setting back', async () => {
  const runId = await bench.start('redis.watch-misses', { for: '5 min' });
  await waitFor(isWatching);
  await bench.engine.cancel(runId);
  const state = await bench.engine.settled(runId);
  assert.notEqual(state.run.status, 'done');
  assert.deepEqual(await settings(), ['Kx', 'Kx', 'Kx']);
  await assert.rejects(bench.plan('redis.watch-misses', { for: '1 h' }), { code: 'bad_request' });
});

async function anotherCluster() {
  const own = await servers.redisCluster({ ...STEADY_CLUSTER, replicasPerPrimary: 0 });
  const console = await startBench({
    dataFolder: await servers.newFolder('data'),
    lifetime: servers.lifetime,
    redisSeeds: own.seeds,
    runbooks,
  });
  return { nodes: own.nodes, console };
}

test('who may not listen is told so, and nothing is set', async () => {
  const { nodes, console } = await anotherCluster();
  const clients = nodes.map((node) => node.connect());
  servers.lifetime.add(() => clients.forEach((each) => each.disconnect()));
  await Promise.all(clients.map((each) => each.acl('SETUSER', 'default', 'resetchannels')));
  const { run } = await console.run('redis.watch-misses', { for: '1 s' });
  assert.deepEqual([run.status, run.error?.code], ['failed', 'denied']);
  for (const each of clients)
    assert.deepEqual(await each.config('GET', 'notify-keyspace-events'), ['notify-keyspace-events', '']);
});

test('a node that goes down meanwhile is named, and what was heard is told', async () => {
  const { nodes, console } = await anotherCluster();
  const [first, last] = [nodes[0]!.connect(), nodes.at(-1)!];
  servers.lifetime.add(() => first.disconnect());
  stoppedAtMs = Date.now();
  const runId = await console.start('redis.watch-misses', { for: '4 s' });
  await waitFor(() => console.engine.run(runId).get().state.steps['watch']!.reading !== null);
  await last.kill();
  stoppedAtMs = null;
  const state = await console.engine.settled(runId);
  assert.equal(state.run.status, 'incomplete', JSON.stringify(state.run.error));
  const named = Object.values(state.missing).map(({ key, values }) => [key, values!['node']]);
  assert.deepEqual(
    named,
    ['missing.deaf', 'missing.setting'].map((key) => [key, `127.0.0.1:${last.port}`]),
  );
  assert.deepEqual(await first.config('GET', 'notify-keyspace-events'), ['notify-keyspace-events', '']);
});
