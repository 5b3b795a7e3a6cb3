// Proof: on generated deployments, the board says whether an application is served, and no run that ends "done" has harmed it.

import { availableParallelism, loadavg } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { Lifetime } from '../../shared/lifetime.ts';
import { lacksTestServer } from '../fixtures/test-servers.ts';
import { Draw, type Case } from './clients/case.ts';
import { startEngine, type Engine } from './clients/marsad.ts';
import { drawMongoCase } from './clients/mongo/generate.ts';
import { play, type Tally, type Violation } from './clients/play.ts';
import { drawRedisCase } from './clients/redis/generate.ts';
import type { Prove } from './proof.ts';

/** Cases mostly wait, so several are played side by side. */
const LANES = { redis: 7, mongo: 3 };
/** Above this load average only the first lanes begin new cases. */
const MAX_LOAD = 4 * availableParallelism();
const LANES_UNDER_LOAD = { redis: 3, mongo: 1 };
const MONGO_SHARE = 0.25;
const MAX_SEEDS_SEARCHED = 100_000;

interface Seeded {
  readonly seed: number;
  readonly whole: Case;
  /** Indexes of the lines that are played. */
  readonly kept: readonly number[];
}

type Failure = Seeded & { readonly violation: Violation };

export const prove: Prove = async (count, { seed = 1, only = '' } = {}) => {
  const lifetime = new Lifetime('clients proof');
  const counts = new Map<string, number>();
  const tally: Tally = (what) => void counts.set(what, (counts.get(what) ?? 0) + 1);
  const failures = new Map<string, Failure[]>();
  let played = 0;

  async function work(engine: Engine, queue: Seeded[], yieldsToLoad: boolean): Promise<void> {
    while (queue.length > 0) {
      if (yieldsToLoad && loadavg()[0]! > MAX_LOAD) {
        await delay(1000);
        continue;
      }
      const next = queue.shift()!;
      const beganMs = performance.now();
      const failure = await attempt(engine, next, tally);
      played += 1;
      const seconds = ((performance.now() - beganMs) / 1000).toFixed(1);
      const verdict = failure ? `${nameOf(failure)}: ${failure.violation.detail}` : 'holds';
      console.error(`seed ${next.seed}  ${seconds} s  ${next.whole.label}  ${verdict}`);
      if (failure === undefined) continue;
      const alike = failures.get(nameOf(failure)) ?? [];
      failures.set(nameOf(failure), alike);
      if (alike.push(failure) > 1) continue;
      alike[0] = await shrink(failure, (shorter) => attempt(engine, shorter, () => {}));
      console.error(describe(alike).join('\n'));
    }
  }

  try {
    const engine = await startEngine(lifetime);
    const queues = Map.groupBy(await choose(count, seed, only), ({ whole }) => whole.area);
    await Promise.all(
      [...queues].flatMap(([area, queue]) =>
        Array.from({ length: LANES[area] }, (_, lane) => work(engine, queue, lane >= LANES_UNDER_LOAD[area])),
      ),
    );
  } finally {
    await lifetime.dispose();
  }
  const lacking = await lacksTestServer('mongo-8.0');
  const failed = [...failures.values()].flat().length;
  return {
    rows: [...tableOf(counts), [], ...[...failures.values()].flatMap(describe).map((line) => [line])],
    closing: `${played} of ${count} seeds played, ${failed} failed in ${failures.size} ways.`,
    holds: played > 0 && failed === 0,
    notRun: lacking ? [`other server versions: ${lacking}`] : [],
  };
};

/** `only` is either the numbers of the lines to keep, or a pattern that the text of a case has to match. */
async function choose(count: number, firstSeed: number, only: string): Promise<Seeded[]> {
  const numbers = /^\d+(,\d+)*$/.test(only) ? only.split(',').map((number) => Number(number) - 1) : undefined;
  const pattern = new RegExp(numbers ? '' : only, 's');
  const hasCondaForge = !(await lacksTestServer('mongo-8.0'));
  const chosen: Seeded[] = [];
  for (let seed = firstSeed; chosen.length < count && seed < firstSeed + MAX_SEEDS_SEARCHED; seed += 1) {
    const draw = new Draw(seed);
    const whole: Case = (draw.chance(MONGO_SHARE) ? drawMongoCase : drawRedisCase)(draw, hasCondaForge);
    const kept = [...whole.lines.keys()].filter((index) => numbers?.includes(index) ?? true);
    if (pattern.test([whole, ...whole.lines].map(({ label }) => label).join('\n'))) chosen.push({ seed, whole, kept });
  }
  return chosen;
}

async function attempt(engine: Engine, seeded: Seeded, tally: Tally): Promise<Failure | undefined> {
  const { whole, kept } = seeded;
  const violation = await play(engine, { ...whole, lines: kept.map((index) => whole.lines[index]!) }, tally);
  return violation && { ...seeded, kept: kept.slice(0, violation.linesBegun), violation };
}

/** Leaves out one line after the other, and keeps every shorter case that fails in the same way. */
async function shrink(failure: Failure, tryOut: (shorter: Seeded) => Promise<Failure | undefined>): Promise<Failure> {
  let shortest = failure;
  for (const index of failure.kept.slice(0, -1).toReversed()) {
    const again = await tryOut({ ...shortest, kept: shortest.kept.filter((each) => each !== index) });
    if (again && nameOf(again) === nameOf(failure)) shortest = again;
  }
  return shortest;
}

function nameOf({ violation }: Failure): string {
  return `${violation.property} (${violation.subject})`;
}

function describe(alike: readonly Failure[]): string[] {
  const { seed, whole, kept, violation } = alike[0]!;
  return [
    `${nameOf(alike[0]!)}, seeds ${alike.map((each) => each.seed).join(' ')}`,
    `    ${whole.label}`,
    ...kept.map((index) => `    ${index + 1}. ${whole.lines[index]!.label}`),
    `    ${violation.detail}`,
    `    npm run prove -- clients --seed ${seed} --count 1 --only ${kept.map((index) => index + 1).join(',') || 0}`,
  ];
}

function tableOf(counts: ReadonlyMap<string, number>): string[][] {
  const ends = ['done', 'refused', 'stopped'];
  const names = [...counts.keys()].sort();
  const runbooks = new Set(names.filter((name) => name.includes('\t')).map((name) => name.split('\t')[0]!));
  return [
    ['runbook', ...ends],
    ...[...runbooks].map((id) => [id, ...ends.map((end) => String(counts.get(`${id}\t${end}`) ?? 0))]),
    [],
    ...names.filter((name) => !name.includes('\t')).map((name) => [name, String(counts.get(name))]),
  ];
}
