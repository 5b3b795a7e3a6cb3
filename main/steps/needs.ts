// What a job needs from the servers and from this machine. Whatever is built from several jobs merges their needs whole.

import type { WithholdableRedisCommand } from '../servers/redis/withheld.ts';

/** The exceptions to the rule that a run holds a lease on a majority of the servers. */
export interface LeaseNeeds {
  /** Redis servers that are in no cluster yet, by the names of `unjoinedNodeId`. The lease is held on them. */
  readonly newServers?: readonly string[];
  /**
   * It gives MongoDB a primary, where a set is new or has lost its majority. Nothing can keep a lease there until then. The servers keep two
   * consoles apart, because they initiate a set once and take no older configuration.
   */
  readonly bringsPrimary?: boolean;
  /** It restarts the only Redis, which would end a lease there. Only the locks of this machine keep other runs away. */
  readonly restartsRedis?: boolean;
  /**
   * It repairs a Redis that may be unable to keep a lease, with commands that are safe to send twice. The lease is taken on the nodes that can
   * keep it, or on none. A lease that another run holds there is still respected.
   */
  readonly healsRedis?: boolean;
  /** It continues while too few members acknowledge writes, because it removes a member or waits for one. The primary alone may keep the lease. */
  readonly needsNoMajority?: boolean;
  /** It changes no server, and must not run beside a restore or a revert of these databases. One that cannot be asked does not stop it. */
  readonly noRestoreOn?: readonly ('redis' | 'mongo')[];
  /** The databases on which a runbook file also makes changes that are no repair. They keep the full lease wherever it can be had. */
  readonly alsoChanges?: readonly ('redis' | 'mongo')[];
}

/** Every field is a list or a flag, so that `mergeNeeds` has to know none of them. */
export interface Needs extends LeaseNeeds {
  /** The job is refused if the servers withhold one of these. */
  readonly redisCommands?: readonly WithholdableRedisCommand[];
  readonly mongoCommands?: readonly string[];
  /** The Redis commands that the job sends, as `UNLINK` or `CONFIG SET`. Its plan is blocked if the user is denied one. */
  readonly redisPermissions?: readonly string[];
  /** These block no plan, because the job reports their NOPERM itself. They are part of any grant that the plan prints. */
  readonly redisOptionalPermissions?: readonly string[];
  /** The job is refused if the user may not run one of these. Atlas offers them on dedicated clusters, and gives no user the privilege. */
  readonly mongoPrivileges?: readonly string[];
  /** It changes members, slots, settings or users of these databases, which a Kubernetes operator would change back. */
  readonly noOperatorOn?: readonly ('redis' | 'mongo')[];
  /** The ids of further connections on which it takes the same leases as on its own. */
  readonly leasedConnections?: readonly string[];
  /** What no two runs may work on at once, and only this machine can lock, such as its nginx. */
  readonly locks?: readonly string[];
}

/** What every plan needs is known beforehand, so the list of runbooks can say which ones cannot work. */
export interface DeclaredNeeds<Data> extends Needs {
  /** What one plan needs in addition. Pure, like `steps`. */
  ofPlan?(data: Data): Needs;
}

export function needsOf<Data>({ needs = {} }: { readonly needs?: DeclaredNeeds<Data> }, data: Data): Needs {
  const { ofPlan, ...always } = needs;
  return mergeNeeds([always, ofPlan?.(data) ?? {}]);
}

export function mergeNeeds(all: readonly Needs[]): Needs {
  const flags: Record<string, true> = {};
  const lists: Record<string, readonly string[]> = {};
  for (const [name, need] of all.flatMap((needs) => Object.entries<Needs[keyof Needs]>({ ...needs }))) {
    if (need === true) flags[name] = true;
    else if (need) lists[name] = [...new Set([...(lists[name] ?? []), ...need])];
  }
  return { ...flags, ...lists };
}
