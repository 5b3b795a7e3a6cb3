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
export function runsNeedingAttention(runs: Runs, ownNames: readonly string[]): RunSummary[] {
  return Object.values(runs)
    .filter((run) => STANDING.includes(run.status) && isForReader(run, ownNames))
    .sort((a, b) => STANDING.indexOf(a.status) - STANDING.indexOf(b.status) || b.startedMs - a.startedMs);
}

/** Runs that wait now and did not before. Nothing is news at the first look. */
export function newlyWaitingRuns(before: Runs | null, after: Runs, ownNames: readonly string[]): RunSummary[] {
  if (before === null) return [];
  const waits = (run: RunSummary | undefined): boolean => run !== undefined && waitsForReader(run, ownNames);
  return Object.values(after).filter((run) => waits(run) && !waits(before[run.id]));
}

/** True for a run that waits in this console, and for one that another console has handed to the reader. */
export function waitsForReader(run: RunSummary, ownNames: readonly string[]): boolean {
  return run.console ? run.awaitsAnswer === true && isForReader(run, ownNames) : run.status === 'waiting';
}

/** A run of another console is the reader's business only once that console has let go of it, and it is in the reader's name. */
function isForReader({ console, status, operator }: RunSummary, ownNames: readonly string[]): boolean {
  return console === undefined || (status === 'interrupted' && isOneOf(ownNames, operator));
}

/** The login, the name in the settings, and both as the journal writes them. */
export function namesOfOperator(login: string, said: string): readonly string[] {
  return said === '' ? [login] : [login, said, `${login} (${said})`];
}

/** The name in a hand-over is typed, so its case does not count. */
export function isOneOf(names: readonly string[], name: string): boolean {
  return names.some((each) => each.toLowerCase() === name.toLowerCase());
}

/** A worker reports its runs itself, and they also arrive through the history, later. Only the worker's own report can be acted on. */
export function mergeWorkerRuns(runs: Runs, ofWorkers: Runs, hearsWorker: boolean): Runs {
  const isReplaced = (id: string): boolean => runs[id] === undefined || (hearsWorker && runs[id].console !== undefined);
  return { ...runs, ...Object.fromEntries(Object.entries(ofWorkers).filter(([id]) => isReplaced(id))) };
}
