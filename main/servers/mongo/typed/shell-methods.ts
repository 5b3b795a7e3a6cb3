// The command that each of mongosh's methods sends. A method is listed only if it is one command: the others need a shell.

import type { Document } from 'mongodb';
import { documentEntries, documentFromEntries, isDocument } from '../values/documents.ts';

/** Thrown by a method that is given what mongosh would refuse, too. */
export class WrongArgumentsError extends Error {}

export interface ShellCommand {
  readonly command: Document;
  readonly isAdmin?: true;
  /** The part of the reply that the method returns. A reply with a cursor is the list of its documents. */
  readonly path?: readonly string[];
  /** The result where the reply has nothing at `path`. */
  readonly otherwise?: unknown;
}

type Method = (...args: unknown[]) => ShellCommand;
type CollectionMethod = (name: string, ...args: unknown[]) => ShellCommand;

function required<Value>(value: Value | undefined, fits = true): Value {
  if (value === undefined || !fits) throw new WrongArgumentsError();
  return value;
}

const documentOf = (value: unknown): Document => required(value as Document, isDocument(value));
const listOf = (value: unknown): unknown[] => required(value as unknown[], Array.isArray(value));
export const textOf = (value: unknown): string => required(value as string, typeof value === 'string');
export const optionsOf = (value: unknown = {}): Document => Object.fromEntries(documentEntries(documentOf(value)));

const on = (command: Document, ...path: string[]): ShellCommand => ({ command, path });
const onAdmin = (command: Document, ...path: string[]): ShellCommand => ({ command, path, isAdmin: true });
const commandOf = (value: unknown): Document => (typeof value === 'string' ? { [value]: 1 } : documentOf(value));
const concern = (writeConcern: unknown): Document => (writeConcern === undefined ? {} : { writeConcern });
const scaled = (options: unknown): Document => (typeof options === 'number' ? { scale: options } : optionsOf(options));
const first = (command: Document, ...path: string[]): ShellCommand => ({ ...on(command, ...path), otherwise: null });

function created(command: string, nameField: string, definition: unknown, writeConcern: unknown): ShellCommand {
  const { [nameField]: name, ...rest } = optionsOf(required(definition));
  return on({ [command]: textOf(name), ...rest, ...concern(writeConcern) });
}

const granting = (command: string, field: string): Record<string, Method> => ({
  [command]: (name, list, wait) => on({ [command]: textOf(name), [field]: listOf(list), ...concern(wait) }),
});

function aggregation(source: string | 1, args: readonly unknown[]): ShellCommand {
  const [pipeline, options, ...more] = Array.isArray(args[0]) ? args : [args.map(documentOf)];
  return on({ aggregate: required(source, more.length === 0), pipeline, cursor: {}, ...optionsOf(options) });
}

function currentOperations(filter: unknown = {}): ShellCommand {
  return onAdmin({ currentOp: 1, ...(typeof filter === 'boolean' ? { $all: filter } : optionsOf(filter)) });
}

