// Tells failures that pass by themselves (an election, a member that went away, a cut connection) from refusals of single documents,
// indexes or collections, and from a server that cannot work now. Work that only reads, or can be repeated, waits for the set and
// continues.

import { MongoNetworkError, MongoServerError, MongoServerSelectionError } from 'mongodb';
import { AppError } from '../../../shared/errors.ts';
import type { Wording } from '../../../shared/text.ts';
import { errorWording } from '../../kit/app-error.ts';
import { isWithheld, mongoErrorKind } from './errors.ts';
import { isNotSentError, isOutageError } from '../connect/server-error.ts';
import type { RetryPolicy } from '../../../shared/errors/retry.ts';
import { monotonicClock } from '../../kit/system-clock.ts';

/** How long work waits for the member it needs. */
export const MEMBER_RECONNECT_TIMEOUT_MS = 60_000;
export const MEMBER_PAUSE_MS = 200;

export function isElectionError(error: unknown): boolean {
  if (error instanceof MongoServerError) return mongoErrorKind(error) === 'election';
  return error instanceof MongoNetworkError || error instanceof MongoServerSelectionError || isSocketWriteError(error);
}

/** The driver does not wrap the error of a socket that breaks while a command is written to it. */
function isSocketWriteError(error: unknown): boolean {
  const { syscall, code } = (error ?? {}) as NodeJS.ErrnoException;
  return syscall === 'write' && (code === 'ECONNRESET' || code === 'EPIPE');
}

/** The cause lies outside of what is read. */
export function isTransientMongoError(error: unknown): boolean {
  return isElectionError(error) || (error instanceof MongoServerError && mongoErrorKind(error) === 'interrupted');
}

/** For a state that mostly comes within milliseconds, so the pauses begin short. */
export const memberWait = (signal: AbortSignal | undefined, withinMs = MEMBER_RECONNECT_TIMEOUT_MS) => ({
  clock: monotonicClock,
  signal,
  withinMs,
  pauseMs: (tries: number) => Math.min(2 ** tries, MEMBER_PAUSE_MS),
});

/** For work that only reads. A client that follows the primary by itself has no `source` to renew. */
export const afterTransientError = (signal: AbortSignal, source?: { renew(): Promise<void> }): RetryPolicy => ({
  ...memberWait(signal),
  pauseMs: MEMBER_PAUSE_MS,
  renew: source && (() => source.renew()),
  mayRepeat(error) {
    signal.throwIfAborted();
    return isTransientMongoError(error);
  },
});

/** For a change that reads the servers again and does what is missing. A try that outlasts the wait has had a primary meanwhile. */
export const afterElection = (signal?: AbortSignal): RetryPolicy => ({
  ...memberWait(signal),
  pauseMs: MEMBER_PAUSE_MS,
  progressMs: MEMBER_RECONNECT_TIMEOUT_MS,
  mayRepeat: isElectionError,
});

const OF_CONTENT: ReadonlySet<string> = new Set(['damaged', 'conflict', 'unsupported']);

/** True if the error concerns one collection, index or document, so that the rest can go on. */
export function isPerItemMongoError(error: unknown): error is AppError | MongoServerError {
  if (error instanceof AppError) return OF_CONTENT.has(error.code) && !isOutageError(error) && !isNotSentError(error);
  return (
    error instanceof MongoServerError && !isTransientMongoError(error) && !isServerWideErrorCode(Number(error.code))
  );
}

/** Everything that follows would fail, too. */
export function isServerWideErrorCode(code: number): boolean {
  const kind = mongoErrorKind({ code });
  return kind === 'server-wide' || kind === 'unauthorized';
}

/** Leaves out what a server quotes of documents. */
export function mongoErrorReason(error: AppError | MongoServerError): string | Wording {
  if (error instanceof AppError) return errorWording(error);
  // Atlas has one code and name for all its limits.
  return isWithheld(error) ? error.message : String(error.codeName ?? `error ${error.code}`);
}

export interface RejectedDocumentsSummary {
  readonly documents: number;
  readonly contentHash: string;
  readonly reason: string;
}
