// The options of `create`, `createIndexes` and `collMod`, as the manual's pages of these commands list them. Nothing here knows which
// version takes which combination: the server refuses what it does not take. Left out: `encryptedFields`, which needs a key service.

import { oneOf } from '../../proof.ts';
import { double, type Options, ordered, regex, type Written } from './bson.ts';
import { anyValue, comparable, type Random, several, upTo } from './values.ts';

/** Each of the options with this chance. */
function some(random: Random, chance: number, ...options: readonly Options[]): Options {
  return Object.assign({}, ...options.filter(() => random() < chance));
}

/** Shells and drivers write a number as an int, a long or a double. */
const anyNumber = (random: Random, number: number): Written => oneOf(random, [number, BigInt(number), double(number)]);

const seconds = (random: Random): Written => anyNumber(random, oneOf(random, [0, 60, 86_400, 2 ** 31 - 1]));

const storageEngine = (configString: string): Options => ({ storageEngine: { wiredTiger: { configString } } });

function collation(random: Random): Options {
  if (random() < 0.3) return { locale: 'simple' };
  return {
    locale: oneOf(random, ['en', 'ar', 'fr_CA', 'de@collation=phonebook']),
    ...some(random, 0.5, { strength: 1 + upTo(random, 4) }),
    ...some(random, 0.15, { caseLevel: true }, { caseFirst: 'upper' }, { numericOrdering: true }, { backwards: true }),
    ...some(random, 0.15, { alternate: 'shifted' }, { maxVariable: 'space' }, { normalization: true }),
  };
}

function query(random: Random): Written {
  return oneOf<Written>(random, [
    { x: { $ne: comparable(random) } },
    { at: { $lte: comparable(random) } },
    { x: { $nin: [comparable(random), regex('^a', 'imsux')] } },
    { mail: { $regex: '@', $options: 'i', $nin: ['a@x'] } },
    ordered(['10', { $exists: false }], ['9', { $ne: comparable(random) }]),
    { $expr: { $ne: ['$x', { $literal: anyValue(random) }] } },
    { $jsonSchema: { required: ['n'], properties: { n: { bsonType: 'int', maximum: anyNumber(random, 250) } } } },
    {},
  ]);
}

const validation = (random: Random, chance: number): Options =>
  some(
    random,
    chance,
    { validator: query(random) },
    { validationLevel: oneOf(random, ['off', 'moderate', 'strict']) },
    { validationAction: oneOf(random, ['warn', 'error', 'errorAndLog']) },
  );

const preImages = (random: Random): Options => ({ changeStreamPreAndPostImages: { enabled: random() < 0.7 } });

const storage = (random: Random): Options =>
  some(random, 0.15, storageEngine('block_compressor=zlib'), {
    indexOptionDefaults: storageEngine('prefix_compression=false'),
  });

function bucketing(random: Random): Options {
  const span = oneOf(random, [100, 7200, 100_000]);
  return oneOf<Options>(random, [
    ...['seconds', 'minutes', 'hours'].map((granularity) => ({ granularity })),
    { bucketMaxSpanSeconds: span, bucketRoundingSeconds: span },
  ]);
}

export function seriesOptions(random: Random): Options {
  return { timeField: 'at', ...some(random, 0.6, { metaField: 'meta' }, bucketing(random)) };
}

export function collectionOptions(random: Random): Options {
  const expiry = some(random, 0.5, { expireAfterSeconds: seconds(random) });
  const common = { ...some(random, 0.4, { collation: collation(random) }), ...storage(random) };
  const checked = { ...common, ...validation(random, 0.25), ...some(random, 0.15, preImages(random)) };
  const size = anyNumber(random, oneOf(random, [1000, 4096, 1_000_000]));
  const clusteredIndex = { key: { _id: 1 }, unique: true, ...some(random, 0.5, { name: 'by id' }) };
  // MongoDB 8.3 crashes when a time series is created with the collation `simple`, which is the default anyway.
  const { collation: given, ...ofSeries } = common;
  const isSimple = (given as Options | undefined)?.['locale'] === 'simple';
  return oneOf<Options>(random, [
    checked,
    checked,
    { ...checked, capped: true, size, ...some(random, 0.5, { max: anyNumber(random, 2 + upTo(random, 6)) }) },
    { ...checked, ...expiry, clusteredIndex },
    { ...(isSimple ? ofSeries : common), ...expiry, timeseries: seriesOptions(random) },
  ]);
}

