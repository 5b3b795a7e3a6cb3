// Finds the keys of the servers that a set does not hold, and counts what else a restore would change.

import { limits } from '../../../../shared/limits.ts';
import { databasesInUse } from '../../../servers/redis/keys/databases.ts';
import { primariesOf } from '../../../servers/redis/reading/read-with-retry.ts';
import { digestOfDump, digestOfValue } from '../values/dump-digest.ts';
import { chooseKeyExpiryQuery } from './compare-keys.ts';
import { eachKeyToRestore, type KeyRestoreContext } from './each-key.ts';
import { readInDatabase, redisKeyFingerprint, hasExpired, hasExpiredAt } from './keys.ts';
import { SlotOwners } from '../../../servers/redis/keys/slot-owners.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';

type OnPage = (node: string, database: number, keys: readonly Buffer[]) => Promise<void>;

/**
 * Walks the chosen keys of the servers that did not exist at the time of the set, and resolves with their number. Holds 8 bytes
 * for each key of the set. Where two fingerprints are equal the key counts as one of the set, so none of the set is ever given.
 */
export function eachKeyNotInBackup(options: KeyRestoreContext, onNewer?: OnPage): Promise<number> {
  return compareKeyNames(options, { onNewer });
}

type OnKey = (key: Buffer, database: number) => void;

/** The same walk. `onOld` gets each key of the set that has not expired, and `onKnown` each that the servers have too. */
export async function compareKeyNames(
  options: KeyRestoreContext,
  {
    onOld,
    onKnown,
    onNewer,
  }: { readonly onOld?: OnKey; readonly onKnown?: OnKey; readonly onNewer?: OnPage | undefined },
): Promise<number> {
  const { redis, inSet, filter, signal } = options;
  // A key whose TTL has run out since may have been renewed. It existed then, so it is not newer.
  const takenMs = options.shiftsToMs ?? Math.min(...inSet.shards.map(({ startedMs }) => startedMs));
  const thenMs = Math.min(takenMs, options.clock.now()); // the clock that dated the set may have been ahead
  const all = new Float64Array(inSet.shards.reduce((sum, { keys }) => sum + keys, 0));
  let [known, newer] = [0, 0];
  const note = (key: Buffer, database: number): undefined =>
    void (all[known++] = redisKeyFingerprint({ database, key }));
  await eachKeyToRestore(
    options,
    (chosen) => {
      if (onOld && !hasExpired(chosen, options.clock)) onOld(chosen.key, chosen.database);
      return hasExpiredAt(chosen, thenMs) ? undefined : note(chosen.key, chosen.database);
    },
    (_why, key, database) => note(key, database),
  );
  const prints = all.subarray(0, known).sort();
  for (const { id: node } of await primariesOf(redis)) {
    for (const { database } of await databasesInUse(redis, [{ id: node }])) {
      if (options.database !== null && database !== options.database) continue;
      let cursor = '0';
      do {
        signal.throwIfAborted();
        const [reply] = await readInDatabase(redis, node, database, [
          ['SCAN', cursor, 'COUNT', String(limits.scanPageKeys)],
        ]);
        if (reply instanceof Error) throw reply;
        const [next, page] = reply as [Buffer, Buffer[]];
        const { keys = [], others = [] } = Object.groupBy(
          page.filter((key) => filter?.(key, database) ?? true),
          (key) => (has(prints, redisKeyFingerprint({ database, key })) ? 'others' : 'keys'),
        );
        for (const key of onKnown ? others : []) onKnown!(key, database);
        if (keys.length > 0) await onNewer?.(node, database, keys);
        newer += keys.length;
        cursor = next.toString();
      } while (cursor !== '0');
    }
  }
  return newer;
}

/** Resolves with their number. */
export function removeKeysNotInBackup(options: KeyRestoreContext): Promise<number> {
  return eachKeyNotInBackup(options, (node, database, keys) => unlinkKeys(options.redis, node, database, keys));
}

export async function unlinkKeys(
  redis: RedisAccess,
  node: string,
  database: number,
  keys: readonly Buffer[],
): Promise<void> {
  const commands = keys.map((key) => ['UNLINK', key]);
  const failure = (await readInDatabase(redis, node, database, commands)).find((reply) => reply instanceof Error);
  if (failure) throw failure;
}

function has(sorted: Float64Array, wanted: number): boolean {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! < wanted) low = middle + 1;
    else high = middle;
  }
  return sorted[low] === wanted;
}

export interface RestoreKeyChangeCounts {
  /** They are in the set, and missing now. */
  readonly created: number;
  /** Their value or expiry is another now. Values of modules and those too large to hold are not looked into, and count here. */
  readonly changed: number;
  readonly same: number;
  /** They exist only now. */
  readonly removed: number;
  /** They are in the set, and have expired. */
  readonly expired: number;
}

interface Asked {
  readonly key: Buffer;
  readonly digest: Buffer | null;
  readonly expiresAtMs: number | null;
  readonly asOfMs: number;
}

/** Only reads. */
export async function countRestoreKeyChanges(options: KeyRestoreContext): Promise<RestoreKeyChangeCounts> {
  const { redis, clock } = options;
  const counts = { created: 0, changed: 0, same: 0, expired: 0 };
  const owners = new SlotOwners(redis);
  await owners.refresh();
  const expiry = await chooseKeyExpiryQuery(redis, clock);
  const batches = new Map<string, { readonly node: string; readonly database: number; readonly keys: Asked[] }>();
  const ask = async (name: string): Promise<void> => {
    const { node, database, keys } = batches.get(name)!;
    batches.delete(name);
    const askedMs = clock.now();
    const replies = await readInDatabase(
      redis,
      node,
      database,
      keys.flatMap(({ key, digest }) => [
        [digest ? 'DUMP' : 'EXISTS', key],
        [expiry.command, key],
      ]),
    );
    for (const [index, { digest, expiresAtMs, asOfMs }] of keys.entries()) {
      const [reply, expires] = replies.slice(2 * index, 2 * index + 2);
      for (const each of [reply, expires]) if (each instanceof Error) throw each;
      const isSame =
        Buffer.isBuffer(reply) &&
        expiry.isAt(Number(expires), expiresAtMs, askedMs) &&
        digestOfDump(reply, asOfMs)?.equals(digest!);
      counts[isSame ? 'same' : reply ? 'changed' : 'created'] += 1;
    }
  };
  await eachKeyToRestore(options, (chosen) => {
    if (hasExpired(chosen, clock)) return void (counts.expired += 1);
    const { key, database, type, value, rdbVersion, expiresAtMs } = chosen;
    const node = owners.of(key);
    const name = `${node}/${database}`;
    const batch = batches.get(name) ?? { node, database, keys: [] };
    batches.set(name, batch);
    const asOfMs = clock.now();
    const digest = value && digestOfValue({ type, value, rdbVersion }, asOfMs);
    return batch.keys.push({ key: Buffer.from(key), digest, expiresAtMs, asOfMs }) < limits.dumpBatchKeys
      ? undefined
      : ask(name);
  });
  for (const name of batches.keys()) await ask(name);
  return { ...counts, removed: await eachKeyNotInBackup(options) };
}
