// One tick's answers as one reading: rows, figures, summary. Pure apart from the meters it is given.

import type { Document } from 'mongodb';
import { parseAddress } from '../../../../shared/address.ts';
import type { Disagreement } from '../../../../shared/model/health.ts';
import type { FiguresRow } from '../../../../shared/model/redis.ts';
import {
  acknowledgesWrites,
  mayBeSyncSource,
  type MongoMember,
  type MongoSummary,
} from '../../../../shared/model/mongo.ts';
import { mongoHints } from '../health/hints.ts';
import { MemberFiguresMeter, oplogWindowOf, unreachableMemberFigures, type LagMeter } from './member-figures.ts';
import { countVotes, memberHealth, replicaSetHealth } from './set-health.ts';
import type { MemberPollResult } from './member-watch.ts';
import { hasFailureCounts } from './refusals.ts';
import { DEFAULT_MONGO_PORT, type MongoReading } from '../mongo-access.ts';
import {
  parseDefaultWriteConcern,
  parseUserWriteBlock,
  type MemberConfig,
  type MemberStatus,
  type ReplicaSetConfig,
  type ReplicaSetStatus,
} from './set-status.ts';
import type { OplogSize } from './slow-reads.ts';
import type { Wording } from '../../../../shared/text.ts';
import { clocksOffIn } from '../../connect/server-clock.ts';
import { hintsOf, joinTrafficReports } from '../../connect/traffic/traffic-watch.ts';
import { mongoTally } from '../health/traffic-symptoms.ts';

/** A member with what asking it brought. */
export interface ObservedMember {
  readonly key: string;
  readonly status: MemberStatus;
  readonly presence: 'live' | 'late' | 'down';
  readonly lastSeenMs: number;
  /** The newest answer, however old. */
  readonly answer: MemberPollResult | null;
  readonly oplog?: OplogSize | null;
  readonly trouble: Wording | null;
  /** It accepts a connection and closes it at once, as a server at its connection limit does. */
  readonly closesConnections?: boolean;
  /** It belongs to another side of a split, so its own state says nothing about this set. */
  readonly isRival?: boolean;
  /** The fault is here: this machine cannot resolve its name, does not trust its certificate, or is refused. */
  readonly isFaultHere: boolean;
  /** Only this machine may have lost it: for such a fault, or since it has been silent for longer than the others take to notice. */
  readonly isLostHere: boolean;
}

export interface ReplicaSetObservation {
  readonly mode: MongoSummary['mode'];
  readonly status: ReplicaSetStatus;
  /** Null where the user may not read it. */
  readonly config: ReplicaSetConfig | null;
  readonly members: readonly ObservedMember[];
  readonly missing: MongoSummary['missing'];
  readonly disagreement?: Disagreement;
}

export interface ReplicaSetMeters {
  readonly meterOf: (key: string) => MemberFiguresMeter;
  readonly lag: LagMeter;
}

export const STANDALONE_MEMBER_KEY = 'standalone';

export function memberKey(setName: string, memberId: number): string {
  return setName === '' ? STANDALONE_MEMBER_KEY : `${setName}/${memberId}`;
}

