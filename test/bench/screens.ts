// What every screen costs the machine while somebody only looks at it: the processor time of the page's own process, on a lab with
// its load, read once a second.

import type { Browser } from 'playwright';
import { SCREENS } from '../../renderer/route.ts';
import { Lifetime } from '../../shared/lifetime.ts';
import { openConsolePage } from '../fixtures/page/console-page.ts';
import { startConsole } from '../fixtures/console.ts';
import { testLab } from '../fixtures/lab.ts';
import { waitFor } from '../fixtures/wait-for.ts';
import type { BenchRow } from './bench.ts';

const SETTLE_MS = 4_000;
const WATCH_MS = 10_000;
const LIMIT_PERCENT = 5;
/** Long enough for its own screen and the list of runs. */
const WAITING = `runbook: bench.wait
title: A run under way
summary: It waits.
area: operations
steps:
  - id: wait
    title: Wait
    wait: 120 s
`;

export async function* bench(): AsyncGenerator<BenchRow> {
  const lifetime = new Lifetime('screens');
  try {
    const lab = await testLab(lifetime);
    const { redis, mongo } = lab.profile;
    const console = await startConsole({
      lifetime,
      folder: `${lab.paths.cache}/console`,
      redisSeeds: redis!.seeds,
      mongo: { seeds: mongo!.seeds, name: mongo!.replicaSet! },
    });
    const { browser, open } = await openConsolePage(lifetime, console);
    const look = async (name: string, screen: string): Promise<BenchRow> => {
      await open(screen);
      await rest(SETTLE_MS);
      return rowOf(name, await shareOf(browser));
    };
    for (const screen of SCREENS) yield look(screen, screen);
    const runId = await startWaiting(console);
    yield look('runs, with a run under way', 'runs');
    yield look('a run under way', `runs/${runId}`);
  } finally {
    await lifetime.dispose();
  }
}

async function startWaiting({ app, profileId }: Awaited<ReturnType<typeof startConsole>>): Promise<string> {
  await app.call('runbookFiles.save', { fileName: 'bench.wait.yaml', source: WAITING, replaces: null });
  const request = { profileId, runbookId: 'bench.wait', parameters: {} };
  await waitFor(async () => (await app.call('runbooks.list', {})).some(({ id }) => id === 'bench.wait'));
  const { hash: planHash } = await app.call('runbooks.plan', request);
  const { runId } = await app.call('runbooks.start', {
    ...request,
    planHash,
    confirmation: '',
    reason: 'a measurement',
  });
  return runId;
}

/** Percent of a core that the page used over a while. */
async function shareOf(browser: Browser): Promise<number> {
  const session = await browser.newBrowserCDPSession();
  const used = async (): Promise<number> => {
    const { processInfo } = await session.send('SystemInfo.getProcessInfo');
    return processInfo.filter(({ type }) => type === 'renderer').reduce((sum, { cpuTime }) => sum + cpuTime, 0);
  };
  const before = await used();
  const startMs = performance.now();
  await rest(WATCH_MS);
  const share = ((await used()) - before) / ((performance.now() - startMs) / 1000);
  await session.detach();
  return share * 100;
}

function rowOf(name: string, percent: number): BenchRow {
  return {
    name: `screen: ${name}`,
    ours: percent,
    peer: null,
    unit: '% of a core',
    bar: `≤ ${LIMIT_PERCENT} % of a core`,
  };
}

/** A benchmark measures over time, so it has to let time pass. */
function rest(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
