// A store in a bucket. Sets are streamed to and from it. A manifest never changes, so it is read once.

import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '../../../shared/clock.ts';
import { AppError } from '../../../shared/errors.ts';
import type { S3Store, StoreKeys } from '../../../shared/model/profile.ts';
import { atOnce } from '../../kit/at-once.ts';
import { damaged, storeError } from '../set/errors.ts';
import { sizeOnDisk, sumOf } from '../set/files.ts';
import { MANIFEST_FILE } from '../set/manifest.ts';
import { headerOf, parseSetDocument } from '../set/open-set.ts';
import { roomIn } from '../set/room.ts';
import { folderFiles, sizesIn } from '../set/set-files.ts';
import { isSetId, listPartials, partialFolder, removePartial, requireAbandoned, setIdIn } from '../set/set-folder.ts';
import {
  NOTHING_LEARNT,
  changeableVerification,
  parseVerification,
  VERIFICATION_FILE,
  verificationText,
  type Verification,
} from '../set/verification.ts';
import { describeUnfinished } from '../unfinished/journal.ts';
import { copyFiles, prepareCopy } from './copy-files.ts';
import { openBucket, type Bucket } from './s3-bucket.ts';
import { createDrafts } from './s3-drafts.ts';
import { isArchived } from './s3-errors.ts';
import { bucketFiles, SmallFileCache } from './s3-files.ts';
import {
  abortUploads,
  listFolders,
  listObjects,
  listUploads,
  listVersions,
  lockedUntilMs,
  readText,
  removeObjects,
  writeObject,
  type ObjectVersion,
} from './s3-objects.ts';
import { probeBucket } from './s3-probe.ts';
import { completeSet, firstMissing, incompletenessOf, notThere } from './s3-set.ts';
import type { Removing, SetStore, StoredSet, StoreReading, Unfinished } from './set-store.ts';
import type { SetDocument } from '../set/sealed-manifest.ts';
import { appError, errorAdvice, errorPart, errorWording } from '../../kit/app-error.ts';
import { removePath } from '../../kit/platform/files.ts';
import type { Wording } from '../../../shared/text.ts';

/** Every request costs money, so a bucket is not read again sooner. What this console changes shows at once. */
const READING_LASTS_MS = 60_000;
const LEARNT_LASTS_MS = 10 * 60_000;
const ASKED_AT_ONCE = 8;

export interface S3StoreOptions {
  readonly target: S3Store;
  /** The keys of this store, if the console knows them. */
  readonly keys: StoreKeys | undefined;
  readonly clock: Clock;
  /** Holds the journals of unfinished sets. Earlier versions made whole sets there. */
  readonly madeFolder: string;
  /** Earlier versions downloaded sets to there. */
  readonly fetchedFolder: string;
  /** True for slices of the oplog: one request for each would cost money and tell nothing. */
  readonly learnsNothing?: boolean;
  /** How long the endpoint may be silent in one attempt. Default: a minute. */
  readonly silenceMs?: number;
}

export interface OpenS3Store extends SetStore {
  close(): void;
}

