// Prints values from the BSON that the driver sends for them, so what is shown is what the server gets. `parse.ts` reads both notations
// back: mongosh notation to the same bytes, and extended JSON to an equal value.

import { BSON } from 'mongodb';
import { parsedOr } from '../../../../shared/errors/discard.ts';
import {
  BSONType,
  bsonToDriverValue,
  toBsonElement,
  parseBsonElements,
  type BsonElement,
  type BsonEntry,
} from './documents.ts';
import { isExtendedJsonKey } from './extended-json.ts';

/** In mongosh notation, on one line. */
export const formatMongosh = (value: unknown): string => print(toBsonElement(value), SHELL, null);

/** In mongosh notation, with a line for each field unless all of them fit on one. */
export const formatMongoshIndented = (value: unknown): string => print(toBsonElement(value), SHELL, '');

/** Begins as `formatMongoshIndented` does, for more than `length` characters. It spares the work on the rest. */
export const formatMongoshStart = (value: unknown, length: number): string =>
  print(toBsonElement(value), SHELL, '', Math.max(length, WIDTH));

/**
 * Typed fields as a plan shows them. A plan is made again when its run starts and must then read the same, so a value that depends on the
 * clock or on chance stays as it was typed.
 */
export function formatFieldsForPlan(
  fields: readonly { readonly name: string; readonly value: unknown; readonly volatile: string | null }[],
): string {
  const parts = fields.map(({ name, value, volatile }) => `${SHELL.name(name)}: ${volatile ?? formatMongosh(value)}`);
  return parts.length === 0 ? '{}' : `{ ${parts.join(', ')} }`;
}

/** For programs: relaxed extended JSON on one line, but canonical for each number that a JSON reader would round. */
export const formatExtendedJson = (value: unknown): string => print(toBsonElement(value), COMPACT_JSON, null);

export const formatExtendedJsonIndented = (value: unknown): string => print(toBsonElement(value), SPACED_JSON, '');

/** Canonical extended JSON on one line, as MongoDB's tools write it. */
export const formatCanonicalEjson = (value: unknown): string => print(toBsonElement(value), CANONICAL_JSON, null);

/** With the rule that a validator names. After many errors in one batch, the server sends only their codes. */
export function formatWriteError({ errmsg, code, errInfo }: BSON.Document): string {
  const rule = errInfo?.details === undefined ? '' : `: ${formatMongosh(errInfo.details)}`;
  return `${errmsg || `E${code}`}${rule.length > 500 ? `${rule.slice(0, 500).toWellFormed()}…` : rule}`;
}

interface Notation {
  readonly space: string;
  name(name: string): string;
  scalar(element: BsonElement): string;
}

const WIDTH = 90;

/** `indent` is null to stay on one line. */
function print(element: BsonElement, notation: Notation, indent: string | null, most = Infinity): string {
  const isArray = element.type === BSONType.array;
  if (!isArray && element.type !== BSONType.object) return notation.scalar(element);
  const { space } = notation;
  const inner = indent === null ? null : `${indent}  `;
  const elements = parseBsonElements(element.bytes);
  const fields: BsonEntry<string>[] = [];
  for (let printed = 0; fields.length < elements.length && printed <= most; printed += fields.at(-1)![1].length) {
    const [name, each] = elements[fields.length]!;
    fields.push([name, print(each, notation, inner, most)]);
  }
  const isMap = !isArray && notation === SHELL && needsMap(elements.map(([name]) => name));
  const parts = fields.map(([name, value]) => {
    if (isArray) return value;
    return isMap ? `[${quoted(name)}, ${value}]` : `${notation.name(name)}:${space}${value}`;
  });
  const [open, close] = isArray ? ['[', ']'] : isMap ? ['new Map([', '])'] : ['{', '}'];
  const length = parts.reduce((sum, part) => sum + part.length + 2, indent?.length ?? 0);
  if (indent !== null && parts.length > 0 && (length > WIDTH || parts.some((part) => part.includes('\n'))))
    return `${open}\n${parts.map((part) => inner + part).join(',\n')}\n${indent}${close}`;
  const padding = open === '{' && parts.length > 0 ? space : '';
  return `${open}${padding}${parts.join(`,${space}`)}${padding}${close}`;
}

