// Reads a collection as the server's own bytes. Documents are never decoded, so nothing can change on the way. The next batch is asked for
// while the last one is worked on.

import { type Binary, BSON, type Document, MaxKey, type MongoClient, type Timestamp } from 'mongodb';
import { passedThrough } from '../../../kit/garbage.ts';
import { isUnauthorized } from '../../../mongo/errors.ts';
import { keepsNoReply } from '../../../mongo/wire/bulk-connection.ts';
import { freeChunk } from '../../set/compression.ts';
import { damaged } from '../../set/errors.ts';
import type { Place } from '../collections/names.ts';
import { eachDocument, lastDocument } from './bson.ts';

export type ReadLevel = 'snapshot' | 'majority' | 'local';

export interface RawBatch {
  /** A BSON array whose elements are the documents. */
  readonly array: Buffer;
  /** The moment a snapshot is of: `seconds.increment`. */
  readonly clusterTime: string | null;
  /** Gives its memory back at once, where the driver allows it. Nobody may read `array` afterwards. */
  free(): void;
}

export interface ReadRawOptions {
  readonly client: MongoClient;
  readonly database: string;
  /** An id finds the collection under any name, and never another one that took its name. */
  readonly collection: string | Binary;
  /** For users who may not ask by id. With `at` a server refuses a collection that was made or renamed later. */
  readonly orByName?: string;
  readonly level: ReadLevel;
  /** With `snapshot`: the moment to read at. Default: the server chooses one. */
  readonly at?: Timestamp | null;
  readonly filter?: Document | undefined;
  /** Reads in the order of _id. Default: all, in the order they are stored. */
  readonly range?: IdRange;
  /** The first document of the range was already read. */
  readonly skipFirst?: boolean;
  readonly batchSize: number;
  readonly signal: AbortSignal;
}

/** A batch is so large that the round trip counts little, and so small that it stays in the processor's cache. */
const BATCH_BYTES = 1024 * 1024;

/** Documents that make about one batch. */
export function batchSizeOf(averageDocumentBytes: number): number {
  return Math.max(10, Math.floor(BATCH_BYTES / Math.max(averageDocumentBytes, 50)));
}

export function readRawBatches({
  level,
  at,
  filter,
  range = WHOLE,
  skipFirst = false,
  ...options
}: ReadRawOptions): AsyncGenerator<RawBatch> {
  return rawBatchesOf(
    {
      find: options.collection,
      noCursorTimeout: true,
      ...(level === 'local' ? {} : { readConcern: { level, ...(at ? { atClusterTime: at } : {}) } }),
      ...(filter ? { filter } : {}),
      ...(range === WHOLE ? {} : { hint: { _id: 1 } }),
      ...(range === GREATEST_ID ? { filter: { _id: new MaxKey() } } : {}),
      ...(range.from ? { min: range.from.document } : {}),
      ...(range.to ? { max: range.to.document } : {}),
      ...(skipFirst ? { skip: 1 } : {}),
    },
    options,
  );
}

interface CursorOptions extends Pick<ReadRawOptions, 'client' | 'database' | 'orByName'> {
  readonly batchSize?: number;
  readonly signal?: AbortSignal;
}

/** Reads the answer of any command that returns a cursor. */
async function* rawBatchesOf(
  command: Document,
  { client, database, orByName, batchSize, signal }: CursorOptions,
): AsyncGenerator<RawBatch> {
  const db = client.db(database);
  const session = client.startSession({ causalConsistency: false });
  let cursorId = 0n;
  let name = '';
  const ask = async (question: Document): Promise<Reply> => {
    signal?.throwIfAborted();
    const { cursor } = await db.command(question, { raw: true, session });
    passedThrough((cursor as Buffer).length);
    return parseReply(cursor as Buffer);
  };
  const size = batchSize === undefined ? {} : { batchSize };
  try {
    const first = { ...command, ...('find' in command ? size : { cursor: size }) };
    let reply = await orAsked(first, orByName, ask);
    name = reply.name;
    const more = (id: bigint): Promise<Reply> => ask({ getMore: id, collection: name, ...size });
    for (;;) {
      cursorId = reply.cursorId;
      const next = cursorId === 0n ? undefined : more(cursorId);
      next?.catch(() => undefined); // it is awaited below, or given up together with the cursor
      const { array, clusterTime } = reply;
      yield { array, clusterTime, free: () => void (keepsNoReply(client) && freeChunk(array)) };
      if (!next) return;
      reply = await next;
    }
  } finally {
    if (cursorId !== 0n)
      await db.command({ killCursors: name, cursors: [cursorId] }, { session }).catch(() => undefined);
    await session.endSession();
  }
}

/** Asks again by name if the user may not ask by id, which takes the right useUUID. */
export async function orAsked<Answer>(
  command: Document,
  orByName: string | undefined,
  ask: (command: Document) => Promise<Answer>,
): Promise<Answer> {
  try {
    return await ask(command);
  } catch (error) {
    if (typeof command['find'] === 'string' || orByName === undefined || !isUnauthorized(error)) throw error;
    return ask({ ...command, find: orByName });
  }
}

/** The whole of a short answer, as `listCollections` and `listIndexes` give it. */
export async function rawDocumentsOf(
  client: MongoClient,
  database: string,
  command: Document,
): Promise<readonly Buffer[]> {
  const documents: Buffer[] = [];
  for await (const { array } of rawBatchesOf(command, { client, database }))
    eachDocument(array, (from, to) => documents.push(array.subarray(from, to)));
  return documents;
}

