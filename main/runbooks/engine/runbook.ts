// What a runbook is, and the library in which the engine finds it. A runbook is a job (main/steps/step.ts) with a name, a form and words.

import type { z } from 'zod';
import type { AlertRule } from '../../../shared/model/alerting/alert.ts';
import type { UsageWatch } from '../../../shared/model/apps/inventory.ts';
import { AppError } from '../../../shared/errors.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import type { RunbookInfo, RunState } from '../../../shared/model/run.ts';
import type { CustomRunbookFileRow } from '../../../shared/model/runs/runbook-file.ts';
import type { Wording } from '../../../shared/text.ts';
import { findRunbook } from '../../../shared/runbook-id.ts';
import type { JobContext } from '../../backup/context.ts';
import type { PodOperatorLookup } from '../../servers/kubernetes/pod-access.ts';
import type { MachineControl } from '../../servers/machines/machine-control.ts';
import type { SlotSizes } from '../../servers/redis/keys/slot-sizes.ts';
import type * as steps from '../../steps/step.ts';
import type { CrossConnectionAccess } from './other-connections.ts';
import { errorPart, appError } from '../../kit/app-error.ts';
import type { DataImportFileStore } from '../../kit/files/import-files.ts';
import type { PasswordFiles } from '../../kit/files/password-files.ts';
import type { MaskFiles } from '../../kit/settings/mask-files.ts';
import type { Recollection } from '../../fleet/diagnosis/recollection.ts';
import type { DatabaseKind } from '../../../shared/backups/annotations.ts';
import type { InverseRun } from '../../../shared/model/runs/undo.ts';
import type { MoveFiles } from '../../between/move/move-files.ts';

/** What only the class lab can do in place of a person: change how servers and applications are set up, and start new ones. */
export interface LabControl {
  /** The name that a mongod gives its replica set when it restarts as `joined`. */
  readonly replicaSetName: string;
  /** Every server that the machines have room for, including those that do not run yet. */
  places(): Promise<readonly MachinePlace[]>;
  /** Restarts the first server of that kind, in cluster or replica set mode (`joined`) or standalone (`alone`). */
  restart(kind: 'redis' | 'mongod', as: 'joined' | 'alone'): Promise<void>;
  startApp(name: string): Promise<void>;
  /** Restarts an application server with clients for these kinds of deployment. */
  switchApp(name: string, uses: AppClients): Promise<void>;
  /** Updates the profile to name the servers as they are now. */
  follow(): Promise<void>;
}

interface MachinePlace {
  readonly name: string;
  readonly kind: 'redis' | 'mongod' | 'app';
  readonly address: string;
}

interface AppClients {
  readonly mongo?: 'standalone' | 'replica-set';
  readonly redis?: 'standalone' | 'cluster';
}

/** What planning and acting may reach. */
export interface RunbookContext extends JobContext {
  /** Absent in an engine that knows only one connection. */
  readonly otherConnections?: CrossConnectionAccess;
  /** Of this profile. */
  readonly passwords: PasswordFiles;
  /** Absent in an engine without a data folder. */
  readonly imports?: DataImportFileStore;
  /** The rules and keys of all connections' masks. Absent in an engine without a settings folder. */
  readonly masks?: MaskFiles;
  /** The moves that this machine has begun. Absent in an engine without a data folder. */
  openMoves?(): Promise<MoveFiles>;
  /** Absent in an engine that has no features. */
  readonly continuousBackup?: {
    isOn(profileId: string): Promise<boolean>;
    turnOn(profileId: string): Promise<unknown>;
  };
  /** A secret of the profile: it belongs in no plan, record or text. */
  readonly cloudflareToken?: () => Promise<string | undefined>;
  /** The Redis password that runs without a person take from `schedule.env`. It belongs in no plan, record or text. */
  unattendedSecrets?(): Promise<{ readonly path: string; readonly redisPassword?: string | undefined }>;
  /** The proof of a restore is stale after this many days. */
  readonly proofDays: number;
  /** The user's own, for this connection. */
  readonly alertRules?: () => readonly AlertRule[];
  /** What the board knows beside its polls. */
  readonly recollection?: Recollection;
  /** What the keys of each slot take, where somebody has scanned them. */
  readonly slotSizes?: SlotSizes | undefined;
  /**
   * To be called right before a change that no connection's guard sees: a command on this machine, a POST. Throws `denied` when
   * the profile is read-only, in a dry run, and during planning.
   */
  assertMayChange(): void;
  /** Absent wherever a person must restart the servers. */
  readonly machines?: MachineControl | undefined;
  /** Absent unless the servers are pods. */
  readonly podOperatorOf?: PodOperatorLookup | undefined;
  readonly lab?: LabControl | undefined;
  /** The board after its next poll. Absent in an engine that has no sessions. */
  readonly readBoard?: () => Promise<FleetState>;
  /** Reads one point of the scorecard now. Absent in an engine that has no features. */
  scorecardPoint?(id: string): Promise<{ readonly state: string; readonly evidence: readonly Wording[] } | undefined>;
  /** Stores the profile with its servers as a run has changed them. The run keeps its own connections, and the next one gets new ones. */
  followServers?(change: (profile: Profile) => Profile): Promise<void>;
  /** Replaces what `lastWatch` returns. */
  saveWatch?(watch: UsageWatch): Promise<unknown>;
  /** Only a plan has the journals of this machine. */
  readonly journals?: {
    run(runId: string): RunState | null;
    /** The runs of a runbook on this connection that began at that time or later. */
    since(runbookId: string, sinceMs: number): Promise<readonly RunState[]>;
  };
  /** Finds another runbook, for runbooks that call others. Throws `not_found`. */
  runbook(id: string): Runbook;
}

