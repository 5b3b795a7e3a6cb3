// The inventory of a replica set: its clients, its collections, and which of the former use which of the latter.

import type { Collection, Document, MongoClient } from 'mongodb';
import { formatAddress } from '../../shared/address.ts';
import type { DataGroup, ObservedUse } from '../../shared/model/apps/inventory.ts';
import type { MongoMember } from '../../shared/model/mongo.ts';
import { queryEachServer } from '../kit/few-at-a-time.ts';
import { aggregateTogether } from '../servers/mongo/collections/aggregate-together.ts';
import { DOCUMENT_COUNT } from '../servers/mongo/collections/collection-totals.ts';
import {
  listCollections,
  listUserDatabases,
  userCollectionFilter,
} from '../servers/mongo/collections/list-collections.ts';
import { parseNamespace } from '../servers/mongo/collections/names.ts';
import { isRefused, withMongoErrors } from '../servers/mongo/errors.ts';
import type { MongoAccess } from '../servers/mongo/mongo-access.ts';
import { readInternalNamespaces } from '../servers/mongo/own-names.ts';
import { mapSideBySide } from '../servers/mongo/wire/distance.ts';
import { applicationId, joinApplications, joinHolds, joinUses, type ConnectionUse } from './applications.ts';
import { groupCollections, type SampledCollection } from './collection-groups.ts';
import { MONGO_READ_OPTIONS, readMemberClients, type MemberClients } from './mongo-clients.ts';
import { Gaps, type InventoryRequest, type SystemInventory } from './reading.ts';
import { readOperationRates, readRecordedUses } from './usage/mongo-records.ts';
import { OBSERVED_WITHIN_MS, withObservedUses } from './usage/observed.ts';

/** Further collections are judged by their name and indexes alone. */
const LONGEST_SAMPLING_MS = 4000;
const DOCUMENTS = 5;
const AT_ONCE = 4;
const READ_TOGETHER = 100;
/** The reading only names the members, each of which is then asked itself. */
const MEMBERS_LAST_MS = 1000;

/** The server sends the names of the fields, and no value. The newest documents show what the application writes today. */
const FIELD_NAMES: readonly Document[] = [
  { $sort: { _id: -1 } },
  { $limit: DOCUMENTS },
  { $project: { _id: 0, names: { $map: { input: { $objectToArray: '$$ROOT' }, in: '$$this.k' } } } },
];

export async function readFieldNames(collection: Collection): Promise<readonly string[]> {
  return (await collection.aggregate([...FIELD_NAMES], MONGO_READ_OPTIONS).toArray()).flatMap(({ names }) => names);
}

/** The same of many collections, by namespace. */
export async function readFieldsOf(
  client: MongoClient,
  namespaces: readonly string[],
  unlessRefused: (database: string, reading: Promise<readonly string[]>) => Promise<readonly string[] | null>,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const together = await aggregateTogether(client, namespaces, FIELD_NAMES, {
    ...MONGO_READ_OPTIONS,
    size: [2, READ_TOGETHER],
  });
  const fields = new Map<string, readonly string[]>();
  for (const [namespace, rows] of together)
    fields.set(
      namespace,
      rows.flatMap(({ names }) => names),
    );
  const left = namespaces.filter((namespace) => !together.has(namespace));
  await mapSideBySide(client, left, 2 * AT_ONCE, async (namespace) => {
    const { database, name } = parseNamespace(namespace);
    fields.set(namespace, (await unlessRefused(database, readFieldNames(client.db(database).collection(name)))) ?? []);
  });
  return fields;
}

