// The first copy and the catching up, beside a peer. Each turn has new servers, and the clock stops when the target has the data, whatever the mover says.

import assert from 'node:assert/strict';
import { loadavg } from 'node:os';
import { Lifetime } from '../../../shared/lifetime.ts';
import { SYSTEM_LABELS, type MovedSystem } from '../../../shared/model/move.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { median, showProgress, turns, type BenchRow } from '../bench.ts';
import { beginMeasuring, type Measured } from '../measured.ts';
import { CONTESTS, type Moving } from './movers.ts';
import { timeOf } from './program.ts';
import { areEqual, inBatches, ITEMS, untilEqual, type Store } from './stores.ts';

const ITEM_NAMES = { redis: 'keys', mongo: 'documents' } as const;
const LEAST_COPY_RATIO = { redis: 1.5, mongo: 1 } as const;
/** No mover writes fewer keys or documents at once, so a sample with this step has one of each batch. */
const SAMPLE_STEP = 100;

interface FirstCopy extends Measured {
  /** Until the target had its first key or document. */
  readonly firstMs: number;
  /** Until the mover had only the following left. */
  readonly wholeMs: number;
}

/** Makes a first copy with Marsad and with the peer in turn, and then lets `measure` go on. */
async function inTurns<Figures extends Measured>(
  system: MovedSystem,
  measure: (copy: FirstCopy, source: Store, moving: Moving) => Promise<Figures>,
) {
  const contest = CONTESTS[system];
  const runs = { marsad: [] as Figures[], peer: [] as Figures[] };
  for (let turn = 1; turn <= turns(3); turn += 1)
    for (const who of ['marsad', 'peer'] as const) {
      const lifetime = new Lifetime('move');
      try {
        const servers = await serversIn(lifetime);
        const source = await contest.startSource(servers);
        await source.fill(ITEMS[system]);
        const indexes = (await source.indexes()).length;
        const moving = await contest[who].begin(servers, source);
        const figures = await measure(await timeFirstCopy(moving, ITEMS[system], indexes), source, moving);
        runs[who].push(figures);
        showProgress(`turn ${turn} of ${turns(3)}, ${contest[who].name}: ${seconds([figures.ms])}`);
      } finally {
        await lifetime.dispose();
      }
    }
  return runs;
}

async function timeFirstCopy({ startMs, target, copier, copied }: Moving, items: number, indexes: number) {
  const after = async (what: string, isSo: () => Promise<boolean>) =>
    (await timeOf(what, isSo, copier?.failed)) - startMs;
  const firstMs = await after('the copy has begun', async () => (await target.count()) > 0);
  const isWhole = async () => (await target.count()) >= items && (await target.indexes()).length === indexes;
  const ms = await after('the target has everything', isWhole);
  const used = copier?.measured() ?? { cpuSeconds: null, peakBytes: null };
  await copied?.();
  return { ...used, ms, firstMs, wholeMs: performance.now() - startMs } satisfies FirstCopy;
}

const seconds = (ms: readonly number[]): string => `${(median(ms) / 1000).toFixed(2)} s`;

function rateRow(
  system: MovedSystem,
  runs: Readonly<Record<'marsad' | 'peer', readonly Measured[]>>,
  row: { name: string; count: number; unit: string; least: number; notes: readonly string[] },
): BenchRow {
  const { name, lacks } = CONTESTS[system].peer;
  const rate = (all: readonly Measured[]): number => row.count / (median(all.map(({ ms }) => ms)) / 1000);
  const ofBoth = (figure: (run: Measured) => number | null, print: (middle: number) => string): string =>
    [runs.marsad, runs.peer]
      .map((all) => median(all.flatMap((run) => figure(run) ?? [])))
      .map((middle) => (Number.isNaN(middle) ? '?' : print(middle)))
      .join(' against ');
  const notes = [
    ...(lacks ? [`the bar is that of a peer, and ${lacks} names none`] : []),
    ...row.notes,
    `processor ${ofBoth(
      ({ cpuSeconds }) => cpuSeconds,
      (middle) => `${middle.toFixed(1)} s`,
    )}`,
    `memory ${ofBoth(
      ({ peakBytes }) => peakBytes,
      (middle) => `${(middle / 1e6).toFixed(0)} MB`,
    )}`,
    `load average ${loadavg()[0]!.toFixed(1)}`,
  ];
  return {
    name: row.name,
    ours: rate(runs.marsad),
    peer: { name, value: rate(runs.peer) },
    unit: row.unit,
    bar: `≥ ${row.least}×`,
    ...(lacks && { holds: null }),
    note: notes.join('; '),
  };
}

