// What the desktop's engine weighs while it records the lab and a page shows the board: the resident memory of its process, read from
// outside and without a forced garbage collection. `MARSAD_BENCH_MINUTES=60` watches for an hour; the default is half a minute.

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Lifetime } from '../../../shared/lifetime.ts';
import { median, type BenchRow } from '../bench.ts';
import { startDesktopEngine } from '../desktop-engine.ts';
import { sceneIn, type Scene } from './scene.ts';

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
  const samples = await withBoard(scene, async (pid) => {
    const read: number[] = [];
    while (read.length < SAMPLES) {
      await delay((minutes * 60_000) / SAMPLES);
      const { stdout } = await promisify(execFile)('ps', ['-o', 'rss=', '-p', String(pid)]);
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

/** Starts the engine, and asks it what the board asks. */
async function withBoard<Result>(
  { folder, environment, profile: { id: profileId } }: Scene,
  work: (pid: number) => Promise<Result>,
): Promise<Result> {
  const NODE_COMPILE_CACHE = join(folder, 'cache', 'marsad', 'compiled');
  const { pid, page, stop } = startDesktopEngine({ ...environment, NODE_COMPILE_CACHE });
  try {
    await Promise.all([page.call('runbooks.list', {}), page.call('profiles.connect', { profileId, secrets: {} })]);
    const ignore = { onState: () => undefined };
    for (const name of ['profiles.watch', 'settings.watch', 'runs.watch', 'alerts.watch'] as const)
      page.watch(name, {}, ignore);
    for (const name of ['fleet.watch', 'backups.watch'] as const) page.watch(name, { profileId }, ignore);
    for (const chart of ['redis-lag', 'mongo-lag'] as const)
      page.watch('history.watch', { profileId, chart, window: '5m' }, ignore);
    return await work(pid);
  } finally {
    await stop();
  }
}
