// Compares every key of a set with the server it was restored to: its value, by content and not by encoding, and the time it expires. Sums
// up by family (what stands before the first colon), each with one hash that does not depend on order.

import { createHash } from 'node:crypto';
import type { Clock } from '../../../../shared/clock.ts';
import { AppError } from '../../../../shared/errors.ts';
import type { RedisAccess, RedisBufferReply } from '../../../redis/redis-access.ts';
import { type LongReply, withLongReply } from '../../../redis/wire/stream-reply.ts';
import { ContentHash } from '../../mongo/bson/content-hash.ts';
import type { RedisInSet } from '../../set/manifest.ts';
import type { OpenSet } from '../../set/open-set.ts';
import { readRange } from '../../set/read-file.ts';
import { MODULE_TYPE } from '../rdb/rdb-grammar.ts';
import type { LargeRdbEntry, RdbEntry } from '../rdb/rdb-reader.ts';
import { joined, streamedValueDigest, valueDigest } from '../rdb/value-digest.ts';
import { DUMP_TAIL_BYTES, expiryQuestion } from './compare-keys.ts';
import { readRdbFile } from './each-key.ts';
import { askIn, familyOf, largestFirst, nameOfKey } from './keys.ts';
import { isOver } from './keys.ts';
import { appError } from '../../../kit/app-error.ts';

export interface FamilyContent {
  readonly family: string;
  readonly keys: number;
  /** Over the keys of the set. */
  readonly hash: string;
  /** Keys that differ from the set. */
  readonly different: number;
  readonly example: string | null;
}

export interface CompareFamiliesOptions {
  /** A standalone server. */
  readonly redis: RedisAccess;
  readonly set: OpenSet;
  readonly inSet: RedisInSet;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly onKeys: (keys: number) => void;
}

const MOST_FAMILIES = 200;
const BATCH_KEYS = 500;
const BATCH_BYTES = 4 * 1024 * 1024;
/**
 * If an element is larger, only name and expiry of its key are compared: that keeps memory bounded. The same holds for what modules wrote.
 */
const LARGEST_HELD_BYTES = 64 * 1024 * 1024;
const NO_DIGEST = Buffer.alloc(0);
/** Redis and Valkey both use some numbers of types. In a DUMP, only Valkey still writes this one. */
const DUMP_VERSION = 80;

interface Expected extends Pick<RdbEntry, 'key' | 'database' | 'expiresAtMs'> {
  /** Null if only existence and expiry are compared. */
  readonly digest: Buffer | null;
  /** A server without the module does not have the key, and does not say so. */
  readonly isOfModule: boolean;
}

/** What the server has under a key. */
interface Found {
  readonly isThere: boolean;
  readonly expiry: number;
  /** Null if the key is not there, or not looked into. */
  readonly digest: Buffer | null;
}

/** Ignores keys that have expired. */
export async function compareFamilies(options: CompareFamiliesOptions): Promise<readonly FamilyContent[]> {
  const { redis, set, inSet, clock, signal, onKeys } = options;
  const [nodeId] = Object.keys((await redis.read()).nodes) as [string];
  const question = await expiryQuestion(redis, clock);
  const families = new Map<string, Family>();
  let batch: Expected[] = [];
  let [bytes, keys] = [0, 0];
  const compare = (expected: Expected, found: Found, askedMs: number): void => {
    const isInTime = question.isAt(found.expiry, expected.expiresAtMs, askedMs);
    const family = familyOf(families, expected.key, MOST_FAMILIES, (name) => new Family(name));
    family.add(expected, { ...found, isInTime }, clock);
    keys += 1;
  };
  const flush = async (): Promise<void> => {
    const sent = batch;
    [batch, bytes] = [[], 0];
    for (const [database, mine] of Map.groupBy(sent, (each) => each.database)) {
      const askedMs = clock.now();
      const commands = mine.flatMap(({ key }) => [
        [question.command, key],
        ['DUMP', key],
      ]);
      const replies = await askIn(redis, nodeId, database, commands);
      for (const [index, expected] of mine.entries())
        compare(expected, foundOf(replies[2 * index], replies[2 * index + 1]), askedMs);
    }
    onKeys(keys);
  };
  for (const { file, rdbVersion } of inSet.shards) {
    const large: LargeRdbEntry[] = [];
    await readRdbFile(set, file, async (entries, version) => {
      for (const entry of entries) {
        if (isOver(entry, clock)) continue;
        if (!('value' in entry)) {
          large.push({ ...entry, key: Buffer.from(entry.key) });
          continue;
        }
        const { type, value } = entry;
        batch.push(expectedOf(entry, type === MODULE_TYPE ? null : valueDigest(type, value, version)));
        bytes += value.length;
        if (batch.length < BATCH_KEYS && bytes < BATCH_BYTES) continue;
        signal.throwIfAborted();
        await flush();
      }
    });
    for (const entry of large) {
      signal.throwIfAborted();
      const { key, database, type } = entry;
      const value = readRange(set, file, entry);
      const digest =
        type === MODULE_TYPE ? null : await streamedValueDigest({ type, rdbVersion }, value, LARGEST_HELD_BYTES);
      const askedMs = clock.now();
      const [expiry] = await askIn(redis, nodeId, database, [[question.command, key]]);
      if (expiry instanceof Error) throw expiry;
      const dump = [...(database === 0 ? [] : [['SELECT', String(database)]]), ['DUMP', key]];
      // The value is hashed as the server sends it.
      const found = await withLongReply(redis.socketOptions(nodeId), dump, signal, async (reply) => ({
        isThere: reply !== null,
        expiry: Number(expiry),
        digest: reply && (await digestOfLongDump(reply)),
      }));
      compare(expectedOf(entry, digest), found, askedMs);
      onKeys(keys);
    }
  }
  await flush();
  return largestFirst([...families.values()].map((family) => family.content()));
}

