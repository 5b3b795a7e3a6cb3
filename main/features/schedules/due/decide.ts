// Decides what to do about a schedule now. It is pure: the same schedule, claims and time give the same answer in every console.

import { FAILURE_CAUSES, isRetriedSchedule, type Schedule } from '../../../../shared/model/schedule.ts';
import { countCronTimes, latestCronTime } from '../times/due-times.ts';
import type { ScheduleClaim } from './claims.ts';

/** A due time is on time so long: timers are armed anew from the wall clock well within it. Later it was missed. */
const ON_TIME_MS = 120_000;

export type ScheduleDueDecision = Pick<ScheduleClaim, 'dueMs' | 'missedBefore' | 'retry' | 'isBackupTaken'> &
  (
    | { readonly does: 'run'; readonly kind: 'due' | 'catch-up' }
    | { readonly does: 'skip'; readonly why: 'missed' | 'still-running' }
  );

export interface ScheduleHistory {
  /** Newest first. */
  readonly claims: readonly ScheduleClaim[];
  /** A run of this schedule is going on somewhere. */
  readonly isRunning: boolean;
  /** True if these causes are databases that are back. The retry then takes the shortest pause, because the alert's end waits for it. */
  readonly isOutageOver?: (causes: readonly string[]) => boolean;
}

/** Null: nothing is due, or it is taken. Of several that were missed only the latest counts; the others are only told. */
export function decideScheduleDue(
  schedule: Schedule,
  history: ScheduleHistory,
  nowMs: number,
): ScheduleDueDecision | null {
  const { claims, isRunning } = history;
  if (!schedule.enabled) return null;
  const sinceMs = lookBackTo(schedule, claims, nowMs);
  const dueMs = latestCronTime(schedule, sinceMs, nowMs);
  if (dueMs === null) return isRunning ? null : retryOf(schedule, history, nowMs);
  const due = { dueMs, missedBefore: countCronTimes(schedule, sinceMs, dueMs) };
  if (nowMs - dueMs <= ON_TIME_MS)
    return isRunning ? { ...due, does: 'skip', why: 'still-running' } : { ...due, does: 'run', kind: 'due' };
  if (schedule.missed === 'skip') return { ...due, does: 'skip', why: 'missed' };
  return isRunning ? { ...due, does: 'skip', why: 'still-running' } : { ...due, does: 'run', kind: 'catch-up' };
}

/** Each pause counts from the start of the try before it. Together they last most of a day. */
const RETRY_PAUSES_MINUTES = [10, 25, 55, 115, 115, 115, 115, 235, 235, 235];

function retryOf(
  schedule: Schedule,
  { claims, isOutageOver }: ScheduleHistory,
  nowMs: number,
): ScheduleDueDecision | null {
  const last = claims.find(({ dueMs }) => dueMs <= nowMs);
  if (!isRetriedSchedule(schedule) || !last || last.dueMs <= schedule.sinceMs) return null;
  const { result, retry = 0, isBackupTaken = false, claimedMs, causes = [] } = last;
  // Retention does not get the answer to its question by asking again.
  const isLeftOut = schedule.runbookId === 'backup.retain' && causes.some((cause) => cause !== FAILURE_CAUSES.owner);
  const hasFailed =
    last.isShutDown ||
    ['failed', 'blocked', 'interrupted'].includes(result) ||
    (result === 'incomplete' && (isBackupTaken || isLeftOut));
  const pause = retry < RETRY_PAUSES_MINUTES.length && isOutageOver?.(causes) ? 0 : retry;
  const dueMs = claimedMs + (RETRY_PAUSES_MINUTES[pause] ?? Infinity) * 60_000;
  if (!hasFailed || dueMs > nowMs) return null;
  return { does: 'run', kind: 'catch-up', dueMs, missedBefore: 0, retry: retry + 1, isBackupTaken };
}

/**
 * Due times after this one are open. What a clock that was ahead has taken or written lies in the future and says nothing of
 * now; a time taken then is found taken again when it comes.
 */
function lookBackTo({ sinceMs }: Schedule, claims: ScheduleHistory['claims'], nowMs: number): number {
  const taken = claims.filter(({ kind, dueMs }) => kind !== 'by-hand' && dueMs <= nowMs).map(({ dueMs }) => dueMs);
  return Math.max(sinceMs <= nowMs ? sinceMs : nowMs - ON_TIME_MS, ...taken);
}
