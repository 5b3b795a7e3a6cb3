// Keeps some space free on the disk of a store: a full disk would also stop servers on the same disk. The check before a run and the watch
// during it follow this one rule.

import { statfs } from 'node:fs/promises';
import { toBackupStoreError } from '../set/errors.ts';
import { appError, errorPart } from '../../kit/app-error.ts';
import type { Wording } from '../../../shared/text.ts';

const RESERVED_SHARE = 0.05;
const MAX_RESERVED_BYTES = 1024 ** 3;

export interface DiskSpace {
  readonly freeBytes: number;
  /** This much of the free space is never used: a twentieth of the disk, at most 1 GiB. 0 if the disk does not tell its size. */
  readonly reserveBytes: number;
}

/** Throws `not_found`, `denied`, `unreachable`, as the file system says. */
export async function readDiskSpace(folder: string): Promise<DiskSpace> {
  const { bavail, blocks, bsize } = await statfs(folder).catch((error: unknown) => {
    throw toBackupStoreError(error, folder);
  });
  return {
    freeBytes: bavail * bsize,
    reserveBytes: Math.min(MAX_RESERVED_BYTES, Math.floor(blocks * bsize * RESERVED_SHARE)),
  };
}

/** Throws `limited` if `bytes` more would use the reserve. `soFar`: what the error adds; without it, how much was needed. */
export async function requireDiskSpace(folder: string, bytes: number, soFar?: () => Wording): Promise<DiskSpace> {
  const room = await readDiskSpace(folder);
  const { freeBytes, reserveBytes } = room;
  // A file system that reports no size does not report free space either.
  if (reserveBytes === 0 || freeBytes - bytes >= reserveBytes) return room;
  const about = soFar?.() ?? errorPart('backup.room-needed', { bytes });
  throw appError(
    'limited',
    'backup.disk-no-room-free-which',
    { folder, freeBytes, reserveBytes, about },
    { details: { freeBytes, reserveBytes } },
  );
}

export interface DiskSpaceGuard {
  /** Call it before `bytes` are written. Throws `limited` and tells how much was written and expected. */
  require(bytes: number): Promise<void>;
  /** As last seen; null before the first look. */
  freeBytes(): number | null;
}

/** For a bucket, which does not tell its free space. */
export const NO_DISK_SPACE_LIMIT: DiskSpaceGuard = { require: () => Promise.resolve(), freeBytes: () => null };

/** `expectedBytes`: the most that will be written; null if nobody knows. */
export function createDiskSpaceGuard(folder: string, expectedBytes: number | null): DiskSpaceGuard {
  let written = 0;
  let seen: number | null = null;
  const soFar = (): Wording =>
    expectedBytes === null
      ? errorPart('backup.room-written', { written })
      : errorPart('backup.room-written-of', { written, expected: expectedBytes });
  return {
    async require(bytes) {
      seen = (await requireDiskSpace(folder, bytes, soFar)).freeBytes;
      written += bytes;
    },
    freeBytes: () => seen,
  };
}
