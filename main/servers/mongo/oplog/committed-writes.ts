// Turns entries of a server's oplog into operations that have taken effect. The parts of a large or prepared transaction are passed over where
// they stand, and fetched again when its commit comes. So a transaction is whole even if it began before the backup, and none is held in memory.

import type { MongoClient } from 'mongodb';
import type { ClusterTime } from '../../../../shared/backups/moment.ts';
import { lastBsonDocument } from '../raw/bson.ts';
import { readRawBatches } from '../raw/raw-batches.ts';
import { OplogGap } from './read-oplog.ts';
import { OPLOG_NAMESPACE, toBsonTimestamp } from './find-entry.ts';
import { decodeOplogEntry, type OplogOperation } from './decode.ts';
import { OplogEntry } from './oplog-entry.ts';
import { transactionPartOf } from './transactions.ts';

export interface CommittedWrite {
  readonly operation: OplogOperation;
  /** The time from which a snapshot shows it. */
  readonly visibleAt: ClusterTime;
}

interface Oplog {
  readonly client: MongoClient;
  readonly signal: AbortSignal;
}

/** Throws `OplogGap` if the oplog has lost the beginning of the transaction. */
export async function* writesCommittedByEntry(entry: OplogEntry, oplog: Oplog): AsyncGenerator<CommittedWrite> {
  const part = transactionPartOf(entry);
  if (part && part.state !== 'committed') return;
  const visibleAt = part?.visibleAt ?? entry.at;
  const earlier: ClusterTime[] = [];
  for (let at = part?.previous; at; at = transactionPartOf(await entryAt(at, oplog))?.previous) earlier.unshift(at);
  for (const at of earlier)
    for (const operation of decodeOplogEntry(await entryAt(at, oplog))) yield { operation, visibleAt };
  for (const operation of decodeOplogEntry(entry)) yield { operation, visibleAt };
}

async function entryAt(at: ClusterTime, { client, signal }: Oplog): Promise<OplogEntry> {
  const filter = { ts: toBsonTimestamp(at) };
  const batches = readRawBatches({ client, ...OPLOG_NAMESPACE, level: 'local', filter, batchSize: 2, signal });
  for await (const { array } of batches) {
    const entry = lastBsonDocument(array);
    if (entry) return new OplogEntry(entry);
  }
  throw new OplogGap('outrun');
}
