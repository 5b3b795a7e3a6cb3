// The oracle: what the server says of its collections, as `listCollections`, `listIndexes`, `dbHash` and `find` answer in bytes.

import type { Value } from './bson.ts';
import type { Server } from './server.ts';

export interface Collection {
  readonly database: string;
  readonly name: string;
  readonly type: string;
  /** One line for each fact: `option capped`, `index a unique`, `dbHash`, `documents`. */
  readonly facts: ReadonlyMap<string, string>;
}

/** By namespace. */
export type State = ReadonlyMap<string, Collection>;

const NOT_OF_USERS = new Set(['admin', 'config', 'local', 'marsad']);

export async function databasesOf(server: Server): Promise<string[]> {
  const reply = await server.run('admin', { listDatabases: 1, nameOnly: true });
  const names = reply.get('databases')!.items();
  return names.map((each) => each.get('name')!.string()).filter((name) => !NOT_OF_USERS.has(name));
}

export async function usersOf(server: Server): Promise<string[]> {
  return (await server.list('admin', { find: 'system.users' })).map((user) => user.get('_id')!.string());
}

export async function stateOf(server: Server): Promise<State> {
  const state = new Map<string, Collection>();
  for (const database of await databasesOf(server)) {
    const hashes = (await server.run(database, { dbHash: 1 })).get('collections')!;
    for (const entry of await server.list(database, { listCollections: 1 })) {
      const [name, type] = [entry.get('name')!.string(), entry.get('type')!.string()];
      // Views and time series are listed under their own names, too.
      if (name === 'system.views' || name.startsWith('system.buckets.')) continue;
      const facts = new Map(factsOf('option', entry.get('options')!));
      state.set(`${database}.${name}`, { database, name, type, facts });
      if (type === 'view') continue;
      for (const index of await server.list(database, { listIndexes: name }))
        for (const [fact, value] of factsOf(`index ${index.get('name')}`, index)) facts.set(fact, value);
      const stored = type === 'timeseries' ? `system.buckets.${name}` : name;
      const documents = (await server.list(database, { find: stored })).map(String);
      facts.set('documents', (facts.has('option capped') ? documents : documents.sort()).join('\n'));
      facts.set('dbHash', String(hashes.get(stored)));
      if (type === 'timeseries') facts.set('measurements', await measurementsOf(server, database, name));
    }
  }
  return state;
}

/** The order of options has no meaning. Nor has the type of a TTL: `collMod` stores a long, which `createIndexes` turns into an int. */
function factsOf(prefix: string, options: Value): [string, string][] {
  return options
    .fields()
    .map(([name, value]) => [`${prefix} ${name}`, String(name === 'expireAfterSeconds' ? value.number() : value)]);
}

/** The same buckets can answer differently if the server has not noticed that they hold dates before 1970. */
async function measurementsOf(server: Server, database: string, name: string): Promise<string> {
  const reply = await server.send(database, { count: name });
  return String(reply.get('n') ?? reply.get('codeName'));
}

/** An index beside has a TTL of decades, and a collection has none. */
const LASTING_SECONDS = 1_000_000_000;

export interface Difference {
  /** Without names and values, so that the same fault has the same kind in every history. */
  readonly kind: string;
  readonly detail: string;
}

/** `isBeside`: documents must not expire there. */
export function differenceOf(wanted: Collection, found: Collection | undefined, isBeside: boolean): Difference | null {
  const where = `${wanted.database}.${wanted.name}`;
  if (found?.type !== wanted.type) return { kind: `${wanted.type} is missing`, detail: where };
  for (const fact of new Set([...wanted.facts.keys(), ...found.facts.keys()])) {
    const [was, is] = [wanted.facts.get(fact), found.facts.get(fact)];
    const isTtl = isBeside && was !== undefined && fact.endsWith(' expireAfterSeconds');
    if (isTtl ? is === undefined || Number(is) >= LASTING_SECONDS : was === is) continue;
    const kind = `${wanted.type}: ${fact.replace(/ ".*"/, '')} differs`;
    return { kind, detail: `${where} ${fact}: ${around(was, is)} became ${around(is, was)}` };
  }
  return null;
}

/** The part of a text in which it first differs from the other. */
function around(text = 'absent', other = 'absent'): string {
  let at = 0;
  while (at < text.length && text[at] === other[at]) at += 1;
  return text.slice(Math.max(0, at - 60), at + 100).replaceAll('\n', ' ');
}
