// The backups that were meant for a store and that it does not have: those that still wait in another store, and those that are lost. Pure.

import type { BackupSet, StoreHole } from '../../model/backup.ts';

/** One for each store, with its backups oldest first. */
export function joinStoreHoles(holes: readonly StoreHole[]): StoreHole[] {
  return [...new Set(holes.map(({ store }) => store))].map((store) => ({
    store,
    sets: [...new Set(holes.flatMap((hole) => (hole.store === store ? hole.sets : [])))].sort(),
  }));
}

export const isAwaitedBy = ({ awaitedBy = [], copies }: BackupSet, storeId: string): boolean =>
  awaitedBy.includes(storeId) && copies.every(({ store }) => store !== storeId);

/** The ids of the backups that were deleted before this store got them, oldest first. */
export function backupsLostTo(storeId: string, sets: readonly BackupSet[]): readonly string[] {
  const holes = joinStoreHoles(sets.flatMap((set) => (set.ownership === 'own' ? (set.holes ?? []) : [])));
  return holes.find(({ store }) => store === storeId)?.sets ?? [];
}
