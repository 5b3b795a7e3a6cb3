// Reads a large key without DUMP, which blocks Redis for about 10 ms for each MB.

import { isUnanswered } from '../../../shared/errors/retry.ts';
import { MembersDigest, RedisValue } from '../../backup/redis-data.ts';
import { unknownIf } from '../../kit/evidence.ts';
import type { KeyReader } from '../../servers/redis/bulk/key-reader.ts';
import { millisecondsOf, type StoredKey } from '../../servers/redis/bulk/node-reader.ts';
import { isRedisError } from '../../servers/redis/errors.ts';
import type { RedisCommand } from '../../servers/redis/redis-access.ts';
import { parseScore } from '../../servers/redis/values/exact-number.ts';
import type { ComparedKey } from '../redis/same-key.ts';
import { scoreBytes, stringValueOf } from './file-key.ts';

type ReadKey = Pick<StoredKey, 'dump' | 'expiresAtMs'>;
type Ask = (...commands: RedisCommand[]) => Promise<readonly unknown[]>;
type ScannedType = keyof typeof SCANS;
/** The name, then the value or score, then a field's expiry. */
type Member = readonly [Buffer, ...Buffer[]];

const SCANS = { hash: 'HSCAN', set: 'SSCAN', zset: 'ZSCAN' } as const;
const PAGE_ELEMENTS = '1000';
const [NO_EXPIRY, MISSING] = [-1, -2];

const isScanned = (type: string): type is ScannedType => Object.hasOwn(SCANS, type);

const askOwner =
  (reader: KeyReader, database: number, key: Buffer): Ask =>
  (...commands) =>
    reader.redis.inDatabase(database).pipeline(reader.owners.of(key), commands);

/** Reads a batch of `batchesBySize`. Null stands for a key that has gone. */
export async function readBatchGently(
  reader: KeyReader,
  database: number,
  keys: readonly Buffer[],
  isLarge: boolean,
): Promise<readonly (ReadKey | null)[]> {
  const ask = askOwner(reader, database, keys[0]!);
  const large = isLarge ? await readLargeKey(ask, keys[0]!).catch(unknownIf(isUnanswered)) : null;
  return large ? [large] : reader.read(database, keys);
}

/** Null for a list or stream, for a key that has gone, and if the server refuses a command: DUMP then reads it, or tells why not. */
async function readLargeKey(ask: Ask, key: Buffer): Promise<ReadKey | null> {
  const type = String((await ask(['TYPE', key]))[0]);
  const value = isScanned(type) ? await readMembers(ask, key, type) : type === 'string' && (await readString(ask, key));
  const expiry = value && (await readExpiry(ask, key));
  return value && expiry ? { dump: value.dump, ...expiry } : null;
}

async function readString(ask: Ask, key: Buffer): Promise<RedisValue | null> {
  const [bytes] = await ask(['GET', key]);
  return Buffer.isBuffer(bytes) ? RedisValue.encoded(stringValueOf(bytes)) : null;
}

async function readMembers(ask: Ask, key: Buffer, type: ScannedType): Promise<RedisValue | null> {
  const [seen, pages] = [new Set<string>(), [] as Buffer[]];
  const isWhole = await scanMembers(ask, key, type, (page) => {
    const members = new Map<string, readonly Buffer[]>();
    for (const [bytes, ...parts] of page) {
      const name = bytes.toString('latin1');
      if (!seen.has(name)) members.set(name, parts);
      seen.add(name);
    }
    if (members.size > 0) pages.push(RedisValue.ofMembers(type, members)!.dump);
  });
  return isWhole ? RedisValue.ofParts(type, pages) : null;
}

/**
 * Digests a hash, set or sorted set as its DUMP would be digested, and holds one page at a time. Null if DUMP has to read the key.
 * A table that shrinks meanwhile repeats members. That changes the digest, and a comparison reads each difference again.
 */
export function digestLargeKey(reader: KeyReader, database: number, key: Buffer): Promise<ComparedKey | null> {
  return digestMembers(askOwner(reader, database, key), key).catch(unknownIf(isUnanswered));
}

async function digestMembers(ask: Ask, key: Buffer): Promise<ComparedKey | null> {
  const kind = String((await ask(['TYPE', key]))[0]);
  if (!isScanned(kind)) return null;
  const members = new MembersDigest(kind === 'zset' ? 'sorted set' : kind, Date.now());
  let bytes = 0;
  const isWhole = await scanMembers(ask, key, kind, (page) => {
    for (const member of page) {
      members.add(member);
      for (const part of member) bytes += part.length;
    }
  });
  const expiry = isWhole && (await readExpiry(ask, key));
  return expiry ? { ...expiry, dump: null, large: { kind, bytes, digest: members.digest() } } : null;
}

/** Null if the key has gone, or the server refuses. */
async function readExpiry(ask: Ask, key: Buffer): Promise<Pick<StoredKey, 'expiresAtMs'> | null> {
  // Redis 6 has only PTTL.
  const [atMs, inMs, now] = await ask(['PEXPIRETIME', key], ['PTTL', key], ['TIME']);
  if (typeof inMs !== 'number' || !Array.isArray(now) || inMs === MISSING || atMs === MISSING) return null;
  const expiry = typeof atMs === 'number' ? atMs : inMs < 0 ? inMs : millisecondsOf(now.map(String)) + inMs;
  return { expiresAtMs: expiry === NO_EXPIRY ? null : expiry };
}

/** The pages have every member that the key held from start to end, and may repeat some. False if the server refuses a command. */
async function scanMembers(
  ask: Ask,
  key: Buffer,
  type: ScannedType,
  onPage: (members: readonly Member[]) => void,
): Promise<boolean> {
  let hasFieldExpiry = type === 'hash';
  let cursor = '0';
  do {
    const [page] = await ask([SCANS[type], key, cursor, 'COUNT', PAGE_ELEMENTS]);
    if (!Array.isArray(page)) return false;
    const items: Buffer[] = page[1];
    const names = type === 'set' ? items : items.filter((_, at) => at % 2 === 0);
    const [times] =
      hasFieldExpiry && names.length > 0
        ? await ask(['HPEXPIRETIME', key, 'FIELDS', String(names.length), ...names])
        : [];
    // Fields expire since Redis 7.4.
    if (times instanceof Error && isRedisError(times, 'withheld')) hasFieldExpiry = false;
    else if (times instanceof Error) return false;
    onPage(
      names.flatMap((name, at): Member[] => {
        const [value, time] = [items[2 * at + 1]!, Array.isArray(times) ? Number(times[at]) : NO_EXPIRY];
        const parts = type === 'set' ? [] : [type === 'zset' ? scoreBytes(parseScore(value)) : value];
        if (time > 0) parts.push(Buffer.from(String(time)));
        return time === MISSING ? [] : [[name, ...parts]];
      }),
    );
    cursor = String(page[0]);
  } while (cursor !== '0');
  return true;
}
