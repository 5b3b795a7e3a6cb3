// Reads a file of a set and checks every byte against its hash, and the structure of its content. Faults are returned in words. Only
// what keeps the file from being read at all is thrown.

import { createHash } from 'node:crypto';
import { freeChunk } from '../../kit/garbage.ts';
import { RdbReader } from '../redis/rdb/rdb-reader.ts';
import { AppError } from '../../../shared/errors.ts';
import { joinWordings, type Wording } from '../../../shared/text.ts';
import { errorPart } from '../../kit/app-error.ts';
import { isBucketFailure, readFailureReason, toBackupStoreError } from '../set/errors.ts';
import {
  createChunkDecoder,
  readUnverifiedChunks,
  readStoredChunks,
  readV1BackupFile,
  BoundedTextBuffer,
  type ChunkReadResult,
  type StoredChunk,
} from '../set/read-file.ts';
import { isSmallFile, readStoredBytes, type BackupFiles } from '../set/set-files.ts';
import { BsonStreamVerifier } from './check-documents.ts';
import { sendChunksToWorker } from './piece-port.ts';
import type { VerifyFileResult, VerifyFileTask } from './tasks.ts';
import type { WorkerPool } from './worker-pool.ts';

const FAULTS_IN_WORDS = 3;

type OnBytes = (bytes: number) => void;

/** This thread reads the file. `onBytes` may throw to stop it. */
export async function verifyBackupFile(
  files: BackupFiles,
  task: VerifyFileTask,
  onBytes: OnBytes,
  pool: WorkerPool,
): Promise<VerifyFileResult> {
  const { file, content } = task;
  try {
    if (file.chunks === undefined) return await checkWhole(files, task, onBytes);
    const pieces = counted(readUnverifiedChunks(files, file.path, file.chunks), onBytes);
    // Documents can be checked in any order, so all workers share the chunks of one file. Other large files are each a worker's task.
    if (content === 'bson' || content === 'validated' || isSmallFile(file))
      return await pool.sharing(() => verifyBackupChunks(task, pieces, pool));
    return await sendChunksToWorker(pieces, (port) => pool.run({ ...task, kind: 'check', port }));
  } catch (error) {
    return { fault: evidenceIn(toBackupStoreError(error, file.path)), bson: null, rdb: null };
  }
}

async function* counted(pieces: AsyncIterable<Buffer>, onBytes: OnBytes): AsyncGenerator<Buffer> {
  for await (const piece of pieces) {
    onBytes(piece.length);
    yield piece;
  }
}

/** Goes on after a damaged chunk, because the others do not depend on it, and names each damaged one. */
export async function verifyBackupChunks(
  task: VerifyFileTask,
  pieces: AsyncIterable<Buffer>,
  pool: WorkerPool | null,
): Promise<VerifyFileResult> {
  const { file, seal } = task;
  const chunks = file.chunks!;
  const reader = contentReader(task, chunks.plainBytes, pool);
  const faults: Wording[] = [];
  const size = compareSize(task);
  if (size !== null) faults.push(size);
  const sum = task.isJustWritten ? null : createHash('sha256');
  let damagedChunks = 0;
  const open =
    task.content === null
      ? async (chunk: StoredChunk) => chunk
      : createChunkDecoder(file, chunks, seal, { unpacks: task.content !== 'validated' });
  const ahead = (): number => pool?.share ?? 1;
  for await (const chunk of mapAhead<StoredChunk, StoredChunk | ChunkReadResult>(
    readStoredChunks(pieces, chunks),
    open,
    ahead,
  )) {
    sum?.update(chunk.stored);
    if ('fault' in chunk) {
      damagedChunks += 1;
      if (damagedChunks <= FAULTS_IN_WORDS) faults.push(chunk.fault);
    } else if (reader !== null && 'plain' in chunk && faults.length === 0) {
      try {
        await reader.push(chunk.plain);
      } catch (error) {
        faults.push(evidenceIn(error));
      }
    }
    if (task.content === 'metadata') continue; // its reader keeps the parts
    freeChunk(chunk.stored);
    if ('plain' in chunk) freeChunk(chunk.plain);
  }
  if (faults.length === 0 && sum && sum.digest('hex') !== task.file.sha256) faults.push(errorPart('damage.other-hash'));
  if (damagedChunks > FAULTS_IN_WORDS)
    faults.push(errorPart('damage.more-chunks', { chunks: damagedChunks - FAULTS_IN_WORDS }));
  return endOf(reader, faults);
}

