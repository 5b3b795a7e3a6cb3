// What goes wrong on the way through an SSH host, in words that say which part of the way it was. `place`: the address of that host.

import type { AppError, ErrorCode } from '../../../shared/errors.ts';
import type { ErrorKey } from '../../kit/app-error.ts';
import { serverError, classifyConnectionError } from './server-error.ts';

type Key = ErrorKey extends infer All ? (All extends `connect.ssh.${infer Name}` ? Name : never) : never;

function sshError(
  code: ErrorCode,
  key: Key,
  values: Readonly<Record<string, string>>,
  details?: AppError['details'],
): AppError {
  const fault = { key: `connect.ssh.${key}` as const, code, ...(code === 'denied' && { retryable: false }) };
  return serverError(fault, { server: `The SSH host ${values['place']}`, ...values }, details);
}

/** `details.hostKey`: the key to compare and trust, where none is known yet. */
export function hostKeyError(shown: string, known: string | undefined, place: string): AppError {
  return known === undefined
    ? sshError('denied', 'newKey', { place, shown }, { hostKey: shown })
    : sshError('denied', 'otherKey', { place, shown, known });
}

export function sshConnectionLostError(place: string): AppError {
  return sshError('unreachable', 'lost', { place });
}

export function sshAgentMissingError(): AppError {
  return sshError('denied', 'noAgent', {});
}

/** The SSH connection did not come about. */
export function sshConnectError(error: Error, place: string): AppError {
  const said = `${error.message} ${'code' in error ? String(error.code) : ''}`;
  if (/authentication methods failed/i.test(said)) return sshError('denied', 'refused', { place });
  if (/no matching/i.test(said)) return sshError('unreachable', 'old', { place });
  const fault = classifyConnectionError(said);
  return fault
    ? serverError(fault, { server: `The SSH host ${place}` })
    : sshError('unreachable', 'unreached', { place });
}

/** What is in the file never gets into an error. */
export function sshKeyFileError(error: Error, file: string): AppError {
  if (/no passphrase given/i.test(error.message)) return sshError('denied', 'lockedKey', { file });
  if (/bad passphrase|integrity check|decrypt/i.test(error.message))
    return sshError('denied', 'otherPassphrase', { file });
  const isRead = !('code' in error) || typeof error.code !== 'string';
  return sshError('bad_request', isRead ? 'noKey' : 'unreadKey', { file });
}

/** The SSH connection is there; `target`, the server behind it, was not reached. */
export function sshChannelError({ message }: Error, target: string, place: string): AppError {
  if (/prohibited/i.test(message)) return sshError('denied', 'mayNotGoOn', { place, target });
  if (/refused/i.test(message)) return sshError('unreachable', 'targetRefuses', { place, target });
  const isUnresolved = /not known|resol(?:ve|ution)|no address/i.test(message);
  return sshError('unreachable', isUnresolved ? 'targetUnresolved' : 'targetUnreached', { place, target });
}
