// The real clocks. Only composition roots import the time of day; everything else takes a Clock.

import type { Clock } from '../../shared/clock.ts';

const BEAT_MS = 500;
/** A beat that is later than this was not merely behind other work. */
const STALL_MS = 1500;
/** The beat ends when nobody has asked for so many beats. */
const IDLE_BEATS = 120;
const STALLS_KEPT = 20;
/** A sleep of this length may be the timeout of a request. */
const LONG_SLEEP_MS = 500;

let stalls: readonly { readonly endedMs: number; readonly lastedMs: number }[] = [];
let beating: { readonly timer: NodeJS.Timeout; lastMs: number; unasked: number } | undefined;

/** By the wall clock, because the monotonic one stops while a machine sleeps. */
function beat(): void {
  if (beating === undefined) return;
  const endedMs = Date.now();
  const lastedMs = endedMs - beating.lastMs;
  beating.lastMs = endedMs;
  if (lastedMs > BEAT_MS + STALL_MS) stalls = [...stalls.slice(-STALLS_KEPT), { endedMs, lastedMs }];
  if ((beating.unasked += 1) <= IDLE_BEATS) return;
  clearInterval(beating.timer);
  beating = undefined;
}

export const systemClock: Clock = {
  stalledMs(withinMs) {
    beating ??= { timer: setInterval(beat, BEAT_MS).unref(), lastMs: Date.now(), unasked: 0 };
    beating.unasked = 0;
    beat(); // after a stall, whoever asks may come before the timer
    return stalls.reduce((sum, { endedMs, lastedMs }) => (endedMs >= Date.now() - withinMs ? sum + lastedMs : sum), 0);
  },
  now: () => Date.now(),
  // Every command to a server is timed by it, so it makes no error that nobody reads, as `node:timers/promises` does.
  sleep: (ms, signal) =>
    new Promise((resolve, reject) => {
      const giveUp = (): void => {
        clearTimeout(timer);
        reject(signal!.reason);
      };
      const wake = (): void => {
        signal?.removeEventListener('abort', giveUp);
        resolve();
      };
      // After a stall, Node runs timers before it reads sockets. Replies that arrived in time are read first.
      const timer = setTimeout(ms < LONG_SLEEP_MS ? wake : () => setImmediate(wake), ms);
      if (signal?.aborted) giveUp();
      else signal?.addEventListener('abort', giveUp, { once: true });
    }),
};

/** For waits on real processes. It does not jump when the time of day is set. */
export const monotonicClock: Pick<Clock, 'now' | 'sleep'> = { now: () => performance.now(), sleep: systemClock.sleep };
