// The documents of a query as the text of a CSV or JSON lines file, chunk by chunk. It reads one batch of the cursor ahead of the
// text that was taken, and never more.

import type { AbstractCursor, Db, Document, Long } from 'mongodb';
import type { z } from 'zod';
import type { ExportChunk, ExportQuery } from '../../../shared/contract/mongo/data.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import { csvRow } from '../../../shared/writers/csv.ts';
import type { Session } from '../../fleet/session.ts';
import { appError } from '../../kit/app-error.ts';
import { trackBufferBytesForGc } from '../../kit/garbage.ts';
import { withMongoErrors } from '../../servers/mongo/errors.ts';
import { exportHeader } from '../../servers/mongo/import/own-export.ts';
import { documentEntries } from '../../servers/mongo/values/documents.ts';
import { DocumentExportFormatter } from '../../servers/mongo/values/export-text.ts';
import { requireCollectionExists } from './documents.ts';
import { DIRECT_READ_PREFERENCE, openCursor, parseMongoQuery } from './query.ts';

/** In characters. Escaped for the wire, a chunk may grow sixfold and must still fit into a frame. */
const CHUNK_LENGTH = 60_000;
const BATCH_DOCUMENTS = 2_000;
/** A result up to this size is read once, although CSV needs its columns before its rows. */
const MAX_KEPT_BYTES = 4_000_000;
/** What Excel and LibreOffice can open. */
const MAX_COLUMNS = 16_384;

type Batches = AsyncIterable<readonly Buffer[]> | Iterable<readonly Buffer[]>;

export async function* exportDocuments(
  session: Session,
  { format, skip, limit, ...typed }: z.output<typeof ExportQuery>,
  signal: AbortSignal,
): AsyncGenerator<ExportChunk, void> {
  const query = await parseMongoQuery(session, typed);
  await withMongoErrors(typed.namespace, () => requireCollectionExists(query.collection));
  const progress = { documents: 0, hasMore: false };
  const read = (): Batches => {
    // The extra document tells whether more would follow.
    const cursor = openCursor(query, { skip, limit: limit && limit + 1, batchSize: BATCH_DOCUMENTS, signal });
    return batchesOf(query.collection.db, cursor, limit ?? Infinity, () => (progress.hasMore = true));
  };
  const writer = new DocumentExportFormatter();
  const omitted = new Set<string>();
  const { head, batches, lineOf } =
    format === 'csv'
      ? await csvLayout(writer, read, includedFields(query.projection), omitted)
      : { head: '', batches: read(), lineOf: (document: Buffer) => `${writer.json(document)}\n` };
  const chunkOf = (text: string): ExportChunk => ({
    ...progress,
    inexactDocuments: writer.inexactDocuments,
    inexactColumns: writer.inexactColumns(),
    omittedFields: [...omitted].slice(0, 20),
    text,
  });

  let text = head;
  for await (const batch of batches)
    for (const document of batch) {
      text += lineOf(document);
      progress.documents += 1;
      while (text.length > CHUNK_LENGTH) {
        const end = chunkEnd(text);
        yield chunkOf(text.slice(0, end));
        text = text.slice(end);
      }
    }
  yield chunkOf(text);
}

/** A chunk ends neither inside a surrogate pair nor inside a line end. */
function chunkEnd(text: string): number {
  return /[\r\uD800-\uDBFF]/.test(text.charAt(CHUNK_LENGTH - 1)) ? CHUNK_LENGTH - 1 : CHUNK_LENGTH;
}

async function* batchesOf(
  db: Db,
  cursor: AbstractCursor,
  limit: number,
  onMore: () => void,
): AsyncGenerator<readonly Buffer[]> {
  const fetch = (): Promise<boolean> => withMongoErrors(String(cursor.namespace), () => cursor.hasNext());
  let id: Long | undefined;
  try {
    for (let left = limit, next = fetch(); await next;) {
      id = cursor.id;
      const batch = cursor.readBufferedDocuments() as unknown as Buffer[];
      // The server prepares the next batch while this one is written. A failure comes out where it is awaited.
      next = fetch();
      next.catch(discardAs('reported'));
      if (batch.length > left) onMore();
      yield batch.slice(0, left);
      left = Math.max(0, left - batch.length);
      trackBufferBytesForGc(batch.reduce((sum, { length }) => sum + length, 0));
    }
    id = undefined;
  } finally {
    await cursor.close();
    // After an abort the driver closes the cursor in the background, which the end of the process would cut short.
    if (id && !id.isZero())
      await db
        .command({ killCursors: cursor.namespace.collection, cursors: [id] }, DIRECT_READ_PREFERENCE)
        .catch(discardAs('clean-up'));
  }
}

/** Without a list of fields, a first pass over the result finds the columns. */
async function csvLayout(
  writer: DocumentExportFormatter,
  read: () => Batches,
  fields: readonly string[] | null,
  omitted: Set<string>,
) {
  const names = new Set(fields);
  const kept: (readonly Buffer[])[] = [];
  let sizeBytes = 0;
  for await (const batch of fields === null ? read() : []) {
    for (const document of batch) {
      writer.addFieldNames(document, names);
      sizeBytes += document.length;
      if (names.size > MAX_COLUMNS) throw appError('limited', 'mongo.too-many-columns', { max: MAX_COLUMNS });
    }
    if (sizeBytes <= MAX_KEPT_BYTES) kept.push(batch);
  }
  const columns = new Map([...names].map((name, index) => [name, index]));
  return {
    head: names.size === 0 ? '' : exportHeader([...names]),
    batches: fields === null && sizeBytes <= MAX_KEPT_BYTES ? kept : read(),
    lineOf: (document: Buffer) => csvRow(writer.cells(document, columns, omitted)),
  };
}

/** The top-level fields of a projection like `{ a: 1, 'b.c': true }`, in its order. Null for any other projection. */
function includedFields(projection: Document): readonly string[] | null {
  const entries = documentEntries(projection);
  const isIncluded = ([, value]: [string, unknown]): boolean => value === 1 || value === true;
  const isWithoutId = ([name, value]: [string, unknown]): boolean => name === '_id' && (value === 0 || value === false);
  if (!entries.some(isIncluded) || !entries.every((entry) => isIncluded(entry) || isWithoutId(entry))) return null;
  const names = entries.filter(isIncluded).map(([path]) => path.split('.')[0]!);
  return entries.some(isWithoutId) || names.includes('_id') ? names : ['_id', ...names];
}
