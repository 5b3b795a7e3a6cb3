// A plan (what would happen) and a run (what is happening), as data. Texts are keys of the runbook's own catalogue.

import type { TeamConsole } from './team.ts';
import type { CalledConnection } from './runs/connections.ts';
import type { WorkerLocation } from './places/worker.ts';
import type { SlotRange } from '../slots.ts';
import type { ErrorData } from '../errors.ts';
import type { Catalogue, Language, Text } from '../text.ts';
import type { FleetSubsystem } from './health.ts';
import type { FailedRunAftermath } from './runs/aftermath.ts';
import type { ConclusionDetails } from './runs/conclusion.ts';
import type { ParameterField } from './runs/parameter-field.ts';
import type { Progress } from './runs/progress.ts';
import type { UndoPart } from './runs/undo.ts';

/** `operations`: about the whole fleet, or about none of the three (deploying, a breach). */
export type RunbookArea = FleetSubsystem | 'operations';

export interface RunbookInfo {
  readonly id: string;
  readonly area: RunbookArea;
  /**
   * `read`: changes no server. `write`: changes servers, and loses no stored data; whether there is a way back, its plan says. `destroy`: could lose
   * data if it went wrong. */
  readonly effect: 'read' | 'write' | 'destroy';
  /** Holds at least `title` and `summary`, and every key its fields, plans and readings use. */
  readonly texts: Readonly<Partial<Record<Language, Catalogue>>> & { readonly en: Catalogue };
  readonly fields: readonly ParameterField[];
  /** `code`: a file of the library; `shipped` and `own`: runbook files (YAML), ours and the user's. */
  readonly origin: 'code' | 'shipped' | 'own';
  /** Has steps done by hand: it is shown one step at a time. */
  readonly guided: boolean;
  /** A second person must approve the plan, whatever the profile asks. */
  readonly asksApproval: boolean;
  /** Its effect is `destroy`, but some of its plans only add. Only the plan tells whether data could be lost. */
  readonly mayOnlyAdd?: true;
  readonly calledConnections?: readonly CalledConnection[];
}

export type StepKind = 'check' | 'act' | 'verify' | 'manual';

/** An exact command, written as an operator would type it. Display only: it is never parsed or run. */
export interface PlannedCommand {
  /** Node or member label, `host:port`. */
  readonly where: string;
  readonly command: string;
}

/** What the operator is told beside a step. Markdown: paragraphs, lists, `code`; no HTML, no links that open by themselves. */
export interface StepGuide {
  readonly why?: Text;
  /** What to do, step by step. */
  readonly how?: Text;
  /** How to know that it worked. */
  readonly worked?: Text;
  /** What to do if it did not. */
  readonly otherwise?: Text;
}

/** An answer to a manual step: `done` and `skip` go on, `stop` ends the run there as failed. */
export interface ManualStepAnswer {
  readonly value: string;
  readonly label: Text;
  readonly outcome: 'done' | 'skip' | 'stop';
}

/** Another runbook: it does what a manual step asks for, clears what blocks a plan, or comes next. */
export interface SuggestedRunbook {
  /** The runbook that offers it says here what it is for. Without a label its title is shown. */
  readonly label?: Text;
  readonly runbookId: string;
  readonly parameters: Readonly<Record<string, string>>;
  /** It is the plan that offers it, with other values for `parameters`. The planner adds the values that stay. */
  readonly amendsPlan?: true;
}

/** `unmet`: one of its tests does not hold. `unproven`: it could not show that all is right. Neither stops the run. */
export type StepVerdict = 'met' | 'unmet' | 'unproven';

/** What a step has counted, by name. */
export type StepFacts = Readonly<Record<string, number>>;

