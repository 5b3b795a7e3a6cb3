// Limits the speed of a backup or restore. All transfers of a run share one limit and stop while the run is paused.

import { setTimeout as sleep } from 'node:timers/promises';

export interface RateLimiter {
  /** Resolves when `bytes` more may be transferred. Rejects with the signal's reason. */
  take(bytes: number, signal: AbortSignal): Promise<void>;
}

export interface RateLimiterOptions {
  /** Null: no limit. */
  readonly bytesPerSecond: number | null;
  /** Awaited every time; resolves when the run is not paused. */
  readonly untilContinued?: () => Promise<void>;
}

/** Timers are no more precise. A shorter wait is added to the next one. */
const SHORTEST_WAIT_MS = 5;

export function createRateLimiter({ bytesPerSecond, untilContinued }: RateLimiterOptions): RateLimiter {
  let freeAtMs = 0;
  return {
    async take(bytes, signal) {
      await untilContinued?.();
      if (bytesPerSecond === null) return;
      const nowMs = performance.now();
      freeAtMs = Math.max(freeAtMs, nowMs) + (bytes / bytesPerSecond) * 1000;
      if (freeAtMs - nowMs >= SHORTEST_WAIT_MS) await sleep(freeAtMs - nowMs, undefined, { signal });
    },
  };
}

export const NO_RATE_LIMIT: RateLimiter = createRateLimiter({ bytesPerSecond: null });
