// The _id of a document, and the order of _ids as a server has it in an index without collation. A replay finds by it in which segment a
// document was read.

import { crc32 } from 'node:zlib';
import { BSON, Decimal128 } from 'mongodb';
import { damaged } from '../../../kit/damage.ts';
import { buildBsonDocument, eachBsonField, BsonFieldCursor, type RawBsonField } from './bson.ts';

const { BSONType: TYPE } = BSON;
/** The driver has it as -1. */
const MIN_KEY = 0xff;

/** Types in their order. Those of one group are compared by value. */
const GROUPS: readonly (readonly number[])[] = [
  [MIN_KEY],
  [TYPE.undefined],
  [TYPE.null],
  [TYPE.double, TYPE.int, TYPE.long, TYPE.decimal],
  [TYPE.string, TYPE.symbol],
  [TYPE.object],
  [TYPE.array],
  [TYPE.binData],
  [TYPE.objectId],
  [TYPE.bool],
  [TYPE.date],
  [TYPE.timestamp],
  [TYPE.regex],
  [TYPE.dbPointer],
  [TYPE.javascript],
  [TYPE.javascriptWithScope],
  [TYPE.maxKey],
];
const RANKS = new Map(GROUPS.flatMap((types, rank) => types.map((type) => [type, rank])));

export function findDocumentId(document: Buffer): RawBsonField | undefined {
  for (const field = new BsonFieldCursor(document); field.next();)
    if (field.isNamed('_id')) return { type: field.type, bytes: field.value };
  return undefined;
}

export function isIdFirstField(document: Buffer): boolean {
  const field = new BsonFieldCursor(document);
  return field.next() && field.isNamed('_id');
}

/** Throws `damaged` if it has none. */
export function requireDocumentId(document: Buffer): RawBsonField {
  const id = findDocumentId(document);
  if (id === undefined) throw damaged('damage.document-without-id');
  return id;
}

/** The bound of a range at this _id. Null for MinKey and MaxKey: a server refuses a range that is empty by its bounds. */
export function idToRangeBound(id: RawBsonField): string | null {
  return id.type === MIN_KEY || isMaxKey(id) ? null : buildBsonDocument([['_id', id]]).toString('base64');
}

export const rangeBoundToId = (bound: string): RawBsonField => requireDocumentId(Buffer.from(bound, 'base64'));

export const isMaxKey = ({ type }: RawBsonField): boolean => type === TYPE.maxKey;

/** True if a collation can change how other values compare with this one. */
export function dependsOnCollation({ type }: RawBsonField): boolean {
  return type === TYPE.string || type === TYPE.symbol || type === TYPE.object;
}

/** The same for all values that an index may take for the same, such as 1 and 1.0. `isCollated`: any two strings may be the same. */
export function hashDocumentId(id: RawBsonField, isCollated: boolean): number {
  switch (id.type) {
    case TYPE.double:
    case TYPE.int:
    case TYPE.long:
      return Number(numberIn(id));
    case TYPE.decimal:
      return Number(new Decimal128(id.bytes).toString());
    case TYPE.string:
    case TYPE.symbol:
      return isCollated ? 0 : crc32(id.bytes);
    case TYPE.objectId:
    case TYPE.binData:
    case TYPE.date:
      return crc32(id.bytes);
    case TYPE.object:
      return crc32(Array.from(eachBsonField(id.bytes), ([, field]) => hashDocumentId(field, isCollated)).join());
    default:
      return 0;
  }
}

/** Below 0 if `a` comes first, and 0 if an index takes them for the same. */
export function compareDocumentIds(a: RawBsonField, b: RawBsonField): number {
  return RANKS.get(a.type)! - RANKS.get(b.type)! || compareInGroup(a, b);
}

function compareInGroup(first: RawBsonField, second: RawBsonField): number {
  const [a, b] = [first.bytes, second.bytes];
  switch (first.type) {
    case TYPE.double:
    case TYPE.int:
    case TYPE.long:
    case TYPE.decimal:
      return compareNumbers(first, second);
    case TYPE.string:
    case TYPE.symbol:
    case TYPE.javascript:
      return Buffer.compare(a.subarray(4, -1), b.subarray(4, -1));
    case TYPE.object:
    case TYPE.array:
      return compareDocuments(a, b);
    case TYPE.binData:
    case TYPE.dbPointer:
      return a.length - b.length || Buffer.compare(a, b);
    case TYPE.date:
      return compare(a.readBigInt64LE(), b.readBigInt64LE());
    case TYPE.timestamp:
      return compare(a.readBigUInt64LE(), b.readBigUInt64LE());
    case TYPE.javascriptWithScope: {
      const [endOfA, endOfB] = [8 + a.readInt32LE(4), 8 + b.readInt32LE(4)];
      const byCode = Buffer.compare(a.subarray(8, endOfA), b.subarray(8, endOfB));
      return byCode || compareDocuments(a.subarray(endOfA), b.subarray(endOfB));
    }
    default:
      return Buffer.compare(a, b);
  }
}

/** Field by field: the kind of its value first, then its name, then the value. */
function compareDocuments(a: Buffer, b: Buffer): number {
  const others = eachBsonField(b);
  for (const [name, field] of eachBsonField(a)) {
    const next = others.next();
    if (next.done === true) return 1;
    const [otherName, other] = next.value;
    const order =
      RANKS.get(field.type)! - RANKS.get(other.type)! ||
      Buffer.compare(Buffer.from(name), Buffer.from(otherName)) ||
      compareInGroup(field, other);
    if (order !== 0) return order;
  }
  return others.next().done === true ? 0 : -1;
}

function compare(a: number | bigint, b: number | bigint): number {
  return a < b ? -1 : Number(a > b);
}

/** A numerator and a positive denominator. */
type Fraction = readonly [bigint, bigint];

/** Exact across types. NaN comes before all numbers. */
function compareNumbers(first: RawBsonField, second: RawBsonField): number {
  const [a, b] = [numberIn(first), numberIn(second)];
  if (Number.isNaN(a) || Number.isNaN(b)) return Number(Number.isNaN(b)) - Number(Number.isNaN(a));
  if (typeof a !== 'object' && typeof b !== 'object') return compare(a, b);
  if (a === Infinity || b === -Infinity) return 1;
  if (a === -Infinity || b === Infinity) return -1;
  const [x, y] = [fractionOf(a), fractionOf(b)];
  return compare(x[0] * y[1], y[0] * x[1]);
}

function numberIn({ type, bytes }: RawBsonField): number | bigint | Fraction {
  if (type === TYPE.double) return bytes.readDoubleLE();
  if (type === TYPE.int) return bytes.readInt32LE();
  if (type === TYPE.long) return bytes.readBigInt64LE();
  const written = new Decimal128(bytes).toString();
  const [, whole, decimals = '', power = '0'] = /^(-?\d+)(?:\.(\d+))?(?:E(.+))?$/.exec(written) ?? [];
  if (whole === undefined) return Number(written); // NaN or infinite
  const [digits, exponent] = [BigInt(whole + decimals), BigInt(Number(power) - decimals.length)];
  return exponent < 0 ? [digits, 10n ** -exponent] : [digits * 10n ** exponent, 1n];
}

function fractionOf(value: number | bigint | Fraction): Fraction {
  if (typeof value !== 'number') return typeof value === 'bigint' ? [value, 1n] : value;
  let [numerator, denominator] = [value, 1n];
  while (!Number.isInteger(numerator)) [numerator, denominator] = [numerator * 2, denominator * 2n];
  return [BigInt(numerator), denominator];
}
