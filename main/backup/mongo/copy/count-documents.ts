// Has the server count a collection at a cluster time, in another way than the copy reads it. That shows what the copy missed.

import type { Document, MongoClient } from 'mongodb';
import type { ClusterTime } from '../../../../shared/backups/moment.ts';
import { discard } from '../../../../shared/errors/discard.ts';
import { withCollectionNameFallback } from '../../../servers/mongo/raw/raw-batches.ts';
import type { ListedCollection } from '../../../servers/mongo/collections/list-collections.ts';
import { namespaceToRead } from './read-segments.ts';
import { isCollectionDropped, isSnapshotRefused } from './snapshots.ts';
import { toBsonTimestamp } from '../../../servers/mongo/oplog/find-entry.ts';

export interface DocumentCountOptions {
  readonly client: MongoClient;
  readonly found: ListedCollection;
  readonly at: ClusterTime;
  readonly signal: AbortSignal;
}

/**
 * Runs while the copy is made: afterwards it would take almost as long again. `isByIndex`: it counts in the index on _id, which is twice as fast
 * as storage order. Null if the server does not tell: the collection was renamed, the snapshot did not last, or it is MongoDB 5.0, which does
 * not know `collectionUUID`.
 */
export async function countDuringCopy(
  { client, found, at, signal }: DocumentCountOptions,
  isByIndex: boolean,
): Promise<number | null> {
  const { collection, orByName = collection, rawData } = namespaceToRead(found);
  const command = {
    aggregate: orByName,
    ...(rawData && { rawData }),
    ...(typeof collection !== 'string' && { collectionUUID: collection }),
    pipeline: [{ $match: found.filter ?? {} }, { $count: 'documents' }],
    hint: isByIndex ? { _id: 1 } : { $natural: 1 },
    cursor: {},
    readConcern: { level: 'snapshot', atClusterTime: toBsonTimestamp(at) },
  };
  try {
    const { cursor } = await client.withSession({ causalConsistency: false }, (session) =>
      client.db(found.database).command(command, { session, signal }),
    );
    return Number(cursor.firstBatch[0]?.documents ?? 0);
  } catch (error) {
    discard('unknown', error);
    return null;
  }
}

/**
 * True if the collection had as many documents at that time, by the server's own scan from end to end. Only `find` can find a collection by
 * its UUID, so the server is asked what follows the last document but one. Null if nobody can tell any more.
 */
export async function verifyDocumentCountAt(
  { client, found, at, signal }: DocumentCountOptions,
  documents: number,
): Promise<boolean | null> {
  const session = client.startSession({ causalConsistency: false });
  try {
    const { collection, orByName, rawData } = namespaceToRead(found);
    const command = {
      find: collection,
      ...(rawData && { rawData }),
      ...(found.filter && { filter: found.filter }),
      projection: { _id: 1 },
      hint: { $natural: 1 },
      skip: Math.max(0, documents - 1),
      limit: 2,
      singleBatch: true,
      readConcern: { level: 'snapshot', atClusterTime: toBsonTimestamp(at) },
    };
    const ask = (asked: Document) => client.db(found.database).command(asked, { session, signal }); // it may take hours
    const { cursor } = await withCollectionNameFallback(command, orByName, ask);
    return cursor.firstBatch.length === Math.min(documents, 1);
  } catch (error) {
    if (isSnapshotRefused(error) || isCollectionDropped(error)) return null;
    throw error;
  } finally {
    await session.endSession();
  }
}
