// A whole set in a bucket. It has the same files as a folder, plus `objects.json`, which lists every file with its size and hash, and last
// of all the manifest. Without a manifest it is not a set.

import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { AppError } from '../../../shared/errors.ts';
import { atOnce } from '../../kit/at-once.ts';
import { damaged, storeError } from '../set/errors.ts';
import { filesOfSet, firstIncomplete, sumOf } from '../set/files.ts';
import { MANIFEST_FILE, readManifestText, StoredFile } from '../set/manifest.ts';
import { requireRoom } from '../set/room.ts';
import { NOTHING_LEARNT, VERIFICATION_FILE, verificationText, type Verification } from '../set/verification.ts';
import type { Bucket } from './s3-bucket.ts';
import { fetchFile, uploadFile } from './s3-files.ts';
import { listObjects, readText, writeObject, type StoredObject } from './s3-objects.ts';
import type { SetWork } from './set-store.ts';
import { appError, errorPart } from '../../kit/app-error.ts';
import type { Wording } from '../../../shared/text.ts';

const OBJECTS_FILE = 'objects.json';
const FILES_AT_ONCE = 3;

const Objects = z.strictObject({ files: z.array(StoredFile) });

/** `proven`: what is known of this content. */
export async function uploadSet(
  bucket: Bucket,
  setId: string,
  setFolder: string,
  { proven, ...work }: SetWork & Pick<Verification, 'proven'>,
): Promise<void> {
  const { signal } = work;
  const local = await filesOfSet(setFolder);
  const present = await listObjects(bucket, `${setId}/`, signal);
  const files = await atOnce(local, FILES_AT_ONCE, async ({ path: name, sizeBytes }): Promise<StoredFile> => {
    const path = `${setId}/${name}`;
    const before = { sizeBytes: present.get(path)?.sizeBytes };
    const sha256 = await uploadFile({ ...work, bucket, file: join(setFolder, name), sizeBytes, path, present: before });
    return { path: name, sizeBytes, sha256 };
  });
  const write = (name: string, content: string, isLocked: boolean) =>
    writeObject(bucket, `${setId}/${name}`, content, { signal, isLocked, inDefaultClass: true });
  await write(OBJECTS_FILE, `${JSON.stringify({ files } satisfies z.infer<typeof Objects>, null, 1)}\n`, true);
  await write(VERIFICATION_FILE, verificationText({ ...NOTHING_LEARNT, proven }), false);
  // Somebody may have removed unfinished files before the upload went on.
  const missing = await firstMissing(setId, files, await listObjects(bucket, `${setId}/`, signal));
  if (missing !== null) throw appError('conflict', 'backup.while-uploaded', { missing });
  await write(MANIFEST_FILE, await readManifestText(setFolder), true);
}

/** The folder gets its name only when everything is there. Until then it is called `<folder>.partial`. */
export async function fetchSet(bucket: Bucket, setId: string, folder: string, work: SetWork): Promise<void> {
  const { signal } = work;
  const files = await readObjects(bucket, setId, signal);
  const manifest = await readText(bucket, `${setId}/${MANIFEST_FILE}`, signal);
  if (manifest === null) throw notThere(bucket, setId);
  const partial = `${folder}.partial`;
  try {
    await mkdir(partial, { recursive: true, mode: 0o700 });
    await requireRoom(partial, sumOf(files) - sumOf(await filesOfSet(partial)));
    await atOnce(files, FILES_AT_ONCE, (file) =>
      fetchFile({ ...work, bucket, key: `${setId}/${file.path}`, file, folder: partial }),
    );
    await writeFile(join(partial, MANIFEST_FILE), manifest, { mode: 0o600 });
    await rm(folder, { recursive: true, force: true });
    await mkdir(dirname(folder), { recursive: true, mode: 0o700 });
    await rename(partial, folder);
  } catch (error) {
    signal.throwIfAborted();
    throw storeError(error, setId);
  }
}

/** Null if every object of the set is there at full length. */
export async function incompletenessOf(bucket: Bucket, setId: string): Promise<Wording | null> {
  const present = await listObjects(bucket, `${setId}/`);
  if (!present.has(`${setId}/${MANIFEST_FILE}`))
    return errorPart('damage.file-missing', { file: `${setId}/${MANIFEST_FILE}` });
  return firstMissing(setId, await readObjects(bucket, setId), present);
}

function firstMissing(setId: string, files: readonly StoredFile[], present: ReadonlyMap<string, StoredObject>) {
  return firstIncomplete(files, (path) => present.get(`${setId}/${path}`)?.sizeBytes ?? -1);
}

async function readObjects(bucket: Bucket, setId: string, signal?: AbortSignal): Promise<readonly StoredFile[]> {
  const content = await readText(bucket, `${setId}/${OBJECTS_FILE}`, signal);
  if (content === null) throw damaged('damage.object-missing', { place: bucket.place, setId, file: OBJECTS_FILE });
  try {
    return Objects.parse(JSON.parse(content)).files;
  } catch {
    throw damaged('damage.not-what-uploaded', { place: bucket.place, setId, file: OBJECTS_FILE });
  }
}

export function notThere(bucket: Bucket, setId: string): AppError {
  return appError('not_found', 'backup.holds-no-complete-set', { place: bucket.place, setId });
}
