// Every connection is watched while a console is open, whether or not anybody looks.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { access, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Lifetime } from '../../../shared/lifetime.ts';
import type { MetricHistoryState } from '../../../shared/model/fleet.ts';
import { translateEngineText } from '../../../shared/texts/say-server.ts';
import { openHistoryFile } from '../../../main/features/recorder/history-file.ts';
import { readHistorySeries } from '../../../main/features/recorder/read-history.ts';
import { startConsole, type TestConsole } from '../../fixtures/console.ts';
import { clockAhead } from '../../fixtures/clocks/clock-ahead.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { MAIN } from '../../fixtures/processes/engine-file.ts';

const servers = await testServers();
const HOUR_MS = 3_600_000;

async function clientsOf({ app, profileId }: TestConsole, fromMs: number) {
  const { lines } = await app.call('recorder.lines', {
    profileId,
    fromMs,
    toMs: Date.now() + 5000,
    figure: 'redis.clients',
    points: 2000,
  });
  return lines;
}

test('figures and events are on disk after the console ended, and the time without it is a gap', async () => {
  const [cluster, folder] = await Promise.all([servers.redisCluster(), servers.newFolder('recorder')]);
  const clock = clockAhead();
  const open = async (): Promise<{ readonly console: TestConsole; readonly lifetime: Lifetime }> => {
    const lifetime = new Lifetime('recorder');
    servers.lifetime.add(() => lifetime.dispose());
    const about = { lifetime, folder: join(folder, 'console'), redisSeeds: cluster.seeds, face: 'browser' } as const;
    return { console: await startConsole({ ...about, clock }), lifetime };
  };
  const fromMs = Date.now();
  const first = await open();
  const lines = await waitFor(async () => {
    const found = await clientsOf(first.console, fromMs);
    return found.length === 6 && found.every(({ mean }) => mean.filter((value) => value !== null).length > 2) && found;
  });
  assert.deepEqual(lines.map(({ name }) => name).toSorted(), [...cluster.seeds].toSorted());
  const [victim] = cluster.nodes;
  await victim!.kill();
  const span = { profileId: first.console.profileId, fromMs, toMs: fromMs + HOUR_MS };
  const isTold = async ({ app }: TestConsole): Promise<boolean> =>
    (await app.call('recorder.events', span)).events.some(({ title }) => title.key === 'event.redis.node-down');
  await waitFor(() => isTold(first.console), { what: 'the node to be missed' });
  const { app, profileId } = first.console;
  const about = { severity: 'SEV2', impact: '' } as const;
  await app.call('incidents.open', { profileId, title: 'Carts are empty', ...about });
  await app.call('profiles.setReadOnly', { profileId, readOnly: true, confirmation: '', reason: '' });
  const done = await waitFor(async () => {
    const { events } = await app.call('recorder.events', { ...span, search: 'read-only' });
    return events.length > 0 && (await app.call('recorder.events', { ...span, search: 'carts' })).events;
  });
  assert.deepEqual(
    done.map(({ title, health }) => [translateEngineText(title, 'en'), health]),
    [['Incident declared: SEV2 Carts are empty', 'critical']],
  );
  await first.lifetime.dispose();
  await victim!.restart();
  clock.skip(24_000); // shorter ones are a console that was started again

  const againMs = clock.now();
  const second = await open();
  assert.ok(await isTold(second.console));
  for (const chart of ['redis-lag', 'cache-cluster'] as const) {
    let firstMs: number | null | undefined = null;
    const asked = { profileId, chart, window: '30m' } as const;
    const onState = ({ points }: MetricHistoryState) => void (firstMs = Object.values(points)[0]?.[0]);
    second.lifetime.add(second.console.app.watch('history.watch', asked, { onState }));
    await waitFor(() => firstMs != null && firstMs < againMs - 20_000, { what: `${chart} of the console before` });
  }
  const { gaps } = await waitFor(async () => {
    const told = await second.console.app.call('recorder.events', span);
    return told.gaps.length > 0 && told;
  });
  assert.equal(gaps.length, 1);
  assert.ok(gaps[0]!.toMs - gaps[0]!.fromMs >= 18_000);
});

test('only one of two consoles records, and the other takes over when it exits', async () => {
  const [cluster, folder] = await Promise.all([
    servers.sharedCluster({ replicasPerPrimary: 0 }),
    servers.newFolder('recorders'),
  ]);
  const open = async () => {
    const lifetime = new Lifetime('recorders');
    servers.lifetime.add(() => lifetime.dispose());
    const about = { lifetime, folder: join(folder, 'console'), redisSeeds: cluster.seeds, face: 'browser' } as const;
    const console = await startConsole(about);
    let writer = 'none';
    lifetime.add(console.app.watch('recorder.watch', {}, { onState: (state) => (writer = state.writer) }));
    return { lifetime, writer: () => writer };
  };
  const first = await open();
  await waitFor(() => first.writer() === 'this');
  const second = await open();
  await waitFor(() => second.writer() === 'another');
  await first.lifetime.dispose();
  await waitFor(() => second.writer() === 'this');
});

test('a recorder that is killed with -9 loses no more than its last batch', async () => {
  const [cluster, folder] = await Promise.all([
    servers.sharedCluster({ replicasPerPrimary: 0 }),
    servers.newFolder('killed'),
  ]);
  const profile = { id: 'killed', name: 'Killed', environment: 'staging', colour: '#5aa9e6', stores: [] };
  await mkdir(join(folder, 'marsad'), { recursive: true });
  await writeFile(
    join(folder, 'marsad', 'profiles.json'),
    JSON.stringify({ version: 1, profiles: [{ ...profile, redis: { seeds: cluster.seeds } }] }),
  );
  const child = spawn(process.execPath, [MAIN, 'serve', '--json'], {
    env: { ...process.env, XDG_CONFIG_HOME: folder, XDG_DATA_HOME: folder, XDG_CACHE_HOME: folder },
    stdio: 'ignore',
  });
  servers.lifetime.add(() => void child.kill('SIGKILL'));
  const path = join(folder, 'marsad', 'history', 'history.db');
  const startMs = Date.now();
  const onDisk = (): number[] => {
    const file = openHistoryFile(path);
    const asked = { profileId: 'killed', figure: 'redis.clients', fromMs: startMs, toMs: Date.now() + 5000 } as const;
    const { lines, fromMs, stepMs } = readHistorySeries(file, { ...asked, points: 2000, most: 1 });
    file.close();
    return (lines[0]?.mean ?? []).flatMap((value, step) => (value === null ? [] : [fromMs + step * stepMs]));
  };
  await waitFor(async () => (await access(path), onDisk().length > 0), { intervalMs: 500, what: 'the first batch' });
  const betweenMs = Date.now();
  await waitFor(() => onDisk().at(-1)! > betweenMs, { intervalMs: 500, what: 'a batch of what was read since' });
  const written = onDisk();
  const ended = once(child, 'exit');
  child.kill('SIGKILL');
  await ended;
  assert.deepEqual(onDisk().slice(0, written.length), written);
});
