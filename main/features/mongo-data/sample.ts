// What a collection holds, by a sample of its documents: reading all of them would be felt by everybody else.

import { ObjectId, type Collection, type Document } from 'mongodb';
import type { CollectionSample, DocumentFieldNode } from '../../../shared/contract/mongo/data.ts';
import { discard, discardAs } from '../../../shared/errors/discard.ts';
import { storageStatsOf } from '../../servers/mongo/collections/list-collections.ts';
import { withMongoErrors } from '../../servers/mongo/errors.ts';
import { eachBsonField } from '../../servers/mongo/raw/bson.ts';
import type { Session } from '../../fleet/session.ts';
import {
  describeDocumentFields,
  MAX_ELEMENTS,
  type SampledDocument,
} from '../../servers/mongo/queries/describe-fields.ts';
import { decodeDocument, decodeDocumentStart } from '../../servers/mongo/values/documents.ts';
import { MONGO_INSPECT_READ_OPTIONS } from '../ask-members.ts';
import { bsonToFoundDocument, requireCollectionExists } from './documents.ts';
import { openCollection } from './query.ts';

const SAMPLE = 1_000;
const ANSWER_MS = 20_000;
/** Large documents are in the sample until it weighs so much. */
const SAMPLE_BYTES = 16 * 1024 * 1024;
/** To find the largest documents reads all of them, which would push the applications' data out of the cache. */
const SCANNED = { bytes: 64 * 1024 * 1024, documents: 200_000 };
const LARGEST = 5;
const LARGEST_MS = 5_000;

export async function sampleCollection(
  session: Session,
  namespace: string,
  atMs: number,
  signal: AbortSignal,
): Promise<CollectionSample> {
  const collection = await openCollection(session, namespace);
  return withMongoErrors(namespace, async () => {
    const stats = await statsOf(collection);
    const sampled = await sampleOf(collection, signal, SAMPLE, stats);
    if (sampled.length === 0) await requireCollectionExists(collection);
    const largest =
      stats.bytes > SCANNED.bytes || stats.documents > SCANNED.documents ? null : await largestOf(collection);
    return {
      atMs,
      sampled: sampled.length,
      ...describeDocumentFields(sampled.map(summariseSampledDocument)),
      largest:
        largest ??
        sampled
          .toSorted((a, b) => b.length - a.length)
          .slice(0, LARGEST)
          .map((document) => sizeRow(document, document.length)),
      isLargestOfAll: largest !== null,
    };
  });
}

const COMPLETION_SAMPLE = 50;

export async function sampleFieldNames(
  session: Session,
  namespace: string,
  signal: AbortSignal,
): Promise<readonly Pick<DocumentFieldNode, 'name' | 'type'>[]> {
  const collection = await openCollection(session, namespace);
  const sampled = await withMongoErrors(namespace, () => sampleRawDocuments(collection, signal, COMPLETION_SAMPLE));
  const { fields } = describeDocumentFields(sampled.map(summariseSampledDocument));
  return fields
    .filter(({ path }) => !path.endsWith('[]'))
    .map(({ path, types }) => ({ name: path.replaceAll('[]', ''), type: types[0]?.name ?? '' }));
}

interface Stats {
  readonly documents: number;
  readonly bytes: number;
}

/** Zero for a view, and for a user who may not ask. */
async function statsOf({ db, dbName: database, collectionName: name }: Collection): Promise<Stats> {
  const stats = await storageStatsOf(db.client, { database, name }).catch(discardAs('unknown', null));
  return { documents: Number(stats?.['count'] ?? 0), bytes: Number(stats?.['size'] ?? 0) };
}

export async function sampleRawDocuments(
  collection: Collection,
  signal: AbortSignal,
  size = SAMPLE,
): Promise<readonly Buffer[]> {
  return sampleOf(collection, signal, size, await statsOf(collection));
}

async function sampleOf(
  collection: Collection,
  signal: AbortSignal,
  wanted: number,
  stats: Stats,
): Promise<readonly Buffer[]> {
  // The server sorts the whole collection for a sample of more than a twentieth, so it is asked only for what will be read.
  const fitting = stats.bytes > SAMPLE_BYTES ? Math.ceil((stats.documents * SAMPLE_BYTES) / stats.bytes) : wanted;
  const stages = [{ $sample: { size: Math.max(1, Math.min(wanted, fitting)) } }];
  const found = collection.aggregate(stages, {
    ...MONGO_INSPECT_READ_OPTIONS,
    maxTimeMS: ANSWER_MS,
    raw: true,
    batchSize: 100,
    signal,
  });
  const sampled: Buffer[] = [];
  let bytes = 0;
  for await (const raw of found) {
    const document = Buffer.from(raw as unknown as Uint8Array);
    sampled.push(document);
    if ((bytes += document.length) > SAMPLE_BYTES) break;
  }
  return sampled;
}

const OBJECT_ID = 0x07;

export function summariseSampledDocument(document: Buffer): SampledDocument {
  const field = [...eachBsonField(document)].find(([name]) => name === '_id')?.[1];
  return {
    id: field?.type === OBJECT_ID ? new ObjectId(field.bytes) : null,
    read: () => decodeDocumentStart(document, MAX_ELEMENTS),
  };
}

function sizeRow(document: Buffer, bytes: number): CollectionSample['largest'][number] {
  const { id, shellId } = bsonToFoundDocument(document);
  return { id, shellId, bytes };
}

/** Null where looking at all documents takes too long. */
async function largestOf(collection: Collection): Promise<CollectionSample['largest'] | null> {
  const stages: Document[] = [
    { $project: { bytes: { $bsonSize: '$$ROOT' } } },
    { $sort: { bytes: -1 } },
    { $limit: LARGEST },
  ];
  try {
    const rows = await collection
      .aggregate(stages, { ...MONGO_INSPECT_READ_OPTIONS, maxTimeMS: LARGEST_MS, raw: true })
      .toArray();
    return rows
      .map((raw) => Buffer.from(raw as unknown as Uint8Array))
      .map((row) => sizeRow(row, Number(decodeDocument(row)['bytes'])));
  } catch (error) {
    discard('unknown', error);
    return null;
  }
}
