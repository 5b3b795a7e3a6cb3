// One health grammar for everything that can be well or unwell.

import { memoiseByObject } from '../once-per.ts';
import type { Text } from '../text.ts';
import { rowsOfTable } from '../wire/table.ts';
import type { FleetEventKind, ProblemKind } from '../texts/problem-kind.ts';

export type Health = 'healthy' | 'attention' | 'critical' | 'unknown';

const ORDER: readonly Health[] = ['healthy', 'unknown', 'attention', 'critical'];

/** The worse of the two: critical > attention > unknown > healthy. */
export function worseHealth(a: Health, b: Health): Health {
  return a === b || ORDER.indexOf(a) >= ORDER.indexOf(b) ? a : b;
}

/** True for a server that is not as it should be, or of which that is not known. */
export function isNotHealthy({ health }: { readonly health: Health }): boolean {
  return health !== 'healthy';
}

/** False for a server that left its cluster or set. Its row is kept for a day, only to be told of. */
export function isStillInTopology({ presence }: { readonly presence: string }): boolean {
  return presence !== 'gone';
}

/** Every rule and every screen asks for them: they are found once for each table. */
export const presentIn = memoiseByObject((rows: Readonly<Record<string, { readonly presence: string }>>) =>
  rowsOfTable(rows).filter(isStillInTopology),
) as <Row extends { readonly presence: string }>(rows: Readonly<Record<string, Row>>) => readonly Row[];

export type FleetSubsystem = 'redis' | 'mongo' | 'backup';

/** Servers that follow one primary, while others of the same connection follow another. */
export interface SplitSide {
  /** Null while this side has none. */
  readonly primary: string | null;
  readonly servers: readonly string[];
}

/** A server that the connection names, and that is not part of the topology. */
export interface UnlistedServer {
  readonly address: string;
  readonly answers: boolean;
}

/** Where the servers' own views do not add up to one deployment. All are absent while they do. */
export interface Disagreement {
  /** The topology shows the first side. */
  readonly split?: readonly SplitSide[];
  readonly unlisted?: readonly UnlistedServer[];
  /** The names that members announce, and that Marsad found at other addresses. */
  readonly mappedNames?: readonly string[];
  /** The servers whose clocks are ahead of this machine's, or behind it. */
  readonly clocksOff?: readonly { readonly address: string; readonly aheadMs: number }[];
}

/** A server that Marsad has seen, or that the connection names, and that the topology does not list. */
export interface Outsider {
  readonly area: 'redis' | 'mongo';
  readonly address: string;
  /** It was a Redis primary outside a cluster, and has not been seen as a replica since. */
  readonly wasPrimary: boolean;
}

/** What a server's own counters show about its clients for several seconds. */
export interface TrafficSymptom {
  readonly kind: ProblemKind;
  readonly server: string;
  readonly perSecond: number;
  /** A share, a duration or a size, as the text of the kind has it. */
  readonly amount?: number;
  readonly commands?: readonly string[];
  readonly codes?: readonly string[];
}

export interface TrafficReport {
  readonly symptoms?: readonly TrafficSymptom[];
  /** The counters give a reason for doubt, and have not been read for long enough yet. */
  readonly isMeasuring?: true;
  /** The fleet is so large that its nodes are judged in turn. */
  readonly isSampled?: true;
}

export const TALLY_EVENT_KINDS = [
  'flushed',
  'dropped',
  'deleted',
  'updated',
  'expired',
  'restarted',
  'unreplicated',
  'cursors-lost',
  'new-primary',
] as const;

/** What the counters of the primaries show to have happened between two readings. */
export interface TallyEvent {
  readonly area: 'redis' | 'mongo';
  readonly kind: (typeof TALLY_EVENT_KINDS)[number];
  readonly fromMs: number;
  readonly atMs: number;
  readonly servers: readonly string[];
  /** Keys, documents, drops, changes or cursors. */
  readonly count: number;
  /** Of dropped collections. */
  readonly names?: readonly string[];
  /** Of a new primary. Every console that sees it reports the same. */
  readonly life?: string;
}

/** One step of a cure: a runbook, or what a person does on a machine. */
export interface CureStep {
  /** Which cure it is, for a step with a runbook. */
  readonly name?: string;
  readonly text: Text;
  readonly runbook?: NonNullable<Problem['runbook']>;
  /** What a person types into the runbook's empty parameters to accept a loss. Marsad uses it only to check the plan. */
  readonly consent?: Readonly<Record<string, string>>;
  /** It only names a runbook to start from, and was not made from the evidence. */
  readonly isGuide?: true;
  readonly machine?: string;
  /** The server on that machine, as `host:port`. */
  readonly server?: string;
  /** The address of the server that this step starts. */
  readonly starts?: string;
  readonly command?: string;
  /** It takes the place of the steps before it, where those cannot be done or do not help. */
  readonly isAlternative?: true;
  /** The person only finds something out. */
  readonly isQuestion?: true;
  /** The problem tells of the past, or fades slowly, so the run does not wait for it to go. */
  readonly leavesProblem?: true;
  /** It stands under a cause, but cures only this effect of it. */
  readonly effectId?: string;
}

