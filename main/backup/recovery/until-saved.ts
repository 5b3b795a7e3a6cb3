// The newest writes reach the store a few seconds after they are made.

import { askToSaveWrites } from '../continuous/awaited.ts';
import type { RecoveryContext } from '../context.ts';

/** Continuous backup saves more often than this. */
export const CONTINUOUS_BACKUP_WAIT_MS = 12_000;
const LOOK_EVERY_MS = 500;
/** Continuous backup on this machine saves as soon as it is asked, so the first looks come sooner. */
const FIRST_LOOK_MS = 60;

/** Waits a little for writes of a moment ago, if the saving is under way. Whoever asks next says what is not covered. */
export async function waitForContinuousBackup(
  context: RecoveryContext,
  atMs: number,
  withinMs: number,
  savedUpTo: () => Promise<number | undefined>,
): Promise<void> {
  const { clock, backups, signal } = context;
  const startedMs = clock.now();
  while (atMs <= startedMs && clock.now() < startedMs + withinMs) {
    const savedMs = await savedUpTo();
    if (savedMs === undefined || savedMs >= atMs || savedMs < clock.now() - withinMs - CONTINUOUS_BACKUP_WAIT_MS)
      return;
    await askToSaveWrites(backups, atMs);
    await clock.sleep(Math.min(LOOK_EVERY_MS, Math.max(FIRST_LOOK_MS, (clock.now() - startedMs) / 4)), signal);
    for (const catalogue of [backups.oplog, backups.stream]) catalogue.expire();
  }
}
