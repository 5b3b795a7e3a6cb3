// Sets in a remote store of any kind. They are streamed to and from it, and the manifest is written last and removed first.

import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '../../../../shared/clock.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import { isBackupId } from '../../../../shared/model/backup.ts';
import { mapConcurrently } from '../../../kit/at-once.ts';
import { ifMissing } from '../../../kit/files/missing.ts';
import { copyAsOnlyWriter } from '../../run-notes/copies-under-way.ts';
import { toBackupStoreError } from '../../set/errors.ts';
import { sizeOnDisk, sumFileSizes } from '../../set/files.ts';
import { MANIFEST_FILE } from '../../set/manifest.ts';
import { readDiskSpace } from '../room.ts';
import { backupFilesInFolder, fileSizesInFolder } from '../../set/set-files.ts';
import {
  listPartialBackups,
  partialBackupPath,
  removePartialBackup,
  requireAbandonedBackup,
  backupIdFromFolderName,
} from '../../set/set-folder.ts';
import { describeUnfinishedBackup } from '../../unfinished/journal.ts';
import { copyBackupFiles, prepareBackupCopy } from '../copy-files.ts';
import type { ListingCacheFile } from '../listing-cache.ts';
import { FIRST_VERIFICATION_FILE } from '../../set/verification.ts';
import { createRemoteDrafts } from './drafts.ts';
import { remoteBackupFiles, SmallFileCache } from './remote-files.ts';
import {
  completeRemoteBackup,
  firstMissingRemoteFile,
  backupNotInStoreError,
  OBJECT_LIST_FILE,
  readUploadedFileList,
} from './complete-set.ts';
import type { RemoveBackupOptions, BackupSetStore, UnfinishedBackup } from '../set-store.ts';
import { appError } from '../../../kit/app-error.ts';
import { removePath } from '../../../kit/platform/files.ts';
import {
  DAMAGED_SUFFIX,
  STORE_REQUEST_CONCURRENCY,
  createStoredBackups,
  type StoredBackupsOptions,
} from '../../set/stored-sets.ts';
import { unlessRefused, type RemoteObject, type RemoteStore } from './remote-store.ts';
import { requireSafeObjectName, type ObjectStore } from '../object-store.ts';

/** An id begins with its year. The folders of slices and undo logs begin with a letter. */
const SET_ID_START = '2';
/** It has several files for each collection. */
const MANY_FILES_FOLDER = 'mongo/';

export interface RemoteSetsOptions {
  readonly clock: Clock;
  readonly cache?: ListingCacheFile;
  /** Holds the journals of unfinished sets. Earlier versions made whole sets there. */
  readonly madeFolder: string;
  /** Earlier versions downloaded sets to there. */
  readonly fetchedFolder: string;
  /** True for slices of the oplog: one request for each would cost money and tell nothing. */
  readonly learnsNothing?: boolean;
}

export interface RemoteSetStore extends BackupSetStore {
  close(): void;
}

