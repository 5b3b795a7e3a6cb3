// Uploads and downloads large files. After a cut, parts that arrived are recognized by their SHA-256 and not sent again. The bucket itself
// is asked for them, so another console can go on. Every part and every object has a checksum that the server recomputes, and a download is
// hashed again: no file can differ from its original.

import { HeadObjectCommand } from '@aws-sdk/client-s3';
import { createHash, type Hash } from 'node:crypto';
import { mkdir, rm, type FileHandle } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { openPlain, streamPlain } from '../../kit/files/plain-file.ts';
import { damaged, storeError } from '../set/errors.ts';
import { sizeOnDisk } from '../set/files.ts';
import type { StoredFile } from '../set/manifest.ts';
import type { Bucket } from './s3-bucket.ts';
import { MAX_PARTS, openUpload } from './s3-multipart.ts';
import { writeObject } from './s3-objects.ts';
import { readObject } from './s3-read.ts';
import type { SetWork } from './set-store.ts';
import { appError } from '../../kit/app-error.ts';

const PART_BYTES = 8 * 1024 * 1024;
/** For one file. Together with the number of files at once this limits memory and connections. */
const PARTS_AT_ONCE = 3;

export interface FileUpload extends SetWork {
  readonly bucket: Bucket;
  readonly file: string;
  readonly sizeBytes: number;
  /** Below the store's prefix. */
  readonly path: string;
  /** What the bucket has at that path: an object of this size. */
  readonly present: { readonly sizeBytes: number | undefined };
}

/** Returns the SHA-256 of the whole file in hex. */
export async function uploadFile(upload: FileUpload): Promise<string> {
  const handle = await openPlain(upload.file).catch((error: unknown) => {
    throw storeError(error, upload.path);
  });
  try {
    return await (upload.sizeBytes <= PART_BYTES ? uploadWhole(handle, upload) : uploadParts(handle, upload));
  } finally {
    await handle.close();
  }
}

async function uploadWhole(handle: FileHandle, upload: FileUpload): Promise<string> {
  const { bucket, path, sizeBytes, signal, onBytes } = upload;
  const bytes = await readExactly(handle, 0, sizeBytes, path);
  const digest = createHash('sha256').update(bytes).digest();
  const checksum = digest.toString('base64');
  if (!(await isThere(upload, checksum))) await writeObject(bucket, path, bytes, { signal, isLocked: true, checksum });
  onBytes?.(sizeBytes);
  return digest.toString('hex');
}

async function uploadParts(handle: FileHandle, upload: FileUpload): Promise<string> {
  const { bucket, path, sizeBytes, present, signal, onBytes } = upload;
  if (present.sizeBytes === sizeBytes) {
    const hash = createHash('sha256');
    if (await isThere(upload, await compositeOf(handle, upload, hash))) {
      onBytes?.(sizeBytes);
      return hash.digest('hex');
    }
  }
  const multipart = await openUpload(bucket, path, { signal, resumes: true });
  const hash = createHash('sha256');
  const onTheWay = new Set<Promise<void>>();
  const failures: unknown[] = [];
  for await (const { PartNumber, bytes } of partsOf(handle, upload, hash)) {
    const sending = multipart
      .send(PartNumber, bytes)
      .then(() => onBytes?.(bytes.length))
      .catch((error: unknown) => void failures.push(error))
      .finally(() => onTheWay.delete(sending));
    onTheWay.add(sending);
    if (onTheWay.size >= PARTS_AT_ONCE) await Promise.race(onTheWay);
    if (failures.length > 0) break;
  }
  await Promise.all(onTheWay);
  if (failures.length > 0) throw failures[0];
  await multipart.complete();
  return hash.digest('hex');
}

/** True if the bucket already has exactly these bytes, by the checksum it keeps. */
async function isThere({ bucket, path, sizeBytes, present, signal }: FileUpload, checksum: string): Promise<boolean> {
  if (present.sizeBytes !== sizeBytes) return false;
  const command = new HeadObjectCommand({ ...bucket.at(path), ChecksumMode: 'ENABLED' });
  const { ContentLength, ChecksumSHA256 } = await bucket.send(path, command, signal);
  return ContentLength === sizeBytes && ChecksumSHA256 === checksum;
}

/** S3's checksum of an object made of parts: the hash of the parts' hashes, and their number. */
async function compositeOf(handle: FileHandle, upload: FileUpload, hash: Hash): Promise<string> {
  const ofParts = createHash('sha256');
  let count = 0;
  for await (const { bytes, PartNumber } of partsOf(handle, upload, hash)) {
    ofParts.update(createHash('sha256').update(bytes).digest());
    count = PartNumber;
  }
  return `${ofParts.digest('base64')}-${count}`;
}

/** Splits the file into parts, always in the same way: whole MB, and no more parts than S3 takes. `hash` receives all of them. */
async function* partsOf(handle: FileHandle, { sizeBytes, path, signal }: FileUpload, hash: Hash) {
  const mega = 1024 * 1024;
  const partBytes = Math.max(PART_BYTES, Math.ceil(sizeBytes / MAX_PARTS / mega) * mega);
  for (let from = 0, PartNumber = 1; from < sizeBytes; from += partBytes, PartNumber += 1) {
    signal.throwIfAborted();
    const bytes = await readExactly(handle, from, Math.min(partBytes, sizeBytes - from), path);
    hash.update(bytes);
    yield { PartNumber, bytes };
  }
}

async function readExactly(handle: FileHandle, from: number, length: number, path: string): Promise<Buffer> {
  const bytes = Buffer.allocUnsafe(length);
  for (let done = 0; done < length;) {
    const { bytesRead } = await handle.read(bytes, done, length - done, from + done).catch((error: unknown) => {
      throw storeError(error, path);
    });
    if (bytesRead === 0) throw appError('damaged', 'backup.became-shorter-while-uploaded', { path });
    done += bytesRead;
  }
  return bytes;
}

export interface FileFetch extends SetWork {
  readonly bucket: Bucket;
  readonly key: string;
  readonly file: StoredFile;
  readonly folder: string;
}

/** Goes on where an earlier try was cut off, even inside a file. Throws `damaged` if the bucket does not hold what was uploaded. */
export async function fetchFile({ bucket, key, file, folder, signal, onBytes }: FileFetch): Promise<void> {
  const target = join(folder, file.path);
  const hash = createHash('sha256');
  try {
    await mkdir(dirname(target), { recursive: true, mode: 0o700 });
    let have = await sizeOnDisk(target);
    if (have > file.sizeBytes) await rm(target);
    have = have < 0 || have > file.sizeBytes ? 0 : have;
    if (have > 0) for await (const bytes of streamPlain(target, { signal })) hash.update(bytes);
    onBytes?.(have);
    if (have < file.sizeBytes || file.sizeBytes === 0) await append(have);
  } catch (error) {
    signal.throwIfAborted();
    throw storeError(error, file.path);
  }
  if (hash.digest('hex') === file.sha256) return;
  await rm(target, { force: true });
  throw damaged('damage.not-what-uploaded-sha-256', { place: bucket.place, key });

  async function append(from: number): Promise<void> {
    const handle = await openPlain(target, { to: 'append' });
    try {
      for await (const bytes of readObject(bucket, key, { from, length: file.sizeBytes - from, signal })) {
        hash.update(bytes);
        await handle.writeFile(bytes);
        onBytes?.(bytes.length);
      }
      await handle.sync();
    } finally {
      await handle.close();
    }
  }
}