export interface CheckReading {
  readonly ok: boolean;
  /** Of a reading that is ok. Absent, it is `met`. */
  readonly verdict?: StepVerdict;
  /** The check does not apply to this run, so it is not shown. */
  readonly isNeedless?: true;
  readonly text: Text;
  /** Of a reading that is not ok: time alone should cure it within this long. The run waits for that, so the plan is not blocked. */
  readonly passesWithinMs?: number;
  /** Runbooks that can resolve a failed check. */
  readonly offers?: readonly SuggestedRunbook[];
}

export interface PlannedStep {
  readonly id: string;
  readonly kind: StepKind;
  readonly title: Text;
  /** A heading that steps stand under: diagnosis, resolution, … */
  readonly phase?: Text;
  readonly guide?: StepGuide;
  readonly commands: readonly PlannedCommand[];
  /** For `manual`. */
  readonly answers?: readonly ManualStepAnswer[];
  /** For `manual`: the server that the person is asked to restart. */
  readonly restarts?: string;
  readonly offers?: readonly SuggestedRunbook[];
  /** The step fails when it takes longer. */
  readonly limitMs?: number;
  /** How often an idempotent step is tried, with growing pauses. */
  readonly tries?: number;
  /** For `check`: the live reading at planning time. */
  readonly reading?: CheckReading;
  /** True if a cancel is honoured while this step runs (between steps it always is). */
  readonly cancellable: boolean;
}

export interface PlannedChange {
  readonly where: string;
  readonly now: Text;
  readonly after: Text;
  /** Figures that clients change all the time, as they were while planning. Not part of what is confirmed. */
  readonly seen?: Text;
  /** `now` and `seen` show a stored value. The journal and the audit log are kept for good, so they get only one that is `recorded`. */
  readonly value?: 'recorded' | 'unrecorded';
  /** Where Redis slots change their owner: those of this node, before and after. */
  readonly slots?: {
    readonly nodeId: string;
    readonly now: readonly SlotRange[];
    readonly after: readonly SlotRange[];
  };
  /** Id of a node that is no part of its cluster afterwards. */
  readonly removes?: string;
}

/** What a plan comes to. It sums up the rest of the plan and may hold live figures, so it is not part of what is confirmed. */
export interface PlanOutcome {
  readonly sentence: Text;
  /** In place of the runbook's own words on the button that starts the run. */
  readonly button?: Text;
  /** What the sentence reaches on the servers now, such as the key families that match a pattern. */
  readonly reach?: Text;
  /** Its runbook could lose data, but this plan cannot. It changes the label, and no safeguard. */
  readonly keepsData?: boolean;
  /** The opposite: this plan can lose data, although its runbook usually does not. */
  readonly mayLoseData?: boolean;
  /** The servers are as the run would leave them. Screens do not start it. A command does, and its run ends as `done` with `changedNothing`. */
  readonly changesNothing?: boolean;
  /** The first is the one that matters most. `isLoss`: so much is lost, or could be. */
  readonly figures: readonly (RunMeasure & { readonly isLoss?: true })[];
}