interface Reply extends Omit<RawBatch, 'free'> {
  readonly cursorId: bigint;
  /** The collection's name, as the server found it. */
  readonly name: string;
}

/** Finds the fields of a reply's `cursor` document in its bytes. */
function parseReply(cursor: Buffer): Reply {
  let array: Buffer | undefined;
  let cursorId = 0n;
  let clusterTime: string | null = null;
  let namespace = '';
  for (let at = 4; cursor[at] !== 0;) {
    const type = cursor[at]!;
    const nameEnd = cursor.indexOf(0, at + 1);
    const field = cursor.toString('latin1', at + 1, nameEnd);
    at = nameEnd + 1;
    if (type === 0x04 || type === 0x03) {
      const end = at + cursor.readInt32LE(at);
      if (field === 'firstBatch' || field === 'nextBatch') array = cursor.subarray(at, end);
      at = end;
    } else if (type === 0x12 || type === 0x11) {
      if (field === 'id') cursorId = cursor.readBigInt64LE(at);
      if (field === 'atClusterTime') clusterTime = `${cursor.readUInt32LE(at + 4)}.${cursor.readUInt32LE(at)}`;
      at += 8;
    } else if (type === 0x02) {
      const end = at + 4 + cursor.readInt32LE(at);
      if (field === 'ns') namespace = cursor.toString('utf8', at + 4, end - 1);
      at = end;
    } else if (type === 0x08) at += 1;
    else if (type === 0x10) at += 4;
    else if (type !== 0x0a) throw damaged('damage.server-s-reply-holds-field', { type });
  }
  if (!array) throw damaged('damage.server-sent-no-batch');
  return { array, cursorId, clusterTime, name: namespace.slice(namespace.indexOf('.') + 1) };
}

/**
 * A range of _ids, `[from, to)`; open if null. Several cursors read one range each, and a reading that broke off goes on behind the last _id.
 */
export interface IdRange {
  readonly from: IdBound | null;
  readonly to: IdBound | null;
}

export interface IdBound {
  /** Holds nothing but an _id. */
  readonly document: Document;
}

export const WHOLE: IdRange = { from: null, to: null };
/** The one document whose _id is MaxKey. A server ends every range that is open upwards before it. */
const GREATEST_ID: IdRange = { from: null, to: null };

const KEEP_TYPES = { promoteValues: false, promoteLongs: false, validation: { utf8: false } } as const;
const SAMPLES_PER_RANGE = 16;
const MOST_RANGES = 256;

/** About so many ranges of equal size; one if fewer than two are wanted, or if the _ids are not plain. */
export async function splitById(
  client: MongoClient,
  { database, name }: Place,
  wanted: number,
): Promise<readonly IdRange[]> {
  const count = Math.min(Math.floor(wanted), MOST_RANGES);
  if (count < 2) return [WHOLE];
  const sample = [{ $sample: { size: count * SAMPLES_PER_RANGE } }, { $project: { _id: 1 } }, { $sort: { _id: 1 } }];
  const sampled = await client.db(database).collection(name).aggregate(sample, { raw: true }).toArray();
  const bounds: IdBound[] = [];
  let last: Buffer | undefined;
  for (let index = SAMPLES_PER_RANGE; index < sampled.length; index += SAMPLES_PER_RANGE) {
    const bytes = Buffer.from(sampled[index] as unknown as Uint8Array);
    if (last?.equals(bytes)) continue;
    last = bytes;
    const bound = boundOf(bytes);
    if (bound === undefined) return [WHOLE];
    bounds.push(bound);
  }
  return [...[null, ...bounds].map((from, index) => ({ from, to: bounds[index] ?? null })), GREATEST_ID];
}

/** The _id of the last document of a BSON array. Undefined if there is none, or if it is not plain. */
export function lastIdOf(array: Buffer): IdBound | undefined {
  const last = lastDocument(array);
  return last && boundOf(last);
}

/** The value of the _id begins behind the document's length, the type, and the name. */
const VALUE_AT = 9;

/** A stored document begins with its _id. */
function boundOf(document: Buffer): IdBound | undefined {
  if (document.toString('latin1', 5, VALUE_AT) !== '_id\0') return undefined;
  const valueBytes = plainLength(document);
  if (valueBytes === undefined) return undefined;
  const only = Buffer.concat([document.subarray(0, VALUE_AT + valueBytes), Buffer.alloc(1)]);
  only.writeInt32LE(only.length);
  try {
    const bound = BSON.deserialize(only, KEEP_TYPES);
    return only.equals(BSON.serialize(bound)) ? { document: bound } : undefined;
  } catch {
    return undefined; // a server stores binary values that the driver refuses
  }
}

/** Undefined for nested values, whose order could change on the way, and for those that hold nothing. */
function plainLength(document: Buffer): number | undefined {
  switch (document[4]) {
    case 0x01: // double
    case 0x09: // date
    case 0x12: // 64-bit integer
      return 8;
    case 0x02: // string
      return 4 + document.readInt32LE(VALUE_AT);
    case 0x05: // binary
      return 5 + document.readInt32LE(VALUE_AT);
    case 0x07: // object id
      return 12;
    case 0x10: // 32-bit integer
      return 4;
    case 0x13: // decimal
      return 16;
    default:
      return undefined;
  }
}