/** Between braces, these names would be read as something else or refused. */
function needsMap(names: readonly string[]): boolean {
  return names.some(isExtendedJsonKey) || new Set(names).size < names.length;
}

const SHORT_ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };
/** Characters that cannot be seen or copied, or that change the direction of the text around them. */
const INVISIBLE = /[\p{Cc}\u00a0\u061c\u200b\u200e\u200f\u2028-\u202e\u2066-\u2069\ufeff]/gu;

function quoted(text: string): string {
  const escaped = text
    .replaceAll(/['\\]/g, '\\$&')
    .replaceAll(
      INVISIBLE,
      (found) => SHORT_ESCAPES[found] ?? `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`,
    );
  return `'${escaped}'`;
}

const stringAt = (bytes: Buffer, at = 0): string => bytes.toString('utf8', at + 4, at + 3 + bytes.readInt32LE(at));

const scopeOf = (bytes: Buffer): BsonElement => ({
  type: BSONType.object,
  bytes: bytes.subarray(8 + bytes.readInt32LE(4)),
});

const MIN_ISO_MS = -62_167_219_200_000;
const MAX_ISO_MS = 253_402_300_799_999;

/** Null outside the years 0 to 9999. */
export function isoDate(milliseconds: number): string | null {
  if (milliseconds < MIN_ISO_MS || milliseconds > MAX_ISO_MS) return null;
  const iso = new Date(milliseconds).toISOString();
  return milliseconds % 1000 === 0 ? `${iso.slice(0, 19)}Z` : iso;
}

function shellScalar(element: BsonElement): string {
  const { type, bytes } = element;
  switch (type) {
    case BSONType.string:
      return quoted(stringAt(bytes));
    case BSONType.int:
      return String(bytes.readInt32LE());
    case BSONType.long:
      return `Long('${bytes.readBigInt64LE()}')`;
    case BSONType.double: {
      const value = bytes.readDoubleLE();
      return Number.isInteger(value) ? `Double(${Object.is(value, -0) ? '-0' : value})` : String(value);
    }
    case BSONType.decimal:
      return `Decimal128('${String(bsonToDriverValue(element))}')`;
    case BSONType.objectId:
      return `ObjectId('${bytes.toString('hex')}')`;
    case BSONType.date: {
      const milliseconds = bytes.readBigInt64LE();
      const date = new Date(Number(milliseconds));
      if (milliseconds >= MIN_ISO_MS && milliseconds <= MAX_ISO_MS) return `ISODate('${date.toISOString()}')`;
      // mongosh would send `new Date(…)` beyond JavaScript's range as the year 1970. It refuses this form instead.
      return Number.isNaN(date.getTime()) ? `{ $date: Long('${milliseconds}') }` : `new Date(${milliseconds})`;
    }
    case BSONType.timestamp:
      return `Timestamp({ t: ${bytes.readUInt32LE(4)}, i: ${bytes.readUInt32LE(0)} })`;
    case BSONType.binData: {
      const binary = bsonToDriverValue(element) as BSON.Binary;
      if (binary instanceof BSON.UUID) return `UUID('${binary.toHexString()}')`;
      return `Binary.createFromBase64('${binary.toString('base64')}', ${binary.sub_type})`;
    }
    case BSONType.regex: {
      const [pattern = '', flags = ''] = bytes.toString().split('\0');
      return isLiteral(pattern, flags) ? `/${pattern}/${flags}` : `BSONRegExp(${quoted(pattern)}, ${quoted(flags)})`;
    }
    case BSONType.javascript:
      return `Code(${quoted(stringAt(bytes))})`;
    case BSONType.javascriptWithScope:
      return `Code(${quoted(stringAt(bytes, 4))}, ${print(scopeOf(bytes), SHELL, null)})`;
    case BSONType.symbol:
      return `BSONSymbol(${quoted(stringAt(bytes))})`;
    case BSONType.dbPointer:
      return `{ $dbPointer: { $ref: ${quoted(stringAt(bytes))}, $id: ObjectId('${bytes.subarray(-12).toString('hex')}') } }`;
    case BSONType.maxKey:
      return 'MaxKey()';
    case BSONType.minKey & 0xff:
      return 'MinKey()';
    default:
      return String(bsonToDriverValue(element));
  }
}

/** Whether JavaScript reads `/pattern/flags` as exactly this pattern. */
function isLiteral(pattern: string, flags: string): boolean {
  return parsedOr(
    false,
    () => /^[imsu]*$/.test(flags) && pattern.search(INVISIBLE) < 0 && new RegExp(pattern, flags).source === pattern,
  );
}

function jsonScalar(element: BsonElement): string {
  const { type, bytes } = element;
  switch (type) {
    case BSONType.string:
      return JSON.stringify(stringAt(bytes));
    case BSONType.long: {
      const value = bytes.readBigInt64LE();
      return Number.isSafeInteger(Number(value)) ? String(value) : `{"$numberLong":"${value}"}`;
    }
    case BSONType.double: {
      const value = bytes.readDoubleLE();
      if (Object.is(value, -0)) return '{"$numberDouble":"-0.0"}';
      // JSON has no NaN or infinity, and the digits of a large double would be read as another number, a 64-bit integer.
      const isPlain = Math.abs(value) <= Number.MAX_SAFE_INTEGER || /e/.test(String(value));
      return isPlain ? String(value) : `{"$numberDouble":"${value}"}`;
    }
    case BSONType.date: {
      const milliseconds = bytes.readBigInt64LE();
      const iso = milliseconds < 0n ? null : isoDate(Number(milliseconds));
      return iso === null ? `{"$date":{"$numberLong":"${milliseconds}"}}` : `{"$date":"${iso}"}`;
    }
    case BSONType.regex: {
      const [pattern, options] = bytes.toString().split('\0');
      return JSON.stringify({ $regularExpression: { pattern, options } });
    }
    case BSONType.javascriptWithScope:
      return `{"$code":${JSON.stringify(stringAt(bytes, 4))},"$scope":${print(scopeOf(bytes), COMPACT_JSON, null)}}`;
    case BSONType.dbPointer:
      return JSON.stringify({
        $dbPointer: { $ref: stringAt(bytes), $id: { $oid: bytes.subarray(-12).toString('hex') } },
      });
    case BSONType.undefined:
      return '{"$undefined":true}';
    default:
      return BSON.EJSON.stringify(bsonToDriverValue(element), { relaxed: true });
  }
}

function canonicalScalar(element: BsonElement): string {
  const { type, bytes } = element;
  if (type === BSONType.date) return `{"$date":{"$numberLong":"${bytes.readBigInt64LE()}"}}`;
  const isNumber = type === BSONType.int || type === BSONType.long || type === BSONType.double;
  return isNumber ? BSON.EJSON.stringify(bsonToDriverValue(element), { relaxed: false }) : jsonScalar(element);
}

const SHELL: Notation = {
  space: ' ',
  name: (name) => (/^[A-Za-z_$][\w$]*$/.test(name) ? name : quoted(name)),
  scalar: shellScalar,
};
const COMPACT_JSON: Notation = { space: '', name: (name) => JSON.stringify(name), scalar: jsonScalar };
const CANONICAL_JSON: Notation = { ...COMPACT_JSON, scalar: canonicalScalar };
const SPACED_JSON: Notation = { ...COMPACT_JSON, space: ' ' };
