// Compares the collections of two deployments: which exist, their options and indexes, and their documents. A view is its definition.

import type { Document } from 'mongodb';
import type { ComparisonRequest } from '../../../../shared/contract/compare.ts';
import { AppError } from '../../../../shared/errors.ts';
import { retry } from '../../../../shared/errors/retry.ts';
import { appError, errorWording } from '../../../kit/app-error.ts';
import { mapConcurrently } from '../../../kit/at-once.ts';
import { monotonicClock } from '../../../kit/system-clock.ts';
import { isOutageError } from '../../../servers/connect/server-error.ts';
import type { ListedCollection } from '../../../servers/mongo/collections/list-collections.ts';
import {
  comparableIndexes,
  diffCollectionMetadata,
  isIdOrClusteredIndex,
  withoutIcuVersion,
} from '../../../servers/mongo/collections/metadata.ts';
import { namespaceOf } from '../../../servers/mongo/collections/names.ts';
import { afterTransientError } from '../../../servers/mongo/transient-errors.ts';
import { documentEntries, encodeDocument } from '../../../servers/mongo/values/documents.ts';
import { parseDocument, withTimeOfNow } from '../../../servers/mongo/values/parse.ts';
import { formatMongoshIndented } from '../../../servers/mongo/values/print.ts';
import { differenceKindOf, type CompareOptions, type DifferenceDetails } from '../findings.ts';
import { onMongoOf, type Side } from '../side.ts';
import { Suspects } from '../suspects.ts';
import { compareDocuments, compareMeasurements } from './compare-documents.ts';
import { collectionPatterns, isCollectionChosen, listChosenCollections, patternsInDatabase } from './read-documents.ts';
import { differentFields } from './same-document.ts';

const COLLECTIONS_AT_ONCE = 4;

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
  const otherPatterns = patternsInDatabase(patterns, otherNamespace);
  const list = (side: Side, chosen: readonly string[]) =>
    onMongoOf(side, () =>
      retry(() => listChosenCollections(side.mongo!.client(), chosen), afterTransientError(signal)),
    );
  const listPairs = async (): Promise<ReadonlyMap<string, Pair>> => {
    const lists = await Promise.all([list(here, patterns), list(other, otherPatterns)]);
    const isMixed =
      lists.flat().some(({ type }) => type === 'timeseries') &&
      (await hasSeriesIndex(here)) !== (await hasSeriesIndex(other));
    const [own = [], others = []] = isMixed ? lists.map((each) => each.map(withoutSeriesIndex)) : lists;
    // A name that is mistyped would otherwise be equal on both sides.
    const unknown = patterns.find(
      (pattern, index) =>
        pattern !== '*.*' &&
        !own.some((each) => isCollectionChosen(pattern, each)) &&
        !others.some((each) => isCollectionChosen(otherPatterns[index]!, each)),
    );
    if (unknown) throw appError('not_found', 'between.no-collection-on-either', { pattern: unknown });
    const pairs = new Map<string, Pair>(own.map((each) => [namespaceOf(each), [each, null]]));
    for (const each of others) {
      const where = otherNamespace ? `${patterns[0]!.split('.')[0]}.${each.name}` : namespaceOf(each);
      pairs.set(where, [pairs.get(where)?.[0] ?? null, each]);
    }
    return pairs;
  };
  let pairs = await listPairs();
  if ([...pairs.values()].some((pair) => definitionDifferences(pair).length > 0)) {
    await monotonicClock.sleep(options.settleMs, signal);
    pairs = await listPairs();
  }
  findings.collections = pairs.size;
  const suspects = new Suspects(options);
  const compareOne = async ([where, [own, others]]: [string, Pair], stopped: AbortSignal): Promise<void> => {
    const part = findings.part('mongo', where);
    for (const found of definitionDifferences([own, others]))
      findings.add(part, differenceKindOf(found.here, found.other), () => found);
    if (!own || own.type !== others?.type || own.type === 'view') return;
    const pair = [
      { side: here, collection: own },
      { side: other, collection: others },
    ] as const;
    const compare = own.type === 'timeseries' ? compareMeasurements : compareDocuments;
    await compare({ ...options, signal: stopped, pair, filter, part, suspects }).catch((error: unknown) => {
      if (!(error instanceof AppError) || stopped.aborted || isOutageError(error) || error.code === 'internal')
        throw error;
      findings.unread(where, errorWording(error));
    });
  };
  await mapConcurrently([...pairs], COLLECTIONS_AT_ONCE, compareOne, signal);
  await suspects.settleAll();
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

function definitionDifferences([here, other]: Pair): readonly DifferenceDetails[] {
  const described = (what: DifferenceDetails['what'], name: string | null, a?: Document, b?: Document) => ({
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
