// The grammar of an RDB: records by opcode, values by type (rdb.h of Redis 8.8 and of Valkey 9). From version 80 on the format is Valkey's
// own, and types from 22 on mean something else.

import { AppError } from '../../../../shared/errors.ts';
import { RDB_NEED_MORE_BYTES_ERROR, type RdbCursor } from './rdb-cursor.ts';
import { appError } from '../../../kit/app-error.ts';

/** `version`: of the RDB. */
export const isValkeyRdbVersion = (version: number): boolean => version >= 80;

/** Marsad has seen no file of this version, so what it cannot read there need not be damage. */
export const isUnseenRdbVersion = (version: number): boolean => version >= 15 && version !== 80;

/** Auxiliary fields that a backup by SCAN writes, and servers ignore. `valueBytes`: the length of the next value, whatever its type. */
export const OWN_AUX_FIELD = { valueBytes: 'marsad-value-bytes', definition: 'marsad-definition' } as const;

export const RDB_OPCODE = {
  hashTemplate: 0xf2, // Redis only, from 8.10
  slotImport: 0xf3, // Valkey only
  keyMetadata: 0xf3, // Redis only, from 8.6
  slotInfo: 0xf4,
  function: 0xf5,
  oldFunction: 0xf6,
  moduleAux: 0xf7,
  idle: 0xf8,
  frequency: 0xf9,
  aux: 0xfa,
  resize: 0xfb,
  expiresMs: 0xfc,
  expiresSeconds: 0xfd,
  selectDatabase: 0xfe,
  end: 0xff,
} as const;

/**
 * A string; a number in the variable form of Redis; the kind of a list's node; a score as text; a number of bytes; or a count, and these
 * parts that many times. `module`: items that each tell their kind, up to a mark. `array`: a count, a position, and elements.
 */
export type RdbValuePart = Single | 'module' | Repeated;
type Single = 'string' | 'number' | 'container' | 'text-score' | 'array-element' | number;
type Repeated = 'array' | readonly RdbValuePart[];

/** The number of the module's data type comes first. */
export const RDB_MODULE_TYPE = 7;
export const RDB_ARRAY_TYPE = 28;
export const RDB_HASH_TYPE = 4;

/** The forms of a hash with a template: how its values are kept, and whether it names its fields itself. See hash-templates.ts. */
export const RDB_HASH_TEMPLATE_TYPE = { listpack: 29, listpackById: 30, array: 31, arrayById: 32 } as const;
export const hasHashTemplates = (version: number): boolean => version >= 15 && !isValkeyRdbVersion(version);
export const isHashTemplateType = (type: number): boolean =>
  type >= RDB_HASH_TEMPLATE_TYPE.listpack && type <= RDB_HASH_TEMPLATE_TYPE.arrayById;

/** The forms of a stream, each named after what it added to the one before. */
export const RDB_STREAM_TYPE = { first: 15, counters: 19, activeTimes: 21, producers: 26, givenBack: 27 } as const;
const STREAM_TYPES: readonly number[] = Object.values(RDB_STREAM_TYPE);
export const isRdbStreamType = (type: number): boolean => STREAM_TYPES.includes(type);

/** What modules attach to a key of any type: for each a class, and its items. */
export const RDB_KEY_METADATA_PARTS: readonly RdbValuePart[] = [[4, 'module']];

const STREAM_ID_BYTES = 16;
const MILLISECONDS_BYTES = 8;
const SCORE_BYTES = 8;

const VALUES: Readonly<Record<number, readonly RdbValuePart[]>> = {
  0: ['string'],
  1: [['string']], // list
  2: [['string']], // set
  3: [['string', 'text-score']], // sorted set
  4: [['string', 'string']], // hash
  5: [['string', SCORE_BYTES]], // sorted set
  [RDB_MODULE_TYPE]: ['number', 'module'],
  9: ['string'], // hash as zipmap
  10: ['string'], // list as ziplist
  11: ['string'], // set as intset
  12: ['string'], // sorted set as ziplist
  13: ['string'], // hash as ziplist
  14: [['string']], // list as quicklist of ziplists
  16: ['string'], // hash as listpack
  17: ['string'], // sorted set as listpack
  18: [['container', 'string']], // list as quicklist of listpacks
  20: ['string'], // set as listpack
  22: [['number', 'string', 'string']], // hash with times, before 7.4 was final
  23: ['string'],
  24: [MILLISECONDS_BYTES, ['number', 'string', 'string']], // hash with times
  25: [MILLISECONDS_BYTES, 'string'], // hash with times, as listpack
  [RDB_ARRAY_TYPE]: ['array'],
  ...Object.fromEntries(STREAM_TYPES.map((type) => [type, stream(type)])),
};

