// Objects in an S3 bucket.

import { HeadObjectCommand } from '@aws-sdk/client-s3';
import { objectName, type ObjectStore } from './object-store.ts';
import type { Bucket } from './bucket/s3-bucket.ts';
import { statusOf } from './bucket/s3-errors.ts';
import { bucketFiles } from './bucket/s3-files.ts';
import { listFolders, readWhole, writeObject } from './bucket/s3-objects.ts';

export function bucketObjects(bucket: Bucket): ObjectStore {
  return {
    location: bucket.place,
    isRemote: true,
    get: async (name, maxBytes) => readWhole(bucket, objectName(name), maxBytes),
    async put(name, content, { isLocked } = { isLocked: false }) {
      await writeObject(bucket, objectName(name), content, { isLocked, inDefaultClass: true });
    },
    async stat(name) {
      try {
        const head = await bucket.send(name, new HeadObjectCommand(bucket.at(objectName(name))));
        return { sizeBytes: head.ContentLength ?? 0, version: head.ETag ?? '' };
      } catch (error) {
        if (statusOf(error) === 404) return null;
        throw error;
      }
    },
    folders: async (name) => listFolders(bucket, name === undefined ? '' : `${objectName(name)}/`),
    folder: (name, signal) => bucketFiles(bucket, objectName(name), { signal }),
  };
}
