// The hash by which a plan is confirmed and approved.

import { createHash } from 'node:crypto';
import type { Plan } from '../../../../shared/model/run.ts';
import { confirmedWarnings } from '../../../../shared/plan-differences.ts';

/** JSON with sorted keys and without `undefined`. Equal values give equal text. */
export function canonicalJson(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map((item) => canonicalJson(item ?? null)).join(',')}]`;
  if (typeof value === 'object' && value !== null) {
    const fields = Object.entries(value)
      .filter(([, field]) => field !== undefined)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, field]) => `${JSON.stringify(name)}:${canonicalJson(field)}`);
    return `{${fields.join(',')}}`;
  }
  return JSON.stringify(value);
}

/**
 * The hash of what was shown and confirmed, as documented at {@link Plan.hash}. It leaves out what changes by itself: the
 * moment of planning, the wording of live readings, the summary of its outcome, and figures that clients change.
 */
export function hashPlan(plan: Omit<Plan, 'hash' | 'createdMs'>): string {
  const steps = plan.steps.map(({ reading, ...step }) => ({ ...step, ...(reading ? { ok: reading.ok } : {}) }));
  const changes = plan.changes.map(({ seen: _seen, ...change }) => change);
  const warnings = confirmedWarnings(plan);
  const unconfirmed = { outcome: undefined, generalWarnings: undefined, liveWarnings: undefined };
  return createHash('sha256')
    .update(canonicalJson({ ...plan, ...unconfirmed, warnings, changes, steps }))
    .digest('hex');
}
