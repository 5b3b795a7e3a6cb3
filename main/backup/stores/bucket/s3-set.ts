// What makes the objects of a set a complete set: their lock, the list of them, and last of all the manifest.

import { HeadObjectCommand, PutObjectRetentionCommand, type ObjectLockRetention } from '@aws-sdk/client-s3';
import { z } from 'zod';
import type { AppError } from '../../../../shared/errors.ts';
import { appError } from '../../../kit/app-error.ts';
import { atOnce } from '../../../kit/at-once.ts';
import { damaged } from '../../set/errors.ts';
import { firstIncomplete } from '../../set/files.ts';
import { MANIFEST_FILE, StoredFile } from '../../set/manifest.ts';
import { SMALL_FILES_AT_ONCE } from '../../set/set-files.ts';
import { NO_VERIFICATION, VERIFICATION_FILE, verificationText, type Verification } from '../../set/verification.ts';
import type { Bucket } from './s3-bucket.ts';
import { asStored, listObjects, readText, writeObject } from './s3-objects.ts';

export const OBJECTS_FILE = 'objects.json';

const Objects = z.strictObject({ files: z.array(StoredFile) });

export interface SetCompletion {
  readonly files: readonly StoredFile[];
  /** The text of the manifest. */
  readonly document: string;
  /** What is known of this content. */
  readonly proven: Verification['proven'];
  readonly signal?: AbortSignal;
}

export async function completeSet(bucket: Bucket, setId: string, completion: SetCompletion): Promise<void> {
  const { document, proven, signal = new AbortController().signal } = completion;
  const files = completion.files.map(({ path, sizeBytes, sha256 }) => ({ path, sizeBytes, sha256 }));
  const write = (name: string, content: string, isLocked: boolean) =>
    writeObject(bucket, `${setId}/${name}`, content, { signal, isLocked, inDefaultClass: true });
  await Promise.all([
    write(OBJECTS_FILE, `${JSON.stringify({ files } satisfies z.infer<typeof Objects>, null, 1)}\n`, true),
    write(VERIFICATION_FILE, verificationText({ ...NO_VERIFICATION, proven }), false),
  ]);
  await write(MANIFEST_FILE, document, true);
}

/** Names the first of the files that is not there at full length. Somebody may have removed it while the set was unfinished. */
export async function firstMissing(bucket: Bucket, setId: string, files: readonly StoredFile[], signal?: AbortSignal) {
  const present = await listObjects(bucket, `${setId}/`, signal);
  return firstIncomplete(files, (path) => present.get(`${setId}/${path}`)?.sizeBytes ?? -1);
}

/** The same bucket, but what is written to it gets no lock. A backup that is cancelled could not be removed otherwise. */
export function withoutLock(bucket: Bucket): Bucket {
  const { objectLock: _lock, ...target } = bucket.target;
  return { ...bucket, target };
}

/** Gives the files the lock of the store's settings, all with the same end. */
export async function lockFiles(bucket: Bucket, setId: string, files: readonly StoredFile[]): Promise<void> {
  const { ObjectLockMode: Mode, ObjectLockRetainUntilDate: until } = asStored(bucket);
  if (Mode === undefined || until === undefined) return;
  await atOnce(files, SMALL_FILES_AT_ONCE, async ({ path }, signal) => {
    const key = `${setId}/${path}`;
    const lock = (Retention: ObjectLockRetention) =>
      bucket.send(key, new PutObjectRetentionCommand({ ...bucket.at(key), Retention }), signal);
    try {
      await lock({ Mode, RetainUntilDate: until });
    } catch (error) {
      // The bucket's default retention may be longer or stricter, and cannot be weakened.
      const head = await bucket.send(key, new HeadObjectCommand(bucket.at(key)), signal);
      const { ObjectLockMode: mode, ObjectLockRetainUntilDate: end } = head;
      if (mode === undefined || end === undefined) throw error;
      const stricter = mode === 'COMPLIANCE' ? mode : Mode;
      if (stricter !== mode || end < until) await lock({ Mode: stricter, RetainUntilDate: end > until ? end : until });
    }
  });
}

/** What was uploaded. The copy of a damaged set differs in that from its manifest. */
export async function readObjects(bucket: Bucket, setId: string): Promise<readonly StoredFile[]> {
  const content = await readText(bucket, `${setId}/${OBJECTS_FILE}`);
  if (content === null) throw damaged('damage.object-missing', { place: bucket.place, setId, file: OBJECTS_FILE });
  try {
    return Objects.parse(JSON.parse(content)).files;
  } catch {
    throw damaged('damage.not-what-uploaded', { place: bucket.place, setId, file: OBJECTS_FILE });
  }
}

export function setNotFoundError(bucket: Bucket, setId: string): AppError {
  return appError('not_found', 'backup.holds-no-complete-set', { place: bucket.place, setId });
}
