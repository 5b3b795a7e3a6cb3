// Reads a file of a set as the plain bytes that were written to it. A chunk is checked before any byte of it is returned.

import { hash } from 'node:crypto';
import { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { AppError } from '../../../shared/errors.ts';
import { damaged } from '../../kit/damage.ts';
import { freeChunk } from '../../kit/garbage.ts';
import { BACKUP_CHUNK_BYTES, decompressChunk, decompressLazily } from './compression.ts';
import { errorPart } from '../../kit/app-error.ts';
import type { Wording } from '../../../shared/text.ts';
import { limits } from '../../../shared/limits.ts';
import { isBucketFailure, readFailureReason } from './errors.ts';
import type { FileChunks, ManifestFileEntry } from './manifest.ts';
import type { OpenedBackup } from './open-set.ts';
import {
  type ChunkPosition,
  type FileEncryptionKey,
  decryptChunk,
  deriveFileEncryptionKey,
  type BackupDataKey,
} from './seal.ts';
import { readStoredBytes, type BackupFiles } from './set-files.ts';

type Pieces = AsyncIterable<Buffer> | Iterable<Buffer>;

const filesByPath = new WeakMap<readonly ManifestFileEntry[], ReadonlyMap<string, ManifestFileEntry>>();

/** By an index, as a search for each of 20,000 files would take seconds. */
function fileAt({ manifest: { files } }: OpenedBackup, path: string): ManifestFileEntry | undefined {
  if (!filesByPath.has(files)) filesByPath.set(files, new Map(files.map((file) => [file.path, file])));
  return filesByPath.get(files)!.get(path);
}

/** The plain bytes of the set's file at `path`; of a file in chunks, from `firstChunk` on. Throws `damaged` and names the damaged chunk. */
export function readBackupFile(set: OpenedBackup, path: string, firstChunk = 0): AsyncGenerator<Buffer> {
  return readNotingDamage(set, path, (file) => readPlainBytes(set, file, firstChunk));
}

/** The plain bytes of the first chunk, in small portions. A caller that stops early spares the unpacking of the rest. */
export function readBackupFileStart(set: OpenedBackup, path: string): AsyncGenerator<Buffer> {
  return readNotingDamage(set, path, async function* (file) {
    let bytes = 0;
    for await (const packed of readPlainBytes(set, file, 0, { unpacks: false })) {
      try {
        for await (const portion of decompressLazily(packed, file.chunks?.compression ?? 'none')) {
          yield portion;
          if ((bytes += portion.length) >= BACKUP_CHUNK_BYTES) return;
        }
      } catch (error) {
        throw damaged('damage.in-file', { path, fault: readFailureReason(error) });
      }
      return;
    }
  });
}

async function* readNotingDamage(
  set: OpenedBackup,
  path: string,
  read: (file: ManifestFileEntry) => AsyncGenerator<Buffer>,
): AsyncGenerator<Buffer> {
  const file = fileAt(set, path);
  if (!file) throw damaged('damage.manifest-has-no-hash-for', { path });
  try {
    yield* read(file);
  } catch (error) {
    if (error instanceof AppError && ['damaged', 'not_found'].includes(error.code) && !isBucketFailure(error))
      await set.onDamage?.([{ file: path, reason: error.message }]);
    throw error;
  }
}

async function* readPlainBytes(
  set: OpenedBackup,
  file: ManifestFileEntry,
  firstChunk: number,
  decoding?: { unpacks: boolean },
): AsyncGenerator<Buffer> {
  const { path } = file;
  if (file.chunks === undefined) {
    for await (const part of readV1BackupFile(set.files, file)) {
      await set.pace?.(part.length);
      yield part;
    }
    return;
  }
  const cached = firstChunk === 0 ? set.files.cached?.(path) : undefined;
  const pieces = cached ? [Buffer.from(cached)] : readUnverifiedChunks(set.files, path, file.chunks, firstChunk);
  const open = createChunkDecoder(file, file.chunks, set.seal, decoding);
  for await (const stored of readStoredChunks(pieces, file.chunks, firstChunk)) {
    const chunk = await open(stored);
    if ('fault' in chunk) throw damaged('damage.in-file', { path, fault: chunk.fault });
    if (chunk.stored.buffer !== chunk.plain.buffer) freeChunk(chunk.stored);
    await set.pace?.(chunk.plain.length);
    yield chunk.plain;
  }
}

/** Each portion lasts only until the next one is asked for, which frees its memory long before the garbage collector would. */
export async function* borrowBackupFile(set: OpenedBackup, path: string): AsyncGenerator<Buffer> {
  // In format 1 the portions share the memory that gunzip still writes to.
  const isInChunks = fileAt(set, path)?.chunks !== undefined;
  for await (const portion of readBackupFile(set, path)) {
    yield portion;
    if (isInChunks) freeChunk(portion);
  }
}

/** The plain bytes from `from` to `to`. Earlier chunks are not read. */
export async function* readBackupFileRange(
  set: OpenedBackup,
  path: string,
  { from, to }: { from: number; to: number },
) {
  const file = fileAt(set, path);
  const firstChunk = file?.chunks === undefined ? 0 : Math.floor(from / BACKUP_CHUNK_BYTES);
  let at = firstChunk * BACKUP_CHUNK_BYTES;
  for await (const plain of readBackupFile(set, path, firstChunk)) {
    const part = plain.subarray(Math.max(0, from - at), Math.max(0, to - at));
    at += plain.length;
    if (part.length > 0) yield part;
    if (at >= to) return;
  }
}

/** No text file of a set is larger, whatever a foreign set claims. */
const LARGEST_TEXT_BYTES = 16 * 1024 * 1024;

/** Joins the portions of a small file. Throws `damaged` if it is not small. */
export class BoundedTextBuffer {
  readonly #what: string | Wording;
  readonly #mostBytes: number;
  readonly #parts: Buffer[] = [];
  #bytes = 0;

  constructor(what: string | Wording = errorPart('damage.text-file'), mostBytes = LARGEST_TEXT_BYTES) {
    this.#what = what;
    this.#mostBytes = mostBytes;
  }

  static async of(portions: AsyncIterable<Buffer>, what?: string | Wording, mostBytes?: number): Promise<string> {
    return (await BoundedTextBuffer.bytesOf(portions, what, mostBytes)).toString('utf8');
  }

  static async bytesOf(portions: AsyncIterable<Buffer>, what?: string | Wording, mostBytes?: number): Promise<Buffer> {
    const text = new BoundedTextBuffer(what, mostBytes);
    for await (const portion of portions) text.push(portion);
    return Buffer.concat(text.#parts);
  }

  push(portion: Buffer): void {
    this.#bytes += portion.length;
    if (this.#bytes > this.#mostBytes) throw damaged('damage.larger-any-such-file', { what: this.#what });
    this.#parts.push(portion);
  }

  toString(): string {
    return Buffer.concat(this.#parts).toString('utf8');
  }
}

export function readBackupTextFile(set: OpenedBackup, path: string): Promise<string> {
  return BoundedTextBuffer.of(readBackupFile(set, path));
}

/** `stored`: the bytes on disk, as far as they exist. `fault`: why they are not what was written. */
export interface StoredChunk {
  readonly stored: Buffer;
  readonly fault?: Wording;
  readonly place: ChunkPosition;
  readonly where: Wording;
}

/** The stored bytes of each chunk from `firstChunk` on, unchecked. */
export function readUnverifiedChunks(files: BackupFiles, path: string, { stored }: FileChunks, firstChunk = 0) {
  const lengths = stored.map(([bytes]) => bytes);
  return files.read(path, offsetOf(stored, firstChunk), lengths.slice(firstChunk));
}

function offsetOf(stored: FileChunks['stored'], chunk: number): number {
  return stored.slice(0, chunk).reduce((sum, [bytes]) => sum + bytes, 0);
}

/** Checks every chunk in order against its hash. Goes on after a fault, since later chunks do not depend on it. */
export async function* readStoredChunks(
  pieces: Pieces,
  { stored: chunks }: FileChunks,
  firstChunk = 0,
): AsyncGenerator<StoredChunk> {
  let index = firstChunk;
  let from = offsetOf(chunks, firstChunk);
  for await (const stored of pieces) {
    const [storedBytes, sha256] = chunks[index]!;
    const place = { index, isLast: index === chunks.length - 1 };
    const where = errorPart('damage.chunk', { number: index + 1, all: chunks.length, from, to: from + storedBytes });
    const isSame = stored.length === storedBytes && hash('sha256', stored, 'hex') === sha256;
    const fault = stored.length < storedBytes ? 'damage.chunk-cut' : 'damage.chunk-changed';
    index += 1;
    from += storedBytes;
    yield { stored, place, where, ...(!isSame && { fault: errorPart(fault, { where }) }) };
  }
}

export type ChunkReadResult = { readonly stored: Buffer } & ({ readonly plain: Buffer } | { readonly fault: Wording });

/** Makes the function that decrypts a chunk of this file and, by default, unpacks it, or names its fault. It never rejects. */
export function createChunkDecoder(
  { path }: ManifestFileEntry,
  chunks: FileChunks,
  setSeal: BackupDataKey | null,
  { unpacks } = { unpacks: true },
) {
  const seal = setSeal && deriveFileEncryptionKey(setSeal, path, Buffer.from(chunks.salt ?? '', 'hex'));
  return async (chunk: StoredChunk): Promise<ChunkReadResult> => {
    const { stored, fault } = chunk;
    return { stored, ...(fault === undefined ? await plainOf(chunk, chunks, seal, unpacks) : { fault }) };
  };
}

async function plainOf(
  { stored, place, where }: StoredChunk,
  chunks: FileChunks,
  seal: FileEncryptionKey | null,
  unpacks: boolean,
) {
  const { compression, plainBytes } = chunks;
  const expected = place.isLast ? plainBytes - place.index * BACKUP_CHUNK_BYTES : BACKUP_CHUNK_BYTES;
  try {
    const packed = seal === null ? stored : decryptChunk(stored, seal, place);
    if (!unpacks) return { plain: packed };
    const plain = await decompressChunk(packed, compression, expected);
    if (plain.length === expected) return { plain };
    return { fault: errorPart('damage.chunk-size', { where, found: plain.length, written: expected }) };
  } catch (error) {
    return { fault: errorPart('damage.chunk-packing', { where, reason: readFailureReason(error) }) };
  }
}

/** For sets of format version 1, whose files are hashed as a whole and checked before use. */
export function readV1BackupFile(files: BackupFiles, file: ManifestFileEntry): AsyncIterable<Buffer> {
  if (!file.path.endsWith('.gz')) return readStoredBytes(files, file);
  const source = Readable.from(readStoredBytes(files, file), { objectMode: false });
  const gunzip = createGunzip({ chunkSize: limits.gunzipPieceBytes });
  source.on('error', (error) => gunzip.destroy(error));
  gunzip.on('close', () => source.destroy());
  return source.pipe(gunzip) as AsyncIterable<Buffer>;
}
