// The record of a move lies in the console's data folder, and would outlast the lab whose servers it is about.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { AppError } from '../../shared/errors.ts';
import { LAB_NEW_PROFILE } from '../../shared/model/places/lab-profiles.ts';
import type { HostPaths } from '../kit/host.ts';
import { newLabServersStartedMs } from './lab.ts';

/** `isStored`: a user's own connection may have the id of the lab's. */
export async function forgetMovesOfEndedLabs(
  paths: HostPaths,
  isStored: (profileId: string) => boolean,
  report: (error: AppError) => void,
): Promise<void> {
  if (!existsSync(join(paths.data, 'moves')) || isStored(LAB_NEW_PROFILE)) return;
  const files = (await import('../between/move/move-files.ts')).createMoveFiles(paths.data, report);
  const move = await files.of(LAB_NEW_PROFILE);
  // A user's own servers keep their fence and their settings until the move is finished.
  if (!move || isStored(move.old.profileId) || isStored(move.new.profileId)) return;
  if (move.startedMs < ((await newLabServersStartedMs(paths)) ?? Infinity)) await files.remove(move.id);
}
