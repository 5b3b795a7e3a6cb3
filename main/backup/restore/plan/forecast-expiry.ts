// Counts for a plan what has expired by now, from the full backup. For a later point in time it assumes that the data then was as far from
// its expiry as the backup's was. A plan must come quickly, so it reads only so much.

import { clusterTimeToMs } from '../../../../shared/backups/moment.ts';
import { DocumentSplitter } from '../../../servers/mongo/raw/split-documents.ts';
import type { RecoveryContext } from '../../context.ts';
import { collectionDataFiles } from '../../mongo/collections/data-files.ts';
import { expiresAtMs, ttlRulesOf } from '../../../servers/mongo/collections/expiry.ts';
import { namespaceOf, parseNamespace } from '../../../servers/mongo/collections/names.ts';
import { readOplogEntries } from '../../mongo/oplog/entries.ts';
import { decodeOplogEntry, type OplogOperation } from '../../../servers/mongo/oplog/decode.ts';
import { readCollectionMetadata } from '../../mongo/restore/load-collection.ts';
import { RdbReader } from '../../redis/rdb/rdb-reader.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import { readBackupFile } from '../../set/read-file.ts';
import { mapConcurrently } from '../../../kit/at-once.ts';
import { documentEntries as fieldsIn } from '../../../servers/mongo/values/documents.ts';
import { compileKeyPattern } from '../../../servers/redis/keys/key-pattern.ts';
import { openPlannedBackup } from '../../stores/planned-copy.ts';
import { collectionsToRestore, type RedisRestoreOptions, type RestorePlanData } from './choice.ts';
import { openPlannedOplogSlice } from '../run/slices.ts';
import { TTL_MONITOR_GRACE_MS } from '../run/ttl.ts';
import { mongoTimeMs } from '../../../servers/mongo/clock.ts';

const MOST_READ_BYTES = 8 * 1024 * 1024;
/** Each is a request to the store. */
const MOST_DEFINITIONS = 200;
const AT_ONCE = 16;
/** A TTL that is older has done its deleting. */
const NEW_TTL_MS = 3_600_000;

export interface BackupKeyExpiryCounts {
  /** The chosen ones that have not expired. */
  readonly keys: number;
  readonly expired: number;
  readonly isExact: boolean;
}

/** An RDB holds its keys in no order, so the first ones stand for the rest. Null if they have none of the chosen keys, and so tell nothing. */
export async function countExpiredBackupKeys(
  set: OpenedBackup,
  { keys: pattern, database: target, fromDatabase: database = target, shiftsTimes, time }: RedisRestoreOptions,
  nowMs: number,
): Promise<BackupKeyExpiryCounts | null> {
  const { shards } = set.manifest.redis!;
  const all = shards.reduce((sum, { keys }) => sum + keys, 0);
  const mayExpire = !shiftsTimes && shards.some(({ keysWithTtl }) => keysWithTtl > 0);
  if (!mayExpire && (pattern ?? database) === undefined) return { keys: all, expired: 0, isExact: !time };
  const matches = compileKeyPattern(pattern ?? '*');
  let [bytes, seen, keys, expired] = [0, 0, 0, 0];
  for (const { file, startedMs } of shards) {
    const limitMs = nowMs - (time ? time.atMs - startedMs : 0);
    const reader = new RdbReader({
      onKey(entry) {
        seen += 1;
        if ((database ?? entry.database) !== entry.database || !matches(entry.key)) return;
        if (mayExpire && (entry.expiresAtMs ?? Infinity) <= limitMs) expired += 1;
        else keys += 1;
      },
    });
    for await (const portion of bytes < MOST_READ_BYTES ? readBackupFile(set, file) : []) {
      reader.push(portion);
      if ((bytes += portion.length) >= MOST_READ_BYTES) break;
    }
  }
  const isExact = seen === all && !time;
  if (keys + expired === 0) return isExact ? { keys, expired, isExact } : null;
  return { keys: Math.round((keys * all) / seen), expired: Math.round((expired * all) / seen), isExact };
}

export interface TtlExpiryForecast {
  /** The chosen collections that have a TTL in the backup. Null if there are too many to read. */
  readonly names: readonly string[] | null;
  /** Among the documents that were read, without time series and partial indexes. */
  readonly expired: number;
  /** A TTL was new at that time, or was far behind at the backup. */
  readonly mayHaveCausedLoss: boolean;
}

export async function forecastTtlExpiry(context: RecoveryContext, data: RestorePlanData): Promise<TtlExpiryForecast> {
  const { replay } = data.mongo!;
  const set = await openPlannedBackup(context, data);
  const stored = collectionsToRestore(set.manifest, data.mongo!).filter(({ type }) => type !== 'view');
  const isNew = await hasNewTtl(context, data);
  if (stored.length > MOST_DEFINITIONS) return { names: null, expired: 0, mayHaveCausedLoss: isNew };
  const rules = await mapConcurrently(stored, AT_ONCE, async (collection) =>
    ttlRulesOf(await readCollectionMetadata(set, collection)),
  );
  const names = stored.filter((_, index) => rules[index]!.length > 0).map(namespaceOf);
  if (names.length === 0) return { names, expired: 0, mayHaveCausedLoss: isNew };
  const limitMs =
    (await mongoTimeMs(context.mongo!.client(), context.clock)) -
    (replay && !replay.isOfDump ? clusterTimeToMs(replay.upTo) - clusterTimeToMs(replay.after) : 0);
  let [bytes, expired, overdue] = [0, 0, 0];
  for (const [index, collection] of stored.entries()) {
    const plain = rules[index]!.filter(({ only }) => collection.type === 'collection' && fieldsIn(only).length === 0);
    for (const { file } of plain.length > 0 ? collectionDataFiles(collection) : []) {
      const splitter = new DocumentSplitter();
      for await (const portion of bytes < MOST_READ_BYTES ? readBackupFile(set, file) : []) {
        splitter.push(portion, (all, from, to) => {
          const expiresMs = Math.min(...plain.map((rule) => expiresAtMs(all.subarray(from, to), rule)));
          if (expiresMs < limitMs) expired += 1;
          if (expiresMs < set.manifest.startedMs - TTL_MONITOR_GRACE_MS) overdue += 1;
        });
        if ((bytes += portion.length) >= MOST_READ_BYTES) break;
      }
    }
  }
  return { names, expired, mayHaveCausedLoss: isNew || overdue > 0 };
}

/** Reads the newest slices first. */
async function hasNewTtl(context: RecoveryContext, { mongo }: RestorePlanData): Promise<boolean> {
  const { replay, databases } = mongo!;
  if (replay === undefined) return false;
  let bytes = 0;
  for (const slice of replay.slices
    .filter(({ upTo = replay.upTo }) => clusterTimeToMs(upTo) > clusterTimeToMs(replay.upTo) - NEW_TTL_MS)
    .reverse()) {
    for await (const entry of readOplogEntries([await openPlannedOplogSlice(context, replay, slice)], replay.upTo)) {
      const setsTtl = ({ kind, namespace, raw }: OplogOperation): boolean =>
        kind !== 'write' &&
        databases.includes(parseNamespace(namespace).database) &&
        raw.o.includes('expireAfterSeconds');
      if (decodeOplogEntry(entry).some(setsTtl)) return true;
      if ((bytes += entry.bytes.length) > MOST_READ_BYTES) return false;
    }
  }
  return false;
}
