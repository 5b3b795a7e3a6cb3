// Keeps track of the collections while an oplog is replayed, with their options and indexes. Indexes are built afterwards: a TTL index
// would delete documents, and a unique one would refuse what later entries put right.

import { Int32, type Document } from 'mongodb';
import type { Wording } from '../../../../shared/text.ts';
import { isMadeWithCollection, type Metadata } from '../collections/metadata.ts';
import { seriesName } from '../collections/names.ts';

export interface ModelledCollection extends Metadata {
  readonly database: string;
  /** A time series has its own name here, not that of its buckets. */
  readonly name: string;
  readonly type: 'collection' | 'view' | 'timeseries';
  /** Why it is not on the server: it could not be loaded, or a write to it was refused. Absent if it is there. */
  readonly leftOut?: string | Wording;
}

/** Makes the collection that `create` of the oplog describes. */
export function created(database: string, { create, idIndex, ...options }: Document): ModelledCollection {
  const series = seriesName(String(create));
  const { temp: _temporary, autoIndexId: _obsolete, ...kept } = options;
  if (series === null) {
    const clustered = kept['clusteredIndex'] as Document | undefined;
    const indexes = clustered ? [{ ...clustered, clustered: true }] : idIndex ? [idIndex as Document] : [];
    return { database, name: String(create), type: 'collection', options: kept, indexes };
  }
  const { timeseries, expireAfterSeconds, collation, storageEngine } = kept;
  const own = {
    timeseries,
    ...(expireAfterSeconds !== undefined && { expireAfterSeconds }),
    ...(collation && { collation }),
    ...(storageEngine && { storageEngine }),
  };
  return { database, name: series, type: 'timeseries', options: own, indexes: [] };
}

/** Adds the index of `createIndexes` or `commitIndexBuild`, and replaces one of the same name. */
export function withIndex(collection: ModelledCollection, spec: Document): ModelledCollection {
  const own = collection.type === 'timeseries' ? ofSeries(spec, collection.options) : spec;
  const others = collection.indexes.filter(({ name }) => name !== own['name']);
  return { ...collection, indexes: [...others, own] };
}

export function withoutIndex(collection: ModelledCollection, name: string): ModelledCollection {
  const isKept = (index: Document): boolean => (name === '*' ? isMadeWithCollection(index) : index['name'] !== name);
  return { ...collection, indexes: collection.indexes.filter(isKept) };
}

/** `change`: the field `index` of `collMod`. */
export function withChangedIndex(collection: ModelledCollection, change: Document): ModelledCollection {
  const { name, keyPattern: _named, hidden, expireAfterSeconds, ...rest } = change;
  // The oplog has a long here, but an index that is built has an int.
  const expiry = expireAfterSeconds === undefined ? {} : { expireAfterSeconds: new Int32(Number(expireAfterSeconds)) };
  const indexes = collection.indexes.map((index) => {
    if (index['name'] !== name) return index;
    const { hidden: _before, ...others } = index;
    const isHidden = hidden === undefined ? index['hidden'] === true : hidden === true;
    return { ...others, ...rest, ...expiry, ...(isHidden && { hidden: true }) };
  });
  return { ...collection, indexes };
}

/** The server builds it on the buckets, but whoever makes it names the fields of the measurements. */
function ofSeries(spec: Document, { timeseries }: Document): Document {
  const { originalSpec, ...own } = spec;
  if (originalSpec) return originalSpec as Document;
  const meta = String((timeseries as Document)['metaField'] ?? '');
  const key: Document = {};
  for (const [field, direction] of Object.entries(own['key'] as Document)) {
    const [, end, measured] = /^control\.(min|max)\.(.*)$/.exec(field) ?? [];
    if (field === 'meta' || field.startsWith('meta.')) key[meta + field.slice('meta'.length)] = direction;
    else if (measured !== undefined && !Object.hasOwn(key, measured)) key[measured] = direction;
    else if (end === undefined) key[field] = direction;
  }
  return { ...own, key };
}
