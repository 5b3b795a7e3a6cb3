// What the rest of the engine may ask of MongoDB. Reading goes through `read`; runbooks act through the clients. An access
// only reads, but for the one a run gets.

import type { Document, MongoClient } from 'mongodb';
import type { CertificateValidity } from '../connect/tls-files.ts';
import type { ProbeEndpoint } from '../connect/endpoint.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import type { FiguresRow } from '../../../shared/model/redis.ts';
import type { MongoCollection, MongoMember, MongoSummary } from '../../../shared/model/mongo.ts';
import type { MongoServerView } from './health/server-view.ts';
import type { DeniedCommand } from './rights.ts';
import type { Hint } from '../connect/traffic/traffic-watch.ts';
import type { DataTally } from '../connect/traffic/data-tally.ts';

/** One tick's truth. Pure data; `main/fleet` joins it into the snapshot. */
export interface MongoReading {
  readonly summary: MongoSummary;
  readonly members: Readonly<Record<string, MongoMember>>;
  readonly figures: Readonly<Record<string, FiguresRow>>;
  readonly hints?: readonly Hint[];
  readonly tallies?: readonly DataTally[];
}

export interface MongoAccess {
  /** Its clients can be asked for. Before that they can only where members are reached by the names they announce. */
  readonly ready: Promise<void>;
  /**
   * Throws when no member can be read. Throws `blocked` where the connection leads to rival replica sets, unless the caller `allowsSplit`.
   * `maxAgeMs`: a reading that ended so recently is returned again, if all members answered it.
   */
  read(options?: {
    readonly timeoutMs?: number;
    readonly allowsSplit?: boolean;
    readonly maxAgeMs?: number;
  }): Promise<MongoReading>;
  /** Asks the server at each address for its own view, on new connections. A server that does not answer has a view that says why. */
  serverViews(addresses: readonly string[]): Promise<readonly MongoServerView[]>;
  /** Sizes and indexes of every user collection: slow, asked every 30 s. `in-turn`: the new ones and one more; the others as they were last. A list: only those. */
  readCollections(which?: 'all' | 'in-turn' | readonly string[]): Promise<Readonly<Record<string, MongoCollection>>>;
  /** Reads sizes and indexes of the collections that restores made beside. */
  readRestored(): Promise<readonly MongoCollection[]>;
  /** Those of the commands that the servers offer to nobody. Servers that do not answer withhold nothing, so this never throws. */
  withheld<Command extends string>(commands: readonly Command[]): Promise<readonly Command[]>;
  /** Those of the commands that this user has no privilege for. Like `withheld`, it never throws. */
  denied(commands: readonly string[]): Promise<readonly DeniedCommand[]>;
  /** This user's, from any member that responds. Empty if they are not known. */
  privileges(): Promise<readonly Document[]>;
  /** A client that follows the primary. Owned by the access; do not close it. */
  client(): MongoClient;
  /** A direct connection to one member (key as in MongoMember), or to what {@link newServerKey} names. Owned by the access; do not close it. */
  member(key: string): MongoClient;
  /** Signs in as somebody else, to see whether the servers take the password. Throws `denied` where they do not. */
  signIn(login: MongoLogin): Promise<void>;
  /** How long the certificate of a member (or {@link newServerKey}) is valid that whoever connects now is shown. Null: without TLS there is none. */
  certificate(key: string): Promise<CertificateValidity | null>;
  /** For security probes. It holds no login. */
  probeEndpoint(key: string): ProbeEndpoint;
  /** Follows the primary, and may write to the console's own database only: leases live there. */
  leaseClient(): MongoClient;
  /** Lets the leases pass setUserWriteBlockMode before a reading has shown it. */
  expectWriteBlock(): void;
  /** The same servers through clients of a run's own. */
  forRun(options: MongoRunOptions): MongoAccess;
  /** Over a slow link, connects in the background the clients that the start of a run needs. */
  connectAhead(writes: boolean): void;
  /** For a run's plan, which only reads: the session's clients, which are connected already, unless they might see less. */
  forPlanning(): MongoAccess;
}

export interface MongoLogin {
  readonly username: string;
  readonly password: string;
  readonly authSource: string;
}

export interface MongoRunOptions {
  /** Ends what is opened. */
  readonly lifetime: Lifetime;
  /** Asked in the moment something that changes a server is about to be sent. Throws an AppError where it may not. */
  permit(): void;
  /** Its writes pass setUserWriteBlockMode also on servers without logins. */
  readonly passesWriteBlock?: boolean;
}

const PLACE = 'at ';

/** Names a server that is in no set yet, by `host:port`, for {@link MongoAccess.member}. Nobody signs in there: it has no users. */
export function newServerKey(address: string): string {
  return `${PLACE}${address}`;
}

const MOVED = 'moved ';

/** Names a member by where it answers now, for {@link MongoAccess.member}. It needs no valid configuration. */
export function movedMemberKey(address: string): string {
  return `${MOVED}${address}`;
}

export function addressOfMovedMemberKey(key: string): string | null {
  return key.startsWith(MOVED) ? key.slice(MOVED.length) : null;
}

/** `host:port`; null for the key of a member. */
export function addressOfNewServerKey(key: string): string | null {
  return key.startsWith(PLACE) ? key.slice(PLACE.length) : null;
}

/** Of members that announce none. */
export const DEFAULT_MONGO_PORT = 27_017;

/** What the console keeps on the servers itself: leases, and what a write probe needs for a moment. */
export const MARSAD_DATABASE = 'marsad';
/** It says that the write block is the fence of a move. */
export const MOVE_FENCE_MARK = { collection: { database: MARSAD_DATABASE, name: 'fences' }, document: { _id: 'move' } };

/** Databases that belong to the server or to the console, not to the user. */
export const SYSTEM_DATABASES: ReadonlySet<string> = new Set(['admin', 'config', 'local', MARSAD_DATABASE]);
