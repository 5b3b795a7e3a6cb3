// Runs one pipeline on many collections with few commands. What the server will not answer that way is left to the caller, which asks each
// collection alone and so learns which one was refused or dropped.

import { MongoServerError, type AggregateOptions, type Document, type MongoClient } from 'mongodb';
import { mapSideBySide } from '../wire/distance.ts';
import { parseNamespace } from './names.ts';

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
  client: MongoClient,
  namespaces: readonly string[],
  pipeline: readonly Document[],
  { size: [least, most], ...options }: Together,
): Promise<ReadonlyMap<string, readonly Document[]>> {
  const batches = [...Map.groupBy(namespaces.map(parseNamespace), ({ database }) => database).values()]
    .flatMap((own) => [...Map.groupBy(own, (_, index) => Math.floor(index / most)).values()])
    .filter(({ length }) => length >= least);
  const stagesOf = (name: string): Document[] => [...pipeline, { $addFields: { of: { $literal: name } } }];
  const found = await mapSideBySide(client, batches, AT_ONCE, async (batch) => {
    const [first = '', ...others] = batch.map(({ name }) => name);
    const stages = [...stagesOf(first), ...others.map((coll) => ({ $unionWith: { coll, pipeline: stagesOf(coll) } }))];
    try {
      const collection = client.db(batch[0]!.database).collection(first);
      const rows = await collection.aggregate(stages, { batchSize: MAX_ROWS, ...options }).toArray();
      const byName = Map.groupBy(rows, ({ of }) => of);
      return batch.map(({ database, name }) => [`${database}.${name}`, byName.get(name) ?? []] as const);
    } catch (error) {
      if (error instanceof MongoServerError) return [];
      throw error;
    }
  });
  return new Map(found.flat());
}
