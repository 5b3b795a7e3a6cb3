// Compares every key of a set with the server it was restored to: its value, by content and not by encoding, and the time it expires. Sums
// up by family (what stands before the first colon), each with one hash that does not depend on order.

import { createHash } from 'node:crypto';
import type { Clock } from '../../../../shared/clock.ts';
import { limits } from '../../../../shared/limits.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import { ContentHash } from '../../mongo/bson/content-hash.ts';
import type { RedisManifest } from '../../set/manifest.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import { readBackupFileRange } from '../../set/read-file.ts';
import { RDB_MODULE_TYPE } from '../../../servers/redis/rdb/rdb-grammar.ts';
import type { LargeRdbEntry, RdbEntry } from '../rdb/rdb-reader.ts';
import { concatLengthPrefixed, EXPIRED_VALUE_DIGEST } from '../rdb/value-digest.ts';
import { digestOfDump, digestOfLargeValue, digestOfLongDump, digestOfValue } from '../values/dump-digest.ts';
import { readRdbFile } from './each-key.ts';
import { CLOCKS_APART_MS, isSameExpiry, getOrCreateKeyFamily, hasExpired, sortFamiliesByKeyCount } from './keys.ts';
import { printableKeyName } from '../../../servers/redis/keys/key-name.ts';
import { KeyReader } from '../../../servers/redis/bulk/key-reader.ts';
import type { StoredKey } from '../../../servers/redis/bulk/node-reader.ts';
import { opaqueValueDigest } from '../values/opaque-digest.ts';
import { RedisValue } from '../values/redis-value.ts';

export interface KeyFamilyComparison {
  readonly family: string;
  readonly keys: number;
  /** Over the keys of the set. */
  readonly hash: string;
  /** Keys that differ from the set. */
  readonly different: number;
  /** Keys that are there, and whose values could not be compared. */
  readonly uncompared: number;
  readonly example: string | null;
}

export interface CompareKeyFamiliesOptions {
  readonly redis: RedisAccess;
  readonly set: OpenedBackup;
  readonly inSet: RedisManifest;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly onKeys: (keys: number) => void;
}

const MAX_FAMILIES = 200;
const NO_DIGEST = Buffer.alloc(0);

interface Expected extends Pick<RdbEntry, 'key' | 'database' | 'expiresAtMs'> {
  /** Null if only existence and expiry are compared. */
  readonly digest: Buffer | null;
  /** Another digest of such a value proves no difference. */
  readonly isOpaque?: true;
  readonly asOfMs: number;
  /** A server without the module does not have the key, and does not say so. */
  readonly isOfModule: boolean;
}

/** What the server has under a key. */
interface Found extends Omit<StoredKey, 'dump'> {
  /** Null if the value was not looked into. */
  readonly digest: Buffer | null;
}

/** Ignores keys and fields that have expired. */
export async function compareKeyFamilies(options: CompareKeyFamiliesOptions): Promise<readonly KeyFamilyComparison[]> {
  const { redis, set, inSet, clock, signal, onKeys } = options;
  await using reader = await KeyReader.open(redis, signal);
  const families = new Map<string, Family>();
  let batch: Expected[] = [];
  let [bytes, keys] = [0, 0];
  const compare = (expected: Expected, found: Found | null): void => {
    getOrCreateKeyFamily(families, expected.key, MAX_FAMILIES, (name) => new Family(name)).add(expected, found, clock);
    keys += 1;
  };
  const flush = async (): Promise<void> => {
    const sent = batch;
    [batch, bytes] = [[], 0];
    for (const [database, own] of Map.groupBy(sent, (each) => each.database))
      for (const [index, stored] of (
        await reader.read(
          database,
          own.map(({ key }) => key),
        )
      ).entries())
        compare(own[index]!, stored && { ...stored, digest: digestOf(stored.dump, own[index]!.asOfMs) });
    onKeys(keys);
  };
  for (const { file, rdbVersion } of inSet.shards) {
    const large: LargeRdbEntry[] = [];
    await readRdbFile(set, file, async (entries, version) => {
      for (const entry of entries) {
        if (hasExpired(entry, clock)) continue;
        if (!('value' in entry)) {
          large.push({ ...entry, key: Buffer.from(entry.key) });
          continue;
        }
        const [{ type, value }, asOfMs] = [entry, clock.now() + CLOCKS_APART_MS];
        const digest = digestOfValue({ type, value, rdbVersion: version }, asOfMs);
        batch.push(
          digest
            ? expectedOf(entry, digest, asOfMs)
            : { ...expectedOf(entry, opaqueValueDigest(entry), asOfMs), isOpaque: true },
        );
        bytes += value.length;
        if (batch.length < limits.compareBatchKeys && bytes < limits.compareBatchBytes) continue;
        signal.throwIfAborted();
        await flush();
      }
    });
    for (const entry of large) {
      signal.throwIfAborted();
      const { key, database, type } = entry;
      const asOfMs = clock.now() + CLOCKS_APART_MS;
      const digest = await digestOfLargeValue({ type, rdbVersion, asOfMs }, readBackupFileRange(set, file, entry));
      const found = await reader.readLarge(
        database,
        key,
        async (stored) => stored && { ...stored, digest: digest && (await digestOfLongDump(stored, asOfMs)) },
      );
      compare(expectedOf(entry, digest, asOfMs), found);
      onKeys(keys);
    }
  }
  await flush();
  return sortFamiliesByKeyCount([...families.values()].map((family) => family.content()));
}

function expectedOf(
  { key, database, expiresAtMs, type }: LargeRdbEntry | RdbEntry,
  digest: Buffer | null,
  asOfMs: number,
): Expected {
  return { key: Buffer.from(key), database, expiresAtMs, digest, asOfMs, isOfModule: type === RDB_MODULE_TYPE };
}

const digestOf = (dump: Buffer, asOfMs: number): Buffer =>
  digestOfDump(dump, asOfMs) ?? opaqueValueDigest(new RedisValue(dump).encoding);

class Family {
  readonly #name: string;
  readonly #hash = new ContentHash('sha256');
  #keys = 0;
  #different = 0;
  #uncompared = 0;
  #example: string | null = null;

  constructor(name: string) {
    this.#name = name;
  }

  add(expected: Expected, found: Found | null, clock: Clock): void {
    const { key, database, expiresAtMs, digest, isOfModule } = expected;
    if (!found && (isOfModule || digest === EXPIRED_VALUE_DIGEST || hasExpired(expected, clock))) return;
    this.#keys += 1;
    this.#hash.add(
      concatLengthPrefixed([Buffer.from(String(database)), key, digest ?? NO_DIGEST, Buffer.from(String(expiresAtMs))]),
    );
    const isSame = digest && found?.digest && (found.digest.equals(digest) || (expected.isOpaque ? null : false));
    if (found && isSame === null) this.#uncompared += 1;
    if (found && isSameExpiry(found, expiresAtMs) && isSame !== false) return;
    this.#different += 1;
    this.#example ??= printableKeyName(key);
  }

  content(): KeyFamilyComparison {
    const hash = createHash('sha256').update(this.#hash.toString()).digest('hex');
    return {
      family: this.#name,
      keys: this.#keys,
      hash,
      different: this.#different,
      uncompared: this.#uncompared,
      example: this.#example,
    };
  }
}
