// Several deployments may share a store, and the backups of staging say nothing about production. The catalogue has decided who owns each backup
// (main/backup/ownership); these functions select by that decision.

import { type BackupSet, type BackupsState, sortBackupsNewestFirst } from '../../model/backup.ts';

type WithOwnership = Pick<BackupSet, 'ownership'>;

/** The backups from which this deployment would be restored, whichever connection took them. */
export function backupsOfDeployment({ sets }: Pick<BackupsState, 'sets'>): readonly BackupSet[] {
  return Object.values(sets).filter(isBackupOfDeployment);
}

export const isBackupOfDeployment = ({ ownership }: WithOwnership): boolean =>
  ownership === 'own' || ownership === 'presumed';

export const isKnownOwn = ({ ownership }: WithOwnership): boolean => ownership === 'own';

/** Whoever reads or counts backups selects by this. Whoever adds to a chain of slices, or deletes by a policy, compares the `profileId`. */
export const countsFor = (set: Pick<BackupSet, 'profileId' | 'sharedWith'>, source: string): boolean =>
  set.profileId === source || set.sharedWith === source;

/** A connection to only one of the databases takes backups that `newest` does not use, so they must pass no check. */
export function withoutOtherConnections(sets: readonly BackupSet[], profileId: string): readonly BackupSet[] {
  return sets.filter((set) => countsFor(set, profileId) || !isKnownOwn(set));
}

/**
 * The connection whose slices lead to a time. Each connection saves a chain of its own, and two chains are never mixed, so another one's
 * counts only for a source that has none. `slices`: newest first.
 */
export function savingConnectionOf(slices: readonly BackupSet[], source: string): string {
  if (slices.some(({ profileId }) => profileId === source)) return source;
  return slices.find((slice) => countsFor(slice, source))?.profileId ?? source;
}

/** The full backups and the slices from which a source is restored to a time, all under its `profileId`. `slices`: newest first. */
export function pitrHistoryOf(sets: readonly BackupSet[], slices: readonly BackupSet[], source: string) {
  const saver = savingConnectionOf(slices, source);
  const listed = (all: readonly BackupSet[], names: readonly string[]): readonly BackupSet[] =>
    all.flatMap((each) => (names.includes(each.profileId) ? { ...each, profileId: source } : []));
  return { sets: listed(sets, [source, saver]), slices: listed(slices, [saver]) };
}

/** True until somebody has run `backup.claim` for it. */
export const isOwnerInDoubt = ({ ownership }: WithOwnership): boolean =>
  ownership === 'presumed' || ownership === 'unclear';

/** One list for each deployment whose backups may be this one's, newest first. */
export function backupsInDoubt(sets: readonly BackupSet[]): readonly (readonly BackupSet[])[] {
  const doubted = sortBackupsNewestFirst(sets.filter(isOwnerInDoubt));
  return [...new Set(doubted.map(({ owner }) => owner))].map((owner) => doubted.filter((set) => set.owner === owner));
}

/** The `profileId` under which the catalogue lists a deployment that shares its connection's name with another. */
export const qualifiedSourceName = (profileId: string, owner: string): string => `${profileId}@${owner.slice(0, 6)}`;

/** The `profileId` of the listed backups that `from=` means. A name alone is enough while only one deployment has it. */
export function resolveSourceName(from: string, sets: readonly Pick<BackupSet, 'profileId' | 'owner'>[]): string {
  const listed = [...new Set(sets.map(({ profileId }) => profileId))];
  if (listed.includes(from)) return from;
  const [only, ...more] = listed.filter((name) => name.startsWith(`${from}@`));
  if (only !== undefined && more.length === 0) return only;
  const named = sets.find(({ profileId, owner }) => qualifiedSourceName(profileId.split('@')[0]!, owner) === from);
  return named?.profileId ?? from;
}
