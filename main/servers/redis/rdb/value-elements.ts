// Reads the elements of a Redis value one by one. A reader that needs more bytes says so, and continues where it was.

import { damaged } from '../../../kit/damage.ts';
import { intsetElements, listpackElements, ziplistElements } from './packed-elements.ts';
import { RDB_NEED_MORE_BYTES_ERROR, type RdbCursor } from './rdb-cursor.ts';
import {
  RDB_ARRAY_NUMBER_BYTES,
  readRdbArrayElementKind,
  readRdbArrayHeader,
  isValkeyRdbVersion,
  RDB_STREAM_TYPE,
  RDB_HASH_TEMPLATE_TYPE,
} from './rdb-grammar.ts';
import { streamId, streamNodeEntries, type StreamEntry } from './stream-entries.ts';

const TIME_BYTES = 8;
const STREAM_ID_BYTES = 16;

/** A reader yields this when it needs more bytes. */
export const NEED_MORE_BYTES = Symbol('more bytes are needed');
type More = typeof NEED_MORE_BYTES;
export type RdbParseGenerator<Result> = Generator<More, Result>;
export type RdbElements<Element = Buffer> = Iterable<Element | More>;

/** Repeats `read` until there are enough bytes. */
export function* readWhenBytesAvailable<Result>(cursor: RdbCursor, read: () => Result): RdbParseGenerator<Result> {
  for (;;) {
    const { at } = cursor;
    try {
      return read();
    } catch (error) {
      if (error !== RDB_NEED_MORE_BYTES_ERROR) throw error;
      cursor.at = at;
    }
    yield NEED_MORE_BYTES;
  }
}

const readRdbLength = (cursor: RdbCursor): RdbParseGenerator<number> =>
  readWhenBytesAvailable(cursor, () => cursor.length());
const stringAt = (cursor: RdbCursor): RdbParseGenerator<Buffer> =>
  readWhenBytesAvailable(cursor, () => cursor.string());

function* readRdbStrings(cursor: RdbCursor, count: number): Generator<Buffer | More> {
  for (let index = 0; index < count; index += 1) yield yield* stringAt(cursor);
}

function* singles(elements: RdbElements): Generator<readonly Buffer[] | More> {
  for (const element of elements) yield element === NEED_MORE_BYTES ? NEED_MORE_BYTES : [element];
}

function* groupRdbElements(elements: RdbElements, size: number): Generator<readonly Buffer[] | More> {
  let group: Buffer[] = [];
  for (const element of elements) {
    if (element === NEED_MORE_BYTES) {
      yield NEED_MORE_BYTES;
      continue;
    }
    group.push(element);
    if (group.length < size) continue;
    yield size === 3 ? withTtl(group[0]!, group[1]!, momentOf(group[2]!)) : group;
    group = [];
  }
  if (group.length > 0) throw damaged('damage.packed-collection-has-part-too');
}

function momentOf(text: Buffer): bigint {
  const digits = text.toString('latin1');
  if (!/^\d{1,18}$/.test(digits)) throw damaged('damage.field-expires-at-no-moment');
  return BigInt(digits);
}

function* readQuicklist(cursor: RdbCursor, nodeAt: (cursor: RdbCursor) => Iterable<Buffer>): Generator<Buffer | More> {
  for (let nodes = yield* readRdbLength(cursor); nodes > 0; nodes -= 1)
    yield* yield* readWhenBytesAvailable(cursor, () => nodeAt(cursor));
}

const ziplistNode = (cursor: RdbCursor): Iterable<Buffer> => ziplistElements(cursor.string());

/** A large element stands alone, small ones stand together. */
function quicklistNode(cursor: RdbCursor): Iterable<Buffer> {
  const isPlain = cursor.length() === 1;
  const bytes = cursor.string();
  return isPlain ? [bytes] : listpackElements(bytes);
}

function* scored(cursor: RdbCursor, wordsText: boolean): Generator<readonly Buffer[] | More> {
  for (let left = yield* readRdbLength(cursor); left > 0; left -= 1) {
    yield yield* readWhenBytesAvailable(cursor, () => {
      const member = cursor.string();
      return [member, scoreBytes(wordsText ? textScore(cursor) : doubleAt(cursor))];
    });
  }
}

