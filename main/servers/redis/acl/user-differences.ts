// Where a client that one node serves would be refused by another, because Redis does not replicate ACL users. Pure. The results name users and
// never hold a password hash.

import { splitAclRules } from './acl-rules.ts';
import type { AclUser } from './acl-user.ts';

export type AclUsers = ReadonlyMap<string, AclUser>;

export interface AclUserDifference {
  readonly user: string;
  /** `password`: a login that works on the first node fails on the second. `rules`: the second may allow less. */
  readonly kind: 'missing' | 'disabled' | 'password' | 'rules';
}

/** The users who can sign in on `serving` and whom `other` may refuse. Users and rights that only `other` has harm no client. */
export function aclUserDifferences(serving: AclUsers, other: AclUsers): readonly AclUserDifference[] {
  return [...serving.values()].flatMap((user) => {
    const kind = canSignIn(user) ? differenceOf(user, other.get(user.name)) : null;
    return kind === null ? [] : [{ user: user.name, kind }];
  });
}

export interface InconsistentAclUser extends AclUserDifference {
  /** A server that accepts the user. */
  readonly from: string;
  /** The servers that may refuse the clients of `from`. */
  readonly servers: readonly string[];
}

/** One entry for each user that differs among these nodes. The version of the user that most nodes have is taken as the intended one. */
export function inconsistentAclUsers(
  nodes: readonly { readonly server: string; readonly users: AclUsers }[],
): readonly InconsistentAclUser[] {
  const names = new Set(nodes.flatMap(({ users }) => [...users.keys()]));
  return [...names].toSorted().flatMap((name) => {
    const accepting = nodes.filter(({ users }) => users.has(name) && canSignIn(users.get(name)!));
    const versions = Map.groupBy(accepting, ({ users }) => {
      const { isOpen, passwords, rules } = users.get(name)!;
      return JSON.stringify([isOpen, passwords.toSorted(), rules]);
    });
    const [usual] = [...versions.values()].toSorted((a, b) => b.length - a.length)[0] ?? [];
    if (usual === undefined) return [];
    const refusing = nodes.flatMap(({ server, users }) => {
      const kind = differenceOf(usual.users.get(name)!, users.get(name));
      return kind === null ? [] : [{ server, kind }];
    });
    if (refusing.length === 0) return [];
    return [{ user: name, kind: refusing[0]!.kind, from: usual.server, servers: refusing.map(({ server }) => server) }];
  });
}

const canSignIn = ({ isOn, isOpen, passwords }: AclUser): boolean => isOn && (isOpen || passwords.length > 0);

function differenceOf(user: AclUser, other: AclUser | undefined): AclUserDifference['kind'] | null {
  if (other === undefined) return 'missing';
  if (!other.isOn) return 'disabled';
  if (!acceptsLogins(user, other)) return 'password';
  const own = new Set(splitAclRules(other.rules));
  const allowsAll = own.size === 3 && ['~*', '&*', '+@all'].every((rule) => own.has(rule));
  return allowsAll || other.rules === user.rules ? null : 'rules';
}

function acceptsLogins(user: AclUser, other: AclUser): boolean {
  // `AUTH <password>` is an error on a server whose default user needs none.
  if (other.isOpen) return user.isOpen || user.name !== 'default';
  return !user.isOpen && user.passwords.every((hash) => other.passwords.includes(hash));
}
