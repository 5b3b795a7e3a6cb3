// Problems that follow from the catalogue of readings: a figure is past the limit that its row names.

import {
  breachesThreshold,
  thresholdForServer,
  type ResolvedThreshold,
  type ServerMetricDefinition,
} from '../../../shared/readings/reading.ts';
import type { TextPlaceholderValue } from '../../../shared/text.ts';
import {
  problemFinding,
  floorToWholePercent,
  roundAboveLimitMs,
  floorToStepMs,
  type ProblemFinding,
  type ProblemRuleContext,
} from './finding.ts';

/** A server, or what is judged as one: a whole cluster, a backup. */
export interface FigureSubject<Server, Figures> {
  readonly server: Server;
  readonly figures: Figures;
  /** Tells problems of one kind apart. */
  readonly subject?: string;
  /** What the texts know beside {value}, {limit} and {goal}. */
  readonly values?: Readonly<Record<string, TextPlaceholderValue>>;
  readonly runbook?: ProblemFinding['runbook'];
}

export function figureProblems<Server, Figures extends object>(
  readings: Readonly<Record<string, ServerMetricDefinition<Server, Figures>>>,
  { server, figures, subject, values, runbook }: FigureSubject<Server, Figures>,
  { wasProblem }: ProblemRuleContext,
): ProblemFinding[] {
  const found: ProblemFinding[] = [];
  for (const name in readings) {
    const { as, of, limit } = readings[name]!;
    if (limit === undefined) continue;
    const value = of === undefined ? (figures as Readonly<Record<string, number | null>>)[name]! : of(figures);
    // Nearly all are far from their limits: then it does not matter what was a problem before.
    if (value === null || !breachesThreshold(limit, value, server, true)) continue;
    const id = subject === undefined ? limit.problem : `${limit.problem}/${subject}`;
    if (!breachesThreshold(limit, value, server, wasProblem(id))) continue;
    const line = thresholdForServer(limit, server);
    const judged = { ...limit, ...limit.judge?.(server, value) };
    const { health = 'attention', problem, cause, grave } = judged;
    const measured = { value: reported(value, as, line, judged), limit: line.limit, as };
    found.push({
      ...problemFinding(health, problem, {
        ...(subject !== undefined && { subject }),
        ...(cause !== undefined && { cause }),
        grave,
        values: { ...values, value: measured.value, limit: line.limit, goal: line.goal },
        runbook,
      }),
      measured,
    });
  }
  return found;
}

/** Beside its limit, and never rounded up to it. */
function reported(
  value: number,
  as: ServerMetricDefinition['as'],
  line: ResolvedThreshold,
  { below, step }: { readonly below?: number; readonly step?: number },
): number {
  if (as === 'percent') return floorToWholePercent(value);
  if (step === undefined) return Math.round(value);
  return below === undefined
    ? roundAboveLimitMs(value, line.limit, step)
    : floorToStepMs(value, step) || Math.floor(value);
}
