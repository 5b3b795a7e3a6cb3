// A store in a bucket. New sets are made in a folder of this machine and then uploaded. To read a set here, it is downloaded first. A
// manifest never changes, so it is read once.

import { mkdir, readdir, rm } from 'node:fs/promises';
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
import { isSetId, listPartials, removePartial, removeUnfinishedFolder } from '../set/set-folder.ts';
import {
  NOTHING_LEARNT,
  parseVerification,
  VERIFICATION_FILE,
  verificationText,
  type Verification,
} from '../set/verification.ts';
import { describeUnfinished } from '../unfinished/journal.ts';
import { openBucket, type Bucket } from './s3-bucket.ts';
import { isArchived } from './s3-errors.ts';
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
import { fetchSet, incompletenessOf, notThere, uploadSet } from './s3-set.ts';
import type { SetStore, StoredSet, StoreReading, Unfinished } from './set-store.ts';
import type { SetDocument } from '../set/sealed-manifest.ts';
import { appError, errorAdvice, errorPart, errorWording } from '../../kit/app-error.ts';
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
  readonly madeFolder: string;
  readonly fetchedFolder: string;
  /** True for slices of the oplog: one request for each would cost money and tell nothing. */
  readonly learnsNothing?: boolean;
}

export interface OpenS3Store extends SetStore {
  close(): void;
}

export function createS3Store({ target, keys, clock, ...options }: S3StoreOptions): OpenS3Store {
  const { madeFolder, fetchedFolder, learnsNothing = false } = options;
  const bucket = openBucket(target, keys, clock);
  const documents = new Map<string, SetDocument>();
  const learntOf = new Map<string, { readonly atMs: number; readonly learnt: Verification }>();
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

  /** A set may be unfinished on this machine and in the bucket. The side that has more of it counts. */
  const describe = async (name: string): Promise<Unfinished> => {
    const here = await describeUnfinished(name, join(madeFolder, name));
    const objects = [...(await listObjects(bucket, `${here.setId}/`)).values()];
    const uploads = [...(await listUploads(bucket, `${here.setId}/`)).values()].map(({ atMs }) => atMs);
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
    const begun = [...names, ...(await uploadsOf(bucket)), ...(await readdir(madeFolder).catch(() => []))];
    const complete = new Set(names.filter((_, index) => found[index] !== null));
    const partials = (await listPartials(madeFolder).catch(() => [])).filter(({ writer }) => writer === null);
    const unfinished = new Set([
      ...begun.filter((setId) => isSetId(setId) && !complete.has(setId)),
      ...partials.map(({ name }) => name),
    ]);
    return {
      sets: found.flatMap((each) => (each === null || 'trouble' in each ? [] : [each])),
      troubles: found.flatMap((each) => (each !== null && 'trouble' in each ? [each.trouble] : [])),
      freeBytes: null,
      unfinished: await atOnce([...unfinished].sort(), ASKED_AT_ONCE, describe),
    };
  };

  const forget = (setId: string): void => {
    documents.delete(setId);
    learntOf.delete(setId);
    last = undefined;
  };

  const dropFetched = async (setId: string): Promise<void> => {
    await rm(join(fetchedFolder, setId), { recursive: true, force: true });
    await rm(join(fetchedFolder, `${setId}.partial`), { recursive: true, force: true });
  };

  const removeAll = async (setId: string): Promise<void> => {
    const objects: readonly ObjectVersion[] =
      target.objectLock === undefined
        ? [...(await listObjects(bucket, `${setId}/`)).keys()].map((path) => ({ path }))
        : await listVersions(bucket, `${setId}/`);
    const { manifest = [], rest = [] } = Object.groupBy(objects, ({ path }) =>
      path === `${setId}/${MANIFEST_FILE}` ? 'manifest' : 'rest',
    );
    await removeObjects(bucket, manifest);
    forget(setId); // from here on it is no set any more, whatever happens to the rest
    await removeObjects(bucket, rest);
    await abortUploads(bucket, `${setId}/`);
    await dropFetched(setId);
  };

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
      const next = { ...(await learnt(setId)), ...change };
      await writeObject(bucket, `${setId}/${VERIFICATION_FILE}`, verificationText(next), { isLocked: false });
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
    async folderOf(setId) {
      for (const folder of [fetchedFolder, madeFolder])
        if ((await sizeOnDisk(join(folder, setId, MANIFEST_FILE))) >= 0) return join(folder, setId);
      return null;
    },
    async fetch(setId, work) {
      const folder = join(fetchedFolder, setId);
      await fetchSet(bucket, setId, folder, work);
      return folder;
    },
    dropFetched,
    async put(setId, setFolder, work, proven) {
      forget(setId);
      if ((await find(setId)) === null) await uploadSet(bucket, setId, setFolder, { ...work, proven });
      forget(setId);
    },
    dropMade: (setId) => rm(join(madeFolder, setId), { recursive: true, force: true }),
    test: () => probeBucket(bucket),
    async removeUnfinished(name) {
      if (!isSetId(name)) {
        await removeUnfinishedFolder(madeFolder, name);
      } else {
        forget(name);
        if ((await find(name)) !== null)
          throw appError('bad_request', 'backup.complete-set-removes-only-what', { name });
        await removeAll(name);
        await rm(join(madeFolder, name), { recursive: true, force: true });
        await removePartial(madeFolder, name);
      }
      last = undefined;
    },
    lockedUntilMs: async (setId) =>
      target.objectLock === undefined ? null : lockedUntilMs(bucket, `${setId}/${MANIFEST_FILE}`),
    async replaceManifest(setId, document) {
      await writeObject(bucket, `${setId}/${MANIFEST_FILE}`, document, { isLocked: true, inDefaultClass: true });
      forget(setId);
      await dropFetched(setId); // it has the manifest of before
    },
    remove: removeAll,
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
