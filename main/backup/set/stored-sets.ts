// The rules of sets and slices, for every kind of store: which folders are sets, whether one is complete, and what its checks found.
// What is not a complete, undamaged set is reported as trouble or as unfinished, never as a set.

import { randomUUID } from 'node:crypto';
import { posix } from 'node:path';
import type { Clock } from '../../../shared/clock.ts';
import { AppError } from '../../../shared/errors.ts';
import { isBackupId } from '../../../shared/model/backup.ts';
import type { Wording } from '../../../shared/text.ts';
import { errorWordingWithHint, errorPart } from '../../kit/app-error.ts';
import { mapConcurrently } from '../../kit/at-once.ts';
import { damaged } from '../../kit/damage.ts';
import { ListingCache, type ListingCacheFile } from '../stores/listing-cache.ts';
import type { ObjectStore } from '../stores/object-store.ts';
import {
  addVerification,
  readStoredVerification,
  verificationFilesAmong,
} from '../stores/joined/verification-files.ts';
import { isS3ObjectArchived } from '../stores/bucket/s3-errors.ts';
import type { BackupSetStore, BackupStoreTransfer, StoredBackup, BackupStoreListing } from '../stores/set-store.ts';
import { isBucketFailure, readFailureReason, toBackupStoreError } from './errors.ts';
import { firstIncompleteFile, type LocalFile } from './files.ts';
import { MAX_MANIFEST_BYTES, MANIFEST_FILE } from './manifest.ts';
import { backupHeaderOf, listedHeaderOf, parseStoredManifest } from './open-set.ts';
import type { StoredManifest } from './sealed-manifest.ts';
import { EMPTY_BACKUP_VERIFICATION, isVerificationFile, type BackupVerification } from './verification.ts';

/** A remote store is not listed again sooner, unless `expire` is called. What this console changes shows at once. */
const LISTING_LASTS_MS = 60_000;
const SURVEY_LASTS_MS = 10 * 60_000;
/** The files are small, so a bucket's round trips and the waking of the file system's threads cost more than reading them. */
const LISTING_CONCURRENCY = 32;
const KEPT_MANIFESTS = 16;
export const DAMAGED_SUFFIX = '.damaged';
export const STORE_REQUEST_CONCURRENCY = 8;

/** What a remote store tells beside the names of its folders, at the cost of several requests. */
export interface StoreSurvey {
  /** By the name of a file. One that is absent here is read. */
  readonly versions: ReadonlyMap<string, string>;
  /** The folders that have unfinished uploads. */
  readonly uploading: readonly string[];
}

export interface StoredBackupsOptions {
  readonly objects: ObjectStore;
  readonly clock: Clock;
  readonly cache?: ListingCacheFile | undefined;
  /** Only of a remote store. */
  readonly survey?: (hasSets: boolean) => Promise<StoreSurvey>;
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
  /** For whoever has just completed or removed the set. The store need not be listed for that. */
  noteOwnChange(setId: string, change: 'added' | 'removed'): void;
  /** Of a slice, by the last listing. */
  hasDamageNote(setId: string): boolean;
}

type Listed = StoredBackup | { readonly trouble: Wording; readonly isDamage: boolean } | null;

interface Listing {
  readonly atMs: number;
  readonly folders: Promise<readonly string[]>;
  /** Since it was asked for. */
  readonly ownChanges: Map<string, 'added' | 'removed'>;
  rest?: Awaited<ReturnType<StoredBackupsOptions['readRest']>>;
  reading?: Promise<BackupStoreListing> | undefined;
}

interface Versions {
  /** Undefined for a file that does not exist. */
  of(name: string): Promise<string | undefined> | string;
  /** At least the files of the verification. Undefined if only a request would tell. */
  filesIn(folder: string): Promise<readonly string[]> | readonly string[] | undefined;
}

