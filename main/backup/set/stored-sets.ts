// The rules of sets and slices, for every kind of store: which folders are sets, whether one is complete, and what its checks found.
// What is not a complete, undamaged set is reported as trouble or as unfinished, never as a set.

import type { Clock } from '../../../shared/clock.ts';
import { AppError } from '../../../shared/errors.ts';
import { isBackupId } from '../../../shared/model/backup.ts';
import type { Wording } from '../../../shared/text.ts';
import { errorWordingWithHint, errorPart } from '../../kit/app-error.ts';
import { mapConcurrently } from '../../kit/at-once.ts';
import { damaged } from '../../kit/damage.ts';
import type { ObjectStore } from '../stores/object-store.ts';
import { isS3ObjectArchived } from '../stores/bucket/s3-errors.ts';
import type { BackupSetStore, BackupStoreTransfer, StoredBackup, BackupStoreListing } from '../stores/set-store.ts';
import { isBucketFailure, readFailureReason, toBackupStoreError } from './errors.ts';
import { firstIncompleteFile, type LocalFile } from './files.ts';
import { MAX_MANIFEST_BYTES, MANIFEST_FILE } from './manifest.ts';
import { backupHeaderOf, parseStoredManifest, type BackupHeader } from './open-set.ts';
import type { StoredManifest } from './sealed-manifest.ts';
import {
  parseVerificationForUpdate,
  MAX_VERIFICATION_FILE_BYTES,
  EMPTY_BACKUP_VERIFICATION,
  parseBackupVerification,
  BACKUP_VERIFICATION_FILE,
  serialiseBackupVerification,
  type BackupVerification,
} from './verification.ts';

/** A remote store is not asked again sooner. What this console changes shows at once. */
const READING_LASTS_MS = 60_000;
const VERIFICATION_LASTS_MS = 10 * 60_000;
export const DAMAGED_SUFFIX = '.damaged';
export const STORE_REQUEST_CONCURRENCY = 8;

export interface StoredBackupsOptions {
  readonly objects: ObjectStore;
  readonly clock: Clock;
  /**
   * True for slices in a remote store, where one request for each would cost money. The verification of a damaged one lies in a folder
   * beside it, which the listing shows.
   */
  readonly skipsVerifications?: boolean | undefined;
  /** For a store in which only a finished set gets its name. A missing manifest is then damage, and no sign of an unfinished set. */
  readonly isFinished?: (setId: string) => Promise<boolean>;
  /** Default: the files that the manifest lists. */
  readonly filesOf?: (setId: string) => Promise<readonly LocalFile[]>;
  /** What lies beside the `complete` ones among the folders that are named like sets. */
  readonly readRest: (
    names: readonly string[],
    complete: ReadonlySet<string>,
  ) => Promise<Pick<BackupStoreListing, 'unfinished' | 'freeBytes'>>;
  readonly notFound: (setId: string) => AppError;
}

export interface StoredBackups extends Omit<BackupSetStore, keyof BackupStoreTransfer | 'id' | 'kind'> {
  /** For whoever has changed the set. */
  forget(setId: string): void;
}

type Listed = StoredBackup | { readonly trouble: Wording } | null;

