// Why a run cannot start yet, in the order an operator would settle it. The engine decides again; this only explains.

import type { Environment } from '../../../shared/model/profile.ts';
import type { Plan } from '../../../shared/model/run.ts';
import { changesOtherProduction } from '../../../shared/model/runs/connections.ts';
import type { AppError } from '../../../shared/errors.ts';

export type RunStartBlocker =
  | 'no-plan' // fields missing, planning, or planning failed
  | 'changed' // the servers give another plan than the one on screen
  | 'blocked' // a check blocks
  | 'unchanged' // the plan changes nothing
  | 'read-only'
  | 'approval' // a second person has not approved this plan yet
  | 'reason' // on production it is asked why
  | 'confirmation'; // the profile's name is not typed yet

export interface RunStartContext {
  readonly plan: Plan | null;
  /** The plan on screen belongs to the values on screen. */
  readonly planIsCurrent: boolean;
  /** Another plan waits to be looked at. */
  readonly hasNewer: boolean;
  readonly readOnly: boolean;
  readonly environment: Environment;
  readonly reason: string;
  readonly confirmation: string;
  /** An approval of this very plan is at hand. */
  readonly isApproved: boolean;
}

/** The first obstacle, or null when the button may be pressed. */
export function findRunStartBlocker(situation: RunStartContext): RunStartBlocker | null {
  const { plan, readOnly, reason, confirmation } = situation;
  const obstacle = findDryRunBlocker(situation);
  if (obstacle !== null || plan === null) return obstacle;
  if (readOnly && plan.effect !== 'read') return 'read-only';
  if (plan.needsApproval && !situation.isApproved) return 'approval';
  if (needsConfirmation(situation) && reason.trim() === '') return 'reason';
  if (needsConfirmation(situation) && confirmation.trim() !== plan.target) return 'confirmation';
  return null;
}

/** A dry run changes nothing, so it asks for nothing but a plan that could run. */
export function findDryRunBlocker({
  plan,
  planIsCurrent,
  hasNewer,
}: Pick<RunStartContext, 'plan' | 'planIsCurrent' | 'hasNewer'>): RunStartBlocker | null {
  if (plan === null || !planIsCurrent) return 'no-plan';
  if (hasNewer) return 'changed';
  if (plan.blocked) return 'blocked';
  return plan.outcome?.changesNothing ? 'unchanged' : null;
}

/** Production profiles ask for a reason and the profile's name before anything that changes a server, also from another connection. */
export function needsConfirmation({ plan, environment }: Pick<RunStartContext, 'plan' | 'environment'>): boolean {
  return plan !== null && plan.effect !== 'read' && (environment === 'production' || changesOtherProduction(plan));
}

export interface LeaseConflict {
  /** `redis.change`, `mongo.content`, … */
  readonly lease: string;
  readonly owner: string | null;
  readonly runId: string | null;
  readonly runbookId: string | null;
  /** How long ago the owner last gave a sign of life, where the target can tell. */
  readonly silentMs: number | null;
  readonly mayTakeOver: boolean;
}

/** Null where the error is about something else. */
export function leaseConflictOf(error: Pick<AppError, 'code' | 'details'>): LeaseConflict | null {
  const { lease, owner, runId, runbookId, silentMs, takeOverPossible } = error.details ?? {};
  if (error.code !== 'conflict' || typeof lease !== 'string') return null;
  const words = (value: unknown): string | null => (typeof value === 'string' && value !== '' ? value : null);
  return {
    lease,
    owner: words(owner),
    runId: words(runId),
    runbookId: words(runbookId),
    silentMs: typeof silentMs === 'number' ? silentMs : null,
    mayTakeOver: takeOverPossible !== false,
  };
}
