// Reads single keys of a set with their whole values, for a revert, a history or a preview.

import { buffer } from 'node:stream/consumers';
import { limits } from '../../../../shared/limits.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import { borrowBackupFile, readBackupFileRange } from '../../set/read-file.ts';
import { restorePayloadVersion, valueForServer } from '../../../servers/redis/rdb/older-form.ts';
import { RdbReader, type LargeRdbEntry, type RdbEntry } from '../rdb/rdb-reader.ts';
import { buildRestorePayload, formatExpiryArgument } from '../../../servers/redis/rdb/restore-payload.ts';
import { readTargetRdbFormat } from '../../../servers/redis/bulk/write-limits.ts';
import { RedisValue } from './redis-value.ts';
import { isTurnOver, nextTurn } from '../../continuous/turns.ts';

export interface DumpedRdbEntry {
  readonly database: number;
  readonly key: Buffer;
  readonly expiresAtMs: number | null;
  readonly dump: Buffer;
}

/** The wanted keys of an RDB, each with its value as DUMP returns it. */
export async function* readRdbAsDumpPayloads(
  set: OpenedBackup,
  file: string,
  isWanted: (key: Buffer) => boolean,
  signal: AbortSignal,
): AsyncGenerator<DumpedRdbEntry> {
  for await (const portion of readRdbInPortions(set, file, ({ key }) => isWanted(key), signal)) yield* portion;
}

/** The same, with many small keys at a time. A large key comes alone. */
export async function* readRdbInPortions(
  set: OpenedBackup,
  file: string,
  isWanted: (entry: RdbEntry | LargeRdbEntry) => boolean,
  signal: AbortSignal,
): AsyncGenerator<readonly DumpedRdbEntry[]> {
  const entries: (RdbEntry | LargeRdbEntry)[] = [];
  const reader = new RdbReader({ onKey: (entry) => void (isWanted(entry) && entries.push(entry)) });
  const dumped = ({ database, key, expiresAtMs, type }: RdbEntry | LargeRdbEntry, value: Buffer): DumpedRdbEntry => ({
    database,
    key: Buffer.from(key),
    expiresAtMs,
    dump: buildRestorePayload(type, value, restorePayloadVersion(type, reader.version)),
  });
  async function* found(): AsyncGenerator<readonly DumpedRdbEntry[]> {
    const all = entries.splice(0);
    const small = all.filter((entry) => 'value' in entry).map((entry) => dumped(entry, entry.value));
    if (small.length > 0) yield small;
    for (const entry of all)
      if (!('value' in entry)) yield [dumped(entry, await buffer(readBackupFileRange(set, file, entry)))];
  }
  for await (const chunk of borrowBackupFile(set, file)) {
    signal.throwIfAborted();
    for (let at = 0; at < chunk.length; yield* found()) {
      if (isTurnOver()) await nextTurn();
      reader.push(chunk.subarray(at, (at += limits.revertSnapshotPieceBytes)));
    }
  }
  reader.end();
  yield* found();
}

export interface FoundKey extends Omit<DumpedRdbEntry, 'dump'> {
  readonly value: RedisValue;
  /** When the key expires, or the last of its fields. Infinity if it never does. */
  readonly goneAtMs: number;
}

/** Returns the key without the fields that had expired at that time, or null if it was not there. */
export async function findKeyInSet(
  set: OpenedBackup,
  { key, database, atMs }: { readonly key: Buffer; readonly database: number; readonly atMs: number },
  signal: AbortSignal,
): Promise<FoundKey | null> {
  for (const { file } of set.manifest.redis!.shards)
    for await (const { dump, ...entry } of readRdbAsDumpPayloads(set, file, (name) => name.equals(key), signal)) {
      const value = entry.database === database ? new RedisValue(dump).at(atMs) : null;
      const goneAtMs = Math.min(entry.expiresAtMs ?? Infinity, value?.lastFieldExpiryMs ?? 0);
      if (value && goneAtMs > atMs) return { ...entry, value, goneAtMs };
    }
  return null;
}

/** Writes it to a temporary server, with the expiry of the key and of its fields later by `shiftMs`. */
export async function restoreFoundKey(
  redis: RedisAccess,
  node: string,
  { key, database, expiresAtMs, value }: FoundKey,
  shiftMs: number,
): Promise<void> {
  const { encoding } = value.at(0, shiftMs)!;
  const { dump } = RedisValue.encoded(valueForServer(await readTargetRdbFormat(redis), encoding) ?? encoding);
  const expiry = formatExpiryArgument(expiresAtMs === null ? 0 : expiresAtMs + shiftMs);
  await redis.inDatabase(database).command(node, ['RESTORE', key, expiry, dump, 'ABSTTL']);
}
