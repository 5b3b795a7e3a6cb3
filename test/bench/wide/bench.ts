// Every reading command, plan and screen on a tiny and on a large deployment. It prints each timing as it goes, and ends with the ten worst.
// MARSAD_BENCH_ONLY is a pattern of names, such as `^plan` or `^screen`. MARSAD_BENCH_SHAPE=flat takes large data of another shape.

import assert from 'node:assert/strict';
import { Lifetime } from '../../../shared/lifetime.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { showProgress, type BenchRow } from '../bench.ts';
import { MAX_MEMORY_MB } from '../measured.ts';
import { LARGE, startDeployment, TINY, type Shape } from './deployment.ts';
import { PATIENCE_MS, timeCommand, timeScreens, type Timing } from './timings.ts';
import { READS_ALL, workOn } from './work.ts';

const WORST = 10;
/** The exit codes of a plan for Sentinel on a cluster, for example. */
const DOES_NOT_APPLY: readonly (number | null)[] = [2, 4];
const MOST_BLOCKED_MS = 50;
const SCREEN_MS = 1000;
/** A console reads its board all the time, so a smaller count says nothing. */
const LEAST_COMMANDS = 200;

const describe = ({
  code,
  ms,
  cpuSeconds,
  peakBytes,
  redisCommands,
  blockedMs,
  mongoCommands,
  examined,
}: Timing): string =>
  `exit ${code}, ${(ms / 1000).toFixed(1)} s, processor ${cpuSeconds?.toFixed(1)} s, ${Math.round((peakBytes ?? 0) / 1e6)} MB, ` +
  `Redis ${redisCommands} commands and ${blockedMs} ms, MongoDB ${mongoCommands} commands and ${examined} documents`;

async function timeAll(shape: Shape, applies: (name: string) => boolean): Promise<ReadonlyMap<string, Timing>> {
  const [lifetime, timings] = [new Lifetime('wide'), new Map<string, Timing>()];
  const only = new RegExp(process.env['MARSAD_BENCH_ONLY'] ?? '');
  const note = (name: string, timing: Timing): void => (
    timings.set(name, timing),
    showProgress(`${name}: ${describe(timing)}`)
  );
  try {
    const deployment = await startDeployment(await serversIn(lifetime), shape);
    const { work, lacking } = await workOn(deployment);
    showProgress(`These are not timed, because work.ts has no words for them: ${lacking.join(', ')}`);
    assert.equal(
      (await timeCommand(deployment, ['run', 'backup.take', 'verify=false', '--yes'], 10 * PATIENCE_MS)).code,
      0,
    );
    for (const { name, words } of work)
      if (only.test(name) && applies(name)) note(name, await timeCommand(deployment, words));
    for await (const [name, timing] of timeScreens(lifetime, deployment, (each) => only.test(each))) note(name, timing);
    return timings;
  } finally {
    await lifetime.dispose();
  }
}

/** The goal that the work is furthest from. Its figure is a multiple of that goal. */
function rowOf(name: string, tiny: Timing, large: Timing): BenchRow {
  const commandsOf = (timing: Timing): number => Math.max(LEAST_COMMANDS, timing.redisCommands + timing.mongoCommands);
  const isScreen = name.startsWith('screen ');
  const misses = {
    memory: (large.peakBytes ?? 0) / 1e6 / MAX_MEMORY_MB,
    blocking: large.blockedMs / MOST_BLOCKED_MS,
    ...(isScreen && { 'first content': large.ms / SCREEN_MS }),
    ...(!READS_ALL.test(name) && {
      processor: (large.cpuSeconds ?? 0) / (2 * Math.max(0.25, tiny.cpuSeconds ?? 0)),
      commands: commandsOf(large) / (2 * commandsOf(tiny)),
    }),
  };
  const [goal, ours] = Object.entries(misses).toSorted(([, a], [, b]) => b - a)[0]!;
  return {
    name: `${name}: ${goal}`,
    ours,
    peer: null,
    unit: 'of its goal',
    bar: '≤ 1 of its goal',
    holds: large.code !== null,
    note: describe(large),
  };
}

export async function bench(): Promise<readonly BenchRow[]> {
  const shape =
    LARGE[process.env['MARSAD_BENCH_SHAPE'] ?? 'usual'] ??
    assert.fail(`The shapes are ${Object.keys(LARGE).join(', ')}.`);
  const tiny = await timeAll(TINY, () => true);
  const large = await timeAll(shape, (name) => !DOES_NOT_APPLY.includes(tiny.get(name)!.code));
  const rows = Array.from(large, ([name, timing]) => rowOf(name, tiny.get(name)!, timing)).toSorted(
    (a, b) => b.ours - a.ours,
  );
  const missed = rows.filter(({ ours }) => ours > 1).length;
  return [
    ...rows.slice(0, WORST),
    { name: 'All that miss a goal', ours: missed, peer: null, unit: `of ${rows.length}`, bar: `≤ 0 of ${rows.length}` },
  ];
}
