// Estimates the memory that a value takes in a server. Strings in a value may be compressed, so its length says little.

import type { EncodedRdbValue } from './older-form.ts';
import { RDB_NEED_MORE_BYTES_ERROR, RdbCursor } from './rdb-cursor.ts';
import { isRdbStreamType, isValkeyRdbVersion } from './rdb-grammar.ts';

type Field = 'string' | 'length' | 'eight-bytes';

interface Layout {
  /** What stands before the entries. */
  readonly head?: readonly Field[];
  /** The fields of each entry. Absent if the value has no list of entries. */
  readonly entry?: readonly Field[];
  /** What an entry costs beside its strings. */
  readonly entryBytes?: number;
}

const PACKED: Layout = { head: ['string'] };
const STREAM: Layout = { entry: ['string', 'string'], entryBytes: 600 };
const VALKEY_HASH: Layout = { entry: ['string', 'string', 'eight-bytes'], entryBytes: 96 };
/** By RDB type. */
const LAYOUTS: Readonly<Record<number, Layout>> = {
  ...Object.fromEntries([0, 10, 11, 12, 13, 16, 17, 20].map((type) => [type, PACKED])),
  1: { entry: ['string'], entryBytes: 12 },
  2: { entry: ['string'], entryBytes: 64 },
  4: { entry: ['string', 'string'], entryBytes: 76 },
  5: { entry: ['string', 'eight-bytes'], entryBytes: 136 },
  14: { entry: ['string'], entryBytes: 64 },
  18: { entry: ['length', 'string'], entryBytes: 64 },
  24: { head: ['eight-bytes'], entry: ['length', 'string', 'string'], entryBytes: 108 },
  25: { head: ['eight-bytes', 'string'] },
};

/** An allocator rounds a size up by at most a quarter. */
const ALLOCATOR_SLACK = 1.25;
const KEY_OVERHEAD_BYTES = 200;
/** For the bytes that are not read here, such as a module's value or the groups of a stream. */
const MEMORY_PER_UNREAD_BYTE = 4;

const cursor = new RdbCursor();

/** The estimate is generous. If `value` is only the beginning of `allBytes`, the rest is taken to be like it. */
export function estimateMemoryBytes({ type, rdbVersion, value }: EncodedRdbValue, allBytes = value.length): number {
  const isValkeyHash = type === 22 && isValkeyRdbVersion(rdbVersion);
  const layout = isRdbStreamType(type) ? STREAM : isValkeyHash ? VALKEY_HASH : LAYOUTS[type];
  let [memoryBytes, readBytes] = [0, 0];
  const read = (field: Field): void => {
    if (field !== 'string') return void (field === 'length' ? cursor.length() : cursor.skip(8));
    const head = cursor.stringHead();
    memoryBytes += ('text' in head ? head.text.length : head.bytes) * ALLOCATOR_SLACK;
    if ('text' in head) return;
    readBytes = cursor.at + head.storedBytes;
    cursor.skip(head.storedBytes);
  };
  [cursor.bytes, cursor.at] = [value, 0];
  try {
    layout?.head?.forEach(read);
    for (let entries = layout?.entry ? cursor.length() : 0; entries > 0; entries -= 1) {
      memoryBytes += layout!.entryBytes!;
      layout!.entry!.forEach(read);
    }
    return KEY_OVERHEAD_BYTES + memoryBytes + MEMORY_PER_UNREAD_BYTE * (allBytes - cursor.at);
  } catch (error) {
    // The server judges a value that cannot be read.
    const perByte = error === RDB_NEED_MORE_BYTES_ERROR && memoryBytes / Math.max(readBytes, cursor.at, 1);
    return KEY_OVERHEAD_BYTES + (perByte || MEMORY_PER_UNREAD_BYTE) * allBytes;
  }
}