export function createStoredBackups(options: StoredBackupsOptions): StoredBackups {
  const { objects, clock, skipsVerifications, isFinished, filesOf, readRest, notFound } = options;
  const cache = new ListingCache(options.cache);
  // Only of a remote store.
  const documents = new Map<string, StoredManifest>();
  let listing: Listing | undefined;
  let survey: { readonly atMs: number; readonly id: string; readonly found: Promise<StoreSurvey> } | undefined;
  let listedIds = new Set<string>();
  let folders: ReadonlySet<string> = new Set();
  const verificationIn = (setId: string): string => (skipsVerifications ? setId + DAMAGED_SUFFIX : setId);
  const mayHaveVerification = (setId: string): boolean => !skipsVerifications || folders.has(setId + DAMAGED_SUFFIX);
  const ageMs = (asked?: { readonly atMs: number }): number => Math.abs(clock.now() - (asked?.atMs ?? Infinity));

  function expire(): void {
    [listing, survey] = [undefined, undefined];
  }

  function forget(setId: string): void {
    documents.delete(setId);
    listedIds.delete(setId);
    expire();
  }

  async function readDocument(setId: string): Promise<StoredManifest | null> {
    const content = isBackupId(setId) ? await objects.get(manifestIn(setId), MAX_MANIFEST_BYTES) : null;
    if (content === null) return null;
    const found = parseStoredManifest(content.toString());
    const { id } = 'sealed' in found ? found.sealed : found.manifest;
    if (id !== setId) throw damaged('damage.manifest-another-set', { setId, id });
    return found;
  }

  async function findDocument(setId: string): Promise<StoredManifest | null> {
    const found = documents.get(setId) ?? (await readDocument(setId));
    if (found && objects.isRemote) documents.set(setId, found);
    if (documents.size > KEPT_MANIFESTS) documents.delete(documents.keys().next().value!);
    return found;
  }

  async function document(setId: string): Promise<StoredManifest> {
    const found = await findDocument(setId);
    if (found) return found;
    throw (await isFinished?.(setId)) ? toBackupStoreError({ code: 'ENOENT' }, MANIFEST_FILE) : notFound(setId);
  }

  async function listedVerification(setId: string, versions: Versions): Promise<BackupVerification | null> {
    const folder = verificationIn(setId);
    const listed = await versions.filesIn(folder);
    const names = listed && verificationFilesAmong(listed);
    if (names?.length === 0) return null;
    const stamps = (names ?? ['']).map(async (name) => `${name} ${await versions.of(`${folder}/${name}`)}`);
    const version = (await Promise.all(stamps)).join();
    return cache.get(`${folder}/verification`, version, () => readStoredVerification(objects, folder, names));
  }

  async function list(name: string, versions: Versions): Promise<Listed> {
    const troubled = (trouble: Wording, isDamage = true): Listed => ({
      trouble: errorPart('backup.trouble-with', { name, trouble }),
      isDamage,
    });
    try {
      const version = await versions.of(manifestIn(name));
      const readHeader = () => readDocument(name).then((found) => found && listedHeaderOf(found));
      const header = version !== undefined && (await cache.get(manifestIn(name), version, readHeader));
      if (header) {
        const found = mayHaveVerification(name) && (await listedVerification(name, versions));
        return { header, verification: found || EMPTY_BACKUP_VERIFICATION };
      }
      return (await isFinished?.(name)) ? troubled(errorPart('damage.file-missing', { file: MANIFEST_FILE })) : null;
    } catch (error) {
      if (error instanceof AppError && isS3ObjectArchived(error)) return troubled(errorWordingWithHint(error), false);
      if (isBucketFailure(error)) throw error;
      return troubled(readFailureReason(error), !(error instanceof AppError && error.code === 'unsupported'));
    }
  }

  async function readVersions(hasSets: boolean): Promise<Versions & { readonly uploading: readonly string[] }> {
    if (!options.survey)
      return { of: async (name) => (await objects.stat(name))?.version, filesIn: objects.files, uploading: [] };
    if (!survey || ageMs(survey) >= SURVEY_LASTS_MS)
      survey = { atMs: clock.now(), id: randomUUID(), found: options.survey(hasSets) };
    const { id, found } = survey;
    const { versions, uploading } = await found;
    const ofVerifications = [...versions.keys()].filter((path) => isVerificationFile(posix.basename(path)));
    const byFolder = Map.groupBy(ofVerifications, (path) => posix.dirname(path));
    return {
      of: (name) => versions.get(name) ?? id, // a file without a version is cached until the next survey
      filesIn: (folder) => byFolder.get(folder)?.map((path) => posix.basename(path)),
      uploading,
    };
  }

  async function readSets(from: Listing): Promise<BackupStoreListing> {
    const listed = await from.folders;
    const { uploading, ...versions } = await readVersions(listed.some(isBackupId));
    const isPresent = (name: string): boolean => from.ownChanges.get(name) !== 'removed';
    folders = new Set([...listed, ...from.ownChanges.keys()].filter(isPresent));
    const names = [...folders].filter(isBackupId);
    // A command that ends before a large store is read leaves the next one less to do.
    const found = await mapConcurrently(names, LISTING_CONCURRENCY, (name) => list(name, versions)).finally(() =>
      cache.keepOnly(folders),
    );
    const sets = found.flatMap((each) => (each !== null && 'header' in each ? [each] : []));
    const complete = new Set(names.filter((_, index) => found[index] !== null));
    if (from === listing) listedIds = new Set(sets.map(({ header }) => header.id).filter(isPresent));
    const { unfinished, freeBytes } = (from.rest ??= await readRest([...names, ...uploading], complete));
    return {
      sets,
      troubles: found.flatMap((each) => (each !== null && 'trouble' in each ? [each.trouble] : [])),
      damagedManifests: names.filter((_, index) => found[index] && 'isDamage' in found[index] && found[index].isDamage),
      unfinished: objects.isRemote
        ? unfinished.filter(({ setId }) => !complete.has(setId) && isPresent(setId))
        : unfinished,
      freeBytes,
    };
  }

  function read(): Promise<BackupStoreListing> {
    if (!listing || ageMs(listing) >= LISTING_LASTS_MS) {
      listing = { atMs: clock.now(), folders: objects.folders(), ownChanges: new Map() };
      documents.clear();
      // A folder is read anew each time. Only callers that ask at the same moment share a reading.
      if (!objects.isRemote) process.nextTick(expire);
    }
    return (listing.reading ??= readSets(listing).catch((error: unknown) => {
      expire();
      throw error;
    }));
  }

  const has = isFinished ?? (async (setId: string) => listedIds.has(setId) || (await findDocument(setId)) !== null);
  async function requireSet(setId: string): Promise<void> {
    if (!(await has(setId))) throw notFound(setId);
  }

  return {
    objects,
    place: objects.location,
    read,
    expire({ rereadsFiles = false } = {}) {
      if (rereadsFiles && !objects.isRemote) cache.clear();
      expire();
    },
    forget,
    noteOwnChange(setId, change) {
      documents.delete(setId);
      listedIds.delete(setId);
      listing?.ownChanges.set(setId, change);
      if (listing) listing.reading = undefined;
    },
    hasDamageNote: (setId) => folders.has(setId + DAMAGED_SUFFIX),
    document,
    has,
    async incompleteness(setId) {
      if ((await objects.stat(manifestIn(setId))) === null)
        return errorPart('damage.file-missing', { file: manifestIn(setId) });
      const files = (await filesOf?.(setId)) ?? backupHeaderOf(await document(setId)).files;
      const sizes = await objects.folder(setId).sizes(files.map(({ path }) => path));
      return firstIncompleteFile(files, (path) => sizes.get(path) ?? -1);
    },
    verification: async (setId) =>
      mayHaveVerification(setId) ? readStoredVerification(objects, verificationIn(setId)) : EMPTY_BACKUP_VERIFICATION,
    async recordVerification(setId, change) {
      await requireSet(setId);
      await addVerification(objects, verificationIn(setId), change);
      expire();
    },
    async replaceManifest(setId, content) {
      await requireSet(setId);
      await objects.put(manifestIn(setId), content, { isLocked: true });
      forget(setId);
    },
  };
}

const manifestIn = (setId: string): string => `${setId}/${MANIFEST_FILE}`;