function doubleAt(cursor: RdbCursor): number {
  const from = cursor.skip(8);
  return cursor.bytes.readDoubleLE(from);
}

function textScore(cursor: RdbCursor): number {
  const length = cursor.byte();
  if (length >= 253) return [Number.NaN, Infinity, -Infinity][length - 253]!;
  const from = cursor.skip(length);
  return Number(cursor.bytes.toString('latin1', from, from + length));
}

function* withScores(elements: Iterable<Buffer>): Generator<readonly Buffer[] | More> {
  for (const group of groupRdbElements(elements, 2)) {
    if (group === NEED_MORE_BYTES) continue;
    const [member, score] = group;
    const word = score?.toString('latin1') ?? '';
    yield [member!, scoreBytes(word.endsWith('inf') ? (word.startsWith('-') ? -Infinity : Infinity) : Number(word))];
  }
}

function scoreBytes(score: number): Buffer {
  const bytes = Buffer.allocUnsafe(8);
  bytes.writeDoubleLE(score);
  return bytes;
}

/** Fields that expire. Since 7.4 their times count from the earliest one. */
function* hashWithTtls(cursor: RdbCursor, countsFromEarliest: boolean): Generator<readonly Buffer[] | More> {
  const timeAt = (): bigint => {
    const from = cursor.skip(TIME_BYTES);
    return cursor.bytes.readBigUInt64LE(from);
  };
  const earliest = countsFromEarliest ? yield* readWhenBytesAvailable(cursor, timeAt) : 1n;
  for (let left = yield* readRdbLength(cursor); left > 0; left -= 1) {
    yield yield* readWhenBytesAvailable(cursor, () => {
      const raw = cursor.number64();
      const [field, value] = [cursor.string(), cursor.string()];
      return withTtl(field, value, raw === 0n ? 0n : raw + earliest - 1n);
    });
  }
}

/** Valkey's form: the time stands behind each field, -1 if it does not expire. */
function* readHashWithFieldTtls(cursor: RdbCursor): Generator<readonly Buffer[] | More> {
  for (let left = yield* readRdbLength(cursor); left > 0; left -= 1) {
    yield yield* readWhenBytesAvailable(cursor, () => {
      const [field, value] = [cursor.string(), cursor.string()];
      const from = cursor.skip(TIME_BYTES);
      const expiresAtMs = cursor.bytes.readBigInt64LE(from);
      return withTtl(field, value, expiresAtMs < 0n ? 0n : expiresAtMs);
    });
  }
}

/** A field that does not expire equals one of a hash without times. */
function withTtl(field: Buffer, value: Buffer, expiresAtMs: bigint): readonly Buffer[] {
  return expiresAtMs === 0n ? [field, value] : [field, value, Buffer.from(String(expiresAtMs))];
}

/** Gets the parts of a stream that `readRdbStreamElements` passes in an outline. */
export interface RdbStreamParts {
  readonly entries: StreamEntry[];
  lastId: bigint;
  readonly groups: Map<string, bigint>;
  pending?: PendingStreamEntry[];
}

/** The names are in latin1. */
export interface PendingStreamEntry {
  readonly group: string;
  readonly consumer: string;
  readonly id: bigint;
}

/**
 * Reads entries, last id, and groups with their pending entries. It leaves out when consumers were last seen, and what newer formats add.
 * An outline also leaves out what a replica may hold otherwise: how entries are packed, idle consumers, and when and how often entries
 * were delivered.
 */
