// Hashes the content of a Redis value. The encoding does not count, nor the order of a hash table: a value that another server restored
// with other thresholds has the same hash. The order of lists and streams counts. Of a HyperLogLog only the registers count.

import { createHash, type Hash } from 'node:crypto';
import { damaged } from '../../../kit/damage.ts';
import { ContentHash } from '../../mongo/bson/content-hash.ts';
import { hyperLogLogRegisters, MAX_HYPERLOGLOG_BYTES } from '../values/hyperloglog.ts';
import { LzfStream } from '../../../servers/redis/rdb/lzf.ts';
import { RdbCursor } from '../../../servers/redis/rdb/rdb-cursor.ts';
import { RDB_ARRAY_TYPE, isRdbStreamType } from '../../../servers/redis/rdb/rdb-grammar.ts';
import {
  readRdbArrayElements,
  readRdbCollection,
  type RdbElements,
  NEED_MORE_BYTES,
  readWhenBytesAvailable,
  type RdbParseGenerator,
  readRdbStreamElements,
} from '../../../servers/redis/rdb/value-elements.ts';

export interface RdbValueEncoding {
  readonly type: number;
  readonly rdbVersion: number;
  /** Of a stream, see {@link readRdbStreamElements}. */
  readonly isOutline?: boolean;
  /** Fields of a hash that have expired at this time do not count. */
  readonly asOfMs?: number;
}

/** The digest of a hash whose fields have all expired. */
export const EXPIRED_VALUE_DIGEST: Buffer = Buffer.alloc(0);

/** `value`: as in an RDB or a reply of DUMP. Throws `damaged`. */
export function redisValueDigest(
  type: number,
  value: Buffer,
  rdbVersion: number,
  isOutline = false,
  asOfMs = 0,
): Buffer {
  const cursor = new RdbCursor();
  cursor.bytes = value;
  const read = digestOf(type, rdbVersion, cursor, isOutline, asOfMs).next();
  if (read.done !== true) throw endsTooEarly();
  return read.value;
}

/**
 * The same for a value that arrives in parts, in bounded memory. Null if a single element is longer than `mostHeldBytes`. Throws `damaged`.
 */
export async function streamedValueDigest(
  { type, rdbVersion, isOutline = false, asOfMs = 0 }: RdbValueEncoding,
  parts: AsyncIterable<Buffer>,
  mostHeldBytes: number,
): Promise<Buffer | null> {
  const cursor = new RdbCursor();
  const reading = digestOf(type, rdbVersion, cursor, isOutline, asOfMs);
  let read = reading.next();
  let waiting: Buffer[] = [];
  let waitingBytes = 0;
  for await (const part of parts) {
    if (read.done === true) {
      if (part.length > 0) throw goesOn();
      continue;
    }
    waiting.push(part);
    waitingBytes += part.length;
    if (cursor.needed > cursor.at + mostHeldBytes) return null;
    if (cursor.bytes.length + waitingBytes < cursor.needed) continue;
    cursor.base += cursor.at;
    cursor.bytes = Buffer.concat([cursor.bytes.subarray(cursor.at), ...waiting]);
    cursor.at = 0;
    [waiting, waitingBytes] = [[], 0];
    read = reading.next();
  }
  if (read.done !== true) throw endsTooEarly();
  if (cursor.at < cursor.bytes.length) throw goesOn();
  return read.value;
}

function endsTooEarly(): Error {
  return damaged('damage.value-ends-too-early');
}

function goesOn(): Error {
  return damaged('damage.value-goes-on-behind-end');
}

function* digestOf(
  type: number,
  rdbVersion: number,
  cursor: RdbCursor,
  isOutline: boolean,
  asOfMs: number,
): RdbParseGenerator<Buffer> {
  if (type === 0) return yield* stringDigest(cursor);
  if (type === RDB_ARRAY_TYPE) return yield* inOrder('array', readRdbArrayElements(cursor));
  if (isRdbStreamType(type)) return yield* inOrder('stream', readRdbStreamElements(cursor, type, isOutline));
  const { kind, elements } = yield* readRdbCollection(type, rdbVersion, cursor);
  return yield* kind === 'list' ? inOrder(kind, elements) : anyOrder(kind, elements, asOfMs);
}

