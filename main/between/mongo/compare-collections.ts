// Compares the collections of two deployments: which exist, their options and indexes, and their documents. A view is its definition.

import type { Document } from 'mongodb';
import type { ComparisonRequest } from '../../../shared/contract/compare.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import type { Wording } from '../../../shared/text.ts';
import { AppError } from '../../../shared/errors.ts';
import { mapConcurrently } from '../../kit/at-once.ts';
import { monotonicClock } from '../../kit/system-clock.ts';
import { appError, errorPart, errorWordingWithHint } from '../../kit/app-error.ts';
import { evidenceOf } from '../../kit/evidence.ts';
import { isOutageError } from '../../servers/connect/server-error.ts';
import type { ListedCollection } from '../../servers/mongo/collections/list-collections.ts';
import {
  comparableIndexes,
  diffCollectionMetadata,
  isIdOrClusteredIndex,
  withoutIcuVersion,
} from '../../servers/mongo/collections/metadata.ts';
import { namespaceOf, parseNamespace } from '../../servers/mongo/collections/names.ts';
import { documentEntries, encodeDocument } from '../../servers/mongo/values/documents.ts';
import { parseDocument, withTimeOfNow } from '../../servers/mongo/values/parse.ts';
import { formatMongoshIndented } from '../../servers/mongo/values/print.ts';
import { differenceKindOf, type CompareOptions, type DifferenceDetails } from '../findings.ts';
import { onMongoOf, type Side } from '../side.ts';
import { Suspects } from '../suspects.ts';
import { compareDocuments, compareMeasurements } from './compare-documents.ts';
import { differentFields } from './same-document.ts';
import { chooseCollections, collectionPatterns, isCollectionChosen, patternsInDatabase } from './choose-collections.ts';

const COLLECTIONS_AT_ONCE = 4;
const COUNT_MS = 3000;
const UNITS = { collection: 'collections', options: 'options', index: 'indexes' } as const;

type Pair = readonly [here: ListedCollection | null, other: ListedCollection | null];

/** Undefined for a filter that selects everything. */
export function parseFilter(typed: string | undefined, nowMs: number): Document | undefined {
  const filter = parseDocument(withTimeOfNow(typed?.trim() || '{}', nowMs), 'filter');
  return documentEntries(filter).length === 0 ? undefined : filter;
}

export async function compareCollections(
  here: Side,
  other: Side,
  options: CompareOptions & Pick<ComparisonRequest, 'collections' | 'filter' | 'otherNamespace'>,
): Promise<void> {
  const { findings, signal, otherNamespace } = options;
  const filter = parseFilter(options.filter, Date.now());
  const patterns = collectionPatterns(options.collections);
  const list = () => listPairs([here, other], patterns, otherNamespace, signal);
  let { pairs, unread } = await list();
  if ([...pairs.values()].some((pair) => definitionDifferences(pair).length > 0)) {
    await monotonicClock.sleep(options.settleMs, signal);
    ({ pairs, unread } = await list());
  }
  for (const [where, reason] of unread) findings.unread(where, reason);
  /** The collections in which the filter has selected nothing on either side. */
  const idle = new Set<string>();
  findings.collections = pairs.size;
  const suspects = new Suspects(options);
  const compareOne = async ([where, [own, others]]: [string, Pair], stopped: AbortSignal): Promise<void> => {
    const part = findings.part('mongo', where);
    for (const found of definitionDifferences([own, others]))
      findings.add(part, differenceKindOf(found.here, found.other), () => found, UNITS[found.what]);
    if (!own || !others) part.heldDocuments = await countHeld(own ? here : other, (own ?? others)!, filter, stopped);
    if (!own || own.type !== others?.type || own.type === 'view') return;
    const pair = [
      { side: here, collection: own },
      { side: other, collection: others },
    ] as const;
    const compare = own.type === 'timeseries' ? compareMeasurements : compareDocuments;
    try {
      const documents = await compare({ ...options, signal: stopped, pair, filter, part, suspects });
      if (filter && documents === 0) idle.add(where);
    } catch (error) {
      if (!(error instanceof AppError) || stopped.aborted || isOutageError(error) || error.code === 'internal')
        throw error;
      findings.unread(where, errorWordingWithHint(error));
    }
  };
  await mapConcurrently([...pairs], COLLECTIONS_AT_ONCE, compareOne, signal);
  await suspects.settleAll();
  // A mistyped filter would otherwise be equal on both sides.
  for (const pattern of options.allowsIdlePatterns ? [] : patterns) {
    const chosen = [...pairs].filter(
      ([where, [own]]) => own?.type !== 'view' && isCollectionChosen(pattern, parseNamespace(where)),
    );
    if (chosen.length > 0 && chosen.every(([where]) => idle.has(where)))
      findings.unread(pattern, errorPart('between.filter-matches-nothing'));
  }
}