export function* readRdbStreamElements(
  cursor: RdbCursor,
  type: number,
  isOutline = false,
  parts?: RdbStreamParts,
): Generator<Buffer | More> {
  const number = (): RdbParseGenerator<Buffer> =>
    readWhenBytesAvailable(cursor, () => Buffer.from(String(cursor.number64())));
  const skipNumber = (): RdbParseGenerator<void> => readWhenBytesAvailable(cursor, () => cursor.skipNumber());
  const raw = (bytes: number): RdbParseGenerator<Buffer> =>
    readWhenBytesAvailable(cursor, () => {
      const from = cursor.skip(bytes);
      return Buffer.from(cursor.bytes.subarray(from, cursor.at));
    });
  const idOf = (ms: Buffer, sequence: Buffer): bigint => streamId(BigInt(String(ms)), BigInt(String(sequence)));
  for (let nodes = yield* readRdbLength(cursor); nodes > 0; nodes -= 1) {
    const node = [yield* stringAt(cursor), yield* stringAt(cursor)] as const;
    if (!isOutline) yield* node;
    else
      for (const entry of streamNodeEntries(...node)) {
        parts?.entries.push(entry);
        yield Buffer.from(`${entry.id} ${entry.fields.length}`);
        yield* entry.fields;
      }
  }
  yield yield* number(); // length
  const lastId = [yield* number(), yield* number()] as const;
  yield* lastId;
  if (parts) parts.lastId = idOf(...lastId);
  if (type >= RDB_STREAM_TYPE.counters) for (let index = 0; index < 5; index += 1) yield* skipNumber(); // first id, greatest deleted id, entries added
  for (let left = yield* readRdbLength(cursor); left > 0; left -= 1) {
    const [group, ...deliveredId] = [yield* stringAt(cursor), yield* number(), yield* number()] as const;
    yield* [group, ...deliveredId];
    parts?.groups.set(group.toString('latin1'), idOf(...deliveredId));
    if (type >= RDB_STREAM_TYPE.counters) yield* skipNumber(); // entries read
    for (let pending = yield* readRdbLength(cursor); pending > 0; pending -= 1) {
      const [idAndTime, deliveries] = [yield* raw(STREAM_ID_BYTES + TIME_BYTES), yield* number()];
      yield* isOutline ? [idAndTime.subarray(0, STREAM_ID_BYTES)] : [idAndTime, deliveries];
    }
    for (let consumers = yield* readRdbLength(cursor); consumers > 0; consumers -= 1) {
      const name = yield* stringAt(cursor);
      yield* readWhenBytesAvailable(cursor, () =>
        cursor.skip(type >= RDB_STREAM_TYPE.activeTimes ? 2 * TIME_BYTES : TIME_BYTES),
      );
      let pending = yield* readRdbLength(cursor);
      if (!isOutline || pending > 0) yield name;
      for (; pending > 0; pending -= 1) {
        const id = yield* raw(STREAM_ID_BYTES);
        parts?.pending?.push({
          group: group.toString('latin1'),
          consumer: name.toString('latin1'),
          id: streamId(id.readBigUInt64BE(0), id.readBigUInt64BE(8)),
        });
        yield id;
      }
    }
    if (type >= RDB_STREAM_TYPE.givenBack)
      for (let given = yield* readRdbLength(cursor); given > 0; given -= 1) yield yield* raw(STREAM_ID_BYTES);
  }
  if (type >= RDB_STREAM_TYPE.producers) yield* skipProducers(cursor);
}

/** A server forgets their last messages as time goes by, so they are no part of the content. */
function* skipProducers(cursor: RdbCursor): RdbParseGenerator<void> {
  const twoNumbers = (): unknown => [cursor.skipNumber(), cursor.skipNumber()];
  yield* readWhenBytesAvailable(cursor, twoNumbers);
  for (let producers = yield* readRdbLength(cursor); producers > 0; producers -= 1) {
    yield* stringAt(cursor);
    for (let left = yield* readRdbLength(cursor); left > 0; left -= 1)
      yield* readWhenBytesAvailable(cursor, () => [cursor.skipString(), twoNumbers()]);
  }
  yield* readWhenBytesAvailable(cursor, twoNumbers);
}

/** The position of the last insert, then index and value of each element. */
export function* readRdbArrayElements(cursor: RdbCursor): Generator<Buffer | More> {
  const { count, position } = yield* readWhenBytesAvailable(cursor, () => readRdbArrayHeader(cursor));
  yield Buffer.from(String(position));
  for (let left = count; left > 0; left -= 1) {
    yield* yield* readWhenBytesAvailable(cursor, () => {
      const [index, kind] = [cursor.number64(), readRdbArrayElementKind(cursor)];
      const value =
        kind === 'string' ? cursor.string() : cursor.bytes.subarray(cursor.skip(RDB_ARRAY_NUMBER_BYTES), cursor.at);
      return [Buffer.from(`${index} ${kind}`), value];
    });
  }
}

