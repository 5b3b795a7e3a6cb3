// Tries generated index sets on MongoDB 7.0, 8.0, 6.0 and 8.3 in turn, and shrinks the first failure of each kind.

import type { Db } from 'mongodb';
import { Lifetime } from '../../../../shared/lifetime.ts';
import { startConsole, type TestConsole } from '../../../fixtures/console.ts';
import { serversIn } from '../../../fixtures/servers.ts';
import { findTestServer, lacksTestServer } from '../../../fixtures/test-servers.ts';
import { verdictOf, type ProofOptions } from '../../proof.ts';
import { inventIndexSet, linesOf, shrink, type IndexSet } from './generate.ts';

export interface World {
  readonly database: Db;
  readonly marsad: TestConsole;
  /** Saves this text as the connection's wanted indexes. */
  declare(indexes: string): Promise<void>;
}

export interface Failure {
  readonly kind: string;
  readonly detail: string;
}

export interface Outcome {
  /** How many indexes were judged. */
  readonly judged: number;
  readonly failures: readonly Failure[];
}

/** It finds the database empty. */
export type Trial = (world: World, set: IndexSet) => Promise<Outcome>;

const VERSIONS = ['7.0', '8.0', '6.0', '8.3'] as const;
/** A short run stays on one server, because starting one takes longer than these seeds. */
const SEEDS_IN_A_ROW = 5;

/** `judgedAs`: heads the column of the indexes that were judged. */
export async function trySets(trial: Trial, judgedAs: string, count: number, options: ProofOptions) {
  const { seed: first = 1, only = '' } = options;
  const versions = VERSIONS.filter((version) => version.startsWith(only));
  const notRun: string[] = [];
  const rows = [['MongoDB', 'index sets', 'hold', judgedAs]];
  const failures = new Map<string, { readonly seeds: string[]; readonly lines: readonly string[] }>();
  const all = { sets: 0, holding: 0, judged: 0 };
  for (const [turn, version] of versions.entries()) {
    const seeds = Array.from({ length: count }, (_, place) => first + place).filter(
      (seed) => Math.floor((seed - first) / SEEDS_IN_A_ROW) % versions.length === turn,
    );
    if (seeds.length === 0) continue;
    const lacking = version !== '7.0' && (await lacksTestServer(`mongo-${version}`));
    if (lacking) {
      notRun.push(`MongoDB ${version}: ${lacking}`);
      continue;
    }
    const before = { ...all };
    const lifetime = new Lifetime(`index sets on ${version}`);
    try {
      const world = await startWorld(version, lifetime);
      const attempt = (set: IndexSet) => trial(world, set).finally(() => world.database.dropDatabase());
      for (const set of seeds.map(inventIndexSet)) {
        const outcome = await attempt(set);
        all.sets += 1;
        all.holding += Number(outcome.failures.length === 0);
        all.judged += outcome.judged;
        for (const [kind, [failure]] of Map.groupBy(outcome.failures, (each) => each.kind)) {
          if (!failures.has(kind)) failures.set(kind, { seeds: [], lines: await shortest(set, failure!, attempt) });
          failures.get(kind)!.seeds.push(`${set.seed} on ${version}`);
        }
      }
    } finally {
      await lifetime.dispose();
    }
    rows.push([
      version,
      ...(['sets', 'holding', 'judged'] as const).map((figure) => String(all[figure] - before[figure])),
    ]);
  }
  for (const [kind, { seeds, lines }] of failures)
    rows.push(
      [],
      [`${kind} (seed ${seeds.slice(0, 8).join(', ')}; ${seeds.length} in all)`],
      ...lines.map((line) => [`  ${line}`]),
    );
  return { ...all, rows, ...verdictOf(all.judged, failures.size, notRun) };
}

async function shortest(set: IndexSet, first: Failure, attempt: (set: IndexSet) => Promise<Outcome>) {
  let { detail } = first;
  const short = await shrink(set, async (candidate) => {
    const again = (await attempt(candidate)).failures.find(({ kind }) => kind === first.kind);
    detail = again?.detail ?? detail;
    return again !== undefined;
  });
  return [...linesOf(short), detail];
}

async function startWorld(version: (typeof VERSIONS)[number], lifetime: Lifetime): Promise<World> {
  const servers = await serversIn(lifetime);
  const set = await servers.mongoSet({
    members: [{}],
    ...(version !== '7.0' && { program: (await findTestServer(`mongo-${version}`)).path }),
  });
  const client = await set.connect();
  lifetime.add(() => client.close());
  const folder = await servers.newFolder('console');
  const mongo = { seeds: [...set.seeds], replicaSet: set.name };
  const marsad = await startConsole({ lifetime, folder, profile: { mongo } });
  const { app, profileId } = marsad;
  return {
    database: client.db('sets'),
    marsad,
    async declare(indexes) {
      const profile = {
        id: profileId,
        name: 'Test',
        environment: 'staging' as const,
        colour: '#5aa9e6',
        stores: [],
        mongo: { ...mongo, indexes },
      };
      await app.call('profiles.save', { profile, secrets: {}, keepSecrets: false });
      await app.call('profiles.connect', { profileId, secrets: {} });
    },
  };
}
