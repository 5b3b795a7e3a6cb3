// Where an earlier follower left each shard's stream. A replication id and an offset do not prove that a server continues it: one that was
// cloned or put back with its memory has both. So the last saved bytes are asked for again, and compared.

import { contiguousReplStreams, type ContiguousReplStream } from '../../../../shared/backups/stream-runs.ts';
import { AppError } from '../../../../shared/errors.ts';
import type { ReplStreamSlice, ReplStreamSegment } from '../../../../shared/model/redis-coverage.ts';
import { mapConcurrently } from '../../../kit/at-once.ts';
import type { BackupSetCatalogue, BackupReadOptions } from '../../catalogue.ts';
import { isBucketFailure } from '../../set/errors.ts';
import { readShardStream } from './read-stream.ts';

/** A quarter of the smallest backlog. */
const COMPARED_BYTES = 4096;
/** An idle stream has one PING in a piece, and each piece costs a request. */
const MOST_PIECES = 8;
const SHARDS_AT_ONCE = 4;

/** The end of a stream. */
export class StreamTailBuffer {
  readonly #bytes = Buffer.alloc(COMPARED_BYTES);
  #length = 0;

  push(bytes: Buffer): void {
    const added = bytes.subarray(-COMPARED_BYTES);
    this.#bytes.copyWithin(0, added.length).set(added, COMPARED_BYTES - added.length);
    this.#length = Math.min(COMPARED_BYTES, this.#length + added.length);
  }

  /** A copy of at most `length` bytes, which end `skipped` bytes before the stream does. */
  before(skipped: number, length: number): Buffer {
    const held = this.#bytes.subarray(COMPARED_BYTES - this.#length, Math.max(0, COMPARED_BYTES - skipped));
    return Buffer.from(held.subarray(Math.max(0, held.length - length)));
  }
}

export interface ReplicationTail {
  readonly run: ContiguousReplStream;
  /** The piece that leads furthest. */
  readonly last: ReplStreamSegment;
  /** They end at its `resumeAt`. */
  readonly bytes: StreamTailBuffer;
}

export interface SavedReplicationTails {
  /** Every shard is saved up to then. Null if nothing is. */
  readonly savedMs: number | null;
  /** Of the branch that was followed last. */
  readonly branch: ReplStreamSegment['branch'];
  readonly tails: readonly ReplicationTail[];
}

export async function readReplicationTails(
  stream: BackupSetCatalogue,
  slices: readonly ReplStreamSlice[],
  reading: BackupReadOptions,
): Promise<SavedReplicationTails> {
  const savedMs = slices.reduce((latest, { upToMs }) => Math.max(latest, upToMs), 0);
  const runs = contiguousReplStreams(slices).toSorted((a, b) => b.toMs - a.toMs);
  const parents = new Set(runs.map(({ pieces }) => pieces[0]!.branch?.parent));
  const newest = runs.find(({ branch }) => !parents.has(branch));
  const open = runs.filter(
    ({ branch, toMs, pieces }) => branch === newest?.branch && toMs >= savedMs && !pieces.at(-1)!.isLast,
  );
  const tails = await mapConcurrently(open, SHARDS_AT_ONCE, async (run) => {
    const last = run.pieces.reduce((a, b) => (b.to >= a.to ? b : a));
    return { run, last, bytes: await readLastBytes(stream, run, last.resumeAt, reading) };
  });
  return { savedMs: slices.length === 0 ? null : savedMs, branch: newest?.pieces[0]!.branch, tails };
}

async function readLastBytes(
  stream: BackupSetCatalogue,
  run: ContiguousReplStream,
  end: number,
  reading: BackupReadOptions,
): Promise<StreamTailBuffer> {
  const pieces = run.pieces
    .map((piece) => ({ ...piece, to: Math.min(piece.to, end) }))
    .filter(({ from, to }) => from < to && to > end - COMPARED_BYTES)
    .slice(-MOST_PIECES);
  const offset = Math.max(end - COMPARED_BYTES, pieces[0]?.from ?? end);
  const last = new StreamTailBuffer();
  try {
    for await (const { bytes } of readShardStream(stream, { offset, pieces }, reading)) last.push(bytes);
    return last;
  } catch (error) {
    if (!(error instanceof AppError) || isBucketFailure(error)) throw error;
    // A damaged slice or a lost key must not end the saving. The daily check and the next proof report them.
    return new StreamTailBuffer();
  }
}
