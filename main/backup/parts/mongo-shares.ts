// Shares the documents of a copy among several processes, as ranges of _id. What they deliver counts as the work of an earlier run, so the
// run itself copies what they leave: small and capped collections, and ranges that were refused. It also saves the oplog meanwhile.

import { z } from 'zod';
import { compareClusterTimes } from '../../../shared/backups/moment.ts';
import { mapConcurrently } from '../../kit/at-once.ts';
import { isRefused } from '../../servers/mongo/errors.ts';
import { batchSizeOf } from '../../servers/mongo/raw/raw-batches.ts';
import {
  canSplitCollection,
  stableCollectionKey,
  readStatsForDump,
  type CollectionResumeState,
} from '../mongo/copy/dump-collection.ts';
import type { DelegateCollectionDump } from '../mongo/copy/dump-mongo.ts';
import { idRangeCoverage, splitIntoIdRanges } from '../mongo/copy/id-ranges.ts';
import { readIdRange, type SegmentReadOptions } from '../mongo/copy/read-segments.ts';
import { CollectionDroppedError, MongoSnapshotReader, type DumpSource } from '../mongo/copy/snapshots.ts';
import { afterTransientError, isPerItemMongoError } from '../../servers/mongo/transient-errors.ts';
import { BACKUP_JOURNAL_SCHEMAS } from '../unfinished/journal.ts';
import { decodeListedCollection, encodeListedCollection } from '../unfinished/kept-dump.ts';
import { limits } from '../../../shared/limits.ts';
import { retry } from '../../../shared/errors/retry.ts';

/** A smaller collection is not worth a process. */
const MIN_SHARED_BYTES = 1024 * 1024;
const STATS_AT_ONCE = 4;
const RANGES_AT_ONCE = 2;

export const MongoBackupPart = z.strictObject({
  start: z.string(),
  ranges: z.array(
    z.strictObject({
      found: z.base64(),
      from: z.base64().nullable(),
      to: z.base64().nullable(),
      documentBytes: z.number(),
    }),
  ),
});
export type MongoBackupPart = z.infer<typeof MongoBackupPart>;

/** `upTo`: no document shows a later write. */
const Receipt = z.strictObject({ segments: z.array(BACKUP_JOURNAL_SCHEMAS.segment), upTo: z.string() });
type Receipt = z.infer<typeof Receipt>;

export function distributeMongoDump(
  source: DumpSource,
  count: number,
  handOut: (shares: readonly MongoBackupPart[], signal: AbortSignal) => Promise<readonly unknown[]>,
): DelegateCollectionDump {
  return async (all, start, signal) => {
    const candidates = all.filter((found) => found.type !== 'view' && canSplitCollection(found));
    const stats = await mapConcurrently(
      candidates,
      STATS_AT_ONCE,
      (found) => readStatsForDump(found, { source, signal }),
      signal,
    );
    const shares = Array.from({ length: count }, () => ({ start, ranges: [] as MongoBackupPart['ranges'] }));
    const boundsOf = new Map<string, readonly string[]>();
    let turn = 0;
    for (const [index, found] of candidates.entries()) {
      const { size = 0, avgObjSize = 0 } = stats[index]!;
      if (Number(size) < MIN_SHARED_BYTES) continue;
      const bounds = await retry(
        () => splitIntoIdRanges(source.client(), found, count),
        afterTransientError(signal, source),
      );
      boundsOf.set(stableCollectionKey(found), bounds);
      for (const range of idRangeCoverage([], bounds).gaps)
        shares[turn++ % count]!.ranges.push({
          found: encodeListedCollection(found),
          ...range,
          documentBytes: Number(avgObjSize),
        });
    }
    const needed = shares.filter(({ ranges }) => ranges.length > 0);
    const receipts = needed.length === 0 ? [] : z.array(Receipt).parse(await handOut(needed, signal));
    const delivered = Map.groupBy(
      receipts.flatMap(({ segments }) => segments),
      ({ key }) => key,
    );
    const collections = new Map<string, CollectionResumeState>();
    for (const [key, bounds] of boundsOf)
      collections.set(key, {
        bounds,
        segments: (delivered.get(key) ?? []).map(({ key: _key, ...segment }) => segment),
      });
    return { collections, upTo: [start, ...receipts.map(({ upTo }) => upTo)].sort(compareClusterTimes).at(-1)! };
  };
}

export async function dumpMongoPart(
  { start, ranges }: MongoBackupPart,
  options: Pick<SegmentReadOptions, 'source' | 'format' | 'pace' | 'signal'> & {
    readonly bytesPerSecond: number | null;
  },
): Promise<Receipt> {
  const { source, bytesPerSecond, signal } = options;
  const ignore = (): void => undefined; // the run learns of changed collections from the oplog
  const snapshots = new MongoSnapshotReader({ source, start, onChanged: ignore });
  const segments: Receipt['segments'] = [];
  async function copyRange(
    { from, to, ...range }: MongoBackupPart['ranges'][number],
    stopped: AbortSignal,
  ): Promise<void> {
    const found = decodeListedCollection(range.found);
    const batchSize = batchSizeOf(range.documentBytes, Math.min(bytesPerSecond ?? Infinity, limits.cursorBatchBytes));
    const reading = { ...options, snapshots, found, batchSize, signal: stopped, onReading: ignore, onBatch: ignore };
    try {
      await readIdRange(
        { from, to },
        reading,
        async (segment) => void segments.push({ key: stableCollectionKey(found), ...segment }),
      );
    } catch (error) {
      if (!(error instanceof CollectionDroppedError || isPerItemMongoError(error) || isRefused(error))) throw error;
    }
  }
  await mapConcurrently(ranges, RANGES_AT_ONCE, copyRange, signal);
  const isOfStart = segments.every((each) => each.readConcern === 'snapshot' && each.clusterTime === start);
  return { segments, upTo: isOfStart ? start : await snapshots.advance(signal) };
}
