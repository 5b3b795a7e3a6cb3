// Rewrites a value for an older server. Every version of Redis writes some values in a form that the one before does not know, and Valkey
// and Redis have their own forms for fields that expire. The content stays the same.

import { AppError } from '../../../../shared/errors.ts';
import { damaged } from '../../../kit/damage.ts';
import { RDB_NEED_MORE_BYTES_ERROR, RdbCursor } from './rdb-cursor.ts';
import {
  RDB_ARRAY_TYPE,
  isHashTemplateType,
  isKnownRdbType,
  isValkeyRdbVersion,
  isRdbStreamType,
  RDB_STREAM_TYPE,
  RDB_HASH_TEMPLATE_TYPE,
} from './rdb-grammar.ts';
import { type RdbCollection, readRdbCollection, NEED_MORE_BYTES } from './value-elements.ts';

export interface EncodedRdbValue {
  readonly type: number;
  /** The payload's version. It is no higher than the type needs, or an older server would refuse a value that it knows. */
  readonly rdbVersion: number;
  readonly value: Buffer;
}

/** What a server can read: an RDB version of Redis, or of Valkey from 80 on. */
export interface SupportedRdbVersion {
  readonly rdbVersion: number;
}

/** The first RDB version that knows a type. All other types are older than any server in use. */
const SINCE: Readonly<Record<number, number>> = {
  5: 8,
  7: 8,
  14: 7,
  15: 9,
  16: 10,
  17: 10,
  18: 10,
  19: 10,
  20: 11,
  21: 11,
  22: 12,
  23: 12,
  24: 12,
  25: 12,
  26: 13,
  27: 14,
  28: 14,
  29: 15,
  31: 15,
};
export const FIELD_EXPIRY_TYPES: readonly number[] = [22, 23, 24, 25];
const PLAIN_HASH = 4;
const OLDEST = 6;
const VALKEY = 80;
/** The last type that both Redis and Valkey read. */
const LAST_COMMON_TYPE = 21;

export function restorePayloadVersion(type: number, rdbVersion: number): number {
  if (!isKnownRdbType(type, rdbVersion)) return rdbVersion;
  return isValkeyRdbVersion(rdbVersion) && type > LAST_COMMON_TYPE ? VALKEY : (SINCE[type] ?? OLDEST);
}

export function canServerReadRdbType(type: number, rdbVersion: number, by: SupportedRdbVersion): boolean {
  // The server judges what Marsad does not know, unless the type means something else to it.
  if (!isKnownRdbType(type, rdbVersion)) return isValkeyRdbVersion(rdbVersion) === isValkeyRdbVersion(by.rdbVersion);
  if (type === RDB_HASH_TEMPLATE_TYPE.listpackById || type === RDB_HASH_TEMPLATE_TYPE.arrayById) return false; // only inside their file
  if (type > LAST_COMMON_TYPE && isValkeyRdbVersion(rdbVersion) !== isValkeyRdbVersion(by.rdbVersion)) return false;
  return restorePayloadVersion(type, rdbVersion) <= by.rdbVersion;
}

/** True if {@link downgradeRdbValue} may have one. Fields that expire have one only for servers that know such fields. */
export function canDowngradeRdbType(type: number, by: SupportedRdbVersion): boolean {
  if (type === RDB_ARRAY_TYPE || isHashTemplateType(type)) return false;
  if (type > LAST_COMMON_TYPE && !isRdbStreamType(type)) return by.rdbVersion >= 12;
  return type >= 16;
}

/** Returns null if the server has no form for it. What cannot be read is sent as it is: the server decides. */
export function valueForServer(by: SupportedRdbVersion | null, written: EncodedRdbValue): EncodedRdbValue | null {
  const { type, rdbVersion, value } = written;
  const asItIs = { type, value, rdbVersion: restorePayloadVersion(type, rdbVersion) };
  if (by === null || canServerReadRdbType(type, rdbVersion, by)) return asItIs;
  try {
    return downgradeRdbValue(written, by);
  } catch (error) {
    if (error instanceof AppError) return asItIs;
    throw error;
  }
}

