// Chooses collections by name, and reads their documents as the server's own bytes. A reading outlasts an election.

import { type Document, type MongoClient, MongoServerError } from 'mongodb';
import { retry } from '../../../../shared/errors/retry.ts';
import { matchesWildcard, splitCommaList } from '../../../../shared/name-patterns.ts';
import { appError } from '../../../kit/app-error.ts';
import {
  listCollections,
  listUserDatabases,
  userCollectionFilter,
  type ListedCollection,
} from '../../../servers/mongo/collections/list-collections.ts';
import { namespaceOf, parseNamespace, type Namespace } from '../../../servers/mongo/collections/names.ts';
import { readInternalNamespaces } from '../../../servers/mongo/own-names.ts';
import { buildBsonDocument, eachBsonDocument, lastBsonDocument } from '../../../servers/mongo/raw/bson.ts';
import { batchSizeOf, readRawCursorBatches, type RawBsonBatch } from '../../../servers/mongo/raw/raw-batches.ts';
import { afterTransientError, isTransientMongoError } from '../../../servers/mongo/transient-errors.ts';
import { rawBsonDocument } from '../../../servers/mongo/values/documents.ts';
import { mapSideBySide } from '../../../servers/mongo/wire/distance.ts';
import { requireDocumentId } from '../../../servers/mongo/raw/id-order.ts';

const CURSOR_NOT_FOUND = 43;
/** Nothing is known of the documents' size yet. Later batches adapt to it. */
const BATCH = { firstBatchSize: 100, batchSize: batchSizeOf(0) };

/** A word without a dot is a database. */
export const collectionPatterns = (list = ''): readonly string[] =>
  (list.trim() === '' ? ['*'] : splitCommaList(list)).map((word) => (word.includes('.') ? word : `${word}.*`));

/** A copy names each of its collections, and a regular expression for every pair of them would take long. */
const matches = (pattern: string, name: string): boolean =>
  /[*\\]/.test(pattern) ? matchesWildcard(pattern, name) : pattern === name;

export const isCollectionChosen = (pattern: string, { database, name }: Namespace): boolean =>
  matches(parseNamespace(pattern).database, database) && matches(parseNamespace(pattern).name, name);

/** The same patterns in another database. Throws unless they all name one. */
export function patternsInDatabase(patterns: readonly string[], database: string | undefined): readonly string[] {
  if (database === undefined) return patterns;
  const [first, ...more] = new Set(patterns.map((pattern) => parseNamespace(pattern).database));
  if (more.length > 0 || first!.includes('*')) throw appError('bad_request', 'between.one-database', { database });
  return patterns.map((pattern) => namespaceOf({ ...parseNamespace(pattern), database }));
}

/** It lists only the databases that a pattern names, so a user with rights on those alone will do. */
export async function listChosenCollections(
  client: MongoClient,
  patterns: readonly string[],
): Promise<readonly ListedCollection[]> {
  const [databases, own] = await Promise.all([listUserDatabases(client), readInternalNamespaces(client)]);
  const isOfUser = userCollectionFilter(own);
  const chosen = databases.filter((name) => patterns.some((each) => matches(parseNamespace(each).database, name)));
  const lists = await mapSideBySide(client, chosen, 4, (database) =>
    listCollections(
      client,
      database,
      (entry) =>
        isOfUser(entry) && patterns.some((each) => isCollectionChosen(each, { database, name: entry['name'] })),
    ),
  );
  return lists.flat();
}

/** `options` are those of the command `find`. */
function findRaw(
  client: MongoClient,
  { database, name }: Namespace,
  options: Document,
  signal: AbortSignal,
): AsyncGenerator<RawBsonBatch> {
  return readRawCursorBatches({ find: name, ...options }, { client, database, ...BATCH, signal });
}

/** The document `{_id}`, in memory of its own. */
export const idDocumentOf = (document: Buffer): Buffer => buildBsonDocument([['_id', requireDocumentId(document)]]);

function documentsOf(array: Buffer): Buffer[] {
  const documents: Buffer[] = [];
  eachBsonDocument(array, (from, to) => documents.push(array.subarray(from, to)));
  return documents;
}

export interface DocumentsBatch extends Pick<RawBsonBatch, 'free'> {
  readonly documents: readonly Buffer[];
}

/** In the order of the _id index, which follows the collection's collation. `after` is a document `{_id}`. */
export async function* readInIdOrder(
  client: MongoClient,
  at: Namespace,
  { filter, after }: { readonly filter?: Document | undefined; readonly after?: Buffer | undefined },
  signal: AbortSignal,
): AsyncGenerator<DocumentsBatch> {
  let last = after;
  let batches: AsyncGenerator<RawBsonBatch> | undefined;
  const next = async (): Promise<DocumentsBatch | null> => {
    const isFirst = batches === undefined;
    // Without a hint, the server may use an index of the filter.
    const order =
      filter && !last
        ? { sort: { _id: 1 }, allowDiskUse: true }
        : { hint: { _id: 1 }, ...(last && { min: rawBsonDocument(last) }) };
    batches ??= findRaw(client, at, { ...(filter && { filter }), ...order }, signal);
    const { value, done } = await batches.next().catch((error: unknown) => {
      batches = undefined;
      throw error;
    });
    if (done) return null;
    const documents = documentsOf(value.array);
    if (isFirst && last && documents[0] && idDocumentOf(documents[0]).equals(last)) documents.shift();
    const end = lastBsonDocument(value.array);
    if (end) last = idDocumentOf(end);
    return { documents, free: value.free };
  };
  const mayRepeat = (error: unknown): boolean =>
    isTransientMongoError(error) || (error instanceof MongoServerError && error.code === CURSOR_NOT_FOUND);
  try {
    for (let batch; (batch = await retry(next, { ...afterTransientError(signal), mayRepeat }));) yield batch;
  } finally {
    await batches?.return(undefined);
  }
}

/** The same batches from any `find`, which is not taken up again after an error. */
export async function* readFound(...asked: Parameters<typeof findRaw>): AsyncGenerator<DocumentsBatch> {
  for await (const { array, free } of findRaw(...asked)) yield { documents: documentsOf(array), free };
}
