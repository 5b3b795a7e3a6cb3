// Brings the indexes and options of a dropped collection back, into the one that the application may have created since. Whatever would
// delete or refuse a newer document is left out and named.

import type { Collection, Document, MongoClient } from 'mongodb';
import type { UnrevertedSchemaChange } from '../../../../shared/model/revert.ts';
import { appError, errorPart } from '../../../kit/app-error.ts';
import {
  comparableIndexes,
  diffCollectionMetadata,
  isIdOrClusteredIndex,
  withoutIcuVersion,
  type CollectionMetadata,
} from '../../../servers/mongo/collections/metadata.ts';
import { namespaceOf, type Namespace } from '../../../servers/mongo/collections/names.ts';
import type { CollectionDefinition } from '../../mongo/oplog/model/catalogue.ts';
import { buildIndexes, isAcceptedByServer } from '../../../servers/mongo/collections/build-indexes.ts';
import { MEMBER_RECONNECT_TIMEOUT_MS } from '../../../servers/mongo/transient-errors.ts';
import { readLiveCollectionDefinition } from './live-documents.ts';
import { mongoTimeMs } from '../../../servers/mongo/clock.ts';
import { createSearchIndexes } from '../../../servers/mongo/collections/search-indexes.ts';

export interface CollectionRecreatePlan {
  readonly collection: CollectionDefinition;
  /** The options to create it with. Null if it exists. */
  readonly create: Document | null;
  readonly indexes: readonly Document[];
  /** Set once the documents are back, because they may be older than the validator. */
  readonly modify: Document;
  readonly skipped: readonly UnrevertedSchemaChange[];
}

type Reason = UnrevertedSchemaChange['reason'];

const VALIDATION = ['validator', 'validationLevel', 'validationAction'];
const MODIFIABLE = new Set([...VALIDATION, 'changeStreamPreAndPostImages']);

/** The option that keeps a collection from being merged document by document, if it has one. */
export function whyNotMergeable({ type, options }: Pick<CollectionDefinition, 'type' | 'options'>): string | undefined {
  return type === 'timeseries' ? 'timeseries' : ['capped', 'encryptedFields'].find((option) => options[option]);
}

export function requireRevertibleCollection(collection: CollectionDefinition): void {
  const kind = whyNotMergeable(collection);
  if (kind) throw appError('unsupported', 'revert.not-mergeable', { namespace: namespaceOf(collection), kind });
}

/** Only reads. */
export async function planCollectionRecreate(
  client: MongoClient,
  collection: CollectionDefinition,
  signal: AbortSignal,
): Promise<CollectionRecreatePlan> {
  const namespace = namespaceOf(collection);
  const [live, mayModify] = await Promise.all([
    readLiveCollectionDefinition(client, collection),
    mayCollMod(client, collection),
  ]);
  const options = Object.entries(withoutIcuVersion(collection.options)).filter(([name]) => name !== 'temp');
  const specs = collection.indexes.filter((spec) => !isIdOrClusteredIndex(spec));
  if (live === undefined) {
    const { first = [], last = [] } = Object.groupBy(options, ([name]) =>
      mayModify && VALIDATION.includes(name) ? 'last' : 'first',
    );
    return {
      collection,
      create: Object.fromEntries(first),
      indexes: specs,
      modify: Object.fromEntries(last),
      skipped: [],
    };
  }
  requireRevertibleCollection(live);
  if (live.type !== collection.type) throw appError('unsupported', 'revert.replaced', { namespace });

  const documents = client.db(live.database).collection(live.name);
  const [skipped, indexes, modify]: [UnrevertedSchemaChange[], Document[], Document] = [[], [], {}];
  const whyNotOption = async (name: string, value: Document): Promise<Reason | null> => {
    if (live.options[name] !== undefined) return 'redefined';
    if (!MODIFIABLE.has(name)) return 'fixed';
    if (!mayModify) return 'privilege';
    return name === 'validator' && (await hasAny(documents, [{ $match: { $nor: [value] } }], signal))
      ? 'invalid'
      : null;
  };
  for (const [name, value] of options.toSorted(([a], [b]) => Number(b === 'validator') - Number(a === 'validator'))) {
    const only = (of: unknown): CollectionMetadata => ({
      indexes: [],
      options: of === undefined ? {} : { [name]: of },
    });
    if (diffCollectionMetadata(only(value), only(live.options[name])).length === 0) continue;
    if (VALIDATION.includes(name) && skipped.some((each) => each.name === 'validator')) continue;
    const reason = await whyNotOption(name, value);
    if (reason) skipped.push({ namespace, name, reason });
    else modify[name] = value;
  }
  for (const spec of specs) {
    const name = String(spec['name']);
    if (live.indexes.some((each) => comparableIndexes([{ ...each, name }]) === comparableIndexes([spec]))) continue;
    const reason = live.indexes.some((each) => each['name'] === name)
      ? 'redefined'
      : await harmOfIndex(documents, spec, signal);
    if (reason) skipped.push({ namespace, name, reason });
    else indexes.push(spec);
  }
  for (const { name, ...spec } of live.indexes.filter((each) => !isIdOrClusteredIndex(each))) {
    const isKnown = (old: Document): boolean =>
      old['name'] === name || comparableIndexes([{ ...spec, name: old['name'] }]) === comparableIndexes([old]);
    if (!specs.some(isKnown)) skipped.push({ namespace, name: String(name), reason: 'added' });
  }
  return { collection: { ...collection, options: live.options }, create: null, indexes, modify, skipped };
}

