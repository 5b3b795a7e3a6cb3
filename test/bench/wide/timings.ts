// Times commands, each in a process of its own, and screens in one console.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { SCREENS } from '../../../renderer/route.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import { openPageAt } from '../../fixtures/page/console-page.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { beginMeasuring, endedChildrenCpuSeconds, look, type Measured } from '../measured.ts';
import { startProgram } from '../move/program.ts';
import type { Deployment, ServerWork } from './deployment.ts';

/** The launcher, because it gives the engine its memory settings. */
const MARSAD = join(import.meta.dirname, '../../../main/cli/marsad.mjs');
export const PATIENCE_MS = 60_000;
const TABS = [
  'redis?tab=keys',
  'redis?tab=slowlog',
  'redis?tab=settings',
  'mongo?tab=queries',
  'mongo?tab=indexes',
  'mongo?tab=data',
  'mongo?tab=data&collection=shop.blobs',
  'readiness?tab=scorecard',
  'readiness?tab=security',
];

export interface Timing extends Measured, ServerWork {
  /** Null if it had to be killed. */
  readonly code: number | null;
}

export async function timeCommand(
  { env, beginCounting }: Deployment,
  words: readonly string[],
  timeout = PATIENCE_MS,
): Promise<Timing> {
  const count = await beginCounting();
  const [startMs, cpuBefore] = [performance.now(), endedChildrenCpuSeconds()];
  const child = spawn(process.execPath, [MARSAD, ...words], { env, stdio: 'ignore', timeout, killSignal: 'SIGKILL' });
  let peakBytes: number | null = null;
  const timer = setInterval(async () => (peakBytes = (await look(child.pid!))?.peakBytes ?? peakBytes), 20);
  const [code] = await once(child, 'exit').finally(() => clearInterval(timer));
  const [ms, cpuSeconds] = [
    performance.now() - startMs,
    cpuBefore === null ? null : endedChildrenCpuSeconds()! - cpuBefore,
  ];
  return { code, ms, cpuSeconds, peakBytes, ...(await count()) };
}

/** It runs in the page. The content is there once the text has changed, and no placeholder has shown for 300 ms. */
async function untilContent([screen, patienceMs]: readonly [string, number]): Promise<number | null> {
  const text = (): string => document.querySelector('main')?.innerText ?? '';
  const [before, startMs] = [location.hash === `#/${screen}` ? '' : text(), performance.now()];
  location.hash = `#/${screen}`;
  for (let sinceMs: number | null = null; performance.now() - startMs < patienceMs;) {
    const isLoading = text() === before || document.querySelector('main output[aria-label^=Loading]');
    sinceMs = isLoading ? null : (sinceMs ?? performance.now());
    if (sinceMs !== null && performance.now() - sinceMs > 300) return sinceMs - startMs;
    await new Promise((resolve) => setTimeout(resolve, 30));
  }
  return null;
}

export async function* timeScreens(
  lifetime: Lifetime,
  { env, beginCounting }: Deployment,
  isChosen: (name: string) => boolean,
): AsyncGenerator<readonly [string, Timing]> {
  const screens = [...SCREENS, ...TABS].filter((screen) => isChosen(`screen ${screen}`));
  if (screens.length === 0) return;
  const { pid, said } = startProgram(lifetime, process.execPath, [MARSAD, 'serve'], { env });
  const { page } = await openPageAt(
    lifetime,
    await waitFor(() => /http:\/\/marsad\S+(?=\s)/.exec(said.stdout + said.stderr)?.[0]),
  );
  await page.getByRole('button', { name: /^Connection:/ }).waitFor();
  for (const screen of screens) {
    const [count, measure] = await Promise.all([beginCounting(), beginMeasuring(pid)]);
    const ms = await page.evaluate(untilContent, [screen, PATIENCE_MS] as const);
    yield [
      `screen ${screen}`,
      { ...(await measure()), ...(await count()), ms: ms ?? PATIENCE_MS, code: ms === null ? null : 0 },
    ];
  }
}
