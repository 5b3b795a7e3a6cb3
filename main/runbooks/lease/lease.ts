// What the engine may ask of exclusion. A lease is kept by the servers themselves, so every other console meets it, under any name and from
// any machine. It is fenced: a former holder can never act again. It expires by the servers' clock or a monotonic one; the clocks of two
// machines are never compared.

import type { AppError } from '../../../shared/errors.ts';
import type { LeaseArea, LeaseHolder, LeaseView } from '../../../shared/contract/runs.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import type { MongoAccess } from '../../servers/mongo/mongo-access.ts';
import type { RedisAccess } from '../../servers/redis/redis-access.ts';
import type { Wording } from '../../../shared/text.ts';
import type { LeaseNeeds } from '../../steps/needs.ts';

export type { LeaseHolder, LeaseView };

/** What leases need to know of the profile's servers. `null`: the profile has none of that kind. */
export interface LeaseTarget {
  readonly profile: Profile;
  readonly redis: RedisAccess | null;
  readonly mongo: MongoAccess | null;
  /** Throws `denied` if nothing may be changed. */
  assertMayChange(): void;
}

export interface LeaseName {
  readonly area: LeaseArea;
  readonly scope: LeaseView['scope'];
  /** False for read-only profiles: the run may not write to the servers. It only wants nobody else to rewrite the content meanwhile. */
  readonly writes: boolean;
}

export interface OpenLeasedRunRequest extends LeaseNeeds {
  readonly profileId: string;
  readonly names: readonly LeaseName[];
  readonly holder: LeaseHolder;
  /** True if this console's own journal shows that the holder's run is no longer going on. Its lease is then taken without a question. */
  hasEnded?(holder: LeaseHolder): Promise<boolean>;
  /** False for dry runs: the connections refuse every command that changes a server. */
  readonly mayWrite: boolean;
  /** A confirmed run has allowed these changes, so it does not matter that the connection is read-only. */
  readonly isAllowed?: boolean;
  /** The run changes only the collections that it names. It needs no lease if the user may not write one. */
  readonly changesOnlyCollections?: boolean;
  /** Takes the lease from an owner that no longer gives a sign of life. The reason is written into the lease and the audit log. */
  readonly takeOver: { readonly reason: string } | null;
  readonly signal: AbortSignal;
  /** Called once if the lease is lost. From then on no command that changes a server is sent. */
  onLost(error: AppError): void;
}

/** A run's connections to its servers. They send commands that change a server only while the lease is held. */
export interface LeasedRun<Context extends LeaseTarget = LeaseTarget> {
  readonly context: Context;
  readonly leases: readonly LeaseView[];
  /** What an operator should know of how the leases were taken: with fewer voters than usual, from whom. */
  readonly remarks: readonly Wording[];
  /**
   * Throws `conflict` if a lease was lost, and a retryable `unreachable` if it was not confirmed for some seconds, because the servers are
   * silent or elect a primary. No command that changes a server is sent meanwhile.
   */
  assertHeld(): void;
  /** For runs that only read the content. Throws `conflict` if somebody has rewritten it since. */
  verify(): Promise<void>;
  /** Closes the run's connections and keeps its leases. Whatever still uses them fails. */
  disconnect?(): Promise<void>;
  /** Gives `context` new connections, so that nothing which was under way before an outage arrives after it. */
  reconnect?(): Promise<void>;
  /** Gives the leases back. Never throws. */
  close(): Promise<void>;
}

/**
 * Takes all leases or none, and opens the connections. Throws `conflict` if somebody else holds one (`details.lease` is `redis.change`, …,
 * and the message names the owner), and `denied` if the profile is read-only or a privilege is missing.
 */
export type OpenLeasedRun<Context extends LeaseTarget = LeaseTarget> = (
  request: OpenLeasedRunRequest,
) => Promise<LeasedRun<Context>>;

/** The leases of one run on one kind of servers, taken and given back together. */
export interface AcquiredLease {
  readonly views: readonly LeaseView[];
  readonly remarks: readonly Wording[];
  /** By what is known here (see `LeasedRun.assertHeld`). */
  assertHeld(): void;
  /** Asks the servers themselves. */
  confirm(): Promise<void>;
  /** Has the servers close the run's earlier connections, where they can. Never throws. */
  fenceOwnConnections?(): Promise<void>;
  /** See `RedisRunOptions`. */
  onOwnKill?(): void;
  release(): Promise<void>;
}

export interface TakeLeaseOptions
  extends LeaseNeeds, Pick<OpenLeasedRunRequest, 'hasEnded' | 'changesOnlyCollections'> {
  readonly scopes: readonly LeaseView['scope'][];
  readonly holder: LeaseHolder;
  /** Unique to this holding: the same run gets another one next time. */
  readonly token: string;
  readonly takeOver: { readonly reason: string } | null;
  readonly signal: AbortSignal;
  /** Called at most once, and never after `release`. */
  onLost(error: AppError): void;
}

/** How often a holder shows that it is alive. */
export const LEASE_HEARTBEAT_INTERVAL_MS = 1_000;
/** After this time without a confirmation, no command that changes a server is sent. */
export const LEASE_VALIDITY_MS = 8_000;
/**
 * A holder that was silent for longer may be replaced. The time is measured by the servers' clock, or by a console that watched all the
 * while.
 */
export const LEASE_EXPIRY_MS = 15_000;