/** The count only describes a difference that is already proven, so a refusal or a timeout leaves it unknown. */
async function countHeld(
  { mongo }: Side,
  { database, name, type }: ListedCollection,
  filter: Document | undefined,
  signal: AbortSignal,
): Promise<number | null> {
  if (type === 'view') return null;
  const [collection, options] = [mongo!.client().db(database).collection(name), { maxTimeMS: COUNT_MS, signal }];
  return (filter ? collection.countDocuments(filter, options) : collection.estimatedDocumentCount(options)).then(
    Number,
    discardAs('unknown', null),
  );
}

/** A database that either side cannot list is left out on both, so its collections are neither missing nor extra. */
async function listPairs(
  sides: readonly [Side, Side],
  patterns: readonly string[],
  otherNamespace: string | undefined,
  signal: AbortSignal,
) {
  const chosen = await Promise.all([
    chooseCollections(sides[0], patterns, signal),
    chooseCollections(sides[1], patternsInDatabase(patterns, otherNamespace), signal),
  ]);
  const unread = chosen.flatMap(({ unlisted }): [where: string, reason: Wording][] =>
    unlisted ? [['*.*', unlisted]] : [],
  );
  const databases = otherNamespace
    ? [parseNamespace(patterns[0]!).database]
    : [...new Set(chosen.flatMap((each) => [...each.databases, ...each.unseen]))];
  const pairs = new Map<string, Pair>();
  const unlisted = new Set<string>();
  await mapConcurrently(databases, COLLECTIONS_AT_ONCE, async (database) => {
    const [own, others] = await Promise.all([
      evidenceOf(chosen[0].collectionsOf(database)),
      evidenceOf(chosen[1].collectionsOf(otherNamespace ?? database)),
    ]);
    for (const each of [own, others]) if (each.state !== 'read') unread.push([`${database}.*`, each.why]);
    if (own.state !== 'read' || others.state !== 'read') return void unlisted.add(database);
    const isMixed =
      [...own.value, ...others.value].some(({ type }) => type === 'timeseries') &&
      (await hasSeriesIndex(sides[0])) !== (await hasSeriesIndex(sides[1]));
    const [a, b] = [own, others].map(
      ({ value }) => new Map(value.map((each) => [each.name, isMixed ? withoutSeriesIndex(each) : each])),
    );
    for (const name of new Set([...a!.keys(), ...b!.keys()]))
      pairs.set(namespaceOf({ database, name }), [a!.get(name) ?? null, b!.get(name) ?? null]);
  });
  // A mistyped name would otherwise be equal on both sides.
  const found = [...pairs.keys()].map(parseNamespace);
  const unmatched = patterns.filter(
    (pattern) =>
      pattern !== '*.*' &&
      !unlisted.has(parseNamespace(pattern).database) &&
      !found.some((each) => isCollectionChosen(pattern, each)),
  );
  if (unmatched.length > 0 && unread.length === 0)
    throw appError('not_found', 'between.no-collection-on-either', { pattern: unmatched.join(', ') });
  for (const pattern of unmatched) unread.push([pattern, errorPart('between.no-collection-on-either', { pattern })]);
  return { pairs, unread };
}

