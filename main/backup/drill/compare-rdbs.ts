// Compares the keys of two sets, without a server and in bounded memory: their values by content, and their expiry times. Each set is summed
// into buckets by key. Only if those differ are both read again, to name the keys in some of those buckets.

import { hash } from 'node:crypto';
import { isOlderVersion } from '../../../shared/model/server-version.ts';
import type { LargeRdbEntry, RdbEntry } from '../redis/rdb/rdb-reader.ts';
import { EXPIRED_VALUE_DIGEST } from '../redis/rdb/value-digest.ts';
import { digestOfLargeValue, digestOfValue } from '../redis/values/dump-digest.ts';
import { readRdbFile } from '../redis/restore/each-key.ts';
import { redisKeyFingerprint } from '../redis/restore/keys.ts';
import { printableKeyName } from '../../servers/redis/keys/key-name.ts';
import type { OpenedBackup } from '../set/open-set.ts';
import { readBackupFileRange } from '../set/read-file.ts';
import { definitionLabel } from '../redis/definitions/definition.ts';
import { readBackupInventory } from '../redis/definitions/in-backup.ts';
import { opaqueValueDigest } from '../redis/values/opaque-digest.ts';

const BUCKETS = 2 ** 18;
const NAMED_BUCKETS = 20;

export interface RdbComparison {
  readonly keys: number;
  /** At most so many have a value that only a server can read, and that is not known to be the same. */
  readonly uncompared: number;
  /** Some of those that differ, or are in only one set. Empty if the sets are equal. */
  readonly different: readonly string[];
}

/** Keys and fields that had expired when `expected` was taken do not count. Throws `damaged`. */
export async function compareRdbs(
  expected: OpenedBackup,
  found: OpenedBackup,
  signal: AbortSignal,
): Promise<RdbComparison> {
  const { version, shards } = expected.manifest.redis!;
  // Before 7.0 each server counts a TTL from when the command reached it.
  const hasExactTimes = !isOlderVersion(version, '7.0');
  const asOfMs = Math.max(...shards.map(({ finishedMs }) => finishedMs));
  const reading = { signal, hasExactTimes, expiredMs: hasExactTimes ? asOfMs : -1 };
  const sums = new BigUint64Array(BUCKETS);
  const [opaqueSums, opaqueKeys] = [new BigUint64Array(BUCKETS), new Uint32Array(BUCKETS)];
  let [keys, uncompared] = [0, 0];
  const add = (entry: Entry, digest: bigint, isRead: boolean, sign: bigint): void => {
    sums[bucketOf(entry)]! += sign * digest;
    if (!isRead && 'value' in entry) opaqueSums[bucketOf(entry)]! += sign * opaqueValueDigest(entry).readBigUInt64LE();
  };
  await eachDigest(expected, reading, (entry, digest, isRead) => {
    add(entry, digest, isRead, 1n);
    keys += 1;
    if (isRead) return;
    if ('value' in entry) opaqueKeys[bucketOf(entry)]! += 1;
    else uncompared += 1;
  });
  await eachDigest(found, reading, (entry, digest, isRead) => add(entry, digest, isRead, -1n));
  for (const [bucket, sum] of opaqueSums.entries()) if (sum !== 0n) uncompared += opaqueKeys[bucket]!;

  const unequal = new Set<number>();
  for (const [bucket, sum] of sums.entries()) if (sum !== 0n && unequal.size < NAMED_BUCKETS) unequal.add(bucket);
  if (unequal.size === 0) return { keys, uncompared, different: await lostDefinitions(expected, found, signal) };
  const byName = new Map<string, bigint>();
  for (const [set, sign] of [
    [expected, 1n],
    [found, -1n],
  ] as const) {
    await eachDigest(set, reading, (entry, digest) => {
      if (!unequal.has(bucketOf(entry))) return;
      const name = `${printableKeyName(entry.key)} (db${entry.database})`;
      byName.set(name, (byName.get(name) ?? 0n) + sign * digest);
    });
  }
  return { keys, uncompared, different: [...byName].flatMap(([name, sum]) => (sum === 0n ? [] : [name])).sort() };
}

/** Returns their labels. The result of a spare server has only what its commands show. */
async function lostDefinitions(
  expected: OpenedBackup,
  found: OpenedBackup,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const read = (set: OpenedBackup) => readBackupInventory(set, set.manifest.redis!.shards, signal);
  const [wanted, there] = [await read(expected), await read(found)];
  if (there.unread.length > 0 || found.manifest.redis!.shards.some(({ replicationId }) => replicationId === null))
    return [];
  const present = new Set(there.definitions.map((each) => `${definitionLabel(each)} ${each.outline}`));
  // A rule whose destination is gone stays in its series until a command looks at it, also one that only reads.
  const lasting = wanted.definitions.filter(({ kind }) => kind !== 'rule');
  return lasting.filter((each) => !present.has(`${definitionLabel(each)} ${each.outline}`)).map(definitionLabel);
}

type Entry = RdbEntry | LargeRdbEntry;

const bucketOf = (entry: Entry): number => redisKeyFingerprint(entry) % BUCKETS;

interface Reading {
  readonly signal: AbortSignal;
  readonly hasExactTimes: boolean;
  readonly expiredMs: number;
}

async function eachDigest(
  set: OpenedBackup,
  { signal, hasExactTimes, expiredMs }: Reading,
  onKey: (entry: Entry, digest: bigint, isRead: boolean) => void,
): Promise<void> {
  const give = (entry: Entry, value: Buffer | null): void => {
    if (value === EXPIRED_VALUE_DIGEST) return;
    const expiry = hasExactTimes ? entry.expiresAtMs : entry.expiresAtMs !== null;
    const text = `${entry.database} ${entry.key.toString('base64')} ${expiry} ${value?.toString('base64')}`;
    onKey(entry, hash('sha256', text, 'buffer').readBigUInt64LE(), value !== null);
  };
  for (const { file, rdbVersion } of set.manifest.redis!.shards) {
    const large: LargeRdbEntry[] = [];
    await readRdbFile(set, file, async (entries) => {
      signal.throwIfAborted();
      for (const entry of entries.filter(({ expiresAtMs }) => (expiresAtMs ?? Infinity) > expiredMs)) {
        if ('value' in entry) give(entry, digestOfValue({ ...entry, rdbVersion }, expiredMs, true));
        else large.push({ ...entry, key: Buffer.from(entry.key) });
      }
    });
    for (const entry of large)
      give(
        entry,
        await digestOfLargeValue(
          { type: entry.type, rdbVersion, isOutline: true, asOfMs: expiredMs },
          readBackupFileRange(set, file, entry),
        ),
      );
  }
}
