// The time by a server's clock. A server expires keys and documents by its own clock, and a laptop's may be minutes or years off.

import { machineNowMs, type Clock } from '../../../shared/clock.ts';
import type { Disagreement } from '../../../shared/model/health.ts';

/** How far a server's clock is ahead, at least. It read `serverMs` at some time between `sentMs` and `answeredMs`. */
export function clockAheadMs(serverMs: number, sentMs: number, answeredMs: number): number {
  return serverMs - Math.min(Math.max(serverMs, sentMs), answeredMs);
}

/** A server that does not tell its time (NaN) is taken to agree with this machine. */
export async function measureClockAheadMs(readServerMs: () => Promise<number>): Promise<number> {
  const sentMs = Date.now();
  return clockAheadMs(await readServerMs(), sentMs, Date.now()) || 0;
}

export function shiftedClock(clock: Clock, aheadMs: () => number): Clock {
  return {
    aheadMs,
    now: () => machineNowMs(clock) + aheadMs(),
    sleep: (ms, signal) => clock.sleep(ms, signal),
    stalledMs: (withinMs) => clock.stalledMs?.(withinMs) ?? 0,
  };
}

/** A smaller difference moves no expiry or restore by much, and is not told. */
const CLOCK_STEP_MS = 10_000;

/**
 * How far the servers are ahead, given what was believed before. It moves only as far as every server's reading demands, so neither a slow
 * reply nor one server's wrong clock moves it. A reading's `clockAheadMs` is nearer to 0 than the truth, by at most `tookMs`.
 */
export function followClocksMs(
  beforeMs: number,
  readings: readonly { readonly clockAheadMs?: number; readonly tookMs: number | null }[],
): number {
  const moves = readings.flatMap(({ clockAheadMs: ms, tookMs }) =>
    ms === undefined || tookMs === null
      ? []
      : [-clockAheadMs(beforeMs, ms > 0 ? ms : ms - tookMs, ms < 0 ? ms : ms + tookMs)],
  );
  const aheadMs = Math.round(beforeMs + (moves.toSorted((a, b) => Math.abs(a) - Math.abs(b))[0] ?? 0));
  // Two limits, so that a difference near one of them does not make the time jump to and fro.
  return Math.abs(aheadMs) < (beforeMs === 0 ? CLOCK_STEP_MS : CLOCK_STEP_MS / 2) ? 0 : aheadMs;
}

/** For a summary. In steps, so that it does not change with every reading. */
export function clocksOffIn<Server>(
  servers: readonly Server[],
  aheadMsOf: (server: Server) => number | undefined,
  addressOf: (server: Server) => string,
): Pick<Disagreement, 'clocksOff'> {
  const clocksOff = servers
    .filter((server) => Math.abs(aheadMsOf(server) ?? 0) >= CLOCK_STEP_MS)
    .map((server) => ({
      address: addressOf(server),
      aheadMs: Math.round(aheadMsOf(server)! / CLOCK_STEP_MS) * CLOCK_STEP_MS,
    }));
  return clocksOff.length > 0 ? { clocksOff } : {};
}