export interface Plan {
  /** The run only watches the servers, so changes may run beside it. */
  readonly onlyWatches?: true;
  readonly runbookId: string;
  readonly profileId: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly title: Text;
  /** Absent in the journals of earlier releases. */
  readonly outcome?: PlanOutcome;
  readonly effect: RunbookInfo['effect'];
  /** It writes to the servers of another connection. `effect`, and all that is guarded by it, is about its own. */
  readonly writesElsewhere?: true;
  /** The other connections that it changes. If one is production, the run is confirmed as a change of production. */
  readonly alsoChanges?: readonly {
    readonly profileId: string;
    readonly isProduction: boolean;
    readonly asksApproval: boolean;
  }[];
  /** What must be typed on a production profile, and passed as --confirm: the profile's name. */
  readonly target: string;
  /** The Redis database that the plan acts on; `all` where it acts on whole servers. Absent: it is not about Redis. */
  readonly database?: number | 'all';
  /** Node by node: what it is now, what it will be. */
  readonly changes: readonly PlannedChange[];
  readonly steps: readonly PlannedStep[];
  /** The worst first. `plan-warnings.ts` says how they are shown. */
  readonly warnings: readonly Text[];
  /** The positions of the warnings that are only notes. Those are not part of what is confirmed. */
  readonly generalWarnings?: readonly number[];
  /** The positions of the warnings about what clients do just now. Those warnings are not part of what is confirmed. */
  readonly liveWarnings?: readonly number[];
  /** What to do if it goes wrong, shown while it runs. */
  readonly wayBack: Text | null;
  /** These usually follow. They are offered when the run is done. */
  readonly next?: readonly SuggestedRunbook[];
  /** A second person must approve this very plan before it can start. */
  readonly needsApproval: boolean;
  /** Run again from here: acts and manual steps before this one are left out; checks are not. */
  readonly from: string | null;
  /** True when a check blocks: the run cannot start. */
  readonly blocked: boolean;
  readonly createdMs: number;
  /** SHA-256 over everything above except `createdMs`, `outcome`, `seen`, live warnings and the readings' text: what was confirmed is what runs. */
  readonly hash: string;
}

export type RunStatus =
  | 'running'
  | 'waiting' // for an answer to a manual step
  | 'paused' // between two steps, until somebody lets it go on
  | 'done'
  | 'incomplete' // every step was done, and something could not be (`missing`), or harm was done (`aftermath`)
  | 'blocked' // a check failed at run time, nothing was changed
  | 'failed'
  | 'cancelled'
  | 'stopped' // was interrupted; an operator left everything as it was
  | 'interrupted'; // the console ended while it ran, or an outage lasted; steps say what is known

/** It holds its target: it runs, waits for an answer, or is paused. */
export function isRunActive(status: RunStatus): boolean {
  return status === 'running' || status === 'waiting' || status === 'paused';
}

/** Nothing will happen in it any more, and nothing is left to decide. */
export function isRunFinished(status: RunStatus): boolean {
  return !isRunActive(status) && status !== 'interrupted';
}

export interface RunSummary extends Pick<ConclusionDetails, 'changedNothing' | 'restored' | 'unrestored'> {
  readonly id: string;
  readonly runbookId: string;
  /** It ran a runbook of the user's, which may have the id of a shipped one. */
  readonly ownRunbook?: true;
  /** See `Plan`. */
  readonly onlyWatches?: true;
  /** Absent: it is in the journals of the engine that tells of it. */
  readonly on?: WorkerLocation;
  /** The console that has the run, or had it last. Absent if that is this one. */
  readonly console?: TeamConsole;
  readonly profileId: string;
  readonly title: Text;
  /** Its MongoDB collection, or else the first two places that its plan changes. */
  readonly subjects?: readonly string[];
  readonly status: RunStatus;
  /** Its console closed while it waited at a manual step. The status is `interrupted`, though nothing went wrong. */
  readonly awaitsAnswer?: boolean;
  readonly startedMs: number;
  readonly endedMs: number | null;
  /** Whose hands it is in now: a hand-over, a resumption and a stop change it. */
  readonly operator: string;
  /** Who started it; not known of a run whose journal is damaged. */
  readonly startedBy?: string;
  /** The console that started it. Absent if that is this one. */
  readonly startedOn?: TeamConsole;
  /** Set from a hand-over until somebody resumes the run, which is still on this person's console meanwhile. */
  readonly handedOverBy?: string;
  readonly reason: string;
  readonly planHash: string;
  readonly error: ErrorData | null;
  /** Nothing was sent that changes anything: checks were read, acts were only looked at. */
  readonly dryRun: boolean;
  /** Name of the second person, where one approved the plan. */
  readonly approvedBy: string | null;
  /** The run whose manual step offered this one; the incident it belongs to; the schedule that began it. */
  readonly parentRunId: string | null;
  readonly incidentId: string | null;
  readonly scheduleId: string | null;
}

