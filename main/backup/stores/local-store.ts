// Sets in a folder of this machine. One is written under another name, and renamed when it is complete.

import { readdir, rm, stat, writeFile } from 'node:fs/promises';
import { randomUUID } from 'node:crypto';
import { dirname, join } from 'node:path';
import type { Clock } from '../../../shared/clock.ts';
import { damaged } from '../set/errors.ts';
import { MANIFEST_FILE } from '../set/manifest.ts';
import {
  isSetId,
  finishPartial,
  listPartials,
  openPartial,
  partialFolder,
  removeOwner,
  removePartial,
  requireAbandoned,
} from '../set/set-folder.ts';
import { requireRoom, roomIn, watchRoom } from '../set/room.ts';
import { describeUnfinished } from '../unfinished/journal.ts';
import { sizeOnDisk, sumOf } from '../set/files.ts';
import { folderFiles, sizesIn, type SetFiles } from '../set/set-files.ts';
import { copyFiles, prepareCopy } from './copy-files.ts';
import type { SetCopy, SetStore } from './set-store.ts';
import { appError } from '../../kit/app-error.ts';
import { removePath, renamePath, syncFolder } from '../../kit/platform/files.ts';
import { sharedText } from '../../../shared/texts/texts.ts';
import { folderObjects, inFolder, type FolderOptions } from './folder.ts';
import { storedSets } from '../set/stored-sets.ts';
import type { AppError } from '../../../shared/errors.ts';

export interface LocalStoreOptions extends FolderOptions {
  readonly id: string;
  readonly clock: Clock;
}

export function createLocalStore(options: LocalStoreOptions): SetStore {
  const { id, folder, isPart, clock } = options;
  const notFound = (setId: string): AppError => appError('not_found', 'backup.no-backup-set-2', { setId, folder });

  const folderOf = async (setId: string): Promise<string | null> => {
    if (!isSetId(setId)) return null;
    const isFolder = await stat(join(folder, setId)).then(
      (found) => found.isDirectory(),
      () => false,
    );
    return isFolder ? join(folder, setId) : null;
  };

  const requireFolder = async (setId: string): Promise<string> => {
    const found = await folderOf(setId);
    if (found !== null) return found;
    throw notFound(setId);
  };

  const sets = storedSets({
    objects: folderObjects(options),
    clock,
    notFound,
    isFinished: async (setId) => (await folderOf(setId)) !== null,
    async readRest() {
      if (isPart && (await isYetToBeMade(folder))) return { freeBytes: null, unfinished: [] };
      return inFolder(options, folder, async () => {
        const abandoned = (await listPartials(folder)).filter(({ writer }) => writer === null);
        const unfinished = await Promise.all(abandoned.map(({ name }) => describeUnfinished(name, join(folder, name))));
        return { unfinished, freeBytes: (await roomIn(folder)).freeBytes };
      });
    },
  });

  return {
    ...sets,
    id,
    kind: 'local',
    workFolder: () => inFolder(options, folder, async () => ({ folder, ...(await roomIn(folder)) })),
    folderOf,
    files: async (setId) => folderFiles(await requireFolder(setId)),
    cacheSmallFiles: () => undefined,
    dropFetched: () => Promise.resolve(),
    async begin(setId) {
      const partial = await inFolder(options, folder, () => openPartial(folder, setId, clock.now()));
      return { folder: partial, files: folderFiles(partial), watchRoom: (expected) => watchRoom(folder, expected) };
    },
    sizesOf: async (setId, known) => sizesIn((await folderOf(setId)) ?? partialFolder(folder, setId), known),
    finish: async (manifest, document) => void (await finishPartial(folder, manifest, document)),
    discard: (setId) => removePartial(folder, setId),
    put: (setId, source, work, proven) =>
      inFolder(options, setId, async () => {
        if ((await sizeOnDisk(join(folder, setId, MANIFEST_FILE))) >= 0) return;
        await copySet(setId, source, folder, clock, work);
        if (proven) await sets.recordVerification(setId, { proven });
      }),
    test: () =>
      inFolder(options, folder, async () => {
        const probe = join(folder, `.write-probe-${randomUUID()}`);
        try {
          await writeFile(probe, 'probe');
        } finally {
          await rm(probe, { force: true });
        }
        const count = (await readdir(folder)).filter(isSetId).length;
        return sharedText('tested.store', { place: folder, backups: count });
      }),
    async removeUnfinished(name) {
      await requireAbandoned(folder, name);
      await removePath(join(folder, name));
    },
    lockedUntilMs: () => Promise.resolve(null),
    remove: (setId) =>
      inFolder(options, setId, async () => {
        const partial = partialFolder(folder, setId);
        const setFolder = await requireFolder(setId);
        await removePath(partial); // of a copy that was begun again
        await renamePath(setFolder, partial);
        await syncFolder(folder);
        await removePath(partial);
      }),
  };
}

/**
 * Every copied file is read back and compared; the manifest comes last. After a failure the folder belongs to nobody: it can be removed,
 * and the next try goes on from it.
 */
async function copySet(id: string, source: SetFiles, storeFolder: string, clock: Clock, work: SetCopy): Promise<void> {
  const { signal, onBytes } = work;
  const partial = await openPartial(storeFolder, id, clock.now());
  try {
    const target = folderFiles(partial);
    const { document, kept, rest, hashes } = await prepareCopy(source, target, work);
    await requireRoom(storeFolder, sumOf(rest));
    const room = watchRoom(storeFolder, sumOf(rest));
    const beforeWrite = (bytes: number): Promise<void> => room.require(bytes).then(() => onBytes?.(bytes));
    const copied = await copyFiles({ source, target, rest, hashes, signal, beforeWrite });
    const intact = await target.intact(copied, signal);
    const wrong = copied.find(({ path }) => !intact.has(path));
    if (wrong) throw damaged('damage.copy-in-not-what-written', { path: wrong.path, storeFolder });
    await finishPartial(storeFolder, { id, files: [...kept, ...copied] }, document);
  } catch (error) {
    await removeOwner(partial);
    throw error;
  }
}

/** The store's folder is missing, but its parent exists. */
async function isYetToBeMade(folder: string): Promise<boolean> {
  const isThere = async (path: string): Promise<boolean> =>
    stat(path).then(
      () => true,
      (error: NodeJS.ErrnoException) => error.code !== 'ENOENT',
    );
  return !(await isThere(folder)) && (await isThere(dirname(folder)));
}
