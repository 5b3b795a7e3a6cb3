// Reads the past writes of one database as change events.

import { MongoServerError, Timestamp, type Document, type MongoClient } from 'mongodb';
import type { ClusterTime } from '../../../../shared/backups/moment.ts';
import { escapeRegExp } from '../../../../shared/name-patterns.ts';
import { isRefused } from '../errors.ts';

export const DOCUMENT_WRITES = ['insert', 'update', 'replace', 'delete'] as const;

/** This many events fit into one reply, if `stages` keep only a few of their fields. */
export const MOST_CHANGES = 30_000;
const READ_MS = 3000;

/**
 * Returns at most `MOST_CHANGES` events after that cluster time, with `operationType`, `ns`, `to`, `lsid` and `txnNumber`. Returns null if the server
 * does not tell: the user lacks the privilege, the oplog begins later, or reading it takes too long.
 */
export function readChangesSince(
  client: MongoClient,
  database: string,
  after: ClusterTime,
  stages: readonly Document[],
): Promise<readonly Document[] | null> {
  const ofOplog = [...asChangeEvents(database), ...stages, { $limit: MOST_CHANGES }];
  return readSince(client, database, after, { ofOplog, ofChangeStream: stages });
}

/** Counts the inserts, updates and deletes in these collections, up to `MOST_CHANGES`. Null as for `readChangesSince`. */
export async function countWritesSince(
  client: MongoClient,
  database: string,
  after: ClusterTime,
  collections: readonly string[],
): Promise<number | null> {
  const [namespaces, kinds] = [collections.map((name) => `${database}.${name}`), ['i', 'u', 'd']];
  const isChosen = { $and: [{ $in: ['$$this.ns', { $literal: namespaces }] }, { $in: ['$$this.op', kinds] }] };
  const inBatch = { $map: { input: { $filter: { input: '$o.applyOps', cond: isChosen } }, in: 1 } };
  const isWrite = { ns: { $in: namespaces }, op: { $in: kinds } };
  // The server counts an entry far faster than it makes an event of it. A transaction or a batch of inserts is one entry.
  const ofOplog = [
    { $match: { $or: [isWrite, { op: 'c', 'o.applyOps': { $elemMatch: isWrite } }] } },
    { $project: { each: { $cond: [{ $eq: ['$op', 'c'] }, inBatch, 1] } } },
    { $unwind: '$each' },
    { $limit: MOST_CHANGES },
    { $count: 'writes' },
  ];
  const ofChangeStream = [
    { $match: { operationType: { $in: DOCUMENT_WRITES }, 'ns.coll': { $in: collections } } },
    { $project: { _id: 1 } },
  ];
  const rows = await readSince(client, database, after, { ofOplog, ofChangeStream });
  return rows && Number(rows[0]?.['writes'] ?? rows.length);
}

/** A change stream needs only the role `read`. It is the second choice, because the server counts it, and plans take that count for applications'. */
async function readSince(
  client: MongoClient,
  database: string,
  after: ClusterTime,
  { ofOplog, ofChangeStream }: Readonly<Record<'ofOplog' | 'ofChangeStream', readonly Document[]>>,
): Promise<readonly Document[] | null> {
  const [t = 0, i = 0] = after.split('.').map(Number);
  const start = new Timestamp({ t, i: i + 1 });
  try {
    return await readFromOplog(client, start, ofOplog).catch((error: unknown) =>
      isRefused(error) ? readFromChangeStream(client, database, start, ofChangeStream) : Promise.reject(error),
    );
  } catch (error) {
    if (error instanceof MongoServerError) return null;
    throw error;
  }
}

async function readFromOplog(client: MongoClient, start: Timestamp, stages: readonly Document[]) {
  const oplog = client.db('local').collection('oplog.rs');
  const first = await oplog.findOne({}, { sort: { $natural: 1 }, projection: { ts: 1, 'o.msg': 1 } });
  // A new replica set has had no write before its first entry.
  if (first === null || (first['ts'].greaterThan(start) && first['o']?.msg !== 'initiating set')) return null;
  const pipeline = [{ $match: { ts: { $gte: start } } }, ...stages];
  return oplog.aggregate(pipeline, { batchSize: MOST_CHANGES + 1, maxTimeMS: READ_MS }).toArray();
}

/** The stages that give the oplog's entries of one database the form of change events. */
function asChangeEvents(database: string): readonly Document[] {
  const inDatabase = { $regex: `^${escapeRegExp(database)}\\.` };
  const namespaceOf = (name: string): Document => ({
    db: { $literal: database },
    coll: { $substrBytes: [name, Buffer.byteLength(database) + 1, -1] },
  });
  const kind = { $indexOfArray: [['i', 'u', 'd'], '$entry.op'] };
  const renamed = '$entry.o.renameCollection';
  const isRename = { $and: [{ $eq: ['$entry.op', 'c'] }, renamed] };
  // A batch of inserts is an `applyOps` too, which `multiOpType` tells from a transaction.
  const isTransaction = { $and: [{ $eq: ['$op', 'c'] }, { $not: ['$multiOpType'] }] };
  return [
    { $match: { $or: [{ ns: inDatabase }, { 'o.applyOps.ns': inDatabase }] } },
    {
      $project: {
        lsid: 1,
        txnNumber: { $cond: [isTransaction, '$txnNumber', '$$REMOVE'] },
        entry: { $cond: [{ $eq: ['$ns', 'admin.$cmd'] }, '$o.applyOps', ['$$ROOT']] },
      },
    },
    { $unwind: '$entry' },
    { $match: { 'entry.ns': inDatabase } },
    {
      $project: {
        lsid: 1,
        txnNumber: 1,
        operationType: {
          $cond: [isRename, 'rename', { $arrayElemAt: [['insert', 'update', 'delete', 'other'], kind] }],
        },
        ns: { $cond: [isRename, namespaceOf(renamed), namespaceOf('$entry.ns')] },
        to: { $cond: [isRename, namespaceOf('$entry.o.to'), '$$REMOVE'] },
      },
    },
  ];
}

/** The driver's cursor would go on to wait for new events. */
async function readFromChangeStream(
  client: MongoClient,
  database: string,
  start: Timestamp,
  stages: readonly Document[],
) {
  const db = client.db(database);
  await using session = client.startSession();
  const pipeline = [{ $changeStream: { startAtOperationTime: start } }, ...stages];
  const command = { aggregate: 1, pipeline, cursor: { batchSize: MOST_CHANGES }, maxTimeMS: READ_MS };
  const { cursor } = await db.command(command, { session, useBigInt64: true });
  await db.command({ killCursors: '$cmd.aggregate', cursors: [cursor.id] }, { session });
  return cursor.firstBatch as readonly Document[];
}

/** The cluster time of the primary's last write. Null on a standalone server, which has neither transactions nor change streams. */
export async function readOperationTime(client: MongoClient): Promise<ClusterTime | null> {
  const { operationTime } = await client.db('admin').command({ ping: 1 });
  return operationTime ? `${operationTime.t}.${operationTime.i}` : null;
}
