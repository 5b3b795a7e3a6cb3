// From the first restore that is timed to the full backup that keeps the RTO.

import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { systemClock } from '../../../main/kit/system-clock.ts';
import type { RestoreTiming } from '../../../shared/backups/rto/restore-time.ts';
import { RTO_CHECK_INTERVAL_MS } from '../../../shared/backups/rto/rto.ts';
import type { Clock } from '../../../shared/clock.ts';
import { runRunbook, startConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { globSync } from 'node:fs';

const servers = await testServers();
const HOUR_MS = 3_600_000;

test('a restore gives the estimate, and continuous backup keeps the RTO or says that it cannot', async () => {
  const set = await servers.sharedSet(1);
  const client = await set.connect();
  servers.lifetime.add(() => client.close());
  const write = (length: number) =>
    client.db('shop').command({ insert: 'orders', documents: Array.from({ length }, () => ({})) });
  await write(1);
  const clock: Clock = {
    ...systemClock,
    sleep: (ms, signal) => systemClock.sleep(ms === RTO_CHECK_INTERVAL_MS ? 300 : ms, signal),
  };
  const mongo = { seeds: set.seeds, name: set.name };
  const console = await startConsole({ lifetime: servers.lifetime, folder: await servers.newFolder(), mongo, clock });
  const { app, profileId, store } = console;
  const rto = () => app.call('continuous.rto', { profileId });
  const setRto = (objectiveMs: number | null) => app.call('continuous.setRto', { profileId, objectiveMs });

  await runRunbook(console, 'backup.take');
  const { operationTime } = await write(5000);
  await runRunbook(console, 'backup.oplog-slice');
  const parameters = { until: `${operationTime.t}.${operationTime.i}` };
  const outcome = async () =>
    (await app.call('runbooks.plan', { profileId, runbookId: 'backup.restore', parameters })).outcome!;
  assert.deepEqual([(await rto()).state, (await outcome()).sentence.key], ['unknown', 'outcome.untimed']);
  await runRunbook(console, 'backup.restore', parameters);
  assert.equal((await rto()).state, 'not-set');

  // As if that replay had taken ten hours.
  const file = globSync(join(store, 'records', 'rto-timings-*.json'))[0]!;
  const { timings } = JSON.parse(await readFile(file, 'utf8')) as { timings: RestoreTiming[] };
  const slow = timings.map((each) => (each.step === 'mongo-replay' ? { ...each, tookMs: 10 * HOUR_MS } : each));
  await writeFile(file, JSON.stringify({ timings: slow }));
  const planned = (await outcome()).figures.find(({ unit }) => unit === 'ms')!.value;
  assert.deepEqual(
    [planned, (await rto()).estimateMs!].map((ms) => Math.round(ms / HOUR_MS)),
    [10, 10],
  );

  assert.equal((await setRto(60_000)).state, 'unreachable');
  await app.call('continuous.set', { profileId, enabled: true });
  await app.call('continuous.start', { onProfile: profileId });
  let problems: readonly string[] = [];
  servers.lifetime.add(
    app.watch(
      'fleet.watch',
      { profileId },
      {
        onState: (state) => (problems = Object.keys(state.problems)),
        onEnd: () => undefined,
      },
    ),
  );
  await waitFor(() => problems.includes('backup.rto'), { what: 'the problem on the board' });

  await setRto(9 * HOUR_MS);
  await waitFor(async () => (await write(1)) && (await rto()).estimateMs! < 9 * HOUR_MS, {
    what: 'a new full backup',
    intervalMs: 500,
  });

  await writeFile(globSync(join(store, 'records', 'rto-objective-*.json'))[0]!, '{');
  await assert.rejects(rto(), { code: 'damaged' });
  assert.equal((await setRto(null)).state, 'not-set');
});