export interface RunStep {
  readonly id: string;
  readonly index: number;
  readonly status: 'pending' | 'running' | 'done' | 'failed' | 'skipped' | 'not-done' | 'unknown';
  readonly startedMs: number | null;
  readonly endedMs: number | null;
  readonly reading: Text | null;
  /** Of a step that is done. */
  readonly verdict?: StepVerdict | undefined;
  readonly facts?: StepFacts;
  readonly progress: Progress | null;
  /** 1 on the first try. */
  readonly attempt: number;
  readonly answer: { readonly value: string; readonly note: string; readonly by: string } | null;
  /** Of a dry run: what the act would change, as far as it can be told without changing anything. */
  readonly foreseen?: readonly PlannedChange[];
}

/** Something an operator wrote down during the run, or a change of hands. */
export interface RunNote {
  readonly id: string;
  readonly atMs: number;
  readonly by: string;
  readonly stepId: string | null;
  readonly kind: 'note' | 'handover';
  /** The note; for a handover: to whom, and what they must know. */
  readonly text: string;
  /** Key and values stand apart, for readers of other languages. */
  readonly handedOver?: { readonly to: string; readonly words: string };
}

export interface RunMeasure {
  readonly label: Text;
  readonly value: number;
  readonly unit: 'ms' | 'bytes' | 'count';
  /** It stands for what clients saw, as the console saw it. It is withdrawn if the console slept or lost its link meanwhile. */
  readonly isSeenFromHere?: true;
}

/** One probe of a failover's write probe: `[ms since the run started, latency in ms or null when the write failed]`. */
export type WriteProbeSample = readonly [number, number | null];

/** What a running run waits for. It goes on by itself when that is back. */
export interface RunOutage {
  readonly what: Text;
  /** At this time the run is interrupted. */
  readonly untilMs: number;
}

/** What a run that reached its end has achieved, in its runbook's words. */
export interface RunConclusion extends ConclusionDetails {
  readonly sentence: Text;
  readonly next?: readonly SuggestedRunbook[];
  /** The ids of the steps whose readings qualify the sentence, and so must not be folded away. */
  readonly keySteps?: readonly string[];
}

export interface RunState {
  readonly run: RunSummary;
  readonly plan: Plan;
  readonly steps: Readonly<Record<string, RunStep>>;
  readonly measures: Readonly<Record<string, RunMeasure>>;
  readonly probe: Readonly<Record<string, WriteProbeSample>>;
  readonly notes: Readonly<Record<string, RunNote>>;
  /** What the run made, by name: the id of a backup set, … */
  readonly outputs: Readonly<Record<string, string>>;
  /** What could not be done while the rest was, each by a name of its own. */
  readonly missing: Readonly<Record<string, Text>>;
  /** What takes the run back, in the order of its changes. */
  readonly undo?: readonly UndoPart[];
  readonly aftermath?: FailedRunAftermath;
  readonly conclusion?: RunConclusion;
  readonly outage?: RunOutage | null;
  /** The manual step an answer is waited for. */
  readonly waitingFor: string | null;
  readonly canPause: boolean;
  /** While it runs: it can be stopped. Afterwards: it left something that can be cleaned up (again). */
  readonly canCancel: boolean;
  /** An interrupted run whose remaining steps may be run now. */
  readonly canResume: boolean;
}

export const RUN_TABLES = [
  'steps',
  'measures',
  'probe',
  'notes',
  'missing',
] as const satisfies readonly (keyof RunState)[];

export interface RunsState {
  readonly runs: Readonly<Record<string, RunSummary>>;
}
export const RUNS_TABLES = ['runs'] as const satisfies readonly (keyof RunsState)[];

/** A document to save or print: `base64` for PDF, `utf8` for text. */
export interface ExportedDocument {
  readonly fileName: string;
  readonly mediaType: string;
  readonly encoding: 'utf8' | 'base64';
  readonly content: string;
}
