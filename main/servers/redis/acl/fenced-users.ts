// What the users of a server are without the fence of a move. While it stands, a disabled user `marsad-fenced.<name>` keeps the commands of each.

import { FENCED_USER_PREFIX, MOVE_USER } from '../../../../shared/model/move.ts';
import { normaliseAclRules, splitAclRules } from './acl-rules.ts';
import type { AclUsers } from './user-differences.ts';

export const keeperName = (name: string): string => `${FENCED_USER_PREFIX}${name}`;
export const isUserOfMove = (name: string): boolean => name === MOVE_USER || name.startsWith(FENCED_USER_PREFIX);

export const hasMoveFence = (users: AclUsers): boolean =>
  [...users.keys()].some((name) => name.startsWith(FENCED_USER_PREFIX));

const isCommandRule = (word: string): boolean => /^[+(-]/.test(word);

/** Passwords and key patterns that were changed behind the fence stay. */
const withKeptCommands = (words: readonly string[], kept: readonly string[]): string[] => [
  ...words.filter((word) => !isCommandRule(word)),
  ...kept.filter(isCommandRule),
];

export function unfencedUsers(users: AclUsers): AclUsers {
  const own = [...users.values()].filter(({ name }) => !isUserOfMove(name));
  const unfenced = own.map((user) => {
    const kept = users.get(keeperName(user.name));
    const words = kept && withKeptCommands(user.words, kept.words);
    return words ? { ...user, words, rules: normaliseAclRules(words) } : user;
  });
  return new Map(unfenced.map((user) => [user.name, user]));
}

/** The same for the lines of ACL LIST. */
export function unfencedAclList(lines: readonly string[]): string[] {
  const byName = new Map(lines.map((line) => [line.split(' ')[1]!, line]));
  return [...byName].flatMap(([name, line]) => {
    if (isUserOfMove(name)) return [];
    const kept = byName.get(keeperName(name));
    if (kept === undefined) return line;
    return ['user', name, ...withKeptCommands(splitAclRules(line).slice(2), splitAclRules(kept).slice(2))].join(' ');
  });
}
