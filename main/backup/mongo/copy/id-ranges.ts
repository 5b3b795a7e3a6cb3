// Divides a large collection into ranges of _id for several cursors, and finds what of them is still to be read.

import { MongoServerError, type MongoClient } from 'mongodb';
import { idToRangeBound, requireDocumentId } from '../../../servers/mongo/raw/id-order.ts';
import type { IdRange } from '../../../servers/mongo/raw/raw-batches.ts';
import { storageNamespaceOf, type ListedCollection } from '../../../servers/mongo/collections/list-collections.ts';
import type { CollectionSegment } from './read-segments.ts';

const SAMPLES_PER_RANGE = 16;
const MAX_RANGES = 256;

/** The bounds between about `wanted` ranges of equal size. Any bounds are right, so there are none if the server gives no sample. */
export async function splitIntoIdRanges(
  client: MongoClient,
  found: ListedCollection,
  wanted: number,
): Promise<string[]> {
  const count = Math.min(Math.floor(wanted), MAX_RANGES);
  if (count < 2) return [];
  const pipeline = [
    { $sample: { size: count * SAMPLES_PER_RANGE } },
    { $group: { _id: '$_id' } },
    { $sort: { _id: 1 } },
  ];
  // The name may belong to another collection by now, whose order must not count.
  const collation = found.options['collation'] ?? { locale: 'simple' };
  const { database, name, ...ofSeries } = storageNamespaceOf(found);
  const sampled = await client
    .db(database)
    .collection(name)
    .aggregate(pipeline, { raw: true, collation, ...ofSeries })
    .toArray()
    .catch((error: unknown) => {
      if (error instanceof MongoServerError) return [];
      throw error;
    });
  const step = Math.ceil(sampled.length / count);
  return sampled
    .filter((_, index) => index > 0 && index % step === 0)
    .flatMap((each) => idToRangeBound(requireDocumentId(Buffer.from(each as unknown as Uint8Array))) ?? []);
}

export interface IdRangeCoverage {
  /** In the order of _id. */
  readonly segments: readonly CollectionSegment[];
  readonly gaps: readonly IdRange[];
}

/** Follows the segments of each range from its beginning, for as long as one begins where the last one ended. */
export function idRangeCoverage(all: readonly CollectionSegment[], bounds: readonly string[]): IdRangeCoverage {
  const whole = all.findLast(({ from, to }) => from === null && to === null);
  if (whole) return { segments: [whole], gaps: [] };
  const byStart = new Map(all.map((segment) => [segment.from, segment]));
  const segments: CollectionSegment[] = [];
  const gaps: IdRange[] = [];
  for (const [index, start] of [null, ...bounds].entries()) {
    const to = bounds[index] ?? null;
    let from = start;
    do {
      const next = byStart.get(from);
      byStart.delete(from);
      if (next) segments.push(next);
      else gaps.push({ from, to });
      from = next ? next.to : to;
    } while (from !== to);
  }
  return { segments, gaps };
}
