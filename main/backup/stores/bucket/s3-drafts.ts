// The sets that this machine is writing into a bucket. Their files go straight there. A local folder `<id>.partial` holds only the note of
// who writes and the journal of what is finished.

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { collectNow } from '../../../kit/garbage.ts';
import { sumOf } from '../../set/files.ts';
import type { Manifest } from '../../set/manifest.ts';
import { UNLIMITED_ROOM } from '../../set/room.ts';
import { folderFiles, sizesIn, type SetFiles } from '../../set/set-files.ts';
import { notAsWritten, openPartial, partialFolder, removeOwner, removePartial } from '../../set/set-folder.ts';
import { copyFiles, filesToCopy } from '../copy-files.ts';
import type { Bucket } from './s3-bucket.ts';
import { unlessRefused } from './s3-errors.ts';
import { bucketFiles } from './s3-files.ts';
import { MIN_PART_BYTES } from './s3-multipart.ts';
import { abortUploads } from './s3-objects.ts';
import { missingRights, RETENTION_RIGHTS } from './s3-probe.ts';
import { completeSet, firstMissing, lockFiles, withoutLock } from './s3-set.ts';
import type { DraftOptions, SetDraft } from '../set-store.ts';

export interface DraftsOptions {
  readonly bucket: Bucket;
  readonly folder: string;
  /** Removes the objects and uploads of a set, unless it is complete. */
  readonly removeIncomplete: (setId: string) => Promise<void>;
}

export function createDrafts({ bucket, folder, removeIncomplete }: DraftsOptions) {
  const open = new Map<string, SetFiles>();
  /** Sets of which every file got its lock when it was written. */
  const lockedAtOnce = new Set<string>();

  const canLockLater = async (signal: AbortSignal): Promise<boolean> =>
    bucket.target.objectLock === undefined || (await missingRights(bucket, RETENTION_RIGHTS, signal)).length === 0;

  /** Waits until no write of this process is under way. */
  const settle = async (setId: string): Promise<void> => {
    const files = open.get(setId);
    open.delete(setId);
    await files?.flush().catch(() => undefined); // a file that failed is found missing
  };

  /** Earlier versions wrote the files into the local folder. Whoever goes on with such a set uploads them first. */
  const uploadLocalFiles = async (setId: string, signal: AbortSignal): Promise<void> => {
    const partial = partialFolder(folder, setId);
    if ((await sizesIn(partial)).size === 0) return;
    const source = folderFiles(partial);
    const rest = await filesToCopy(source);
    const target = bucketFiles(withoutLock(bucket), setId, { signal });
    await copyFiles({ source, target, rest, hashes: new Map(), signal });
    for (const { path } of rest) await rm(join(partial, path), { force: true });
  };

  return {
    async begin(setId: string, { signal, defersWrites }: DraftOptions): Promise<SetDraft> {
      const isNew = !open.has(setId) && (await sizesIn(partialFolder(folder, setId))).size === 0;
      await settle(setId);
      const partial = await openPartial(folder, setId, bucket.clock.now());
      // A file that was cut is written anew, and its parts would be paid for for ever.
      if (!isNew) await abortUploads(bucket, `${setId}/`, signal).catch(unlessRefused);
      await uploadLocalFiles(setId, signal);
      const locksLater = await canLockLater(signal);
      if (locksLater) lockedAtOnce.delete(setId);
      else if (isNew) lockedAtOnce.add(setId);
      const files = bucketFiles(locksLater ? withoutLock(bucket) : bucket, setId, { signal, defersWrites });
      open.set(setId, files);
      return { folder: partial, files, watchRoom: () => UNLIMITED_ROOM };
    },

    async finish({ id, files }: Manifest, document: string): Promise<void> {
      await settle(id);
      // The verification that follows needs the memory of the parts.
      if (sumOf(files) > MIN_PART_BYTES) collectNow();
      await uploadLocalFiles(id, new AbortController().signal);
      const missing = await firstMissing(bucket, id, files);
      if (missing !== null) throw notAsWritten(missing);
      if (!lockedAtOnce.has(id)) await lockFiles(bucket, id, files);
      await completeSet(bucket, id, { files, document, proven: null });
      lockedAtOnce.delete(id);
      await removePartial(folder, id);
    },

    /** If the bucket refuses, the folder stays without an owner, so the set is listed as unfinished and can be removed later. */
    async discard(setId: string): Promise<void> {
      await settle(setId);
      lockedAtOnce.delete(setId);
      await removeOwner(partialFolder(folder, setId));
      await removeIncomplete(setId);
      await removePartial(folder, setId);
    },
  };
}
