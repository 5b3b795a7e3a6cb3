// The one model of the catalogue: collections and a change give the collections afterwards, with the options and indexes that the server
// then lists. Pure. A reader may keep fields of its own in a collection, which stay with it through renames.

import type { Document } from 'mongodb';
import { isOlderVersion } from '../../../../../shared/model/server-version.ts';
import { documentEntries } from '../../../../servers/mongo/values/documents.ts';
import { isIdOrClusteredIndex, type CollectionMetadata } from '../../../../servers/mongo/collections/metadata.ts';
import { namespaceOf, parseNamespace, type Namespace } from '../../../../servers/mongo/collections/names.ts';
import type { CatalogueChange } from '../../../../servers/mongo/oplog/decode.ts';

export interface CollectionDefinition extends Namespace, CollectionMetadata {
  readonly type: 'collection' | 'view' | 'timeseries';
  /** The oplog uses a collection that neither the backup nor the oplog defines, so only its name is known. */
  readonly isUnknown?: true;
}

/** What becomes of one collection. It is created if `before` is absent, and dropped if `after` is. */
export interface CatalogueEdit<Collection> {
  readonly before?: Collection;
  readonly after?: Collection | CollectionDefinition;
}

export function unknownCollection(namespace: string): CollectionDefinition {
  return { ...parseNamespace(namespace), type: 'collection', options: {}, indexes: [], isUnknown: true };
}

/**
 * `collections` are by namespace. A change that does not fit them has no effect, because a dump may hold the result already. The edit of a
 * collection that a rename replaces comes first.
 */
export function catalogueEdits<Collection extends CollectionDefinition>(
  collections: ReadonlyMap<string, Collection>,
  change: CatalogueChange,
): readonly CatalogueEdit<Collection>[] {
  const [before, place] = [collections.get(change.namespace), parseNamespace(change.namespace)];
  switch (change.kind) {
    case 'create': {
      const { type, options, indexes } = change;
      return before || place.name === 'system.views' ? [] : [{ after: { ...place, type, options, indexes } }];
    }
    case 'defineView': {
      const after = { ...place, type: 'view', options: change.options, indexes: [] } as const;
      return change.isOfSeries || (before && before.type !== 'view') ? [] : [{ ...(before && { before }), after }];
    }
    case 'drop':
      return before ? [{ before }] : [];
    case 'dropView':
      return before?.type === 'view' ? [{ before }] : [];
    case 'dropViews':
    case 'dropDatabase':
      return [...collections.values()]
        .filter(({ database, type }) => database === place.database && (change.kind !== 'dropViews' || type === 'view'))
        .map((each) => ({ before: each }));
    case 'rename': {
      const replaced = collections.get(change.to);
      const after = before ? { ...before, ...parseNamespace(change.to) } : unknownCollection(change.to);
      return [...(replaced ? [{ before: replaced }] : []), { ...(before && { before }), after }];
    }
    default:
      return before ? [{ before, after: { ...before, ...redefine(before, change) } }] : [];
  }
}

export function applyCatalogueEdits<Collection extends CollectionDefinition>(
  collections: Map<string, Collection | CollectionDefinition>,
  edits: readonly CatalogueEdit<Collection>[],
): void {
  for (const { before, after } of edits) {
    if (before && (!after || namespaceOf(after) !== namespaceOf(before))) collections.delete(namespaceOf(before));
    if (after) collections.set(namespaceOf(after), after);
  }
}

/** Before MongoDB 6.2 `collMod` rounds the size of a capped collection up to a multiple of 256, and logs the size that it was given. */
export function asAppliedByVersion(change: CatalogueChange, version: string): CatalogueChange {
  if (change.kind !== 'collMod' || !change.options['cappedSize'] || !isOlderVersion(version, '6.2')) return change;
  const cappedSize = 256 * Math.ceil(Number(change.options['cappedSize']) / 256);
  return { ...change, options: { ...change.options, cappedSize } };
}

/** The options and indexes of a collection after a change to it. */
export function redefine({ options, indexes }: CollectionMetadata, change: CatalogueChange): CollectionMetadata {
  switch (change.kind) {
    case 'createIndexes':
      // An index keeps the place of one of the same name.
      return {
        options,
        indexes: [...new Map([...indexes, ...change.specs].map((spec) => [spec['name'], spec])).values()],
      };
    case 'dropIndexes':
    case 'abortIndexBuild': {
      const isDropped = (spec: Document): boolean =>
        change.names.includes(spec['name']) || (change.names.includes('*') && !isIdOrClusteredIndex(spec));
      return { options, indexes: indexes.filter((spec) => !isDropped(spec)) };
    }
    case 'collMod': {
      const { name, ...ofIndex } = change.index ?? {};
      return {
        options: modifiedOptions(options, change.options),
        indexes: indexes.map((spec) => (spec['name'] === name ? modifiedIndex(spec, ofIndex) : spec)),
      };
    }
    default:
      return { options, indexes };
  }
}

/** `collMod` has its own names for some changes, and the server lists no option that is off. */
function modifiedIndex(spec: Document, { forceNonUnique, ...change }: Document): Document {
  const modified = { ...spec, ...change };
  if (forceNonUnique) delete modified['unique'];
  if (change['unique']) delete modified['prepareUnique'];
  for (const [name, value] of Object.entries(change)) if (value === false) delete modified[name];
  return modified;
}

const UNLIMITED_DOCUMENTS = 2 ** 31 - 1;
const BUCKET_SPAN_SECONDS: Readonly<Record<string, number>> = { seconds: 3600, minutes: 86_400, hours: 2_592_000 };

function modifiedOptions(options: Document, { cappedSize, cappedMax, timeseries, ...change }: Document): Document {
  const modified = { ...options };
  // The server lists none of its own flags about the buckets of a time series.
  for (const [name, value] of Object.entries(change)) if (!name.startsWith('timeseries')) modified[name] = value;
  if (cappedSize !== undefined) modified['size'] = cappedSize;
  if (cappedMax !== undefined) modified['max'] = Number(cappedMax) > 0 ? cappedMax : UNLIMITED_DOCUMENTS;
  if (modified['expireAfterSeconds'] === 'off') delete modified['expireAfterSeconds'];
  if (change['recordPreImages'] === false) delete modified['recordPreImages'];
  if (change['changeStreamPreAndPostImages']?.enabled === false) delete modified['changeStreamPreAndPostImages'];
  if (['validator', 'validationLevel', 'validationAction'].some((name) => name in change)) {
    modified['validationLevel'] ??= 'strict';
    modified['validationAction'] ??= 'error';
    if (change['validator'] && documentEntries(change['validator']).length === 0) delete modified['validator'];
  }
  if (timeseries) {
    const { timeField, metaField } = options['timeseries'] ?? {};
    const { bucketMaxSpanSeconds = BUCKET_SPAN_SECONDS[timeseries.granularity] } = timeseries;
    modified['timeseries'] = { timeField, ...(metaField && { metaField }), ...timeseries, bucketMaxSpanSeconds };
  }
  return modified;
}
