// Whether the logins and commands that work on one node also work on another.

import { AppError } from '../../../../shared/errors.ts';
import { someOf } from '../../../../shared/text.ts';
import { splitAclRules } from '../../../servers/redis/acl/acl-rules.ts';
import {
  effectiveAclRules,
  commandsOnAllServers,
  type AclCategories,
} from '../../../servers/redis/acl/effective-rules.ts';
import {
  aclUserDifferences,
  type AclUserDifference,
  type AclUsers,
} from '../../../servers/redis/acl/user-differences.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import { runbookOffer } from '../../../steps/make-steps.ts';
import { harmfulFinding, warningFinding, type ClientImpactFinding, unreadFinding } from './findings.ts';
import type { NodeConfigSnapshot } from './node-traits.ts';
import { parseCommandStats } from '../../../servers/redis/traffic/command-stats.ts';

export async function aclMismatchFindings(
  redis: RedisAccess,
  serving: NodeConfigSnapshot,
  node: NodeConfigSnapshot,
): Promise<readonly ClientImpactFinding[]> {
  if (serving.users === null || node.users === null) return [unreadFinding('usersUnread', {})];
  const refused = await aclUsersLosingAccess(redis, [serving, node], serving.users, node.users);
  return refused.map(({ user, kind }) => ({
    ...(kind === 'unusedRules' ? warningFinding : harmfulFinding)(
      `user.${kind}`,
      { user, node: node.label, serving: serving.label },
      runbookOffer('copyUser', 'redis.acl-user', { user, change: 'copy', from: serving.label }),
    ),
    user,
  }));
}

export interface AclUserLosingAccess {
  readonly user: string;
  /** `unusedRules`: it loses only commands that the serving node has never executed. */
  readonly kind: AclUserDifference['kind'] | 'unusedRules';
}

/** Like {@link aclUserDifferences}, but other rules count only if they take a right away. `nodes`: who interprets the rules before and after. */
export async function aclUsersLosingAccess(
  redis: RedisAccess,
  nodes: readonly [NodeConfigSnapshot, ...NodeConfigSnapshot[]],
  before: AclUsers,
  after: AclUsers,
): Promise<readonly AclUserLosingAccess[]> {
  const differences = aclUserDifferences(before, after);
  if (differences.every(({ kind }) => kind !== 'rules')) return differences;
  const tables = await Promise.all(nodes.map(({ id }) => categoriesOf(redis, id))).catch((error: unknown) => {
    if (error instanceof AppError && error.code === 'denied') return null;
    throw error;
  });
  if (tables === null) return differences;
  const known = commandsOnAllServers(tables);
  const sent = new Set(parseCommandStats(nodes[0].info).map(({ name }) => name));
  // Without the counters, any command may be in use.
  const isUnused = (right: string): boolean =>
    known.has(right) && (OF_TOOLS.test(right) || (sent.size > 0 && !sent.has(right)));
  return differences.flatMap(({ user, kind }): readonly AclUserLosingAccess[] => {
    if (kind !== 'rules') return [{ user, kind }];
    const granted = splitAclRules(effectiveAclRules(after.get(user)!.rules, tables.at(-1)!, known));
    const needed = splitAclRules(effectiveAclRules(before.get(user)!.rules, tables[0]!, known));
    if (grantsAll(granted, needed)) return [];
    const inUse = needed.filter((right) => !isUnused(right));
    return [{ user, kind: grantsAll(granted, inUse) ? 'unusedRules' : 'rules' }];
  });
}

/** INFO commandstats does not say who sent a command. Marsad and replicas send these, so their counts say nothing about an application. */
const OF_TOOLS =
  /^(acl|bgsave|client|config|info|lastsave|latency|memory|migrate|module|p?sync|replconf|restore|restore-asking|role|slowlog)(\||$)|^cluster\|(?!slots|shards|nodes)/;

async function categoriesOf(redis: RedisAccess, nodeId: string): Promise<AclCategories> {
  const namesIn = (reply: unknown): readonly string[] => (Array.isArray(reply) ? reply.map(String) : []);
  const names = namesIn(await redis.command(nodeId, ['ACL', 'CAT']));
  const lists = await redis.pipeline(
    nodeId,
    names.map((name) => ['ACL', 'CAT', name]),
  );
  return new Map(names.map((name, index) => [name, namesIn(lists[index])]));
}

/** Both lists hold command names, key and channel patterns, selectors, and on Valkey a `db=` restriction. */
function grantsAll(granted: readonly string[], needed: readonly string[]): boolean {
  const databases = (rights: readonly string[]) =>
    rights
      .find((right) => right.startsWith('db='))
      ?.slice(3)
      .split(',');
  const allowed = databases(granted);
  if (allowed !== undefined && !databases(needed)?.every((number) => allowed.includes(number))) return false;
  const prefixes = granted.filter((right) => /^[~&%][^*?[\\]*\*$/.test(right)).map((right) => right.slice(0, -1));
  const isCovered = (right: string): boolean =>
    prefixes.some((prefix) => right.startsWith(prefix) || right.replace(/^%[RW]/, '').startsWith(prefix));
  return needed.every((right) => right.startsWith('db=') || granted.includes(right) || isCovered(right));
}

/** Operators, other nodes and Marsad send these, and they are often disabled on purpose. */
const ADMIN_COMMANDS =
  /^(acl|bg\w+|cluster|command|config|debug|flush\w+|keys|latency|migrate|module|monitor|p?sync|repl\w+|restore-asking|save|slaveof|slowlog)$/;

/** Commands that `serving` has executed and `node` does not know: it has renamed them, lacks their module, or is older. */
export async function missingCommandFindings(
  redis: RedisAccess,
  serving: NodeConfigSnapshot,
  node: NodeConfigSnapshot,
): Promise<readonly ClientImpactFinding[]> {
  const counted = parseCommandStats(serving.info).map(({ name }) => name.split('|')[0]!);
  if (counted.length === 0) return [unreadFinding('commandsUnread', { node: serving.label })];
  const used = [...new Set(counted)].filter((name) => !ADMIN_COMMANDS.test(name));
  // INFO counts a renamed command under its original name, which `serving` does not know either.
  const lacking = await commandsUnknownToNode(redis, node.id, used);
  const unknownToBoth = await commandsUnknownToNode(redis, serving.id, lacking);
  const lost = lacking.filter((name) => !unknownToBoth.includes(name)).toSorted();
  if (lost.length === 0) return [];
  return [
    harmfulFinding('commands', { node: node.label, serving: serving.label, commands: someOf(lost).toUpperCase() }),
  ];
}

/** The commands that the node does not know. Empty if it does not say. */
export async function commandsUnknownToNode(
  redis: RedisAccess,
  nodeId: string,
  commands: readonly string[],
): Promise<readonly string[]> {
  if (commands.length === 0) return [];
  const [entries] = await redis.pipeline(nodeId, [['COMMAND', 'INFO', ...commands]]);
  return Array.isArray(entries) ? commands.filter((_, index) => entries[index] === null) : [];
}
