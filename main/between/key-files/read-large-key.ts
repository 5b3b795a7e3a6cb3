// Reads a large key without DUMP, which blocks Redis for about 10 ms for each MB.

import { isUnanswered } from '../../../shared/errors/retry.ts';
import { RedisValue } from '../../backup/redis-data.ts';
import { unknownIf } from '../../kit/evidence.ts';
import type { KeyReader } from '../../servers/redis/bulk/key-reader.ts';
import { millisecondsOf, type StoredKey } from '../../servers/redis/bulk/node-reader.ts';
import { isRedisError } from '../../servers/redis/errors.ts';
import type { RedisCommand } from '../../servers/redis/redis-access.ts';
import { parseScore } from '../../servers/redis/values/exact-number.ts';
import { scoreBytes, stringValueOf } from './file-key.ts';

type ReadKey = Pick<StoredKey, 'dump' | 'expiresAtMs'>;
type Ask = (...commands: RedisCommand[]) => Promise<readonly unknown[]>;

const SCANS = { hash: 'HSCAN', set: 'SSCAN', zset: 'ZSCAN' } as const;
const PAGE_ELEMENTS = '1000';
const [NO_EXPIRY, MISSING] = [-1, -2];

/** Reads a batch of `batchesBySize`. Null stands for a key that has gone. */
export async function readBatchGently(
  reader: KeyReader,
  database: number,
  keys: readonly Buffer[],
  isLarge: boolean,
): Promise<readonly (ReadKey | null)[]> {
  const ask: Ask = (...commands) => reader.redis.inDatabase(database).pipeline(reader.owners.of(keys[0]!), commands);
  const large = isLarge ? await readLargeKey(ask, keys[0]!).catch(unknownIf(isUnanswered)) : null;
  return large ? [large] : reader.read(database, keys);
}

/** Null for a list or stream, for a key that has gone, and if the server refuses a command: DUMP then reads it, or tells why not. */
async function readLargeKey(ask: Ask, key: Buffer): Promise<ReadKey | null> {
  const type = String((await ask(['TYPE', key]))[0]);
  const isScanned = type === 'hash' || type === 'set' || type === 'zset';
  if (!isScanned && type !== 'string') return null;
  const scanned = isScanned ? await scanMembers(ask, key, type) : null;
  // Redis 6 has only PTTL.
  const expiries = [['PEXPIRETIME', key], ['PTTL', key], ['TIME']];
  const [atMs, inMs, now, bytes] = await ask(...expiries, ...(isScanned ? [] : [['GET', key]]));
  if (typeof inMs !== 'number' || !Array.isArray(now)) return null;
  if (inMs === MISSING || atMs === MISSING) return null;
  const value = Buffer.isBuffer(bytes) ? RedisValue.encoded(stringValueOf(bytes)) : scanned;
  const expiry = typeof atMs === 'number' ? atMs : inMs < 0 ? inMs : millisecondsOf(now.map(String)) + inMs;
  return value && { dump: value.dump, expiresAtMs: expiry === NO_EXPIRY ? null : expiry };
}

/** The value has every element that the key held from start to end. */
async function scanMembers(ask: Ask, key: Buffer, type: keyof typeof SCANS): Promise<RedisValue | null> {
  const [seen, pages] = [new Set<string>(), [] as Buffer[]];
  let hasFieldExpiry = type === 'hash';
  let cursor = '0';
  do {
    const [page] = await ask([SCANS[type], key, cursor, 'COUNT', PAGE_ELEMENTS]);
    if (!Array.isArray(page)) return null;
    const items: Buffer[] = page[1];
    const names = type === 'set' ? items : items.filter((_, at) => at % 2 === 0);
    const [times] =
      hasFieldExpiry && names.length > 0
        ? await ask(['HPEXPIRETIME', key, 'FIELDS', String(names.length), ...names])
        : [];
    // Fields expire since Redis 7.4.
    if (times instanceof Error && isRedisError(times, 'withheld')) hasFieldExpiry = false;
    else if (times instanceof Error) return null;
    const members = new Map<string, readonly Buffer[]>();
    for (const [at, bytes] of names.entries()) {
      const name = bytes.toString('latin1');
      const [value, time] = [items[2 * at + 1]!, Array.isArray(times) ? Number(times[at]) : NO_EXPIRY];
      const parts = type === 'set' ? [] : [type === 'zset' ? scoreBytes(parseScore(value)) : value];
      if (time > 0) parts.push(Buffer.from(String(time)));
      if (time !== MISSING && !seen.has(name)) members.set(name, parts);
      seen.add(name);
    }
    if (members.size > 0) pages.push(RedisValue.ofMembers(type, members)!.dump);
    cursor = String(page[0]);
  } while (cursor !== '0');
  return RedisValue.ofParts(type, pages);
}
