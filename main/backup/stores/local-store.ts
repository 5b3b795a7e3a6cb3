// A store in a folder of this machine. A folder that is not a complete, undamaged set is reported as trouble, never as a set.

import { existsSync } from 'node:fs';
import { mkdir, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { randomUUID } from 'node:crypto';
import { dirname, join } from 'node:path';
import type { Clock } from '../../../shared/clock.ts';
import { damaged, reasonOf, storeError } from '../set/errors.ts';
import { headerOf, readSetDocument, type SetHeader } from '../set/open-set.ts';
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
import { readPlain, replacePlain } from '../../kit/files/plain-file.ts';
import { readVerification, writeVerification } from '../set/verification.ts';
import { describeUnfinished } from '../unfinished/journal.ts';
import { firstIncomplete, isMissing, sizeOnDisk, sumOf } from '../set/files.ts';
import { folderFiles, sizesIn, type SetFiles } from '../set/set-files.ts';
import { copyFiles, prepareCopy } from './copy-files.ts';
import type { SetCopy, SetStore, StoredSet } from './set-store.ts';
import { appError, errorPart, errorWording } from '../../kit/app-error.ts';
import { removePath, renamePath, syncFolder } from '../../kit/platform/files.ts';
import { sharedText } from '../../../shared/texts/texts.ts';
import type { Wording } from '../../../shared/text.ts';

export interface LocalStoreOptions {
  readonly id: string;
  readonly folder: string;
  /** True if folders above it may be made, too. That holds inside the console's own data folder. */
  readonly makesParents: boolean;
  /** True if it lies inside another store. It is then made on the first write, and reading makes nothing. */
  readonly isPart?: boolean;
  readonly clock: Clock;
}

const LARGEST_NOTE_BYTES = 64 * 1024;

type Known = { readonly stamp: string } & ({ readonly header: SetHeader } | { readonly trouble: Wording });

export function createLocalStore({ id, folder, makesParents, isPart, clock }: LocalStoreOptions): SetStore {
  /** What a manifest said, by set folder. It is read again when its time of change differs. */
  const known = new Map<string, Known>();

  /** Makes only the store's own folder. If the parent is missing, a disk is not mounted or the path is wrong. */
  const openFolder = async (): Promise<void> => {
    // In JSON, "C:\backups\new" is valid, and holds a backspace and a line feed.
    if (!isPart && /\p{Cc}/u.test(folder) && !existsSync(folder)) {
      throw appError('bad_request', 'backup.control-character-in-folder', { folder: JSON.stringify(folder) });
    }
    try {
      await mkdir(folder, { recursive: makesParents, mode: 0o700 });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  };

  const told = async <Answer>(path: string, work: () => Promise<Answer>): Promise<Answer> => {
    try {
      await openFolder();
      return await work();
    } catch (error) {
      throw storeError(error, path);
    }
  };

  const knownManifest = async (setFolder: string): Promise<Known> => {
    try {
      const { mtimeMs, size, ino } = await stat(join(setFolder, MANIFEST_FILE));
      const stamp = `${mtimeMs}:${size}:${ino}`;
      const before = known.get(setFolder);
      if (before?.stamp === stamp) return before;
      const now = await readSetDocument(setFolder).then(
        (document) => ({ stamp, header: headerOf(document) }),
        (error: unknown) => ({ stamp, trouble: reasonOf(error) }),
      );
      known.set(setFolder, now);
      return now;
    } catch (error) {
      if (isMissing(error)) return { stamp: '', trouble: errorPart('damage.file-missing', { file: MANIFEST_FILE }) };
      return { stamp: '', trouble: errorWording(storeError(error, MANIFEST_FILE)) };
    }
  };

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
    throw appError('not_found', 'backup.no-backup-set-2', { setId, folder });
  };

  return {
    id,
    kind: 'local',
    place: folder,
    async read() {
      if (isPart && (await isYetToBeMade(folder))) return { sets: [], troubles: [], freeBytes: null, unfinished: [] };
      return told(folder, async () => {
        const [names, partials, { freeBytes }] = await Promise.all([
          readdir(folder),
          listPartials(folder),
          roomIn(folder),
        ]);
        const sets: StoredSet[] = [];
        const troubles: Wording[] = [];
        const listed = new Set(names.map((name) => join(folder, name)));
        for (const setFolder of known.keys()) if (!listed.has(setFolder)) known.delete(setFolder);
        for (const name of names.filter(isSetId)) {
          const setFolder = join(folder, name);
          const found = await knownManifest(setFolder);
          if ('trouble' in found && (await folderOf(name)) === null) continue; // removed since it was listed
          if ('trouble' in found) troubles.push(errorPart('backup.trouble-with', { name, trouble: found.trouble }));
          else if (found.header.id !== name)
            troubles.push(errorPart('damage.manifest-another-set', { setId: name, id: found.header.id }));
          else sets.push({ header: found.header, learnt: await readVerification(setFolder) });
        }
        const unfinished = await Promise.all(
          partials
            .filter(({ writer }) => writer === null)
            .map(({ name }) => describeUnfinished(name, join(folder, name))),
        );
        return { sets, troubles, freeBytes, unfinished };
      });
    },
    expire: () => undefined,
    document: async (setId) => readSetDocument(await requireFolder(setId)),
    has: async (setId) => (await folderOf(setId)) !== null,
    async incompleteness(setId) {
      const setFolder = await requireFolder(setId);
      const { files } = headerOf(await readSetDocument(setFolder));
      return firstIncomplete(files, (path) => sizeOnDisk(join(setFolder, path)));
    },
    learnt: async (setId) => readVerification(await requireFolder(setId)),
    learn: async (setId, change) => writeVerification(await requireFolder(setId), change),
    workFolder: () => told(folder, async () => ({ folder, ...(await roomIn(folder)) })),
    folderOf,
    files: async (setId) => folderFiles(await requireFolder(setId)),
    cacheSmallFiles: () => undefined,
    dropFetched: () => Promise.resolve(),
    async begin(setId) {
      const partial = await told(folder, () => openPartial(folder, setId, clock.now()));
      return { folder: partial, files: folderFiles(partial), watchRoom: (expected) => watchRoom(folder, expected) };
    },
    sizesOf: async (setId, known) => sizesIn((await folderOf(setId)) ?? partialFolder(folder, setId), known),
    finish: async (manifest, document) => void (await finishPartial(folder, manifest, document)),
    discard: (setId) => removePartial(folder, setId),
    put: (setId, source, work, proven) =>
      told(setId, async () => {
        if ((await sizeOnDisk(join(folder, setId, MANIFEST_FILE))) >= 0) return;
        await copySet(setId, source, folder, clock, work);
        if (proven) await writeVerification(join(folder, setId), { proven });
      }),
    test: () =>
      told(folder, async () => {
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
    readNote: (name) =>
      readPlain(join(folder, name), { mostBytes: LARGEST_NOTE_BYTES }).then(String, (error: unknown) => {
        if (isMissing(error)) return null;
        throw storeError(error, join(folder, name));
      }),
    writeNote: (name, content) => told(folder, () => replacePlain(join(folder, name), content)),
    lockedUntilMs: () => Promise.resolve(null),
    replaceManifest: (setId, document) =>
      told(setId, async () => {
        const setFolder = await requireFolder(setId);
        await replacePlain(join(setFolder, MANIFEST_FILE), document);
        await syncFolder(setFolder);
      }),
    remove: (setId) =>
      told(setId, async () => {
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
