// Reads the oplog that leads to a restore point, as far as a screen can wait for it.

import type { MongoRestorePoint, OplogSlice } from '../../../../shared/model/coverage.ts';
import { mapConcurrently } from '../../../kit/at-once.ts';
import type { BackupCatalogue } from '../../catalogue.ts';

const SLICES_AT_ONCE = 8;

export interface OplogReading {
  readonly backups: BackupCatalogue;
  readonly source: string;
  readonly signal: AbortSignal;
  /** So many bytes of slices may still be read. */
  leftBytes: number;
}

/** Null if the slices are larger than what is left. */
export async function readPagesUpTo(reading: OplogReading, { slices, moment, branch }: MongoRestorePoint) {
  const bytes = slices.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  if (bytes > reading.leftBytes) return null;
  reading.leftBytes -= bytes;
  // They load the driver, which a timeline of Redis does not need.
  const [{ readOplogPages }, { openOplogSlice }] = await Promise.all([
    import('../../mongo/oplog/entries.ts'),
    import('../../mongo/oplog/open-slice.ts'),
  ]);
  const { backups, source: profileId, signal } = reading;
  const open = (slice: OplogSlice) => openOplogSlice({ oplog: backups.oplog, profileId, signal }, { ...slice, branch });
  return readOplogPages(await mapConcurrently(slices, SLICES_AT_ONCE, open, signal), moment);
}
