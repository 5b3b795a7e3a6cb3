// Tells whether a server's oplog is too short for a consistent backup.

import { MongoServerError, type MongoClient } from 'mongodb';
import { clusterTimeToMs } from '../../../../shared/backups/moment.ts';
import { storageStatsOf } from '../../../servers/mongo/collections/list-collections.ts';
import { oldestOplogEntry, OPLOG_NAMESPACE } from '../../../servers/mongo/oplog/find-entry.ts';
import { requireLastWrite } from '../../../servers/mongo/majority.ts';

/** The oplog is read every second, so it only has to outlast an election or a short interruption. */
const SHORT_WINDOW_MS = 5 * 60_000;
/** Well below full: the server truncates a tenth at a time, and the warning must not come and go between a plan and its start. */
const MIN_SHARE = 0.5;

/** The window that the oplog has when it is full. One that is mostly empty says nothing. */
export async function isOplogWindowShort(client: MongoClient): Promise<boolean> {
  const { database, collection: name } = OPLOG_NAMESPACE;
  const [hello, oldest, stats] = await Promise.all([
    client.db('admin').command({ hello: 1 }),
    oldestOplogEntry(client),
    storageStatsOf(client, { database, name }).catch((error) => {
      if (error instanceof MongoServerError) return null;
      throw error;
    }),
  ]);
  const windowMs = requireLastWrite(hello)['lastWriteDate'].getTime() - clusterTimeToMs(oldest.at);
  const share = stats === null ? 0 : Math.min(1, Number(stats['size']) / Number(stats['maxSize']));
  return share >= MIN_SHARE && windowMs / share < SHORT_WINDOW_MS;
}
