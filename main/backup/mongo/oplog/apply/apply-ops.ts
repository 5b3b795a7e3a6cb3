// Sends writes of the oplog in their order with the server's own `applyOps`, and finds out which collection it is that the server refuses.

import { MongoServerError, type MongoClient } from 'mongodb';
import { limits } from '../../../../../shared/limits.ts';
import { appError } from '../../../../kit/app-error.ts';
import { rawBsonDocument } from '../../../../servers/mongo/values/documents.ts';
import { namespaceOf } from '../../../../servers/mongo/collections/names.ts';
import { isPerItemMongoError } from '../../../../servers/mongo/transient-errors.ts';
import type { BatchedOplogOperation, OplogWriteTarget } from './lanes.ts';
import { sendApplyOps } from '../../../../servers/mongo/raw/write-commands.ts';

export interface ApplyOpsContext {
  readonly client: MongoClient;
  /** In this collection, as the oplog calls it, a document may already be gone when it is changed. */
  readonly mayLack: (namespace: string) => boolean;
  /** Gets the collections that cannot be replayed, with the reason. Nothing more is sent to them. */
  readonly refused: Map<OplogWriteTarget, unknown>;
  /** Gets the collections of which the server refuses single writes. Their other writes go on. */
  readonly skipped: Map<OplogWriteTarget, { readonly writes: number; readonly error: unknown }>;
}

const NAMESPACE_NOT_FOUND = 26;
const PRIMARY_STEPPED_DOWN = 189;
const UPDATE_FAILED = 218;
/** Newer servers say of an update that finds no document only that something went wrong. */
const UNKNOWN_ERROR = 8;

/** Resolves once a majority has them. */
export async function applyOps(applying: ApplyOpsContext, all: readonly BatchedOplogOperation[]): Promise<void> {
  for (let from = 0; from < all.length; from += limits.applyOpsOperations) {
    const operations = all.slice(from, from + limits.applyOpsOperations).filter(({ to }) => !applying.refused.has(to));
    try {
      if (operations.length > 0) await send(applying, operations, 'majority');
    } catch (error) {
      if (!isPerItemMongoError(error)) throw error;
      await sendOneByOne(applying, notApplied(operations, error));
    }
  }
}

/**
 * Of each collection, the writes from its first one that failed. From MongoDB 7 on the others have taken effect, and an update that is
 * repeated after a later delete would pass for damage.
 */
function notApplied(operations: readonly BatchedOplogOperation[], error: unknown): readonly BatchedOplogOperation[] {
  const results: readonly unknown[] = (error instanceof MongoServerError && error.errorResponse['results']) || [];
  const failed = new Set<OplogWriteTarget>();
  const left = operations.filter(({ to }, index) => (results[index] === true ? failed : failed.add(to)).has(to));
  return left.length > 0 ? left : operations;
}

/** Waits for a majority only once, by repeating the last operation that changed something. */
async function sendOneByOne(applying: ApplyOpsContext, operations: readonly BatchedOplogOperation[]): Promise<void> {
  const term = async () => String((await applying.client.db('admin').command({ hello: 1 }))['electionId']);
  const began = await term();
  let last: BatchedOplogOperation | undefined;
  for (const each of operations) {
    if (applying.refused.has(each.to)) continue;
    try {
      if (await sendAlone(applying, each)) last = each;
    } catch (error) {
      if (!isPerItemMongoError(error)) throw error;
      const writes = 1 + (applying.skipped.get(each.to)?.writes ?? 0);
      if (isAboutDocument(each, error)) applying.skipped.set(each.to, { writes, error });
      else applying.refused.set(each.to, error);
    }
  }
  if (last) await send(applying, [last], 'majority');
  // A new primary confirms the last operation even if it lacks the earlier ones.
  if ((await term()) !== began)
    throw new MongoServerError({ code: PRIMARY_STEPPED_DOWN, message: 'PrimarySteppedDown' });
}

/** A bucket holds many measurements, and a server that refuses one usually cannot read the format of any. */
function isAboutDocument({ to }: BatchedOplogOperation, error: unknown): boolean {
  return error instanceof MongoServerError && error.code !== NAMESPACE_NOT_FOUND && to.collection.type === 'collection';
}

/** False if there is nothing to change, and need not be. Throws `damaged` if a document that is changed is not there. */
async function sendAlone(applying: ApplyOpsContext, each: BatchedOplogOperation): Promise<boolean> {
  try {
    await send(applying, [each], 1);
    return true;
  } catch (error) {
    if (!(await lacksDocument(applying, each, error))) throw error;
    const ns = namespaceOf(each.to.collection);
    if (applying.skipped.has(each.to) || applying.mayLack(ns)) return false;
    throw appError('damaged', 'backup.lacks-document-changed', { ns }, { cause: error });
  }
}

async function lacksDocument(
  { client }: ApplyOpsContext,
  { op, o2, to }: BatchedOplogOperation,
  error: unknown,
): Promise<boolean> {
  if (!(error instanceof MongoServerError)) return false;
  if (error.code !== UNKNOWN_ERROR || op !== 'u' || !o2) return error.code === UPDATE_FAILED;
  const there = client.db(to.place.database).collection(to.place.name);
  return (await there.countDocuments(rawBsonDocument(o2), { limit: 1 })) === 0;
}

async function send(
  { client }: ApplyOpsContext,
  operations: readonly BatchedOplogOperation[],
  w: 1 | 'majority',
): Promise<void> {
  const entries = operations.map(({ op, to, o, o2 }) => {
    const entry = { op, ns: namespaceOf(to.place), o: rawBsonDocument(o) };
    return op === 'u' && o2 ? { ...entry, o2: rawBsonDocument(o2) } : entry;
  });
  await sendApplyOps(client, entries, w);
}
