// Looks at one schedule and claims what is due. It holds the schedule's lock meanwhile, so two consoles never run the same due time, nor
// two of the same schedule at once.

import type { Clock } from '../../../../shared/clock.ts';
import { isRunActive, type RunSummary } from '../../../../shared/model/run.ts';
import type { Schedule } from '../../../../shared/model/schedule.ts';
import { mayProcessBeAlive, ownProcessIdentity } from '../../../kit/process/process-identity.ts';
import { scheduleOutcomeId, type ScheduleClaim, type ScheduleClaims } from './claims.ts';
import { decideScheduleDue } from './decide.ts';
import { appError } from '../../../kit/app-error.ts';

export interface ScheduleClaimOptions {
  readonly claims: ScheduleClaims;
  readonly clock: Clock;
  /** The runs every console of this machine knows of. */
  readonly runs: () => readonly RunSummary[];
  readonly isOutageOver?: (profileId: string, causes: readonly string[]) => boolean;
}

export interface ScheduleClaimResult {
  /** Ours to run. */
  readonly toRun: ScheduleClaim | null;
  /** Became known just now and is over: skipped, or left by a console that ended. */
  readonly over: readonly ScheduleClaim[];
}

export function claimDueSchedule(schedule: Schedule, options: ScheduleClaimOptions): Promise<ScheduleClaimResult> {
  const { claims, clock } = options;
  return claims.exclusively(schedule.id, async () => {
    const { over, known, isRunning } = await closeLeft(schedule, options);
    const isOutageOver = (causes: readonly string[]) => options.isOutageOver?.(schedule.profileId, causes) ?? false;
    const decision = decideScheduleDue(schedule, { claims: known, isRunning, isOutageOver }, clock.now());
    if (decision === null) return { toRun: null, over };
    const nowMs = clock.now();
    const { dueMs, missedBefore, retry, isBackupTaken = false } = decision;
    const claim: ScheduleClaim =
      decision.does === 'run'
        ? {
            ...newClaim(schedule, dueMs, nowMs),
            kind: decision.kind,
            missedBefore,
            ...(retry && { retry, isBackupTaken }),
          }
        : {
            ...newClaim(schedule, dueMs, nowMs),
            missedBefore,
            result: 'skipped',
            skipped: decision.why,
            endedMs: nowMs,
          };
    if (!(await claims.take(claim))) return { toRun: null, over };
    return decision.does === 'run' ? { toRun: claim, over } : { toRun: null, over: [...over, claim] };
  });
}

/** Takes this moment. Throws `conflict` while a run of the schedule goes on. */
export function claimScheduleNow(
  schedule: Schedule,
  options: ScheduleClaimOptions,
): Promise<ScheduleClaimResult & { readonly toRun: ScheduleClaim }> {
  const { claims, clock } = options;
  return claims.exclusively(schedule.id, async () => {
    const { over, isRunning } = await closeLeft(schedule, options);
    const nowMs = clock.now();
    const claim: ScheduleClaim = { ...newClaim(schedule, nowMs, nowMs), kind: 'by-hand' };
    if (isRunning || !(await claims.take(claim))) {
      throw appError('conflict', 'schedules.run-going', { name: schedule.name });
    }
    return { toRun: claim, over };
  });
}

/** What a console that has ended left open is over: its run says how, or it never began. */
async function closeLeft(
  { id }: Schedule,
  { claims, clock, runs }: ScheduleClaimOptions,
): Promise<{ readonly over: ScheduleClaim[]; readonly known: readonly ScheduleClaim[]; readonly isRunning: boolean }> {
  const known = await claims.of(id);
  const ours = runs().filter(({ scheduleId }) => scheduleId === id);
  const open = known.filter(({ endedMs }) => endedMs === null);
  const over = open
    .filter(({ process }) => !mayProcessBeAlive(process))
    .map((claim) => {
      const run = ours.find(
        (one) => one.id === claim.runId || (claim.runId === null && one.startedMs >= claim.claimedMs),
      );
      return closed(claim, run, clock.now());
    });
  for (const claim of over) await claims.write(claim);
  const isRunning = open.length > over.length || ours.some(({ status }) => isRunActive(status));
  return { over, known: known.map((claim) => over.find((each) => each.id === claim.id) ?? claim), isRunning };
}

function closed(claim: ScheduleClaim, run: RunSummary | undefined, nowMs: number): ScheduleClaim {
  if (run !== undefined && run.endedMs !== null)
    return { ...claim, runId: run.id, result: run.status, endedMs: run.endedMs, error: run.error };
  const left = appError('cancelled', run === undefined ? 'schedules.ended-before-run' : 'schedules.ended-while-run');
  return { ...claim, runId: run?.id ?? claim.runId, result: 'interrupted', endedMs: nowMs, error: left.toData() };
}

function newClaim({ id }: Schedule, dueMs: number, nowMs: number): ScheduleClaim {
  return {
    id: scheduleOutcomeId(id, dueMs),
    scheduleId: id,
    dueMs,
    claimedMs: nowMs,
    endedMs: null,
    kind: 'due',
    result: 'claimed',
    skipped: null,
    runId: null,
    missedBefore: 0,
    error: null,
    process: ownProcessIdentity(),
  };
}
