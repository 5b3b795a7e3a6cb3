// What a problem rule is: a pure function from the present state to what is wrong in it. It never reads a server, a clock or what it said
// before (only `wasProblem`, to keep figures near a limit from flickering).

import type { AlertRule, CapacityForecast } from '../../../shared/model/alerting/alert.ts';
import type { BackupsState } from '../../../shared/model/backup.ts';
import type { BackupHeartbeat, OplogBackupStatus } from '../../backup/status.ts';
import { localiseError, type ErrorMessageAndHint } from '../../kit/app-error.ts';
import type { RunSlotMigration, RunTopologyChanges } from '../run-work.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import type { Problem, ProblemFacts } from '../../../shared/model/health.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import type { FailingSchedule } from '../../../shared/model/schedule.ts';
import { text, type TextPlaceholderValue, type Wording } from '../../../shared/text.ts';
import type { ProblemKind } from '../../../shared/texts/texts.ts';

/** A problem before it is known since when. `beganMs`: where the evidence itself tells. */
export type ProblemFinding = Omit<Problem, 'sinceMs'> & { readonly beganMs?: number };

/** What is known of backups and schedules beside what the state tells of them. */
export interface BackupProblemContext {
  /** Null: not read yet, or the profile has no store. */
  readonly backups: BackupsState | null;
  /** Null: not read yet, or there is no MongoDB or no store. */
  readonly oplog: OplogBackupStatus | null;
  /** Of continuous backup. Null or absent: it was never on, or nobody asked. */
  readonly heartbeat?: BackupHeartbeat | null;
  /** False: the connection names nowhere for backups to go. */
  readonly hasStore: boolean;
  /** After how many days the proof of a restore is stale. */
  readonly proofDays: number;
  /** True for a lab that begins without a backup: having none is no problem there. */
  readonly mayLackBackups?: boolean;
  /** The connection cannot be opened, because its passwords are not known. */
  readonly lacksPasswords?: boolean;
  /** Absent: nobody asked. */
  readonly schedules?: readonly FailingSchedule[];
  /** What will be full soon, as the recorder reckons. */
  readonly outlook?: readonly CapacityForecast[];
  /** People's own, of this connection. */
  readonly rules?: readonly AlertRule[];
  readonly halfDone?: RunTopologyChanges['halfDone'];
  readonly changing?: RunTopologyChanges['changing'];
  /** When this console first read the servers. */
  readonly watchedSinceMs?: number;
  /** Where the connection says that its servers run. */
  readonly restarts?: Profile['restarts'];
  /** Runs that move slots now. */
  readonly slotWork?: readonly RunSlotMigration[];
}

export interface ProblemRuleContext extends BackupProblemContext {
  readonly state: FleetState;
  readonly nowMs: number;
  wasProblem(id: string): boolean;
}

export type ProblemRule = (view: ProblemRuleContext) => readonly ProblemFinding[];

export interface ProblemFindingDetails {
  /** Tells problems of one kind apart: a node, a member, a set. */
  readonly subject?: string;
  /** The variant, where one kind has several causes. Its text is `problem.<kind>.cause.<variant>`. */
  readonly cause?: string;
  readonly facts?: ProblemFacts;
  readonly causes?: Problem['causes'] | undefined;
  /** What the texts quote beside the facts. `server` is the address of the subject. */
  readonly values?: Readonly<Record<string, TextPlaceholderValue>>;
  readonly runbook?: Problem['runbook'] | undefined;
  readonly cure?: Problem['cure'];
  readonly runId?: string;
  readonly grave?: boolean | undefined;
}

/** `kind`: a key of the texts without `problem.` and `.title`. It begins with its area. */
export function problemFinding(
  health: ProblemFinding['health'],
  kind: ProblemKind,
  { subject, cause, facts, causes, values: quoted, runbook, cure, runId, grave }: ProblemFindingDetails = {},
): ProblemFinding {
  const values = facts ? { ...facts, ...quoted } : quoted;
  const server = quoted?.['server'];
  return {
    id: [kind, subject, facts?.code].filter((part) => part !== undefined).join('/'),
    kind,
    ...(cause !== undefined && { variant: cause }),
    subject: { ...(subject !== undefined && { id: subject }), ...(typeof server === 'string' && { server }) },
    facts: facts ?? {},
    area: /^(?:schedule|run|move|clock)\./.test(kind)
      ? 'operations'
      : (kind.split('.', 1)[0] as ProblemFinding['area']),
    health,
    title: text(`problem.${kind}.title`, values),
    cause: text(cause === undefined ? `problem.${kind}.cause` : `problem.${kind}.cause.${cause}`, values),
    ...(runbook === undefined ? {} : { runbook }),
    ...(cure && { cure }),
    ...(causes && { causes }),
    ...(runId === undefined ? {} : { runId }),
    ...(grave && { grave }),
  };
}

/** The message and the hint of an error, for a sentence that continues after it. */
export function errorValuesInSentence(error: ErrorMessageAndHint): {
  readonly message: Wording;
  readonly hint: Wording;
} {
  const [en, ar] = (['en', 'ar'] as const).map((language) => localiseError(error, language));
  const unended = (message: string): string => message.replace(/\.$/, '');
  return {
    message: { en: unended(en!.message), ar: unended(ar!.message) },
    hint: { en: en!.hint ?? '', ar: ar!.hint ?? '' },
  };
}

/** Of servers that run different versions. */
export function versionMismatchProblem(
  kind: 'redis.versions-differ' | 'mongo.versions-differ' | 'apps.versions-differ',
  servers: readonly { readonly version: string }[],
): ProblemFinding[] {
  const versions = [...new Set(servers.map(({ version }) => version).filter((version) => version !== ''))].sort();
  return versions.length < 2 ? [] : [problemFinding('attention', kind, { values: { versions: versions.join(', ') } })];
}

// Figures beside the limit they have crossed. Rounded the usual way they could read like the limit itself, and the sentence would be
// false: "Only 85 % … The goal is 85 %". In steps, so that the sentence does not change at every tick.

/** A share that is below its limit, in whole percents: never rounded up to it. */
export function floorToWholePercent(share: number): number {
  return Math.floor(share * 100 + 1e-9) / 100;
}

/** A duration that is below its limit. */
export function floorToStepMs(ms: number, stepMs: number): number {
  return Math.floor(ms / stepMs) * stepMs;
}

/** A duration that is above its limit, by one step at least. */
export function roundAboveLimitMs(ms: number, limitMs: number, stepMs: number): number {
  return Math.max(floorToStepMs(ms, stepMs), limitMs + stepMs);
}
