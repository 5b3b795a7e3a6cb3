// Errors of stored bytes and of the files that hold them, each with what to do next.

import { AppError } from '../../../shared/errors.ts';
import type { Wording } from '../../../shared/text.ts';
import { appError, errorPart, errorWording } from '../../kit/app-error.ts';
import { isErrorOf } from '../../../shared/errors/kinds.ts';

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

/** Why something could not be read, as evidence of damage. */
export function readFailureReason(error: unknown): Wording {
  if (error instanceof AppError) return errorWording(error);
  const { code, message } = error as NodeJS.ErrnoException;
  if (code?.startsWith('Z_') === true) return errorPart('damage.does-not-unpack', { message });
  return { en: message, ar: message };
}