/** The number of a method's parameters is the most that it takes, so none of them has a default. */
export const DATABASE_METHODS: Readonly<Record<string, Method>> = {
  runCommand: (command) => on(commandOf(command)),
  adminCommand: (command) => onAdmin(commandOf(command)),
  aggregate: (pipeline, options) => aggregation(1, [listOf(pipeline), options]),
  stats: (options) => on({ dbStats: 1, ...scaled(options) }),
  serverStatus: (options) => onAdmin({ serverStatus: 1, ...optionsOf(options) }),
  currentOp: (filter) => currentOperations(filter),
  killOp: (op) => onAdmin({ killOp: 1, op: required(op) }),
  hostInfo: () => onAdmin({ hostInfo: 1 }),
  version: () => onAdmin({ buildInfo: 1 }, 'version'),
  serverBuildInfo: () => onAdmin({ buildInfo: 1 }),
  serverCmdLineOpts: () => onAdmin({ getCmdLineOpts: 1 }),
  hello: () => onAdmin({ hello: 1 }),
  isMaster: () => onAdmin({ isMaster: 1 }),
  getCollectionNames: () => on({ listCollections: 1, nameOnly: true, authorizedCollections: true }, '*', 'name'),
  getCollectionInfos: (filter) => on({ listCollections: 1, filter: optionsOf(filter) }),
  createCollection: (name, options) => on({ create: textOf(name), ...optionsOf(options) }),
  createView: (name, viewOn, pipeline, options) =>
    on({ create: textOf(name), viewOn: textOf(viewOn), pipeline: listOf(pipeline), ...optionsOf(options) }),
  dropDatabase: (wait) => on({ dropDatabase: 1, ...concern(wait) }),
  getProfilingStatus: () => on({ profile: -1 }),
  getProfilingLevel: () => on({ profile: -1 }, 'was'),
  setProfilingLevel: (level, options) =>
    on({ profile: required(level), ...(typeof options === 'number' ? { slowms: options } : optionsOf(options)) }),
  getLogComponents: () => onAdmin({ getParameter: 1, logComponentVerbosity: 1 }, 'logComponentVerbosity'),
  getUsers: (options) => on({ usersInfo: 1, ...optionsOf(options) }, 'users'),
  getUser: (name, options) => first({ usersInfo: textOf(name), ...optionsOf(options) }, 'users', '0'),
  getRoles: (options) => on({ rolesInfo: 1, ...optionsOf(options) }, 'roles'),
  getRole: (name, options) => first({ rolesInfo: textOf(name), ...optionsOf(options) }, 'roles', '0'),
  createUser: (user, wait) => created('createUser', 'user', user, wait),
  createRole: (role, wait) => created('createRole', 'role', role, wait),
  updateUser: (name, update, wait) => on({ updateUser: textOf(name), ...optionsOf(update), ...concern(wait) }),
  updateRole: (name, update, wait) => on({ updateRole: textOf(name), ...optionsOf(update), ...concern(wait) }),
  changeUserPassword: (name, pwd) => on({ updateUser: textOf(name), pwd: textOf(pwd) }),
  dropUser: (name, wait) => on({ dropUser: textOf(name), ...concern(wait) }),
  dropRole: (name, wait) => on({ dropRole: textOf(name), ...concern(wait) }),
  ...granting('grantRolesToUser', 'roles'),
  ...granting('revokeRolesFromUser', 'roles'),
  ...granting('grantRolesToRole', 'roles'),
  ...granting('revokeRolesFromRole', 'roles'),
  ...granting('grantPrivilegesToRole', 'privileges'),
  ...granting('revokePrivilegesFromRole', 'privileges'),
  fsyncLock: () => onAdmin({ fsync: 1, lock: true }),
  fsyncUnlock: () => onAdmin({ fsyncUnlock: 1 }),
  rotateCertificates: () => onAdmin({ rotateCertificates: 1 }),
  shutdownServer: (options) => onAdmin({ shutdown: 1, ...optionsOf(options) }),
};

export const REPLICA_SET_METHODS: Readonly<Record<string, Method>> = {
  status: () => onAdmin({ replSetGetStatus: 1 }),
  conf: () => onAdmin({ replSetGetConfig: 1 }, 'config'),
  config: () => onAdmin({ replSetGetConfig: 1 }, 'config'),
  hello: DATABASE_METHODS['hello']!,
  isMaster: DATABASE_METHODS['isMaster']!,
  initiate: (config) => onAdmin({ replSetInitiate: optionsOf(config) }),
  stepDown: (seconds, catchUp) =>
    onAdmin({ replSetStepDown: seconds ?? 60, ...(catchUp !== undefined && { secondaryCatchUpPeriodSecs: catchUp }) }),
  freeze: (seconds) => onAdmin({ replSetFreeze: required(seconds) }),
  syncFrom: (host) => onAdmin({ replSetSyncFrom: textOf(host) }),
};

export const SHOW_TOPICS: Readonly<Record<string, ShellCommand>> = {
  dbs: onAdmin({ listDatabases: 1 }, 'databases'),
  databases: onAdmin({ listDatabases: 1 }, 'databases'),
  collections: DATABASE_METHODS['getCollectionNames']!(),
  tables: DATABASE_METHODS['getCollectionNames']!(),
  users: DATABASE_METHODS['getUsers']!(),
  roles: DATABASE_METHODS['getRoles']!({ showBuiltinRoles: true }),
};

/** The server takes a document without operators for a replacement, which `updateOne` must never become. */
function changeOf(change: unknown, isReplacement: boolean): unknown {
  const hasOperators = Array.isArray(change) || documentEntries(documentOf(change))[0]?.[0].startsWith('$') === true;
  return required(change, hasOperators !== isReplacement);
}

const STATEMENT_OPTIONS = new Set(['upsert', 'arrayFilters', 'hint', 'collation', 'sort']);

function written(command: Document, field: string, statement: Document, options: unknown): ShellCommand {
  const entries = Object.entries(optionsOf(options));
  const part = (isOwn: boolean) =>
    Object.fromEntries(entries.filter(([name]) => STATEMENT_OPTIONS.has(name) === isOwn));
  return on({ ...command, [field]: [{ ...statement, ...part(true) }], ...part(false) });
}

const updating =
  (multi: boolean, isReplacement = false): CollectionMethod =>
  (update, filter, change, options) =>
    written({ update }, 'updates', { q: documentOf(filter), u: changeOf(change, isReplacement), multi }, options);

