// These types define a job, its plan and its steps. `plan` reads the servers and returns data, and `steps` builds the steps from that data. Another
// process can therefore rebuild the steps after a crash, and resume the run.

import type { KeptValueFormat } from '../../shared/contract/redis/value-formats.ts';
import type { z } from 'zod';
import type { Clock } from '../../shared/clock.ts';
import type { AuditDetail } from '../../shared/model/audit.ts';
import type { FleetSubsystem } from '../../shared/model/health.ts';
import type { Profile } from '../../shared/model/profile.ts';
import type {
  CheckReading,
  ManualStepAnswer,
  StepFacts,
  StepVerdict,
  RunMeasure,
  Plan,
  PlannedChange,
  PlannedCommand,
  PlanOutcome,
  RunState,
  SuggestedRunbook,
  StepGuide,
  RunConclusion,
} from '../../shared/model/run.ts';
import type { Text } from '../../shared/text.ts';
import type { MongoAccess } from '../servers/mongo/mongo-access.ts';
import type { RedisAccess } from '../servers/redis/redis-access.ts';
import type { DeclaredSideEffect } from './intents.ts';
import type { ReportedProgress } from './progress.ts';
import type { StepJournal } from '../../shared/model/runs/journal-key.ts';
import type { DeclaredNeeds } from './needs.ts';
import type { DataDeclaration, UsageWatch } from '../../shared/model/apps/inventory.ts';
import type { InverseRun } from '../../shared/model/runs/undo.ts';
import type { UndoSaver } from '../servers/undo.ts';

/** The servers of one connection. `redis` and `mongo` are null when the profile has no such servers. */
export interface ServerContext {
  readonly profile: Profile;
  readonly redis: RedisAccess | null;
  readonly mongo: MongoAccess | null;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Returns the purposes that users have declared for this connection's data. It is absent in an engine without settings. */
  readonly readDeclarations?: () => Promise<readonly DataDeclaration[]>;
  /** Returns the formats that users have chosen for families of keys. It is absent in an engine without settings. */
  readonly readValueFormats?: () => Promise<readonly KeptValueFormat[]>;
  /** Returns the last observation of the applications' usage, if it is recent. It is absent in an engine without settings. */
  readonly lastWatch?: () => Promise<UsageWatch | null>;
}

/** What a step gets from its run, in addition to the context of planning. */
export interface StepRun extends StepJournal {
  readonly runId: string;
  /** The writers of keys and documents need it. Null if the operator has declined the undo log. */
  readonly undo: UndoSaver | null;
  /** Shows a status text beside the running step. */
  note(reading: Text): void;
  /** Shows progress. The engine adds the rate and the remaining time. */
  progress(progress: ReportedProgress): void;
  /**
   * Waits while the run is paused. An act calls it wherever it can safely pause. It rejects if the run is cancelled, or if the harm check stops the
   * run.
   */
  untilContinued(): Promise<void>;
  /** It is false only in an act that `overlapsPrevious`, while that one runs. */
  isPreviousStepDone(): boolean;
  /** `merge` combines the value with that of an earlier try or step. Without it, the value replaces that one. */
  measure(name: string, measure: RunMeasure, merge?: (earlier: number, value: number) => number): void;
  probe(latencyMs: number | null): void;
  /** Reports an output of the run, for example `output('set', id)`, and records it in the journal. */
  output(name: string, value: string): Promise<void>;
  /**
   * Reports work that could not be done. The run continues and ends as `incomplete`. The report is journalled, and a later report with the
   * same name replaces it.
   */
  missing(name: string, what: Text): Promise<void>;
  /** The answer to a manual step of this run, or null if there is none yet. */
  answerOf(stepId: string): string | null;
}

export type Reading = CheckReading;

export type DraftWarning = Text & { readonly isGeneral?: true; readonly isLoss?: true; readonly isLive?: true };

/** The result of an act. If an act returns only a `Text`, the verdict is `met` and the text's numeric values become the facts. */
export interface StepOutcome {
  readonly verdict: StepVerdict;
  readonly facts: StepFacts;
  readonly text: Text;
}

interface StepBase<Context> {
  readonly id: string;
  readonly title: Text;
  readonly phase?: Text;
  readonly guide?: StepGuide;
  readonly commands?: readonly PlannedCommand[];
  /** A step that takes longer than this fails with `timeout`. For a step that is not cancellable, the limit is checked only between two tries. */
  readonly limitMs?: number;
  /** True if the step reaches beyond the profile's servers: a command on this machine, HTTP. Rehearsals skip it. */
  readonly outside?: boolean;
  /** True if it runs a program on this machine that the plan's data names. */
  readonly runsProgram?: true;
  /** True if the plan's data already shows that this step will not run. The plan then does not list it. */
  readonly isLeftOut?: boolean;
  /** Called when the run reaches the step. False skips the step. */
  when?(context: Context & StepRun): Promise<boolean>;
}