export function buildMongoReading(observation: ReplicaSetObservation, memory: ReplicaSetMeters): MongoReading {
  const { status, config, members } = observation;
  const rows: MongoMember[] = [];
  const figures: Record<string, FiguresRow> = {};
  const acknowledging = new Set<number>();
  const primary = primaryOf(observation);
  for (const member of members) {
    const { key, presence, answer } = member;
    const lagMs = presence === 'down' ? null : memory.lag.lagOf(member.status, primary?.status, status.dateMs);
    const replication = { lagMs, appliedAtMs: presence === 'down' ? null : member.status.appliedAtMs };
    const serverStatus = presence === 'live' ? (answer?.serverStatus ?? null) : null;
    figures[key] =
      serverStatus === null
        ? unreachableMemberFigures(replication)
        : memory.meterOf(key).row(
            serverStatus,
            answer!.atMs,
            {
              ...replication,
              ...answer!.machine,
              certificateMs: answer!.certificateMs,
            },
            answer!.own,
          );
    const configured = config?.members.find(({ memberId }) => memberId === member.status.memberId);
    const row = rowOf(member, observation, configured, lagMs);
    rows.push(row);
    if (member.status.isUp && acknowledgesWrites(row, lagMs)) acknowledging.add(row.memberId);
  }
  return {
    summary: {
      ...summaryOf(observation, rows, acknowledging),
      ...joinTrafficReports(
        members
          .filter(({ presence }) => presence !== 'down')
          .map(({ key, status: { host }, answer }) => memory.meterOf(key).traffic.read(host, answer)),
      ),
      ...clocksOffIn(
        members,
        ({ presence, answer }) => (presence === 'down' ? 0 : answer?.clockAheadMs),
        ({ status }) => status.host,
      ),
    },
    hints: members.flatMap(({ key, presence, status: { isUp }, answer }) =>
      presence === 'live'
        ? [
            ...mongoHints(key, answer?.serverStatus ?? {}, isUp),
            ...hintsOf(key, 'state', { ...memory.meterOf(key).traffic.suspicions, long: answer?.hasLongWork ?? false }),
          ]
        : [],
    ),
    tallies: members.flatMap(
      ({ presence, status: { host }, answer }) => (presence === 'live' && answer && mongoTally(host, answer)) || [],
    ),
    members: Object.fromEntries(rows.map((row) => [row.key, row])),
    figures,
  };
}

/** Right after it died, others may still call it the primary. One that is lost by a fault of this machine leads all the same. */
function primaryOf({ status: set, members }: ReplicaSetObservation): ObservedMember | undefined {
  return members.find(
    (member) =>
      member.status.state === 'PRIMARY' &&
      (member.presence !== 'down' || (member.isFaultHere && isCutOffHere(member, set) === true)),
  );
}

/** Null: nobody can tell, since the user may not read what the set hears. */
function isCutOffHere({ presence, isLostHere, status }: ObservedMember, set: ReplicaSetStatus): boolean | null {
  return presence === 'down' && (set.byHello === true ? null : isLostHere && isHeardByTheSet(status));
}

function rowOf(
  member: ObservedMember,
  { status: set }: ReplicaSetObservation,
  config: MemberConfig | undefined,
  lagMs: number | null,
): MongoMember {
  const { key, status, presence, answer } = member;
  const isArbiter = config?.arbiter ?? status.state === 'ARBITER';
  const own = answer?.hello;
  const facts = {
    // The set may not hear from a member that answers here: then it knows its own state best.
    state: member.isRival ? 'SPLIT' : presence === 'live' && status.state === 'DOWN' ? ownState(answer) : status.state,
    presence,
    trouble: member.trouble,
    delaySeconds: config?.delaySeconds ?? own?.delaySeconds ?? 0,
  };
  const source = set.members.find(({ host }) => host === status.syncSourceHost);
  const isPrimary = facts.state === 'PRIMARY';
  const obstacles = presence === 'live' && answer !== null ? obstaclesIn(answer) : {};
  return {
    key,
    memberId: status.memberId,
    ...parseAddress(status.host, DEFAULT_MONGO_PORT),
    ...facts,
    ...obstacles,
    ...(config?.tags !== undefined && { tags: config.tags }),
    health: isObstructed(obstacles) ? 'attention' : memberHealth(facts, lagMs),
    lastSeenMs: member.lastSeenMs,
    cutOffHere: isCutOffHere(member, set),
    ...(member.closesConnections === true && { closesConnections: true }),
    priority: config?.priority ?? (isArbiter || own?.isPassive === true ? 0 : null),
    votes: config?.votes ?? (set.votingMembers === set.members.length ? 1 : null),
    hidden: config?.hidden ?? own?.isHidden ?? null,
    arbiter: isArbiter,
    syncSource: source === undefined || isPrimary || isArbiter ? null : memberKey(set.name, source.memberId),
    electionId: isPrimary ? (answer?.hello.electionId ?? null) : null,
    electedMs: isPrimary ? status.electedMs : null,
    version: answer?.version ?? '',
    ...compatibilityIn(answer),
  };
}

function compatibilityIn(answer: MemberPollResult | null): Pick<MongoMember, 'compatibility'> {
  const { major, minor, transitioning } = answer?.serverStatus?.['featureCompatibilityVersion'] ?? {};
  if (major === undefined) return {};
  return { compatibility: { version: `${major}.${minor}`, isChanging: Number(transitioning ?? 0) !== 0 } };
}

