// The kinds of servers that a plan is about. They are locked, and read again after a crash.

import type { LeaseName } from '../../lease/lease.ts';
import type { Runbook } from '../runbook.ts';

/** `data` is that of the plan. */
export function runbookTargetAreas(
  { area, holds }: Pick<Runbook, 'area' | 'holds'>,
  data: unknown,
): readonly LeaseName['area'][] {
  const named = (holds?.(data) ?? [area]).flatMap((one) => (one === 'backup' ? ['redis', 'mongo'] : [one]));
  return (['redis', 'mongo'] as const).filter((one) => named.includes(one));
}
