// What must hold before this console goes on with a run that another one has worked on. A file in a store is no authority.

import { AppError } from '../../../../shared/errors.ts';
import type { Profile } from '../../../../shared/model/profile.ts';
import { isRunActive, type RunSummary } from '../../../../shared/model/run.ts';
import { holderOfRun } from '../../../../shared/model/runs/shown-run.ts';
import { text, type Text } from '../../../../shared/text.ts';
import { appError, errorWording } from '../../../kit/app-error.ts';
import type { RunbookEngineOptions } from '../engine-options.ts';
import { canonicalJson, hashPlan } from '../records/plan-hash.ts';
import type { RunList } from '../records/run-list.ts';
import { untrustedConsoleOf, type RunRecord } from '../records/run-record.ts';
import type { ActStep, Runbook, Step } from '../runbook.ts';

interface Parts {
  readonly options: RunbookEngineOptions;
  readonly list: RunList;
}

const isSettled = ({ state }: RunRecord, stepId: string): boolean =>
  ['done', 'skipped'].includes(state.steps[stepId]!.status);

export function requireNotRunningElsewhere(run: RunSummary): void {
  if (!run.console || !isRunActive(run.status)) return;
  const values = { runId: run.id, operator: holderOfRun(run), machine: run.console.machine };
  throw appError('conflict', 'team.run-elsewhere', values, { retryable: false });
}

export function requireTrusted(record: RunRecord): void {
  const { id: consoleId, operator, machine } = untrustedConsoleOf(record) ?? {};
  if (consoleId === undefined) return;
  const values = { consoleId, operator, machine, runId: record.state.run.id };
  throw appError('denied', 'team.untrusted', values, { details: { consoleId }, retryable: false });
}

/** This console's rules count, whatever the console that began the run had asked for. Null if nothing speaks against it. */
export async function takeOverObstacle(
  parts: Parts,
  record: RunRecord,
  { runbook, steps }: { readonly runbook: Runbook; readonly steps: readonly Step[] },
  profile: Profile,
): Promise<Text | null> {
  if (!record.startedElsewhere) return null;
  const shown = new Map(record.state.plan.steps.map(({ id, commands }) => [id, canonicalJson(commands)]));
  if (steps.some(({ id, outside, commands = [] }) => outside && canonicalJson(commands) !== shown.get(id)))
    return text('engine.way.other-commands');
  const isOpen = ({ id }: Step): boolean => !isSettled(record, id);
  if (profile.localCommands !== true && steps.some((step) => step.runsProgram && isOpen(step)))
    return text('engine.way.no-commands');
  return approvalObstacle(parts, record, runbook, profile);
}

async function approvalObstacle(
  { options, list }: Parts,
  { startedElsewhere: plan, approval, state: { run } }: RunRecord,
  runbook: Runbook,
  profile: Profile,
): Promise<Text | null> {
  if (!plan || run.dryRun || !(options.needsApproval?.(profile, runbook) ?? runbook.asksApproval)) return null;
  const { hash, createdMs: _createdMs, ...contents } = plan;
  const isSpent = (await list.history({ profileId: profile.id }))
    .filter(({ id, planHash }) => id !== run.id && planHash === hash)
    .some(({ id }) => list.find(id)?.record().approval === approval);
  if (!approval || isSpent || hashPlan(contents) !== hash || !options.verifyPastApproval)
    return text('engine.way.unapproved');
  try {
    await options.verifyPastApproval(plan, profile, approval);
    return null;
  } catch (error) {
    if (!(error instanceof AppError)) throw error;
    return text('engine.way.bad-approval', { message: errorWording(error) });
  }
}

/**
 * A machine may die before its last entries reach the store, so the acts after the journal's end may have begun as well. These are the
 * candidates, in order. A run does not pass a question, and an act with a condition may rightly have been left out.
 */
export function actsBeyondJournal(record: RunRecord, steps: readonly Step[]): readonly ActStep[] {
  if (!record.mayLackEntries) return [];
  const open = steps.filter(({ id }) => !isSettled(record, id) && !record.begun.includes(id));
  const question = open.findIndex(({ id, kind }) => kind === 'manual' && record.state.steps[id]?.answer === null);
  return open
    .slice(0, question < 0 ? undefined : question)
    .filter((step): step is ActStep => step.kind === 'act' && !step.when);
}
