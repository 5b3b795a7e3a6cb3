// Errors of stored bytes and of the files that hold them, each with what to do next.

import { AppError } from '../../../shared/errors.ts';
import type { Wording } from '../../../shared/text.ts';
import { appError, errorPart, errorWording } from '../../kit/app-error.ts';
import { isError, isErrorOf } from '../../../shared/errors/kinds.ts';

/** Maps an error of the file system about `path`. Errors that are already mapped pass through. */
export function toBackupStoreError(error: unknown, path: string): AppError {
  if (error instanceof AppError) return error;
  const { code, message } = error as NodeJS.ErrnoException;
  switch (code) {
    case 'ENOSPC':
    case 'EDQUOT':
      return appError('limited', 'backup.store-full', { path }, { cause: error });
    case 'EACCES':
    case 'EPERM':
      return appError('denied', 'backup.store-refuses-user', { path }, { cause: error });
    case 'EROFS':
      return appError('denied', 'backup.store-may-not-written', { path }, { cause: error });
    case 'ENOENT':
      return appError('not_found', 'backup.something-store-missing', { path }, { cause: error });
    case 'EEXIST':
      return appError('conflict', 'backup.something-name-already', { path }, { cause: error });
    default:
      return appError('unreachable', 'backup.store-cannot-used', { path, code: code ?? message }, { cause: error });
  }
}

/** The bucket did not answer, or refused. That says nothing about what is stored in it. */
export function isBucketFailure(error: unknown): boolean {
  return isErrorOf(error, 's3');
}

const FOLDER_FAILURES = [
  'backup.store-full',
  'backup.disk-no-room-free-which',
  'backup.store-refuses-user',
  'backup.store-may-not-written',
  'backup.something-store-missing',
  'backup.something-name-already',
  'backup.store-cannot-used',
  'backup.store-not-recognised',
  'backup.store-stalled',
  'damage.copy-in-not-what-written',
] as const;

/** True if a store has failed, and no server. */
export function isStoreFailure(error: unknown): boolean {
  return isBucketFailure(error) || isError(error, 'backup.keys-not-known-here', ...FOLDER_FAILURES);
}

/** For `catch`, where a status is shown without the file. The board reports such a folder as a problem of its own. */
export function nullIfUnmounted(error: unknown): null {
  if (isError(error, 'backup.store-not-recognised')) return null;
  throw error;
}

/** Why something could not be read, as evidence of damage. */
export function readFailureReason(error: unknown): Wording {
  if (error instanceof AppError) return errorWording(error);
  const { code, message } = error as NodeJS.ErrnoException;
  if (code?.startsWith('Z_') === true) return errorPart('damage.does-not-unpack', { message });
  return { en: message, ar: message };
}
