// kill -9 of the console in the middle of a failover: the servers go on by themselves, and the next console tells which of the
// two it found, as the servers say it, and can bring the run to its end.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { STEADY_SET } from '../../fixtures/clocks/election-timeout.ts';
import { testServers } from '../../fixtures/servers.ts';
import { takeWay } from '../../fixtures/take-way.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { killAfterIntent } from '../killed-run.ts';
import { assertEveryStepDone, startBench, type Bench } from '../../fixtures/bench/start-bench.ts';

const servers = await testServers();

/** What the next console says of the act, once it has asked the servers. */
async function verdictOf({ engine }: Bench, runId: string, stepId: string): Promise<string> {
  assert.equal(engine.runs.get().state.runs[runId]?.status, 'interrupted');
  const view = engine.run(runId);
  return waitFor(() => {
    const status = view.get().state.steps[stepId]?.status;
    return status !== undefined && status !== 'unknown' && status;
  });
}

test('Redis: interrupted, what the nodes say is shown, and the run goes on to its end', async () => {
  const cluster = await servers.redisCluster();
  const target = { redisSeeds: cluster.seeds };
  const bench = await startBench({
    ...target,
    dataFolder: await servers.newFolder('first'),
    lifetime: servers.lifetime,
  });
  const replica = await waitFor(async () => {
    const { nodes } = await bench.context.redis!.read();
    const node = Object.values(nodes).find(({ role }) => role === 'replica')!;
    return !(await bench.plan('redis.failover', { replica: node.id })).blocked && node.id;
  });
  const isPrimary = async () =>
    (await bench.context.redis!.viewOf(replica)).some(({ isMyself, role }) => isMyself && role === 'primary');
  let wasPrimary = false;
  const { next, runId } = await killAfterIntent(servers, {
    target,
    runbookId: 'redis.failover',
    parameters: { replica },
    async reached() {
      wasPrimary = await isPrimary();
      return true;
    },
  });
  const verdict = await verdictOf(next, runId, 'failover');
  console.log(`killed in a Redis failover: ${verdict}`);
  // A failover that was just sent may end at any moment between the two looks.
  assert.ok([wasPrimary, await isPrimary()].includes(verdict === 'done'), verdict);
  await takeWay(next.engine, runId, 'resume');
  assertEveryStepDone(await next.engine.settled(runId));
  assert.equal((await bench.context.redis!.read()).nodes[replica]?.role, 'primary');
});

test('MongoDB: interrupted, what the members say is shown, and the run goes on to its end', async () => {
  const set = await servers.mongoSet(STEADY_SET);
  const target = { mongo: { seeds: set.seeds, replicaSet: set.name } };
  const bench = await startBench({
    ...target,
    dataFolder: await servers.newFolder('first'),
    lifetime: servers.lifetime,
  });
  await waitFor(async () => !(await bench.plan('mongo.failover')).blocked, {
    what: 'the set is quiet',
  });
  const before = (await bench.context.mongo!.read()).summary.primary;
  const { next, runId } = await killAfterIntent(servers, { target, runbookId: 'mongo.failover', parameters: {} });
  const verdict = await verdictOf(next, runId, 'step-down');
  console.log(`killed in a MongoDB failover: ${verdict}`);
  await takeWay(next.engine, runId, 'resume');
  assertEveryStepDone(await next.engine.settled(runId));
  const after = await waitFor(async () => (await bench.context.mongo!.read()).summary.primary ?? false);
  assert.notEqual(after, before);
});
