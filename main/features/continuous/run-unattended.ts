// Runs a runbook for continuous backup, with the same calls as a button: it is in the journal and the audit log like any run.

import { AppError } from '../../../shared/errors.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import type { Plan, RunState } from '../../../shared/model/run.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { appError } from '../../kit/app-error.ts';
import { unlessAborted } from '../../kit/within-time.ts';
import type { ContinuousServices } from './services.ts';

const REASON = 'continuous backup';

export interface UnattendedRun {
  readonly profile: Profile;
  readonly runbookId: string;
  readonly parameters: Readonly<Record<string, string>>;
  /** Ends the waiting only. */
  readonly signal: AbortSignal;
  /** Cancels the run, and ends the waiting. */
  readonly cancelledBy?: AbortSignal | undefined;
  /** Without it every plan is run. */
  readonly isWorthIt?: (plan: Plan) => boolean;
  /** Not called if the plan fails, or the run is refused. */
  readonly onStarted?: () => void;
}

/** Throws unless the run is done. Null if it was not worth running. */
export async function runUnattended({ runbooks }: ContinuousServices, wanted: UnattendedRun): Promise<RunState | null> {
  const { profile, runbookId, parameters, cancelledBy, isWorthIt } = wanted;
  const signal = AbortSignal.any([wanted.signal, ...(cancelledBy ? [cancelledBy] : [])]);
  const plan = await unlessAborted(signal, runbooks.plan(profile.id, runbookId, parameters));
  if (isWorthIt?.(plan) === false) return null;
  const runId = await runbooks.start({
    profileId: profile.id,
    runbookId,
    parameters,
    planHash: plan.hash,
    confirmation: profile.name,
    reason: REASON,
    isRoutine: true,
    production: profile.environment === 'production',
  });
  wanted.onStarted?.();
  const state = await unlessAborted(signal, runbooks.settled(runId)).catch((error: unknown) => {
    if (cancelledBy?.aborted) runbooks.cancel(runId).catch(discardAs('clean-up')); // it may have just ended
    throw error;
  });
  if (state.run.status === 'done') return state;
  throw state.run.error ? AppError.from(state.run.error) : appError('cancelled', 'continuous.run-stopped', { runId });
}
