// What the engine is made with, and what a start asks of it. These are types only, so every part of the engine can import them.

import type { Clock } from '../../../shared/clock.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import type { Plan, RunSummary } from '../../../shared/model/run.ts';
import type { AuditLog } from '../../kit/audit/audit-log.ts';
import type { SharedRuns } from '../../team/team-history.ts';
import type { OpenLeasedRun } from '../lease/lease.ts';
import type { JournalEntry } from './records/journal.ts';
import type { Runbook, RunbookContext, RunbookSource } from './runbook.ts';

export interface RunbookEngineOptions {
  readonly dataFolder: string;
  /** Without it, every start reads all journals. */
  readonly cacheFolder?: string;
  /** By a console elsewhere: progress is shown less often. */
  readonly isWatchedFromAfar?: boolean;
  readonly clock: Clock;
  readonly library: RunbookSource;
  /** For planning, which changes nothing. Throws when the profile is unknown or not connected. */
  contextOf(profileId: string, signal: AbortSignal): RunbookContext | Promise<RunbookContext>;
  /** For running: takes the leases in the servers. Without it, a run has `contextOf` and only the locks of this machine. */
  readonly openRun?: OpenLeasedRun<RunbookContext>;
  readonly audit: AuditLog;
  operator(): string;
  /** True if a second person must approve. Without it, only the runbook's own `asksApproval` counts. */
  needsApproval?(profile: Profile, runbook: Runbook): boolean;
  /**
   * Throws an AppError unless the approval is for this very plan and was not used before. The engine calls `use` right before
   * it writes the run to the journal: the approval is then spent. `use` throws `conflict` if another run spent it first.
   */
  approve?(plan: Plan, approval: string, request: StartRunRequest): Promise<Approval>;
  /** Throws an AppError unless an approver of `profile` has signed this plan. It is for a run that has begun, so the approval may have expired. */
  verifyPastApproval?(plan: Plan, profile: Profile, approval: string): Promise<void>;
  /** Without it, the engine knows only the runs of this machine. */
  readonly team?: SharedRuns;
  /** Makes a PDF of a run's report. Without it, PDF is `unsupported`. */
  pdfOf?(
    markdown: string,
    options: { readonly title: string; readonly language: 'en' | 'ar'; readonly footer: string },
  ): Promise<Buffer>;
  /** Called when a run begins, ends, waits or is found interrupted. */
  onRunEvent?(run: RunSummary): void;
  readonly lifetime: Lifetime;
  /** Gets unexpected errors in full, for the log. */
  report?(error: unknown): void;
  /** For run ids; 0 ≤ n < 1. */
  random?(): number;
  /** Called around every entry of every journal. The proof of crashes ends the process there. */
  onJournal?(entry: JournalEntry, phase: 'before' | 'after'): void | Promise<void>;
}

export interface Approval {
  readonly approvedBy: string;
  use(): Promise<void>;
}

export interface StartRunRequest {
  readonly profileId: string;
  readonly runbookId: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly planHash: string;
  /** The profile's name, as the operator typed it. Production asks for it. */
  readonly confirmation: string;
  readonly reason: string;
  readonly production: boolean;
  /** The step to begin at, when a run is repeated from there. */
  readonly from?: string | null;
  /** The text of the approval file. */
  readonly approval?: string | null;
  readonly dryRun?: boolean;
  /** Takes the lease of an owner that gives no sign of life. */
  readonly takeOver?: { readonly reason: string } | null;
  readonly parentRunId?: string | null;
  readonly incidentId?: string | null;
  readonly scheduleId?: string | null;
  /** Marsad starts this run by itself. Nobody can foresee it, so other runs wait for it before they are refused. */
  readonly isRoutine?: boolean;
  /** Ends that wait. A run that has begun goes on. */
  readonly signal?: AbortSignal | undefined;
}
