// Carries out one scheduled run: connects, plans, starts with the hash of that plan, and waits for the end. It makes the same calls as a
// button. Every failure becomes the outcome, never an exception.

import { ALL_BACKUP_STORES, lacksOnlyStores } from '../../../../shared/backups/stores/store-ids.ts';
import type { Clock } from '../../../../shared/clock.ts';
import { AppError } from '../../../../shared/errors.ts';
import type { RunState, RunbookInfo } from '../../../../shared/model/run.ts';
import type { Schedule } from '../../../../shared/model/schedule.ts';
import { qualifiedRunbookId, shippedRunbookId } from '../../../../shared/runbook-id.ts';
import { inBothLanguages, say } from '../../../../shared/text.ts';
import type { Session } from '../../../fleet/session.ts';
import type { Fleet } from '../../../fleet/fleet.ts';
import type { RunbookEngine } from '../../../runbooks/engine/runbook-engine.ts';
import type { ScheduleClaim } from './claims.ts';
import type { ScheduleOrigins } from '../schedule-origins.ts';
import type { EndedRun } from './failure-causes.ts';
import {
  hasScheduleFailed,
  scheduleNeedsConfirmation,
  unschedulableError,
  unschedulableReason,
} from '../schedule-rules.ts';
import { appError } from '../../../kit/app-error.ts';
import { retry, mayPass } from '../../../../shared/errors/retry.ts';

export interface RunClaimedScheduleOptions {
  readonly fleet: Pick<Fleet, 'profile' | 'newestProfile' | 'connect'>;
  /** Told to the audit log, with why. */
  readonly setReadOnly: (profileId: string, readOnly: boolean, why: string) => Promise<void>;
  readonly runbooks: Pick<RunbookEngine, 'plan' | 'start' | 'settled'>;
  readonly runbookOf: ScheduleOrigins['runbookOf'];
  readonly clock: Clock;
  /** Turns whatever was thrown into what may be shown; unexpected things go to the log. */
  readonly toError: (thrown: unknown) => AppError;
}

/** Another run may hold the target for a while: it is asked again this long before that counts as a failure. */
const PATIENCE_MS = 10 * 60_000;
const PAUSE_MS = 5_000;

/** `tell` hears of every change of the claim, and must have it on disk when it resolves. Aborting `signal` ends the waiting only. */
export async function runClaimedSchedule(
  schedule: Schedule,
  claim: ScheduleClaim,
  { fleet, setReadOnly, runbooks, runbookOf, clock, toError }: RunClaimedScheduleOptions,
  tell: (claim: ScheduleClaim) => Promise<void>,
  signal: AbortSignal,
): Promise<ScheduleClaim> {
  let now = claim;
  let lockAgain = async (): Promise<void> => {};
  let found: Omit<EndedRun, 'schedule' | 'outcome'> | undefined;
  try {
    const runbook = await runbookOf(schedule);
    const profile = (await fleet.newestProfile(schedule.profileId)) ?? fleet.profile(schedule.profileId);
    const refusal = unschedulableReason(runbook, profile);
    if (refusal !== null) throw unschedulableError(refusal, schedule.runbookId);
    const session = await fleet.connect(schedule.profileId, {});
    found = { runbook, session, missing: {} };
    const begun = await whilePatient(clock, signal, async () => {
      // Each time: somebody may have allowed changes before, and that ends by itself.
      if (runbook.effect !== 'read') lockAgain = (await allowChanges(schedule, session, setReadOnly)) ?? lockAgain;
      const { store = ALL_BACKUP_STORES } = schedule.parameters;
      const work =
        claim.isBackupTaken && runbook.id === 'backup.take'
          ? { runbookId: shippedRunbookId('backup.copy-missed'), parameters: { store } }
          : { runbookId: qualifiedRunbookId(runbook) };
      return begin({ ...schedule, ...work }, session, runbooks);
    });
    now = { ...now, runId: begun, result: 'running' };
    await tell(now);
    const state = await runbooks.settled(begun);
    found = { ...found, missing: state.missing };
    now = endedAs(now, state, runbook, clock.now());
  } catch (thrown) {
    const error = toError(thrown);
    now = { ...now, result: resultOf(error), endedMs: clock.now(), error: error.toData() };
  } finally {
    await lockAgain().catch(toError);
  }
  // A console that shuts down cancels its runs. Nobody has decided against them, so they may be tried again.
  if (signal.aborted && now.result === 'cancelled') now = { ...now, isShutDown: true };
  if (hasScheduleFailed(now)) {
    const { findFailureCauses } = await import('./failure-causes.ts');
    now = { ...now, causes: await findFailureCauses({ ...found, schedule, outcome: now }, clock) };
  }
  await tell(now);
  return now;
}

