// Turns entries of the oplog into single operations that have taken effect. The parts of a large or prepared transaction are passed over where
// they stand, and fetched again when its commit comes. So a transaction is whole even if it began before the backup, and none is held in memory.

import { BSON, type MongoClient } from 'mongodb';
import type { ClusterTime } from '../../../../shared/backups/moment.ts';
import {
  bsonDocumentField,
  bsonDocumentArrayField,
  parseBsonFields,
  isBsonFieldTrue,
  lastBsonDocument,
  bsonTimestampField,
  type RawBsonField,
  type RawBsonFields,
  bsonStringField,
} from '../bson/bson.ts';
import { readRawBatches } from '../bson/raw-batches.ts';
import { OplogGap } from './dump-oplog.ts';
import { OPLOG_NAMESPACE, toBsonTimestamp } from './find-entry.ts';

export interface CommittedWrite {
  readonly operation: RawBsonFields;
  /** The time from which a snapshot shows it. */
  readonly time: RawBsonField;
}

interface Oplog {
  readonly client: MongoClient;
  readonly signal: AbortSignal;
}

/** Throws `OplogGap` if the oplog has lost the beginning of the transaction. */
export async function* writesCommittedByEntry(entry: RawBsonFields, oplog: Oplog): AsyncGenerator<CommittedWrite> {
  const command = oplogCommandFields(entry);
  if (isUndecided(command) || command?.has('abortTransaction')) return;
  const isPrepared = command?.has('commitTransaction') === true;
  const time = (isPrepared ? command.get('commitTimestamp') : entry.get('ts'))!;
  if (isPrepared || (command?.has('applyOps') && command.has('count')))
    for (const at of await earlierParts(entry, oplog))
      for (const operation of operationsIn(await entryAt(at, oplog))) yield { operation, time };
  if (!isPrepared) for (const operation of operationsIn(entry)) yield { operation, time };
}

export function oplogCommandFields(operation: RawBsonFields): RawBsonFields | undefined {
  const o = bsonStringField(operation, 'op') === 'c' ? bsonDocumentField(operation, 'o') : undefined;
  return o && parseBsonFields(o);
}

function isUndecided(command: RawBsonFields | undefined): boolean {
  return (
    command?.has('applyOps') === true && (isBsonFieldTrue(command, 'partialTxn') || isBsonFieldTrue(command, 'prepare'))
  );
}

function* operationsIn(operation: RawBsonFields): Generator<RawBsonFields> {
  const command = oplogCommandFields(operation);
  if (!command?.has('applyOps')) return yield operation;
  for (const inner of bsonDocumentArrayField(command, 'applyOps')) yield* operationsIn(parseBsonFields(inner));
}

/** Their times, the first one first. */
async function earlierParts(last: RawBsonFields, oplog: Oplog): Promise<readonly ClusterTime[]> {
  const times: ClusterTime[] = [];
  for (let entry = last; ;) {
    const previous = bsonDocumentField(entry, 'prevOpTime');
    const at = previous && bsonTimestampField(parseBsonFields(previous), 'ts');
    if (!at || at === '0.0') return times.reverse();
    entry = await entryAt(at, oplog);
    // The entries of a retryable write are linked in the same way, and each counts by itself.
    if (!isUndecided(oplogCommandFields(entry))) return times.reverse();
    times.push(at);
  }
}

async function entryAt(at: ClusterTime, { client, signal }: Oplog): Promise<RawBsonFields> {
  const filter = { ts: toBsonTimestamp(at) };
  for await (const { array } of readRawBatches({
    client,
    ...OPLOG_NAMESPACE,
    level: 'local',
    filter,
    batchSize: 2,
    signal,
  })) {
    const entry = lastBsonDocument(array);
    if (entry) return parseBsonFields(entry);
  }
  throw new OplogGap('outrun');
}

/** In hex. Null if the operation names no collection by it. */
export function oplogCollectionUuid(operation: RawBsonFields): string | null {
  const ui = operation.get('ui');
  return ui?.type === BSON.BSONType.binData ? ui.bytes.toString('hex', 5) : null;
}