/** `page`: requests fail or data are lost now. `notify`: it can wait until morning. */
export type AlertLevel = 'page' | 'notify';

export interface AlertPolicy {
  readonly level: AlertLevel;
  readonly lastsMs: number;
  readonly escalates?: true;
}

/** When a kind of problem alerts, from its first limit or from its second. */
export interface BuiltInAlert extends AlertPolicy {
  readonly kind: ProblemKind;
  readonly isGrave: boolean;
}

/** What a problem is about. It is empty for a deployment as a whole. */
export interface ProblemSubject {
  /** A node's id, a member's key (which includes its set), or the name of a user, setting, rule or backup. */
  readonly id?: string;
  readonly server?: string;
}

/** What cures, links and screens decide by. The sentences may quote these facts, but nothing is read back from a sentence. */
export interface ProblemFacts {
  /** The error that clients get. */
  readonly code?: string;
  /** The address that a server gives to its peers. */
  readonly announced?: string;
  /** The address of the replica that could take over. */
  readonly replica?: string;
  /** Of a MongoDB member. */
  readonly state?: string;
  /** The metric of a user's alert rule. */
  readonly metric?: string;
  /** When a failed schedule is tried again. */
  readonly retry?: 'soon';
  /** A failed schedule of backups has taken none. */
  readonly backup?: 'missed';
}

/** Something that is wrong now: a sentence, its cause, and the runbook that helps. */
export interface MoveFenceMark {
  /** The ACL users have the fence of a move. */
  readonly hasMoveFence?: true;
}

export interface Problem {
  readonly id: string;
  readonly kind: ProblemKind;
  /** Which one it is, where a kind has several causes. */
  readonly variant?: string;
  readonly subject: ProblemSubject;
  readonly facts: ProblemFacts;
  /** From the priority of its kind. A lower one is shown first. */
  readonly rank?: number;
  /** `operations`: what Marsad was to do by itself. */
  readonly area: FleetSubsystem | 'apps' | 'operations';
  readonly health: 'attention' | 'critical' | 'unknown';
  /** Keys of shared/texts: `problem.<kind>.title` and `problem.<kind>.cause`. */
  readonly title: Text;
  readonly cause: Text;
  readonly sinceMs: number;
  readonly runbook?: { readonly id: string; readonly parameters: Readonly<Record<string, string>> };
  /** In order. Absent: `runbook` is all that Marsad offers. */
  readonly cure?: readonly CureStep[];
  /** The id of the problem that this one follows from. */
  readonly causedBy?: string;
  /** It may only coincide with the problem of `causedBy`, so it keeps its own description. */
  readonly mayCoincide?: true;
  /** Problems of backups and schedules that name the same causes share one alert. See `FAILURE_CAUSES`. */
  readonly causes?: readonly string[];
  /** What the servers say about it, where no known cause fits. */
  readonly clues?: readonly Text[];
  /** Only a person can tell that it was meant, or is over. `fleet.dismiss` removes it. */
  readonly isDismissible?: true;
  /** The run that is at work there. */
  readonly runId?: string;
  /** Past the second limit of its kind: people are told sooner, or at all. */
  readonly grave?: true;
  /** A rule of the user's own says when it alerts. For all other problems, their kind decides. */
  readonly tell?: AlertPolicy;
  /** The figure that is past a limit, with the format of both. */
  readonly measured?: { readonly value: number; readonly limit: number; readonly as: string };
}

/** Something that happened: a failover seen, a node gone, a run finished. */
export interface EventFacts {
  readonly server?: string;
  readonly primary?: string;
  readonly replica?: string;
  /** The rest is of a slow command or query. */
  readonly tookMs?: number;
  readonly command?: string;
  readonly operation?: string;
  readonly namespace?: string;
  readonly plan?: string;
  readonly sender?: string;
  readonly examined?: number;
  readonly returned?: number;
  /** Of slots that have moved. */
  readonly from?: string;
  readonly to?: string;
  readonly count?: number;
}

export interface FleetEvent {
  readonly id: string;
  readonly atMs: number;
  readonly area: FleetSubsystem | 'operations';
  readonly health: Health;
  /** Both are absent in an event of a run or of the audit log. */
  readonly kind?: FleetEventKind;
  readonly facts?: EventFacts;
  readonly title: Text;
  readonly runId?: string;
}

/** Continuous backup has the earlier data, so the timeline offers a revert. */
export const isRevertibleLoss = ({ kind }: Pick<Problem, 'kind'>): boolean =>
  kind === 'redis.data-lost' || kind === 'mongo.data-lost';

export const isDataLoss = ({ kind }: Pick<Problem, 'kind'>): boolean =>
  isRevertibleLoss({ kind }) || kind === 'redis.data-deleted' || kind === 'mongo.data-deleted';
