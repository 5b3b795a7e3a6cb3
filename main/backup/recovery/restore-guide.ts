// Every store says how it is restored, for whoever finds it when the servers, the console and its settings are gone.

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { AppError } from '../../../shared/errors.ts';
import type { BackupSetStore } from '../stores/set-store.ts';

export const RESTORE_GUIDE_FILE = 'HOW-TO-RESTORE.txt';
const LARGEST_GUIDE_BYTES = 64 * 1024;

/** A store that refuses it still holds its backups, so that fails nothing. */
export async function writeRestoreGuide(store: BackupSetStore): Promise<void> {
  const guide = await readFile(join(import.meta.dirname, '../../../assets', RESTORE_GUIDE_FILE), 'utf8');
  try {
    if (String(await store.objects.get(RESTORE_GUIDE_FILE, LARGEST_GUIDE_BYTES)) !== guide)
      await store.objects.put(RESTORE_GUIDE_FILE, guide);
  } catch (error) {
    if (!(error instanceof AppError)) throw error;
  }
}
