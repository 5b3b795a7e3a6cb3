// Copies keys by their names, as the source has them now.

import { trackBufferBytesForGc } from '../../kit/garbage.ts';
import type { KeyPlace, KeyToWrite } from '../../servers/redis/bulk/command-batch.ts';
import type { KeyReader } from '../../servers/redis/bulk/key-reader.ts';
import type { KeyWrites, StreamedValue } from '../../servers/redis/bulk/key-writes.ts';
import type { LargeStoredKey, StoredKey } from '../../servers/redis/bulk/node-reader.ts';
import type { OnWritten } from '../../servers/redis/bulk/refused-keys.ts';
import { readTargetRdbFormat } from '../../servers/redis/bulk/write-limits.ts';
import { decodeDumpPayload, DUMP_PAYLOAD_OVERHEAD_BYTES } from '../../servers/redis/rdb/restore-payload.ts';
import type { RedisAccess } from '../../servers/redis/redis-access.ts';
import { valueParts, versionOfDumpedType } from '../../backup/redis-data.ts';

export interface KeyCopier {
  /** Of the source. */
  readonly reader: KeyReader;
  /** Of the target. */
  readonly writes: KeyWrites;
}

/** Replaces the target's keys, and removes those that the source lacks. Their values must fit into memory together. Returns what it has read. */
export async function copyNamedKeys(
  { reader, writes }: KeyCopier,
  database: number,
  keys: readonly Buffer[],
  onResult: OnWritten,
): Promise<readonly (StoredKey | null)[]> {
  const values = await reader.read(database, keys);
  for (const [index, key] of keys.entries()) {
    const waiting = writeStoredKey(writes, { key, database }, values[index]!, onResult);
    if (waiting) await waiting;
  }
  return values;
}

export function writeStoredKey(
  writes: KeyWrites,
  { key, database }: KeyPlace,
  stored: Pick<StoredKey, 'dump' | 'expiresAtMs'> | null,
  onResult: OnWritten,
): Promise<void> | undefined {
  if (stored === null) return writes.remove({ key, database }, onResult);
  trackBufferBytesForGc(stored.dump.length);
  const place = { key, database, expiresAtMs: stored.expiresAtMs, replaces: true };
  return writes.restore(place, decodeDumpPayload(stored.dump), onResult);
}

/** Streams one value. Returns false if the source lacks the key. */
export async function copyLargeKey(
  { reader, writes }: KeyCopier,
  from: KeyPlace,
  to: Omit<KeyToWrite, 'expiresAtMs'>,
  onResult: OnWritten,
): Promise<boolean> {
  let exists = false;
  await writes.restoreLarge(
    to,
    (use) =>
      reader.readLarge(from.database, from.key, async (large) => {
        exists = large !== null;
        await use(large && (await streamedValueOf(large, reader.redis)));
      }),
    onResult,
  );
  return exists;
}

/** A payload tells its version only at its end, so the server's own stands for it. */
async function streamedValueOf(
  { bytes, parts, expiresAtMs }: LargeStoredKey,
  source: RedisAccess,
): Promise<StreamedValue> {
  const rest = parts[Symbol.asyncIterator]();
  const first: Buffer = (await rest.next()).value;
  const type = first[0]!;
  return {
    type,
    rdbVersion: (await readTargetRdbFormat(source))?.rdbVersion ?? versionOfDumpedType(type),
    expiresAtMs,
    bytes: bytes - DUMP_PAYLOAD_OVERHEAD_BYTES,
    parts: valueParts(first.subarray(1), rest, bytes),
  };
}
