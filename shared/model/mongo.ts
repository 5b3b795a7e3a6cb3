// What a MongoDB replica set (or a standalone server) is, as the console shows it. Members are known by set name + member id.

import { MONGO_READINGS, type MongoFigure, type MongoFigures } from '../readings/mongo.ts';
import { LAG_ALERT_MS } from '../readings/reading.ts';
import type { WriteConcernMember, WriteConcernW, WriteConcernModes } from '../readings/write-concern.ts';
import type { Health, Disagreement, TrafficReport } from './health.ts';
import type { FiguresRow } from './redis.ts';
import type { Wording } from '../text.ts';

export interface MongoSummary extends Disagreement, TrafficReport {
  readonly mode: 'replica-set' | 'standalone';
  readonly health: Health;
  /** The set's name; empty for a standalone server. */
  readonly name: string;
  readonly term: number;
  readonly configVersion: number;
  /** Member key of the primary, null while there is none. */
  readonly primary: string | null;
  /** Null where the user may not read who votes. */
  readonly votersUp: number | null;
  readonly voters: number | null;
  /** Voting members with data that answer a write with `w: majority`, and how many have to. Null: not known, or no set. */
  readonly writeMajority: { readonly up: number; readonly needed: number } | null;
  /** The write concern of writes that name none. Absent or null: not known. */
  readonly defaultW?: WriteConcernW | null;
  /** Absent or null: the configuration cannot be read. */
  readonly writeConcernModes?: WriteConcernModes | null;
  /** A login, write or connection has failed since a member started. Two readings close together could miss that it goes on. */
  readonly hasFailureCounts?: true;
  readonly version: string;
  /** Newest minus oldest oplog entry on the primary. Null: not readable, or no oplog. */
  readonly oplogWindowMs: number | null;
  readonly oplogSizeBytes: number | null;
  /** The oplog has reached its size and drops what is older: only then is its window a limit. Absent or null: not known. */
  readonly oplogFull?: boolean | null;
  /** The full oplog with the shortest window, among the members that could be primary or that others sync from. Absent if none is full. */
  readonly shortestOplog?: { readonly server: string; readonly windowMs: number; readonly sizeBytes: number };
  readonly electionTimeoutMs: number | null;
  /** Privileges the console misses, and MongoDB's own role that grants them: the rest of the page still works. */
  readonly missing: readonly {
    readonly privilege: string;
    readonly role: string;
    /** No role helps, because the server offers the command to nobody. */
    readonly isWithheld?: true;
  }[];
}

export interface MongoMember {
  /** `<set>/<member id>`; `standalone` for a standalone server. */
  readonly key: string;
  readonly memberId: number;
  readonly host: string;
  readonly port: number;
  /** `stateStr` of replSetGetStatus: PRIMARY, SECONDARY, ARBITER, RECOVERING, STARTUP2, DOWN, … */
  readonly state: string;
  readonly health: Health;
  readonly presence: 'live' | 'late' | 'down' | 'gone';
  /** In the state of the fleet: since when it is live, or when it last was. 0: this console has never seen it. */
  readonly lastSeenMs: number;
  /** It went down and was not read live since, whatever its presence is now. */
  readonly isMissed?: true;
  readonly trouble: Wording | null;
  /** It does not answer here, while the others hear from it: a matter of names, routes or firewalls. Null: nobody may tell. */
  readonly cutOffHere: boolean | null;
  /** These three are null where the user may not read the configuration, and the member does not say. */
  readonly priority: number | null;
  readonly votes: number | null;
  readonly hidden: boolean | null;
  readonly arbiter: boolean;
  readonly delaySeconds: number;
  /** Member key it copies from; null for a primary, an arbiter, or when unknown. */
  readonly syncSource: string | null;
  /** Election id (hex) of the primary that was elected; null elsewhere. */
  readonly electionId: string | null;
  /** When the present primary was elected; null elsewhere. */
  readonly electedMs: number | null;
  readonly version: string;
  /** The following are absent where the member has none. */
  readonly tags?: Readonly<Record<string, string>>;
  /** Its featureCompatibilityVersion. */
  readonly compatibility?: { readonly version: string; readonly isChanging: boolean };
  /** db.fsyncLock() holds it: it neither writes nor replicates. */
  readonly isFsyncLocked?: true;
  /** setUserWriteBlockMode is on. `isOfMove`: it has the mark of a move's fence. */
  readonly writeBlock?: { readonly reason: string | null; readonly isOfMove?: true };
  /** It closed this console's connections as soon as they were opened. */
  readonly closesConnections?: true;
  readonly refusals?: readonly MongoClientRejection[];
}

/** What a member refused its clients in the last seconds. `wtimeouts`: writes whose write concern was not met in time. */
export interface MongoClientRejection {
  readonly kind: 'logins' | 'writes' | 'wtimeouts' | 'connections';
  /** The server's own words, from its log. */
  readonly reason: string | null;
}

/** How it stands, as far as is known: one that the set still hears, or of which nobody can tell, is not called down. */
export function memberReachability({
  presence,
  cutOffHere,
}: Pick<MongoMember, 'presence' | 'cutOffHere'>): MongoMember['presence'] | 'unread' {
  return presence === 'down' && cutOffHere !== false ? 'unread' : presence;
}

