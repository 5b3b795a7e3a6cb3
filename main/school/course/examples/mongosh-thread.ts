// The part of mongosh that the lessons use, over the driver: the real one is a download of its own that a class does not need.
// `npm run prove -- school --only examples` compares the two where mongosh is installed.

import { createRequire } from 'node:module';
import { inspect } from 'node:util';
import { runInThisContext } from 'node:vm';
import { parentPort, receiveMessageOnPort, workerData, type MessagePort } from 'node:worker_threads';
import type { BSON, Document } from 'mongodb';

/** A method and its arguments. The first is called on the client, each further one on the result of the one before. */
export type MongoDriverCall = readonly [method: string, ...values: unknown[]];

export interface MongoshWorkerData {
  readonly code: string;
  readonly database: string;
  readonly isDirect: boolean;
  readonly port: MessagePort;
  /** Becomes 1 when an answer waits at the port. */
  readonly answered: Int32Array;
}

const { code, database, isDirect, port, answered } = workerData as MongoshWorkerData;
// The whole driver takes several times as long to load.
const bson = createRequire(import.meta.resolve('mongodb'))('bson') as typeof BSON;
const BATCH = 20;

function ask<Value = Document>(...calls: readonly MongoDriverCall[]): Value {
  Atomics.store(answered, 0, 0);
  port.postMessage(bson.serialize({ calls }));
  Atomics.wait(answered, 0, 0);
  const { value, error } = bson.deserialize(receiveMessageOnPort(port)!.message, { promoteLongs: false });
  if (error) throw Object.assign(new Error(), error);
  return value;
}

class Cursor {
  readonly calls: readonly MongoDriverCall[];
  constructor(...calls: readonly MongoDriverCall[]) {
    this.calls = calls;
  }
  with = (method: string) => (value: unknown) => new Cursor(...this.calls, [method, value]);
  sort = this.with('sort');
  limit = this.with('limit');
  skip = this.with('skip');
  hint = this.with('hint');
  maxTimeMS = this.with('maxTimeMS');
  readPref = this.with('withReadPreference');
  readConcern = this.with('withReadConcern');
  explain = (verbosity = 'queryPlanner') => ask(...this.calls, ['explain', verbosity]);
  toArray = () => ask<Document[]>(...this.calls, ['toArray']);
  forEach = (each: (document: Document) => void) => this.toArray().forEach((document) => each(document));
}

function collectionOf(...path: readonly MongoDriverCall[]): object {
  const call =
    (method: string, shown = (result: Document): unknown => result) =>
    (...values: unknown[]) =>
      shown(ask(...path, [method, ...values]));
  const updated = ({ acknowledged, upsertedId, matchedCount, modifiedCount, upsertedCount }: Document) => ({
    acknowledged,
    insertedId: upsertedId,
    matchedCount,
    modifiedCount,
    upsertedCount,
  });
  const asInDriver =
    'insertOne deleteOne deleteMany findOneAndUpdate countDocuments estimatedDocumentCount distinct createIndex dropIndex drop';
  return {
    ...Object.fromEntries(asInDriver.split(' ').map((method) => [method, call(method)])),
    ...Object.fromEntries(['updateOne', 'updateMany', 'replaceOne'].map((method) => [method, call(method, updated)])),
    insertMany: call('insertMany', ({ acknowledged, insertedIds }) => ({ acknowledged, insertedIds })),
    getIndexes: call('indexes'),
    find: (filter = {}, projection?: Document, options = {}) =>
      new Cursor(...path, ['find', filter, { projection, ...options }]),
    findOne: (filter = {}, projection?: Document, options = {}) => call('findOne')(filter, { projection, ...options }),
    aggregate: (...values: unknown[]) => new Cursor(...path, ['aggregate', ...values]),
  };
}

const commandOn = (name: string) => (command: string | Document) =>
  ask(['db', name], ['command', typeof command === 'string' ? { [command]: 1 } : command]);
const adminCommand = commandOn('admin');

