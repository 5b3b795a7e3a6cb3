// Reads values with their expiry, and deletes keys that are still what was read. The server compares and deletes in one moment, so no write gets in
// between.

import { createHash } from 'node:crypto';
import type { RedisCommand } from '../../../servers/redis/redis-access.ts';
import type { KeyBatchContext } from '../matching-keys/change-matching.ts';
import { isRetryableClusterError, type KeyCommandSender } from '../matching-keys/where-keys-are.ts';
import type { KeyDump } from './own-copies.ts';

export interface KeyDumpWithExpiry extends KeyDump {
  /** By that server's clock. */
  readonly expiresAtMs: number | null;
}

/** A deletion that reaches the server later than that does nothing: nobody waits for it any more, and the key may be another by then. */
export const KEY_DELETE_DEADLINE_MS = 5000;
/** Applications that refresh an expiry do so all the time: a second of it is no loss. */
const SAME_EXPIRY_MS = 1000;
/** Until then an interrupted run can be resumed. */
const TRACE_MS = 30 * 86_400_000;

/**
 * ARGV: the value's hash, when it expires (-1: never), the latest moment. KEYS 2, if there is one, is written when the key is deleted.
 * 1: deleted. 0: it has changed, or it is too late. -1: it is gone.
 */
const SCRIPT = `
local dump = redis.call('DUMP', KEYS[1])
if not dump then return -1 end
local time = redis.call('TIME')
local now = time[1] * 1000 + time[2] / 1000
if now > tonumber(ARGV[3]) or redis.sha1hex(dump) ~= ARGV[1] then return 0 end
local left, expected = redis.call('PTTL', KEYS[1]), tonumber(ARGV[2])
if (left < 0) ~= (expected < 0) then return 0 end
if left >= 0 and math.abs(now + left - expected) > ${SAME_EXPIRY_MS} then return 0 end
if KEYS[2] then redis.call('SET', KEYS[2], '', 'PX', ${TRACE_MS}) end
return redis.call('UNLINK', KEYS[1])`;

export interface KeyToDelete extends KeyDumpWithExpiry {
  readonly key: Buffer;
  /** A key of the same slot. */
  readonly trace?: Buffer;
}

export async function deleteKeysIfUnchanged(
  ask: KeyCommandSender,
  keys: readonly KeyToDelete[],
): Promise<readonly ('deleted' | 'changed' | 'gone' | Error)[]> {
  if (keys.length === 0) return [];
  const latest = String((await timeOf(ask)) + KEY_DELETE_DEADLINE_MS);
  const replies = await ask(
    keys.map(({ key, trace, dump, expiresAtMs }): RedisCommand => {
      const hash = createHash('sha1').update(dump).digest('hex');
      const names = trace === undefined ? ['1', key] : ['2', key, trace];
      return ['EVAL', SCRIPT, ...names, hash, String(expiresAtMs ?? -1), latest];
    }),
  );
  return replies.map((reply) => {
    if (reply instanceof Error) return reply;
    return reply === 1 ? 'deleted' : reply === 0 ? 'changed' : 'gone';
  });
}

/** Throws where this user may not delete: copies made before that is known would stay. `absent`: a key that is not there. */
export async function requireDeletePermission(ask: KeyCommandSender, absent: Buffer): Promise<void> {
  const nothing = { dump: Buffer.alloc(0), leftMs: null, expiresAtMs: null };
  const [answer] = await deleteKeysIfUnchanged(ask, [{ key: absent, ...nothing }]);
  if (answer instanceof Error && !isRetryableClusterError(answer)) throw answer;
}

/** Null: there is no such key. */
export async function dumpKeysWithExpiry(
  { read }: Pick<KeyBatchContext, 'read'>,
  ask: KeyCommandSender,
  keys: readonly Buffer[],
): Promise<readonly (KeyDumpWithExpiry | Error | null)[]> {
  if (keys.length === 0) return [];
  const [found, nowMs] = await Promise.all([read(keys), timeOf(ask)]);
  return found.map((stored) => {
    if (stored === null || stored instanceof Error) return stored;
    const { dump, expiresAtMs } = stored;
    // The copy gets the remaining time, because its node's clock may differ. 0 would mean for ever.
    return { dump, expiresAtMs, leftMs: expiresAtMs === null ? null : Math.max(1, expiresAtMs - nowMs) };
  });
}

async function timeOf(ask: KeyCommandSender): Promise<number> {
  const [time] = await ask([['TIME']]);
  if (time instanceof Error) throw time;
  const [seconds = 0, micros = 0] = Array.isArray(time) ? time.map(Number) : [];
  return seconds * 1000 + Math.floor(micros / 1000);
}
