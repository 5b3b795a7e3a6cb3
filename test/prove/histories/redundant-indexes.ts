// Every index that Marsad calls redundant is dropped. No query that it could serve may get a worse plan, as `explain` counts it, and the
// server must still refuse the duplicates that it refused and expire what it expired.

import type { Collection, Document } from 'mongodb';
import type { Prove } from '../proof.ts';
import { build, documentWith, FIELDS, refused, valuesOf, type Index, type IndexSet } from './indexes/generate.ts';
import { trySets, type Failure, type Trial } from './indexes/trials.ts';

export const prove: Prove = async (count, options = {}) => {
  const { sets, holding, judged, ...result } = await trySets(dropRedundant, 'called redundant', count, options);
  const closing = `${holding} of ${sets} index sets lose nothing without their ${judged} redundant indexes.`;
  return { ...result, closing };
};

const dropRedundant: Trial = async ({ database, marsad: { app, profileId } }, set) => {
  const collection = database.collection(`c${set.seed}`);
  const built = await build(database, collection.collectionName, set);
  const { rows } = await app.call('mongo.indexes', { profileId });
  const names = rows.flatMap(({ namespace, name, finding }) =>
    namespace === collection.namespace && finding === 'redundant' ? [name] : [],
  );
  if (names.length === 0) return { judged: 0, failures: [] };
  const dropped = built.filter(({ name }) => names.includes(name));
  const queries = dropped.flatMap((index) => queriesFor(index, collection.collectionName, set));
  const observe = async () => ({
    costs: await Promise.all(queries.map((query) => costOf(collection, query))),
    duties: await dutiesOf(collection, dropped, set),
  });
  const before = await observe();
  for (const name of names) await collection.dropIndex(name);
  const after = await observe();
  const without = `without ${names.join(', ')}`;
  const failures: Failure[] = [
    ...before.duties
      .filter((duty) => !after.duties.includes(duty))
      .map((duty) => ({ kind: 'a constraint is lost', detail: `${without}, the server no longer ${duty}` })),
    ...queries.flatMap((query, place) => {
      const [was, is] = [before.costs[place]!, after.costs[place]!];
      const detail = `${without}, ${textOf(query)} goes from ${textOf(was)} to ${textOf(is)}`;
      const kind = worseIn(was, is);
      return kind === null ? [] : [{ kind, detail }];
    }),
  ];
  return { judged: names.length, failures };
};

const textOf = (value: unknown): string =>
  JSON.stringify(value, (_name, each: unknown) => (each instanceof Map ? [...each] : each));

/** For each prefix of the key: equality, a range behind it, the order of the rest, a covered projection, a count and distinct values. */
function queriesFor({ key: written, options }: Index, name: string, set: IndexSet): readonly Document[] {
  const key = written.map(([field, kind]) => [field.endsWith('$**') ? 'sub.x' : field, kind] as const);
  const collation = options['collation'] === undefined ? {} : { collation: options['collation'] as Document };
  const projection = Object.fromEntries([['_id', 0], ...key.map(([field]) => [field, 1])]);
  return valuesOf(set)
    .slice(0, 2)
    .flatMap((values) =>
      key.flatMap(([next], length): Document[] => {
        const equal = Object.fromEntries(key.slice(0, length).map(([field]) => [field, scalarOf(values[field])]));
        const filter = { ...equal, [next]: scalarOf(values[next]) };
        const sort = new Map(key.slice(length).filter(([, kind]) => typeof kind === 'number'));
        return [
          { find: name, filter },
          { find: name, filter, projection },
          { find: name, filter: { ...equal, [next]: { $gte: 'a' } } },
          { find: name, filter: equal, sort },
          { count: name, query: filter },
          { distinct: name, key: next, query: equal },
        ];
      }),
    )
    .map((query) => ({ ...query, ...collation }));
}

const scalarOf = (value: unknown): unknown => (Array.isArray(value) ? value[0] : value) ?? null;

interface Cost {
  readonly keys: number;
  readonly documents: number;
  readonly scans: boolean;
  readonly sorts: boolean;
}

/** The bounds of a plan hold the keys of a collation, which are not UTF-8. */
const COLLATION_KEYS = { enableUtf8Validation: false };

/** Null: the server refuses the query. */
async function costOf({ db }: Collection, query: Document): Promise<Cost | null> {
  const reply = await db.command({ explain: query, verbosity: 'executionStats' }, COLLATION_KEYS).catch(refused);
  if (reply === false) return null;
  const { queryPlanner, executionStats } = reply['stages']?.[0]['$cursor'] ?? reply;
  const plan = JSON.stringify([queryPlanner.winningPlan, reply['stages']?.slice(1)]);
  return {
    keys: executionStats.totalKeysExamined,
    documents: executionStats.totalDocsExamined,
    scans: plan.includes('"COLLSCAN"'),
    sorts: /"SORT"|"\$sort"/.test(plan),
  };
}

function worseIn(was: Cost | null, is: Cost | null): string | null {
  if (was === null || was.scans) return null;
  if (is === null) return 'a query fails';
  if (is.scans) return 'a query scans the collection';
  if (is.sorts && !was.sorts) return 'a query sorts in memory';
  if (is.documents > was.documents) return 'a query reads more documents';
  // Some stages count the key at which they stop, and others do not.
  return is.keys > was.keys + 1 ? 'a query reads more keys' : null;
}

let fresh = 1_000;

/** What the server enforces. For each index, two documents are offered that have nothing in common but its fields. */
async function dutiesOf(collection: Collection, indexes: readonly Index[], set: IndexSet): Promise<readonly string[]> {
  const duties = (await collection.indexes())
    .filter(({ expireAfterSeconds }) => expireAfterSeconds !== undefined)
    .map(({ name }) => `expires documents by ${name}`);
  if (set.options['timeseries'] !== undefined) return duties; // it has no unique indexes
  for (const { name, key } of indexes) {
    const same = Object.fromEntries(key.map(([field]) => [field, (fresh += 1)]));
    const twins = [0, 1].map(() =>
      documentWith(Object.fromEntries(FIELDS.map((field) => [field, same[field] ?? (fresh += 1)]))),
    );
    if ((await collection.insertMany(twins).catch(refused)) === false) duties.push(`refuses duplicates of ${name}`);
    await collection.deleteMany({ _id: { $in: twins.map(({ _id }) => _id) } });
  }
  return duties;
}
