// The inventory of a replica set: its clients, its collections, and which of the former may use which of the latter.

import type { Collection, Document, MongoClient } from 'mongodb';
import { formatAddress } from '../../shared/address.ts';
import type { DataGroup } from '../../shared/model/apps/inventory.ts';
import type { MongoMember } from '../../shared/model/mongo.ts';
import { queryEachServer } from '../kit/few-at-a-time.ts';
import { listCollections, listUserDatabases } from '../servers/mongo/collections/list-collections.ts';
import { isRefused, withMongoErrors } from '../servers/mongo/errors.ts';
import type { MongoAccess } from '../servers/mongo/mongo-access.ts';
import { mapSideBySide } from '../servers/mongo/wire/distance.ts';
import { applicationId, joinApplications, joinHolds, joinUses, type ConnectionUse } from './applications.ts';
import { groupCollections, type SampledCollection } from './collection-groups.ts';
import { MONGO_READ_OPTIONS, readMemberClients, type MemberClients, type MongoConnection } from './mongo-clients.ts';
import { Gaps, type InventoryRequest, type SystemInventory } from './reading.ts';

/** Further collections are judged by their name and indexes alone. */
const LONGEST_SAMPLING_MS = 4000;
const DOCUMENTS = 5;
const AT_ONCE = 4;

/** The server sends the names of the fields, and no value. The newest documents show what the application writes today. */
const FIELD_NAMES: readonly Document[] = [
  { $sort: { _id: -1 } },
  { $limit: DOCUMENTS },
  { $project: { _id: 0, names: { $map: { input: { $objectToArray: '$$ROOT' }, in: '$$this.k' } } } },
];

export async function readFieldNames(collection: Collection): Promise<readonly string[]> {
  return (await collection.aggregate([...FIELD_NAMES], MONGO_READ_OPTIONS).toArray()).flatMap(({ names }) => names);
}

export async function readMongoInventory(
  mongo: MongoAccess,
  { depth, marks, signal }: InventoryRequest,
): Promise<SystemInventory> {
  const gaps = new Gaps('mongo', isRefused);
  const members = Object.values((await mongo.read({ allowsSplit: true })).members).filter(({ arbiter }) => !arbiter);
  const readMember = (member: MongoMember): Promise<MemberClients> =>
    withMongoErrors(formatAddress(member), () => readMemberClients(mongo.member(member.key), member.key, gaps));
  const read = gaps.answersOf(await queryEachServer(members, readMember, { signal }));
  const connections = read.flatMap((each) => each.connections);
  const clients = {
    applications: joinApplications('mongo', connections),
    holds: joinHolds(read.flatMap(({ holds }) => holds)),
  };
  if (depth === 'applications') return { ...clients, groups: [], isWhole: true, ...gaps.found };

  const { collections, isWhole, reaches } = await withMongoErrors(formatAddress(members[0]!), async () => ({
    ...(await sampleCollections(mongo.client(), gaps, signal)),
    reaches: await readReach(mongo.client(), connections, gaps),
  }));
  const seen = read.flatMap((each) => each.seen);
  const groups = groupCollections(collections, marks).map((group): DataGroup => {
    const use = (connection: MongoConnection, isSeen: boolean): ConnectionUse => ({
      application: applicationId('mongo', connection),
      connection: `${connection.server} ${connection.address}`,
      as: 'client',
      isSeen,
    });
    const working = seen.filter(({ namespace }) => group.members.includes(namespace));
    const allowed = [...reaches].filter(([, reach]) => group.members.some(reach));
    return {
      ...group,
      usedBy: joinUses([
        ...working.map(({ connection }) => use(connection, true)),
        ...allowed.map(([connection]) => use(connection, false)),
      ]),
    };
  });
  return { ...clients, groups, isWhole, ...gaps.found };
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
    const known = { namespace: `${database}.${name}`, fields: indexes.flatMap(({ key }) => Object.keys(key)) };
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

/**
 * For one connection of each application, whether it may work on a namespace. Most operations end before anybody can see them, so this is
 * often all that is known. An application may reach everything if its user is unknown, or the set has no access control.
 */
async function readReach(
  client: MongoClient,
  connections: readonly MongoConnection[],
  gaps: Gaps,
): Promise<ReadonlyMap<MongoConnection, (namespace: string) => boolean>> {
  const ofApplications = connections.filter(({ role }) => role === 'application');
  const one = [...new Map(ofApplications.map((each) => [applicationId('mongo', each), each])).values()];
  const usersInfo = [...new Set(one.map(({ user }) => user))].filter(Boolean).map((user) => {
    const dot = user.indexOf('.');
    return { db: user.slice(0, dot), user: user.slice(dot + 1) };
  });
  const asking =
    usersInfo.length > 0 && client.db('admin').command({ usersInfo, showPrivileges: true }, MONGO_READ_OPTIONS);
  const users: readonly Document[] =
    (asking && (await gaps.unlessRefused('usersInfo', 'usage', asking))?.['users']) || [];
  return new Map(
    one.map((connection) => {
      const privileges: readonly Document[] | undefined = users.find(({ _id }) => _id === connection.user)?.[
        'inheritedPrivileges'
      ];
      const allows = (namespace: string, { resource: { db, collection, anyResource }, actions }: Document): boolean =>
        ['find', 'insert', 'update', 'anyAction'].some((action) => actions.includes(action)) &&
        (anyResource === true ||
          ((db === '' || namespace.startsWith(`${db}.`)) &&
            (collection === '' || namespace.endsWith(`.${collection}`))));
      return [connection, (namespace) => privileges?.some((privilege) => allows(namespace, privilege)) ?? true];
    }),
  );
}