/** Valkey's types beyond the common ones. */
const VALKEY_VALUES: Readonly<Record<number, readonly RdbValuePart[]>> = {
  22: [['string', 'string', MILLISECONDS_BYTES]], // hash with times
};

/** Undefined if there is no such type. */
function partsOfValue(type: number, version: number): readonly RdbValuePart[] | undefined {
  return isValkeyRdbVersion(version) && type > 21 ? VALKEY_VALUES[type] : VALUES[type];
}

export function isKnownRdbType(type: number, version: number): boolean {
  return partsOfValue(type, version) !== undefined || (isHashTemplateType(type) && !isValkeyRdbVersion(version));
}

function stream(type: number): readonly RdbValuePart[] {
  const numbers = (count: number): RdbValuePart[] => Array.from({ length: count }, () => 'number');
  return [
    ['string', 'string'], // node id, listpack
    ...numbers(type === RDB_STREAM_TYPE.first ? 3 : 8), // length, last id; and first id, greatest deleted id, entries added
    [
      'string', // a group
      ...numbers(type === RDB_STREAM_TYPE.first ? 2 : 3),
      [STREAM_ID_BYTES + MILLISECONDS_BYTES, 'number'], // what is pending
      ['string', type >= RDB_STREAM_TYPE.activeTimes ? 2 * MILLISECONDS_BYTES : MILLISECONDS_BYTES, [STREAM_ID_BYTES]], // its readers
      ...(type >= RDB_STREAM_TYPE.givenBack ? [[STREAM_ID_BYTES]] : []), // pending, but with no reader (XNACK)
    ],
    // Against duplicates: for how long and how many, the last messages of each producer, and two counters.
    ...(type >= RDB_STREAM_TYPE.producers
      ? [...numbers(2), ['string', ['string', ...numbers(2)]] as const, ...numbers(2)]
      : []),
  ];
}

/** `position`: where ARINSERT wrote last; null if it never did. */
export function readRdbArrayHeader(cursor: RdbCursor): { readonly count: number; readonly position: bigint | null } {
  return { count: cursor.length(), position: cursor.length() === 0 ? null : cursor.number64() };
}

const ELEMENT_KINDS = ['string', 'integer', 'float', 'string'] as const;
export const RDB_ARRAY_NUMBER_BYTES = 8;

/** It stands between the index of an array's element and its value. */
export function readRdbArrayElementKind(cursor: RdbCursor): (typeof ELEMENT_KINDS)[number] {
  const kind = ELEMENT_KINDS[cursor.length()];
  if (kind === undefined) throw cursor.fail('damage.element-array-has-unknown-form');
  return kind;
}

const ARRAY_ELEMENT: readonly RdbValuePart[] = ['array-element'];
const isRepeated = (part: RdbValuePart): part is Repeated => typeof part === 'object' || part === 'array';
const innerOf = (part: Repeated): readonly RdbValuePart[] => (part === 'array' ? ARRAY_ELEMENT : part);
const countOf = (cursor: RdbCursor, part: Repeated): number =>
  part === 'array' ? readRdbArrayHeader(cursor).count : cursor.length();

/** Release candidates of Redis 4 wrote it. Only the module knows where it ends. */
const OLD_MODULE_TYPE = 6;

/**
 * Finds where a value ends. Its bytes stay as they are, because RESTORE takes them unchanged. The whole value must be in the window. Throws
 * RDB_NEED_MORE_BYTES_ERROR, `damaged`, `unsupported`.
 */
export function skipRdbValueParts(cursor: RdbCursor, parts: readonly RdbValuePart[]): void {
  for (const part of parts) {
    if (part === 'string') cursor.skipString();
    else if (isRepeated(part))
      for (let left = countOf(cursor, part); left > 0; left -= 1) skipRdbValueParts(cursor, innerOf(part));
    else if (part === 'module') {
      for (let bytes = moduleItemBytes(cursor); bytes !== null; bytes = moduleItemBytes(cursor)) cursor.skip(bytes);
    } else cursor.skip(bytesOf(cursor, part));
  }
}

