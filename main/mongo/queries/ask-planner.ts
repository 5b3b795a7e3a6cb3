// What the query planner says about collations, filters and indexes. It plans and runs nothing, so these questions cost no scan.

import { MongoServerError, type Collection, type Document } from 'mongodb';
import { isUnauthorized } from '../errors.ts';
import { decodeDocument, fieldOf } from '../values/documents.ts';
import { coversOf, type LiveIndex } from './live-index.ts';
import { winningStages } from './plan-stages.ts';

const ASK = { readPreference: 'primaryPreferred', timeoutMS: 8_000, raw: true } as const;

export const SIMPLE_COLLATION = { locale: 'simple' } as const;

/** The `queryPlanner` section. Null: this user may not read the collection, or it is read through a pipeline, as a time series is. */
async function plannerOn({ db, collectionName }: Collection, query: Document): Promise<Document | null> {
  try {
    const explain = { find: collectionName, ...query };
    const { queryPlanner } = await db.command({ explain, verbosity: 'queryPlanner' }, ASK);
    return queryPlanner === undefined ? null : decodeDocument(Buffer.from(queryPlanner as Uint8Array));
  } catch (error) {
    if (isUnauthorized(error)) return null;
    throw error;
  }
}

export interface NormalisedQuery {
  readonly filter: Document;
  /** With all its fields. For a query that names none, it is that of the collection. */
  readonly collation: Document;
}

/** The server's own form of a filter and a collation. It throws where the server refuses one of them. Null: the planner cannot be asked. */
export async function normaliseQuery(
  collection: Collection,
  filter: Document,
  collation: Document | undefined,
): Promise<NormalisedQuery | null> {
  const planner = await plannerOn(collection, { filter, hint: { $natural: 1 }, ...(collation && { collation }) });
  return planner && { filter: planner['parsedQuery'] ?? filter, collation: planner['collation'] ?? SIMPLE_COLLATION };
}

/**
 * By name, the indexes that another one replaces, each with that other one. A longer index replaces none where one of its further fields
 * holds arrays: it has a key for each element, so a query would read more keys.
 */
export async function findRedundant(
  collection: Collection,
  indexes: readonly LiveIndex[],
): Promise<ReadonlyMap<string, string>> {
  const arrayPaths = new Map<LiveIndex, Document>();
  const redundant = new Map<string, string>();
  for (const index of indexes) {
    for (const cover of coversOf(index, indexes)) {
      if (!arrayPaths.has(cover)) arrayPaths.set(cover, await multiKeyPathsOf(collection, cover));
      const paths = cover.key.map(([field]) => fieldOf(arrayPaths.get(cover)!, field) as unknown[] | undefined);
      const isFlat = paths.every(
        (path, place) => path !== undefined && (place < index.key.length || path.length === 0),
      );
      if (isFlat && !redundant.has(index.name)) redundant.set(index.name, cover.name);
    }
  }
  return redundant;
}

/** For each field of the index, the paths at which it holds arrays. Empty where that is not known, as of an index that is still being built. */
async function multiKeyPathsOf(collection: Collection, { name }: LiveIndex): Promise<Document> {
  const queryPlanner = await plannerOn(collection, { hint: name }).catch((error: unknown) => {
    if (error instanceof MongoServerError) return null;
    throw error;
  });
  return winningStages({ queryPlanner }).find(({ indexName }) => indexName === name)?.['multiKeyPaths'] ?? {};
}
