// Copies the RDB that one server sends to a replica into a file of a set.

import { damaged } from '../../../kit/damage.ts';
import type { RedisSocketOptions } from '../../../servers/redis/redis-access.ts';
import { BackupFileWriter, type BackupWriteContext } from '../../set/file-writer.ts';
import type { RedisShardManifest, ManifestFileEntry } from '../../set/manifest.ts';
import type { RateLimiter } from '../../workers/pace.ts';
import { RdbReader } from '../rdb/rdb-reader.ts';
import type { RdbSummary } from '../rdb/rdb-summary.ts';
import { withReplicationStream } from '../../../servers/redis/replication/replication-stream.ts';
import { AppError } from '../../../../shared/errors.ts';
import { isUnseenRdbVersion } from '../../../servers/redis/rdb/rdb-grammar.ts';

export interface ShardDumpResult extends Pick<
  RedisShardManifest,
  'replicationId' | 'replicationOffset' | 'functionsDenied'
> {
  readonly file: ManifestFileEntry;
  readonly rdb: RdbSummary;
  /** The server's original RDB, kept if Marsad cannot parse it. The replication offset then belongs to this file, and `file` was read key by key. */
  readonly snapshot?: ManifestFileEntry;
}

/** Returns the manifest's fields for a shard's file, whether it came by PSYNC or by SCAN. */
export function shardManifestFields({ file, rdb, snapshot, ...rest }: ShardDumpResult) {
  const memoryBytes = Number(rdb.about['used-mem']);
  return {
    file: file.path,
    rdbVersion: rdb.version,
    keys: rdb.keys,
    keysWithTtl: rdb.keysWithTtl,
    keysElsewhere: rdb.keysElsewhere,
    functions: rdb.functions,
    largestValueBytes: rdb.largestValueBytes,
    keysByType: { ...rdb.keysByType },
    ...(Object.keys(rdb.modules).length > 0 && { modules: { ...rdb.modules } }),
    ...(Object.keys(rdb.modules).length + rdb.definitions.length > 0 && { definitions: [...rdb.definitions] }),
    ...(snapshot && { snapshotFile: snapshot.path }),
    ...(Number.isSafeInteger(memoryBytes) && memoryBytes >= 0 && { memoryBytes }),
    hasChecksum: rdb.hasChecksum,
    ...rest,
  };
}

export interface DumpShardOptions {
  readonly socket: RedisSocketOptions;
  readonly format: BackupWriteContext;
  /** The file's path in the backup set, without the extension of its compression. */
  readonly path: string;
  readonly signal: AbortSignal;
  readonly pace: RateLimiter;
  /** Called once with the length of the RDB; null if the server does not know it. */
  readonly onSize?: (bytes: number | null) => void;
  readonly onBytes: (bytes: number) => void;
}

/** Progress is reported once per this many bytes, because a server sends only a few kilobytes at a time. */
const TOLD_BYTES = 1024 * 1024;

/**
 * Copies the RDB of one shard as the server sends it, and checks its structure and checksum meanwhile. An RDB with a record of an unknown type
 * cannot be parsed further. Such a file is kept as it is, and `byKey` copies the keys into a second file.
 */
export async function dumpShard(
  options: DumpShardOptions,
  byKey?: (path: string) => Promise<ShardDumpResult>,
): Promise<ShardDumpResult> {
  const { file, rdb, ...position } = await receiveRdb(options, byKey !== undefined);
  if (rdb !== null) return { file, rdb, ...position };
  return { ...(await byKey!(options.path.replace(/\.rdb$/, '.keys.rdb'))), ...position, snapshot: file };
}

function receiveRdb(
  options: DumpShardOptions,
  keepsUnread: boolean,
): Promise<Omit<ShardDumpResult, 'rdb'> & { readonly rdb: RdbSummary | null }> {
  const { socket, format, path, pace, signal, onSize, onBytes } = options;
  return withReplicationStream(socket, signal, async ({ totalBytes, replicationId, offset, chunks }) => {
    onSize?.(totalBytes);
    const file = await BackupFileWriter.create(format, path);
    try {
      const reader = new RdbReader(totalBytes === null ? {} : { totalBytes });
      let isUnread = false;
      const tryReading = <Result>(read: () => Result): Result | null => {
        try {
          return isUnread ? null : read();
        } catch (error) {
          const isOfFormat = error instanceof AppError && error.code !== 'conflict';
          isUnread = keepsUnread && isOfFormat && (error.code === 'unsupported' || isUnseenRdbVersion(reader.version));
          if (isUnread) return null;
          throw error;
        }
      };
      let untold = 0;
      for await (const chunk of chunks()) {
        await pace.take(chunk.length, signal);
        tryReading(() => reader.push(chunk));
        await file.write(chunk);
        untold += chunk.length;
        if (untold < TOLD_BYTES) continue;
        onBytes(untold);
        untold = 0;
      }
      onBytes(untold);
      const rdb = tryReading(() => reader.end());
      if (rdb && rdb.bytes !== file.plainBytes) throw damaged('damage.server-sent-more-one-rdb');
      return { file: await file.finish(), rdb, replicationId, replicationOffset: offset };
    } catch (error) {
      await file.abandon();
      throw error;
    }
  });
}
