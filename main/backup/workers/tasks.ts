// What worker threads do for a backup: everything that takes processor time and does not need the event loop.

import type { MessagePort } from 'node:worker_threads';
import type { ErrorData } from '../../../shared/errors.ts';
import type { Wording } from '../../../shared/text.ts';
import type { HashKind } from '../mongo/bson/content-hash.ts';
import type { RdbSummary } from '../redis/rdb/rdb-summary.ts';
import type { Compression } from '../set/compression.ts';
import type { SetFile } from '../set/manifest.ts';
import type { ChunkPosition, FileSeal, SetSeal } from '../set/seal.ts';

export type WorkerTask =
  /** Hashes the documents in the first `bytes` of a slab, which lie one after another. */
  | { readonly kind: 'digest'; readonly slab: Uint8Array<ArrayBuffer>; readonly bytes: number; readonly hash: HashKind }
  /** Checks and hashes the documents in `slab[from, to)`. The slab is freed, not handed back. */
  | {
      readonly kind: 'inspect';
      readonly slab: Uint8Array<ArrayBuffer>;
      readonly from: number;
      readonly to: number;
      readonly hash: HashKind;
    }
  /** Packs and seals the first `bytes` of a slab as they are stored, within the same slab, and hashes its documents. */
  | {
      readonly kind: 'pack';
      readonly slab: Uint8Array<ArrayBuffer>;
      readonly bytes: number;
      /** Where the whole documents to hash lie, one after another. */
      readonly documents: { readonly from: number; readonly to: number } | null;
      readonly compression: Compression;
      readonly place: ChunkPosition;
      /** Null if the set is not encrypted. */
      readonly seal: FileSeal | null;
    }
  /** Checks every hash of a file in chunks, and the structure of its content. The chunks come through `port`. */
  | ({ readonly kind: 'check'; readonly port: MessagePort } & FileCheck);

export interface FileCheck {
  readonly file: SetFile;
  /** How large it is in the store. */
  readonly foundBytes: number;
  readonly seal: SetSeal | null;
  /** Null: the content stays packed, and its structure is not checked. */
  readonly content: FileContent | null;
  /** Documents are hashed in this way. Other content ignores it. */
  readonly hash: HashKind;
  /**
   * This run wrote the file, so the hashes of its chunks prove the hash of the whole: that was taken from each chunk after the chunk's own
   * hash and before it was stored.
   */
  readonly isJustWritten?: boolean;
}

export type FileContent = 'bson' | 'rdb' | 'metadata';

/** The state of a `ContentHash`. */
export type HashLanes = Uint32Array;

export interface Digest {
  /** The slab that was lent, handed back. */
  readonly slab: Uint8Array<ArrayBuffer>;
  readonly lanes: HashLanes;
}

/** Of the documents before the first damaged one. */
export interface InspectedDocuments {
  readonly documents: number;
  readonly bytes: number;
  readonly lanes: HashLanes;
  /** What is wrong with the next document; null if all are sound. */
  readonly fault: Wording | null;
}

export interface PackedChunk {
  readonly slab: Uint8Array<ArrayBuffer>;
  /** How many bytes of the slab are to be stored. */
  readonly storedBytes: number;
  readonly sha256: string;
  /** The hash of the documents, if there were any. */
  readonly lanes: HashLanes | null;
}

export interface CheckedFile {
  /** Why the file is not as it was written; null if it is. */
  readonly fault: Wording | null;
  readonly bson: { readonly documents: number; readonly bytes: number; readonly contentHash: string } | null;
  readonly rdb: RdbSummary | null;
}

export interface TaskResults {
  readonly digest: Digest;
  readonly inspect: InspectedDocuments;
  readonly pack: PackedChunk;
  readonly check: CheckedFile;
}

export type TaskResult = TaskResults[keyof TaskResults];

export type FromWorker =
  | { readonly id: number; readonly result: TaskResult }
  | { readonly id: number; readonly error: ErrorData };

export interface WorkerRequest {
  readonly id: number;
  readonly task: WorkerTask;
}

/** `end`: the thread gives up its task, and ends. */
export type ToWorker = WorkerRequest | 'end';
