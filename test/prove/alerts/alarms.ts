// Every fault brings exactly its own alert, with its cause in the first line, and one more when it is over.

import { pollUntil } from '../../../main/lab/servers/until.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import { startConsole, type ConsoleOptions, type TestConsole } from '../../fixtures/console.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import type { ProofOptions, ProofResult } from '../proof.ts';
import { clusterFaults, NODE_FAULTS, setFaults, type Fault } from './faults.ts';
import { listen, whatOf } from './told.ts';

/** What is so when Marsad begins to watch is told later, and together. */
const SETTLED_MS = 25_000;
/** A slow machine is no fault of the product. */
const TOLD_MS = 240_000;
const OVER_MS = 360_000;

/** `count`: how many of the faults. Those of different servers happen at the same time, each in front of a console of its own. */
export async function prove(count: number, { only }: ProofOptions = {}): Promise<ProofResult> {
  const lifetime = new Lifetime('alarms');
  try {
    const { redisCluster, redisNode, mongoSet, newFolder } = await serversIn(lifetime);
    let left = count;
    const trials: (() => Promise<string[][]>)[] = [];
    async function on<Servers>(
      all: readonly Fault<Servers>[],
      start: () => Promise<Servers>,
      seedsOf: (servers: Servers) => Partial<ConsoleOptions>,
    ): Promise<void> {
      const faults = all.filter(({ name }) => new RegExp(only ?? '').test(name)).slice(0, left);
      left -= faults.length;
      if (faults.length === 0) return;
      const servers = await start();
      const about: ConsoleOptions = { lifetime, folder: await newFolder(), face: 'browser', ...seedsOf(servers) };
      const console = await startConsole({ ...about, profile: { stores: [] } });
      trials.push(() => tryAll(console, faults, servers, lifetime));
    }
    const alone = () => redisNode({ settings: { save: '3600 1', 'enable-protected-configs': 'yes' } });
    // They start one after the other: in one process, each would hold up the others.
    for (const harm of ['killed', 'silent'] as const) {
      await on(clusterFaults(harm), redisCluster, ({ seeds }) => ({ redisSeeds: seeds }));
      await on(setFaults(harm), mongoSet, ({ seeds, name }) => ({ mongo: { seeds, name } }));
    }
    await on(NODE_FAULTS, alone, ({ port }) => ({ redisSeeds: [`127.0.0.1:${port}`] }));
    const rows = (await Promise.all(trials.map((trial) => trial()))).flat();
    const wrong = rows.filter(([, , verdict]) => verdict !== 'right').length;
    return {
      rows: [['fault', 'told after', '', 'messages'], ...rows],
      closing: `${rows.length} faults, ${wrong} without exactly their own alert.`,
      holds: rows.length > 0 && wrong === 0,
    };
  } finally {
    await lifetime.dispose();
  }
}

async function tryAll<Servers>(
  console: TestConsole,
  faults: readonly Fault<Servers>[],
  servers: Servers,
  lifetime: Lifetime,
): Promise<string[][]> {
  const { app, profileId } = console;
  const told = listen(console);
  lifetime.add(told.stop);
  await waitFor(() =>
    app
      .call('recorder.events', { profileId, fromMs: Date.now() - 3_600_000, toMs: Date.now() })
      .then(({ sinceMs }) => sinceMs !== null),
  );
  await new Promise((resolve) => setTimeout(resolve, SETTLED_MS));
  const rows: string[][] = [];
  for (const { name, begin } of faults) {
    const before = told.all().length;
    const news = () => told.all().slice(before);
    const hitMs = Date.now();
    const { says, end } = await begin(servers);
    // The table says where there was none.
    await pollUntil(() => news().length > 0, { what: name, timeoutMs: TOLD_MS }).catch(() => undefined);
    const tookMs = (news()[0]?.atMs ?? Number.NaN) - hitMs;
    await end();
    const isOver = (): boolean => news().some((alert) => whatOf(alert) === 'over');
    await pollUntil(isOver, { what: name, timeoutMs: OVER_MS }).catch(() => undefined);
    const heard = news();
    const isRight = heard.length === 2 && new RegExp(says).test(heard[0]!.title.en) && whatOf(heard[1]!) === 'over';
    rows.push([
      name,
      Number.isNaN(tookMs) ? 'never' : `${Math.round(tookMs / 1000)} s`,
      isRight ? 'right' : 'WRONG',
      heard.map((alert) => `${whatOf(alert)}: ${alert.title.en}`).join(' | '),
    ]);
    process.stderr.write(`${rows.at(-1)!.join('  ')}\n`); // all of them take ten minutes
  }
  return rows;
}
