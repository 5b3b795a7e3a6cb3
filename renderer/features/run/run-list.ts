// Runs as lists show them: those of one profile, newest first, the interrupted ones apart because they want a decision.

import type { RunStatus, RunSummary } from '../../../shared/model/run.ts';

type Runs = Readonly<Record<string, RunSummary>>;

export function recentRuns(runs: Runs, profileId: string | null): RunSummary[] {
  return ofProfile(runs, profileId).filter((run) => run.status !== 'interrupted');
}

export function interruptedRuns(runs: Runs, profileId: string | null): RunSummary[] {
  return ofProfile(runs, profileId).filter((run) => run.status === 'interrupted');
}

export function lastRunOf(runs: Runs, profileId: string | null, runbookId: string): RunSummary | null {
  return ofProfile(runs, profileId).find((run) => run.runbookId === runbookId) ?? null;
}

/** Runs that a step of this run led to, newest first. */
export function childRuns(runs: Runs, parentRunId: string, runbookIds: readonly string[]): RunSummary[] {
  return ofProfile(runs, null).filter((run) => run.parentRunId === parentRunId && runbookIds.includes(run.runbookId));
}

function ofProfile(runs: Runs, profileId: string | null): RunSummary[] {
  return Object.values(runs)
    .filter((run) => profileId === null || run.profileId === profileId)
    .sort((a, b) => b.startedMs - a.startedMs || (a.id < b.id ? 1 : -1));
}

/** What is most urgent comes first: a question holds its target, an interrupted run may have left something half-done. */
const STANDING: readonly RunStatus[] = ['waiting', 'interrupted', 'paused'];

/** Runs that stand still until a person does something, and the moment one begins to: for whatever is seen from every screen. */
export function runsNeedingAttention(runs: Runs): RunSummary[] {
  return Object.values(runs)
    .filter((run) => STANDING.includes(run.status))
    .sort((a, b) => STANDING.indexOf(a.status) - STANDING.indexOf(b.status) || b.startedMs - a.startedMs);
}

/** Runs that wait now and did not before. Nothing is news at the first look. */
export function newlyWaitingRuns(before: Runs | null, after: Runs): RunSummary[] {
  if (before === null) return [];
  return Object.values(after).filter((run) => run.status === 'waiting' && before[run.id]?.status !== 'waiting');
}
