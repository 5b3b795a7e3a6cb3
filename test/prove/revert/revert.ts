// Generated data, a generated mistake, and clients that write before, after and during its revert. The seeds of a round share the servers
// and one run, whose console is killed. While another console resumes it, the primary changes. The result must equal the twin.

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Lifetime } from '../../../shared/lifetime.ts';
import type { RunState } from '../../../shared/model/run.ts';
import { startConsole, type ConsoleOptions } from '../../fixtures/console.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { beginRun, takeWayOut, untilEnded } from '../crash/drive.ts';
import { drawLimits, joined, seededRandom, verdictOf, type ProofResult, type Prove } from '../proof.ts';
import { mongoSite } from './mongo.ts';
import { redisSite } from './redis.ts';
import type { Phase, Site } from './site.ts';
import { proveMarks } from './marks/marks.ts';

const SEEDS_PER_ROUND = 20;
const WRITES_PER_PHASE = 20;
/** Some parts must stay as the mistake left them, or there would be nothing to revert. */
const MOST_WRITES_DURING = 60;
const SITES = { mongo: mongoSite, redis: redisSite };

type Options = Omit<ConsoleOptions, 'lifetime'>;

/** `only`: a pattern of `marks/mongo`, `marks/redis`, `windows/mongo` and `windows/redis`. */
export const prove: Prove = async (count, { seed = 1, only = '' } = {}) => {
  const parts: ProofResult[] = [];
  for (const [part, proveOne] of Object.entries({ marks: proveMarks, windows: proveIn }))
    for (const name of (['mongo', 'redis'] as const).filter((each) => new RegExp(only).test(`${part}/${each}`)))
      parts.push(await proveOne(name, seed, count));
  return joined(parts);
};

async function proveIn(name: keyof typeof SITES, first: number, count: number): Promise<ProofResult> {
  const lifetime = new Lifetime(`revert in ${name}`);
  try {
    const servers = await serversIn(lifetime);
    const [folder, passphrase] = [await servers.newFolder('console'), 'the passphrase of this proof'];
    const site = await SITES[name](servers, {
      lifetime,
      passphrase,
      dataFolder: await servers.newFolder('saver'),
      storeFolder: join(folder, 'store'),
    });
    const rows = [[`${name} seeds`, 'wrong before', 'writes during', 'resumed', 'ended', 'seeds that fail']];
    let failed = 0;
    for (let from = first; from < first + count; from += SEEDS_PER_ROUND) {
      const seeds = Array.from({ length: Math.min(SEEDS_PER_ROUND, first + count - from) }, (_, index) => from + index);
      const { figures, faults } = await round(site, seeds, {
        ...site.options,
        folder,
        passphrase,
        profile: { id: 'bench' },
      });
      rows.push(
        [`${from}–${seeds.at(-1)}`, ...figures.map(String), String(faults.length)],
        ...faults.map((fault) => [fault]),
      );
      failed += faults.length;
      if (count > SEEDS_PER_ROUND) console.error(`${name}: ${failed} failed up to seed ${seeds.at(-1)}`);
    }
    return {
      rows,
      closing: `${name}: ${count - failed} of ${count} seeds equal a server that never had the mistake.`,
      ...verdictOf(count, failed, []),
    };
  } finally {
    await lifetime.dispose();
  }
}

async function round(site: Site, seeds: readonly number[], options: Options) {
  drawLimits(seeds[0]!);
  const random = seededRandom(seeds[0]!);
  const trials = seeds.map(site.trial);
  const write = (phase: Phase) =>
    Promise.all(
      trials.map(async (trial) => {
        for (let left = WRITES_PER_PHASE; left > 0; left -= 1) await trial.write(phase);
      }),
    );
  const compare = () => Promise.all(trials.map((trial) => trial.differences()));
  await site.clear();
  await Promise.all(trials.map((trial) => trial.fill()));
  await site.backup();
  await write('before');
  const from = await site.now();
  await Promise.all(trials.map((trial) => trial.mistake()));
  if (random() < 0.3) await site.wipe?.();
  const to = await site.now();
  await write('after');
  const wrong = (await compare()).flat().length;

  let during = 0;
  /** Clients write for as long as `work` takes. */
  const underLoad = async <Result>(work: Promise<Result>): Promise<Result> => {
    let isOver = false;
    const clients = trials.map(async (trial) => {
      for (let left = MOST_WRITES_DURING / 2; left > 0 && !isOver; left -= 1, during += 1)
        await Promise.all([trial.write('during'), delay(300 * random())]);
    });
    return (await Promise.all([work.finally(() => (isOver = true)), ...clients]))[0];
  };
  // Its clients pop from their lists, which makes those queues. The twin judges each key alone; the proof of applications judges queues.
  const window = { from, to, queues: 'merge' };
  const parameters = { ...window, rate: String(Math.ceil((wrong + 1) / 4)) };
  const child = fork(new URL('child.ts', import.meta.url), [JSON.stringify({ options, parameters })], { execArgv: [] });
  const exited = once(child, 'exit');
  const [runId] = await Promise.race([once(child, 'message'), exited]);
  if (typeof runId !== 'string') throw new Error('the console ended before it had started the revert');
  await underLoad(delay(1000 * random()).then(() => (child.kill('SIGKILL'), exited)));

  const lifetime = new Lifetime('second console');
  try {
    const desk = await startConsole({ ...options, lifetime });
    let [state, resumed] = [await untilEnded(desk.app, runId), 0];
    const writing = Promise.withResolvers<void>();
    const onState = ({ run, steps }: RunState) =>
      (run.endedMs !== null || (run.status === 'running' && Object.values(steps).some(({ progress }) => progress))) &&
      writing.resolve();
    lifetime.add(desk.app.watch('run.watch', { runId }, { onState, onEnd: () => undefined }));
    const resuming = (async () => {
      // The lease of the killed console has to run out first, and the failover may cost the new one its own.
      for (; state.run.status === 'interrupted'; resumed += 1)
        ({ state } = await waitFor(() => takeWayOut(desk, runId, 'resume'), { intervalMs: 500 }));
    })();
    await Promise.race([writing.promise, resuming]);
    await underLoad(Promise.all([resuming, delay(1000 * random()).then(site.failover)]));
    const afterFirst = await compare();
    const second = await untilEnded(desk.app, await beginRun(desk, 'backup.revert', window));
    const ofRuns = [state, second].flatMap(({ run }) =>
      ['done', 'incomplete'].includes(run.status) ? [] : [`a run ended ${run.status}: ${run.error?.message}`],
    );
    const faults = (await compare()).flatMap((afterSecond, index) => {
      const [fault] = [...ofRuns, ...afterFirst[index]!, ...afterSecond.map((each) => `after a second run: ${each}`)];
      return fault ? [`seed ${seeds[index]}: ${fault}`] : [];
    });
    return { figures: [wrong, during, resumed, state.run.status], faults };
  } finally {
    await lifetime.dispose();
  }
}
