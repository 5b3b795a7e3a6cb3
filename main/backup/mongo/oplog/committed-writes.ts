// Turns entries of the oplog into single operations that have taken effect. The parts of a large or prepared transaction are passed over where
// they stand, and fetched again when its commit comes. So a transaction is whole even if it began before the backup, and none is held in memory.

import { BSON, type MongoClient } from 'mongodb';
import type { Moment } from '../../../../shared/backups/moment.ts';
import {
  documentOf,
  documentsOf,
  fieldsOf,
  isTrue,
  lastDocument,
  momentOf,
  type RawField,
  type RawFields,
  stringOf,
} from '../bson/bson.ts';
import { readRawBatches } from '../bson/raw-batches.ts';
import { OplogGap } from './dump-oplog.ts';
import { OPLOG, timestampOf } from './find-entry.ts';

export interface CommittedWrite {
  readonly operation: RawFields;
  /** The time from which a snapshot shows it. */
  readonly time: RawField;
}

interface Oplog {
  readonly client: MongoClient;
  readonly signal: AbortSignal;
}

/** Throws `OplogGap` if the oplog has lost the beginning of the transaction. */
export async function* committedBy(entry: RawFields, oplog: Oplog): AsyncGenerator<CommittedWrite> {
  const command = commandIn(entry);
  if (isUndecided(command) || command?.has('abortTransaction')) return;
  const isPrepared = command?.has('commitTransaction') === true;
  const time = (isPrepared ? command.get('commitTimestamp') : entry.get('ts'))!;
  if (isPrepared || (command?.has('applyOps') && command.has('count')))
    for (const at of await earlierParts(entry, oplog))
      for (const operation of operationsIn(await entryAt(at, oplog))) yield { operation, time };
  if (!isPrepared) for (const operation of operationsIn(entry)) yield { operation, time };
}

export function commandIn(operation: RawFields): RawFields | undefined {
  const o = stringOf(operation, 'op') === 'c' ? documentOf(operation, 'o') : undefined;
  return o && fieldsOf(o);
}

function isUndecided(command: RawFields | undefined): boolean {
  return command?.has('applyOps') === true && (isTrue(command, 'partialTxn') || isTrue(command, 'prepare'));
}

function* operationsIn(operation: RawFields): Generator<RawFields> {
  const command = commandIn(operation);
  if (!command?.has('applyOps')) return yield operation;
  for (const inner of documentsOf(command, 'applyOps')) yield* operationsIn(fieldsOf(inner));
}

/** Their times, the first one first. */
async function earlierParts(last: RawFields, oplog: Oplog): Promise<readonly Moment[]> {
  const times: Moment[] = [];
  for (let entry = last; ;) {
    const previous = documentOf(entry, 'prevOpTime');
    const at = previous && momentOf(fieldsOf(previous), 'ts');
    if (!at || at === '0.0') return times.reverse();
    entry = await entryAt(at, oplog);
    // The entries of a retryable write are linked in the same way, and each counts by itself.
    if (!isUndecided(commandIn(entry))) return times.reverse();
    times.push(at);
  }
}

async function entryAt(at: Moment, { client, signal }: Oplog): Promise<RawFields> {
  const filter = { ts: timestampOf(at) };
  for await (const { array } of readRawBatches({ client, ...OPLOG, level: 'local', filter, batchSize: 2, signal })) {
    const entry = lastDocument(array);
    if (entry) return fieldsOf(entry);
  }
  throw new OplogGap('outrun');
}

/** In hex. Null if the operation names no collection by it. */
export function uuidOf(operation: RawFields): string | null {
  const ui = operation.get('ui');
  return ui?.type === BSON.BSONType.binData ? ui.bytes.toString('hex', 5) : null;
}