export function createS3Store({ target, keys, clock, ...options }: S3StoreOptions): OpenS3Store {
  const { madeFolder, fetchedFolder, learnsNothing = false } = options;
  const bucket = openBucket(target, keys, clock, options.silenceMs);
  const documents = new Map<string, SetDocument>();
  const learntOf = new Map<string, { readonly atMs: number; readonly learnt: Verification }>();
  let cached: { readonly setId: string; readonly files: SmallFileCache } | undefined;
  let last: { readonly atMs: number; readonly reading: StoreReading } | undefined;

  const find = async (setId: string): Promise<SetDocument | null> => {
    const known = documents.get(setId);
    if (known) return known;
    const content = isSetId(setId) ? await readText(bucket, `${setId}/${MANIFEST_FILE}`) : null;
    if (content === null) return null;
    const read = parseSetDocument(content);
    const { id } = headerOf(read);
    if (id !== setId) throw damaged('damage.manifest-another-set', { setId, id });
    documents.set(setId, read);
    return read;
  };

  const learnt = async (setId: string): Promise<Verification> => {
    if (learnsNothing) return NOTHING_LEARNT;
    const known = learntOf.get(setId);
    if (known && clock.now() - known.atMs < LEARNT_LASTS_MS) return known.learnt;
    const read = parseVerification((await readText(bucket, `${setId}/${VERIFICATION_FILE}`)) ?? '');
    learntOf.set(setId, { atMs: clock.now(), learnt: read });
    return read;
  };

  /**
   * A set may be unfinished on this machine and in the bucket. The side that has more of it counts. Null if neither has anything: in a
   * bucket with versions, some endpoints still list a folder whose objects are all behind delete markers.
   */
  const describe = async (name: string, isHere: boolean): Promise<Unfinished | null> => {
    const here = await describeUnfinished(name, join(madeFolder, name));
    const objects = [...(await listObjects(bucket, `${here.setId}/`)).values()];
    const uploads = [...(await listUploads(bucket, `${here.setId}/`)).values()].map(({ atMs }) => atMs);
    if (!isHere && objects.length === 0 && uploads.length === 0) return null;
    return {
      ...here,
      sizeBytes: Math.max(here.sizeBytes, sumOf(objects)),
      lastWriteMs: Math.max(here.lastWriteMs, ...objects.map(({ writtenMs }) => writtenMs), ...uploads),
    };
  };

  const readNow = async (): Promise<StoreReading> => {
    const names = (await listFolders(bucket)).filter(isSetId);
    for (const setId of documents.keys()) if (!names.includes(setId)) forget(setId);
    const found = await atOnce(
      names,
      ASKED_AT_ONCE,
      async (setId): Promise<StoredSet | { readonly trouble: Wording } | null> => {
        try {
          const document = await find(setId);
          return document && { header: headerOf(document), learnt: await learnt(setId) };
        } catch (error) {
          if (!(error instanceof AppError)) throw error;
          if (isArchived(error))
            return { trouble: errorPart('backup.trouble-with', { name: setId, trouble: errorAdvice(error) }) };
          if (error.code === 'damaged' || error.code === 'unsupported')
            return { trouble: errorPart('backup.trouble-with', { name: setId, trouble: errorWording(error) }) };
          throw error;
        }
      },
    );
    const namesHere = await readdir(madeFolder).catch((): string[] => []);
    const begun = [...names, ...(await uploadsOf(bucket)), ...namesHere];
    const complete = new Set(names.filter((_, index) => found[index] !== null));
    const partials = await listPartials(madeFolder).catch(() => []);
    // The objects of a set that this machine began are listed under the name of its journal's folder, and not while it is written.
    const ownIds = new Set(partials.map(({ name }) => setIdIn(name)));
    const abandoned = partials.filter(({ writer }) => writer === null).map(({ name }) => name);
    for (const name of abandoned.filter((each) => complete.has(setIdIn(each))))
      await removePartial(madeFolder, setIdIn(name)); // its writer ended right after the manifest
    const unfinished = new Set([
      ...begun.filter((setId) => isSetId(setId) && !complete.has(setId) && !ownIds.has(setId)),
      ...abandoned.filter((name) => !complete.has(setIdIn(name))),
    ]);
    const described = await atOnce([...unfinished].sort(), ASKED_AT_ONCE, (name) =>
      describe(name, namesHere.includes(name)),
    );
    return {
      sets: found.flatMap((each) => (each === null || 'trouble' in each ? [] : [each])),
      troubles: found.flatMap((each) => (each !== null && 'trouble' in each ? [each.trouble] : [])),
      freeBytes: null,
      unfinished: described.filter((each) => each !== null),
    };
  };

  const forget = (setId: string): void => {
    documents.delete(setId);
    learntOf.delete(setId);
    last = undefined;
  };

  const dropFetched = async (setId: string): Promise<void> => {
    if (cached?.setId === setId) cached = undefined;
    await removePath(join(fetchedFolder, setId));
    await removePath(join(fetchedFolder, `${setId}.partial`));
  };

  const removeAll = async (setId: string, { evenIfLocked = false }: Removing = {}) => {
    const objects: readonly ObjectVersion[] =
      target.objectLock === undefined || evenIfLocked
        ? [...(await listObjects(bucket, `${setId}/`)).keys()].map((path) => ({ path }))
        : await listVersions(bucket, `${setId}/`);
    const { manifest = [], rest = [] } = Object.groupBy(objects, ({ path }) =>
      path === `${setId}/${MANIFEST_FILE}` ? 'manifest' : 'rest',
    );
    const removal = await removeObjects(bucket, manifest);
    forget(setId); // from here on it is no set any more, whatever happens to the rest
    await removeObjects(bucket, rest);
    await abortUploads(bucket, `${setId}/`);
    await dropFetched(setId);
    return removal;
  };

  const isComplete = async (setId: string): Promise<boolean> => {
    forget(setId);
    return (await find(setId)) !== null;
  };

  const removeIncomplete = async (setId: string): Promise<void> => {
    if (!(await isComplete(setId))) await removeAll(setId);
  };

  const drafts = createDrafts({ bucket, folder: madeFolder, removeIncomplete });

  const folderOf = async (setId: string): Promise<string | null> =>
    isSetId(setId) && (await sizeOnDisk(join(madeFolder, setId, MANIFEST_FILE))) >= 0 ? join(madeFolder, setId) : null;

  const dropMade = (setId: string): Promise<void> => removePath(join(madeFolder, setId));

  return {
    id: target.id,
    kind: 's3',
    place: bucket.place,
    async read() {
      if (last && clock.now() - last.atMs < READING_LASTS_MS) return last.reading;
      const reading = await readNow();
      last = { atMs: clock.now(), reading };
      return reading;
    },
    expire() {
      last = undefined;
    },
    async document(setId) {
      const found = await find(setId);
      if (found) return found;
      throw notThere(bucket, setId);
    },
    has: async (setId) => (await find(setId)) !== null,
    incompleteness: (setId) => incompletenessOf(bucket, setId),
    learnt,
    async learn(setId, change) {
      learntOf.delete(setId);
      const key = `${setId}/${VERIFICATION_FILE}`;
      const next = {
        ...changeableVerification(learnsNothing ? '' : ((await readText(bucket, key)) ?? ''), key),
        ...change,
      };
      await writeObject(bucket, key, verificationText(next), { isLocked: false });
      learntOf.set(setId, { atMs: clock.now(), learnt: next });
      last = undefined;
    },
    async workFolder() {
      try {
        await mkdir(madeFolder, { recursive: true, mode: 0o700 });
        return { folder: madeFolder, ...(await roomIn(madeFolder)) };
      } catch (error) {
        throw storeError(error, madeFolder);
      }
    },
    folderOf,
    async files(setId, signal) {
      if (!isSetId(setId)) throw notThere(bucket, setId);
      const folder = await folderOf(setId);
      if (folder !== null && !(await isComplete(setId))) return folderFiles(folder);
      return bucketFiles(bucket, setId, { signal, cache: cached?.setId === setId ? cached.files : undefined });
    },
    cacheSmallFiles(setId) {
      cached = { setId, files: new SmallFileCache() };
    },
    dropFetched,
    begin: (setId, draft) => drafts.begin(setId, draft).finally(() => forget(setId)),
    async sizesOf(setId, known) {
      const here = await sizesIn((await folderOf(setId)) ?? partialFolder(madeFolder, setId), known);
      return new Map([...(await bucketFiles(bucket, setId).sizes()), ...here]);
    },
    finish: (manifest, document) => drafts.finish(manifest, document).finally(() => forget(manifest.id)),
    discard: (setId) => drafts.discard(setId).finally(() => forget(setId)),
    async put(setId, source, work, proven) {
      if (!(await isComplete(setId))) {
        const { signal, onBytes } = work;
        const objects = bucketFiles(bucket, setId, { signal, onBytes, resumes: true });
        const { document, kept, rest, hashes } = await prepareCopy(source, objects, work);
        const files = [...kept, ...(await copyFiles({ source, target: objects, rest, hashes, signal }))];
        const missing = await firstMissing(bucket, setId, files, signal);
        if (missing !== null) throw appError('conflict', 'backup.while-uploaded', { missing });
        await completeSet(bucket, setId, { files, document, proven, signal });
        forget(setId);
      }
      await dropMade(setId);
    },
    test: () => probeBucket(bucket),
    async removeUnfinished(name) {
      const setId = setIdIn(name);
      const partial = (await listPartials(madeFolder).catch(() => [])).find((each) => setIdIn(each.name) === setId);
      if (!isSetId(name) || partial !== undefined) await requireAbandoned(madeFolder, partial?.name ?? name);
      if (isSetId(name) && (await isComplete(name)))
        throw appError('bad_request', 'backup.complete-set-removes-only-what', { name });
      await drafts.discard(setId).finally(() => forget(setId));
      await dropMade(setId);
    },
    lockedUntilMs: async (setId) =>
      target.objectLock === undefined ? null : lockedUntilMs(bucket, `${setId}/${MANIFEST_FILE}`),
    async replaceManifest(setId, document) {
      await writeObject(bucket, `${setId}/${MANIFEST_FILE}`, document, { isLocked: true, inDefaultClass: true });
      forget(setId);
      await dropFetched(setId); // it has the manifest of before
    },
    remove: removeAll,
    readNote: (name) => readText(bucket, name),
    writeNote: async (name, content) => void (await writeObject(bucket, name, content, { isLocked: false })),
    close: bucket.close,
  };
}

/** Sets with a file that is being uploaded, or was when the upload broke off. */
async function uploadsOf(bucket: Bucket): Promise<readonly string[]> {
  try {
    return [...(await listUploads(bucket, '')).keys()].map((path) => path.split('/')[0]!).filter(isSetId);
  } catch (error) {
    // A user who may only read the bucket need not see uploads.
    if (error instanceof AppError && (error.code === 'denied' || error.code === 'unsupported')) return [];
    throw error;
  }
}
