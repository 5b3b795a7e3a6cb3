// What housekeeping needs to know of one database's slices. `slices` are always those of one connection in one store.

import type { MergeableSlice } from '../../../shared/backups/merging.ts';
import type { BackupSet } from '../../../shared/model/backup.ts';
import type { BackupCatalogue, SetCatalogue } from '../catalogue.ts';
import type { OpenSet } from '../set/open-set.ts';
import type { SliceTarget } from './write-slice.ts';

export interface SliceKind {
  catalogueIn(backups: BackupCatalogue): SetCatalogue;
  /** The slices that restores use, as chains without a gap, each oldest first. */
  chainsOf(sets: readonly BackupSet[], slices: readonly BackupSet[]): readonly (readonly MergeableSlice[])[];
  /** Slices that no restore uses, because by their headers all their writes are in the longer slice `by`. */
  replacedIn(sets: readonly BackupSet[], slices: readonly BackupSet[]): readonly ReplacedSlice[];
  /** Reads `merged`, and resolves with the ids of those parts whose every write it holds, byte for byte. */
  provenIn(merged: OpenSet, parts: AsyncIterable<OpenSet>, signal: AbortSignal): Promise<readonly string[]>;
  /** Writes one slice with the writes of these, which follow one another in a chain. */
  merge(target: SliceTarget, ids: readonly string[]): Promise<void>;
}

export interface ReplacedSlice {
  readonly id: string;
  readonly by: string;
}