async function begin(
  schedule: Schedule,
  { profile }: Session,
  runbooks: Pick<RunbookEngine, 'plan' | 'start'>,
): Promise<string> {
  const { profileId, runbookId, parameters } = schedule;
  const plan = await runbooks.plan(profileId, runbookId, parameters);
  return runbooks.start({
    profileId,
    runbookId,
    parameters,
    planHash: plan.hash,
    confirmation: schedule.confirmed === null ? '' : profile.name,
    reason: reasonOf(schedule),
    production: profile.environment === 'production',
    scheduleId: schedule.id,
  });
}

function reasonOf({ name, confirmed }: Schedule): string {
  return `schedule ${name}${confirmed === null ? '' : `, confirmed by ${confirmed.by}`}`;
}

/**
 * A production profile is read-only in every session; the name typed when the schedule was saved stands for the one typed by
 * hand, for as long as this run goes on. Any other profile that is read-only was made so by somebody: that counts. Resolves with what
 * locks it again; null where changes were allowed already.
 */
async function allowChanges(
  schedule: Schedule,
  session: Session,
  setReadOnly: RunClaimedScheduleOptions['setReadOnly'],
): Promise<(() => Promise<void>) | null> {
  const { profile } = session;
  if (scheduleNeedsConfirmation({ effect: 'write' }, profile) && schedule.confirmed === null) {
    throw appError('denied', 'schedules.nobody-confirmed-schedule-may-change', { name: profile.name });
  }
  if (!session.isReadOnly()) return null;
  if (profile.environment !== 'production') {
    throw appError('denied', 'schedules.read-only-nothing-can-changed', { name: profile.name });
  }
  await setReadOnly(profile.id, false, reasonOf(schedule));
  return async () => {
    if (!session.ended.aborted) await setReadOnly(profile.id, true, `${reasonOf(schedule)}: over`);
  };
}

/** The plan is made anew each time: what is confirmed is what runs. */
async function whilePatient<Result>(clock: Clock, signal: AbortSignal, work: () => Promise<Result>): Promise<Result> {
  const mayRepeat = (error: unknown): boolean => mayPass(error) && error.code === 'conflict';
  return retry(work, { clock, signal, withinMs: PATIENCE_MS, pauseMs: PAUSE_MS, mayRepeat });
}

/** An incomplete run has no error, but its notification has to say what is missing. */
function endedAs(claim: ScheduleClaim, state: RunState, { texts }: RunbookInfo, nowMs: number): ScheduleClaim {
  const { run, missing } = state;
  const ended = { ...claim, result: run.status, endedMs: run.endedMs ?? nowMs, error: run.error };
  if (!lacksOnlyStores(state)) return ended;
  const what = inBothLanguages((language) =>
    Object.values(missing)
      .map((each) => say(texts[language] ?? texts.en, each, language))
      .join(' '),
  );
  return {
    ...ended,
    isBackupTaken: true,
    error: appError('unreachable', 'schedules.stores-left-out', { what }).toData(),
  };
}

function resultOf({ code }: AppError): ScheduleClaim['result'] {
  return code === 'blocked' ? 'blocked' : code === 'cancelled' ? 'cancelled' : 'failed';
}
