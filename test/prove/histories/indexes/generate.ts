// Collections with generated sets of indexes. The vocabulary is that of the manual's pages on `create` and `createIndexes`. Not every
// combination is valid: the server decides, and what it refuses is left out.

import { BSON, MongoBulkWriteError, MongoServerError, type Collection, type Db, type Document } from 'mongodb';
import { oneOf, seededRandom } from '../../proof.ts';

export type Key = readonly (readonly [field: string, kind: number | string])[];

export interface Index {
  readonly name: string;
  readonly key: Key;
  /** In extended JSON. */
  readonly options: Document;
}

export interface IndexSet {
  readonly seed: number;
  /** Of `create`. */
  readonly options: Document;
  /** This field holds arrays. */
  readonly arrayField: string | null;
  readonly indexes: readonly Index[];
}

type Random = () => number;

export const FIELDS = ['a', 'b', 'c', '7', 'sub.x'];

const COLLATIONS = [
  { locale: 'simple' },
  { locale: 'en' },
  { locale: 'en', strength: 3 },
  { locale: 'en', strength: 2 },
  { locale: 'en', strength: 1, caseLevel: true },
  { locale: 'en', caseFirst: 'upper' },
  { locale: 'en', numericOrdering: true },
  { locale: 'en', alternate: 'shifted', maxVariable: 'space' },
  { locale: 'fr_CA', backwards: true },
  { locale: 'ar', normalization: true },
];

const FILTERS = [
  { b: { $exists: true } },
  { c: { $gt: 2 }, a: { $type: 'string' } },
  { c: { $in: [3, 1] } },
  { $or: [{ c: 1 }, { a: 'A1' }] },
  { c: { $lt: { $numberLong: '9007199254740993' } } },
  { $and: [{ at: { $gte: { $date: '2020-01-01T00:00:00Z' } } }, { c: { $lte: { $numberDecimal: '4.50' } } }] },
];

const OPTIONS: readonly ((random: Random) => Document)[] = [
  () => ({ unique: true }),
  () => ({ prepareUnique: true }),
  () => ({ sparse: true }),
  () => ({ hidden: true }),
  () => ({ background: true }),
  () => ({ unique: false, sparse: false, hidden: false }),
  () => ({ storageEngine: { wiredTiger: { configString: 'prefix_compression=false' } } }),
  (random) => ({ expireAfterSeconds: oneOf(random, [0, 86_400]) }),
  (random) => ({ partialFilterExpression: oneOf(random, FILTERS) }),
  (random) => ({ collation: oneOf(random, COLLATIONS) }),
  (random) => ({ collation: oneOf(random, COLLATIONS) }),
];

/** For each other kind of index: a part of a key, and the options of that kind. */
const KINDS: readonly (readonly [part: Key[number], options: readonly Document[]])[] = [
  [['c', 'hashed'], [{}]],
  [
    ['words', 'text'],
    [
      {},
      { weights: { words: 5, a: 2 } },
      { default_language: 'none', language_override: 'tongue', textIndexVersion: 2 },
    ],
  ],
  [['$**', 'text'], [{}]],
  [
    ['place', '2dsphere'],
    [{}, { '2dsphereIndexVersion': 2 }],
  ],
  [
    ['place', '2d'],
    [{}, { bits: 20, min: -90, max: 90 }],
  ],
  [['sub.$**', 1], [{}]],
  [
    ['$**', 1],
    [
      {},
      { wildcardProjection: { _id: 1 } },
      { wildcardProjection: { sub: { x: true } } },
      { wildcardProjection: { a: 0, b: 0 } },
    ],
  ],
];

const COLLECTIONS: readonly ((random: Random) => Document)[] = [
  (random) => ({ collation: oneOf(random, COLLATIONS) }),
  (random) => ({ collation: oneOf(random, COLLATIONS) }),
  () => ({ capped: true, size: 1_048_576 }),
  () => ({ clusteredIndex: { key: { _id: 1 }, unique: true } }),
  () => ({ timeseries: { timeField: 'at', metaField: 'a' } }),
];

export function inventIndexSet(seed: number): IndexSet {
  const random = seededRandom(seed);
  const indexes: Index[] = [];
  for (let left = 3 + Math.floor(random() * 6); left > 0; left -= 1)
    indexes.push({ name: `i${indexes.length}`, ...inventIndex(random, indexes) });
  return {
    seed,
    options: random() < 0.4 ? oneOf(random, COLLECTIONS)(random) : {},
    arrayField: random() < 0.4 ? oneOf(random, FIELDS) : null,
    indexes,
  };
}