export function rdbValuePartsOf(cursor: RdbCursor, type: number, version: number): readonly RdbValuePart[] {
  const parts = partsOfValue(type, version);
  if (parts !== undefined) return parts;
  if (type === OLD_MODULE_TYPE) throw moduleRefused(cursor.number64());
  if (isUnseenRdbVersion(version)) throw appError('unsupported', 'backup.rdb-type-unknown', { type, version });
  throw cursor.fail('damage.there-no-value-type', { type });
}

/** Reads the head of a module's item and returns how many bytes follow. Null after the last item. */
function moduleItemBytes(cursor: RdbCursor): number | null {
  const kind = cursor.length();
  switch (kind) {
    case 0:
      return null;
    case 1: // signed and
    case 2: // unsigned number
      cursor.skipNumber();
      return 0;
    case 3:
      return 4;
    case 4:
      return 8;
    case 5:
      return cursor.stringBytes();
    default:
      throw cursor.fail('damage.module-writes-no-item-kind', { kind });
  }
}

/** Reads the head of a part and returns how many bytes follow. */
function bytesOf(cursor: RdbCursor, part: Single): number {
  switch (part) {
    case 'string':
      return cursor.stringBytes();
    case 'number':
      cursor.skipNumber();
      return 0;
    case 'container': {
      const container = cursor.length();
      if (container !== 1 && container !== 2) throw cursor.fail('damage.there-no-list-container', { container });
      return 0;
    }
    case 'array-element':
      cursor.skipNumber();
      return readRdbArrayElementKind(cursor) === 'string' ? cursor.stringBytes() : RDB_ARRAY_NUMBER_BYTES;
    case 'text-score': {
      const length = cursor.byte();
      return length < 253 ? length : 0; // above: infinite, or no number
    }
    default:
      return part;
  }
}

/** Skips a value that is too large to be held, part by part, in whatever portions its bytes arrive. */
export class LargeRdbValueSkipper {
  readonly #open: { readonly parts: readonly RdbValuePart[]; next: number; left: number }[];
  #bytesLeft = 0;

  constructor(parts: readonly RdbValuePart[]) {
    this.#open = [{ parts, next: 0, left: 1 }];
  }

  /**
   * Moves on by one part, or as far as its bytes are there. Returns true at the end of the value. Throws RDB_NEED_MORE_BYTES_ERROR if it could not move.
   */
  step(cursor: RdbCursor): boolean {
    if (this.#bytesLeft > 0) {
      const here = Math.min(this.#bytesLeft, cursor.bytes.length - cursor.at);
      if (here === 0) {
        cursor.needed = cursor.at + 1;
        throw RDB_NEED_MORE_BYTES_ERROR;
      }
      cursor.skip(here);
      this.#bytesLeft -= here;
      return this.#isOver();
    }
    const top = this.#open.at(-1)!;
    const part = top.parts[top.next]!;
    const count = isRepeated(part) ? countOf(cursor, part) : 0;
    const itemBytes = part === 'module' ? moduleItemBytes(cursor) : null;
    if (itemBytes !== null) {
      this.#bytesLeft = itemBytes; // and the part goes on after them
      return false;
    }
    if (!isRepeated(part) && part !== 'module') this.#bytesLeft = bytesOf(cursor, part);
    top.next += 1;
    if (top.next === top.parts.length) {
      top.next = 0;
      top.left -= 1;
    }
    if (isRepeated(part)) this.#open.push({ parts: innerOf(part), next: 0, left: count });
    return this.#isOver();
  }

  #isOver(): boolean {
    if (this.#bytesLeft > 0) return false;
    while (this.#open.at(-1)?.left === 0) this.#open.pop();
    return this.#open.length === 0;
  }
}

/** Many modules always write something: when it was written (before the keys or behind them), and a count of zero. */
export function isEmptyModuleAux(items: Uint8Array): boolean {
  return (
    items.length % 2 === 1 &&
    items.every((byte, index) => (index < 2 ? true : index % 2 === 0 ? byte <= 2 : byte === 0))
  );
}

/** The id holds the module's name, six bits a letter. */
export function decodeRedisModuleName(id: bigint): string {
  const letters = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';
  let name = '';
  for (let rest = id >> 10n; name.length < 9; rest >>= 6n) name = letters[Number(rest & 63n)]! + name;
  return name;
}

function moduleRefused(id: bigint): AppError {
  const name = decodeRedisModuleName(id);
  return appError('unsupported', 'backup.data-holds-values-redis-module', { name }, { details: { module: name } });
}
