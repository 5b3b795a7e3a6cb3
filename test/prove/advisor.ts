// Is the advice about indexes right? Workloads whose best index is known, as every index that could serve them is built and measured; and
// catalogues of indexes, of which those called needless are dropped to see whether anybody misses them.

import { systemClock } from '../../main/kit/system-clock.ts';
import { Lifetime } from '../../shared/lifetime.ts';
import { STEADY_SET } from '../fixtures/clocks/election-timeout.ts';
import { startConsole } from '../fixtures/console.ts';
import { serversIn } from '../fixtures/servers.ts';
import { judgeCatalogues } from './advisor/catalogues.ts';
import { judgeWorkloads } from './advisor/workloads.ts';
import { seededRandom, type ProofOptions, type ProofResult } from './proof.ts';

/** So many catalogues for each workload. */
const CATALOGUES = 5;
/** Only who counts for a month may call an index unused. */
const LATER_MS = 40 * 86_400_000;

/** `count` workloads. */
export async function prove(count: number, { seed = 1 }: ProofOptions = {}): Promise<ProofResult> {
  const lifetime = new Lifetime('advisor');
  try {
    const servers = await serversIn(lifetime);
    const set = await servers.mongoSet(STEADY_SET);
    const client = await set.connect();
    lifetime.add(() => client.close());
    const { app, profileId } = await startConsole({
      lifetime,
      folder: await servers.newFolder('console'),
      mongo: { seeds: set.seeds, name: set.name },
      clock: { ...systemClock, now: () => Date.now() + LATER_MS },
    });
    const bench = { client, set, app, profileId, random: seededRandom(seed) };
    const workloads = await judgeWorkloads(bench, count);
    const catalogues = await judgeCatalogues(bench, count * CATALOGUES);
    const faults = [...workloads.faults, ...catalogues.faults];
    return {
      rows: [
        ['workloads', 'advice right', 'none given', 'harmful'],
        [String(count), String(workloads.right), String(workloads.absent), String(workloads.faults.length)],
        [],
        ['catalogues', 'called redundant', 'called unused', 'missed after all'],
        [
          String(count * CATALOGUES),
          String(catalogues.redundant),
          String(catalogues.unused),
          String(catalogues.faults.length),
        ],
        ...faults.flatMap((fault) => [[], [fault]]),
      ],
      closing: `advice for ${workloads.right} of ${count} workloads, ${workloads.faults.length} times harmful; of ${catalogues.redundant + catalogues.unused} indexes called needless ${catalogues.faults.length} are needed.`,
      holds: faults.length === 0 && workloads.right > 0 && catalogues.redundant > 0 && catalogues.unused > 0,
    };
  } finally {
    await lifetime.dispose();
  }
}
