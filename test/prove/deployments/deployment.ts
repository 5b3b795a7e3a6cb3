// A deployment as people really run it, described by data: servers, what is broken, what they hold and who looks. What Marsad must say
// is right for a DBA, not what it happens to say.

import type { Document } from 'mongodb';
import type { MongoVersion, ServerVersion } from '../../fixtures/test-servers.ts';
import type { Health } from '../../../shared/model/health.ts';
import type { MongoTarget, RedisTarget } from '../../../shared/model/profile.ts';
import type { ScorecardPointResult } from '../../../shared/model/readiness/scorecard.ts';
import type { MongoMemberOptions } from '../../../main/lab/servers/mongo-set.ts';
import type { Shown } from './shown.ts';
import type { MongoService, RedisService } from '../../fixtures/network/service-proxy.ts';

/**
 * Servers are counted from 1.
 * - `kill 2 3`, `pause 1`, `start 2`: their processes. What is killed or paused comes back when the deployment was looked at.
 * - `2: CONFIG SET save ""`, `all: …`: a command for redis-cli, `any` where the key belongs; `{id 3}`, `{port 3}` and `{bus 3}` stand for
 *   a node's id and ports, in `connection` too. There, `{authority 1}` is the file of who signed the servers' certificates, and
 *   `{authority 2}` that of a stranger.
 * - `2 until cluster_state:fail`: waits for these words in INFO, CLUSTER INFO or CLUSTER NODES.
 * - `[ 'shop', { insert: 'people', documents: […] } ]`: a command for MongoDB's primary; with a number before it, for that member.
 */
export type Step = string | readonly [database: string, command: Document] | readonly [number, string, Document];

/** Whatever Marsad answers, in words: of the board, of a plan, of a run. */
export interface Words {
  readonly says?: readonly RegExp[];
  /** Not at any moment. */
  readonly neverSays?: readonly RegExp[];
}

export interface Run extends Words {
  /** What its plan says already, before anything is changed. */
  readonly foresees?: readonly RegExp[];
  readonly parameters?: Readonly<Record<string, string>>;
  /** Default: `done`. `blocked`: its plan says why, and nothing was changed. `incomplete`: it names what is missing. */
  readonly ends?: 'done' | 'blocked' | 'done or blocked' | 'incomplete' | 'failed';
  /** If it is blocked, its plan says this. */
  readonly blockedFor?: RegExp;
}

export interface Plan extends Words {
  readonly runbook: string;
  readonly parameters?: Readonly<Record<string, string>>;
  readonly blocked: boolean;
}

/** A list that is asked of the servers when somebody opens it. It has to come, also where nobody answers. */
export interface Asked extends Words {
  readonly call:
    | 'logs.read'
    | 'mongo.collections'
    | 'mongo.indexes'
    | 'mongo.operations'
    | 'mongo.readTest'
    | 'mongo.slowQueries'
    | 'mongo.users'
    | 'provision.compare'
    | 'redis.clients'
    | 'redis.key'
    | 'redis.keys'
    | 'security.probe'
    | 'redis.slowLog'
    | 'road.read'
    | 'roadmap.check'
    | 'scorecard.read';
  readonly input?: { readonly key: string };
}

/** What somebody does with the server that a step by hand names. Outside the set they run the command that the step prints. */
export type Person = 'restarts' | 'empties the folder' | 'works outside the set';

export interface OtherRun extends Run {
  /** Absent: the run asks nobody. */
  readonly person?: Person;
  readonly runbook: string;
}

export interface Backup extends Run {
  /** After the backup: default is that all data are lost. */
  readonly then?: readonly Step[];
  /** Absent: only the backup is tried. After `blocked` the servers hold what they held before, else what they held at the backup. */
  readonly restore?: Run & {
    /** The servers that take it, where they are others than the deployment's. */
    readonly into?: readonly number[];
    /** Deletes, right after the backup, what those servers cannot take: all else has to come back. */
    readonly without?: readonly Step[];
  };
}

/** What a health address does. A pair is the status and the body of its answer. */
export type HealthAnswer = 'no such name' | 'never answers' | readonly [status: number, body: string];

export interface Apps {
  /** Of `web-1`, `web-2` and so on. */
  readonly answers: readonly HealthAnswer[];
  /** The connection names an upstream file that is not there. Default: it names no nginx. */
  readonly lacksUpstreamFile?: boolean;
  /** For each: its state, its traffic and its version, as the board has them, and what Test in the connection form says. */
  readonly shown: readonly (readonly [board: string, test: RegExp])[];
}

