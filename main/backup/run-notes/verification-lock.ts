// Lets the consoles of one user change a backup's verification one after the other. Each reads the file and writes all of it, so one could
// otherwise replace "damaged" with the "intact" that it had read before. The lock lies on this machine, because a bucket has no locks.

import { hash } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { withFileLock } from '../../kit/files/file-lock.ts';

const LOCK = { staleMs: 5_000, waitMs: 8_000, lookEveryMs: 20 };

/** Calls `update` also if the lock cannot be had: a full or read-only cache folder must not hide the damage that was found. */
export async function withVerificationLock(
  lockFolder: string | undefined,
  place: string,
  update: () => Promise<void>,
): Promise<void> {
  if (lockFolder === undefined) return update();
  let hasBegun = false;
  try {
    await mkdir(lockFolder, { recursive: true, mode: 0o700 });
    await withFileLock(join(lockFolder, hash('sha256', place)), LOCK, () => {
      hasBegun = true;
      return update();
    });
  } catch (error) {
    if (hasBegun) throw error;
    await update();
  }
}