/** What a step of a running run may reach. */
export type StepContext = RunbookContext & steps.StepRun;

export type CheckStep = steps.CheckStep<RunbookContext>;
export type ActStep = steps.ActStep<RunbookContext>;
export type VerifyStep = steps.VerifyStep<RunbookContext>;
export type ManualStep = steps.ManualStep<RunbookContext>;
export type Step = steps.Step<RunbookContext>;

/** The words `none.<reason>` of `runs/undo` tell each to the operator. */
export type NoUndoReason =
  | 'topology'
  | 'no-data'
  | 'temporary'
  | 'secret'
  | 'erases'
  | 'one-way'
  | 'on-server'
  | 'own-way';

export interface RunbookUndo<Data> {
  /** True if the plan writes keys or documents, which the writers save. Pure, like `steps`. */
  saves?(data: Data): DatabaseKind | false;
  /** About how much they save, uncompressed. */
  bytes?(context: RunbookContext, data: Data): Promise<number>;
  /** The largest key that they save. The plan warns if its DUMP would block Redis. */
  largestKey?(context: RunbookContext, data: Data): Promise<{ readonly key: string; readonly bytes: number } | null>;
  /** The runs that take back a change of anything else. It is asked after the last act. */
  inverses?(data: Data, context: StepContext): readonly InverseRun[] | Promise<readonly InverseRun[]>;
}

export interface Runbook<Parameters extends z.ZodType = z.ZodType, Data = unknown>
  extends RunbookInfo, steps.Job<RunbookContext, Parameters, Data> {
  /** How a run is taken back, or why it cannot be. Every runbook in code that changes something says so. */
  readonly undo?: RunbookUndo<Data> | NoUndoReason;
  /** For a runbook that is the inverse of others: what the servers say now of the subject that these parameters name. */
  stateOf?(context: RunbookContext, parameters: Readonly<Record<string, string>>): Promise<unknown>;
  /** True if the run is done only when every item has passed. An item that is skipped, unknown or not met leaves it incomplete. */
  readonly isChecklist?: boolean;
  /** True if it is about application servers. The lab of a rehearsal has none that stand for them. */
  readonly needsApps?: boolean;
  /** True if it is given servers that are not the connection's yet: a rehearsal needs others in their place, or is refused. */
  readonly namesNewServers?: boolean;
}

/** Describes the runbooks at once, and loads their code when it is needed. */
export interface RunbookSource {
  /** In the order of the menu. */
  infos(): readonly RunbookInfo[];
  /** Throws the error of {@link missingRunbookError}. */
  info(id: string): RunbookInfo;
  load(): Promise<RunbookLibrary>;
  /** Undefined until `load` has resolved. */
  loaded(): RunbookLibrary | undefined;
}

/** The runbooks there are now: those in code, and those in files, which may change while the console runs. */
export interface RunbookLibrary extends RunbookSource {
  /** In the order of the menu. */
  list(): readonly Runbook[];
  find(id: string): Runbook | undefined;
  /** Throws the error of {@link missingRunbookError}. */
  get(id: string): Runbook;
}

/** Calls both functions every time, because files come and go. If two runbooks have one id, the first counts. */
export function createRunbookLibrary(
  current: (wantedId?: string) => readonly Runbook[],
  ownFiles: () => readonly CustomRunbookFileRow[] = () => [],
): RunbookLibrary {
  const find = (id: string): Runbook | undefined => findRunbook(current(id), id);
  const library: RunbookLibrary = {
    infos: () => current().map(infoOf),
    info: (id) => infoOf(library.get(id)),
    load: async () => library,
    loaded: () => library,
    list: current,
    find,
    get(id) {
      const runbook = find(id);
      if (runbook) return runbook;
      throw missingRunbookError(id, current(), ownFiles());
    },
  };
  return library;
}

/** Only data, because it is cached and crosses the wire. */
function infoOf(runbook: Runbook): RunbookInfo {
  const { id, area, effect, texts, fields, origin, guided, asksApproval, mayOnlyAdd, calledConnections } = runbook;
  const more = { ...(mayOnlyAdd && { mayOnlyAdd }), ...(calledConnections?.length && { calledConnections }) };
  return { id, area, effect, texts, fields, origin, guided, asksApproval, ...more };
}

export function findRunbookInfo(source: RunbookSource, id: string): RunbookInfo | undefined {
  // The list of all would parse every runbook file, which takes a quarter of a second.
  const library = source.loaded();
  if (library === undefined) return findRunbook(source.infos(), id);
  const runbook = library.find(id);
  return runbook && infoOf(runbook);
}

/** Tells why there is no such runbook: its file has a fault (`bad_request`), or nobody wrote one (`not_found`). */
export function missingRunbookError(
  id: string,
  runbooks: readonly { readonly id: string }[],
  ownFiles: readonly CustomRunbookFileRow[],
): AppError {
  const faulty = ownFiles.filter(({ problems }) => problems.length > 0);
  const file =
    faulty.find(({ runbookId }) => runbookId === id) ??
    faulty.find(({ fileName }) => fileName.replace(/\.ya?ml$/, '') === id); // the fault may hide the id
  if (file === undefined) {
    const ids = runbooks.map((runbook) => runbook.id).join(', ');
    return appError('not_found', 'runbook.no-runbook', { id, ids });
  }
  const { line, column, message, hint } = file.problems[0]!;
  const more = file.problems.length > 1 ? errorPart('runbook.more-faults', { more: file.problems.length - 1 }) : '';
  return appError(
    'bad_request',
    'runbook.runbook-fault-does-not-run',
    { id, fileName: file.fileName, line, column, message, more },
    hint === null ? { advice: 'runbook.in-files.hint' } : { hint },
  );
}
