// Two major upgrades under load, in which only Marsad sends commands that change the set. A person only installs and restarts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { assertDone, readingOf, startBench } from '../../fixtures/bench/start-bench.ts';
import { startConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';
import { findTestServer } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const { lifetime } = servers;

test('6.0 → 7.0 → 8.0: the board names the unfinished upgrade, and no acknowledged write is lost', async () => {
  const programOf = async (version: '6.0' | '7.0' | '8.0') => (await findTestServer(`mongo-${version}`)).path;
  const settings = { electionTimeoutMillis: 3000, heartbeatIntervalMillis: 500 };
  const args = ['--setParameter', 'shutdownTimeoutMillisForSignaledShutdown=100'];
  const set = await servers.mongoSet({ program: await programOf('6.0'), members: [{}, {}, {}], settings, args });
  const bench = await startBench({
    dataFolder: await servers.newFolder(),
    lifetime,
    mongo: { seeds: set.seeds, replicaSet: set.name },
  });
  const { app, profileId } = await startConsole({
    lifetime,
    folder: await servers.newFolder(),
    mongo: { seeds: set.seeds, name: set.name },
  });
  let problem: { readonly runbook?: { readonly id: string } | null } | undefined;
  lifetime.add(
    app.watch(
      'fleet.watch',
      { profileId },
      { onState: ({ problems }) => (problem = problems['mongo.upgrade-unfinished']), onEnd() {} },
    ),
  );

  const client = await set.connect();
  lifetime.add(() => client.close());
  const orders = client.db('shop').collection<{ _id: number }>('orders', { writeConcern: { w: 'majority' } });
  const acknowledged: number[] = [];
  const failures: unknown[] = [];
  let isLoading = true;
  const load = (async () => {
    for (let _id = 0; isLoading; _id += 1, await delay(10))
      await orders.insertOne({ _id }).then(
        () => acknowledged.push(_id),
        (error: unknown) => failures.push(error),
      );
  })();
  lifetime.add(() => void (isLoading = false));

  async function upgrade(version: '7.0' | '8.0', members: readonly string[]): Promise<void> {
    await waitFor(
      async () => !(await bench.plan('mongo.restart-members', { version, members: members.join() })).blocked,
    );
    const runId = await bench.start('mongo.restart-members', { version, members: members.join() });
    const stateNow = () => bench.engine.run(runId).get().state;
    for (let answered = ''; ;) {
      const stepId = await waitFor(() =>
        stateNow().run.endedMs === null ? stateNow().waitingFor !== answered && (stateNow().waitingFor ?? false) : '',
      );
      if (stepId === '') return assertDone(stateNow());
      const node = String(stateNow().plan.steps.find(({ id }) => id === stepId)!.title.values!['node']);
      const member = set.members[set.seeds.indexOf(node)]!;
      await member.kill('SIGTERM');
      await member.restart({ program: await programOf(version) });
      await bench.engine.answer(runId, { stepId: (answered = stepId), value: 'done', note: '' });
    }
  }

  assert.equal(readingOf(await bench.plan('mongo.finish-upgrade'), 'check-behind').ok, false);
  await upgrade('7.0', set.seeds.slice(1));
  assert.equal(readingOf(await bench.plan('mongo.finish-upgrade'), 'check-members').key, 'members.older');
  assert.equal(problem?.runbook, undefined);
  await upgrade('7.0', set.seeds.slice(0, 1));
  const tooEarly = await bench.plan('mongo.restart-members', { version: '8.0' });
  assert.equal(
    tooEarly.steps.find(({ id }) => id === 'check-upgrade')!.reading!.offers![0]!.runbookId,
    'mongo.finish-upgrade',
  );
  assert.deepEqual(readingOf(await bench.plan('mongo.finish-upgrade'), 'check-backup'), {
    ok: false,
    key: 'backup.none',
  });

  for (const version of ['7.0', '8.0'] as const) {
    if (version === '8.0') await upgrade(version, set.seeds);
    await waitFor(() => problem?.runbook?.id === 'mongo.finish-upgrade');
    await bench.take();
    const before = acknowledged.length;
    assertDone(await bench.run('mongo.finish-upgrade'));
    await waitFor(() => problem === undefined && acknowledged.length > before);
    for (const member of set.members) {
      await using direct = await member.connect();
      const reply = await direct.db('admin').command({ getParameter: 1, featureCompatibilityVersion: 1 });
      assert.deepEqual(reply['featureCompatibilityVersion'], { version });
    }
  }
  isLoading = false;
  await load;
  assert.deepEqual(failures, []);
  assert.deepEqual(await orders.distinct('_id'), acknowledged);
});
