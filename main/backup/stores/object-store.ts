// Named objects in a folder or a bucket. A store moves bytes and knows nothing of backups: their rules are in set/stored-sets.ts.
// Names use `/`. A new kind of store does not implement this, but the smaller remote/remote-store.ts.

import { appError } from '../../kit/app-error.ts';
import { StoredBackupFile } from '../set/manifest.ts';

export interface ObjectStore {
  /** A folder, or `s3://bucket/prefix`. */
  readonly location: string;
  /** True if every request costs money and a round trip, so that answers are worth remembering. */
  readonly isRemote: boolean;
  /** A whole object; null if there is none. Throws for one that is larger than `maxBytes`. */
  get(name: string, maxBytes: number): Promise<Buffer | null>;
  /** Creates or replaces an object in one step, durably. `isLocked`: it gets the store's object lock, if there is one. */
  put(name: string, content: string | Buffer, options?: { readonly isLocked: boolean }): Promise<void>;
  /** Null if there is no such object. `version` changes whenever the content does. */
  stat(name: string): Promise<{ readonly sizeBytes: number; readonly version: string } | null>;
  /** The folders directly in `folder`, or at the top. Empty if it does not exist. */
  folders(folder?: string): Promise<readonly string[]>;
  /** The files directly in `folder`. Empty if it does not exist. */
  files(folder: string): Promise<readonly string[]>;
  /** Removes single objects. They need not exist. */
  remove(names: readonly string[]): Promise<void>;
  /** Streams, ranges, listing and removal of the objects below a name. `signal` ends requests that are under way. */
  folder(name: string, signal?: AbortSignal): ObjectStoreFolder;
  /** The same store, whose requests end with `signal`. Those to a folder cannot be ended. */
  endedBy?(signal: AbortSignal): ObjectStore;
}

export interface ObjectStoreFolder {
  /** The last part of `place`. Of a complete set it is the id. */
  readonly name: string;
  /** A folder, or `s3://bucket/prefix/id`. */
  readonly place: string;
  /**
   * The size of every file by its path. A caller that compares the paths with its own passes them as `known`, because a disk may spell them
   * differently. Throws `not_found`, and `damaged` if a folder holds anything but files and folders.
   */
  sizes(known?: Iterable<string>): Promise<ReadonlyMap<string, number>>;
  /**
   * Reads on from byte `from`, and yields one buffer for each of `lengths`, which the caller owns. Where the file ends early, the buffers
   * are shorter or empty. Throws `not_found`.
   */
  read(path: string, from: number, lengths: readonly number[]): AsyncGenerator<Buffer>;
  /** The stored bytes of a small file, if they were kept from an earlier `read`. Not for a verification. */
  cached?(path: string): Buffer | undefined;
  /** `expectedBytes`: about the most that will be written, if that is known. Throws `conflict` if the file exists. */
  create(path: string, expectedBytes?: number): Promise<FileSink>;
  /** Resolves when every finished file is durable, and throws if one of them failed. Needed only where writes are deferred. */
  flush(): Promise<void>;
  /** Removes a file, or a folder with everything in it. It need not exist. */
  remove(path: string): Promise<void>;
  /** The paths of those files that are still as they were written. */
  intact(files: readonly StoredBackupFile[], signal: AbortSignal): Promise<ReadonlySet<string>>;
}

/** A file that is written in order. */
export interface FileSink {
  /** The caller may reuse `bytes`, and call again, once it has resolved. */
  write(bytes: Uint8Array): Promise<void>;
  /** `sha256`: of all that was written, in hex. */
  finish(sha256: string): Promise<void>;
  /** Removes what was written. */
  abandon(): Promise<void>;
}

/** Throws `bad_request` for a name that would lead out of the store. */
export function requireSafeObjectName(name: string): string {
  if (StoredBackupFile.shape.path.safeParse(name).success) return name;
  throw appError('bad_request', 'backup.bad-object-name', { name });
}
