// Reads a key together with the offset of the replication stream, so that a reader of the stream knows which commands the value has already.

import { numericInfoField, parseInfo } from '../reading/parse-info.ts';
import type { RedisAccess } from '../redis-access.ts';

export interface KeyAtOffset {
  readonly dump: Buffer;
  readonly expiresAtMs: number | null;
  readonly offset: number;
}

const TIMEOUT_MS = 60_000;

/** Null if the node does not have the key, or refuses one of the commands. MULTI needs the access of a run. */
export async function readKeyAtOffset(redis: RedisAccess, node: string, key: Buffer): Promise<KeyAtOffset | null> {
  const commands = [['MULTI'], ['TIME'], ['PTTL', key], ['DUMP', key], ['INFO', 'replication'], ['EXEC']];
  const executed = (await redis.pipeline(node, commands, { timeoutMs: TIMEOUT_MS })).at(-1);
  const [time, ttlMs, dump, info] = Array.isArray(executed) ? executed : [];
  const offset = numericInfoField(parseInfo(String(info)), 'master_repl_offset');
  if (!Array.isArray(time) || typeof ttlMs !== 'number' || !Buffer.isBuffer(dump) || offset === null) return null;
  const nowMs = Number(time[0]) * 1000 + Math.floor(Number(time[1]) / 1000);
  return { dump, expiresAtMs: ttlMs < 0 ? null : nowMs + ttlMs, offset };
}
