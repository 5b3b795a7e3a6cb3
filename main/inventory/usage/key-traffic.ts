// What a sample of Redis commands shows: who uses which keys, and how. Its results name families of keys, because a key's id may be a secret.

import { exists as isKnownCommand, getKeyIndexes } from '@ioredis/commands';
import type { Application, KeyHabit, ObservedUse } from '../../../shared/model/apps/inventory.ts';
import { keyFamilyPattern } from '../../servers/redis/keys/key-family.ts';
import { exactKeyPattern } from '../../servers/redis/keys/key-pattern.ts';
import { hasId } from '../key-groups.ts';
import { CONSUMING_COMMAND } from '../redis-clients.ts';

export interface KeyCommand {
  readonly database: number;
  /** In lower case. */
  readonly command: string;
  readonly key: Buffer;
}

/** Some queues poll a sorted set for entries that are due, and take them with another command. */
const POLLING_COMMAND = /^(?:zrangebyscore|xread)$/;
const ADDING_COMMAND = /^(?:[lr]pushx?|zadd|xadd)$/;
const READ = /^(?:m?get|hm?get|hgetall)$/;
const WRITE = /^(?:m?set(?:nx)?|p?setex|hm?set)$/;
const RENEWAL = /^p?expire(?:at)?$/;

export const takesEntries = (command: string): boolean =>
  CONSUMING_COMMAND.test(command) || POLLING_COMMAND.test(command);

export function keysOfCommand(command: string, args: readonly Buffer[]): readonly Buffer[] {
  return isKnownCommand(command) ? getKeyIndexes(command, args.map(String)).flatMap((index) => args[index] ?? []) : [];
}

export function useOfKey(application: Application, { database, command, key }: KeyCommand): ObservedUse {
  const isTaking = takesEntries(command);
  // The family of `queue:mail` would stand for `queue:sms` too.
  const isNamedQueue = (isTaking || ADDING_COMMAND.test(command)) && !hasId(String(key));
  return { application, database, on: isNamedQueue ? exactKeyPattern(key) : keyFamilyPattern(key), isTaking };
}

/** MONITOR shows no replies, so a miss shows only as a read that a write follows. `commands` are in the order in which they ran. */
export function habitsIn(commands: readonly KeyCommand[]): readonly KeyHabit[] {
  const habits = new Map<string, KeyHabit>();
  const keys = new Map<string, { isRead: boolean; wasRefilled: boolean }>();
  for (const { database, command, key } of commands) {
    const id = `${database} ${key.toString('latin1')}`;
    const state = keys.get(id) ?? keys.set(id, { isRead: false, wasRefilled: false }).get(id)!;
    const isWrite = WRITE.test(command);
    const isRenewal = command === 'getex' || (state.isRead && RENEWAL.test(command));
    if (isRenewal || (isWrite && state.isRead)) {
      const [habit, pattern] = [
        isRenewal || state.wasRefilled ? 'updated' : 'refilled',
        keyFamilyPattern(key),
      ] as const;
      habits.set(`${database} ${habit} ${pattern}`, { database, pattern, habit });
      state.wasRefilled ||= isWrite;
    }
    state.isRead = READ.test(command) || (state.isRead && !isWrite);
  }
  return [...habits.values()];
}
