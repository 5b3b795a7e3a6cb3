// Finds out whether the key has a right, without using it: the request names an object or upload that does not exist. An endpoint checks
// the policy first, so it answers 403 without the right, and 404 with it. MinIO looks for the object first in PutObjectRetention; there
// the locked upload of the probe shows that the right is missing.

import {
  AbortMultipartUploadCommand,
  GetObjectRetentionCommand,
  ListObjectVersionsCommand,
  ListPartsCommand,
  PutObjectRetentionCommand,
} from '@aws-sdk/client-s3';
import { randomUUID } from 'node:crypto';
import type { Bucket } from './s3-bucket.ts';
import { isRefusal, statusOf } from './s3-errors.ts';
import { asStored } from './s3-objects.ts';

type Trial = (bucket: Bucket, path: string, signal: AbortSignal) => Promise<unknown>;

const TRIALS = {
  's3:AbortMultipartUpload': (bucket, path, signal) =>
    bucket.send(path, new AbortMultipartUploadCommand({ ...bucket.at(path), UploadId: randomUUID() }), signal),
  's3:ListMultipartUploadParts': (bucket, path, signal) =>
    bucket.send(path, new ListPartsCommand({ ...bucket.at(path), UploadId: randomUUID() }), signal),
  's3:ListBucketVersions': (bucket, path, signal) =>
    bucket.send(path, new ListObjectVersionsCommand(bucket.below(path)), signal),
  's3:GetObjectRetention': (bucket, path, signal) =>
    bucket.send(path, new GetObjectRetentionCommand(bucket.at(path)), signal),
  's3:PutObjectRetention': (bucket, path, signal) => {
    const { ObjectLockMode: Mode, ObjectLockRetainUntilDate: RetainUntilDate } = asStored(bucket);
    const command = new PutObjectRetentionCommand({ ...bucket.at(path), Retention: { Mode, RetainUntilDate } });
    return bucket.send(path, command, signal);
  },
} satisfies Readonly<Record<string, Trial>>;

export type Right = keyof typeof TRIALS;

/** To lock a finished backup, Marsad sets the retention of its objects, and reads it where the bucket's default is stricter. */
export const RETENTION_RIGHTS: readonly Right[] = ['s3:PutObjectRetention', 's3:GetObjectRetention'];

export const testPath = (): string => `.marsad-test-${randomUUID()}`;

/** A request that the endpoint does not implement counts as a missing right. */
export async function missingRights(bucket: Bucket, rights: readonly Right[], signal: AbortSignal): Promise<Right[]> {
  const isMissing = (right: Right): Promise<boolean> =>
    TRIALS[right](bucket, testPath(), signal).then(
      () => false,
      (error: unknown) => {
        if (isRefusal(error)) return true;
        if ([400, 404].includes(statusOf(error) ?? 0)) return false;
        throw error;
      },
    );
  const verdicts = await Promise.all(rights.map(isMissing));
  return rights.filter((_, index) => verdicts[index]);
}