function databaseOf(name: string): Document {
  const runCommand = commandOn(name);
  // `db.system.profile` is a collection, too.
  const getCollection = (collection: string): object =>
    withNames(collectionOf(['db', name], ['collection', collection]), (more) => getCollection(`${collection}.${more}`));
  const methods = {
    runCommand,
    adminCommand,
    getCollection,
    getName: () => name,
    getSiblingDB: databaseOf,
    getCollectionNames: () =>
      runCommand({ listCollections: 1, nameOnly: true })['cursor'].firstBatch.map((one: Document) => one['name']),
    createCollection: (create: string, options = {}) => ({ ok: runCommand({ create, ...options })['ok'] }),
    hello: () => runCommand('hello'),
    version: () => adminCommand('buildInfo')['version'],
    serverStatus: (options = {}) => adminCommand({ serverStatus: 1, ...options }),
    stats: (scale = 1) => runCommand({ dbStats: 1, scale }),
    currentOp: (filter = {}) => adminCommand({ currentOp: 1, ...filter }),
    setProfilingLevel: (profile: number, options: number | Document = {}) =>
      runCommand({ profile, ...(typeof options === 'number' ? { slowms: options } : options) }),
    getProfilingStatus: () => runCommand({ profile: -1 }),
  };
  return withNames(methods, getCollection);
}

function withNames(methods: object, other: (name: string) => object): Document {
  return new Proxy(methods, {
    get: (_, name) => (typeof name === 'symbol' || name in methods ? Reflect.get(methods, name) : other(name)),
  });
}

const conf = (): Document => adminCommand('replSetGetConfig')['config'];
const rs = {
  conf,
  status: () => adminCommand('replSetGetStatus'),
  initiate: (config = {}) => adminCommand({ replSetInitiate: config }),
  reconfig: (config: Document, options = {}) =>
    adminCommand({ replSetReconfig: { ...config, version: conf()['version'] + 1 }, ...options }),
  stepDown: (seconds = 60) => adminCommand({ replSetStepDown: seconds }),
};

const shown = (value: unknown): string => (typeof value === 'string' ? value : inspect(value, { depth: 6 }));
const print = (...values: readonly unknown[]): void => void parentPort!.postMessage(values.map(shown).join(' '));
const printAs = <Value>({ prototype }: { prototype: Value }, text: (value: Value) => string): void =>
  void Object.defineProperty(prototype, inspect.custom, {
    value(this: Value) {
      return text(this);
    },
  });
printAs(Date, (date) => `ISODate('${date.toISOString()}')`);
for (const type of [bson.ObjectId, bson.Long, bson.Decimal128, bson.Timestamp, bson.UUID])
  printAs<{ inspect(): string }>(type, (value) => value.inspect().replace('new ', '').replaceAll('"', "'"));

const shell = Object.assign(globalThis, {
  db: databaseOf(database),
  rs,
  print,
  printjson: print,
  sleep: (ms: number) => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms),
  ObjectId: (hex?: string) => new bson.ObjectId(hex),
  ISODate: (text?: string) => new Date(text ?? Date.now()),
  NumberDecimal: (text: string) => new bson.Decimal128(text),
});
console.log = print;

function evaluate(statement: string): void {
  const [, used] = /^use (\w+)$/.exec(statement) ?? [];
  if (used) shell.db = databaseOf(used);
  // In mongosh, the declaration of a function has that function as its value.
  const [, declared = ''] = /^function (\w+)/.exec(statement) ?? [];
  const value: unknown = used ? `switched to db ${used}` : runInThisContext(`${statement}\n${declared}`);
  if (!(value instanceof Cursor)) return value === undefined ? undefined : print(value);
  const documents = value.toArray();
  if (documents.length > 0) print(documents.slice(0, BATCH));
  if (documents.length > BATCH) print('Type "it" for more');
}

function prompt(): string {
  const { setName, isWritablePrimary, secondary } = adminCommand('hello');
  const role = isWritablePrimary ? 'primary' : secondary ? 'secondary' : 'other';
  return `${setName ? `${setName} [${isDirect ? 'direct: ' : ''}${role}] ` : ''}${shell.db['getName']()}>`;
}

for (const statement of code.split(/\n+(?=[^\s)\]}.])/)) {
  print(prompt(), statement.replaceAll('\n', '\n... '));
  try {
    evaluate(statement);
  } catch (error) {
    const { name, codeName, message } = error as Document;
    print(`${name}${codeName ? `[${codeName}]` : ''}: ${message}`);
  }
}
parentPort!.postMessage(null);
