// Reads one collection; a large one with several cursors, each on a range of _id. If a connection breaks, its range goes on behind the last
// document, at the same moment, and on another member if necessary.

import { Binary, type Document, type MongoClient, type Timestamp, MongoServerError } from 'mongodb';
import { isUnauthorized } from '../../../mongo/errors.ts';
import type { Pace } from '../../workers/pace.ts';
import {
  batchSizeOf,
  type IdBound,
  type IdRange,
  lastIdOf,
  type RawBatch,
  type ReadLevel,
  readRawBatches,
  type ReadRawOptions,
  splitById,
  WHOLE,
} from '../bson/raw-batches.ts';
import { storageStatsOf, storedName, type FoundCollection } from '../collections/list-collections.ts';
import { isBrokenOff, LONGEST_LOSS_MS, pauseBeforeNextTry } from '../server-errors.ts';

/** The member that is read. It may change. */
export interface DumpSource {
  client(): MongoClient;
  /** Follows the primary, whichever member is read. Absent if that member is the only one to ask. */
  primary?(): MongoClient;
  /** Looks for a member that answers after a reading broke off. Stays with the old one if there is none. */
  renew(): Promise<void>;
}

export interface ReadCollectionOptions {
  readonly source: DumpSource;
  readonly found: FoundCollection;
  readonly level: ReadLevel;
  readonly at: Timestamp | null;
  /** A collection of at least twice this size is read in ranges. */
  readonly rangeBytes: number;
  /** Uses one cursor. */
  readonly isGentle: boolean;
  readonly pace: Pace;
  /** Called once, before anything is read, with the approximate size. `isByIndex`: it is read through the index on _id. */
  readonly onBegin: (bytes: number, isByIndex: boolean) => void;
  readonly signal: AbortSignal;
}

const RANGES_AT_ONCE = 3;
/** Somebody dropped or replaced it since it was listed. At the moment of the backup it may still be read. */
const NAMESPACE_NOT_FOUND = 26;

export async function* readCollection(options: ReadCollectionOptions): AsyncGenerator<RawBatch> {
  const { source, found, at, rangeBytes, isGentle, pace, onBegin, signal } = options;
  const client = source.client();
  const place = { database: found.database, name: storedName(found) };
  const { size = 0, avgObjSize = 0 } = await storageStatsOf(client, place).catch((error: unknown) => {
    const isGone = error instanceof MongoServerError && error.code === NAMESPACE_NOT_FOUND;
    if (!isGone && !isUnauthorized(error)) throw error;
    return {} as Document; // only the sizes of batches and ranges are chosen by it; whether it can be read is found out below
  });
  const mayBeSplit = at !== null && isOrderedById(found);
  const ranges = mayBeSplit ? await splitById(client, place, Number(size) / rangeBytes) : [WHOLE];
  onBegin(Number(size), ranges[0] !== WHOLE);
  const queue = ranges.map((range) => readRange(range, batchSizeOf(Number(avgObjSize)), options));
  for await (const batch of interleave(queue, isGentle ? 1 : RANGES_AT_ONCE)) {
    await pace.take(batch.array.length, signal);
    yield batch;
  }
}

/** By id for a moment in the past: another collection may have the name by now. */
export function placeToRead(
  found: FoundCollection,
  at: Timestamp | null,
): Pick<ReadRawOptions, 'database' | 'collection' | 'orByName'> {
  const { database, storedUuid } = found;
  const orByName = storedName(found);
  if (at === null || storedUuid === null) return { database, collection: orByName };
  return { database, collection: new Binary(Buffer.from(storedUuid, 'hex'), Binary.SUBTYPE_UUID), orByName };
}

/** False for collections that keep their own order, or have no plain index on _id. */
export function isOrderedById({ type, options, filter }: FoundCollection): boolean {
  return (
    type === 'collection' &&
    filter === undefined &&
    options['capped'] === undefined &&
    options['clusteredIndex'] === undefined &&
    options['collation'] === undefined
  );
}

async function* readRange(range: IdRange, batchSize: number, options: ReadCollectionOptions): AsyncGenerator<RawBatch> {
  const { source, found, level, at, signal } = options;
  let rest = range;
  let skipFirst = false;
  let hasRead = false;
  /** The _id of the last document, where the reading can go on behind it. */
  let last: IdBound | undefined;
  let lostAtMs: number | undefined;
  for (;;) {
    try {
      const batches = readRawBatches({
        client: source.client(),
        ...placeToRead(found, at),
        level,
        at,
        filter: found.filter,
        range: rest,
        skipFirst,
        batchSize,
        signal,
      });
      for await (const batch of batches) {
        lostAtMs = undefined;
        if (batch.array.length > EMPTY_ARRAY_BYTES)
          [hasRead, last] = [true, range === WHOLE ? undefined : lastIdOf(batch.array)];
        yield batch;
      }
      return;
    } catch (error) {
      signal.throwIfAborted();
      lostAtMs ??= performance.now();
      const canGoOn = !hasRead || last !== undefined;
      if (last) [rest, skipFirst] = [{ from: last, to: range.to }, true];
      if (!canGoOn || !isBrokenOff(error) || performance.now() - lostAtMs > LONGEST_LOSS_MS) throw error;
      await pauseBeforeNextTry(signal);
      await source.renew();
    }
  }
}

const EMPTY_ARRAY_BYTES = 5;

/** Reads up to `atOnce` of them at a time, and asks each for its next value when the last one was taken. */
async function* interleave<Value>(generators: readonly AsyncGenerator<Value>[], atOnce: number): AsyncGenerator<Value> {
  type Turn = { readonly from: AsyncGenerator<Value>; readonly result: IteratorResult<Value, unknown> };
  const queue = [...generators];
  const pending = new Map<AsyncGenerator<Value>, Promise<Turn>>();
  const ask = (from: AsyncGenerator<Value>): void => {
    const turn = from.next().then((result) => ({ from, result }));
    turn.catch(() => undefined); // seen by the race
    pending.set(from, turn);
  };
  try {
    for (const generator of queue.splice(0, atOnce)) ask(generator);
    while (pending.size > 0) {
      const { from, result } = await Promise.race(pending.values());
      pending.delete(from);
      if (result.done === true) {
        const next = queue.shift();
        if (next) ask(next);
        continue;
      }
      yield result.value;
      ask(from);
    }
  } finally {
    await Promise.allSettled([...pending.keys()].map((generator) => generator.return(undefined)));
  }
}
