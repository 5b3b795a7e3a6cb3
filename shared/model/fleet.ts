// The one snapshot everything is joined into, and its tables. It travels as `fleet.watch`.

import type { BackupInconsistency, DatabaseKind } from '../backups/annotations.ts';
import { AppError, type ErrorCode, type ErrorIdentity } from '../errors.ts';
import type { Text } from '../text.ts';
import type { AppFigures, AppServer } from './apps/app-tier.ts';
import type { StoreFreshness } from './backup.ts';
import type { Environment } from './profile.ts';
import {
  worseHealth,
  type FleetEvent,
  type Health,
  type Problem,
  type TallyEvent,
  type TrafficSymptom,
  type Outsider,
} from './health.ts';
import type { FiguresRow, RedisNode, RedisSummary } from './redis.ts';
import type { MongoCollection, MongoMember, MongoSummary } from './mongo.ts';
import type { MovedSystem } from './move.ts';
import type { TimelineMark } from './timeline.ts';
import { isError } from '../errors/kinds.ts';

export interface FleetProfile {
  readonly id: string;
  readonly name: string;
  readonly environment: Environment;
  readonly colour: string;
  readonly readOnly: boolean;
}

export interface BackupSummary {
  readonly health: Health;
  readonly sets: number;
  readonly verifiedSets: number;
  readonly lastSetMs: number | null;
  readonly lastVerifiedMs: number | null;
  readonly totalBytes: number;
  /** The sides of which a set is empty or much smaller, and not accepted. */
  readonly shrunk: readonly DatabaseKind[];
  /** Why the newest set of a side is not consistent. */
  readonly inconsistent: readonly BackupInconsistency[];
  /** Whether each store holds a fresh, verified backup. */
  readonly stores?: readonly StoreFreshness[];
  /** A set being written now. */
  readonly running: boolean;
  /** The databases that have continuous backup on, as the store says. `rpoMs` is null until something is saved. */
  readonly continuous?: readonly {
    readonly side: DatabaseKind;
    readonly rpoMs: number | null;
    readonly isUnrestorable?: boolean;
  }[];
}

/** Changes on every tick, so it stays small. */
export interface FleetPollTick {
  readonly tick: number;
  readonly atMs: number;
  readonly intervalMs: number;
  /** How long this tick's reading took. */
  readonly tookMs: number;
}

/** Whose most lookups are. `cache`: they may be a cache's. Only then does a low hit rate ask for attention. */
export type LookupOwner = 'cache' | 'other' | 'unknown';

/** What a move to new servers means for one of its connections. */
export interface FleetMove {
  /** By the marks on the servers, or by the record of this machine. */
  readonly fenced: readonly MovedSystem[];
  /** These also include a fence that was just lifted, whose refusals the counters still show. */
  readonly refusing: readonly MovedSystem[];
  /** `profileId` is the new connection. */
  readonly trouble?: { readonly kind: 'unfollowed' | 'stuck' | 'broken-switch'; readonly profileId: string };
}