export function createStoredBackups(options: StoredBackupsOptions): StoredBackups {
  const { objects, clock, skipsVerifications, isFinished, filesOf, readRest, notFound } = options;
  const headers = new Map<string, { readonly version: string; readonly header: BackupHeader }>();
  // Only of a remote store.
  const documents = new Map<string, StoredManifest>();
  const verifications = new Map<string, { readonly atMs: number; readonly found: BackupVerification }>();
  let last: { readonly atMs: number; readonly reading: BackupStoreListing } | undefined;
  let folders: ReadonlySet<string> = new Set();
  const verificationIn = (setId: string): string =>
    `${setId}${skipsVerifications ? DAMAGED_SUFFIX : ''}/${BACKUP_VERIFICATION_FILE}`;

  function forget(setId: string): void {
    for (const cache of [headers, documents, verifications]) cache.delete(setId);
    last = undefined;
  }

  async function findDocument(setId: string): Promise<StoredManifest | null> {
    if (documents.has(setId)) return documents.get(setId)!;
    const content = isBackupId(setId) ? await objects.get(manifestIn(setId), MAX_MANIFEST_BYTES) : null;
    if (content === null) return null;
    const found = parseStoredManifest(content.toString());
    const { id } = 'sealed' in found ? found.sealed : found.manifest;
    if (id !== setId) throw damaged('damage.manifest-another-set', { setId, id });
    if (objects.isRemote) documents.set(setId, found);
    return found;
  }

  async function document(setId: string): Promise<StoredManifest> {
    const found = await findDocument(setId);
    if (found) return found;
    throw (await isFinished?.(setId)) ? toBackupStoreError({ code: 'ENOENT' }, MANIFEST_FILE) : notFound(setId);
  }

  async function findHeader(setId: string): Promise<BackupHeader | null> {
    const version = objects.isRemote ? '' : (await objects.stat(manifestIn(setId)))?.version;
    if (version === undefined) return null;
    if (headers.get(setId)?.version !== version) {
      const found = await findDocument(setId);
      if (found === null) return null;
      headers.set(setId, { version, header: backupHeaderOf(found) });
    }
    return headers.get(setId)!.header;
  }

  /** Empty if the file is missing or damaged: losing it loses no data. */
  async function verificationContent(setId: string): Promise<string> {
    try {
      return (await objects.get(verificationIn(setId), MAX_VERIFICATION_FILE_BYTES))?.toString() ?? '';
    } catch (error) {
      if (isBucketFailure(error)) throw error;
      return '';
    }
  }

  async function verificationOf(setId: string): Promise<BackupVerification> {
    if (skipsVerifications && !folders.has(setId + DAMAGED_SUFFIX)) return EMPTY_BACKUP_VERIFICATION;
    const known = verifications.get(setId);
    if (known && clock.now() - known.atMs < VERIFICATION_LASTS_MS) return known.found;
    const content = await verificationContent(setId);
    const found = content === '' ? EMPTY_BACKUP_VERIFICATION : parseBackupVerification(content);
    if (objects.isRemote) verifications.set(setId, { atMs: clock.now(), found });
    return found;
  }

  async function list(name: string): Promise<Listed> {
    const troubled = (trouble: Wording): Listed => ({ trouble: errorPart('backup.trouble-with', { name, trouble }) });
    try {
      const header = await findHeader(name);
      if (header) return { header, verification: await verificationOf(name) };
      return (await isFinished?.(name)) ? troubled(errorPart('damage.file-missing', { file: MANIFEST_FILE })) : null;
    } catch (error) {
      if (error instanceof AppError && isS3ObjectArchived(error)) return troubled(errorWordingWithHint(error));
      if (isBucketFailure(error)) throw error;
      return troubled(readFailureReason(error));
    }
  }

  async function read(): Promise<BackupStoreListing> {
    if (last && clock.now() - last.atMs < READING_LASTS_MS) return last.reading;
    folders = new Set(await objects.folders());
    const names = [...folders].filter(isBackupId);
    const present = new Set(names);
    for (const setId of [...headers.keys(), ...documents.keys()]) if (!present.has(setId)) forget(setId);
    const found = await mapConcurrently(names, STORE_REQUEST_CONCURRENCY, list);
    const reading = {
      sets: found.flatMap((each) => (each !== null && 'header' in each ? [each] : [])),
      troubles: found.flatMap((each) => (each !== null && 'trouble' in each ? [each.trouble] : [])),
      ...(await readRest(names, new Set(names.filter((_, index) => found[index] !== null)))),
    };
    if (objects.isRemote) last = { atMs: clock.now(), reading };
    return reading;
  }

  const has = isFinished ?? (async (setId: string) => (await findDocument(setId)) !== null);
  async function requireSet(setId: string): Promise<void> {
    if (!(await has(setId))) throw notFound(setId);
  }

  return {
    objects,
    place: objects.location,
    read,
    expire: () => void (last = undefined),
    forget,
    document,
    has,
    async incompleteness(setId) {
      if ((await objects.stat(manifestIn(setId))) === null)
        return errorPart('damage.file-missing', { file: manifestIn(setId) });
      const files = (await filesOf?.(setId)) ?? backupHeaderOf(await document(setId)).files;
      const sizes = await objects.folder(setId).sizes(files.map(({ path }) => path));
      return firstIncompleteFile(files, (path) => sizes.get(path) ?? -1);
    },
    verification: verificationOf,
    async recordVerification(setId, change) {
      await requireSet(setId);
      const name = verificationIn(setId);
      const before = parseVerificationForUpdate(await verificationContent(setId), `${objects.location}/${name}`);
      await objects.put(name, serialiseBackupVerification({ ...before, ...change }));
      verifications.delete(setId);
      last = undefined;
    },
    async replaceManifest(setId, content) {
      await requireSet(setId);
      await objects.put(manifestIn(setId), content, { isLocked: true });
      forget(setId);
    },
  };
}

const manifestIn = (setId: string): string => `${setId}/${MANIFEST_FILE}`;
