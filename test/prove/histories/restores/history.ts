// A history is what clients did to a server, with a backup and a point in time among it, and the restores that are tried afterwards.
// Steps are invented while they run, from what the server lists, and are kept as plain commands so that a part of them can run again.

import { randomBytes } from 'node:crypto';
import { oneOf } from '../../proof.ts';
import { binary, type Options, ordered, type Value, valueOf, type Written } from './bson.ts';
import {
  collectionChange,
  collectionOptions,
  indexChanges,
  indexSpec,
  seriesOptions,
  viewOptions,
} from './definitions.ts';
import { isAccepted, type Server } from './server.ts';
import { anyDocument, anyId, anyValue, CODE, EMPTY_TIMESTAMP, type Random, several, upTo } from './values.ts';

export interface Command {
  readonly database: string;
  readonly body: Value;
}

export interface Commands {
  readonly commands: readonly Command[];
  /** Present if they run in one transaction. */
  readonly end?: 'commitTransaction' | 'abortTransaction';
}

/** After `slow backup` the commands run while it copies, and `backup` is its end. */
export type Step = Commands | 'slow backup' | 'backup' | 'point in time';

export interface Restore {
  readonly to: 'backup' | 'point in time';
  readonly way: 'beside' | 'cut over' | 'in place';
  /** What is asked for. `pick` chooses among the names that existed then. */
  readonly of: 'all' | 'database' | 'pattern' | 'collection';
  readonly pick: number;
  /** All databases and users are dropped first. */
  readonly afterLoss: boolean;
}

export interface History {
  readonly steps: readonly Step[];
  readonly restores: readonly Restore[];
}

const DATABASES = ['shop', 'shop', 'tenant', 'متجر', 'd'.repeat(63)];
const NAMES = ['orders', 'Orders', 'users', 'logs', 'a.b', '10', 'طلبات', 'a b/%2F', '__restore_x.y', '__proto__'];
/** A namespace has up to 255 bytes, and that of a time series 15 fewer. */
const LONG_NAMESPACES = [255, 240, 230];

/** The few names of one history: steps have to meet each other's collections. */
export interface Cast {
  readonly random: Random;
  readonly server: Server;
  readonly places: readonly Place[];
}

interface Place {
  readonly database: string;
  readonly name: string;
}

export function castOf(random: Random, server: Server): Cast {
  const databases = ['shop', oneOf(random, DATABASES)];
  const places = several(3 + upTo(random, 2), (index) => {
    const database = oneOf(random, databases);
    const room = oneOf(random, LONG_NAMESPACES) - Buffer.byteLength(`${database}.`);
    return { database, name: random() < 0.06 ? String(index).padEnd(room, 'n') : oneOf(random, NAMES) };
  });
  return { random, server, places };
}

const on = ({ database }: Pick<Place, 'database'>, body: Options): Command => ({ database, body: valueOf(body) });
const namespaceOf = ({ database, name }: Place): string => `${database}.${name}`;

export async function inventStep(cast: Cast): Promise<Commands> {
  const { random, server, places } = cast;
  const place = oneOf(random, places);
  const other = oneOf(random, places);
  const [entry] = await server.list(place.database, { listCollections: 1, filter: { name: place.name } });
  if (random() < 0.06) return { commands: [rareCommand(random, place)] };
  if (entry === undefined) return { commands: creation(random, place, other) };
  const has = (option: string): boolean => entry.get('options')!.get(option) !== undefined;
  if (has('viewOn')) {
    const { viewOn, pipeline } = viewOptions(random, other.name);
    const change =
      random() < 0.3 ? { drop: place.name } : { collMod: place.name, viewOn: viewOn!, pipeline: pipeline! };
    return { commands: [on(place, change)] };
  }
  const kind = random();
  if (kind < 0.22) return { commands: [write(random, place)] };
  if (kind < 0.28) {
    const commands = several(2 + upTo(random, 2), () => write(random, oneOf(random, [place, other])));
    return { commands, end: random() < 0.8 ? 'commitTransaction' : 'abortTransaction' };
  }
  if (kind < 0.68) return { commands: await indexCommands(cast, place) };
  if (kind < 0.84) return { commands: [on(place, { collMod: place.name, ...collectionChange(random, has) })] };
  return { commands: [replacement(random, place, other)] };
}

function creation(random: Random, place: Place, other: Place): Command[] {
  if (random() < 0.2) return [on(place, { create: place.name, ...viewOptions(random, other.name) })];
  const create = on(place, { create: place.name, ...collectionOptions(random) });
  const index = on(place, { createIndexes: place.name, indexes: [indexSpec(random)] });
  return [create, index, insert(random, place)].filter(() => random() < 0.85);
}

function insert(random: Random, place: Place): Command {
  const documents = several(1 + upTo(random, 7), () => anyDocument(random));
  return on(place, { insert: place.name, documents, ordered: false, bypassDocumentValidation: random() < 0.3 });
}

function write(random: Random, place: Place): Command {
  const q = oneOf<Written>(random, [{}, { _id: { $eq: anyId(random) } }, { n: { $lt: 150 } }, { 'meta.city': 'Aden' }]);
  const update = (u: Written, more: Options = { multi: true }): Command =>
    on(place, { update: place.name, updates: [{ q, u, ...more }] });
  return oneOf(random, [
    insert(random, place),
    insert(random, place),
    update({ $set: { x: anyValue(random) }, $inc: { n: 1 } }),
    update({ $set: { 'meta.city': 'Ibb' } }),
    update({ $push: { place: 1 }, $unset: { x: 1 }, $rename: { mail: 'post' } }),
    update([{ $set: { stamp: { $literal: oneOf(random, [EMPTY_TIMESTAMP, anyValue(random)]) } } }]),
    update(ordered(...anyDocument(random).fields().slice(1)), { multi: false }),
    on(place, { findAndModify: place.name, query: { _id: anyId(random) }, update: { $inc: { n: 1 } }, upsert: true }),
    on(place, { delete: place.name, deletes: [{ q, limit: upTo(random, 1) }] }),
  ]);
}

