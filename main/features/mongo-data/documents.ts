// A page of documents, as the server has them: their types, their order and their large numbers stay what they are.

import type { Collection, Document } from 'mongodb';
import type { z } from 'zod';
import type {
  DocumentPage,
  DocumentQuery,
  DocumentFieldNode,
  FoundDocument,
} from '../../../shared/contract/mongo/data.ts';
import { discard, discardAs } from '../../../shared/errors/discard.ts';
import { readNoCollectionError } from '../../servers/mongo/collections/no-collection.ts';
import type { Session } from '../../fleet/session.ts';
import { withMongoErrors } from '../../servers/mongo/errors.ts';
import { truncateWithEllipsis } from '../../runbooks/data-edits/parts.ts';
import { queryOrNullOnTimeout } from '../../runbooks/mongo/indexes.ts';
import { MONGO_INSPECT_READ_OPTIONS } from '../ask-members.ts';
import { sortsInMemory, winningPlanStages } from '../../servers/mongo/queries/plan-stages.ts';
import {
  parseBsonElements,
  documentEntries,
  rawBsonDocument,
  rawBsonValue,
  bsonTypeName,
} from '../../servers/mongo/values/documents.ts';
import { isBsonObjectOrArray, documentVersionHash } from '../../servers/mongo/values/edits.ts';
import { findLegacyUuidFilter } from '../../servers/mongo/values/legacy-uuid.ts';
import { countFilterTypeMismatches } from '../../servers/mongo/values/other-types.ts';
import {
  formatExtendedJsonIndented,
  formatExtendedJson,
  formatMongoshIndented,
  formatMongosh,
} from '../../servers/mongo/values/print.ts';
import { readQueryPlan, openCursor, parseMongoQuery, type ParsedMongoQuery } from './query.ts';

const COUNT_MS = 3_000;
/** A larger collection is counted by its metadata, which is exact except after a crash of the server. */
const MOST_COUNTED = { documents: 100_000, bytes: 64 * 1024 * 1024 };
const OTHER_TYPES_MS = 1_000;
/** A page ends where it weighs so much, however few documents it has. */
const PAGE_BYTES = 4 * 1024 * 1024;
const MAX_SHOWN_BYTES = 256 * 1024;
/** A tree is many times the size of its document. */
const PAGE_BYTES_WITH_TREES = 512 * 1024;

export async function readDocuments(
  session: Session,
  { skip, limit, count: counting, orderById, withTrees, timeLimitMs, ...typed }: z.output<typeof DocumentQuery>,
  atMs: number,
  signal: AbortSignal,
): Promise<DocumentPage> {
  const parsed = await parseMongoQuery(session, typed);
  const { collection, filter } = parsed;
  return withMongoErrors(typed.namespace, async () => {
    // Views and time series have no index on `_id`, and with another collation the server cannot sort by that index.
    const isUnordered =
      orderById && typed.sort === '' && !parsed.options.collation && documentEntries(filter).length === 0;
    const query: ParsedMongoQuery =
      isUnordered && (await requireCollectionExists(collection)) === 'collection'
        ? { ...parsed, sort: { _id: 1 } }
        : parsed;
    const beganMs = performance.now();
    const documents: FoundDocument[] = [];
    let bytes = 0;
    let hasMore = false;
    for await (const raw of openCursor(query, {
      skip,
      limit: limit + 1,
      batchSize: limit + 2,
      maxTimeMS: timeLimitMs,
      signal,
    })) {
      hasMore = documents.length === limit || bytes > (withTrees ? PAGE_BYTES_WITH_TREES : PAGE_BYTES);
      if (hasMore) break;
      const document = Buffer.from(raw as Uint8Array);
      bytes += document.length;
      documents.push({
        ...bsonToFoundDocument(document),
        ...(withTrees && document.length <= MAX_SHOWN_BYTES && { tree: treeOf(document) }),
      });
    }
    const tookMs = performance.now() - beganMs;
    if (documents.length === 0) await requireCollectionExists(collection);
    const isLastPage = !hasMore && (documents.length > 0 || skip === 0);
    const [count, plan] = await Promise.all([
      isLastPage ? skip + documents.length : countOf(query, counting, bytes / documents.length, signal),
      planOf(query, signal),
    ]);
    // It only explains an empty result, so the page does without it when the server is slow or refuses.
    const limited = { ...MONGO_INSPECT_READ_OPTIONS, ...parsed.options, maxTimeMS: OTHER_TYPES_MS, signal };
    const matches = async (other: Document) => (await collection.countDocuments(other, { ...limited, limit: 1 })) > 0;
    const [otherTypes = null, legacyUuid = null] =
      count === 0
        ? await Promise.all([
            countFilterTypeMismatches(collection, filter, limited).catch(discardAs('unknown', null)),
            findLegacyUuidFilter(typed.filter, matches),
          ])
        : [];
    return { atMs, documents, hasMore, count, plan, tookMs, otherTypes, legacyUuid };
  });
}