const deleting =
  (limit: 0 | 1): CollectionMethod =>
  (name, filter, options) =>
    written({ delete: name }, 'deletes', { q: documentOf(filter), limit }, options);

function modified(findAndModify: string, filter: unknown, change: Document, options: unknown): ShellCommand {
  const { projection, returnDocument, returnNewDocument, ...rest } = optionsOf(options);
  const returned = {
    ...(projection && { fields: projection }),
    ...((returnDocument === 'after' || returnNewDocument === true) && { new: true }),
  };
  return on({ findAndModify, query: documentOf(filter), ...change, ...returned, ...rest }, 'value');
}

function found(find: string, filter: unknown = {}, projection?: unknown, options?: unknown): Document {
  return { find, filter: documentOf(filter), ...(projection != null && { projection }), ...optionsOf(options) };
}

function counted(aggregate: string, filter: unknown = {}, options?: unknown): ShellCommand {
  const { skip, limit, ...rest } = optionsOf(options);
  const pipeline = [
    { $match: documentOf(filter) },
    skip && { $skip: skip },
    limit && { $limit: limit },
    { $count: 'n' },
  ];
  return { ...on({ aggregate, pipeline: pipeline.filter(Boolean), cursor: {}, ...rest }, '0', 'n'), otherwise: 0 };
}

function indexed(createIndexes: string, key: unknown, options: unknown): ShellCommand {
  const name = documentEntries(documentOf(key)).flat().join('_');
  return on({ createIndexes, indexes: [documentFromEntries(Object.entries({ key, name, ...optionsOf(options) }))] });
}

const hiding =
  (hidden: boolean): CollectionMethod =>
  (collMod, index) =>
    on({
      collMod,
      index: { ...(typeof index === 'string' ? { name: index } : { keyPattern: documentOf(index) }), hidden },
    });

export const COLLECTION_METHODS: Readonly<Record<string, CollectionMethod>> = {
  find: (name, filter, projection, options) => on(found(name, filter, projection, options)),
  findOne: (name, filter, projection, options) => first({ ...found(name, filter, projection, options), limit: 1 }, '0'),
  aggregate: (name, ...args) => aggregation(name, args),
  countDocuments: (name, filter, options) => counted(name, filter, options),
  count: (name, filter, options) => counted(name, filter, options),
  estimatedDocumentCount: (count, options) => on({ count, ...optionsOf(options) }, 'n'),
  distinct: (distinct, key, query, options) =>
    on({ distinct, key: textOf(key), query: documentOf(query ?? {}), ...optionsOf(options) }, 'values'),
  getIndexes: (listIndexes) => on({ listIndexes }),
  stats: (collStats, options) => on({ collStats, ...scaled(options) }),
  dataSize: (collStats) => on({ collStats }, 'size'),
  storageSize: (collStats) => on({ collStats }, 'storageSize'),
  totalIndexSize: (collStats) => on({ collStats }, 'totalIndexSize'),
  validate: (validate, options) =>
    on({ validate, ...(typeof options === 'boolean' ? { full: options } : optionsOf(options)) }),
  insertOne: (insert, document, options) => on({ insert, documents: [documentOf(document)], ...optionsOf(options) }),
  insertMany: (insert, documents, options) => on({ insert, documents: listOf(documents), ...optionsOf(options) }),
  updateOne: updating(false),
  updateMany: updating(true),
  replaceOne: updating(false, true),
  deleteOne: deleting(1),
  deleteMany: deleting(0),
  findOneAndUpdate: (name, filter, change, options) =>
    modified(name, filter, { update: changeOf(change, false) }, options),
  findOneAndReplace: (name, filter, change, options) =>
    modified(name, filter, { update: changeOf(change, true) }, options),
  findOneAndDelete: (name, filter, options) => modified(name, filter, { remove: true }, options),
  createIndex: (name, key, options) => indexed(name, key, options),
  dropIndex: (dropIndexes, index) => on({ dropIndexes, index: required(index, index !== '*') }),
  dropIndexes: (dropIndexes, index) => on({ dropIndexes, index: index ?? '*' }),
  hideIndex: hiding(true),
  unhideIndex: hiding(false),
  reIndex: (reIndex) => on({ reIndex }),
  drop: (drop, options) => on({ drop, ...optionsOf(options) }),
};

/** The methods of a cursor that set the field of the same name. */
export const CURSOR_OPTIONS: ReadonlySet<string> = new Set([
  ...['sort', 'limit', 'skip', 'projection', 'hint', 'collation'],
  ...['comment', 'maxTimeMS', 'min', 'max', 'allowDiskUse', 'batchSize'],
]);