/** What an act would change, for a dry run. */
export interface ChangeEstimate {
  readonly text: Text;
  /** A limited number of rows. The last row may summarise all remaining changes. */
  readonly changes: readonly PlannedChange[];
}

/** The retries of an act that is safe to repeat. The second try comes after `firstPauseMs`, and each later pause is twice as long. */
export interface StepRetryPolicy {
  readonly tries: number;
  readonly firstPauseMs: number;
}

/** A precondition. It is read when planning, and again when the run reaches it. */
export interface CheckStep<Context = ServerContext> extends StepBase<Context> {
  readonly kind: 'check';
  read(context: Context): Promise<Reading>;
}

export interface ActStep<Context = ServerContext> extends StepBase<Context> {
  readonly kind: 'act';
  /** True if aborting `context.signal` leaves nothing half-done, or if the step then cleans up by itself. */
  readonly cancellable: boolean;
  readonly retry?: StepRetryPolicy;
  /** True if the act is resumable: it works out by itself what is left to do. It is then run once more if the servers do not show it as done. */
  readonly isResumable?: boolean;
  /**
   * True if the act does more than `observe` can see, and is safe to repeat. An interrupted try is then always run again, and `observe` only
   * confirms a try that has returned.
   */
  readonly repeatsIfInterrupted?: boolean;
  /** The failover that this act performs. The harm check takes any other change of a primary for an accident. */
  readonly replacesPrimary?: { readonly primary: string; readonly successors: readonly string[] };
  /** The namespaces whose collections this act replaces. The run is not resumed if somebody else has replaced one of them before the act began. */
  readonly replacesCollections?: readonly string[];
  /** The server that this act restarts. */
  readonly restarts?: string;
  /** True if the act starts together with the act before it. It is cancelled if that one fails, and its own failure lets that one finish. */
  readonly overlapsPrevious?: boolean;
  /** True if the act changes no server, as one that works on backup files. The harm check then does not sample the servers after it. */
  readonly touchesNoServer?: boolean;
  /**
   * The temporary state that this act leaves, which clients notice and only a later command of Marsad ends. The plan warns that the state
   * persists while the console is down or disconnected.
   */
  readonly temporaryState?: TemporaryState | readonly TemporaryState[] | undefined;
  /** True if the counts in the act's result include the work of earlier tries. Otherwise a resumed run warns that the counts may be too low. */
  countsEveryTry?(journal: Pick<StepRun, 'recorded'>): boolean;
  /** Describes what `cleanUp` does, for the plan that undoes an interrupted run. */
  readonly cleanUpTitle?: Text;
  /** True if `cleanUp` reverts the change itself. It is skipped once another run has done the same job, because it would revert that run too. */
  readonly cleanUpReverts?: boolean;
  /**
   * The result of an act that only waits and then restores a setting. If it is cancelled and its clean-up succeeds, it counts as done with this
   * result.
   */
  readonly whenCancelled?: RunConclusion;
  /** Reports whether the act has happened. It must read the servers, and never rely on this process's memory. */
  observe(context: Context & StepRun): Promise<'done' | 'not-done' | 'unknown'>;
  act(context: Context & StepRun): Promise<StepOutcome | Text | undefined>;
  /** The runs that take back the work of this act and of those before it. The engine asks once the act is done. */
  inverses?(context: Context & StepRun): Promise<readonly InverseRun[]>;
  /**
   * True once the act has passed its commit point. From then on the run only goes forward: a failure leaves it interrupted, nothing is cleaned
   * up, and it cannot be undone.
   */
  hasCommitted?(context: Context): Promise<boolean>;
  /** Estimates what the act would change, for a dry run. It only reads, and writes nothing to the journal. */
  estimate?(context: Context & StepRun): Promise<ChangeEstimate>;
  /**
   * Removes what the act may have left, such as staging databases and partial folders. When a run fails or is cancelled, this is called for every
   * act that began, the latest first. It must keep finished results, and be safe to repeat.
   */
  cleanUp?(context: Context & StepRun): Promise<void>;
}

/** A step that proves that the acts worked. It is polled until it passes or `timeoutMs` is over. */
export interface VerifyStep<Context = ServerContext> extends StepBase<Context> {
  readonly kind: 'verify';
  readonly timeoutMs: number;
  readonly pollMs: number;
  /** True if this step verifies the goal of the run. If it fails, nothing is undone: the run reports what remains, and ends as `incomplete`. */
  readonly isGoal?: boolean;
  read(context: Context & StepRun): Promise<Reading>;
}