/** A member that lags is not healthy. */
export function isReadableSecondary({ state, presence, health, hidden, delaySeconds }: MongoMember): boolean {
  return state === 'SECONDARY' && presence === 'live' && health === 'healthy' && !hidden && delaySeconds === 0;
}

/** Spares the primary, unless the driver could choose a secondary that lags. */
export function scanReadPreference(set: {
  readonly members: Readonly<Record<string, MongoMember>>;
}): 'secondaryPreferred' | 'primaryPreferred' {
  const candidates = Object.values(set.members).filter(
    ({ state, presence, hidden }) => state === 'SECONDARY' && presence === 'live' && !hidden,
  );
  return candidates.every(isReadableSecondary) ? 'secondaryPreferred' : 'primaryPreferred';
}

/** True if it could be elected, as far as is known: what nobody may read does not speak against it. */
export function isElectable(member: Pick<MongoMember, 'arbiter' | 'priority' | 'votes' | 'hidden'>): boolean {
  return !member.arbiter && member.priority !== 0 && member.votes !== 0 && member.hidden !== true;
}

/** True if other members sync from it now, or would after its election. */
export function mayBeSyncSource(member: MongoMember, members: readonly MongoMember[]): boolean {
  return isElectable(member) || members.some(({ syncSource }) => syncSource === member.key);
}

/** An idle primary writes every 10 s, and heartbeats take 2 s: a member that keeps up can look that far behind. */
const STALLED_LAG_MS = 15_000;

type Replica = Pick<MongoMember, 'state' | 'delaySeconds' | 'isFsyncLocked'>;

/** True if a write reaches it now. A member in maintenance mode is RECOVERING and replicates; one that is too stale is, and does not. */
export function acknowledgesWrites({ state, delaySeconds, isFsyncLocked }: Replica, lagMs: number | null): boolean {
  if (state === 'PRIMARY') return true;
  if (delaySeconds > 0 || isFsyncLocked === true) return false;
  if (state === 'RECOVERING') return lagMs !== null && lagMs <= LAG_ALERT_MS;
  return state === 'SECONDARY' && (lagMs ?? 0) <= STALLED_LAG_MS;
}

export function membersWithWriteAckState(
  members: readonly MongoMember[],
  lagOf: (member: MongoMember) => number | null,
): readonly (MongoMember & WriteConcernMember)[] {
  return members.map((member) => ({
    ...member,
    votes: member.votes ?? 1,
    tags: member.tags ?? {},
    acknowledges: acknowledgesWrites(member, lagOf(member)),
  }));
}

/** Why this member could not take over from the primary now. Null: it could, as far as is known. */
export function memberFailoverBlocker(member: MongoMember, lagMs: number | null) {
  if (member.arbiter) return 'arbiter';
  if (member.delaySeconds > 0) return 'delayed';
  if (member.hidden === true) return 'hidden';
  if (member.votes === 0) return 'no-vote';
  if (member.priority === 0) return 'priority';
  if (memberReachability(member) === 'unread') return null;
  if (member.state === 'STARTUP2') return 'initial-sync';
  if (member.state !== 'SECONDARY') return 'state';
  if (member.isFsyncLocked === true) return 'locked';
  return acknowledgesWrites(member, lagMs) ? null : 'behind';
}

/** The members through which the oplog reaches this one, the nearest first. */
export function syncSourcesOf(members: Readonly<Record<string, MongoMember>>, key: string): readonly MongoMember[] {
  const chain = new Set([members[key]]);
  // A set is iterated up to its latest additions, and ends a circle of outdated sources.
  for (const member of chain) if (member?.syncSource) chain.add(members[member.syncSource]);
  return [...chain].slice(1).filter((member) => member !== undefined);
}

/** Column order of a member's figures row. */
export const MONGO_FIGURES = Object.keys(MONGO_READINGS) as readonly MongoFigure[];

export function mongoFigure(row: FiguresRow | undefined, figure: MongoFigure): number | null {
  return row?.[MONGO_FIGURES.indexOf(figure)] ?? null;
}

/** A row by the names of its figures. */
export function mongoFiguresByName(row: FiguresRow | undefined): MongoFigures {
  return Object.fromEntries(MONGO_FIGURES.map((name, column) => [name, row?.[column] ?? null])) as MongoFigures;
}

/** One collection, from $collStats/$indexStats; read every 30 s. */
export interface MongoCollection {
  /** `<database>.<collection>` */
  readonly namespace: string;
  readonly documents: number;
  readonly dataBytes: number;
  readonly storageBytes: number;
  /** So much of its file is free for new documents. Null: the server does not tell. */
  readonly reusableBytes: number | null;
  readonly indexes: readonly {
    readonly name: string;
    readonly key: Readonly<Record<string, number | string>>;
    readonly sizeBytes: number;
    readonly unique: boolean;
    readonly ttlSeconds: number | null;
    /** Operations since `sinceMs` on the member that was asked. Null without the privilege. */
    readonly uses: number | null;
  }[];
}