function expectedOf({ key, database, expiresAtMs, type }: LargeRdbEntry | RdbEntry, digest: Buffer | null): Expected {
  return { key: Buffer.from(key), database, expiresAtMs, digest, isOfModule: type === MODULE_TYPE };
}

function foundOf(expiry: RedisBufferReply | Error | undefined, dump: RedisBufferReply | Error | undefined): Found {
  for (const reply of [expiry, dump]) if (reply instanceof Error) throw reply;
  const isThere = Buffer.isBuffer(dump);
  return { isThere, expiry: Number(expiry), digest: isThere ? digestOfDump(dump) : null };
}

/** Digests the value in a reply to DUMP. Null for what a module wrote. */
export function digestOfDump(dump: Buffer): Buffer | null {
  if (dump.length <= DUMP_TAIL_BYTES) throw noDump();
  const type = dump[0]!;
  return type === MODULE_TYPE ? null : valueDigest(type, dump.subarray(1, dump.length - DUMP_TAIL_BYTES), DUMP_VERSION);
}

async function digestOfLongDump({ bytes, parts }: LongReply): Promise<Buffer | null> {
  if (bytes <= DUMP_TAIL_BYTES) throw noDump();
  const iterator = parts[Symbol.asyncIterator]();
  const { value: first } = (await iterator.next()) as { value: Buffer };
  const type = first[0]!;
  if (type === MODULE_TYPE) return null;
  const value = valueParts(first.subarray(1), iterator, bytes);
  return streamedValueDigest({ type, rdbVersion: DUMP_VERSION }, value, LARGEST_HELD_BYTES);
}

/** Leaves out the type before the value, and the version and checksum behind it. */
async function* valueParts(first: Buffer, rest: AsyncIterator<Buffer>, bytes: number): AsyncGenerator<Buffer> {
  let left = bytes - 1 - DUMP_TAIL_BYTES;
  for (let part = first; left > 0; part = (await rest.next()).value as Buffer) {
    if (part.length > 0) yield part.subarray(0, left);
    left -= part.length;
    if (left <= 0) return;
  }
}

function noDump(): AppError {
  return appError('internal', 'backup.redis-answered-dump-none');
}

class Family {
  readonly #name: string;
  readonly #hash = new ContentHash('sha256');
  #keys = 0;
  #different = 0;
  #example: string | null = null;

  constructor(name: string) {
    this.#name = name;
  }

  add(expected: Expected, found: Found & { readonly isInTime: boolean }, clock: Clock): void {
    const { key, database, expiresAtMs, digest, isOfModule } = expected;
    if (!found.isThere && (isOfModule || isOver(expected, clock))) return;
    this.#keys += 1;
    this.#hash.add(joined([Buffer.from(String(database)), key, digest ?? NO_DIGEST, Buffer.from(String(expiresAtMs))]));
    const isSame = digest === null || found.digest === null || found.digest.equals(digest);
    if (found.isThere && found.isInTime && isSame) return;
    this.#different += 1;
    this.#example ??= nameOfKey(key);
  }

  content(): FamilyContent {
    const hash = createHash('sha256').update(this.#hash.toString()).digest('hex');
    return { family: this.#name, keys: this.#keys, hash, different: this.#different, example: this.#example };
  }
}
