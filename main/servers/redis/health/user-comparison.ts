// Compares the ACL users of the nodes that serve clients or could take over. Redis does not replicate users, so a difference refuses
// clients now or after the next failover. Only lists of one tick are compared: a change between two ticks would look like a difference.

import { isCooldownOver } from '../../../../shared/clock.ts';
import {
  isDataBearingPrimary,
  replicaFailoverReadiness,
  type RedisNode,
  type RedisSummary,
  type AclUserMismatch,
  type AclUsersOfNodes,
} from '../../../../shared/model/redis.ts';
import { hasMoveFence } from '../acl/fenced-users.ts';
import { inconsistentAclUsers, type AclUsers } from '../acl/user-differences.ts';

const EVERY_MS = { usual: 5000, largeFleet: 60_000, urgent: 500 } as const;

/** Only the first of these that applies is reported, so it hides those after it. */
const KINDS: readonly AclUserMismatch['kind'][] = ['missing', 'disabled', 'password', 'rules'];

/** True if a node was read `before`, and had no such difference then. */
export function hasAclMismatchArisen({ user, kind, from, servers }: AclUserMismatch, before: AclUsersOfNodes): boolean {
  const differed = before.differences.flatMap((each) =>
    each.user === user && KINDS.indexOf(each.kind) <= KINDS.indexOf(kind) ? each.servers : [],
  );
  const agreed = (id: string): boolean => before.nodes.includes(id) && !differed.includes(id);
  return agreed(from) && servers.some(agreed);
}

export class AclUserComparison {
  #comparedMs = -Infinity;
  #liveNodes = 0;
  #found: readonly AclUserMismatch[] = [];
  #hasMoveFence = false;
  #ofAllNodes: AclUsersOfNodes = { nodes: [], differences: [] };

  get ofAllNodes(): AclUsersOfNodes {
    return this.#ofAllNodes;
  }

  get summary(): Pick<RedisSummary, 'unevenUsers' | 'hasMoveFence'> {
    return {
      ...(this.#found.length > 0 && { unevenUsers: this.#found }),
      ...(this.#hasMoveFence && { hasMoveFence: true }),
    };
  }

  /** A difference is checked often, so that it clears as soon as it is repaired. So is a reading by which a run decides. */
  isDue(nowMs: number, { isExact, isLargeFleet }: { isExact: boolean; isLargeFleet: boolean }): boolean {
    const everyMs = EVERY_MS[isLargeFleet ? 'largeFleet' : isExact || this.#found.length > 0 ? 'urgent' : 'usual'];
    return isCooldownOver(this.#comparedMs + everyMs, everyMs, nowMs);
  }

  compare(nowMs: number, nodes: readonly RedisNode[], usersOf: (id: string) => AclUsers | null | undefined): void {
    const live = nodes.filter(({ presence }) => presence === 'live');
    const read = live
      // Primaries first: in a tie their version of a user is taken as the intended one.
      .toSorted((a, b) => Number(isDataBearingPrimary(b)) - Number(isDataBearingPrimary(a)) || (a.id < b.id ? -1 : 1))
      .flatMap((node) => {
        const users = usersOf(node.id);
        return users ? [{ node, server: node.id, users }] : [];
      });
    // Nodes that this reading has only just found were not read yet, and the next one may be the baseline of a run.
    if (read.length === live.length || live.length <= this.#liveNodes) this.#comparedMs = nowMs;
    this.#liveNodes = live.length;
    const compared = read.filter(
      ({ node }) => isDataBearingPrimary(node) || replicaFailoverReadiness(node) === 'ready',
    );
    if (read.length > 0) this.#hasMoveFence = read.some(({ users }) => hasMoveFence(users));
    const differences = inconsistentAclUsers(read);
    this.#ofAllNodes = { nodes: read.map(({ server }) => server), differences };
    // Versions spell the same rules differently.
    const isOneVersion = new Set(compared.map(({ node }) => node.version)).size === 1;
    // A user that only replicas have, for reports perhaps, is no client of the primaries.
    const isServed = (user: string): boolean =>
      compared.some(({ node, users }) => isDataBearingPrimary(node) && users.get(user)?.isOn);
    this.#found = (compared.length === read.length ? differences : inconsistentAclUsers(compared)).filter(
      ({ user, kind }) => isServed(user) && (kind !== 'rules' || isOneVersion),
    );
  }
}
