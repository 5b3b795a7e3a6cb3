// The Redis part of a connection as the form holds it, and back: its Sentinels, its login and its database.

import { RedisDatabase, SentinelTarget, type RedisTarget } from '../../../shared/model/profile.ts';
import { parseInteger } from '../../../shared/input/numbers.ts';

export interface RedisLoginDraft {
  readonly redisUsername: string;
  readonly redisAsksPassword: boolean;
  /** The user has no password (`nopass`). */
  readonly redisNoPassword: boolean;
}

export interface SentinelDraft {
  /** Empty: the seeds are the servers themselves, and no Sentinels. */
  readonly sentinelMaster: string;
  readonly sentinelUsername: string;
  readonly sentinelAsksPassword: boolean;
}

/** An empty one is right, too. */
export function isValidSentinelMasterName(typed: string): boolean {
  return typed.trim() === '' || SentinelTarget.shape.master.safeParse(typed.trim()).success;
}

export function parseSentinelDraft(draft: SentinelDraft): { sentinel?: SentinelTarget } {
  const master = draft.sentinelMaster.trim();
  if (master === '') return {};
  const username = draft.sentinelUsername.trim();
  if (username !== '') return { sentinel: { master, username } };
  return { sentinel: { master, ...(draft.sentinelAsksPassword && { asksPassword: true }) } };
}

/** Nothing for an empty field; undefined where it is no number of a database. */
export function parseRedisDatabaseField(typed: string): Pick<RedisTarget, 'database'> | undefined {
  if (typed.trim() === '') return {};
  const database = parseInteger(typed);
  return database !== undefined && RedisDatabase.safeParse(database).success ? { database } : undefined;
}

export function parseRedisLoginDraft(draft: RedisLoginDraft): Pick<RedisTarget, 'username' | 'asksPassword'> {
  const username = draft.redisUsername.trim();
  if (username === '') return draft.redisAsksPassword ? { asksPassword: true } : {};
  return { username, ...(draft.redisNoPassword && { asksPassword: false }) };
}