export function createRemoteSetStore(
  { id, kind }: Pick<BackupSetStore, 'id' | 'kind'>,
  remote: RemoteStore,
  { clock, cache, madeFolder, fetchedFolder, learnsNothing = false }: RemoteSetsOptions,
): RemoteSetStore {
  let cached: { readonly setId: string; readonly files: SmallFileCache } | undefined;

  /** A user who may only read the store need not see uploads. */
  const uploadsBelow = async (prefix: string) => [...((await remote.uploads?.list(prefix).catch(unlessRefused)) ?? [])];

  /**
   * A set may be unfinished on this machine and in the bucket. The side that has more of it counts. Null if neither has anything: in a
   * bucket with versions, some endpoints still list a folder whose objects are all behind delete markers.
   */
  const describe = async (name: string, isHere: boolean): Promise<UnfinishedBackup | null> => {
    const here = await describeUnfinishedBackup(name, join(madeFolder, name));
    const objects = [...(await remote.list(`${here.setId}/`)).values()];
    const uploads = (await uploadsBelow(`${here.setId}/`)).map(([, { atMs }]) => atMs);
    if (!isHere && objects.length === 0 && uploads.length === 0) return null;
    return {
      ...here,
      sizeBytes: Math.max(here.sizeBytes, sumFileSizes(objects)),
      lastWriteMs: Math.max(here.lastWriteMs, ...objects.map(({ writtenMs }) => writtenMs), ...uploads),
    };
  };

  const readRest: StoredBackupsOptions['readRest'] = async (names, complete) => {
    const namesHere = await readdir(madeFolder).catch(ifMissing<string[]>([]));
    const begun = [...names, ...namesHere];
    const partials = await listPartialBackups(madeFolder).catch(ifMissing([]));
    // The objects of a set that this machine began are listed under the name of its journal's folder, and not while it is written.
    const ownIds = new Set(partials.map(({ name }) => backupIdFromFolderName(name)));
    const abandoned = partials.filter(({ writer }) => writer === null).map(({ name }) => name);
    for (const name of abandoned.filter((each) => complete.has(backupIdFromFolderName(each))))
      await removePartialBackup(madeFolder, backupIdFromFolderName(name)); // its writer ended right after the manifest
    const unfinished = new Set([
      ...begun.filter((setId) => isBackupId(setId) && !complete.has(setId) && !ownIds.has(setId)),
      ...abandoned.filter((name) => !complete.has(backupIdFromFolderName(name))),
    ]);
    const described = await mapConcurrently([...unfinished].sort(), STORE_REQUEST_CONCURRENCY, (name) =>
      describe(name, namesHere.includes(name)),
    );
    return { freeBytes: null, unfinished: described.filter((each) => each !== null) };
  };

  const { forget, noteOwnChange, hasDamageNote, ...sets } = createStoredBackups({
    objects: objectsOf(remote),
    clock,
    cache,
    async survey(hasSets) {
      const [versions, uploads] = await Promise.all([
        hasSets ? remote.versions?.(SET_ID_START, MANY_FILES_FOLDER) : null,
        uploadsBelow(''),
      ]);
      return { versions: versions ?? new Map(), uploading: uploads.map(([path]) => path.split('/')[0]!) };
    },
    skipsVerifications: learnsNothing,
    filesOf: (setId) => readUploadedFileList(remote, setId),
    readRest,
    notFound: (setId) => backupNotInStoreError(remote, setId),
  });

  const dropFetched = async (setId: string): Promise<void> => {
    if (cached?.setId === setId) cached = undefined;
    await removePath(join(fetchedFolder, setId));
    await removePath(join(fetchedFolder, `${setId}.partial`));
  };

  const removeAll = async (setId: string, { evenIfLocked = false }: RemoveBackupOptions = {}) => {
    const objects: readonly RemoteObject[] =
      remote.lock === undefined || evenIfLocked
        ? [...(await remote.list(`${setId}/`)).keys()].map((path) => ({ path }))
        : await remote.lock.versions(`${setId}/`);
    const { manifest = [], rest = [] } = Object.groupBy(objects, ({ path }) =>
      path === `${setId}/${MANIFEST_FILE}` ? 'manifest' : 'rest',
    );
    const removal = await remote.remove(manifest);
    forget(setId); // from here on it is no set any more, whatever happens to the rest
    const notes = learnsNothing ? [...(await remote.list(`${setId}${DAMAGED_SUFFIX}/`)).keys()] : [];
    await remote.remove([...rest, ...notes.map((path) => ({ path }))]);
    await remote.uploads?.abort(`${setId}/`);
    await dropFetched(setId);
    return removal;
  };

  /** Continuous backup removes as many slices as it writes, so their objects are not listed. Anything else shows as unfinished later. */
  const removeSlice: BackupSetStore['remove'] = async (setId, options) => {
    const needsListing = (remote.lock !== undefined && !options?.evenIfLocked) || hasDamageNote(setId);
    const files = needsListing ? null : await readUploadedFileList(remote, setId).catch(discardAs('unknown', null));
    if (files === null) return removeAll(setId, options);
    const remove = (paths: readonly string[]) => remote.remove(paths.map((path) => ({ path: `${setId}/${path}` })));
    const removal = await remove([MANIFEST_FILE]);
    await noting(
      setId,
      'removed',
      remove([...files.map(({ path }) => path), OBJECT_LIST_FILE, FIRST_VERIFICATION_FILE]),
    );
    await dropFetched(setId);
    return removal;
  };

  /** After a failure, only the store can tell what it holds. */
  const noting = (setId: string, change: 'added' | 'removed', work: Promise<unknown>): Promise<void> =>
    work.then(
      () => noteOwnChange(setId, change),
      (error: unknown) => {
        forget(setId);
        throw error;
      },
    );

  const isComplete = async (setId: string): Promise<boolean> => {
    forget(setId);
    return sets.has(setId);
  };

  const removeIncomplete = async (setId: string): Promise<void> => {
    if (!(await isComplete(setId))) await removeAll(setId);
  };

  const drafts = createRemoteDrafts({ remote, clock, folder: madeFolder, removeIncomplete });

  const folderOf = async (setId: string): Promise<string | null> =>
    isBackupId(setId) && (await sizeOnDisk(join(madeFolder, setId, MANIFEST_FILE))) >= 0
      ? join(madeFolder, setId)
      : null;

  const dropMade = (setId: string): Promise<void> => removePath(join(madeFolder, setId));

  return {
    ...sets,
    id,
    kind,
    undeletableMs: remote.lock?.undeletableMs,
    async workFolder() {
      try {
        await mkdir(madeFolder, { recursive: true, mode: 0o700 });
        return { folder: madeFolder, ...(await readDiskSpace(madeFolder)) };
      } catch (error) {
        throw toBackupStoreError(error, madeFolder);
      }
    },
    folderOf,
    async files(setId, signal) {
      if (!isBackupId(setId)) throw backupNotInStoreError(remote, setId);
      const folder = await folderOf(setId);
      if (folder !== null && !(await isComplete(setId))) return backupFilesInFolder(folder);
      return remoteBackupFiles(remote, setId, { signal, cache: cached?.setId === setId ? cached.files : undefined });
    },
    cacheSmallFiles(setId) {
      cached = { setId, files: new SmallFileCache() };
    },
    dropFetched,
    // A full backup may be listed as unfinished until it is resumed. A slice is begun every few seconds.
    begin: (setId, draft) => drafts.begin(setId, draft).finally(() => learnsNothing || forget(setId)),
    async sizesOf(setId, known) {
      const here = await fileSizesInFolder((await folderOf(setId)) ?? partialBackupPath(madeFolder, setId), known);
      return new Map([...(await remoteBackupFiles(remote, setId).sizes()), ...here]);
    },
    finish: (manifest, document) => noting(manifest.id, 'added', drafts.finish(manifest, document)),
    discard: (setId) => drafts.discard(setId).finally(() => forget(setId)),
    async put(setId, source, work, proven) {
      const { signal, onBytes } = work;
      async function copy(): Promise<void> {
        const objects = remoteBackupFiles(remote, setId, { signal, onBytes, resumes: true });
        const { document, kept, rest, hashes } = await prepareBackupCopy(source, objects, work);
        const files = [...kept, ...(await copyBackupFiles({ source, target: objects, rest, hashes, signal }))];
        const missing = await firstMissingRemoteFile(remote, setId, files, signal);
        if (missing !== null) throw appError('conflict', 'backup.while-uploaded', { missing });
        await completeRemoteBackup(remote, setId, { files, document, proven, signal });
        forget(setId);
      }
      const target = { objects: sets.objects, setId, clock, signal, isComplete: () => isComplete(setId) };
      // A note would double the requests for a slice. Two writers of one send the same objects, and each appears in one step.
      if (!learnsNothing) await copyAsOnlyWriter(target, copy);
      else if (!(await isComplete(setId))) await copy();
      await dropMade(setId);
    },
    test: remote.test,
    async removeUnfinished(name) {
      const setId = backupIdFromFolderName(name);
      const partial = (await listPartialBackups(madeFolder).catch(ifMissing([]))).find(
        (each) => backupIdFromFolderName(each.name) === setId,
      );
      if (!isBackupId(name) || partial !== undefined) await requireAbandonedBackup(madeFolder, partial?.name ?? name);
      if (isBackupId(name) && (await isComplete(name)))
        throw appError('bad_request', 'backup.complete-set-removes-only-what', { name });
      await drafts.discard(setId).finally(() => forget(setId));
      await dropMade(setId);
    },
    lockedUntilMs: async (setId) => remote.lock?.expiryMs(`${setId}/${MANIFEST_FILE}`) ?? null,
    // A copy that an earlier version downloaded has the manifest of before.
    replaceManifest: (setId, document) => sets.replaceManifest(setId, document).then(() => dropFetched(setId)),
    remove: learnsNothing ? removeSlice : removeAll,
    close: remote.close,
  };
}

function objectsOf(remote: RemoteStore, end?: AbortSignal): ObjectStore {
  return {
    location: remote.location,
    isRemote: true,
    get: async (name, maxBytes) => remote.get(requireSafeObjectName(name), maxBytes, end),
    put: async (name, content, options = { isLocked: false }) =>
      remote.put(requireSafeObjectName(name), content, { ...options, ...(end && { signal: end }) }),
    stat: async (name) => remote.stat(requireSafeObjectName(name)),
    folders: async (name) => remote.folders(name === undefined ? '' : `${requireSafeObjectName(name)}/`),
    async files(name) {
      const paths = [...(await remote.list(`${requireSafeObjectName(name)}/`, end)).keys()];
      return paths.map((path) => path.slice(name.length + 1)).filter((path) => /^[^/]+$/.test(path));
    },
    async remove(names) {
      if (names.length > 0)
        await remote.remove(
          names.map((name) => ({ path: requireSafeObjectName(name) })),
          end,
        );
    },
    folder: (name, signal) => remoteBackupFiles(remote, requireSafeObjectName(name), { signal }),
    endedBy: (signal) => objectsOf(remote, signal),
  };
}
