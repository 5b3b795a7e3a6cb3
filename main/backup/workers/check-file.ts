// Reads a file of a set and checks every byte against its hash, and the structure of its content. Faults are returned in words. Only
// what keeps the file from being read at all is thrown.

import { createHash } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { streamPlain } from '../../kit/files/plain-file.ts';
import { RdbReader } from '../redis/rdb/rdb-reader.ts';
import { AppError } from '../../../shared/errors.ts';
import { joinedWords, type Wording } from '../../../shared/text.ts';
import { errorPart } from '../../kit/app-error.ts';
import { freeChunk } from '../set/compression.ts';
import { reasonOf, storeError } from '../set/errors.ts';
import type { FileChunks } from '../set/manifest.ts';
import {
  readChunks,
  readStoredChunks,
  readStream,
  SmallText,
  type ReadChunk,
  type StoredChunk,
} from '../set/read-file.ts';
import { DocumentsCheck } from './check-documents.ts';
import type { CheckedFile, Task } from './tasks.ts';
import type { WorkerPool } from './worker-pool.ts';

const FAULTS_IN_WORDS = 3;

type CheckTask = Extract<Task, { kind: 'check' }>;
type OnBytes = (bytes: number) => void;

/** With a `pool`, this thread only reads the file, and the workers check its documents. */
export async function checkFile(task: CheckTask, onBytes: OnBytes, pool: WorkerPool | null): Promise<CheckedFile> {
  const { chunks } = task.file;
  try {
    if (chunks === undefined) return await checkWhole(task, onBytes);
    return await checkChunks(task, chunks, onBytes, contentReader(task, chunks.plainBytes, pool));
  } catch (error) {
    return { fault: evidenceIn(storeError(error, task.file.path)), bson: null, rdb: null };
  }
}

/** Goes on after a damaged chunk, because the others do not depend on it, and names each damaged one. */
async function checkChunks(
  task: CheckTask,
  chunks: FileChunks,
  onBytes: OnBytes,
  reader: ContentReader | null,
): Promise<CheckedFile> {
  const faults: Wording[] = [];
  const size = await compareSize(task);
  if (size !== null) faults.push(size);
  const sum = createHash('sha256');
  let damagedChunks = 0;
  const { setFolder, file, seal } = task;
  const all =
    reader === null ? readStoredChunks(setFolder, file.path, chunks) : readChunks(setFolder, file, chunks, seal);
  for await (const chunk of oneAhead<StoredChunk | ReadChunk>(all)) {
    onBytes(chunk.stored.length);
    sum.update(chunk.stored);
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
  if (faults.length === 0 && sum.digest('hex') !== task.file.sha256) faults.push(errorPart('damage.other-hash'));
  if (damagedChunks > FAULTS_IN_WORDS)
    faults.push(errorPart('damage.more-chunks', { chunks: damagedChunks - FAULTS_IN_WORDS }));
  return endOf(reader, faults);
}

/** Asks for the next value while the last one is used. */
async function* oneAhead<Value>(values: AsyncGenerator<Value>): AsyncGenerator<Value> {
  try {
    for (let next = await values.next(); next.done !== true;) {
      const coming = values.next();
      coming.catch(() => undefined); // awaited below, unless the reader gives up
      yield next.value;
      next = await coming;
    }
  } finally {
    await values.return(undefined);
  }
}

/** For sets of format version 1. */
async function checkWhole(task: CheckTask, onBytes: OnBytes): Promise<CheckedFile> {
  const path = join(task.setFolder, task.file.path);
  const reader = contentReader(task, task.file.path.endsWith('.gz') ? undefined : task.file.sizeBytes, null);
  const faults: Wording[] = [];
  const sum = createHash('sha256');
  for await (const part of streamPlain(path)) {
    sum.update(part);
    onBytes(part.length);
  }
  const size = await compareSize(task);
  if (size !== null) faults.push(size);
  else if (sum.digest('hex') !== task.file.sha256) faults.push(errorPart('damage.changed'));
  if (reader === null) return endOf(reader, faults);
  try {
    for await (const part of readStream(path)) await reader.push(part);
  } catch (error) {
    faults.push(reasonOf(error));
    return { fault: joinedWords(faults), bson: null, rdb: null };
  }
  return endOf(reader, faults);
}

async function compareSize({ setFolder, file: { path, sizeBytes } }: CheckTask): Promise<Wording | null> {
  const { size } = await stat(join(setFolder, path));
  if (size < sizeBytes) return errorPart('damage.cut', { found: size, written: sizeBytes });
  if (size > sizeBytes) return errorPart('damage.too-long', { found: size, written: sizeBytes });
  return null;
}

async function endOf(reader: ContentReader | null, faults: readonly Wording[]): Promise<CheckedFile> {
  const nothing = { bson: null, rdb: null };
  if (faults.length > 0) return { ...nothing, fault: joinedWords(faults) };
  try {
    return { ...nothing, ...(await reader?.end()), fault: null };
  } catch (error) {
    return { ...nothing, fault: evidenceIn(error) };
  }
}

/** That the work was stopped, or that a worker died, says nothing of the file. */
function evidenceIn(error: unknown): Wording {
  if (error instanceof AppError && ['cancelled', 'internal'].includes(error.code)) throw error;
  return reasonOf(error);
}

type Found = Partial<Pick<CheckedFile, 'bson' | 'rdb'>>;

interface ContentReader {
  /** Throws if the structure is wrong. */
  push(plain: Buffer): void | Promise<void>;
  end(): Found | Promise<Found>;
}

/** Checks the structure of the plain bytes as they come by, and trusts none of them. `plainBytes`: their number, if it is known. */
function contentReader(
  { content, hash }: CheckTask,
  plainBytes: number | undefined,
  pool: WorkerPool | null,
): ContentReader | null {
  switch (content) {
    case null:
      return null;
    case 'bson':
      return new DocumentsCheck(hash, pool);
    case 'rdb': {
      const reader = new RdbReader(plainBytes === undefined ? {} : { totalBytes: plainBytes });
      return { push: (plain) => reader.push(plain), end: () => ({ rdb: reader.end() }) };
    }
    case 'metadata': {
      const text = new SmallText();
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
