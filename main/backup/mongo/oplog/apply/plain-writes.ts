// Sends inserts and deletes of the oplog as ordinary commands, which cost the server a fifth of `applyOps`. Nothing is decided here: what the
// server does not take in this way is handed back, for `applyOps`.

import type { Document, MongoClient } from 'mongodb';
import { rawBsonValue } from '../../../../mongo/values/documents.ts';
import { rawDocumentSequence } from '../../../../mongo/wire/bulk-connection.ts';
import { requireDocumentId } from '../../bson/id-order.ts';
import { isPerItemMongoError } from '../../server-errors.ts';
import type { BatchedOplogOperation, OplogWriteTarget } from './lanes.ts';

const LEAST_IN_COMMAND = 3;

/** All are inserts or all are deletes, each of another document. Resolves once a majority has them, with those that are left to do. */
export async function applyAsCrudCommands(
  client: MongoClient,
  operations: readonly BatchedOplogOperation[],
): Promise<readonly BatchedOplogOperation[]> {
  const left: BatchedOplogOperation[] = [];
  for (const [to, writes] of Map.groupBy(operations, (each) => each.to))
    if (writes.length < LEAST_IN_COMMAND || !(await isTaken(client, to, writes))) left.push(...writes);
  return left;
}

/** False also if only some were taken. `applyOps` can repeat those: its insert replaces a document that is there. */
async function isTaken(
  client: MongoClient,
  to: OplogWriteTarget,
  writes: readonly BatchedOplogOperation[],
): Promise<boolean> {
  const { database, name } = to.place;
  try {
    const collectionUUID = await uuidOf(client, to);
    if (collectionUUID === undefined) return false;
    const command = (writes[0]!.op === 'i' ? insertCommand : deleteCommand)(name, writes);
    const reply = await client.db(database).command({ ...command, collectionUUID, writeConcern: { w: 'majority' } });
    return reply['writeErrors'] === undefined && reply['writeConcernError'] === undefined;
  } catch (error) {
    if (isPerItemMongoError(error)) return false;
    throw error;
  }
}

function insertCommand(collection: string, writes: readonly BatchedOplogOperation[]): Document {
  const documents = rawDocumentSequence('documents', joined(writes.map(({ o }) => o)));
  return { insert: collection, documents, bypassDocumentValidation: true };
}

/** Documents that lie side by side become one part, without a copy. */
function joined(documents: readonly Buffer[]): readonly Buffer[] {
  const runs: { readonly buffer: ArrayBufferLike; readonly byteOffset: number; length: number }[] = [];
  for (const { buffer, byteOffset, length } of documents) {
    const last = runs.at(-1);
    if (last?.buffer === buffer && last.byteOffset + last.length === byteOffset) last.length += length;
    else runs.push({ buffer, byteOffset, length });
  }
  return runs.map(({ buffer, byteOffset, length }) => Buffer.from(buffer, byteOffset, length));
}

function deleteCommand(collection: string, writes: readonly BatchedOplogOperation[]): Document {
  const ids = writes.map(({ o }) => rawBsonValue(requireDocumentId(o)));
  return { delete: collection, deletes: [{ q: { _id: { $in: ids } }, limit: 0 }] };
}

const uuids = new WeakMap<OplogWriteTarget, unknown>();

/** Without it, an insert would silently create a collection again that somebody has dropped. */
async function uuidOf(client: MongoClient, to: OplogWriteTarget): Promise<unknown> {
  if (!uuids.has(to)) {
    const { database, name } = to.place;
    const [found] = await client.db(database).listCollections({ name }, { nameOnly: false }).toArray();
    uuids.set(to, found?.info?.uuid);
  }
  return uuids.get(to);
}
