// What the users of a Redis node may run, by its own ACL LIST and its own table of commands.

import { splitAclRules } from '../../../../servers/redis/acl/acl-rules.ts';
import type { AclUser } from '../../../../servers/redis/acl/acl-user.ts';
import type { RedisCommandInfo } from '../../../../servers/redis/guard.ts';
import { isReplicationLink, isSentinelClient, parseClientList } from '../../../../servers/redis/traffic/client-list.ts';

/** Each empties the server, stops it, blocks it, or takes it over. */
export const DANGEROUS_REDIS_COMMANDS = [
  ...['flushall', 'flushdb', 'keys', 'shutdown', 'debug'],
  ...['config|set', 'acl|setuser', 'module|load', 'replicaof', 'slaveof'],
];

export const parentCommandName = (command: string): string => command.split('|')[0]!;

/** `info`: of the command, or of its container; undefined where the server does not know it, as after `rename-command`. */
export function canAclUserRun({ isOn, words }: AclUser, command: string, info: RedisCommandInfo | undefined): boolean {
  if (!isOn || info === undefined) return false;
  const [container, sub = ''] = command.split('|');
  const { categories } = info.subcommands.get(sub) ?? info;
  const isMeant = (name: string): boolean => ['@all', command, container].includes(name) || categories.has(name);
  const allows = (rules: readonly string[]): boolean =>
    rules.findLast((rule) => /^[+-]/.test(rule) && isMeant(rule.slice(1).toLowerCase()))?.startsWith('+') ?? false;
  const selectors = words.filter((word) => word.startsWith('(')).map((word) => splitAclRules(word.slice(1, -1)));
  return [words, ...selectors].some(allows);
}

/** The users of CLIENT LIST, but for replication, Sentinels, consoles, and people at a prompt. */
export function applicationUsersInClientList(list: string): ReadonlySet<string> {
  const users = parseClientList(list).flatMap((client) => {
    const isOwn = isReplicationLink(client) || isSentinelClient(client) || client.name.startsWith('marsad');
    return isOwn || client.library.endsWith('-cli') || client.user === '' ? [] : [client.user];
  });
  return new Set(users);
}