const HYPERLOGLOG_START = 'H'.charCodeAt(0);

/** A string is hashed as it arrives, however long it is. */
function* stringDigest(cursor: RdbCursor): RdbParseGenerator<Buffer> {
  const head = yield* readWhenBytesAvailable(cursor, () => cursor.stringHead());
  const whole = createHash('sha256').update('string');
  if ('text' in head) {
    add(whole, head.text);
    return whole.digest();
  }
  const { storedBytes, bytes, isPacked } = head;
  whole.update(lengthWord(bytes));
  let unpackedBytes = 0;
  /** A copy of a string that may be a HyperLogLog. */
  let held: Buffer | undefined;
  const onUnpacked = (portion: Buffer): void => {
    if (unpackedBytes === 0 && portion[0] === HYPERLOGLOG_START && bytes <= MAX_HYPERLOGLOG_BYTES)
      held = Buffer.alloc(bytes);
    if (held && unpackedBytes < bytes) portion.copy(held, unpackedBytes);
    unpackedBytes += portion.length;
    whole.update(portion);
  };
  const packed = isPacked ? new LzfStream(onUnpacked) : null;
  for (let left = storedBytes; left > 0;) {
    const here = Math.min(left, cursor.bytes.length - cursor.at);
    if (here > 0) {
      const from = cursor.skip(here);
      const portion = cursor.bytes.subarray(from, cursor.at);
      if (packed) packed.push(portion);
      else onUnpacked(portion);
      left -= here;
    } else {
      cursor.needed = cursor.at + 1;
      yield NEED_MORE_BYTES;
    }
  }
  packed?.end();
  if (unpackedBytes !== bytes) throw damaged('damage.packed-string-unpacks-another-length');
  const registers = held && hyperLogLogRegisters(held);
  return (registers ? createHash('sha256').update('hyperloglog').update(registers) : whole).digest();
}

function* inOrder(kind: string, elements: RdbElements): RdbParseGenerator<Buffer> {
  const whole = createHash('sha256').update(kind);
  for (const element of elements) {
    if (element === NEED_MORE_BYTES) yield NEED_MORE_BYTES;
    else add(whole, element);
  }
  return whole.digest();
}

type UnorderedKind = 'hash' | 'set' | 'sorted set';

function* anyOrder(
  kind: UnorderedKind,
  elements: RdbElements<readonly Buffer[]>,
  asOfMs: number,
): RdbParseGenerator<Buffer> {
  const whole = new MembersDigest(kind, asOfMs);
  for (const parts of elements) {
    if (parts === NEED_MORE_BYTES) yield NEED_MORE_BYTES;
    else whole.add(parts);
  }
  return whole.digest();
}

/** The digest of a hash, set or sorted set whose members come one by one, in any order. */
export class MembersDigest {
  readonly #members = new ContentHash('sha256');
  readonly #kind: UnorderedKind;
  readonly #asOfMs: number;
  #isAlive = false;

  constructor(kind: UnorderedKind, asOfMs: number) {
    [this.#kind, this.#asOfMs] = [kind, asOfMs];
  }

  /** The parts are the name, the value or score, and a field's expiry. */
  add(parts: readonly Buffer[]): void {
    if (parts.length > 2 && Number(parts[2]) <= this.#asOfMs) return;
    this.#members.add(concatLengthPrefixed(parts));
    this.#isAlive = true;
  }

  digest(): Buffer {
    if (!this.#isAlive && this.#asOfMs > 0) return EXPIRED_VALUE_DIGEST;
    return createHash('sha256').update(this.#kind).update(this.#members.toString()).digest();
  }
}

/** Puts its length before each part, so that no two lists of parts give the same bytes. */
export function concatLengthPrefixed(parts: readonly Buffer[]): Buffer {
  return Buffer.concat(parts.flatMap((part) => [lengthOf(part), part]));
}

function add(whole: Hash, part: Buffer): void {
  whole.update(lengthOf(part)).update(part);
}

function lengthOf(part: Buffer): Buffer {
  return lengthWord(part.length);
}

function lengthWord(bytes: number): Buffer {
  const length = Buffer.allocUnsafe(4);
  length.writeUInt32LE(bytes);
  return length;
}
