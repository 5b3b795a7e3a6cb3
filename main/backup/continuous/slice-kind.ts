// What housekeeping needs to know of one database's slices. `slices` are always those of one connection in one store.

import type { MergeableSlice } from '../../../shared/backups/merging.ts';
import type { BackupSet } from '../../../shared/model/backup.ts';
import type { BackupCatalogue, BackupSetCatalogue } from '../catalogue.ts';
import type { OpenedBackup } from '../set/open-set.ts';
import type { BackupSliceTarget } from './write-slice.ts';

export interface BackupSliceAdapter {
  catalogueIn(backups: BackupCatalogue): BackupSetCatalogue;
  /** The slices that restores use, as chains without a gap, each oldest first. */
  chainsOf(sets: readonly BackupSet[], slices: readonly BackupSet[]): readonly (readonly MergeableSlice[])[];
  /** Slices that no restore uses, because by their headers all their writes are in the longer slice `by`. */
  replacedIn(sets: readonly BackupSet[], slices: readonly BackupSet[]): readonly ReplacedBackupSlice[];
  /** Reads `merged`, and resolves with the ids of those parts whose every write it holds, byte for byte. */
  provenIn(merged: OpenedBackup, parts: AsyncIterable<OpenedBackup>, signal: AbortSignal): Promise<readonly string[]>;
  /** Writes one slice with the writes of these, which follow one another in a chain. */
  merge(target: BackupSliceTarget, ids: readonly string[]): Promise<void>;
}

export interface ReplacedBackupSlice {
  readonly id: string;
  readonly by: string;
}
