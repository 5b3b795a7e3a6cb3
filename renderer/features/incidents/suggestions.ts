// Which runbooks may help now: those the present problems name, and those for emergencies. Pure.

import type { Problem, CureStep } from '../../../shared/model/health.ts';
import type { RunbookInfo } from '../../../shared/model/run.ts';
import { findRunbook, shippedRunbookId } from '../../../shared/runbook-id.ts';
import { groupProblemsByCause } from '../../../shared/texts/problem-order.ts';
import { cureStepsOf, CURES_PARAMETER } from '../../../shared/views/cures.ts';

export interface RunbookSuggestion {
  readonly runbook: RunbookInfo;
  readonly parameters: Readonly<Record<string, string>>;
  /** What it would help against; null for emergencies. */
  readonly problem: Problem | null;
}

/** In the order of the board; one line per runbook and parameters. */
export function runbooksForProblems(
  problems: readonly Problem[],
  runbooks: readonly RunbookInfo[],
): RunbookSuggestion[] {
  const found = new Map<string, RunbookSuggestion>();
  for (const { problem } of groupProblemsByCause(Object.fromEntries(problems.map((each) => [each.id, each]))))
    for (const { id, parameters } of cureStepsOf(problem).flatMap((step) => step.runbook ?? [])) {
      const [runbook, key] = [
        findRunbook(runbooks, shippedRunbookId(id)),
        JSON.stringify([id, { ...parameters, [CURES_PARAMETER]: '' }]),
      ];
      if (runbook !== undefined && !found.has(key)) found.set(key, { runbook, parameters, problem });
    }
  return [...found.values()];
}

export function emergencyRunbooks(runbooks: readonly RunbookInfo[]): RunbookSuggestion[] {
  return runbooks
    .filter(({ id }) => id.startsWith('emergency.'))
    .map((runbook) => ({ runbook, parameters: {}, problem: null }));
}

/** The problems whose first step on the board is no runbook. */
export function stepsByHand(
  problems: Readonly<Record<string, Problem>>,
): { readonly problem: Problem; readonly step: CureStep }[] {
  return groupProblemsByCause(problems).flatMap(({ problem }) => {
    const [step] = cureStepsOf(problem);
    return step && !step.runbook ? { problem, step } : [];
  });
}
