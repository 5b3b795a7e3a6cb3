// Values of every BSON type, each as the driver's own value and in the ways that MongoDB's manual writes it.

import fc from 'fast-check';
import {
  Binary,
  BSONRegExp,
  BSONSymbol,
  Code,
  Decimal128,
  Double,
  Int32,
  Long,
  MaxKey,
  MinKey,
  ObjectId,
  Timestamp,
  UUID,
} from 'mongodb';

/** What the driver is given, and the text that a user types for it. */
export interface Typed<Value = unknown> {
  readonly bson: Value;
  readonly text: string;
}

/** The spellings of one value. */
export type Spellings = readonly Typed[];

const spelled = (bson: unknown, ...texts: readonly string[]): Spellings => texts.map((text) => ({ bson, text }));

const int = (value: number) =>
  spelled(new Int32(value), `${value}`, `NumberInt(${value})`, `Int32("${value}")`, `{"$numberInt": "${value}"}`);

const long = (value: bigint) =>
  spelled(Long.fromBigInt(value), `NumberLong("${value}")`, `Long('${value}')`, `{"$numberLong": "${value}"}`);

function double(value: number): Spellings {
  const digits = Object.is(value, -0) ? '-0.0' : Number.isFinite(value) ? value.toExponential() : `${value}`;
  return spelled(new Double(value), digits, `Double(${digits})`, `{"$numberDouble": "${digits}"}`);
}

const decimal = (digits: string) =>
  spelled(
    Decimal128.fromString(digits),
    `NumberDecimal("${digits}")`,
    `Decimal128('${digits}')`,
    `{"$numberDecimal": "${digits}"}`,
  );

export function string(value: string): Spellings {
  const json = JSON.stringify(value);
  return spelled(value, json, `'${json.slice(1, -1).replaceAll("'", "\\'")}'`);
}

function date(milliseconds: bigint): Spellings {
  const near = new Date(Number(milliseconds));
  const canonical = `{"$date": {"$numberLong": "${milliseconds}"}}`;
  // The driver writes what getTime returns, so it can send a date that JavaScript cannot hold.
  if (Number.isNaN(near.getTime()))
    return spelled(Object.assign(new Date(0), { getTime: () => Number(milliseconds) }), canonical);
  const iso = near.toISOString();
  const calendar = /^\d/.test(iso) ? [`ISODate("${iso}")`, `new Date('${iso}')`, `{"$date": "${iso}"}`] : [];
  return spelled(near, ...calendar, `new Date(${milliseconds})`, canonical);
}

function binary(subtype: number, hex: string): Spellings {
  const bytes = Buffer.from(hex, 'hex');
  const base64 = bytes.toString('base64');
  return spelled(
    new Binary(bytes, subtype),
    `{"$binary": {"base64": "${base64}", "subType": "${subtype.toString(16).padStart(2, '0')}"}}`,
    `BinData(${subtype}, "${base64}")`,
    `HexData(${subtype}, "${hex}")`,
    `Binary.createFromBase64('${base64}', ${subtype})`,
  );
}

const objectId = (hex: string) => spelled(new ObjectId(hex), `ObjectId("${hex}")`, `{"$oid": "${hex}"}`);

const timestamp = (t: number, i: number) =>
  spelled(
    new Timestamp({ t, i }),
    `{"$timestamp": {"t": ${t}, "i": ${i}}}`,
    `Timestamp(${t}, ${i})`,
    `Timestamp({ t: ${t}, i: ${i} })`,
  );

const regex = (pattern: string, options: string) =>
  spelled(
    new BSONRegExp(pattern, options),
    `/${pattern}/${options}`,
    JSON.stringify({ $regularExpression: { pattern, options } }),
  );

/** A map, because an object would sort integer-like names. */
export function documentOf(fields: readonly (readonly [string, Typed])[]): Typed<Map<string, unknown>> {
  const written = fields.map(
    ([name, { text }]) => `${/^[$a-z]\w*$/i.test(name) ? name : JSON.stringify(name)}: ${text}`,
  );
  return { bson: new Map(fields.map(([name, { bson }]) => [name, bson])), text: `{${written.join(', ')}}` };
}

export function arrayOf(items: readonly Typed[]): Typed<unknown[]> {
  return { bson: items.map(({ bson }) => bson), text: `[${items.map(({ text }) => text).join(', ')}]` };
}

export const json = (value: unknown): Typed => ({ bson: value, text: JSON.stringify(value) });

