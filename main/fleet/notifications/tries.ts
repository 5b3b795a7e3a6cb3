// A few tries with growing pauses, for what may pass: a server that starts again, a line that is cut.

import type { Clock } from '../../../shared/clock.ts';
import type { AppError } from '../../../shared/errors.ts';
import type { RetryPolicy } from '../../../shared/errors/retry.ts';

export interface Backoff {
  readonly pausesMs: readonly number[];
  readonly clock: Clock;
  /** Ends the pauses: what was not taken by then is given up. */
  readonly signal: AbortSignal;
}

/** Later messages wait behind this one, so a longer `Retry-After` is not followed. */
const MAX_RETRY_AFTER_MS = 60_000;

export const withBackoff = ({ pausesMs, clock, signal }: Backoff): RetryPolicy => ({
  clock,
  signal,
  tries: pausesMs.length + 1,
  mayRepeat: true,
  pauseMs(tries, error) {
    const askedMs = Number((error as AppError).details?.['retryAfterMs'] ?? 0);
    return Math.max(pausesMs[tries - 1]!, Math.min(askedMs, MAX_RETRY_AFTER_MS));
  },
});