async function indexCommands({ random, server }: Cast, place: Place): Promise<Command[]> {
  const listed = await server.list(place.database, { listIndexes: place.name });
  const indexes = listed.filter((index) => index.get('name')!.string() !== '_id_');
  const kind = random();
  if (indexes.length === 0 || kind < 0.4)
    return [on(place, { createIndexes: place.name, indexes: several(1 + upTo(random, 1), () => indexSpec(random)) })];
  const index = oneOf(random, indexes);
  if (kind < 0.52) return [on(place, { dropIndexes: place.name, index: random() < 0.2 ? '*' : index.get('name')! })];
  const named = random() < 0.5 ? { name: index.get('name')! } : { keyPattern: index.get('key')! };
  // MongoDB crashes when a wildcard index is made unique or gets a TTL. The manual allows both for ordered indexes only.
  const isOrdered = !/\$\*\*|: "/.test(String(index.get('key')));
  return indexChanges(random)
    .filter((change) => isOrdered || !('unique' in change || 'expireAfterSeconds' in change))
    .map((change) => on(place, { collMod: place.name, index: { ...named, ...change } }));
}

/** Commands after which a name belongs to another collection, or to none. */
function replacement(random: Random, place: Place, other: Place): Command {
  const rename = { renameCollection: namespaceOf(place), to: namespaceOf(other), dropTarget: random() < 0.7 };
  const target = { db: other.database, coll: other.name };
  const aggregate = (stage: Options): Command => on(place, { aggregate: place.name, pipeline: [stage], cursor: {} });
  return oneOf(random, [
    on({ database: 'admin' }, rename),
    on({ database: 'admin' }, rename),
    on({ database: 'admin' }, rename),
    on(place, { drop: place.name }),
    on(place, { drop: place.name }),
    on(place, { convertToCapped: place.name, size: 100_000 }),
    on(place, { cloneCollectionAsCapped: place.name, toCollection: other.name, size: 2000 }),
    aggregate({ $out: target }),
    aggregate({ $out: { ...target, timeseries: seriesOptions(random) } }),
    aggregate({ $merge: { into: target } }),
  ]);
}

const USER = { createUser: 'app', pwd: 'only-in-this-proof', roles: [], mechanisms: ['SCRAM-SHA-1'] };

/** Applications sign in at `admin` or at their own database. */
export const USERS: Commands = { commands: ['admin', 'shop'].map((database) => on({ database }, USER)) };

function rareCommand(random: Random, place: Place): Command {
  return oneOf(random, [
    on(place, { dropDatabase: 1 }),
    on(place, { insert: 'system.js', documents: [{ _id: `twice${upTo(random, 3)}`, value: CODE }] }),
    on(place, USER),
    on({ database: 'admin' }, USER),
  ]);
}

/** Those that change nothing come first, so that the others find the servers as the history left them. */
export function inventRestores(random: Random): Restore[] {
  const restore = (way: Restore['way'], pointChance: number): Restore => ({
    to: random() < pointChance ? 'point in time' : 'backup',
    way,
    of: oneOf(random, ['all', 'all', 'all', 'database', 'pattern', 'collection'] as const),
    pick: random(),
    afterLoss: way !== 'beside' && random() < 0.5,
  });
  return [restore(random() < 0.4 ? 'beside' : 'cut over', 0.85), restore('in place', 0.5)];
}

/** Returns the commands that the server accepted. */
export async function runStep(server: Server, { commands, end }: Commands): Promise<readonly Command[]> {
  const transaction = { lsid: { id: binary(4, randomBytes(16)) }, txnNumber: 1n, autocommit: false };
  const accepted: Command[] = [];
  for (const [index, command] of commands.entries()) {
    const more = end ? { ...transaction, ...(index === 0 && { startTransaction: true }) } : {};
    if (isAccepted(await server.send(command.database, command.body, more))) accepted.push(command);
    else if (command.body.get('timeseries') && command.body.get('create')) await dropOrphanedBuckets(server, command);
  }
  if (end === undefined) return accepted;
  const ending = on({ database: 'admin' }, { [end]: 1 });
  return isAccepted(await server.send('admin', ending.body, transaction)) ? [...accepted, ending] : [];
}

/** A refused time series can leave its buckets behind. The server then answers for them when asked about a collection of that name. */
async function dropOrphanedBuckets(server: Server, { database, body }: Command): Promise<void> {
  const name = body.get('create')!.string();
  const [entry] = await server.list(database, { listCollections: 1, filter: { name } });
  if (entry === undefined) await server.send(database, { drop: `system.buckets.${name}` });
}

const MAX_LINE = 400;

export function linesOf(step: Step): readonly string[] {
  if (typeof step === 'string') return [`-- ${step}`];
  const lines = step.commands.map(({ database, body }) => shortened(`${database}: ${body}`).slice(0, MAX_LINE));
  return step.end ? ['startTransaction', ...lines, step.end] : lines;
}

/** Long names and large values are runs of one letter. */
export function shortened(text: string): string {
  return text.replaceAll(/(..?)\1{20,}/g, (run, letters: string) => `${letters}…(${run.length})`);
}