/** Most keys begin as an earlier one does, or nothing would ever look redundant. */
function inventIndex(random: Random, earlier: readonly Index[]): Omit<Index, 'name'> {
  const model = earlier.length > 0 && random() < 0.8 ? oneOf(random, earlier) : null;
  const turn = random() < 0.15 ? -1 : 1;
  const key = (model?.key ?? [])
    .slice(0, 1 + Math.floor(random() * 3))
    .map(([field, kind]): Key[number] => [field, typeof kind === 'number' ? kind * turn : kind]);
  const options: Document = model !== null && random() < 0.4 ? { ...model.options } : {};
  const add = (part: Key[number]): unknown => key.some(([field]) => field === part[0]) || key.push(part);
  if (random() < 0.2) {
    const [part, ofKind] = oneOf(random, KINDS);
    add(part);
    Object.assign(options, oneOf(random, ofKind));
  }
  while (key.length === 0 || random() < 0.5) add([oneOf(random, FIELDS), random() < 0.75 ? 1 : -1]);
  while (random() < 0.3) Object.assign(options, oneOf(random, OPTIONS)(random));
  return { key, options };
}

/** Strings that only some collations tell apart, numbers, null, and nothing. */
const VALUES = ['a1', 'A1', 'á1', 'a 1', 'a2', 'a10', 'B', 1, 2, 3, 4, null, undefined];
const DOCUMENTS = 60;

export function documentWith(values: Readonly<Record<string, unknown>>): Document {
  const { 'sub.x': x, ...others } = values;
  return { ...others, sub: { x }, words: 'some words', place: [10, 20], at: new Date('2100-01-01') };
}

export function valuesOf({ seed, arrayField }: IndexSet): readonly Readonly<Record<string, unknown>>[] {
  const random = seededRandom(-seed);
  const valueOf = (field: string): unknown =>
    field === arrayField ? [0, 1, 2, 3].map(() => oneOf(random, VALUES) ?? 0) : oneOf(random, VALUES);
  return Array.from({ length: DOCUMENTS }, () => Object.fromEntries(FIELDS.map((field) => [field, valueOf(field)])));
}

/** False where the server refuses it. */
export async function createIndex({ db, collectionName }: Collection, { name, key, options }: Index): Promise<boolean> {
  const index = { key: new Map(key), name, ...BSON.EJSON.deserialize(options, { relaxed: false }) };
  return db.command({ createIndexes: collectionName, indexes: [index] }).then(() => true, refused);
}

export function refused(error: unknown): false {
  if (error instanceof MongoServerError) return false;
  throw error;
}

/** The indexes come first, so that a unique one keeps its duplicates out. Returns those that the server took. */
export async function build(database: Db, name: string, set: IndexSet): Promise<readonly Index[]> {
  const collection = await database.createCollection(name, set.options);
  const built: Index[] = [];
  for (const index of set.indexes) if (await createIndex(collection, index)) built.push(index);
  await collection
    .insertMany(valuesOf(set).map(documentWith), { ordered: false, ignoreUndefined: true })
    .catch((error: unknown) => {
      if (!(error instanceof MongoBulkWriteError)) throw error;
    });
  return built;
}

export const keyText = (key: Key): string =>
  `{${key.map((part) => part.map((each) => JSON.stringify(each)).join(': ')).join(', ')}}`;

export function linesOf({ options, arrayField, indexes }: IndexSet): readonly string[] {
  return [
    `db.createCollection('c', ${JSON.stringify(options)})${arrayField === null ? '' : ` // ${arrayField} holds arrays`}`,
    ...indexes.map(
      ({ name, key, options: more }) => `db.c.createIndex(${keyText(key)}, ${JSON.stringify({ name, ...more })})`,
    ),
  ];
}

/** Takes away indexes, options and arrays for as long as the set still fails. */
export async function shrink(set: IndexSet, fails: (set: IndexSet) => Promise<boolean>): Promise<IndexSet> {
  const { options, arrayField, indexes } = set;
  const simpler = [
    ...indexes.map((_, place) => ({ ...set, indexes: indexes.toSpliced(place, 1) })),
    ...(Object.keys(options).length > 0 ? [{ ...set, options: {} }] : []),
    ...(arrayField === null ? [] : [{ ...set, arrayField: null }]),
    ...indexes.flatMap((index, place) =>
      Object.keys(index.options).map((option) => {
        const { [option]: _dropped, ...rest } = index.options;
        return { ...set, indexes: indexes.with(place, { ...index, options: rest }) };
      }),
    ),
  ];
  for (const candidate of simpler) if (await fails(candidate)) return shrink(candidate, fails);
  return set;
}