const WIRE_VERSION_6_3 = 20;

/** From MongoDB 6.3 a time series gets an index by itself. */
const hasSeriesIndex = (side: Side): Promise<boolean> =>
  onMongoOf(
    side,
    async () => (await side.mongo!.client().db('admin').command({ hello: 1 }))['maxWireVersion'] >= WIRE_VERSION_6_3,
  );

function withoutSeriesIndex(collection: ListedCollection): ListedCollection {
  const { metaField, timeField } = collection.options['timeseries'] ?? {};
  return { ...collection, indexes: collection.indexes.filter(({ name }) => name !== `${metaField}_1_${timeField}_1`) };
}

export function definitionDifferences([here, other]: Pair): readonly (DifferenceDetails & {
  what: keyof typeof UNITS;
})[] {
  const described = (what: keyof typeof UNITS, name: string | null, a?: Document, b?: Document) => ({
    what,
    name,
    fields: a && b ? differentFields(encodeDocument(a), encodeDocument(b)) : [],
    here: a ? formatMongoshIndented(a) : null,
    other: b ? formatMongoshIndented(b) : null,
  });
  if (!here || here.type !== other?.type) {
    const [a, b] = [here, other].map((each) => (each ? { type: each.type, options: each.options } : undefined));
    return [described('collection', null, a, b)];
  }
  const [a, b] = [here, other].map(({ options }) => ({ options: chosenOptions(options), indexes: [] }));
  const [own, others] = [here, other].map(
    ({ indexes }) => new Map(indexes.filter((spec) => !isIdOrClusteredIndex(spec)).map((spec) => [spec['name'], spec])),
  );
  return [
    ...(diffCollectionMetadata(a!, b!).length > 0 ? [described('options', null, a!.options, b!.options)] : []),
    ...[...new Set([...own!.keys(), ...others!.keys()])].flatMap((name) => {
      const specs = [own!.get(name), others!.get(name)].map((spec) => spec && chosenIndexOptions(spec));
      const isSame = specs[0] && specs[1] && comparableIndexes([specs[0]]) === comparableIndexes([specs[1]]);
      return isSame ? [] : [described('index', String(name), ...specs)];
    }),
  ];
}

/** Leaves out what a server adds by itself, and what only says how it stores the data. */
function chosenOptions(options: Document): Document {
  const { storageEngine: _engine, indexOptionDefaults: _defaults, ...chosen } = withoutIcuVersion(options);
  if (chosen['validationLevel'] === 'strict') delete chosen['validationLevel'];
  if (chosen['validationAction'] === 'error') delete chosen['validationAction'];
  if (chosen['changeStreamPreAndPostImages']?.enabled === false) delete chosen['changeStreamPreAndPostImages'];
  if (chosen['validator'] && documentEntries(chosen['validator']).length === 0) delete chosen['validator'];
  // Before 6.2 a server rounds the size up.
  if (chosen['size'] !== undefined) chosen['size'] = Math.ceil(Number(chosen['size']) / 256) * 256;
  if (chosen['timeseries']) {
    const { timeField, metaField, granularity, bucketMaxSpanSeconds } = chosen['timeseries'];
    const span = granularity ? { granularity } : { bucketMaxSpanSeconds };
    chosen['timeseries'] = { timeField, ...(metaField !== undefined && { metaField }), ...span };
  }
  return chosen;
}

/** The same for an index. Drivers send the direction 1 as an integer or a double, and both mean the same. */
function chosenIndexOptions(spec: Document): Document {
  const { v: _version, storageEngine: _engine, '2dsphereIndexVersion': _geo, key, ...chosen } = withoutIcuVersion(spec);
  const directions = documentEntries(key).map(
    ([name, value]) => [name, typeof value === 'string' ? value : Math.sign(Number(String(value))) || 1] as const,
  );
  return { key: new Map(directions), ...chosen };
}
