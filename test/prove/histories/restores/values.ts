// Every BSON type of the manual at its extremes, the deprecated ones too, and documents made of them.

import { oneOf } from '../../proof.ts';
import {
  binary,
  date,
  double,
  int32,
  int64,
  ordered,
  regex,
  stringBytes,
  Value,
  valueOf,
  type Written,
} from './bson.ts';

export type Random = () => number;

const hex = (digits: string): Buffer => Buffer.from(digits, 'hex');
const OBJECT_ID = hex('6b24269182f2661a3e00a3ef');
const SCOPED_CODE = Buffer.concat([stringBytes('return x'), valueOf({ x: 1 }).bytes]);

export const EMPTY_TIMESTAMP = new Value(0x11, int64(0n));
export const CODE = new Value(0x0d, stringBytes('function (x) { return 2 * x; }'));

/** Values that a query can compare with and that can be an _id. */
const COMPARABLE: readonly Written[] = [
  ...[-0, 1, 5e-324, Number.MAX_VALUE, Number.NaN, Number.NEGATIVE_INFINITY].map(double),
  new Value(0x01, hex('010000000000f87f')), // NaN with a payload
  ...[-(2 ** 31), 2 ** 31 - 1, 5n, 2n ** 53n + 1n, 2n ** 63n - 1n, -(2n ** 63n)],
  new Value(0x13, hex('01000000000000000000000000003c30')), // 0.01
  new Value(0x13, hex('ffffffff638e8d37c087adbe09edff5f')), // the largest decimal
  new Value(0x13, hex('0000000000000000000000000000007c')), // NaN
  new Value(0x13, hex('000000000000000000000000000040b0')), // -0
  ...['', '10', 'a\0b', 'É', '\u{1F9ED}', '\ufeffmark'],
  new Value(0x02, stringBytes(hex('c328'))), // not UTF-8
  ...[0n, -1n, 8_640_000_000_000_001n, 2n ** 63n - 1n, -(2n ** 63n)].map(date),
  ...[0, 3, 4, 5, 0x80].map((subtype) => binary(subtype, hex('00112233445566778899aabbccddeeff'))),
  binary(0, hex('')),
  binary(2, Buffer.concat([int32(2), hex('0102')])),
  new Value(0x07, OBJECT_ID),
  ...[true, false, null, {}],
  ordered(['10', 1], ['9', 2]),
  { _bsontype: 'Long', length: 1 },
  new Value(0x0c, stringBytes('shop.orders'), OBJECT_ID), // DBPointer
  CODE,
  new Value(0x0e, stringBytes('symbol')),
  new Value(0x0f, int32(SCOPED_CODE.length + 4), SCOPED_CODE),
  EMPTY_TIMESTAMP,
  new Value(0x11, int64(-1n)),
  new Value(0xff), // MinKey
  new Value(0x7f), // MaxKey
];

const ALL: readonly Written[] = [
  ...COMPARABLE,
  new Value(0x06), // undefined
  regex('a.b', 'imsux'),
  { $ref: 'orders', $id: 1 },
  { $date: 'not a date', $numberLong: '1' },
];

const FIELD_NAMES = ['x', 'x', 'b.c', '', '$d', '10', '9', 'é', '__proto__', 'length'];
const MAX_DEPTH = 3;

export const upTo = (random: Random, most: number): number => Math.floor(random() * (most + 1));

export const several = <Item>(count: number, make: (index: number) => Item): Item[] =>
  Array.from({ length: count }, (_, index) => make(index));

/** Dates are drawn more often: applications do write the largest long for "never". */
export const comparable = (random: Random): Written =>
  random() < 0.2 ? date(oneOf(random, [2n ** 63n - 1n, 9n * 10n ** 18n + 1n])) : oneOf(random, COMPARABLE);

export function anyValue(random: Random, depth = 0): Written {
  const kind = random();
  if (depth > MAX_DEPTH || kind < 0.7) return oneOf(random, ALL);
  if (kind < 0.85) return ordered(...anyFields(random, depth + 1));
  return several(upTo(random, 3), () => anyValue(random, depth + 1));
}

function anyFields(random: Random, depth: number): [string, Written][] {
  return several(upTo(random, 3), () => [oneOf(random, FIELD_NAMES), anyValue(random, depth)]);
}

/** Few ids, so that updates and deletes find their documents. */
export const anyId = (random: Random): Written => (random() < 0.6 ? upTo(random, 15) : oneOf(random, COMPARABLE));

/** Has the fields that indexes, validators and time series name, and odd ones beside them. */
export function anyDocument(random: Random): Value {
  const at = random() < 0.9 ? 1_790_000_000_000n + BigInt(upTo(random, 200) * 60_000) : oneOf(random, [-1n, 2n ** 42n]);
  const isLarge = random() < 0.01;
  return ordered(
    ['_id', anyId(random)],
    ['at', date(at)],
    ['meta', { city: oneOf(random, ['Aden', 'aden', 'Taiz']) }],
    ['n', upTo(random, 300)],
    ['mail', `${oneOf(random, ['a', 'A', 'é'])}${upTo(random, 300)}@example.test`],
    ['place', [upTo(random, 9), upTo(random, 9)]],
    ...(isLarge ? [['large', binary(0, Buffer.alloc(300_000, 7))] as const] : []),
    ...withOneX(anyFields(random, 0)),
  );
}

/** Updates set `x`. Of two such fields an update changes the first and its oplog entry both, so the oplog cannot repeat that history. */
function withOneX(fields: readonly [string, Written][]): [string, Written][] {
  const first = fields.findIndex(([name]) => name === 'x');
  return fields.map(([name, value], index) => [name === 'x' && index > first ? 'y' : name, value]);
}
