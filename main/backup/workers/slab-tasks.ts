// The tasks that work in a lent slab and hand it back. A worker runs them, or for a few bytes the main thread.

import { hash } from 'node:crypto';
import { hashDocuments } from '../mongo/bson/content-hash.ts';
import { freeChunk, pack } from '../set/compression.ts';
import { sealChunk } from '../set/seal.ts';
import type { Digest, PackedChunk, WorkerTask } from './tasks.ts';

export function digest({ slab, bytes, hash: kind }: Extract<WorkerTask, { kind: 'digest' }>): Digest {
  return { slab, lanes: hashDocuments(Buffer.from(slab.buffer, slab.byteOffset, bytes), 0, bytes, kind) };
}

/** Makes a chunk as it is stored, in the memory it came in. */
export function packChunk(task: Extract<WorkerTask, { kind: 'pack' }>): PackedChunk {
  const { slab, bytes, documents, compression, place, seal } = task;
  const plain = Buffer.from(slab.buffer, slab.byteOffset, bytes);
  const lanes = documents && hashDocuments(plain, documents.from, documents.to);
  const packed = pack(plain, compression);
  const stored = seal === null ? packed : sealChunk(packed, seal, place);
  const chunk = { slab, storedBytes: stored.length, sha256: hash('sha256', stored, 'hex'), lanes };
  if (stored !== plain) slab.set(stored);
  for (const copy of [packed, stored]) if (copy !== plain) freeChunk(copy);
  return chunk;
}
