// Generated histories are backed up in the middle and restored to a point in time: whole and by name, beside and in place. The result has
// to be what the server itself said at that time. Two of five histories go on while their backup copies.
// Seeds go to MongoDB 7.0, 8.0, 6.0 and 8.3 in turn; `--only restores/8.3` gives all to one.

import { join } from 'node:path';
import { Lifetime } from '../../../shared/lifetime.ts';
import { startConsole } from '../../fixtures/console.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { findTestServer, lacksTestServer } from '../../fixtures/test-servers.ts';
import { drawLimits, verdictOf, type Prove, seededRandom } from '../proof.ts';
import {
  type Cast,
  castOf,
  type Command,
  inventRestores,
  inventStep,
  linesOf,
  shortened,
  type Step,
  USERS,
} from './restores/history.ts';
import { connectTo } from './restores/server.ts';
import { type Case, shrink } from './restores/shrink.ts';
import { SourceCrashed, tryHistory, type World } from './restores/trial.ts';
import { upTo } from './restores/values.ts';

const VERSIONS = ['7.0', '8.0', '6.0', '8.3'] as const;
type Version = (typeof VERSIONS)[number];

/** The small run does not download MongoDB 8.3, so its few seeds go to the other two. */
const MIN_COUNT_FOR_ALL = 10;

/** Shrinking takes as long as dozens of seeds, so only the first kinds of failure get it. */
const MAX_SHRUNK = Number(process.env['MARSAD_HISTORIES_SHRUNK'] ?? 3);

interface Tally {
  seeds: number;
  holding: number;
  commands: number;
  restores: number;
  compared: number;
  /** Commands and options that the server accepted at least once. */
  readonly words: Set<string>;
  /** Seeds that are not judged, because a command of the history itself ended the server. */
  readonly crashes: string[];
}

/** By kind of failure: where it was seen, and its first case. */
type Failures = Map<string, { readonly seeds: string[]; readonly example: Case }>;

export const prove: Prove = async (count, { seed: first = 1, only = '' } = {}) => {
  const versions =
    only === '' && count < MIN_COUNT_FOR_ALL
      ? VERSIONS.slice(0, -1)
      : VERSIONS.filter((version) => version.startsWith(only));
  const failures: Failures = new Map();
  const notRun: string[] = [];
  const rows = [['MongoDB', 'seeds', 'hold', 'commands', 'commands and options', 'restores', 'collections compared']];
  const crashes: string[][] = [];
  const all = { seeds: 0, holding: 0, compared: 0 };
  for (const [turn, version] of versions.entries()) {
    const seeds = Array.from({ length: count }, (_, index) => first + index).filter(
      (seed) => (seed - first) % versions.length === turn,
    );
    if (seeds.length === 0) continue;
    const lacking = version !== '7.0' && (await lacksTestServer(`mongo-${version}`));
    if (lacking) notRun.push(`MongoDB ${version}: ${lacking}`);
    if (lacking) continue;
    // A proof starts a server for each seed, which a small run has no time for. The lab's cannot hold what 8.3 wrote.
    const tally = await proveOn(version, seeds, failures, count >= MIN_COUNT_FOR_ALL && version !== '8.3');
    const figures = [tally.seeds, tally.holding, tally.commands, tally.words.size, tally.restores, tally.compared];
    rows.push([version, ...figures.map(String)]);
    crashes.push(...tally.crashes.map((crash) => [crash]));
    for (const figure of ['seeds', 'holding', 'compared'] as const) all[figure] += tally[figure];
  }
  return {
    rows: [
      ...rows,
      ...crashes,
      ...[...failures].flatMap(([kind, { seeds, example }]) => reportOf(kind, seeds, example)),
    ],
    closing: `${all.holding} of ${all.seeds} histories are restored as the server said they were.`,
    ...verdictOf(all.compared, failures.size, notRun),
  };
};

