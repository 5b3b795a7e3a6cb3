// The task that works in a lent slab and hands it back. A worker runs it, or for a few bytes the main thread.

import { hash } from 'node:crypto';
import { freeChunk } from '../../kit/garbage.ts';
import { hashDocuments } from '../mongo/bson/content-hash.ts';
import { compressChunk, decompressesWhole } from '../set/compression.ts';
import { encryptChunk } from '../set/seal.ts';
import { validateAndHashDocuments } from './validate-documents.ts';
import type { EncodedBackupChunk, WorkerThreadTask } from './tasks.ts';

/** Makes a chunk as it is stored, in the memory it came in. */
export function encodeBackupChunk(task: Extract<WorkerThreadTask, { kind: 'pack' }>): EncodedBackupChunk {
  const { slab, bytes, documents, validates, compression, place, seal } = task;
  const plain = Buffer.from(slab.buffer, slab.byteOffset, bytes);
  const checked = documents && validates ? validateAndHashDocuments(plain, documents.from, documents.to) : null;
  const lanes =
    checked?.fault === null ? checked.lanes : documents && hashDocuments(plain, documents.from, documents.to);
  const packed = compressChunk(plain, compression);
  const hasFault = Boolean(checked?.fault) || (validates && !decompressesWhole(packed, compression, bytes));
  const stored = seal === null ? packed : encryptChunk(packed, seal, place);
  const chunk = { slab, storedBytes: stored.length, sha256: hash('sha256', stored, 'hex'), lanes, hasFault };
  if (stored !== plain) slab.set(stored);
  for (const copy of [packed, stored]) if (copy !== plain) freeChunk(copy);
  return chunk;
}
