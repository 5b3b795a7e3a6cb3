// Lets the consoles of one user change a backup's verification one after the other. Each reads the file and writes all of it, so one could
// otherwise replace "damaged" with the "intact" that it had read before. The lock lies on this machine, because a bucket has no locks.

import { hash } from 'node:crypto';
import { join } from 'node:path';
import type { AssertLockHeld } from '../../kit/files/file-lock.ts';
import { withLock } from '../../kit/settings/stored-file.ts';

/** Calls `update` also if the lock cannot be had: a full or read-only cache folder must not hide the damage that was found. */
export async function withVerificationLock(
  lockFolder: string | undefined,
  place: string,
  update: (assertHeld?: AssertLockHeld) => Promise<void>,
): Promise<void> {
  if (lockFolder === undefined) return update();
  let hasBegun = false;
  try {
    await withLock(join(lockFolder, hash('sha256', place)), (assertHeld) => {
      hasBegun = true;
      return update(assertHeld);
    });
  } catch (error) {
    if (hasBegun) throw error;
    await update();
  }
}
