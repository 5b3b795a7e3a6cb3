// Runs one pipeline on many collections with few commands. What the server will not answer that way is left to the caller, which asks each
// collection alone and so learns which one was refused or dropped.

import { MongoServerError, type AggregateOptions, type Collection, type Document } from 'mongodb';
import { mapSideBySide } from '../wire/distance.ts';

export interface Together extends AggregateOptions {
  /** How many collections one command asks. */
  readonly size: readonly [least: number, most: number];
}

/** Statistics take the server a millisecond or two for each collection, and no command is to appear in its slow log. */
export const STATS_TOGETHER = [10, 25] as const;
const AT_ONCE = 4;
const MAX_ROWS = 10_000;

/** The rows by namespace. */
export async function aggregateTogether(
  collections: readonly Collection[],
  pipeline: readonly Document[],
  { size: [least, most], ...options }: Together,
): Promise<ReadonlyMap<string, readonly Document[]>> {
  const batches = [...Map.groupBy(collections, ({ dbName }) => dbName).values()]
    .flatMap((own) => [...Map.groupBy(own, (_, index) => Math.floor(index / most)).values()])
    .filter(({ length }) => length >= least);
  if (batches.length === 0) return new Map();
  const stagesOf = (name: string): Document[] => [...pipeline, { $addFields: { of: { $literal: name } } }];
  const found = await mapSideBySide(collections[0]!.db.client, batches, AT_ONCE, async (batch) => {
    const [first = '', ...others] = batch.map(({ collectionName }) => collectionName);
    const stages = [...stagesOf(first), ...others.map((coll) => ({ $unionWith: { coll, pipeline: stagesOf(coll) } }))];
    try {
      const rows = await batch[0]!.aggregate(stages, { batchSize: MAX_ROWS, ...options }).toArray();
      const byName = Map.groupBy(rows, ({ of }) => of);
      return batch.map(({ namespace, collectionName }) => [namespace, byName.get(collectionName) ?? []] as const);
    } catch (error) {
      if (error instanceof MongoServerError) return [];
      throw error;
    }
  });
  return new Map(found.flat());
}
