// Settings change on every node, by CONFIG SET or by a rolling restart.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, test } from 'node:test';
import type { AppError } from '../../../shared/errors.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import { SLOT_COUNT } from '../../../shared/slots.ts';
import { redisConfigureRunbook } from '../../../main/runbooks/redis/configure/configure.ts';
import type { RedisConfigurePlanData } from '../../../main/runbooks/redis/configure/plan.ts';
import type { StepContext } from '../../../main/runbooks/engine/runbook.ts';
import { serversIn, type TestServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { assertEveryStepDone, startBench, type Bench } from '../../fixtures/bench/start-bench.ts';
import { nodeNamedIn, restartByHand } from './rolling-restart.ts';

let servers: TestServers;
beforeEach(async () => {
  servers = await serversIn(new Lifetime('servers of one test'));
});
afterEach(() => servers.lifetime.dispose());

const addressOf = ({ host, port }: { readonly host: string; readonly port: number }): string => `${host}:${port}`;

async function benchOn(seeds: readonly string[]): Promise<Bench> {
  return startBench({ dataFolder: await servers.newFolder('bench'), lifetime: servers.lifetime, redisSeeds: seeds });
}

test('a rolling restart with a new setting: nobody restarts as a primary, and what only seems done is not believed', async () => {
  const cluster = await servers.redisCluster();
  const bench = await benchOn(cluster.seeds);
  const restarted = await restartByHand(bench, cluster.nodes, 'tcp-backlog 300');
  assert.equal(new Set(restarted).size, 6);
  assert.equal((await bench.context.redis!.read()).summary.slotsCovered, SLOT_COUNT);
  for (const [setting, key] of [
    ['tcp-backlog=300', 'redis.setting-everywhere'],
    ['port 1', 'redis.setting-own'],
    ['masterauth x', 'redis.setting-secret'],
  ])
    await assert.rejects(
      bench.plan('redis.restart-nodes', { setting: setting! }),
      (error: AppError) => error.text?.key === key,
    );
});

test('a rolling restart stops before a replica that has become a primary, and waits for nodes that are down', async () => {
  const cluster = await servers.redisCluster();
  const bench = await benchOn(cluster.seeds);
  const runId = await waitFor(() => bench.start('redis.restart-nodes'));
  const run = bench.engine.run(runId);
  const skip = (stepId: string) => bench.engine.answer(runId, { stepId, value: 'skip', note: '' });
  const handleOf = (stepId: string) =>
    cluster.nodes.find(({ port }) => nodeNamedIn(run.get().state, stepId).endsWith(`:${port}`))!;
  await waitFor(() => run.get().state.waitingFor === 'restart-1');

  const down = handleOf('restart-3');
  await down.stop();
  await skip('restart-1');
  await waitFor(() => run.get().state.steps['idle-2']?.reading?.key === 'rest.not');
  await down.restart();
  await waitFor(() => run.get().state.waitingFor === 'restart-2');

  const promoted = handleOf('restart-3').connect();
  await promoted.call('CLUSTER', 'FAILOVER', 'TAKEOVER');
  await waitFor(async () => (await promoted.role())[0] === 'master');
  promoted.disconnect();
  await skip('restart-2');
  const { run: ended, steps } = await bench.engine.settled(runId);
  assert.equal(ended.error?.text?.key, 'redis.restart-would-stop-primary', JSON.stringify(ended));
  assert.equal(steps['idle-3']?.status, 'failed', 'it ends before anybody is asked to restart the node');
});

test('a setting changes everywhere and stays in the files, or nowhere', async () => {
  const cluster = await servers.redisCluster();
  const bench = await benchOn(cluster.seeds);
  const redis = bench.context.redis!;
  const valuesOf = (setting: string) =>
    Promise.all(
      [...cluster.byId.keys()].map(async (id) => String(await redis.command(id, ['CONFIG', 'GET', setting]))),
    );
  await redis.read();
  await redis.command([...cluster.byId.keys()][0]!, ['CONFIG', 'SET', 'maxmemory', '7mb']);
  const parameters = { setting: 'maxmemory', value: '64mb' };
  const plan = await bench.plan('redis.configure', parameters);
  assert.ok(plan.warnings.some(({ key }) => key === 'warning.differs'));
  assertEveryStepDone(await bench.run('redis.configure', parameters));
  assert.deepEqual(new Set(await valuesOf('maxmemory')), new Set([`maxmemory,${64 * 2 ** 20}`]));
  for (const { folder } of cluster.nodes) {
    assert.match(await readFile(join(folder, 'redis.conf'), 'utf8'), /^maxmemory 64mb/m);
  }

  const little = await bench.plan('redis.configure', { setting: 'maxmemory', value: '1kb' });
  assert.ok(little.warnings.some(({ key }) => key === 'warning.evicts'));
  assert.ok(!plan.warnings.some(({ key }) => key === 'warning.evicts'));

  // Nobody new would be let in.
  const shut = await bench.run('redis.configure', { setting: 'maxclients', value: '1' });
  assert.equal(shut.run.status, 'failed');
  assert.equal((await valuesOf('maxclients')).includes('maxclients,1'), false);

  for (const setting of ['cluster-enabled', 'masterauth', 'port', 'no-such-setting'])
    await assert.rejects(bench.plan('redis.configure', { setting, value: '1' }), { code: 'bad_request' });

  // The last node to be asked refuses: the others get their old values back.
  const last = plan.changes.at(-1)!.where;
  const client = cluster.nodes.find((node) => addressOf(node) === last)!.connect();
  await client.call('ACL', 'SETUSER', 'default', '-config|set');
  client.disconnect();
  const state = await bench.run('redis.configure', { setting: 'timeout', value: '77' });
  assert.equal(state.run.status, 'failed');
  assert.deepEqual(new Set(await valuesOf('timeout')), new Set(['timeout,0']));
});

test('a run that is cut while files are written puts the old setting back into them', async () => {
  const node = await servers.redisNode();
  const { context } = await benchOn([addressOf(node)]);
  const { data } = await redisConfigureRunbook.plan(
    context,
    redisConfigureRunbook.parameters.parse({ setting: 'timeout', value: '77' }),
  );
  const [set, rewrite] = redisConfigureRunbook.steps(data).filter((step) => step.kind === 'act');
  const records = new Map<string, unknown>();
  const step = {
    ...context,
    record: async (name: string, value: unknown) => void records.set(name, value),
    recorded: (name: string) => records.get(name),
  } as unknown as StepContext;
  await set!.act(step);
  await rewrite!.act(step);
  records.delete('rewritten');
  const timeoutInFile = async () => /^timeout .*/m.exec(await readFile(join(node.folder, 'redis.conf'), 'utf8'))?.[0];
  assert.equal(await timeoutInFile(), 'timeout 77');
  await set!.cleanUp!(step);
  assert.notEqual(await timeoutInFile(), 'timeout 77');
});

test('a node that is down keeps no other from its old setting, and is named', async () => {
  const cluster = await servers.redisCluster();
  const { context } = await benchOn(cluster.seeds);
  const { data } = await redisConfigureRunbook.plan(
    context,
    redisConfigureRunbook.parameters.parse({ setting: 'timeout', value: '77' }),
  );
  const set = redisConfigureRunbook.steps(data).find((step) => step.kind === 'act')!;
  const { nodes } = data as RedisConfigurePlanData;
  await Promise.all(nodes.map(({ id }) => context.redis!.command(id, ['CONFIG', 'SET', 'timeout', '77'])));
  const [down, ...others] = nodes;
  await cluster.byId.get(down!.id)!.stop();
  await assert.rejects(set.cleanUp!({ ...context, recorded: () => undefined } as unknown as StepContext), (error) => {
    assert.match(String(error), new RegExp(`: ${down!.label} \\(0\\)\\.$`));
    return true;
  });
  for (const { id } of others)
    assert.equal(String(await context.redis!.command(id, ['CONFIG', 'GET', 'timeout'])), 'timeout,0');
});
