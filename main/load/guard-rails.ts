// Which guard rail a second of load has passed. Pure.

import type { LoadAbortReason, LoadAbortLimits, LoadTestMetrics } from '../../shared/model/school/load.ts';

/** A request that leaves later than this after it was due tells of the generator, not of the servers. */
export const LATE_REQUEST_THRESHOLD_MS = 50;

export function isLoadGeneratorLate(late: number, due: number): boolean {
  return late > due / 2;
}

/** The generator comes first: while it is late, latency is its own. */
export function exceededGuardRail(
  second: LoadTestMetrics,
  isLate: boolean,
  rails: LoadAbortLimits,
): LoadAbortReason | null {
  if (isLate) return 'generator';
  if (second.failed > rails.errorShare * (second.answered + second.failed)) return 'errors';
  if (second.unsent > 0) return 'in-flight';
  return (second.p95Ms ?? 0) > rails.p95Ms ? 'latency' : null;
}
