// What lies in the MongoDB servers of the deployments.

import { Binary, Decimal128, Double, Long, MaxKey, MinKey, Timestamp } from 'mongodb';
import type { Step } from '../deployment.ts';

export const SHOP: readonly Step[] = [
  ['shop', { create: 'orders' }],
  [
    'shop',
    {
      createIndexes: 'orders',
      indexes: [
        { key: { customer: 1, at: -1 }, name: 'by customer' },
        { key: { _id: 'hashed' }, name: 'hashed' },
        { key: { at: 1 }, name: 'expiry', expireAfterSeconds: 2_000_000_000 },
      ],
    },
  ],
  [
    'shop',
    {
      insert: 'orders',
      documents: Array.from({ length: 200 }, (_, _id) => ({ _id, customer: _id % 7, at: new Date(_id * 86_400_000) })),
    },
  ],
];

export const ODD_VALUES: readonly Step[] = [
  [
    'odd',
    {
      insert: 'values',
      documents: [
        { _id: new MinKey(), least: true },
        { _id: new MaxKey(), most: true },
        {
          _id: 'numbers',
          nan: new Double(Number.NaN),
          minus: new Double(-0),
          long: Long.MAX_VALUE,
          least: Decimal128.fromString('1E-6176'),
        },
        { _id: 'names', '': 1, 'a.b': 2, $c: 3, é: 4, 'e\u0301': 5 },
        { _id: 'bytes', value: new Binary(new Uint8Array([0, 255]), 128), far: new Date(-8_000_000_000_000_000) },
      ],
    },
  ],
];

export const EMPTY_TIMESTAMP: readonly Step[] = [
  ['odd', { insert: 'stamps', documents: [{ _id: 1 }, { _id: 2 }] }],
  ['odd', { update: 'stamps', updates: [{ q: { _id: 1 }, u: { $set: { at: new Timestamp({ t: 0, i: 0 }) } } }] }],
];

/** Only one of the three may be seen through the view, and only such mail is taken. */
export const OPERATORS_BESIDE_REGEX: readonly Step[] = [
  ['people', { create: 'all', validator: { mail: { $regex: '@', $nin: ['nobody@x'] } } }],
  ['people', { insert: 'all', documents: ['a@x', 'b@x', 'c@x'].map((mail, _id) => ({ _id, mail })) }],
  [
    'people',
    { create: 'seen', viewOn: 'all', pipeline: [{ $match: { mail: { $regex: '@', $nin: ['a@x', 'b@x'] } } }] },
  ],
];

export const DEFINITIONS: readonly Step[] = [
  ['odd', { create: 'capped', capped: true, size: 65_536, max: 100 }],
  ['odd', { insert: 'capped', documents: [{ _id: 3 }, { _id: 1 }, { _id: 2 }] }],
  ['odd', { create: 'clustered', clusteredIndex: { key: { _id: 1 }, unique: true } }],
  ['odd', { create: 'with images', changeStreamPreAndPostImages: { enabled: true } }],
  ['odd', { create: 'french', collation: { locale: 'fr', backwards: true } }],
  ['odd', { insert: 'Orders/../%41+ñ', documents: [{ _id: 1 }] }],
  ['odd', { insert: 'طلبات', documents: [{ _id: 1 }] }],
  ['odd', { create: 'view of nothing', viewOn: 'missing', pipeline: [] }],
];

export const TIME_SERIES: readonly Step[] = [
  ['weather', { create: 'sanaa', timeseries: { timeField: 'at', metaField: 'place', granularity: 'minutes' } }],
  [
    'weather',
    {
      insert: 'sanaa',
      documents: Array.from({ length: 50 }, (_, _id) => ({
        _id,
        at: new Date(_id * 60_000),
        place: _id % 3,
        degrees: 20 + (_id % 9),
      })),
    },
  ],
];

/** Of 1 MB each: from 128 MiB a collection is read in several ranges of `_id`. */
export const LARGE: readonly Step[] = Array.from({ length: 14 }, (_, part): Step => [
  'large',
  {
    insert: 'files',
    documents: Array.from({ length: 10 }, (__, index) => ({
      _id: part === 13 && index === 9 ? new MaxKey() : part * 10 + index,
      bytes: new Binary(new Uint8Array(1_000_000).fill(part + index)),
    })),
  },
]);
