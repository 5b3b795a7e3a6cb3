// mongo.failover on a real replica set: with a chosen successor, and with none. test/decisions has the refusals.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { STEADY_SET } from '../../fixtures/clocks/election-timeout.ts';
import { PATIENCE_MS, waitFor } from '../../fixtures/wait-for.ts';
import { testServers } from '../../fixtures/servers.ts';
import { assertEveryStepDone, startBench } from '../../fixtures/bench/start-bench.ts';

const servers = await testServers();
const set = await servers.mongoSet(STEADY_SET);
const bench = await startBench({
  dataFolder: await servers.newFolder('data'),
  lifetime: servers.lifetime,
  mongo: { seeds: set.seeds, replicaSet: set.name },
});

async function roles() {
  const { members, summary } = await bench.context.mongo!.read({ timeoutMs: PATIENCE_MS });
  const electable = Object.values(members).filter((member) => member.priority! > 0);
  return {
    members,
    primary: summary.primary!,
    secondaries: electable.filter((member) => member.state === 'SECONDARY'),
  };
}

/** The last election is long enough ago, and everybody follows. */
async function settled(successor: string): Promise<void> {
  await waitFor(async () => !(await bench.plan('mongo.failover', { successor })).blocked, {
    what: 'the set is quiet',
  });
}

test('a step-down elects the chosen successor, pauses writes briefly, loses no acknowledged write and cleans up after itself', async () => {
  const before = await roles();
  const chosen = before.secondaries.at(-1)!;
  await settled(chosen.key);
  const plan = await bench.plan('mongo.failover', { successor: chosen.key });
  const commands = plan.steps.find((step) => step.id === 'step-down')!.commands.map(({ command }) => command);
  assert.ok(
    commands.includes('db.adminCommand({"replSetStepDown":15,"secondaryCatchUpPeriodSecs":10})'),
    commands.join('\n'),
  );
  assert.equal((await roles()).primary, before.primary, 'planning changes nothing');

  // It is frozen like a former primary to which somebody fails back within a minute.
  await using successor = await set.members.find(({ port }) => port === chosen.port)!.connect();
  await successor.db('admin').command({ replSetFreeze: 60 });
  const state = await bench.run('mongo.failover', { successor: chosen.key });
  assertEveryStepDone(state);
  await waitFor(async () => (await roles()).primary === chosen.key);
  const figures = Object.entries(state.measures).map(([name, { value }]) => `${name} ${value}`);
  console.log(`failover: ${figures.join(', ')}; whole run ${state.run.endedMs! - state.run.startedMs} ms`);
  assert.equal(state.measures['lost']!.value, 0);
  const gapMs = state.measures['writeGap']!.value;
  assert.ok(gapMs > 0 && gapMs <= state.run.endedMs! - state.run.startedMs, `${gapMs}`);
  const { electionCandidateMetrics } = await successor.db('admin').command({ replSetGetStatus: 1 });
  assert.match(electionCandidateMetrics.lastElectionReason, /^stepUpRequest/, 'no election timeout was waited for');
  const own = await bench.context.mongo!.client().db('marsad').listCollections({}, { nameOnly: true }).toArray();
  assert.deepEqual(
    own.map(({ name }) => name).filter((name) => name !== 'leases'),
    [],
    'the probe leaves no collection',
  );
});

test('a step-down without a chosen successor lets the replica set elect one', async () => {
  await waitFor(async () => !(await bench.plan('mongo.failover')).blocked, 'the secondaries to catch up');
  const before = await roles();
  assertEveryStepDone(await bench.run('mongo.failover'));
  assert.notEqual((await roles()).primary, before.primary);
});
