// Keeps a backup's verification beside its manifest, in files that several machines can add to.

import { basename, dirname } from 'node:path';
import {
  BackupVerification,
  EMPTY_BACKUP_VERIFICATION,
  FIRST_VERIFICATION_FILE,
  joinVerifications,
  type VerificationChange,
} from '../../set/verification.ts';
import { createFolderObjectStore } from '../folder.ts';
import { changeJoinedFiles, numberedFilesAmong, readJoinedFiles, type JoinedFiles } from './joined-files.ts';
import type { ObjectStore } from '../object-store.ts';

const STEM = 'verification';
/** Limits a file however many files have faults. */
const MAX_FILE_BYTES = 32 * 1024 * 1024;

const filesIn = (folder: string): JoinedFiles<BackupVerification> => ({
  folder,
  stem: STEM,
  firstFile: `${folder}/${FIRST_VERIFICATION_FILE}`,
  maxBytes: MAX_FILE_BYTES,
  schema: BackupVerification,
  join: joinVerifications,
});

/** Those of a backup's files that hold its verification, the newest first. */
export function verificationFilesAmong(names: readonly string[]): readonly string[] {
  const results = numberedFilesAmong(names, STEM);
  return results.length > 0 ? results : names.filter((name) => name === FIRST_VERIFICATION_FILE);
}

/** `listed` are the names in `folder`, if they are known. They may be out of date. A lost verification loses no data. */
export async function readStoredVerification(
  objects: ObjectStore,
  folder: string,
  listed?: readonly string[],
): Promise<BackupVerification> {
  return (await readJoinedFiles(objects, filesIn(folder), listed)).value ?? EMPTY_BACKUP_VERIFICATION;
}

/** Replaces the fields in `change` and keeps the rest. */
export function addVerification(objects: ObjectStore, folder: string, change: VerificationChange): Promise<void> {
  return changeJoinedFiles(objects, filesIn(folder), (before = EMPTY_BACKUP_VERIFICATION) => ({
    ...before,
    ...(typeof change === 'function' ? change(before) : change),
  }));
}

const objectsAround = (setFolder: string): ObjectStore =>
  createFolderObjectStore({ folder: dirname(setFolder), makesParents: false });

/** For a backup that lies in no store. */
export const readBackupVerification = (setFolder: string): Promise<BackupVerification> =>
  readStoredVerification(objectsAround(setFolder), basename(setFolder));

/** For a backup that lies in no store. */
export const writeBackupVerification = (setFolder: string, change: VerificationChange): Promise<void> =>
  addVerification(objectsAround(setFolder), basename(setFolder), change);