/** Null if that server has nothing of the kind. Throws `damaged`. */
export function downgradeRdbValue(written: EncodedRdbValue, by: SupportedRdbVersion): EncodedRdbValue | null {
  const { type, rdbVersion } = written;
  if (!isKnownRdbType(type, rdbVersion)) return null;
  try {
    if (canDowngradeRdbType(type, by)) return rewritten(written, by);
    // A hash keeps this form when the last TTL of its fields is gone.
    const plain = FIELD_EXPIRY_TYPES.includes(type) ? rewritten(written, by) : null;
    return plain?.type === PLAIN_HASH ? plain : null;
  } catch (error) {
    throw error === RDB_NEED_MORE_BYTES_ERROR ? damaged('damage.value-ends-too-early') : error;
  }
}

function rewritten({ type, rdbVersion, value }: EncodedRdbValue, by: SupportedRdbVersion): EncodedRdbValue | null {
  if (isRdbStreamType(type)) {
    const to =
      Object.values(RDB_STREAM_TYPE).findLast((form) => form < type && canServerReadRdbType(form, rdbVersion, by)) ??
      RDB_STREAM_TYPE.first;
    const older = olderStream(value, type, to);
    return older && { type: to, rdbVersion: SINCE[to]!, value: older };
  }
  const written = { type, rdbVersion, value };
  if (type > LAST_COMMON_TYPE) return hashWithTimes(() => partsOf(openRdbCollection(written)), value.length, by);
  const collection = openRdbCollection(written);
  return plainForm(collection.kind, partsOf(collection), value.length);
}

/** Begins a new reading each time. */
export function openRdbCollection({ type, rdbVersion, value }: EncodedRdbValue): RdbCollection {
  const cursor = new RdbCursor();
  cursor.bytes = value;
  const read = readRdbCollection(type, rdbVersion, cursor).next();
  if (read.done !== true) throw damaged('damage.value-ends-too-early');
  return read.value;
}

type Parts = readonly Buffer[];

/** The parts of each element, as `RdbCollection` names them. An element of a list has one. */
export function* partsOf({ elements }: RdbCollection): Generator<Parts> {
  for (const element of elements) {
    if (element === NEED_MORE_BYTES) throw damaged('damage.value-ends-too-early');
    yield Buffer.isBuffer(element) ? [element] : element;
  }
}

/** `like` is a value of about that size, from the server whose form the result gets. */
export function encodeRdbCollection(
  kind: RdbCollection['kind'],
  elements: readonly Parts[],
  like: EncodedRdbValue,
): EncodedRdbValue {
  return elements.some(({ length }) => length === 3)
    ? hashWithTimes(() => elements, like.value.length, like)
    : plainForm(kind, elements, like.value.length);
}

/** Element after element, which every server can read. */
function plainForm(kind: RdbCollection['kind'], elements: Iterable<Parts>, bytes: number): EncodedRdbValue {
  const writer = new RdbValueWriter(bytes);
  for (const [first, second] of elements) {
    writer.count().string(first!);
    if (kind === 'sorted set') writer.raw(second!);
    else if (kind === 'hash') writer.string(second!);
  }
  return { type: { list: 1, set: 2, 'sorted set': 5, hash: 4 }[kind], rdbVersion: SINCE[5]!, value: writer.finish() };
}

/** Valkey writes the time behind each field, -1 for none. Redis counts from the earliest time, beginning with 1; 0 means none. */
function hashWithTimes(
  fields: () => Iterable<Parts>,
  bytes: number,
  { rdbVersion }: SupportedRdbVersion,
): EncodedRdbValue {
  const writer = new RdbValueWriter(bytes);
  const momentOf = (parts: Parts): bigint | null => (parts[2] === undefined ? null : BigInt(parts[2].toString()));
  if (isValkeyRdbVersion(rdbVersion)) {
    for (const parts of fields())
      writer
        .count()
        .string(parts[0]!)
        .string(parts[1]!)
        .raw(time(momentOf(parts) ?? -1n));
    return { type: 22, rdbVersion, value: writer.finish() };
  }
  let earliest: bigint | null = null;
  for (const parts of fields()) {
    const moment = momentOf(parts);
    if (moment !== null && (earliest === null || moment < earliest)) earliest = moment;
  }
  for (const parts of fields()) {
    const moment = momentOf(parts);
    writer.count();
    if (earliest !== null) writer.length(moment === null ? 0n : moment - earliest + 1n);
    writer.string(parts[0]!).string(parts[1]!);
  }
  if (earliest === null) return { type: PLAIN_HASH, rdbVersion, value: writer.finish() };
  return { type: 24, rdbVersion, value: Buffer.concat([time(earliest), writer.finish()]) };
}