/** Yields the results in order, while so many later ones are being worked on. `map` must not reject. */
async function* mapAhead<Value, Result>(
  values: AsyncIterable<Value>,
  map: (value: Value) => Promise<Result>,
  ahead: () => number,
): AsyncGenerator<Result> {
  const results: Promise<Result>[] = [];
  for await (const value of values) {
    results.push(map(value));
    while (results.length > ahead()) yield await results.shift()!;
  }
  yield* results;
}

/** For sets of format version 1. */
async function checkWhole(files: BackupFiles, task: VerifyFileTask, onBytes: OnBytes): Promise<VerifyFileResult> {
  const reader = contentReader(task, task.file.path.endsWith('.gz') ? undefined : task.file.sizeBytes, null);
  const faults: Wording[] = [];
  const sum = createHash('sha256');
  for await (const part of readStoredBytes(files, task.file)) {
    sum.update(part);
    onBytes(part.length);
  }
  const size = compareSize(task);
  if (size !== null) faults.push(size);
  else if (sum.digest('hex') !== task.file.sha256) faults.push(errorPart('damage.changed'));
  if (reader === null) return endOf(reader, faults);
  try {
    for await (const part of readV1BackupFile(files, task.file)) {
      onBytes(0);
      await reader.push(part);
    }
  } catch (error) {
    faults.push(evidenceIn(error));
    return { fault: joinWordings(faults), bson: null, rdb: null };
  }
  return endOf(reader, faults);
}

function compareSize({ foundBytes: size, file: { sizeBytes } }: VerifyFileTask): Wording | null {
  if (size < sizeBytes) return errorPart('damage.cut', { found: size, written: sizeBytes });
  if (size > sizeBytes) return errorPart('damage.too-long', { found: size, written: sizeBytes });
  return null;
}

async function endOf(reader: ContentReader | null, faults: readonly Wording[]): Promise<VerifyFileResult> {
  const nothing = { bson: null, rdb: null };
  if (faults.length > 0) return { ...nothing, fault: joinWordings(faults) };
  try {
    return { ...nothing, ...(await reader?.end()), fault: null };
  } catch (error) {
    return { ...nothing, fault: evidenceIn(error) };
  }
}

/** That the work was stopped, that a worker died or that a bucket cannot be reached says nothing of the file. */
function evidenceIn(error: unknown): Wording {
  if (isBucketFailure(error)) throw error;
  if (error instanceof AppError && ['cancelled', 'internal'].includes(error.code)) throw error;
  return readFailureReason(error);
}

type Found = Partial<Pick<VerifyFileResult, 'bson' | 'rdb'>>;

interface ContentReader {
  /** Throws if the structure is wrong. */
  push(plain: Buffer): void | Promise<void>;
  end(): Found | Promise<Found>;
}

/** Checks the structure of the plain bytes as they come by, and trusts none of them. `plainBytes`: their number, if it is known. */
function contentReader(
  { content, hash }: VerifyFileTask,
  plainBytes: number | undefined,
  pool: WorkerPool | null,
): ContentReader | null {
  switch (content) {
    case null:
    case 'validated':
      return null;
    case 'bson':
      return new BsonStreamVerifier(hash, pool);
    case 'rdb': {
      const reader = new RdbReader(plainBytes === undefined ? {} : { totalBytes: plainBytes });
      return { push: (plain) => reader.push(plain), end: () => ({ rdb: reader.end() }) };
    }
    case 'metadata': {
      const text = new BoundedTextBuffer();
      return {
        push: (plain) => text.push(plain),
        end() {
          JSON.parse(text.toString());
          return {};
        },
      };
    }
  }
}
