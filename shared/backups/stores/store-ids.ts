// How runs and schedules name the stores of a connection.

import type { Profile } from '../../model/profile.ts';
import type { RunState } from '../../model/run.ts';
import { splitCommaList } from '../../name-patterns.ts';

export const ALL_BACKUP_STORES = 'all';

/** `wanted`: ids with commas between them, or `all`. Each once; empty where nothing is wanted. */
export function parseBackupStoreIds({ stores }: Pick<Profile, 'stores'>, wanted = ''): readonly string[] {
  if (wanted.trim() === ALL_BACKUP_STORES) return stores.map(({ id }) => id);
  return [...new Set(splitCommaList(wanted))];
}

/** The entry in a run's `missing` for a store that failed. */
export const skippedStoreName = (storeId: string): string => `skipped-store:${storeId}`;

/** The entry in a run's `missing` for backups whose owner is not known. */
export const doubtedOwnerName = (setId: string): string => `owner of ${setId}`;

/** True for a run that did all its work, except in stores that failed. */
export function lacksOnlyStores({ run, missing }: RunState): boolean {
  return run.status === 'incomplete' && Object.keys(missing).every((name) => name.startsWith(skippedStoreName('')));
}