/** The field names that a hash with a template carries itself: in a listpack (form 0), or counted (form 1). */
export function readHashTemplateFields(cursor: RdbCursor): readonly Buffer[] {
  const form = cursor.length();
  if (form > 1) throw cursor.fail('damage.hash-template');
  const fields = form === 0 ? [...listpackElements(cursor.string())] : stringsAt(cursor, cursor.length());
  if (fields.length === 0) throw cursor.fail('damage.hash-template');
  return fields;
}

/** One value for each field. A listpack of them begins with the id of the template. */
export function readHashTemplateValues(cursor: RdbCursor, type: number, fields: number): readonly Buffer[] {
  if (type === RDB_HASH_TEMPLATE_TYPE.array || type === RDB_HASH_TEMPLATE_TYPE.arrayById)
    return stringsAt(cursor, fields);
  const values = [...listpackElements(cursor.string())].slice(1);
  if (values.length !== fields) throw cursor.fail('damage.hash-template');
  return values;
}

function stringsAt(cursor: RdbCursor, count: number): readonly Buffer[] {
  const read: Buffer[] = [];
  while (read.length < count) read.push(cursor.string());
  return read;
}

export type RdbCollection =
  | { readonly kind: 'list'; readonly elements: RdbElements }
  /** Parts of an element: of a sorted set also its score; of a hash its value and, if it expires, the time in milliseconds. */
  | { readonly kind: 'set' | 'sorted set' | 'hash'; readonly elements: RdbElements<readonly Buffer[]> };

/** Reads a list, set, sorted set or hash in any of its encodings. Throws `damaged` if there is no such type. */
export function* readRdbCollection(
  type: number,
  rdbVersion: number,
  cursor: RdbCursor,
): RdbParseGenerator<RdbCollection> {
  if (isValkeyRdbVersion(rdbVersion) && type === 22) return { kind: 'hash', elements: readHashWithFieldTtls(cursor) };
  switch (type) {
    case 1:
      return { kind: 'list', elements: readRdbStrings(cursor, yield* readRdbLength(cursor)) };
    case 10:
      return { kind: 'list', elements: ziplistElements(yield* stringAt(cursor)) };
    case 14:
      return { kind: 'list', elements: readQuicklist(cursor, ziplistNode) };
    case 18:
      return { kind: 'list', elements: readQuicklist(cursor, quicklistNode) };
    case 2:
      return { kind: 'set', elements: singles(readRdbStrings(cursor, yield* readRdbLength(cursor))) };
    case 11:
      return { kind: 'set', elements: singles(intsetElements(yield* stringAt(cursor))) };
    case 20:
      return { kind: 'set', elements: singles(listpackElements(yield* stringAt(cursor))) };
    case 3:
    case 5:
      return { kind: 'sorted set', elements: scored(cursor, type === 3) };
    case 12:
      return { kind: 'sorted set', elements: withScores(ziplistElements(yield* stringAt(cursor))) };
    case 17:
      return { kind: 'sorted set', elements: withScores(listpackElements(yield* stringAt(cursor))) };
    case 4:
      return {
        kind: 'hash',
        elements: groupRdbElements(readRdbStrings(cursor, 2 * (yield* readRdbLength(cursor))), 2),
      };
    case 13:
      return { kind: 'hash', elements: groupRdbElements(ziplistElements(yield* stringAt(cursor)), 2) };
    case 16:
      return { kind: 'hash', elements: groupRdbElements(listpackElements(yield* stringAt(cursor)), 2) };
    case 22:
    case 24:
      return { kind: 'hash', elements: hashWithTtls(cursor, type === 24) };
    case 23:
    case 25:
      if (type === 25) yield* readWhenBytesAvailable(cursor, () => cursor.skip(TIME_BYTES));
      return { kind: 'hash', elements: groupRdbElements(listpackElements(yield* stringAt(cursor)), 3) };
    case RDB_HASH_TEMPLATE_TYPE.listpack:
    case RDB_HASH_TEMPLATE_TYPE.array: {
      const fields = yield* readWhenBytesAvailable(cursor, () => readHashTemplateFields(cursor));
      const values = yield* readWhenBytesAvailable(cursor, () => readHashTemplateValues(cursor, type, fields.length));
      return { kind: 'hash', elements: fields.map((field, index) => [field, values[index]!]) };
    }
    default:
      throw cursor.fail('damage.there-no-value-type', { type });
  }
}
