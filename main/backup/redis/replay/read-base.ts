// Reads the keys of the full backup at which a restorable range begins, for readers that then follow them through the saved stream.

import type { RedisRestorableRange } from '../../../../shared/model/redis-coverage.ts';
import type { BackupCatalogue } from '../../catalogue.ts';
import type { ShardStreamStart } from '../decoder/command-reader.ts';
import type { LargeRdbEntry, RdbEntry } from '../rdb/rdb-reader.ts';
import { readRdbInPortions, type DumpedRdbEntry } from '../values/read-keys.ts';
import { readRdbSourceServer } from './history.ts';

export interface BaseVisitor {
  /** Hears of every key. Returns true to get its value. */
  wantsValue(entry: RdbEntry | LargeRdbEntry, shard: number): boolean;
  onValue?(entry: DumpedRdbEntry, shard: number): void;
}

/** Returns where the stream of each shard begins. `isWhole` is false if only a server can read one of the RDB files. */
export async function readBaseKeys(
  backups: BackupCatalogue,
  { base, shards }: RedisRestorableRange,
  visitor: BaseVisitor,
  signal: AbortSignal,
): Promise<{ readonly starts: readonly ShardStreamStart[]; readonly isWhole: boolean }> {
  const set = await backups.open(base.id, { signal });
  const starts: ShardStreamStart[] = [];
  let isWhole = true;
  for (const [shard, { baseShard, offset, pieces }] of shards.entries()) {
    const file = baseShard === null ? null : set.manifest.redis!.shards[baseShard]!;
    starts.push({ offset, pieces, database: (await readRdbSourceServer({ set, base: file })).database });
    if (file?.snapshotFile) isWhole = false;
    else if (file)
      for await (const portion of readRdbInPortions(set, file.file, (key) => visitor.wantsValue(key, shard), signal))
        for (const entry of portion) visitor.onValue?.(entry, shard);
  }
  return { starts, isWhole };
}
