// What worker threads do for a backup: everything that takes processor time and does not need the event loop.

import type { MessagePort } from 'node:worker_threads';
import type { ErrorData } from '../../../shared/errors.ts';
import type { Wording } from '../../../shared/text.ts';
import type { HashKind } from '../mongo/bson/content-hash.ts';
import type { RdbSummary } from '../redis/rdb/rdb-summary.ts';
import type { Compression } from '../set/compression.ts';
import type { ManifestFileEntry } from '../set/manifest.ts';
import type { ChunkPosition, FileEncryptionKey, BackupDataKey } from '../set/seal.ts';

export type WorkerThreadTask =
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
      /** Their structure is checked as well, and that the chunk unpacks. */
      readonly validates: boolean;
      readonly compression: Compression;
      readonly place: ChunkPosition;
      /** Null if the set is not encrypted. */
      readonly seal: FileEncryptionKey | null;
    }
  /** Checks every hash of a file in chunks, and the structure of its content. The chunks come through `port`. */
  | ({ readonly kind: 'check'; readonly port: MessagePort } & VerifyFileTask);

export interface VerifyFileTask {
  readonly file: ManifestFileEntry;
  /** How large it is in the store. */
  readonly foundBytes: number;
  readonly seal: BackupDataKey | null;
  /** Null: the content stays packed, and its structure is not checked. */
  readonly content: BackupFileKind | null;
  /** Documents are hashed in this way. Other content ignores it. */
  readonly hash: HashKind;
  /**
   * This run wrote the file, so the hashes of its chunks prove the hash of the whole: that was taken from each chunk after the chunk's own
   * hash and before it was stored.
   */
  readonly isJustWritten?: boolean;
}

/** `validated`: documents whose structure and packing were checked as they were written. Only their hashes and their seal are left to check. */
export type BackupFileKind = 'bson' | 'validated' | 'rdb' | 'metadata';

/** The state of a `ContentHash`. */
export type ContentHashState = Uint32Array;

/** Of the documents before the first damaged one. */
export interface DocumentValidationResult {
  readonly documents: number;
  readonly bytes: number;
  readonly lanes: ContentHashState;
  /** What is wrong with the next document; null if all are sound. */
  readonly fault: Wording | null;
}

export interface EncodedBackupChunk {
  readonly slab: Uint8Array<ArrayBuffer>;
  /** How many bytes of the slab are to be stored. */
  readonly storedBytes: number;
  readonly sha256: string;
  /** The hash of the documents, if there were any. */
  readonly lanes: ContentHashState | null;
  /** The chunk was checked, and a document is damaged or the chunk does not unpack. */
  readonly hasFault: boolean;
}

export interface VerifyFileResult {
  /** Why the file is not as it was written; null if it is. */
  readonly fault: Wording | null;
  readonly bson: { readonly documents: number; readonly bytes: number; readonly contentHash: string } | null;
  readonly rdb: RdbSummary | null;
}

export interface WorkerThreadResults {
  readonly inspect: DocumentValidationResult;
  readonly pack: EncodedBackupChunk;
  readonly check: VerifyFileResult;
}

export type WorkerThreadResult = WorkerThreadResults[keyof WorkerThreadResults];

export type MessageFromWorkerThread =
  | { readonly id: number; readonly result: WorkerThreadResult }
  | { readonly id: number; readonly error: ErrorData };

export interface WorkerThreadRequest {
  readonly id: number;
  readonly task: WorkerThreadTask;
}

/** `end`: the thread gives up its task, and ends. */
export type MessageToWorkerThread = WorkerThreadRequest | 'end';