/** It counts from the start of the program. No peer compares, so the comparison that ends `move.start` has a row of its own. */
export async function* firstCopyRows(system: MovedSystem): AsyncGenerator<BenchRow> {
  const runs = await inTurns(system, async (copy, source, { target }) => {
    assert.ok(await areEqual([source, target]), 'The sides differ after the first copy.');
    return copy;
  });
  const [count, unit, name] = [ITEMS[system], `${ITEM_NAMES[system]}/s`, `First copy of ${SYSTEM_LABELS[system]}`];
  const [ours, theirs] = [runs.marsad, runs.peer].map((all) => seconds(all.map(({ firstMs }) => firstMs)));
  const notes = [`${count} ${ITEM_NAMES[system]}`, `the first is there after ${ours} against ${theirs}`];
  const row = rateRow(system, runs, { name, count, unit, least: LEAST_COPY_RATIO[system], notes });
  yield row;
  const wholeMs = runs.marsad.map((each) => each.wholeMs);
  yield {
    name: `${name}, with Marsad's comparison`,
    ours: count / (median(wholeMs) / 1000),
    peer: row.peer,
    unit,
    bar: null,
    note: `move.start ends after ${seconds(wholeMs)}`,
  };
}

/** The same in every turn. */
function uniformNumbers(count: number, below: number): number[] {
  let state = 1;
  return Array.from({ length: count }, () => (state = (state * 48_271) % 2_147_483_647) % below);
}

/** The follower is suspended while the source is written to, so it finds the whole backlog in the log, and its start does not count. */
export async function* catchUpRows(system: MovedSystem): AsyncGenerator<BenchRow> {
  const numbers = uniformNumbers(Math.ceil(ITEMS[system] / 2), ITEMS[system]);
  const sample = numbers.filter((_, at) => at % SAMPLE_STEP === 0 || at >= numbers.length - SAMPLE_STEP);
  const runs = await inTurns(system, async (_copy, source, moving) => {
    const [{ target }, { pid, failed }] = [moving, await moving.follow()];
    /** The returned function waits until the target has these as the source has them now. It asks little until the last is there. */
    async function expecting(awaited: readonly number[]): Promise<() => Promise<number>> {
      const values = await source.read(awaited);
      const hasLast = async (count: number): Promise<boolean> =>
        (await target.read(awaited.slice(-count))).every((value, at) => value === values.at(at - count));
      return () =>
        timeOf('the target has the writes', async () => (await hasLast(1)) && hasLast(awaited.length), failed);
    }
    await source.write([0]);
    await (
      await expecting([0])
    )();
    process.kill(pid, 'SIGSTOP');
    const [untilThere, measure, startMs] = await inBatches(numbers.length, (places) =>
      source.write(places.map((at) => numbers[at]!)),
    )
      .then(async () => [await expecting(sample), await beginMeasuring(pid), performance.now()] as const)
      .finally(() => process.kill(pid, 'SIGCONT'));
    let endMs = await untilThere();
    const used = await measure();
    if (!(await areEqual([source, target]))) {
      showProgress('The sample was there before the rest, so this turn includes the time of the hashing.');
      await untilEqual([source, target]);
      endMs = performance.now();
    }
    return { ...used, ms: endMs - startMs };
  });
  yield rateRow(system, runs, {
    name: `Catching up on ${SYSTEM_LABELS[system]}`,
    count: numbers.length,
    unit: 'writes/s',
    least: 2,
    notes: [`${numbers.length} writes to ${new Set(numbers).size} of ${ITEMS[system]} ${ITEM_NAMES[system]}`],
  });
}
