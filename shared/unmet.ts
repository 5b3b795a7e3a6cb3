// Readings that let a run go on, and still say that something is not as it should be.

import type { PlannedStep, RunState } from './model/run.ts';
import type { Text } from './text.ts';

/** Begins each line of a reading whose test does not hold. */
export const FAILED_CHECK_PREFIX = '✗ ';

/** Readings of a restore that ran to its end, and could not show that the data is right. Stored runs have them, too. */
const UNPROVEN: ReadonlySet<string> = new Set(['prove.differs', 'prove.missing', 'prove.uncompared']);

/** A step that only reports lets the run go on, but must not look well where one of its tests does not hold. */
export function reportsFailedCheck(reading: Text | null): boolean {
  const lines = reading?.key === 'words' ? String(reading.values?.['en']).split('\n') : [];
  return UNPROVEN.has(reading?.key ?? '') || lines.some((line) => line.startsWith(FAILED_CHECK_PREFIX));
}

/** The steps that ran, and whose reading says that something is not as it should be. A run's headline must not say more than they do. */
export function stepsWithFailedChecks({
  plan,
  steps,
}: Pick<RunState, 'plan' | 'steps'>): readonly (PlannedStep & { readonly said: Text })[] {
  return plan.steps.flatMap((step) => {
    const { status, reading: said = null } = steps[step.id] ?? {};
    return status === 'done' && said !== null && reportsFailedCheck(said) ? [{ ...step, said }] : [];
  });
}
