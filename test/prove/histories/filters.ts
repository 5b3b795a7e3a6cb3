// A typed filter selects the same documents as the driver does with the same BSON: in a search, in the printed plan, in a deletion, in an
// archive and as a validator. A value that is shown can be pasted into a filter. Ten seeds in a row go to one version of MongoDB.

import { join } from 'node:path';
import fc from 'fast-check';
import { MongoServerError } from 'mongodb';
import { Lifetime } from '../../../shared/lifetime.ts';
import { startConsole } from '../../fixtures/console.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { findTestServer, lacksTestServer } from '../../fixtures/test-servers.ts';
import { verdictOf, type Prove } from '../proof.ts';
import { documentsOf, type Filter, filtersOn } from './filters/queries.ts';
import {
  archive,
  deletion,
  find,
  idsIn,
  plannedRule,
  shownValue,
  type Use,
  validator,
  type World,
} from './filters/uses.ts';
import { EXTREMES, neighbours } from './filters/values.ts';

const VERSIONS = ['7.0', '8.0', '6.0', '8.3'] as const;
type Version = (typeof VERSIONS)[number];

const SEARCHES_PER_SEED = 12;
const PASTES_PER_SEED = 4;
const RUNS = Object.entries({ deletion, archive, validator });

interface Fault {
  readonly kind: string;
  readonly example: string;
}

interface Tally {
  seeds: number;
  holding: number;
  filters: number;
  /** They select some documents and not all, so a wrong value can show. */
  selective: number;
}

/** By kind of fault: the seeds that show it, and its first case, shrunk. */
type Faults = Map<string, { readonly seeds: number[]; readonly example: string }>;

export const prove: Prove = async (count, { seed: first = 1 } = {}) => {
  const faults: Faults = new Map();
  const notRun: string[] = [];
  const rows = [['MongoDB', 'seeds', 'hold', 'filters', 'select some but not all']];
  const tallies: Tally[] = [];
  const allSeeds = Array.from({ length: count }, (_, index) => first + index);
  const byVersion = Map.groupBy(allSeeds, (seed) => VERSIONS[Math.floor(seed / 10) % VERSIONS.length]!);
  for (const [version, seeds] of byVersion) {
    const lacking = version !== '7.0' && (await lacksTestServer(`mongo-${version}`));
    if (lacking) notRun.push(`MongoDB ${version}: ${lacking}`);
    else {
      const tally = await proveOn(version, seeds, faults);
      tallies.push(tally);
      rows.push([version, ...[tally.seeds, tally.holding, tally.filters, tally.selective].map(String)]);
    }
  }
  const sum = (figure: keyof Tally) => tallies.reduce((total, tally) => total + tally[figure], 0);
  const reports = [...faults].flatMap(([kind, { seeds, example }]) => [
    [],
    [`${kind} (seed ${seeds.slice(0, 8).join(', ')}; ${seeds.length} in all)`],
    [`  ${example}`],
  ]);
  return {
    rows: [...rows, ...reports],
    closing: `In ${sum('holding')} of ${sum('seeds')} seeds, typed filters select what the driver selects.`,
    ...verdictOf(sum('selective'), faults.size, notRun),
  };
};

async function proveOn(version: Version, seeds: readonly number[], faults: Faults): Promise<Tally> {
  const lifetime = new Lifetime(`filters on ${version}`);
  const tally: Tally = { seeds: 0, holding: 0, filters: 0, selective: 0 };
  try {
    const servers = await serversIn(lifetime);
    const program = version === '7.0' ? {} : { program: (await findTestServer(`mongo-${version}`)).path };
    const set = await servers.mongoSet({ members: [{}], ...program });
    const client = await set.connect();
    lifetime.add(() => client.close());
    const mongo = { seeds: set.seeds, name: set.name };
    const marsad = await startConsole({ lifetime, folder: join(servers.folder, 'console'), mongo });
    for (const seed of seeds) {
      const holds = await trySeed({ marsad, db: client.db('shop') }, seed, tally, faults);
      tally.seeds += 1;
      tally.holding += Number(holds);
    }
    return tally;
  } finally {
    await lifetime.dispose();
  }
}

async function trySeed(place: Omit<World, 'documents'>, seed: number, tally: Tally, faults: Faults): Promise<boolean> {
  const values = [...EXTREMES, ...fc.sample(neighbours, { seed, numRuns: 10 }).flat()];
  const world = { ...place, documents: documentsOf(values) };
  await world.db.collection('source').deleteMany({});
  await world.db.collection('source').insertMany(world.documents, { forceServerObjectId: true });
  let holds = true;

  /** The first case of each kind of fault is shrunk to one of the same kind. */
  async function check<Case>(
    cases: fc.Arbitrary<Case>,
    numRuns: number,
    faultOf: (each: Case, tally?: Tally) => Promise<Fault | null>,
  ) {
    const options = { seed, numRuns, unbiased: true };
    for (const each of fc.sample(cases, options)) {
      const fault = await faultOf(each, tally);
      if (fault === null) continue;
      holds = false;
      console.error(`seed ${seed}: ${fault.kind}: ${fault.example}`);
      if (!faults.has(fault.kind)) {
        const lacksFault = fc.asyncProperty(cases, async (smaller) => (await faultOf(smaller))?.kind !== fault.kind);
        const { counterexample } = await fc.check(lacksFault, options);
        const shortest = (counterexample && (await faultOf(counterexample[0]))) ?? fault;
        faults.set(fault.kind, { seeds: [], example: shortest.example });
      }
      const { seeds } = faults.get(fault.kind)!;
      if (!seeds.includes(seed)) seeds.push(seed);
    }
  }

  const filters = filtersOn(values);
  const uses: (readonly [string, Use, number])[] = [
    ['search', find, SEARCHES_PER_SEED],
    ['printed plan', plannedRule, 2],
    [...RUNS[seed % RUNS.length]!, 1],
  ];
  for (const [name, use, numRuns] of uses)
    await check(filters, numRuns, (filter, counted) => compare(world, name, use, filter, counted));
  await check(fc.nat(values.length - 1), PASTES_PER_SEED, async (id, counted) => {
    const bson = new Map([['$expr', { $eq: [{ v: '$v' }, { $literal: { v: values[id]![0]!.bson } }] }]]);
    const text = `{$expr: {$eq: [{v: '$v'}, {$literal: ${await shownValue(world, id)}}]}}`;
    return compare(world, 'pasted value', find, { bson, text }, counted);
  });
  return holds;
}

async function compare(
  world: World,
  name: string,
  use: Use,
  { bson, text }: Filter,
  tally?: Tally,
): Promise<Fault | null> {
  const expected = await idsIn(world.db, 'source', bson).catch((error: unknown) => {
    if (error instanceof MongoServerError) return null;
    throw error;
  });
  if (tally) {
    tally.filters += 1;
    tally.selective += Number(expected !== null && expected.length > 0 && expected.length < world.documents.length);
  }
  const found = await use(world, text).catch((error: Error) => error);
  const fault = (kind: string, detail: string): Fault => ({ kind: `${name}: ${kind}`, example: `${text}  ${detail}` });
  if (found instanceof Error) return expected === null ? null : fault('a valid filter fails', found.message);
  if (expected === null) return fault('a filter that the server refuses is accepted', '');
  const wrong = found.filter((id) => !expected.includes(id));
  const missed = expected.filter((id) => !found.includes(id));
  if (wrong.length > 0) return fault('selects other documents', `${wrong.length} too many, ${missed.length} missed`);
  return missed.length > 0 ? fault('misses documents', `${missed.length} of ${expected.length}`) : null;
}
