// What a user is to be on one node, given what it is there now. Pure.

import { parseAclUser, type AclUser } from '../../../servers/redis/acl/acl-user.ts';
import { splitAclRules } from '../../../servers/redis/acl/acl-rules.ts';

export type AclUserChange =
  /** Null: the rules, or the passwords, stay as they are on each node. */
  | { readonly kind: 'set'; readonly rules: string | null; readonly password: string | null }
  /** Each node keeps its own rules, and one without the user gets none. */
  | { readonly kind: 'add'; readonly rules: string }
  /** As another node has it, passwords too. */
  | { readonly kind: 'copy'; readonly like: AclUser }
  /** Only the newest password stays, and those by which the nodes sign in at each other. */
  | { readonly kind: 'retire'; readonly inUse: readonly string[] }
  | { readonly kind: 'delete' };

/** `before`: undefined where the node has no such user. Undefined: it is to have none. */
export function desiredAclUser(name: string, before: AclUser | undefined, change: AclUserChange): AclUser | undefined {
  switch (change.kind) {
    case 'delete':
      return undefined;
    case 'copy':
      return { ...change.like, name };
    case 'add':
      return (
        before &&
        desiredAclUser(name, before, { kind: 'set', rules: [...before.words, change.rules].join(' '), password: null })
      );
    case 'retire': {
      if (before === undefined) return undefined;
      const newest = before.passwords.at(-1);
      return {
        ...before,
        passwords: before.passwords.filter((hash) => hash === newest || change.inUse.includes(hash)),
      };
    }
    case 'set': {
      const now = before ?? { ...parseAclUser(name, []), isOn: true };
      const typed = change.rules === null ? now.words : splitAclRules(change.rules);
      const says = typed.findLast(isSwitch)?.toLowerCase();
      const words = typed.filter((word) => !isSwitch(word));
      const { password } = change;
      return {
        ...parseAclUser(name, words),
        isOn: says === undefined ? now.isOn : says === 'on',
        isOpen: now.isOpen && password === null,
        passwords: password === null ? now.passwords : [...now.passwords.filter((hash) => hash !== password), password],
      };
    }
  }
}

const isSwitch = (word: string): boolean => /^(on|off)$/i.test(word);

/** They would stand in plans and journals, or undo what this runbook does with care. Never repeats the word. */
export function isForbiddenAclRule(word: string): boolean {
  if (word.startsWith('(')) return splitAclRules(word.slice(1, -1)).some(isForbiddenAclRule);
  return /^[><#!]/.test(word) || ['nopass', 'resetpass', 'reset'].includes(word.toLowerCase());
}