/** What keeps the member from serving its clients; empty where nothing does. */
function obstaclesIn(answer: MemberPollResult): Pick<MongoMember, 'isFsyncLocked' | 'writeBlock' | 'refusals'> {
  const { serverStatus, refusals = [], isFsyncLocked = false } = answer;
  const writeBlock = serverStatus === null ? null : parseUserWriteBlock(serverStatus);
  return {
    ...(isFsyncLocked && { isFsyncLocked }),
    ...(writeBlock !== null && { writeBlock: { ...writeBlock, ...(answer.hasMoveFence && { isOfMove: true }) } }),
    ...(refusals.length > 0 && { refusals }),
  };
}

/** The fence of a move is meant, and so are the writes that it refuses. */
function isObstructed({ isFsyncLocked, writeBlock, refusals = [] }: ReturnType<typeof obstaclesIn>): boolean {
  if (isFsyncLocked) return true;
  return writeBlock?.isOfMove ? refusals.some(({ kind }) => kind !== 'writes') : Boolean(writeBlock ?? refusals[0]);
}

function isHeardByTheSet({ isUp, lastHeardMs, state }: MemberStatus): boolean {
  return isUp && lastHeardMs !== null && state !== 'DOWN';
}

function ownState(answer: MemberPollResult | null): string {
  const state = answer?.hello.state ?? 'OTHER';
  return state === 'OTHER' ? 'UNKNOWN' : state;
}

function summaryOf(
  observation: ReplicaSetObservation,
  rows: readonly MongoMember[],
  acknowledging: ReadonlySet<number>,
): MongoSummary {
  const { mode, status, config, members, missing } = observation;
  const primary = primaryOf(observation);
  const informant = [primary, ...members].find((member) => member?.presence === 'live');
  // An arbiter has no copy of the default write concern, and a member in initial sync may have none yet.
  const holder = [primary, ...members].find(
    (member) => member?.presence === 'live' && ['PRIMARY', 'SECONDARY'].includes(member.status.state),
  );
  const facts = {
    mode,
    primary: primary?.key ?? null,
    ...(mode === 'standalone' ? NO_VOTES : countVotes(status, config, acknowledging)),
  };
  return {
    ...facts,
    ...observation.disagreement,
    health: replicaSetHealth(facts, rows),
    defaultW: parseDefaultWriteConcern(holder?.answer?.serverStatus ?? {}),
    writeConcernModes: config?.modes ?? null,
    ...(members.some(({ answer }) => hasFailureCounts(answer?.serverStatus ?? {})) && { hasFailureCounts: true }),
    name: status.name,
    term: status.term,
    configVersion: config?.version ?? status.configVersion,
    version: informant?.answer?.version ?? '',
    oplogWindowMs: oplogWindow(informant?.answer?.serverStatus ?? null),
    oplogSizeBytes: informant?.oplog?.sizeBytes ?? null,
    oplogFull: informant?.oplog?.isFull ?? null,
    ...shortestOplogOf(members, rows),
    electionTimeoutMs: config?.electionTimeoutMs ?? null,
    missing,
  };
}

/** Each member has an oplog of its own. A small one limits the set only once others sync from it, as they do from a new primary. */
function shortestOplogOf(
  members: readonly ObservedMember[],
  rows: readonly MongoMember[],
): Pick<MongoSummary, 'shortestOplog'> {
  const [shortestOplog] = members
    .flatMap(({ presence, oplog, answer, status }, index) => {
      const isSource = mayBeSyncSource(rows[index]!, rows);
      const windowMs = presence === 'down' ? null : oplogWindow(answer?.serverStatus ?? null);
      return isSource && oplog?.isFull && windowMs !== null
        ? { server: status.host, windowMs, sizeBytes: oplog.sizeBytes }
        : [];
    })
    .toSorted((a, b) => a.windowMs - b.windowMs);
  return shortestOplog ? { shortestOplog } : {};
}

const NO_VOTES = { voters: 1, votersUp: 1, writeMajority: null } as const;

function oplogWindow(serverStatus: Document | null): number | null {
  return serverStatus === null ? null : oplogWindowOf(serverStatus);
}
