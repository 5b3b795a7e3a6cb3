// Reads documents into segments. A segment is a finished file with a range of _id as it was at one time. A collection that is read quickly is
// one segment, in storage order. Any other is read in the order of _id, so that it can continue behind the last segment: at a newer time, on
// another member, or in another run.

import { Binary, MaxKey, MongoError, MongoServerError } from 'mongodb';
import type { BackupWriteContext } from '../../set/file-writer.ts';
import type { ManifestFileEntry } from '../../set/manifest.ts';
import type { RateLimiter } from '../../workers/pace.ts';
import { eachBsonDocument } from '../../../servers/mongo/raw/bson.ts';
import { idToRangeBound, requireDocumentId, isMaxKey } from '../../../servers/mongo/raw/id-order.ts';
import {
  type IdRange,
  type RawBsonBatch,
  readRawBatches,
  type ReadRawBatchesOptions,
} from '../../../servers/mongo/raw/raw-batches.ts';
import { storageNamespaceOf, type ListedCollection } from '../../../servers/mongo/collections/list-collections.ts';
import { namespaceOf } from '../../../servers/mongo/collections/names.ts';
import { newCollectionSegmentPath } from '../collections/file-names.ts';
import type { DumpSource, SnapshotReadConcern, MongoSnapshotReader } from './snapshots.ts';
import { BsonFileWriter, EMPTY_COLLECTION_TOTALS } from './write-documents.ts';
import { toBsonTimestamp } from '../../../servers/mongo/oplog/find-entry.ts';

export interface CollectionSegment extends IdRange, SnapshotReadConcern {
  /** Null if the range is empty. */
  readonly file: ManifestFileEntry | null;
  readonly documents: number;
  readonly sizeBytes: number;
  readonly contentHash: string;
}

export interface SegmentReadOptions {
  readonly source: DumpSource;
  readonly snapshots: MongoSnapshotReader;
  readonly format: BackupWriteContext;
  readonly found: ListedCollection;
  readonly batchSize: number;
  readonly pace: RateLimiter;
  readonly signal: AbortSignal;
  /** Called whenever a cursor is opened. */
  readonly onReading: (reading: SnapshotReadConcern) => void;
  readonly onBatch: (batch: { readonly documents: number; readonly bytes: number }) => void;
}

export interface ReadWholeCollectionOptions extends SegmentReadOptions {
  readonly path: string;
  /** About how large it is. */
  readonly sizeBytes: number;
  /** It can be read by ranges instead, if this takes too long or breaks off. */
  readonly mayGiveUp: boolean;
  readonly onBegin: () => void;
}

export const FULL_ID_RANGE: IdRange = { from: null, to: null };

/** A segment is finished after this time, so a backup that is cut loses about this much. */
export const DUMP_SEGMENT_DURATION_MS = 10_000;
/** A reading in storage order is given up if it would take longer than this at the speed so far. */
const MAX_WHOLE_MS = 30_000;
/** The speed is judged from then on. */
const TRIAL_MS = 3000;
const CAPPED_POSITION_LOST = 136;
const MAX_OVERRUNS = 10;

/** By UUID where there is one: another collection may have the name by now. */
export function namespaceToRead(
  found: ListedCollection,
): Pick<ReadRawBatchesOptions, 'database' | 'collection' | 'orByName' | 'rawData'> {
  const { storedUuid } = found;
  const { name: orByName, ...place } = storageNamespaceOf(found);
  if (storedUuid === null) return { ...place, collection: orByName };
  return { ...place, collection: new Binary(Buffer.from(storedUuid, 'hex'), Binary.SUBTYPE_UUID), orByName };
}

function batchesOf(
  { source, found, batchSize, signal }: SegmentReadOptions,
  { readConcern: level, clusterTime }: SnapshotReadConcern,
  what: Pick<ReadRawBatchesOptions, 'range' | 'filter'>,
): AsyncGenerator<RawBsonBatch> {
  const at = clusterTime === null ? null : toBsonTimestamp(clusterTime);
  return readRawBatches({ client: source.client(), ...namespaceToRead(found), level, at, batchSize, signal, ...what });
}

