// Objects in an S3 bucket.

import { HeadObjectCommand } from '@aws-sdk/client-s3';
import { requireSafeObjectName, type ObjectStore } from './object-store.ts';
import type { S3Bucket } from './bucket/s3-bucket.ts';
import { s3ErrorHttpStatus } from './bucket/s3-errors.ts';
import { backupFilesInBucket } from './bucket/s3-files.ts';
import { listS3Folders, readS3Object, writeS3Object } from './bucket/s3-objects.ts';

export function createS3ObjectStore(bucket: S3Bucket): ObjectStore {
  return {
    location: bucket.place,
    isRemote: true,
    get: async (name, maxBytes) => readS3Object(bucket, requireSafeObjectName(name), maxBytes),
    async put(name, content, { isLocked } = { isLocked: false }) {
      await writeS3Object(bucket, requireSafeObjectName(name), content, { isLocked, inDefaultClass: true });
    },
    async stat(name) {
      try {
        const head = await bucket.send(name, new HeadObjectCommand(bucket.at(requireSafeObjectName(name))));
        return { sizeBytes: head.ContentLength ?? 0, version: head.ETag ?? '' };
      } catch (error) {
        if (s3ErrorHttpStatus(error) === 404) return null;
        throw error;
      }
    },
    folders: async (name) => listS3Folders(bucket, name === undefined ? '' : `${requireSafeObjectName(name)}/`),
    folder: (name, signal) => backupFilesInBucket(bucket, requireSafeObjectName(name), { signal }),
  };
}
