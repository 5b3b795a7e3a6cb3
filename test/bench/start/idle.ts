// What the desktop's engine weighs while it records the lab and a page shows the board: the resident memory of its process, read from
// outside and without a forced garbage collection. `MARSAD_BENCH_MINUTES=60` watches for an hour; the default is half a minute.

import { execFile, fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { findEngine } from '../../../main/cli/package/find-engine.mjs';
import { ENGINE_FLAGS, ENGINE_MEMORY } from '../../../main/kit/engine-memory.mjs';
import type { EngineToShellMessage, ShellToEngineMessage } from '../../../main/process/engine-messages.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import { createInMemoryWirePair } from '../../../shared/wire/pipe-wire.ts';
import { createRpcClient, type RpcClient } from '../../../shared/wire/rpc-client.ts';
import { median, type BenchRow } from '../bench.ts';
import { CLONE, sceneIn, type Scene } from './scene.ts';

const MAX_MB = 120;
const SAMPLES = 12;
/** A shorter time shows the engine warming up, and no trend. */
const MIN_TREND_MINUTES = 30;
/** Between the third and the last quarter of the time. */
const MAX_GROWTH_MB = 2;

export async function bench(): Promise<readonly BenchRow[]> {
  const lifetime = new Lifetime('idle');
  try {
    return await idleRows(await sceneIn(lifetime));
  } finally {
    await lifetime.dispose();
  }
}

export async function idleRows(scene: Scene): Promise<readonly BenchRow[]> {
  const minutes = Number(process.env['MARSAD_BENCH_MINUTES'] ?? '0.5');
  await withBoard(scene, () => delay(3000)); // the first start after an installation compiles everything
  const samples = await withBoard(scene, async (engine) => {
    const read: number[] = [];
    while (read.length < SAMPLES) {
      await delay((minutes * 60_000) / SAMPLES);
      const { stdout } = await promisify(execFile)('ps', ['-o', 'rss=', '-p', String(engine.pid)]);
      read.push((Number(stdout) * 1024) / 1e6);
      if (minutes >= MIN_TREND_MINUTES) console.error(`${read.at(-1)!.toFixed(1)} MB`);
    }
    return read;
  });
  const [third, last] = [median(samples.slice(SAMPLES / 2, -SAMPLES / 4)), median(samples.slice(-SAMPLES / 4))];
  const isLong = minutes >= MIN_TREND_MINUTES;
  return [
    {
      name: `idle engine after ${minutes} min, 6 + 3 servers`,
      ours: last,
      peer: null,
      unit: 'MB',
      bar: `< ${MAX_MB} MB`,
      note: samples.map((sample) => sample.toFixed(0)).join(' '),
    },
    {
      name: 'idle engine, growth in the last quarter',
      ours: isLong ? last - third : Number.NaN,
      peer: null,
      unit: 'MB',
      bar: `≤ ${MAX_GROWTH_MB} MB`,
      note: isLong ? '' : 'set MARSAD_BENCH_MINUTES=60',
    },
  ];
}

/** Starts the engine as electron/engine.ts does, and asks it what the board asks. */
async function withBoard<Result>(
  { folder, environment, profile: { id: profileId } }: Scene,
  work: (engine: ChildProcess) => Promise<Result>,
): Promise<Result> {
  const engine = fork(findEngine(CLONE, 'desktop', process.execPath).file, {
    execArgv: ['--no-warnings', ...ENGINE_FLAGS],
    env: { ...ENGINE_MEMORY, ...environment, NODE_COMPILE_CACHE: join(folder, 'cache', 'marsad', 'compiled') },
  });
  const ended = once(engine, 'exit');
  try {
    const page = pageOn(engine);
    await Promise.all([page.call('runbooks.list', {}), page.call('profiles.connect', { profileId, secrets: {} })]);
    const ignore = { onState: () => undefined };
    for (const name of ['profiles.watch', 'settings.watch', 'runs.watch', 'alerts.watch'] as const)
      page.watch(name, {}, ignore);
    for (const name of ['fleet.watch', 'backups.watch'] as const) page.watch(name, { profileId }, ignore);
    for (const chart of ['redis-lag', 'mongo-lag'] as const)
      page.watch('history.watch', { profileId, chart, window: '5m' }, ignore);
    return await work(engine);
  } finally {
    engine.kill('SIGTERM');
    await ended;
  }
}

function pageOn(engine: ChildProcess): RpcClient {
  const send = (message: ShellToEngineMessage): void =>
    void (engine.connected && engine.send(message, () => undefined));
  const { client, server } = createInMemoryWirePair();
  server.onFrame((text) => send({ kind: 'frame', wire: 1, text }));
  engine.on('exit', () => server.close());
  engine.on('message', (message: EngineToShellMessage) => {
    if (message.kind === 'secret') send({ kind: 'secret', id: message.id, value: null, failure: null });
    if (message.kind !== 'frame') return;
    server.send(message.text);
    send({ kind: 'taken', wire: 1, length: message.text.length });
  });
  send({ kind: 'start', secretStorage: { available: false, backend: 'none', reason: null } });
  send({ kind: 'open', wire: 1 });
  return createRpcClient(client);
}