/** Null if it was given up. */
export function readWholeCollection(options: ReadWholeCollectionOptions): Promise<CollectionSegment | null> {
  const { snapshots, format, found, path, sizeBytes, mayGiveUp, pace, signal } = options;
  let overruns = 0;
  const read = async (reading: SnapshotReadConcern): Promise<CollectionSegment | null> => {
    options.onBegin();
    options.onReading(reading);
    const begunMs = performance.now();
    let file: BsonFileWriter | undefined;
    let bytes = 0;
    const isTooSlow = (tookMs: number): boolean =>
      tookMs > TRIAL_MS && tookMs * Math.max(1, sizeBytes / bytes) > MAX_WHOLE_MS;
    try {
      for await (const { array, free, isLast } of batchesOf(options, reading, { filter: found.filter })) {
        if (mayGiveUp && file && !isLast && isTooSlow(performance.now() - begunMs)) break;
        file ??= await BsonFileWriter.create({ ...format, fileBytes: mayGiveUp ? 0 : sizeBytes }, path);
        // The writers of a capped collection have overtaken a limited reader twice, and would do so for ever.
        if (overruns < 2) await pace.take(array.length, signal);
        bytes += array.length;
        options.onBatch(await file.write(array));
        free();
        if (isLast) return { ...FULL_ID_RANGE, ...reading, ...(await file.finish()) };
      }
      await file?.abandon();
      return null;
    } catch (error) {
      await file?.abandon();
      if (mayGiveUp && file && error instanceof MongoError) return null;
      const isOverrun = error instanceof MongoServerError && error.code === CAPPED_POSITION_LOST;
      if (!isOverrun || (overruns += 1) === MAX_OVERRUNS) throw error;
      return read(reading);
    }
  };
  const isAllOrNothing = found.options['capped'] !== undefined;
  return snapshots.read({ namespace: namespaceOf(found), isAllOrNothing, signal, read });
}

/** Calls back with segments that follow one another and make up the range. */
export function readIdRange(
  range: IdRange,
  options: SegmentReadOptions,
  onSegment: (segment: CollectionSegment) => Promise<void>,
): Promise<void> {
  const { snapshots, format, found, pace, signal } = options;
  let { from } = range;
  const read = async (reading: SnapshotReadConcern, onProgress: () => void): Promise<void> => {
    options.onReading(reading);
    let file: BsonFileWriter | undefined;
    let begunMs = performance.now();
    /** The last document is held back: if the segment ends here, its _id is the bound, and it begins the next one. */
    let held: Buffer | undefined;
    const write = async (bytes: Buffer, ends: readonly number[]): Promise<void> => {
      if (ends.length === 0) return;
      file ??= await BsonFileWriter.create(format, newCollectionSegmentPath(found.database));
      options.onBatch(await file.writeEach(bytes, ends));
    };
    const finish = async (to: string | null): Promise<void> => {
      const written = (await file?.finish()) ?? { file: null, ...EMPTY_COLLECTION_TOTALS };
      file = undefined;
      await onSegment({ from, to, ...reading, ...written });
      [from, begunMs] = [to, performance.now()];
      onProgress();
    };
    const finishBeforeHeld = async (): Promise<void> => {
      const bound = file && held && idToRangeBound(requireDocumentId(held));
      if (bound) await finish(bound);
    };
    const take = async (batches: AsyncIterable<RawBsonBatch>): Promise<void> => {
      for await (const { array, free } of batches) {
        await pace.take(array.length, signal);
        const ends: number[] = [];
        eachBsonDocument(array, (start, end) => ends.push(start, end));
        if (ends.length === 0) continue;
        if (held) await write(held, [0, held.length]);
        held = Buffer.from(array.subarray(...ends.splice(-2)));
        await write(array, ends);
        free();
        if (performance.now() - begunMs > DUMP_SEGMENT_DURATION_MS) await finishBeforeHeld();
      }
    };
    try {
      const isOpenUpwards = from !== null && range.to === null;
      await take(batchesOf(options, reading, { range: { from, to: range.to } }));
      // An index ends such a range before the _id MaxKey.
      if (isOpenUpwards && !(held && isMaxKey(requireDocumentId(held))))
        await take(batchesOf(options, reading, { filter: { _id: new MaxKey() } }));
      if (held) await write(held, [0, held.length]);
      await finish(range.to);
    } catch (error) {
      if (error instanceof MongoError && !signal.aborted) await finishBeforeHeld();
      throw error;
    } finally {
      await file?.abandon();
    }
  };
  return snapshots.read({ namespace: namespaceOf(found), isAllOrNothing: false, signal, read });
}
