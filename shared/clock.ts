// Time as something that is passed in, so that tests never sleep.

export interface Clock {
  /** Milliseconds since 1970. */
  now(): number;
  /** Resolves after `ms`, or rejects with the signal's reason. */
  sleep(ms: number, signal?: AbortSignalLike): Promise<void>;
  /** How long this process stood still, in the stalls that ended within the last `withinMs`: it was asleep, stopped or starved. */
  stalledMs?(withinMs: number): number;
  /** In a clock that follows a server's: how far it is ahead of this machine's. */
  aheadMs?(): number;
}

/** For times that are compared with this machine's processes or journals. */
export function machineNowMs(clock: Pick<Clock, 'now' | 'aheadMs'>): number {
  return clock.now() - (clock.aheadMs?.() ?? 0);
}

/** True if a rest of `restMs` until `untilMs` is over. One that seems longer is: the clock was set back meanwhile. */
export function isCooldownOver(untilMs: number, restMs: number, nowMs: number): boolean {
  return nowMs >= untilMs || untilMs - nowMs > restMs;
}

/** The part of AbortSignal that shared code needs, without the DOM or Node library. */
export interface AbortSignalLike {
  readonly aborted: boolean;
  readonly reason: unknown;
  addEventListener(type: 'abort', listener: () => void, options?: { once?: boolean }): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}