async function harmOfIndex(documents: Collection, spec: Document, signal: AbortSignal): Promise<Reason | null> {
  const { key, unique, sparse, expireAfterSeconds, partialFilterExpression = {}, collation } = withoutIcuVersion(spec);
  const fields: readonly string[] = key instanceof Map ? [...key.keys()] : Object.keys(key);
  const indexed = [
    { $match: partialFilterExpression },
    { $match: sparse ? { $or: fields.map((field) => ({ [field]: { $exists: true } })) } : {} },
  ];
  if (expireAfterSeconds !== undefined) {
    const nowMs = await mongoTimeMs(documents.db.client, Date);
    const expired = { $match: { [fields[0]!]: { $lte: new Date(nowMs - Number(expireAfterSeconds) * 1000) } } };
    if (await hasAny(documents, [...indexed, expired], signal)) return 'expires';
  }
  const duplicates = [
    { $group: { _id: fields.map((field) => `$${field}`), count: { $sum: 1 } } },
    { $match: { count: { $gt: 1 } } },
  ];
  return unique && (await hasAny(documents, [...indexed, ...duplicates], signal, collation)) ? 'duplicates' : null;
}

async function hasAny(
  documents: Collection,
  pipeline: readonly Document[],
  signal: AbortSignal,
  collation?: { readonly locale: string },
): Promise<boolean> {
  const found = documents.aggregate([...pipeline, { $limit: 1 }, { $count: 'count' }], {
    signal,
    allowDiskUse: true,
    ...(collation && { collation }),
  });
  return (await found.toArray()).length > 0;
}

async function mayCollMod(client: MongoClient, { database, name }: Namespace): Promise<boolean> {
  const { authInfo } = await client.db('admin').command({ connectionStatus: 1, showPrivileges: true });
  const grants = ({ resource, actions }: Document): boolean =>
    (resource.anyResource || (['', database].includes(resource.db) && ['', name].includes(resource.collection))) &&
    (actions.includes('collMod') || actions.includes('anyAction'));
  return authInfo.authenticatedUsers.length === 0 || authInfo.authenticatedUserPrivileges.some(grants);
}

/** Before the documents come back, so that a unique index decides for the newer one. Returns what the server refused. */
export async function beginCollectionRecreate(
  client: MongoClient,
  { collection, create, indexes }: CollectionRecreatePlan,
  signal: AbortSignal,
): Promise<readonly UnrevertedSchemaChange[]> {
  const refused = create === null ? [] : await runDefinition(client, collection, 'create', create);
  // A client may have been faster, which is no fault. The server refuses it for good if the database has changed its case.
  if ((await readLiveCollectionDefinition(client, collection)) === undefined) return [refusal(collection, 'create')];
  const lenient = indexes.map(({ prepareUnique: _later, ...spec }) => spec);
  const faults = await buildIndexes(client, collection, { indexes: lenient, options: collection.options }, signal);
  return [...refused, ...[...faults.refused, ...faults.different].map((name) => refusal(collection, name))];
}

/** After the documents are back. An index with `prepareUnique` refuses new duplicates, and may hold old ones. */
export async function finishCollectionRecreate(
  client: MongoClient,
  { collection, modify, indexes }: CollectionRecreatePlan,
  signal: AbortSignal,
): Promise<readonly UnrevertedSchemaChange[]> {
  const prepared = indexes
    .filter((spec) => spec['prepareUnique'])
    .map(({ name }) => ({ index: { name, prepareUnique: true } }));
  const refused: UnrevertedSchemaChange[] = [];
  for (const options of [modify, ...prepared].filter((each) => Object.keys(each).length > 0))
    refused.push(...(await runDefinition(client, collection, 'collMod', options)));
  const faults = await createSearchIndexes(client, collection, collection.searchIndexes ?? [], signal);
  for (const [name, reason] of Object.entries(faults)) {
    const what = errorPart('definitions.missing', { names: `${namespaceOf(collection)} › ${name}`, reason });
    refused.push({ ...refusal(collection, name), reason: 'definition', what });
  }
  return refused;
}

async function runDefinition(
  client: MongoClient,
  at: Namespace,
  command: string,
  options: Document,
): Promise<readonly UnrevertedSchemaChange[]> {
  const running = client.db(at.database).command({
    [command]: at.name,
    ...options,
    writeConcern: { w: 'majority', wtimeout: MEMBER_RECONNECT_TIMEOUT_MS },
  });
  return (await isAcceptedByServer(running)) ? [] : Object.keys(options).map((name) => refusal(at, name));
}

const refusal = (at: Namespace, name: string): UnrevertedSchemaChange => ({
  namespace: namespaceOf(at),
  name,
  reason: 'refused',
});
