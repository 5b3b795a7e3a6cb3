// The inventory of a replica set: its clients, its collections, and which of the former use which of the latter.

import type { Collection, Db, Document, MongoClient } from 'mongodb';
import { formatAddress } from '../../shared/address.ts';
import type { DataGroup, ObservedUse } from '../../shared/model/apps/inventory.ts';
import type { MongoMember } from '../../shared/model/mongo.ts';
import { queryEachServer } from '../kit/few-at-a-time.ts';
import { listCollections, listUserDatabases } from '../servers/mongo/collections/list-collections.ts';
import { isRefused, withMongoErrors } from '../servers/mongo/errors.ts';
import type { MongoAccess } from '../servers/mongo/mongo-access.ts';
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

/** The same of several collections of one database, by their names, in one round trip. It fails if the server refuses any of them. */
export async function readFieldNamesTogether(
  database: Db,
  names: readonly string[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  const pipelineOf = (name: string): Document[] => [...FIELD_NAMES, { $addFields: { of: { $literal: name } } }];
  const others = names.slice(1).map((coll) => ({ $unionWith: { coll, pipeline: pipelineOf(coll) } }));
  const options = { ...MONGO_READ_OPTIONS, batchSize: DOCUMENTS * names.length + 1 };
  const rows = await database
    .collection(names[0]!)
    .aggregate([...pipelineOf(names[0]!), ...others], options)
    .toArray();
  return new Map(names.map((name) => [name, rows.flatMap((row) => (row['of'] === name ? row['names'] : []))]));
}

export async function readMongoInventory(
  mongo: MongoAccess,
  { depth, declarations, signal, watchMs, watch, withRecords }: InventoryRequest,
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
    ...(await sampleCollections(mongo.client(), gaps, signal)),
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
): Promise<{ readonly collections: readonly SampledCollection[]; readonly isWhole: boolean }> {
  const databases = (await gaps.unlessRefused('listDatabases', 'data', listUserDatabases(client))) ?? [];
  const listed = await mapSideBySide(client, databases, AT_ONCE, (database) =>
    gaps.unlessRefused(`listCollections ${database}`, 'data', listCollections(client, database)),
  );
  const endMs = performance.now() + LONGEST_SAMPLING_MS;
  const stored = listed.flatMap((each) => each ?? []).filter(({ type }) => type !== 'view');
  let isWhole = true;
  const collections = await mapSideBySide(client, stored, AT_ONCE, async ({ database, name, type, indexes }) => {
    signal.throwIfAborted();
    const known = {
      namespace: `${database}.${name}`,
      fields: indexes.flatMap(({ key }) => Object.keys(key)),
      hasTtl: indexes.some((index) => 'expireAfterSeconds' in index),
    };
    isWhole &&= performance.now() < endMs;
    // A time series has no index on `_id`, and is no queue.
    if (!isWhole || type === 'timeseries') return { ...known, documents: 0 };
    const collection = client.db(database).collection(name);
    const reading = Promise.all([collection.estimatedDocumentCount(MONGO_READ_OPTIONS), readFieldNames(collection)]);
    const [documents, sample] = (await gaps.unlessRefused(`find ${database}`, 'data', reading)) ?? [0, []];
    return { ...known, documents, fields: [...new Set([...known.fields, ...sample])] };
  });
  return { collections, isWhole };
}