/** Returns its type. Throws `not_found` for a name that was mistyped: a server answers as if such a collection were empty. */
export async function requireCollectionExists({ db, collectionName: name }: Collection): Promise<string | undefined> {
  const [found] = await db
    .listCollections({ name }, { ...MONGO_INSPECT_READ_OPTIONS, nameOnly: true, authorizedCollections: true })
    .toArray();
  if (!found) throw await readNoCollectionError(db, name);
  return found.type;
}

export function bsonToFoundDocument(bytes: Buffer): FoundDocument {
  const element = parseBsonElements(bytes).find(([name]) => name === '_id')?.[1];
  const id = element && rawBsonValue(element);
  const isShown = bytes.length <= MAX_SHOWN_BYTES;
  return {
    id: id === undefined ? '' : formatExtendedJson(id),
    text: isShown ? formatExtendedJsonIndented(rawBsonDocument(bytes)) : null,
    shellId: id === undefined ? '' : formatMongosh(id),
    shellText: isShown ? formatMongoshIndented(rawBsonDocument(bytes)) : null,
    version: documentVersionHash(bytes),
    bytes: bytes.length,
  };
}

function treeOf(document: Buffer): readonly DocumentFieldNode[] {
  return parseBsonElements(document).map(([name, element]) => {
    const node = { name, type: bsonTypeName(element), text: formatMongosh(rawBsonValue(element)) };
    return isBsonObjectOrArray(element)
      ? { ...node, text: truncateWithEllipsis(node.text, 120), children: treeOf(element.bytes) }
      : node;
  });
}

async function countOf(
  { collection, filter, stages, options: ofQuery }: ParsedMongoQuery,
  counting: 'exact' | 'quick',
  meanBytes: number,
  signal: AbortSignal,
): Promise<number | null> {
  if (stages !== null || (counting === 'quick' && documentEntries(filter).length > 0)) return null;
  const options = { ...MONGO_INSPECT_READ_OPTIONS, maxTimeMS: COUNT_MS, signal };
  return queryOrNullOnTimeout({ database: collection.dbName, collection: collection.collectionName }, async () => {
    const all = documentEntries(filter).length === 0 ? await collection.estimatedDocumentCount(options) : 0;
    return counting === 'quick' || all > MOST_COUNTED.documents || all * meanBytes > MOST_COUNTED.bytes
      ? all
      : collection.countDocuments(filter, { ...options, ...ofQuery });
  });
}

/** Null where the user may not ask, or the server has its own words for it. */
async function planOf(query: ParsedMongoQuery, signal: AbortSignal): Promise<DocumentPage['plan']> {
  try {
    const reported = await readQueryPlan(query, signal);
    const stages = winningPlanStages(reported);
    const names = stages.map((stage) => String(stage['stage']));
    const isById = names.some((stage) => /^(IDHACK|EXPRESS_IXSCAN|(EXPRESS_)?CLUSTERED_IXSCAN)$/.test(stage));
    const index = stages.find((stage) => stage['indexName'] !== undefined)?.['indexName'];
    if (index === undefined && !isById && !names.includes('COLLSCAN')) return null;
    return {
      index: index === undefined ? (isById ? '_id_' : null) : String(index),
      sortsInMemory: sortsInMemory(reported),
    };
  } catch (error) {
    discard('unknown', error);
    return null;
  }
}
