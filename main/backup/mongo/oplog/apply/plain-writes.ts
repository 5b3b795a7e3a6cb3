// Sends inserts and deletes of the oplog as ordinary commands, which cost the server a fifth of `applyOps`. Nothing is decided here: what the
// server does not take in this way is handed back, for `applyOps`.

import type { MongoClient } from 'mongodb';
import { encodeDocument, rawBsonValue } from '../../../../servers/mongo/values/documents.ts';
import { requireDocumentId } from '../../../../servers/mongo/raw/id-order.ts';
import { sendWrites } from '../../../../servers/mongo/raw/write-commands.ts';
import { isPerItemMongoError } from '../../../../servers/mongo/transient-errors.ts';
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
  const isInsert = writes[0]!.op === 'i';
  const statements = isInsert ? joined(writes.map(({ o }) => o)) : [deleteStatement(writes)];
  try {
    const collectionUUID = await uuidOf(client, to);
    if (collectionUUID === undefined) return false;
    const reply = await sendWrites(client, to.place, isInsert ? 'insert' : 'delete', statements, { collectionUUID });
    return reply.refused.length === 0;
  } catch (error) {
    if (isPerItemMongoError(error)) return false;
    throw error;
  }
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

function deleteStatement(writes: readonly BatchedOplogOperation[]): Buffer {
  const ids = writes.map(({ o }) => rawBsonValue(requireDocumentId(o)));
  return encodeDocument({ q: { _id: { $in: ids } }, limit: 0 });
}

const uuids = new WeakMap<OplogWriteTarget, unknown>();

async function uuidOf(client: MongoClient, to: OplogWriteTarget): Promise<unknown> {
  if (!uuids.has(to)) {
    const { database, name } = to.place;
    const [found] = await client.db(database).listCollections({ name }, { nameOnly: false }).toArray();
    uuids.set(to, found?.info?.uuid);
  }
  return uuids.get(to);
}
