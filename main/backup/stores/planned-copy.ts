// Says which copy of which set a plan means, and opens it.

import { appError } from '../../kit/app-error.ts';
import type { RecoveryContext, RunContext } from '../context.ts';
import type { OpenedBackup } from '../set/open-set.ts';
import { createRateLimiter } from '../workers/pace.ts';
import type { BackupSetStore } from './set-store.ts';
import type { AppError } from '../../../shared/errors.ts';
import { isRescueBackup, type BackupSet, standsInForWhole } from '../../../shared/model/backup.ts';
import type { OwnershipVerdict } from '../ownership/decide.ts';
import type { Manifest } from '../set/manifest.ts';
import { someOf } from '../../../shared/text.ts';
import { countsFor } from '../../../shared/backups/stores/own-sets.ts';

const NEWEST = 'newest';

/** Throws `not_found` where there is no set yet. An id is given back as it is: whoever opens the set tells that it is not there. */
export async function resolveBackupId(
  { backups, profile }: Pick<RecoveryContext, 'backups' | 'profile'>,
  wanted: string,
): Promise<string> {
  if (wanted !== NEWEST) return wanted;
  const sets = await backups.list();
  const own = sets.filter((each) => countsFor(each, profile.id));
  if (own.length === 0) throw noOwnBackupError(sets);
  const set = own.find(standsInForWhole);
  if (!set) throw onlyPartialBackupsError(own[0]!);
  return set.id;
}

export const onlyPartialBackupsError = ({ id }: Pick<BackupSet, 'id'>): AppError =>
  appError('not_found', 'backup.only-partial-backups', { set: id });

/** `sets`: all that the stores hold, newest first. */
export function noOwnBackupError(sets: readonly Pick<BackupSet, 'id' | 'profileId' | 'ownership'>[]): AppError {
  const unclear = sets.find(({ ownership }) => ownership === 'unclear');
  if (unclear) return appError('not_found', 'backup.owner-unclear', { set: unclear.id, from: unclear.profileId });
  const others = [...new Set(sets.flatMap((set) => (isRescueBackup(set) ? [] : set.profileId)))];
  if (others.length === 0 && sets.length > 0)
    return appError('not_found', 'backup.only-rescue-backups', { set: sets[0]!.id });
  const advice = others.length > 0 ? ({ advice: 'backup.others-have-backups.hint' } as const) : {};
  return appError('not_found', 'backup.profile-no-backup-set-yet', { others: someOf(others) }, advice);
}

/** Whose a backup is, also one that no store lists. A manifest alone names only its connection. */
export async function ownershipOfManifest(
  backups: RecoveryContext['backups'],
  manifest: Pick<Manifest, 'id' | 'profileId' | 'deployment'>,
): Promise<OwnershipVerdict> {
  const ownership = await (await backups.deployment()).recentDecision();
  return ownership.sets.get(manifest.id) ?? ownership.verdictsOn([manifest])[0]!;
}

/** With the store whose copy is used: the one that is asked for, else the first that holds it. Throws `not_found`. */
export async function resolveBackupCopy(
  context: RecoveryContext,
  wanted: { readonly set: string; readonly store?: string | undefined },
): Promise<{ readonly set: string; readonly store: BackupSetStore; readonly fetchFrom: string | null }> {
  const { backups } = context;
  const set = await resolveBackupId(context, wanted.set);
  const store = wanted.store ? await backups.find(wanted.store) : await backups.holderOf(set);
  return { set, store, fetchFrom: store.kind === 'local' ? null : store.id };
}

interface ChosenCopy {
  readonly set: string;
  /** The bucket that it is read from. Null or absent: a store on this machine. */
  readonly fetchFrom?: string | null | undefined;
}

/** Opens the copy of the set that the plan chose. */
export function openPlannedBackup(
  { backups, signal }: RecoveryContext,
  { set, fetchFrom }: ChosenCopy,
): Promise<OpenedBackup> {
  return backups.open(set, { storeId: fetchFrom, signal });
}

/** The set, giving its bytes no faster than asked for, and none while the run is paused. */
export async function openThrottledBackup(
  context: RunContext,
  data: ChosenCopy & { readonly bytesPerSecond: number | null },
): Promise<OpenedBackup> {
  const { untilContinued, signal } = context;
  const pace = createRateLimiter({ bytesPerSecond: data.bytesPerSecond, untilContinued });
  return { ...(await openPlannedBackup(context, data)), pace: (bytes) => pace.take(bytes, signal) };
}