/** A step at which the run waits for an operator's answer. The answer is journalled before the run continues. */
export interface ManualStep<Context = ServerContext> extends StepBase<Context> {
  readonly kind: 'manual';
  /** The answers from which the operator chooses. There is at least one. */
  readonly answers: readonly ManualStepAnswer[];
  /** The server that the person is asked to restart. A rehearsal restarts it in the lab. */
  readonly restarts?: string;
  readonly offers?: readonly SuggestedRunbook[];
}

export type Step<Context> = CheckStep<Context> | ActStep<Context> | VerifyStep<Context> | ManualStep<Context>;

/** What `plan` returns. The engine adds ids, readings and the hash. `data` must be JSON: it goes into the journal. */
export interface PlanDraft<Data> {
  readonly title: Text;
  /**
   * Without a `sentence`, the headline is the text `outcome.<key of the title>`. Without `changesNothing`, a plan changes nothing if
   * `now` equals `after` in every row.
   */
  readonly outcome?: Partial<PlanOutcome>;
  readonly changes: Plan['changes'];
  readonly warnings: readonly DraftWarning[];
  readonly wayBack: Text | null;
  readonly next?: Plan['next'];
  /**
   * True if this plan only adds data, although its runbook can be destructive. The plan is then labelled as a write, and keeps the safeguards of a
   * destructive one.
   */
  readonly onlyAdds?: boolean;
  readonly writesElsewhere?: Plan['writesElsewhere'];
  /** The other connections that it changes. Their rules for production and approvals apply to the run too. */
  readonly alsoChanges?: readonly Profile[];
  readonly data: Data;
}

/** An earlier run of the same runbook on the same profile, never a dry run. Plans use it for facts that the servers do not keep. */
export interface EarlierRun<Data> {
  readonly state: RunState;
  readonly data: Data;
}

export type EndedRun = RunState & Pick<StepJournal, 'recorded'>;

/** The data that a plan may change. The harm check, the timeline, the privileges, the resume and the undo all go by it. */
export interface TouchedData {
  /** Namespaces, or patterns of them where only the run finds the exact names. */
  readonly collections?: readonly string[];
  /**
   * The MongoDB privilege actions that the user needs on each of `collections`. A runbook that declares them changes nothing else, so it also runs
   * for a user who may not write the lease.
   */
  readonly collectionActions?: readonly string[];
  /** Patterns of the keys that it removes or overwrites. */
  readonly keys?: readonly string[] | undefined;
  /** The Redis database of those keys. Absent for all databases. */
  readonly database?: number | undefined;
}

/** The work of a runbook, without its name, form and translations. */
export interface Job<Context, Parameters extends z.ZodType, Data> {
  /** Returns which servers (Redis, MongoDB) the run takes a lease on. The default follows from the runbook's area. Pure, like `steps`. */
  holds?(data: Data): readonly FleetSubsystem[];
  readonly needs?: DeclaredNeeds<Data>;
  /**
   * True if the plan only turns on a server's reporting, such as the profiler. Such a run blocks no other run. It has no harm check, which would
   * blame it for the changes of concurrent runs. Pure, like `steps`.
   */
  onlyWatches?(data: Data): boolean;
  /** Returns the side effects that the plan has on purpose. The harm check stops the run for any other. Pure, like `steps`. */
  intends?(data: Data): readonly DeclaredSideEffect[];
  /** Pure, like `steps`. */
  touches?(data: Data): TouchedData;
  /**
   * Names what the plan changes, such as one setting. A later run of this runbook with the same subject keeps an interrupted one from being resumed.
   * The default is all parameters. Pure, like `steps`.
   */
  subject?(data: Data): string;
  /** Returns details for the audit log that the parameters do not show, such as the backup that `newest` stood for. Pure, like `steps`. */
  about?(data: Data): Readonly<Record<string, AuditDetail>>;
  /** Parameters arrive as strings from a form or the command line. The schema converts them. */
  readonly parameters: Parameters;
  /** True if the runbook copies all data of the servers. No other run may rewrite that data meanwhile. */
  readonly copiesContent?: boolean;
  /** Reads the servers and changes nothing. Throws `bad_request` or `not_found` if a parameter names something that does not exist. */
  plan(
    context: Context,
    parameters: z.output<Parameters>,
    /** The recent runs of this runbook on this profile. Their journals are read during iteration, and the iterable can be consumed only once. */
    earlier?: Iterable<EarlierRun<Data>>,
  ): Promise<PlanDraft<Data>>;
  /** Makes the steps of that plan, in order. Pure: it reads nothing and changes nothing. */
  steps(data: Data): readonly Step<Context>[];
  /** The result and the next steps, once every step has run and no harm was found. Pure, like `steps`. */
  conclude?(data: Data, run: EndedRun): RunConclusion | undefined;
}

type TemporaryState =
  | 'open-slots'
  | 'stopped-server'
  | 'drained-server'
  | 'changed-setting'
  | 'raised-timeout'
  | 'fenced';
