// Finds a set that a failed or interrupted backup has left, and reads which of its parts are finished.

import { appError } from '../../kit/app-error.ts';
import type { RecoveryContext, RunContext } from '../context.ts';
import {
  type BackupReadPreference,
  dumpSourceWithFailover,
  chooseMongoBackupSource,
} from '../mongo/copy/backup-source.ts';
import { partialBackupPath } from '../set/set-folder.ts';
import { lastBackupRequest, readBackupJournal, type BackupJournal } from '../unfinished/journal.ts';
import { canResumeDump, toDumpResumeState } from '../unfinished/kept-dump.ts';
import { resumableBackupParts, decodeBackupJournal, type ResumableBackupParts } from '../unfinished/take-over.ts';
import { backupEncryptionOf } from './new-set.ts';
import type { TakeBackupPlanData } from './plan-data.ts';

interface Found {
  readonly storeId: string;
  readonly lines: BackupJournal;
}

/** Throws `not_found`, `bad_request` where nothing of it can be gone on with, `conflict` where it is of another profile. */
export async function findUnfinishedBackup({ backups, profile }: RecoveryContext, setId: string): Promise<Found> {
  const { stores } = await backups.read();
  for (const { id: storeId, unfinished } of Object.values(stores)) {
    const found = unfinished.find((each) => each.setId === setId && each.goesOnBy !== 'backup.copy');
    if (found === undefined) continue;
    const { folder } = await backups.store(storeId);
    const lines = await readBackupJournal(partialBackupPath(folder, setId));
    if (found.goesOnBy === null || lines === null) {
      throw appError('bad_request', 'backup.nothing-unfinished-set-can-gone', { setId });
    }
    if (found.isOwn && lines.begin.profileId === profile.id) return { storeId, lines };
    throw appError('conflict', 'backup.unfinished-set-another-connection', { setId }, { retryable: false });
  }
  throw appError('not_found', 'backup.no-unfinished-set-backup-could', { setId });
}

export async function openUnfinishedBackup(
  { backups }: Pick<RecoveryContext, 'backups'>,
  lines: BackupJournal,
): Promise<{ readonly kept: ResumableBackupParts; readonly parameters: Readonly<Record<string, string>> }> {
  const { id, key } = lines.begin;
  const seal = await backupEncryptionOf(backups, { id, key });
  return {
    kept: resumableBackupParts(decodeBackupJournal(lines, seal)),
    parameters: lastBackupRequest(lines, seal).parameters,
  };
}

export async function readFinishedParts(
  { backups }: RecoveryContext,
  { store, resumes }: Required<Pick<TakeBackupPlanData, 'store' | 'resumes'>>,
): Promise<ResumableBackupParts> {
  const { folder } = await backups.store(store);
  const lines = await readBackupJournal(partialBackupPath(folder, resumes.id));
  return lines === null ? { redis: null, mongo: null } : (await openUnfinishedBackup({ backups }, lines)).kept;
}

/** True while the oplog reaches back to where the backup stopped. */
export async function canResumeMongo(
  { mongo, signal }: Pick<RunContext, 'mongo' | 'signal'>,
  kept: NonNullable<ResumableBackupParts['mongo']>,
  from: BackupReadPreference,
): Promise<boolean> {
  const source = dumpSourceWithFailover(mongo!, await chooseMongoBackupSource(mongo!, from), from);
  return canResumeDump(toDumpResumeState(kept), source, signal);
}
