// What the oplogs tell of data that only the target of a mirror has.

import type { MongoClient } from 'mongodb';
import { compareClusterTimes, type ClusterTime } from '../../../../shared/backups/moment.ts';
import { SYSTEM_DATABASES } from '../../../servers/mongo/mongo-access.ts';
import { formatClusterTime, OPLOG_NAMESPACE, toBsonTimestamp } from '../../../servers/mongo/oplog/find-entry.ts';

const oplogOf = (client: MongoClient) => client.db(OPLOG_NAMESPACE.database).collection(OPLOG_NAMESPACE.collection);
const OF_APPLICATIONS = new RegExp(`^(?!(?:${[...SYSTEM_DATABASES].join('|')})\\.).`);

/** For an oplog that lacks the entry `at`. False if the set has never had it, because it was made anew or from older files. */
export async function hasRolledOver(client: MongoClient, at: ClusterTime): Promise<boolean> {
  const oldest = await oplogOf(client).findOne({}, { sort: { $natural: 1 }, projection: { ts: 1, 'o.msg': 1 } });
  return compareClusterTimes(formatClusterTime(oldest!['ts']), at) > 0 && oldest!['o']?.msg !== 'initiating set';
}

/**
 * The namespace of a write that has passed the fence in this period. Drivers number their writes to retry them, and a mirror does not. So this
 * finds every transaction and every write of one document, but no updateMany or deleteMany.
 */
export async function findForeignWrite(
  client: MongoClient,
  after: ClusterTime,
  upTo: ClusterTime,
): Promise<string | null> {
  const filter = {
    ts: { $gt: toBsonTimestamp(after), $lte: toBsonTimestamp(upTo) },
    txnNumber: { $exists: true },
    $or: [{ ns: OF_APPLICATIONS }, { 'o.applyOps.ns': OF_APPLICATIONS }],
  };
  const entry = await oplogOf(client).findOne(filter, { projection: { ns: 1, 'o.applyOps.ns': 1 } });
  return entry && String(entry['o']?.applyOps?.[0]?.ns ?? entry['ns']);
}