export const REGEXES: readonly Spellings[] = [
  regex('@test', ''),
  regex('^KEEP', 'i'),
  regex('a.b', 's'),
  regex('^b$', 'm'),
  regex('keep @ test', 'x'),
  regex('(?i)^É', ''),
  regex(String.raw`\.example$`, ''),
  regex(String.raw`\p{Arabic}`, ''),
];

const UUID_TEXT = '3b241101-e2bb-4255-8caf-4136c566a962';
const STRINGS = [
  '',
  '5',
  'true',
  'a@test.example',
  'keep@test.example',
  'a@testXexample',
  'a\nb',
  'a\0b',
  'É',
  'درعا',
  '\u{1F9ED}',
];
const STRINGS_LIKE_CODE = [
  `it's "so"`,
  'C:\\',
  '$v',
  '/a/i',
  'ObjectId(1)',
  '{a: 1}, // b',
  '2026-01-02T00:00:00.000Z',
  '\u202eb',
];

/** Most have a neighbour that a rounding or a change of type would mistake them for. */
export const EXTREMES: readonly Spellings[] = [
  ...[0, 1, 5, -(2 ** 31), 2 ** 31 - 1].map(int),
  ...[5n, 2n ** 31n, 2n ** 53n, 2n ** 53n + 1n, -(2n ** 53n) - 1n, 2n ** 63n - 2n, 2n ** 63n - 1n, -(2n ** 63n)].map(
    long,
  ),
  ...[-0, 0.1, 5, 5e-324, 2 ** 53, 2 ** 63, Number.MAX_VALUE, Infinity, -Infinity, NaN].map(double),
  ...['0.1', '0.1000000000000000000000000000000001', '5.00', '-0', '1E-6176', `${'9'.repeat(34)}E+6111`, 'NaN'].map(
    decimal,
  ),
  ...[...STRINGS, ...STRINGS_LIKE_CODE].map(string),
  ...[0n, -1n, 1_767_312_000_000n, 1_767_312_000_001n, -62_135_596_800_000n, 253_402_300_800_000n].map(date),
  ...[8_640_000_000_000_000n, 8_640_000_000_000_001n, 2n ** 63n - 1n, -(2n ** 63n)].map(date),
  ...[0, 3, 5, 0x80].map((subtype) => binary(subtype, UUID_TEXT.replaceAll('-', ''))),
  binary(0, ''),
  binary(2, '0102'),
  spelled(new UUID(UUID_TEXT), `UUID("${UUID_TEXT}")`, `{"$uuid": "${UUID_TEXT}"}`),
  ...['0'.repeat(24), '65a000000000000000000001', 'f'.repeat(24)].map(objectId),
  ...[timestamp(0, 1), timestamp(1, 0), timestamp(2 ** 32 - 1, 2 ** 32 - 1)],
  ...[true, false, null, {}, [], [[]], [1, 5], ['5', null]].map((value) => [json(value)]),
  ...[
    ['10', '9'],
    ['9', '10'],
    ['b', 'a'],
    ['__proto__', '_bsontype'],
  ].map((names) => [documentOf(names.map((name) => [name, json(1)]))]),
  spelled({ $ref: 'orders', $id: 1 }, '{"$ref": "orders", "$id": 1}', 'DBRef("orders", 1)'),
  spelled(new Code('return 1'), '{"$code": "return 1"}', 'Code("return 1")'),
  spelled(new Code('return x', { x: 1 }), '{"$code": "return x", "$scope": {"x": 1}}'),
  spelled(new BSONSymbol('symbol'), '{"$symbol": "symbol"}', 'BSONSymbol("symbol")'),
  spelled(new MinKey(), '{"$minKey": 1}', 'MinKey()'),
  spelled(new MaxKey(), '{"$maxKey": 1}', 'MaxKey()'),
  ...REGEXES.slice(0, 3),
];

/** A value that nobody chose, and its neighbour. */
export const neighbours: fc.Arbitrary<readonly Spellings[]> = fc.oneof(
  fc.bigInt(-(2n ** 63n), 2n ** 63n - 2n).map((value) => [long(value), long(value + 1n)]),
  fc.double({ noNaN: true }).map((value) => [double(value), double(value * (1 + Number.EPSILON))]),
  fc.bigInt(0n, 10n ** 33n - 1n).map((value) => [decimal(`0.${value}1`), decimal(`0.${value}2`)]),
  fc.bigInt(-(2n ** 46n), 2n ** 48n).map((value) => [date(value), date(value + 1n)]),
  fc.string({ unit: 'binary' }).map((value) => [string(value), string(`${value} `)]),
  fc.string({ unit: 'binary-ascii' }).map((value) => [string(value), string(`${value}\\`)]),
);