export interface Deployment extends Words {
  readonly name: string;
  /** In the small run, too: cheap, and unlike the others. */
  readonly inSample?: boolean;
  /** The public thread where people met it. */
  readonly met?: string;
  readonly steps?: readonly Step[];
  readonly undo?: readonly Step[];
  /** Whom Marsad signs in as: ACL rules, or roles of `admin` (`read@shop` of another database). Default: somebody who may do everything. */
  readonly user?: { readonly rules: string } | { readonly roles: readonly string[] };
  /** The servers its connection names; default: all. */
  readonly seeds?: readonly number[];
  /** Marsad reaches each server through a proxy that imitates this service. Steps and comparisons go past it. */
  readonly service?: RedisService | MongoService;
  /** Further fields of its connection. */
  readonly connection?: Partial<RedisTarget> & Partial<MongoTarget>;
  /** Application servers of its connection. */
  readonly apps?: Apps;
  /** `unreadable`: nothing is shown but the reason. */
  readonly board: Health | 'healthy or unknown' | 'unreadable';
  /** Problems on the board. Keep `says` for what has no key: the servers' own words, runbook ids and errors. */
  readonly shows?: readonly Shown[];
  /** Not at any moment. */
  readonly neverShows?: readonly Shown[];
  readonly asks?: readonly Asked[];
  /** Points of the scorecard by their ids: the state, and words of the evidence. */
  readonly points?: Readonly<Record<string, readonly [state: ScorecardPointResult['state'], says?: RegExp]>>;
  /** What a Prometheus is told of all its servers. */
  readonly metrics?: Omit<Asked, 'call'>;
  readonly plans?: readonly Plan[];
  /** Whole runs, one after the other. Afterwards the board is as it was. */
  readonly runs?: readonly OtherRun[];
  /** `whole`: taken, everything lost, restored, and the same as before. */
  readonly backup?: 'whole' | Backup;
}

export interface RedisServers {
  readonly kind: 'redis';
  readonly version?: ServerVersion;
  /** Of each node, where not all run the same; null is 7.0. */
  readonly versions?: readonly (ServerVersion | null)[];
  /** So many servers outside a cluster. Default: a cluster of three primaries. */
  readonly alone?: number;
  /** After those that stand alone, so many more are Sentinels. */
  readonly sentinels?: number;
  /** Of each primary of the cluster; default 1. */
  readonly replicas?: number;
  readonly settings?: Readonly<Record<string, string>>;
  /** RediSearch is loaded, a module with data types of its own. */
  readonly withModule?: boolean;
  readonly withTls?: boolean;
  /** How long the servers' certificates are still valid; default: all their life. */
  readonly certificateDays?: number;
  readonly steps?: readonly Step[];
}

export interface MongoServers {
  readonly kind: 'mongo';
  /** Default: 7.0. */
  readonly version?: MongoVersion;
  /** The set is the shard of a cluster, without logins. Its mongos is counted after the members; only `seeds` and steps reach it. */
  readonly withRouter?: boolean;
  /** Default: three plain ones. `alone`: a server outside a set. An `announcedHost` is known to the members alone. */
  readonly members?: readonly MongoMemberOptions[] | 'alone';
  /** The election timeout is MongoDB's default, so that a stall does not cost the set its primary. */
  readonly isSteady?: boolean;
  /** People must sign in. */
  readonly withLogin?: boolean;
  readonly withTls?: boolean;
  /** How long the servers' certificates are still valid; default: all their life. */
  readonly certificateDays?: number;
  /** Their whole life; default: 90. */
  readonly certificateLifeDays?: number;
  readonly arguments?: readonly string[];
  readonly steps?: readonly Step[];
}

/** Deployments that share running servers; each leaves them as it found them, or stands last. */
export interface Site {
  readonly servers: RedisServers | MongoServers;
  /** What the board says while nothing is broken; default: healthy. */
  readonly normally?: Health;
  readonly deployments: readonly Deployment[];
}

/** These points have these states, and no point fails by a fault of Marsad. */
export function scorecardSays(states: Readonly<Record<string, string>>): Asked {
  const says = Object.entries(states).map(
    ([id, state]) => new RegExp(`"id": "${id}"(?:(?!"id")[^])*"state": "${state}"`),
  );
  return { call: 'scorecard.read', says, neverSays: [/Its log says why/] };
}

/** These stations of the road to a cluster have these states. */
export const roadSays = (states: Readonly<Record<string, string>>): Asked => ({
  ...scorecardSays(states),
  call: 'road.read',
});

/** The comparison with a kit has these lines in these states, on some server. */
export function kitSays(lines: Readonly<Record<string, 'same' | 'differs' | 'unknown'>>): Asked {
  const says = Object.entries(lines).map(
    ([name, state]) => new RegExp(`"setting": "${name}",[^{}]*"state": "${state}"`),
  );
  return { call: 'provision.compare', says };
}