export async function readMongoInventory(
  mongo: MongoAccess,
  { depth, declarations, signal, watchMs, watch, withRecords, isWanted }: InventoryRequest,
): Promise<SystemInventory> {
  const gaps = new Gaps('mongo', isRefused);
  const reading = await mongo.read({ allowsSplit: true, maxAgeMs: MEMBERS_LAST_MS });
  const members = Object.values(reading.members).filter(({ arbiter }) => !arbiter);
  const readMember = (member: MongoMember): Promise<MemberClients> =>
    withMongoErrors(formatAddress(member), () => readMemberClients(mongo.member(member.key), member.key, gaps));
  const read = gaps.answersOf(await queryEachServer(members, readMember, { signal }));
  const connections = read.flatMap((each) => each.connections);
  const clients = {
    applications: joinApplications('mongo', connections),
    holds: joinHolds(read.flatMap(({ holds }) => holds)),
  };
  if (depth === 'applications') return { ...clients, groups: [], isWhole: true, ...gaps.found };

  const readRecords = ({ key }: MongoMember): Promise<readonly ObservedUse[]> =>
    withMongoErrors(key, () =>
      readRecordedUses(mongo.member(key), clients.applications, Date.now() - OBSERVED_WITHIN_MS, gaps),
    );
  // Both readings of `top` must come from one member.
  const primary =
    withRecords &&
    depth === 'usage' &&
    members.find(({ state, presence }) => presence === 'live' && /^(?:PRIMARY|STANDALONE)$/.test(state));
  const { collections, isWhole, rates } = await withMongoErrors(formatAddress(members[0]!), async () => ({
    // First, because `top` would count the reads of the sample too.
    rates: primary ? await readOperationRates(mongo.member(primary.key), watchMs, signal) : null,
    ...(await sampleCollections(mongo.client(), gaps, signal, isWanted)),
  }));
  const seen = read.flatMap((each) => each.seen);
  const groups = groupCollections(collections, declarations).map((group): DataGroup => {
    const uses = seen
      .filter(({ namespace }) => group.members.includes(namespace))
      .map(({ connection }): ConnectionUse => ({
        application: applicationId('mongo', connection),
        connection: `${connection.server} ${connection.address}`,
        as: 'client',
        isSeen: true,
      }));
    const operationsPerSecond = group.members.reduce((sum, member) => sum + (rates?.get(member) ?? 0), 0);
    return { ...group, ...(rates && { operationsPerSecond }), usedBy: joinUses(uses) };
  });
  if (!withRecords) return { ...clients, groups, isWhole, ...gaps.found };
  const answering = members.filter(
    (member) => !gaps.found.unread.some(({ server }) => server === formatAddress(member)),
  );
  const recorded = gaps.answersOf(await queryEachServer(answering, readRecords, { signal })).flat();
  const watched = watch?.uses.filter(({ application }) => application.system === 'mongo') ?? [];
  return withObservedUses({ ...clients, groups, isWhole, ...gaps.found }, [...watched, ...recorded]);
}

async function sampleCollections(
  client: MongoClient,
  gaps: Gaps,
  signal: AbortSignal,
  isWanted: InventoryRequest['isWanted'] = () => true,
): Promise<{ readonly collections: readonly SampledCollection[]; readonly isWhole: boolean }> {
  const databases = (await gaps.unlessRefused('listDatabases', 'data', listUserDatabases(client))) ?? [];
  const isOfUser = userCollectionFilter(await readInternalNamespaces(client));
  const listed = await mapSideBySide(client, databases, AT_ONCE, (database) => {
    const isListed = (entry: Document): boolean => isOfUser(entry) && isWanted(`${database}.${entry['name']}`);
    return gaps.unlessRefused(`listCollections ${database}`, 'data', listCollections(client, database, isListed));
  });
  const endMs = performance.now() + LONGEST_SAMPLING_MS;
  const stored = listed.flatMap((each) => each ?? []).filter(({ type }) => type !== 'view');
  // A time series has no index on `_id`, and is no queue.
  const plain = stored.filter(({ type }) => type !== 'timeseries');
  const batches = Map.groupBy(plain, ({ database }, index) => `${database}.${Math.floor(index / READ_TOGETHER)}`);
  const unlessRefused = <Reply>(database: string, reading: Promise<Reply>) =>
    gaps.unlessRefused(`find ${database}`, 'data', reading);
  const [counts, fields] = [new Map<string, number>(), new Map<string, readonly string[]>()];
  let isWhole = true;
  await mapSideBySide(client, [...batches.values()], AT_ONCE, async (batch) => {
    signal.throwIfAborted();
    if (!(isWhole &&= performance.now() < endMs)) return;
    const namespaces = batch.map(({ database, name }) => `${database}.${name}`);
    const [counted, read] = await Promise.all([
      aggregateTogether(client, namespaces, DOCUMENT_COUNT, { ...MONGO_READ_OPTIONS, size: [2, READ_TOGETHER] }),
      readFieldsOf(client, namespaces, unlessRefused),
    ]);
    await mapSideBySide(client, batch, AT_ONCE, async ({ database, name }) => {
      const collection = client.db(database).collection(name);
      const documents =
        counted.get(collection.namespace)?.[0]?.['count'] ??
        (await unlessRefused(database, collection.estimatedDocumentCount(MONGO_READ_OPTIONS)));
      counts.set(collection.namespace, Number(documents));
    });
    for (const [namespace, names] of read) fields.set(namespace, names);
  });
  const collections = stored.map(({ database, name, indexes }) => {
    const namespace = `${database}.${name}`;
    return {
      namespace,
      documents: counts.get(namespace) ?? 0,
      fields: [...new Set([...indexes.flatMap(({ key }) => Object.keys(key)), ...(fields.get(namespace) ?? [])])],
      hasTtl: indexes.some((index) => 'expireAfterSeconds' in index),
    };
  });
  return { collections, isWhole };
}