export interface FleetState {
  readonly profile: FleetProfile;
  readonly clock: FleetPollTick;
  /** Null: the profile has no Redis. `error` in `trouble`: it has one, and it cannot be read. */
  readonly redis: RedisSummary | null;
  readonly mongo: MongoSummary | null;
  readonly backups: BackupSummary | null;
  /** Why an area as a whole cannot be read now: wrong password, nothing reachable. Null where it can. */
  readonly trouble: {
    readonly redis: FleetReadError | null;
    readonly mongo: FleetReadError | null;
    readonly backup: FleetReadError | null;
  };
  readonly redisNodes: Readonly<Record<string, RedisNode>>;
  readonly redisFigures: Readonly<Record<string, FiguresRow>>;
  readonly mongoMembers: Readonly<Record<string, MongoMember>>;
  readonly mongoFigures: Readonly<Record<string, FiguresRow>>;
  readonly mongoCollections: Readonly<Record<string, MongoCollection>>;
  /** By name. Empty where the profile has none. */
  readonly appServers: Readonly<Record<string, AppServer>>;
  /** Absent where the profile has no application servers. */
  readonly appFigures?: AppFigures;
  readonly problems: Readonly<Record<string, Problem>>;
  /** By the id of a problem: up to which time a person has dismissed it. */
  readonly dismissedMs?: Readonly<Record<string, number>>;
  readonly outsiders?: readonly Outsider[];
  /** Recent flushes, drops and bulk changes that nobody has reverted or dismissed, the newest first. Absent without continuous backup. */
  readonly losses?: readonly TimelineMark[];
  /** How many recent events may still turn out to be losses, because the store is being read for them. */
  readonly unreadEvents?: number;
  /** Those of the last 30 minutes that no run explains and nobody has dismissed, the oldest first. */
  readonly tallyEvents?: readonly TallyEvent[];
  /** What a console that has run for longer sees. */
  readonly sharedSymptoms?: readonly TrafficSymptom[];
  /** It is looked into only while the hit rate is low, and is `unknown` until then. */
  readonly lookupOwner?: LookupOwner;
  readonly move?: FleetMove;
  /** A probe or a measurement is under way, which may find a problem or its cause. */
  readonly isDiagnosing?: boolean;
  /** The newest 200, by id. */
  readonly events: Readonly<Record<string, FleetEvent>>;
}

export interface FleetReadError extends ErrorIdentity {
  readonly code: ErrorCode;
  readonly message: string;
  readonly hint: string | null;
  readonly text?: Text;
  readonly hintText?: Text;
  readonly sinceMs: number;
}

/** The connection leads to a mongos. It answers, so nothing is broken; Marsad only cannot monitor through it. */
export function isMongosRouterError(trouble: FleetReadError | null): boolean {
  return isError(trouble, 'mongo.mongodb-at-mongos-router-sharded');
}

/** Gives back the error that the trouble was made of, so that a command can end with it. */
export function fleetReadErrorToAppError({ hint, ...trouble }: FleetReadError): AppError {
  return new AppError(trouble.code, trouble.message, { ...trouble, ...(hint !== null && { hint }) });
}

/** The worst that is known of servers and backups. Nothing is known before the first reading. */
export function fleetHealth({ clock, redis, mongo, backups, problems }: FleetState): Health {
  if (clock.tick === 0) return 'unknown';
  return [redis, mongo, backups, ...Object.values(problems)].reduce<Health>(
    (worst, part) => (part === null ? worst : worseHealth(worst, part.health)),
    'healthy',
  );
}

/** The databases whose servers have the marks of a move's fence. */
export function fencedSystems({ redis, mongoMembers }: FleetState): readonly MovedSystem[] {
  return [
    ...(redis?.hasMoveFence ? (['redis'] as const) : []),
    ...(Object.values(mongoMembers).some(({ writeBlock }) => writeBlock?.isOfMove) ? (['mongo'] as const) : []),
  ];
}

/** False while none of the servers can be read: then nothing can be said of what is not named as a problem. */
export function isAnyServerRead({ redis, mongo, trouble }: Pick<FleetState, 'redis' | 'mongo' | 'trouble'>): boolean {
  return (redis !== null && trouble.redis === null) || (mongo !== null && trouble.mongo === null);
}

export const FLEET_TABLES = [
  'redisNodes',
  'redisFigures',
  'mongoMembers',
  'mongoFigures',
  'mongoCollections',
  'appServers',
  'problems',
  'events',
] as const satisfies readonly (keyof FleetState)[];

/** A chart's data: `points[n]` is `[atMs, …one value per column]`; at most ~360 points whatever the window. */
export interface MetricHistoryState {
  readonly columns: readonly MetricHistoryColumn[];
  readonly points: Readonly<Record<string, readonly (number | null)[]>>;
}

export interface MetricHistoryColumn {
  /** Node id or member key; `cluster` for the sum or mean over all primaries. */
  readonly subject: string;
  readonly figure: string;
}

export const METRIC_HISTORY_TABLES = ['points'] as const satisfies readonly (keyof MetricHistoryState)[];

/** Window of a chart → seconds per point. */
export const HISTORY_WINDOWS = { '5m': 1, '30m': 5, '2h': 20 } as const;
export type HistoryWindow = keyof typeof HISTORY_WINDOWS;
