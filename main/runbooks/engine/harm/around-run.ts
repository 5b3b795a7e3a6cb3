// Starts the harm check of a run, and tells what a run that failed or did harm has left behind.

import type { FailedRunAftermath } from '../../../../shared/model/runs/aftermath.ts';
import { wordingToText, type Wording } from '../../../../shared/text.ts';
import { journalOfRun, type RunExecutionContext } from '../step-context.ts';
import { runbookTargetAreas } from '../plan/target-areas.ts';
import type { PlannedEvents } from './continuity/continuity.ts';
import { startHarmCheck, type HarmCheck } from './harm-check.ts';
import { ANY_COLLECTION } from './losses.ts';
import { claimedNamespaces } from './plan-scope.ts';
import type { HarmSample } from './sample.ts';
import { describeStateAfterRun } from './state-now.ts';

/** A run that only reads or watches is not checked: it has no area. */
export function startRunHarmCheck(execution: RunExecutionContext, untilLinked: () => Promise<boolean>): HarmCheck {
  const { runbook, view, observer, report } = execution;
  return startHarmCheck({
    context: observer,
    areas: checkedAreas(execution),
    intents: runbook.intends?.(view.record().data) ?? [],
    hasCommands: hasCommands(execution),
    // Documents can be counted only under an exact name.
    collections: claimedNamespaces(runbook, view.record().data).map((name) =>
      name.includes('*') ? ANY_COLLECTION : name,
    ),
    redisDatabase: runbook.touches?.(view.record().data).database,
    report,
    untilLinked,
    journal: journalOfRun(execution),
    plannedEvents: () => plannedEventsOf(execution),
  });
}

function plannedEventsOf({ steps, view }: RunExecutionContext): PlannedEvents {
  const begun = steps.filter(({ id }) => {
    const { startedMs, status } = view.record().state.steps[id]!;
    return startedMs !== null && status !== 'skipped';
  });
  return {
    restarts: begun.flatMap((step) => ('restarts' in step && step.restarts) || []),
    failovers: begun.flatMap((step) => (step.kind === 'act' && step.replacesPrimary?.primary) || []),
  };
}

/** Null where the run had nothing to change, or had not begun to. */
export async function describeRunAftermath(
  execution: RunExecutionContext,
  harm: readonly Wording[],
): Promise<FailedRunAftermath | null> {
  const { runbook, steps, view, observer, report } = execution;
  const { begun, leftovers, isCleaning } = view.record();
  if (runbook.effect === 'read' || (begun.length === 0 && harm.length === 0)) return null;
  const rollback = (isCleaning ? begun.toReversed() : []).flatMap((id) => {
    const step = steps.find((candidate) => candidate.id === id);
    if (step?.kind !== 'act' || !step.cleanUp || leftovers.includes(id)) return [];
    return [{ step: step.title, done: step.cleanUpTitle ?? null }];
  });
  const now = await describeStateAfterRun(observer, checkedAreas(execution), runbook.needsApps === true).catch(
    (error: unknown) => {
      report(error);
      return [];
    },
  );
  return { harm: harm.map(wordingToText), rollback, now: now.map(wordingToText) };
}

/** A command of a runbook file can reach any server of the connection, whatever area the file names. */
export function checkedAreas(
  execution: Pick<RunExecutionContext, 'runbook' | 'steps' | 'view'>,
): readonly HarmSample['area'][] {
  const { runbook, view } = execution;
  if (runbook.effect === 'read' || runbook.onlyWatches?.(view.record().data)) return [];
  return hasCommands(execution) ? ['redis', 'mongo'] : runbookTargetAreas(runbook, view.record().data);
}

function hasCommands({ runbook, steps }: Pick<RunExecutionContext, 'runbook' | 'steps'>): boolean {
  return runbook.origin !== 'code' && steps.some(({ kind, outside }) => kind === 'act' && outside === true);
}