function pipeline(random: Random, other: string): Written[] {
  const stage = (): Written =>
    oneOf<Written>(random, [
      { $match: query(random) },
      { $addFields: { x: { $literal: anyValue(random) } } },
      { $sort: ordered(['10', 1], ['9', -1]) },
      { $limit: anyNumber(random, 5) },
      { $lookup: { from: other, localField: 'n', foreignField: 'n', as: 'joined' } },
    ]);
  return several(upTo(random, 3), stage);
}

export function viewOptions(random: Random, viewOn: string): Options {
  return { viewOn, pipeline: pipeline(random, viewOn), ...some(random, 0.25, { collation: collation(random) }) };
}

function indexKind(random: Random): Options {
  const direction = (): Written => oneOf<Written>(random, [1, -1, 1n, double(1), -2.5]);
  const plain = { key: { [oneOf(random, ['n', 'mail', 'meta.city', 'x'])]: direction() } };
  return oneOf<Options>(random, [
    plain,
    plain,
    { ...plain, unique: oneOf<Written>(random, [true, true, 1, false]) },
    { key: { meta: 1, at: direction() } },
    { key: ordered(['10', direction()], ['9', direction()]) },
    { key: { at: 1 }, expireAfterSeconds: seconds(random) },
    { key: { n: 'hashed', ...some(random, 0.3, { mail: 1 }) } },
    {
      key: { '$**': 1 },
      ...some(random, 0.5, {
        wildcardProjection: oneOf<Written>(random, [{ 'meta.city': 1 }, ordered(['10', 0], ['9', false])]),
      }),
    },
    { key: { ...some(random, 0.5, { n: 1 }), 'meta.$**': 1 } },
    { key: { place: '2d' }, ...some(random, 0.5, { bits: anyNumber(random, 20) }, { min: -10, max: 10.5 }) },
    { key: { place: '2dsphere' }, ...some(random, 0.4, { '2dsphereIndexVersion': 1 + upTo(random, 2) }) },
    {
      key: { ...some(random, 0.3, { n: 1 }), [oneOf(random, ['mail', '$**'])]: 'text' },
      ...some(
        random,
        0.3,
        { weights: { mail: 3, 10: 2 } },
        { default_language: 'none' },
        { language_override: 'tongue' },
      ),
      ...some(random, 0.3, { textIndexVersion: 1 + upTo(random, 2) }, { collation: { locale: 'simple' } }),
    },
  ]);
}

export function indexSpec(random: Random): Options {
  const partialFilterExpression = oneOf<Written>(random, [
    { n: { $gt: comparable(random) } },
    { 'meta.city': { $in: ['Aden', comparable(random)] } },
    { $or: [{ mail: { $type: 'string' } }, { n: { $exists: true } }] },
  ]);
  return {
    name: oneOf(random, ['a', 'b', 'c', '10', 'by name', 'فهرس', 'meta_1_at_1', '__proto__', 'i'.repeat(300)]),
    ...some(random, 0.25, { collation: collation(random) }, { partialFilterExpression }),
    ...some(random, 0.1, { sparse: random() < 0.8 }, { hidden: random() < 0.8 }, { background: true }, { v: 1 }),
    ...some(random, 0.07, storageEngine('prefix_compression=false')),
    ...indexKind(random),
  };
}

/** Options of `collMod` for one index. To make it unique takes two commands. */
export function indexChanges(random: Random): readonly Options[] {
  return oneOf<readonly Options[]>(random, [
    [{ hidden: random() < 0.7 }],
    [{ expireAfterSeconds: seconds(random), ...some(random, 0.3, { hidden: true }) }],
    [{ prepareUnique: random() < 0.7 }],
    [{ prepareUnique: true }, { unique: true }],
    [{ prepareUnique: true }, { unique: true }],
    [{ forceNonUnique: true }],
  ]);
}

/** Options of `collMod` that fit a collection with these options. */
export function collectionChange(random: Random, has: (option: string) => boolean): Options {
  const expiry = { expireAfterSeconds: random() < 0.3 ? 'off' : seconds(random) };
  const capped = [{ cappedSize: oneOf(random, [500, 5000, 2_000_000]) }, { cappedMax: upTo(random, 6) }];
  if (has('timeseries'))
    return oneOf<Options>(random, [
      expiry,
      { timeseries: bucketing(random) },
      { timeseries: { granularity: 'hours' } },
      { timeseriesBucketsMayHaveMixedSchemaData: true },
    ]);
  if (has('capped') && random() < 0.7) return oneOf<Options>(random, capped);
  if (has('clusteredIndex') && random() < 0.5) return expiry;
  return random() < 0.2 ? preImages(random) : validation(random, 0.6);
}
