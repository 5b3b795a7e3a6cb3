// Sends the writes of a revert to one collection, and tells from the server's reply what became of each.

import { MongoServerError, type Document, type MongoClient, type UUID } from 'mongodb';
import type { Namespace } from '../../../servers/mongo/collections/names.ts';
import { isRefused } from '../../../servers/mongo/errors.ts';
import {
  DOCUMENT_VALIDATION_FAILURE,
  DUPLICATE_KEY,
  refusalName,
  sendWrites,
  type WriteOptions,
  type WriteReply,
} from '../../../servers/mongo/raw/write-commands.ts';
import {
  MEMBER_PAUSE_MS,
  MEMBER_RECONNECT_TIMEOUT_MS,
  isTransientMongoError,
} from '../../../servers/mongo/transient-errors.ts';
import { rawBsonValue } from '../../../servers/mongo/values/documents.ts';
import type { RevertWriteResult } from '../write-batch.ts';
import { unpackDocumentId } from './document-model.ts';
import type { DocumentRevert, WriteStatement } from './statements.ts';
import { monotonicClock } from '../../../kit/system-clock.ts';

/** WriteConflict in a transaction, and CollectionUUIDMismatch: a client has changed the document, or dropped or renamed the collection. */
const OVERTAKEN: ReadonlySet<unknown> = new Set([112, 361]);

export interface WriteTarget {
  readonly client: MongoClient;
  readonly place: Namespace;
  readonly collectionUUID: UUID | undefined;
  readonly signal: AbortSignal;
}

/**
 * A document that the collection really held comes back past the validator, as in a restore, if the user may bypass it. A merge of old and
 * newer values has to satisfy the validator.
 */
export async function sendBypassingIfOld(
  to: WriteTarget,
  statements: readonly WriteStatement[],
): Promise<readonly RevertWriteResult[]> {
  const results = [...(await send(to, statements, true))];
  const isOld = ({ subject, result }: DocumentRevert): boolean =>
    subject.changes.some(({ before }) => result !== null && before?.equals(result));
  const invalid = [...statements.keys()].filter((index) => {
    const result = results[index]!;
    const isInvalid = typeof result === 'object' && result.reason === refusalName(DOCUMENT_VALIDATION_FAILURE);
    return isInvalid && statements[index]!.edits.every(isOld);
  });
  if (invalid.length === 0) return results;
  const again = await send(
    to,
    invalid.map((index) => statements[index]!),
    false,
  ).catch((error: unknown) => {
    if (!isRefused(error)) throw error;
    return [];
  });
  for (const [nth, result] of again.entries()) results[invalid[nth]!] = result;
  return results;
}

/** The statements have one command. An unconditional one comes alone. */
async function send(
  to: WriteTarget,
  statements: readonly WriteStatement[],
  validates: boolean,
): Promise<readonly RevertWriteResult[]> {
  const { client, place, collectionUUID, signal } = to;
  const [{ command, edits, isUnconditional }] = statements as [WriteStatement];
  const write = (options: WriteOptions): Promise<WriteReply> =>
    sendWrites(
      client,
      place,
      command,
      statements.map(({ bytes }) => bytes),
      { validates, collectionUUID, ...options },
    );
  try {
    const { count, refused } = await (isUnconditional
      ? writeIfUnchanged(to, edits[0]!, write)
      : write({ timeoutMs: MEMBER_RECONNECT_TIMEOUT_MS }));
    // A shared statement stops at the document that is refused, so its documents are read and sent again one by one.
    const failed = refused.filter(({ index }) => statements[index]!.edits.length === 1);
    const expected = statements.reduce((sum, each) => sum + each.edits.length, -failed.length);
    // The reply counts the matches, and does not say which statements had none.
    const results = statements.map((): RevertWriteResult => (count === expected ? 'written' : 'unsure'));
    for (const { index, code } of failed)
      results[index] = OVERTAKEN.has(code) ? 'unsure' : { reason: refusalName(code), mayPass: code === DUPLICATE_KEY };
    return results;
  } catch (error) {
    await pauseIfPassing(error, signal);
    return statements.map(() => 'unsure');
  }
}

/** A document that the server refuses counts as changed. It is then read and sent again by `send`, which finds out why. */
export async function insertAll(
  { client, place, collectionUUID, signal }: WriteTarget,
  documents: readonly Buffer[],
): Promise<readonly RevertWriteResult[]> {
  const options = { validates: true, collectionUUID, timeoutMs: MEMBER_RECONNECT_TIMEOUT_MS };
  try {
    const { count, refused } = await sendWrites(client, place, 'insert', [Buffer.concat(documents)], options);
    const results = documents.map((): RevertWriteResult =>
      count + refused.length === documents.length ? 'written' : 'unsure',
    );
    for (const { index, code } of refused) results[index] = OVERTAKEN.has(code) ? 'unsure' : 'changed';
    return results;
  } catch (error) {
    await pauseIfPassing(error, signal);
    return documents.map(() => 'unsure');
  }
}

/** Throws the error unless another try may succeed. */
async function pauseIfPassing(error: unknown, signal: AbortSignal): Promise<void> {
  const isOvertaken = error instanceof MongoServerError && OVERTAKEN.has(error.code);
  if (!isOvertaken && !isTransientMongoError(error)) throw error;
  await monotonicClock.sleep(MEMBER_PAUSE_MS, signal);
}

/** The transaction fails if a client changes the document between the comparison and the write. */
function writeIfUnchanged(
  { client, place }: WriteTarget,
  { subject, now }: DocumentRevert,
  write: (options: WriteOptions) => Promise<WriteReply>,
): Promise<WriteReply> {
  return client.withSession(async (session) => {
    session.startTransaction({ writeConcern: { w: 'majority', wtimeoutMS: MEMBER_RECONNECT_TIMEOUT_MS } });
    const filter: Document = { _id: { $eq: rawBsonValue(unpackDocumentId(subject.id)) } };
    const found = await client
      .db(place.database)
      .collection(place.name)
      .findOne<Buffer>(filter, { session, raw: true });
    if (found === null || !now!.equals(found)) return { count: 0, modified: 0, refused: [] };
    const reply = await write({ session });
    if (reply.refused.length === 0) await session.commitTransaction();
    return reply;
  });
}
