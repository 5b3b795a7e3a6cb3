import { z } from 'zod';
import { defineRpcCall, EmptyInput, ProfileIdInput, defineRpcStream } from './define.ts';
import type { ErrorData } from '../errors.ts';
import { BACKUPS_TABLES, type BackupsState } from '../model/backup.ts';
import { WORKERS_TABLES, type WorkersState } from '../model/places/worker-runs.ts';
import { WORKER_LOCATIONS } from '../model/places/worker.ts';
import {
  RUN_TABLES,
  RUNS_TABLES,
  type ExportedDocument,
  type Plan,
  type RunbookInfo,
  type RunsState,
  type RunState,
  type RunSummary,
} from '../model/run.ts';
import type { RunRecoveryOptions } from '../model/runs/recovery.ts';

const OnRun = z.strictObject({ runId: z.string().max(100) });
/** The input that confirms one of the recovery options from `runs.ways`: resume, undo or stop. */
const OnWay = z.strictObject({
  profileId: z.string().max(100),
  runId: z.string().max(100),
  hash: z.string().max(100),
  reason: z.string().max(2000),
});
/** A request to take over a lease whose holder no longer responds. The reason is written to the journal and the audit log. */
const TakeOver = z
  .strictObject({ reason: z.string().min(1).max(2000) })
  .nullable()
  .default(null);
/** Says where the run executes. If it is absent, the run executes in this console. Later calls about the run find its worker automatically. */
export const WorkerLocationInput = z.enum(WORKER_LOCATIONS).nullish();
const Parameters = z.record(z.string(), z.string());

export const runsContract = {
  'backups.watch': defineRpcStream<BackupsState>()(ProfileIdInput, BACKUPS_TABLES),
  'backups.removeUnfinished': defineRpcCall<null>()(
    'destroy',
    z.strictObject({ profileId: z.string().max(100), store: z.string().max(100), folder: z.string().max(255) }),
  ),
  'runbooks.list': defineRpcCall<readonly RunbookInfo[]>()('read', EmptyInput),
  /** Returns, for each runbook that these servers can never run, the reason. */
  'runbooks.unavailable': defineRpcCall<Readonly<Record<string, ErrorData>>>()('read', ProfileIdInput),
  /** Makes a plan, and changes nothing. With `from`, the plan repeats a run from that step. */
  'runbooks.plan': defineRpcCall<Plan>()(
    'read',
    z.strictObject({
      profileId: z.string(),
      runbookId: z.string(),
      parameters: Parameters,
      from: z.string().max(200).nullable().default(null),
      on: WorkerLocationInput,
    }),
  ),
  /**
   * Starts a confirmed plan. It fails with `conflict` if a new plan has another hash (see `details.differences`), or if another console holds the
   * lease (see `details.lease`). In the second case, `takeOver` with a reason may take the lease.
   */
  'runbooks.start': defineRpcCall<{ readonly runId: string }>()(
    'destroy',
    z.strictObject({
      profileId: z.string(),
      runbookId: z.string(),
      parameters: Parameters,
      from: z.string().max(200).nullable().default(null),
      on: WorkerLocationInput,
      planHash: z.string(),
      /** The profile's name as the operator typed it. Production profiles require it. */
      confirmation: z.string(),
      reason: z.string().max(2000),
      /** The text of the approval file, if the plan needs an approval. */
      approval: z.string().max(100_000).nullable().default(null),
      dryRun: z.boolean().default(false),
      takeOver: TakeOver,
      parentRunId: z.string().max(100).nullable().default(null),
      incidentId: z.string().max(100).nullable().default(null),
    }),
  ),
  /** Searches all runs of this machine. Newest first. */
  'runs.list': defineRpcCall<readonly RunSummary[]>()(
    'read',
    z.strictObject({
      profileId: z.string().max(100).optional(),
      runbookIds: z.array(z.string().max(200)).max(100).optional(),
      limit: z.int().min(1).default(10_000),
    }),
  ),
  /** Streams the unfinished runs, the recent runs, and for each runbook the last run of each status. */
  'runs.watch': defineRpcStream<RunsState>()(EmptyInput, RUNS_TABLES),
  'run.watch': defineRpcStream<RunState>()(OnRun, RUN_TABLES),
  /** Cancels the run at the next safe point. It is allowed on a read-only connection too. */
  'runs.cancel': defineRpcCall<null>()('read', OnRun),
  /** Reads from the servers what an interrupted run has done, and returns what resuming, undoing or stopping it would do. */
  'runs.ways': defineRpcCall<RunRecoveryOptions>()('read', OnRun),
  'runs.resume': defineRpcCall<null>()('destroy', OnWay.extend({ takeOver: TakeOver })),
  'runs.undo': defineRpcCall<null>()('destroy', OnWay.extend({ takeOver: TakeOver })),
  /** Ends an interrupted run without clean-up. It changes no server. */
  'runs.stop': defineRpcCall<null>()('read', OnWay),
  /** Pauses the run after its current step. */
  'runs.pause': defineRpcCall<null>()('read', OnRun),
  'runs.continue': defineRpcCall<null>()(
    'destroy',
    z.strictObject({ profileId: z.string().max(100), runId: z.string().max(100) }),
  ),
  /** Answers the manual step the run waits at. */
  'runs.answer': defineRpcCall<null>()(
    'destroy',
    z.strictObject({
      profileId: z.string().max(100),
      runId: z.string().max(100),
      stepId: z.string().max(200),
      answer: z.string().max(100),
      note: z.string().max(10_000),
    }),
  ),
  'runs.note': defineRpcCall<null>()(
    'read',
    z.strictObject({
      runId: z.string().max(100),
      stepId: z.string().max(200).nullable(),
      text: z.string().min(1).max(10_000),
    }),
  ),
  /** Hands the run over to another operator, whose name then appears in the journal and the audit log. */
  'runs.handOver': defineRpcCall<null>()(
    'read',
    z.strictObject({ runId: z.string().max(100), to: z.string().min(1).max(80), note: z.string().max(10_000) }),
  ),
  /**
   * Returns the run's new passwords, keyed by user name. It counts as a write, because these passwords may allow what a read-only connection
   * does not.
   */
  'runs.newPasswords': defineRpcCall<Readonly<Record<string, string>>>()(
    'write',
    z.strictObject({ profileId: z.string().max(100), runId: z.string().max(100) }),
  ),
  /** Evidence for a change ticket: plan, confirmations, readings, timings, notes, result. */
  'runs.report': defineRpcCall<ExportedDocument>()(
    'read',
    z.strictObject({
      runId: z.string().max(100),
      format: z.enum(['markdown', 'pdf']),
      language: z.enum(['en', 'ar']).default('en'),
    }),
  ),
};

