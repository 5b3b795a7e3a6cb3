// Which problem a reader sees first: what harms most, and the cause before what follows from it. Screens and the command line
// use the same order.

import type { Health, Problem } from '../model/health.ts';
import { memoiseByObject } from '../once-per.ts';
import { indexById } from '../wire/table.ts';

const HEALTHS: readonly Health[] = ['critical', 'attention', 'unknown'];

const isOfRoutine = ({ area }: Problem): boolean => area === 'backup' || area === 'operations';

/** The worst first. Of the same priority, a problem of the servers precedes one of backups and schedules, and the older one the newer. */
export function sortProblemsBySeverity(problems: Readonly<Record<string, Problem>>): Problem[] {
  return Object.values(problems).sort(
    (a, b) =>
      HEALTHS.indexOf(a.health) - HEALTHS.indexOf(b.health) ||
      (a.rank ?? 0) - (b.rank ?? 0) ||
      Number(isOfRoutine(a)) - Number(isOfRoutine(b)) ||
      a.sinceMs - b.sinceMs ||
      (a.id < b.id ? -1 : 1),
  );
}

export interface ProblemGroup {
  /** The cause. It has the health of its worst effect, and after its own cure, what helps against them while it stays. */
  readonly problem: Problem;
  readonly effects: readonly Problem[];
}

/** Each cause with its effects, in the place of the worst of them. */
export function groupProblemsByCause(problems: Readonly<Record<string, Problem>>): ProblemGroup[] {
  const groups = new Map<Problem, Problem[]>();
  for (const problem of sortProblemsBySeverity(problems)) {
    const cause = problems[problem.causedBy ?? ''] ?? problem;
    if (!groups.get(cause)?.push(problem)) groups.set(cause, [problem]);
  }
  return [...groups].map(([cause, all]) => {
    const effects = all.filter((problem) => problem !== cause);
    if (effects.length === 0) return { problem: cause, effects };
    const isOffered = ({ cure }: Problem): boolean => (cause.cure ? cure?.[0]?.isAlternative === true : !cause.runbook);
    const steps = new Map(cause.cure?.map((step) => [JSON.stringify(step), step]));
    for (const { id, cure = [] } of effects.filter(isOffered))
      for (const step of cure)
        if (!steps.has(JSON.stringify(step))) steps.set(JSON.stringify(step), { ...step, effectId: id });
    const cure = [...steps.values()];
    return { problem: { ...cause, health: all[0]!.health, ...(cure.length > 0 && { cure }) }, effects };
  });
}

/** The same order as a flat list, with every problem as it was found. */
export function sortProblemsByCause(problems: Readonly<Record<string, Problem>>): Problem[] {
  return groupProblemsByCause(problems).flatMap(({ problem, effects }) => [problems[problem.id]!, ...effects]);
}

export function serverNameOf({ area, subject }: Pick<Problem, 'area' | 'subject'>): string | undefined {
  return subject.server ?? (area === 'apps' ? subject.id : undefined);
}

/** It is equal for problems that differ only in their server and its values. */
export function likenessOf(problem: Omit<Problem, 'sinceMs'>): string {
  const { id, health, kind, variant, runId, facts, isDismissible } = problem;
  if (serverNameOf(problem) === undefined || isDismissible) return id;
  return JSON.stringify([health, kind, variant, runId, facts.metric, facts.code, facts.state]);
}

/** What headlines and badges count: an effect is part of its cause. */
export const causesAmong = memoiseByObject((problems: Readonly<Record<string, Problem>>): readonly Problem[] =>
  groupProblemsByCause(problems).map(({ problem }) => problem),
);

/** An effect counts in its own area if its cause lies in another. */
export function causesIn(problems: Readonly<Record<string, Problem>>, area: Problem['area']): readonly Problem[] {
  return causesAmong(indexById(Object.values(problems).filter((problem) => problem.area === area)));
}
