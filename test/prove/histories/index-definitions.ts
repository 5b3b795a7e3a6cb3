// Generated indexes are built twice, by the driver and by `mongo.create-index`, and the server has to list the same definitions. Declared as
// they were typed, none is missing or differs. After `mongo.reindex` they are listed as before.

import { BSON, type Collection, type Document } from 'mongodb';
import { runRunbook } from '../../fixtures/console.ts';
import type { Prove } from '../proof.ts';
import { build, keyText, type Index } from './indexes/generate.ts';
import { trySets, type Failure, type Trial, type World } from './indexes/trials.ts';

/** One set takes a run for each of its indexes, and so about as long as this many seeds of the other parts. */
const SEEDS_PER_SET = 10;

export const prove: Prove = async (count, options = {}) => {
  const tried = await trySets(buildTwice, 'indexes built', Math.ceil(count / SEEDS_PER_SET), options);
  const closing = `${tried.holding} of ${tried.sets} index sets are built, recognised and rebuilt as the server defines them.`;
  return { ...tried, closing };
};

const buildTwice: Trial = async (world, set) => {
  const { database, marsad } = world;
  if (set.options['timeseries'] !== undefined) return { judged: 0, failures: [] }; // the runbooks refuse a time series
  const [model, copy] = [database.collection('model'), database.collection('copy')];
  const indexes = await build(database, 'model', set);
  await database.createCollection('copy', set.options);
  const failures: Failure[] = [];
  const run = (runbook: string, parameters: Readonly<Record<string, string>>) =>
    runRunbook(marsad, runbook, parameters).catch((error: Error) =>
      failures.push({ kind: `${runbook} fails`, detail: error.message.slice(0, 600) }),
    );
  const wanted = await definitionsIn(model);
  const compare = async (collection: Collection, kind: string): Promise<void> => {
    const found = await definitionsIn(collection);
    const odd = [...found.symmetricDifference(wanted)];
    if (odd.length > 0) failures.push({ kind, detail: odd.join(' / ') });
  };
  for (const index of indexes) await run('mongo.create-index', parametersOf(copy.namespace, index));
  if (failures.length === 0) await compare(copy, 'another index is built');
  failures.push(...(await unrecognised(world, model.namespace, indexes)));
  await run('mongo.reindex', { namespace: model.namespace, acceptUnguarded: 'true' });
  await compare(model, 'a reindex changes a definition');
  return { judged: indexes.length, failures };
};

function parametersOf(namespace: string, { name, key, options }: Index): Record<string, string> {
  const { unique, sparse, expireAfterSeconds, partialFilterExpression: only, collation, ...further } = options;
  const typed = Object.entries({ unique, sparse, expireAfterSeconds, only, collation, options: further })
    .filter(([, value]) => value !== undefined)
    .map(([parameter, value]) => [parameter, JSON.stringify(value)]);
  return { namespace, name, keys: keyText(key), ...Object.fromEntries(typed) };
}

/** With the types of their values and the order of their keys. The order of the options does not count, nor does one that is off. */
async function definitionsIn(collection: Collection): Promise<ReadonlySet<string>> {
  const rows = (await collection.listIndexes({ raw: true }).toArray()) as Uint8Array[];
  const texts = rows.map((bytes) => {
    const definition = BSON.deserialize(bytes, { promoteValues: false });
    const [, , , keyAt] = [...BSON.onDemand.parseToElements(bytes, 0)][Object.keys(definition).indexOf('key')]!;
    const fields = [...BSON.onDemand.parseToElements(bytes, keyAt)].map(([, at, length]) =>
      Buffer.from(bytes).toString('utf8', at, at + length),
    );
    const options = Object.entries(definition).filter(([, value]) => value !== false);
    return BSON.EJSON.stringify([fields, options.toSorted(([a], [b]) => (a < b ? -1 : 1))], { relaxed: false });
  });
  return new Set(texts);
}

async function unrecognised(
  { marsad: { app, profileId }, declare }: World,
  namespace: string,
  indexes: readonly Index[],
) {
  // A declaration says what an index is to be, and `prepareUnique` is only a step on the way there.
  const declared = indexes.filter(({ options }) => options['prepareUnique'] === undefined);
  const lines = declared.map(({ key, options: { background: _ignored, ...options } }) => {
    const typed = Object.entries(options as Document).map(([name, value]) => `, "${name}": ${JSON.stringify(value)}`);
    return `{keys: ${keyText(key)}${typed.join('')}}`;
  });
  await declare(`${namespace}: [${lines.join(', ')}]`);
  const { rows, declaredFault } = await app.call('mongo.indexes', { profileId });
  const odd = rows.filter(({ finding }) => finding === 'missing' || finding === 'differs');
  const found = rows.filter(({ kinds }) => kinds.includes('declared')).length;
  if (odd.length === 0 && found === declared.length) return [];
  const detail = odd.map(({ keys, finding, because }) => `${keys} ${finding} ${because ?? ''}`).join(', ');
  return [
    {
      kind: 'a declared index is not recognised',
      detail: declaredFault ?? `${found} of ${declared.length}: ${detail}`,
    },
  ];
}
