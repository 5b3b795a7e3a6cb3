// Inserts documents as bytes. Decoding and encoding them again would be slow, and would change some of them (order of numeric names, types
// of numbers, doubled names).

import type { MongoClient } from 'mongodb';
import { isUnauthorized } from '../../../mongo/errors.ts';
import { rawDocumentSequence } from '../../../mongo/wire/bulk-connection.ts';
import type { StorageNamespace } from '../collections/list-collections.ts';
import { timeSeriesName } from '../collections/names.ts';
import { isServerWideErrorCode } from '../server-errors.ts';
import { buildBsonDocument, eachBsonField, hasFieldOfType, type RawBsonField } from './bson.ts';
import type { DocumentBatch } from './split-documents.ts';
import { appError } from '../../../kit/app-error.ts';

export interface RefusedDocument {
  readonly document: Buffer;
  readonly code: number;
}

/** Returns the documents that the server refuses; the others are there. Throws if the server cannot work now. */
export async function insertRawDocuments(
  client: MongoClient,
  { database, name: collection, ...raw }: StorageNamespace,
  { documents, parts }: DocumentBatch,
): Promise<readonly RefusedDocument[]> {
  const reply = await client.db(database).command({
    insert: collection,
    documents: rawDocumentSequence('documents', parts),
    ordered: false,
    // A time series has no validator of its user, and MongoDB 8.3 refuses every bucket that comes with this.
    bypassDocumentValidation: !raw.rawData && timeSeriesName(collection) === null,
    ...raw,
    writeConcern: { w: 'majority' },
  });
  const errors = (reply['writeErrors'] ?? []) as readonly { readonly index: number; readonly code: number }[];
  const ofServer = errors.find(({ code }) => isServerWideErrorCode(code));
  if (ofServer)
    throw appError('unreachable', 'backup.took-no-documents-error', { database, collection, code: ofServer.code });
  if (reply['writeConcernError'])
    throw appError('unreachable', 'backup.majority-did-not-take-documents', { database, collection });
  if (reply['n'] + errors.length !== documents)
    throw appError('internal', 'backup.went', { database, collection, n: reply['n'], documents });
  const codes = new Map(errors.map(({ index, code }) => [index, code]));
  const all = errors.length === 0 ? [] : parts.flatMap(eachOf);
  const isIn = (_: Buffer, index: number): boolean => !codes.has(index);
  const stamped =
    errors.length === 0 ? parts.flatMap(withEmptyTimestamps) : all.filter(isIn).flatMap(withEmptyTimestamps);
  await restoreEmptyTimestamps(client, database, collection, stamped);
  return [...codes].map(([index, code]) => ({ document: all[index]!, code }));
}

const TIMESTAMP = 0x11;
const DOCUMENT = 0x03;
const ARRAY = 0x04;

/**
 * True if a server would change the document: it replaces an empty timestamp at the top by the current time, though not in an _id. An update
 * with a pipeline writes such a timestamp as it is.
 */
export function hasEmptyTimestamp(document: Buffer): boolean {
  if (!hasFieldOfType(document, 0, TIMESTAMP)) return false;
  for (const [name, { type, bytes }] of eachBsonField(document))
    if (type === TIMESTAMP && name !== '_id' && bytes.readBigInt64LE(0) === 0n) return true;
  return false;
}

/** `documents`: one after another. */
function withEmptyTimestamps(documents: Buffer): readonly Buffer[] {
  const found: Buffer[] = [];
  for (let from = 0, to; from < documents.length; from = to) {
    to = from + documents.readInt32LE(from);
    if (hasFieldOfType(documents, from, TIMESTAMP)) found.push(documents.subarray(from, to));
  }
  return found.filter(hasEmptyTimestamp);
}

function eachOf(documents: Buffer): readonly Buffer[] {
  const found: Buffer[] = [];
  for (let from = 0; from < documents.length; from += documents.readInt32LE(from))
    found.push(documents.subarray(from, from + documents.readInt32LE(from)));
  return found;
}

/** Gives inserted documents back the values they were given with. One that is gone again stays so. */
export async function restoreEmptyTimestamps(
  client: MongoClient,
  database: string,
  collection: string,
  documents: readonly Buffer[],
): Promise<void> {
  if (documents.length === 0) return;
  const updates = documents.map((document) => {
    const [, id] = [...eachBsonField(document)].find(([name]) => name === '_id')!;
    const replace = nested(ARRAY, [
      ['0', nested(DOCUMENT, [['$replaceWith', nested(DOCUMENT, [['$literal', whole(document)]])]])],
    ]);
    return buildBsonDocument([
      ['q', nested(DOCUMENT, [['_id', nested(DOCUMENT, [['$eq', id]])]])],
      ['u', replace],
    ]);
  });
  const command = {
    update: collection,
    updates: rawDocumentSequence('updates', updates),
    bypassDocumentValidation: true,
    writeConcern: { w: 'majority' },
  };
  const { writeErrors } = await client
    .db(database)
    .command(command)
    .catch((error: unknown) => {
      if (!isUnauthorized(error)) throw error;
      throw appError('conflict', 'backup.holds-empty-timestamps-which-takes', { database, collection });
    });
  const [error] = (writeErrors ?? []) as readonly { readonly code?: number }[];
  if (error) {
    throw appError(
      'conflict',
      'backup.refused-empty-timestamp-error',
      { database, collection, code: error.code },
      { details: { code: error.code ?? 0 } },
    );
  }
}

function nested(type: number, fields: readonly (readonly [string, RawBsonField])[]): RawBsonField {
  return { type, bytes: buildBsonDocument(fields) };
}

function whole(document: Buffer): RawBsonField {
  return { type: DOCUMENT, bytes: document };
}
