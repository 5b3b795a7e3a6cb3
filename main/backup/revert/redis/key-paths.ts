// The parts of a key that a revert selects and merges: its content, one member, or its expiry.

import type { KeyWrite } from '../../../servers/redis/replication/commands.ts';
import { ROOT_FIELD_PATH, toFieldPath, type FieldPath } from '../paths.ts';

export const KEY_CONTENT_PATH = toFieldPath('content');
export const KEY_EXPIRY_PATH = toFieldPath('expiry');
/** `name` is in latin1. */
export const memberPath = (name: string): FieldPath => toFieldPath('content', name);
export const keyMemberFieldPath = (member: Buffer): FieldPath => memberPath(member.toString('latin1'));

/** Returns the parts that the write may have changed. */
export function pathsOfKeyWrite({ effect, members }: KeyWrite): readonly FieldPath[] {
  if (effect === 'replace' || effect === 'delete') return [ROOT_FIELD_PATH];
  if (effect === 'expiry') return [KEY_EXPIRY_PATH];
  return members.length === 0 || effect.startsWith('push') ? [KEY_CONTENT_PATH] : members.map(keyMemberFieldPath);
}
