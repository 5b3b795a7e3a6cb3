// The address of a plan: the runbook, its parameters, and where the run would belong. The reserved names hold a dot, which no
// parameter's name may.

import { href } from '../../route.ts';
import type { RunbookFormValues } from './form/form.ts';
import { WORKER_LOCATIONS, type WorkerLocation } from '../../../shared/model/places/worker.ts';
import type { RunState, SuggestedRunbook } from '../../../shared/model/run.ts';
import { customRunbookId } from '../../../shared/runbook-id.ts';

export interface PlanRouteParams {
  readonly parameters: RunbookFormValues;
  /** Run again from that step. */
  readonly from: string | null;
  /** The run whose manual step offered this one, and the incident it belongs to. */
  readonly parentRunId: string | null;
  readonly incidentId: string | null;
  /** Absent: in this console. */
  readonly on?: WorkerLocation | null;
}

const RESERVED = { from: 'run.from', parentRunId: 'run.parent', incidentId: 'run.incident', on: 'run.on' } as const;

export const OPENS_FORM = 'form.open';

/** A plan with its form open, for a link that fills in the present values and leaves the new ones to the reader. */
export function planFormHref(runbookId: string, parameters: RunbookFormValues): string {
  return href('runbooks', runbookId, { ...parameters, [OPENS_FORM]: 'true' });
}

/** Advice that leaves a value to the reader opens with its form. */
export function adviceHref({
  runbookId,
  parameters = {},
}: Pick<SuggestedRunbook, 'runbookId'> & Partial<SuggestedRunbook>): string {
  return Object.values(parameters).includes('')
    ? planFormHref(runbookId, parameters)
    : planHref(runbookId, { parameters });
}

export function planHref(runbookId: string, address: Partial<PlanRouteParams> = {}): string {
  const query: Record<string, string> = { ...address.parameters };
  for (const [field, name] of Object.entries(RESERVED)) {
    const value = address[field as keyof typeof RESERVED];
    if (value) query[name] = value;
  }
  return href('runbooks', runbookId, query);
}

export function parsePlanRouteParams(query: Readonly<Record<string, string>>): PlanRouteParams {
  const names: readonly string[] = [...Object.values(RESERVED), OPENS_FORM];
  const on = WORKER_LOCATIONS.find((place) => place === query[RESERVED.on]);
  return {
    parameters: Object.fromEntries(Object.entries(query).filter(([name]) => !names.includes(name))),
    from: query[RESERVED.from] ?? null,
    parentRunId: query[RESERVED.parentRunId] ?? null,
    incidentId: query[RESERVED.incidentId] ?? null,
    ...(on && { on }),
  };
}

/** The plan of the same runbook on the same things, for the same run and incident: whole, or from one of its steps on. */
export function rerunHref({ run, plan }: RunState): string {
  return hrefFrom({ run, plan }, plan.from);
}

/** From the first step on is the whole runbook. */
export function rerunFromStepHref({ run, plan }: Pick<RunState, 'run' | 'plan'>, stepId: string): string {
  return hrefFrom({ run, plan }, plan.steps[0]?.id === stepId ? plan.from : stepId);
}

function hrefFrom({ run, plan }: Pick<RunState, 'run' | 'plan'>, from: string | null): string {
  const { parentRunId, incidentId, on = null } = run;
  return planHref(run.ownRunbook ? customRunbookId(run.runbookId) : run.runbookId, {
    parameters: plan.parameters,
    from,
    parentRunId,
    incidentId,
    on,
  });
}