async function proveOn(
  version: Version,
  seeds: readonly number[],
  failures: Failures,
  provesReplays: boolean,
): Promise<Tally> {
  let lifetime = new Lifetime('histories');
  const tally: Tally = { seeds: 0, holding: 0, commands: 0, restores: 0, compared: 0, words: new Set(), crashes: [] };
  try {
    let world = await startWorld(version, lifetime, provesReplays);
    for (const seed of seeds) {
      drawLimits(seed);
      const random = seededRandom(seed);
      const restores = inventRestores(random);
      const outcome = await tryHistory(
        world,
        inventHistory(castOf(random, world.server), seed % 2 === 0, seed % 5 < 2),
        restores,
      ).catch((error: unknown) => {
        if (!(error instanceof SourceCrashed)) throw error;
        tally.crashes.push(shortened(`Seed ${seed} is not judged: MongoDB ${version} crashed at ${error.message}`));
      });
      if (!outcome) {
        await lifetime.dispose();
        lifetime = new Lifetime('histories');
        world = await startWorld(version, lifetime, provesReplays);
        continue;
      }
      tally.seeds += 1;
      tally.holding += Number(outcome.failures.length === 0);
      tally.commands += outcome.accepted.length;
      tally.restores += outcome.restores;
      tally.compared += outcome.compared;
      for (const word of outcome.accepted.flatMap(wordsOf)) tally.words.add(word);
      for (const failure of outcome.failures) {
        console.error(shortened(`seed ${seed} on ${version}: ${failure.kind}: ${failure.detail}`));
        const found = { steps: outcome.steps, failure };
        if (!failures.has(failure.kind))
          failures.set(failure.kind, {
            seeds: [],
            example: failures.size < MAX_SHRUNK ? await shrink(world, found) : found,
          });
        failures.get(failure.kind)!.seeds.push(`${seed} on ${version}`);
      }
    }
    return tally;
  } finally {
    await lifetime.dispose();
  }
}

/** One server and one engine for all seeds of a version. Nothing expires, or the source would change by itself. */
async function startWorld(version: Version, lifetime: Lifetime, provesReplays: boolean): Promise<World> {
  const servers = await serversIn(lifetime);
  const set = await servers.mongoSet({
    members: [{}],
    args: ['--setParameter', 'ttlMonitorEnabled=false', '--setParameter', 'minSnapshotHistoryWindowInSeconds=30'],
    ...(version !== '7.0' && { program: (await findTestServer(`mongo-${version}`)).path }),
  });
  const mongo = { seeds: set.seeds, name: set.name };
  return {
    provesReplays,
    server: await connectTo(set.members[0]!.port, lifetime),
    marsad: await startConsole({ lifetime, folder: join(servers.folder, 'console'), mongo }),
  };
}

async function* inventHistory(cast: Cast, hasUsers: boolean, isSlow: boolean): AsyncGenerator<Step> {
  async function* steps(least: number, most: number): AsyncGenerator<Step> {
    for (let left = least + upTo(cast.random, most - least); left > 0; left -= 1) yield await inventStep(cast);
  }
  if (hasUsers) yield USERS;
  yield* steps(3, 25);
  if (isSlow) {
    yield 'slow backup';
    yield* steps(10, 40);
  }
  yield 'backup';
  yield* steps(3, 30);
  yield 'point in time';
  yield* steps(1, 6);
}

/** `collMod`, `collMod validator`, `collMod index.hidden`. */
function wordsOf({ body }: Command): string[] {
  const [command, ...options] = body.fields();
  const nested = options.flatMap(([name, value]) => {
    const documents =
      name === 'indexes' ? value.items() : /^(index|timeseries)$/.test(name) && value.type === 0x03 ? [value] : [];
    return [name, ...documents.flatMap((each) => each.fields().map(([inner]) => `${name}.${inner}`))];
  });
  return [command![0], ...nested.map((option) => `${command![0]} ${option}`)];
}

function reportOf(kind: string, seeds: readonly string[], { steps, failure }: Case): string[][] {
  const { way, of, to, afterLoss } = failure.restore;
  const lines = [
    `${kind} (seed ${seeds.slice(0, 8).join(', ')}; ${seeds.length} in all)`,
    ...steps.flatMap(linesOf).map((line) => `  ${line}`),
    `  -- ${afterLoss ? 'drop everything, ' : ''}restore ${of} to the ${to}, ${way}`,
    `  ${shortened(failure.detail)}`,
  ];
  return [[], ...lines.map((line) => [line])];
}