export const workersContract = {
  /** Streams the last known state of the runs on workers. While the stream is open, the console connects to the workers that had active runs. */
  'workers.watch': defineRpcStream<WorkersState>()(EmptyInput, WORKERS_TABLES),
  /** Lists the runs on a connection's worker, including those of other operators. It starts the worker if none is running. */
  'workers.ask': defineRpcCall<null>()('read', ProfileIdInput.extend({ on: z.enum(WORKER_LOCATIONS) })),
  /** Only a worker answers it. It keeps the key and the rules of a connection's masks in memory. `given` is the parameter `masks`. */
  'workers.holdMasks': defineRpcCall<null>()(
    'read',
    ProfileIdInput.extend({
      key: z.hex().length(64),
      given: z.string(),
      rules: z.strictObject({ path: z.string(), text: z.string() }).nullish(),
    }),
  ),
};

export const leasesContract = {
  /** Lists who holds a lease on the profile's servers, from any console. */
  'leases.list': defineRpcCall<LeaseHolders>()('read', ProfileIdInput),
};

// These types describe who holds the lease on a deployment, as shown to another operator who finds it held.

export type LeaseArea = 'redis' | 'mongo';

export interface LeaseHolder {
  readonly operator: string;
  readonly host: string;
  readonly pid: number;
  readonly runId: string;
  readonly runbookId: string;
}

export interface LeaseView {
  readonly area: LeaseArea;
  /** The lease `change` is for changing servers, `content` for rewriting or copying their data, and `watch` for running the profiler. */
  readonly scope: 'change' | 'content' | 'watch' | 'move';
  readonly holder: LeaseHolder;
  /** The fencing token, which is higher than that of every earlier holder. */
  readonly fence: string;
  /** The time since the holder last renewed the lease, by the server's clock. Null if the server does not report it. */
  readonly silentMs: number | null;
}

export interface LeaseHolders {
  readonly leases: readonly LeaseView[];
  /** The servers that could not be read, so it is unknown whether somebody holds their lease. */
  readonly unknown: readonly LeaseArea[];
}