/**
 * Leaves out what came later: the last messages of producers, when consumers were last active, and the counters for deleted entries. Null if
 * an entry was given back (XNACK): an older server counts on a reader for each that is pending, and without it nobody would get it again.
 */
function olderStream(value: Buffer, from: number, to: number): Buffer | null {
  const cursor = new RdbCursor();
  cursor.bytes = value;
  const kept: Buffer[] = [];
  const keep = <Result>(read: () => Result): Result => {
    const { at } = cursor;
    const result = read();
    kept.push(value.subarray(at, cursor.at));
    return result;
  };
  const numbers = (count: number): void => {
    for (let left = count; left > 0; left -= 1) cursor.skipNumber();
  };
  const times = (read: () => void): void => {
    for (let left = keep(() => cursor.length()); left > 0; left -= 1) read();
  };
  const later = (count: number): void => (to >= RDB_STREAM_TYPE.counters ? keep(() => numbers(count)) : numbers(count));
  times(() => keep(() => [cursor.skipString(), cursor.skipString()]));
  keep(() => numbers(3));
  later(5);
  let givenBack = 0;
  times(() => {
    keep(() => [cursor.skipString(), numbers(2)]);
    later(1);
    times(() => keep(() => [cursor.skip(24), numbers(1)]));
    times(() => {
      keep(() => [cursor.skipString(), cursor.skip(8)]);
      if (to >= RDB_STREAM_TYPE.activeTimes) keep(() => cursor.skip(8));
      else if (from >= RDB_STREAM_TYPE.activeTimes) cursor.skip(8);
      times(() => keep(() => cursor.skip(16)));
    });
    const given = from >= RDB_STREAM_TYPE.givenBack ? cursor.length() : 0;
    cursor.skip(given * 16);
    givenBack += given;
  });
  if (to >= RDB_STREAM_TYPE.producers) kept.push(value.subarray(cursor.at));
  return givenBack > 0 ? null : Buffer.concat(kept);
}

const COUNT_BYTES = 9;

/** Writes into one piece of memory that grows, because elements are many and small. Their count stands before them. */
export class RdbValueWriter {
  #bytes: Buffer;
  #at = COUNT_BYTES;
  #count = 0;

  constructor(expectedBytes: number) {
    this.#bytes = Buffer.allocUnsafe(expectedBytes * 2 + 64);
  }

  count(): this {
    this.#count += 1;
    return this;
  }

  string(bytes: Buffer): this {
    return this.length(BigInt(bytes.length)).raw(bytes);
  }

  length(value: bigint): this {
    return this.raw(value < 64n ? Buffer.of(Number(value)) : longLength(value));
  }

  raw(bytes: Buffer): this {
    const end = this.#at + bytes.length;
    if (end > this.#bytes.length) {
      const grown = Buffer.allocUnsafe(end * 2);
      this.#bytes.copy(grown, 0, 0, this.#at);
      this.#bytes = grown;
    }
    bytes.copy(this.#bytes, this.#at);
    this.#at = end;
    return this;
  }

  finish(): Buffer {
    longLength(BigInt(this.#count)).copy(this.#bytes);
    return this.#bytes.subarray(0, this.#at);
  }

  /** For a value that has no count of elements. */
  finishUncounted(): Buffer {
    return this.#bytes.subarray(COUNT_BYTES, this.#at);
  }
}

function longLength(value: bigint): Buffer {
  const bytes = Buffer.allocUnsafe(COUNT_BYTES);
  bytes[0] = 0x81;
  bytes.writeBigUInt64BE(BigInt.asUintN(64, value), 1);
  return bytes;
}

function time(milliseconds: bigint): Buffer {
  const bytes = Buffer.allocUnsafe(8);
  bytes.writeBigInt64LE(BigInt.asIntN(64, milliseconds));
  return bytes;
}
