// Copies documents by their _ids, as the source has them now. It replaces the target's, and deletes those that the source lacks.

import { BSON, MongoServerError, type Document, type MongoClient } from 'mongodb';
import type { ClusterTime } from '../../../../shared/backups/moment.ts';
import type { Wording } from '../../../../shared/text.ts';
import { errorPart } from '../../../kit/app-error.ts';
import { namespaceOf, type Namespace } from '../../../servers/mongo/collections/names.ts';
import { toBsonTimestamp } from '../../../servers/mongo/oplog/find-entry.ts';
import { buildBsonDocument, type RawBsonField } from '../../../servers/mongo/raw/bson.ts';
import { requireDocumentId } from '../../../servers/mongo/raw/id-order.ts';
import { hasEmptyTimestamp, insertRawDocuments } from '../../../servers/mongo/raw/insert-raw.ts';
import { refusalName, sendWrites } from '../../../servers/mongo/raw/write-commands.ts';
import { encodeDocument, rawBsonValue } from '../../../servers/mongo/values/documents.ts';
import { formatMongosh } from '../../../servers/mongo/values/print.ts';
import { readFound } from '../../mongo/read-documents.ts';
import type { NameRefusal } from '../channel.ts';

const { object: DOCUMENT, array: ARRAY, bool: BOOLEAN, objectId: OBJECT_ID } = BSON.BSONType;
const TRUE: RawBsonField = { type: BOOLEAN, bytes: Buffer.from([1]) };

export const nameOfId = ({ type, bytes }: RawBsonField): string => String.fromCharCode(type) + bytes.toString('latin1');
const idOfName = (name: string): RawBsonField => ({
  type: name.charCodeAt(0),
  bytes: Buffer.from(name.slice(1), 'latin1'),
});
const nameOf = (document: Buffer): string => nameOfId(requireDocumentId(document));

function filterOf(names: readonly string[]): Document {
  const bytes = buildBsonDocument(names.map((name, index) => [String(index), idOfName(name)]));
  return { _id: { $in: rawBsonValue({ type: ARRAY, bytes }) } };
}

export interface DocumentPage {
  readonly source: MongoClient;
  readonly target: MongoClient;
  readonly at: Namespace;
  /** To bypass a validator takes a privilege, so it is asked only where there is one. */
  readonly hasValidator: boolean;
  /** The documents are read by majority, and no earlier than this entry of the oplog. */
  readonly after: ClusterTime | null;
  readonly readsBack: boolean;
  readonly signal: AbortSignal;
}

export async function copyNamedDocuments(
  page: DocumentPage,
  names: readonly string[],
): Promise<readonly NameRefusal[]> {
  const refusals: NameRefusal[] = [];
  const refuse = (name: string, reason: (values: { name: string }) => Wording): void => {
    const shown = `${namespaceOf(page.at)} ${formatMongosh(rawBsonValue(idOfName(name)))}`;
    refusals.push({ space: namespaceOf(page.at), name, reason: reason({ name: shown }) });
  };
  const copyFound = async (wanted: readonly string[]): Promise<readonly string[]> => {
    const missing = new Set(wanted);
    const readConcern = { level: 'majority', ...(page.after && { afterClusterTime: toBsonTimestamp(page.after) }) };
    const found = readFound(page.source, page.at, { filter: filterOf(wanted), readConcern }, page.signal);
    for await (const { documents, free } of found) {
      for (const document of documents) missing.delete(nameOf(document));
      const refused = await replaceDocuments(page, documents);
      for (const { document, code } of refused)
        refuse(nameOf(document), (values) =>
          errorPart('move.document-refused', { ...values, reason: refusalName(code) }),
        );
      for (const name of page.readsBack && refused.length === 0 ? await differingCopies(page, documents) : [])
        refuse(name, (values) => errorPart('move.copy-differs', values));
      free();
    }
    return [...missing];
  };
  const missing = await copyFound(names);
  await deleteDocuments(page, missing);
  // The server takes "a" and "A" for one _id under a collation, and 1 and 1.0 always. So the delete may have met a document that exists.
  const alike = missing.filter((name) => name.charCodeAt(0) !== OBJECT_ID);
  if (alike.length > 0) await copyFound(alike);
  return refusals;
}

async function deleteDocuments({ target, at }: DocumentPage, names: readonly string[]): Promise<void> {
  if (names.length === 0) return;
  const { refused } = await sendWrites(target, at, 'delete', [encodeDocument({ q: filterOf(names), limit: 0 })]);
  if (refused[0]) throw new MongoServerError({ code: refused[0].code, message: refusalName(refused[0].code) });
}

/** What a replacement cannot write is deleted and inserted: an _id of another type, or a value that a stale document holds in a unique index. */
async function replaceDocuments(page: DocumentPage, documents: readonly Buffer[]) {
  const options = { validates: !page.hasValidator };
  const statements = documents.map((bytes) =>
    buildBsonDocument([
      ['q', { type: DOCUMENT, bytes: buildBsonDocument([['_id', requireDocumentId(bytes)]]) }],
      ['u', { type: DOCUMENT, bytes }],
      ['upsert', TRUE],
    ]),
  );
  const { refused } = await sendWrites(page.target, page.at, 'update', statements, options);
  const others = [
    ...new Set([...refused.map(({ index }) => documents[index]!), ...documents.filter(hasEmptyTimestamp)]),
  ];
  if (others.length === 0) return [];
  await deleteDocuments(page, others.map(nameOf));
  return insertRawDocuments(page.target, page.at, others, options);
}

/** The copies are compared with what was read, so a document that keeps changing is proven too. */
async function differingCopies(
  { target, at, signal }: DocumentPage,
  documents: readonly Buffer[],
): Promise<readonly string[]> {
  const open = new Map(documents.map((document) => [nameOf(document), document]));
  if (open.size === 0) return [];
  for await (const { documents: copies, free } of readFound(
    target,
    at,
    { filter: filterOf([...open.keys()]) },
    signal,
  )) {
    for (const copy of copies) if (open.get(nameOf(copy))?.equals(copy)) open.delete(nameOf(copy));
    free();
  }
  return [...open.keys()];
}
