// Waiting for something outside this process (a port, a vote, a child) by looking, never by sleeping for luck.
// Real processes live in real time, so this takes no Clock.

import { setTimeout as delay } from 'node:timers/promises';
import { AppError } from '../../../shared/errors.ts';
import { inBothLanguages, bidiIsolate, type Wording } from '../../../shared/text.ts';
import { appError, localiseError } from '../../kit/app-error.ts';

/** For servers that have to agree with each other. A machine that is busy with something else takes a minute for seconds of work. */
export const LAB_CONVERGE_TIMEOUT_MS = 120_000;

export interface PollUntilOptions {
  /** Completes "…: not within 10 s": `the cluster agrees`. */
  readonly what: string | Wording;
  readonly timeoutMs: number;
  readonly intervalMs?: number;
  readonly signal?: AbortSignal;
}

/**
 * Resolves with the first value of `look` that is neither `undefined` nor `false`. An error of `look` counts as "not yet",
 * unless it is an AppError that is not retryable; the last one becomes the cause of the timeout.
 */
export async function pollUntil<T>(
  look: () => T | Promise<T>,
  options: PollUntilOptions,
): Promise<Exclude<T, undefined | false>> {
  const { what, timeoutMs, intervalMs = 25, signal } = options;
  const deadline = performance.now() + timeoutMs;
  let lastError: unknown;
  for (;;) {
    signal?.throwIfAborted();
    try {
      const seen = await look();
      if (seen !== undefined && seen !== false) return seen as Exclude<T, undefined | false>;
      lastError = undefined;
    } catch (error) {
      if (error instanceof AppError && !error.retryable) throw error;
      lastError = error;
    }
    if (performance.now() >= deadline) {
      const error = lastError instanceof Error ? lastError : undefined;
      const reason = inBothLanguages((language) =>
        error === undefined ? '' : ` (${bidiIsolate(localiseError(error, language).message, language)})`,
      );
      throw appError(
        'timeout',
        'lab.not-within-s',
        { what, timeoutMs: timeoutMs / 1000, reason },
        { cause: lastError },
      );
    }
    await delay(intervalMs);
  }
}
