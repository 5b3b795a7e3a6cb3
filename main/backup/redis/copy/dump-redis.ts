// Copies every shard of a Redis Cluster into a set, all at once. Refuses the copies if slots moved meanwhile. Changes nothing on the
// servers.

import { formatAddress } from '../../../../shared/address.ts';
import type { Clock } from '../../../../shared/clock.ts';
import { appError } from '../../../kit/app-error.ts';
import { atOnce } from '../../../kit/at-once.ts';
import { numberOf, parseInfo } from '../../../redis/reading/parse-info.ts';
import type { RedisAccess, RedisReading, RedisSocketOptions } from '../../../redis/redis-access.ts';
import { damaged } from '../../set/errors.ts';
import { FileWriter, type SetFormat } from '../../set/file-writer.ts';
import { RedisShardInSet, type RedisInSet, type SetFile } from '../../set/manifest.ts';
import type { Pace } from '../../workers/pace.ts';
import { RdbReader } from '../rdb/rdb-reader.ts';
import { withReplicationStream } from './replication-stream.ts';
import { readServerSettings, writeServerSettings } from './server-settings.ts';
import { readSlotLayout, requireSameLayout, type ShardSource } from './shard-sources.ts';

export interface DumpRedisOptions {
  readonly redis: RedisAccess;
  readonly reading: RedisReading;
  readonly sources: readonly ShardSource[];
  readonly format: SetFormat;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly pace: Pace;
  /** A shard begins to arrive. `bytes` null: its server does not know the length. */
  readonly onBegin: (source: ShardSource, bytes: number | null) => void;
  readonly onBytes: (source: ShardSource, bytes: number) => void;
  readonly onEnd: (source: ShardSource) => void;
}

export interface DumpedRedis {
  readonly redis: RedisInSet;
  readonly files: readonly SetFile[];
}

export async function dumpRedis(options: DumpRedisOptions): Promise<DumpedRedis> {
  const { redis, reading, sources, signal } = options;
  const layout = await readSlotLayout(redis, reading);
  const dump = (source: ShardSource, stopped: AbortSignal) => dumpSource(source, { ...options, signal: stopped });
  const done = await atOnce(sources, sources.length, dump, signal);
  await requireSameLayout(redis, layout);
  return {
    redis: {
      version: reading.summary.version,
      mode: reading.summary.mode,
      consistency: 'each-shard',
      members: Object.values(reading.nodes).map(({ id, host, port, role, primary }) => ({
        id,
        host,
        port,
        role,
        primary,
      })),
      shards: done.map(({ inSet }) => inSet),
    },
    files: done.flatMap(({ files }) => files),
  };
}

async function dumpSource(source: ShardSource, options: DumpRedisOptions) {
  const { redis, format, clock, signal, pace, onBegin, onBytes, onEnd } = options;
  const { shard, node, file: path } = source;
  const startedMs = clock.now();
  await untilInStep(source, options);
  let begunMs = startedMs;
  const onSize = (bytes: number | null): void => {
    begunMs = clock.now();
    onBegin(source, bytes);
  };
  const work = { path, format, pace, signal, onSize, onBytes: (bytes: number) => onBytes(source, bytes) };
  const { file, rdb, ...replication } = await dumpShard({ socket: redis.socketOptions(node.id), ...work });
  const settings = await readServerSettings(redis, node.id, format.seal !== null);
  const settingsFile = await writeServerSettings(format, path.replace(/\.rdb$/, '.metadata.json'), settings);
  onEnd(source);
  const memoryBytes = Number(rdb.about['used-mem']);
  const inSet: RedisShardInSet = {
    primary: shard.primary.id,
    ranges: shard.primary.ranges.map(({ from, to }) => ({ from, to })),
    readFrom: { nodeId: node.id, role: node.role, host: node.host, port: node.port },
    file: file.path,
    rdbVersion: rdb.version,
    keys: rdb.keys,
    keysWithTtl: rdb.keysWithTtl,
    keysElsewhere: rdb.keysElsewhere,
    functions: rdb.functions,
    largestValueBytes: rdb.largestValueBytes,
    keysByType: { ...rdb.keysByType },
    ...(Object.keys(rdb.modules).length > 0 && { modules: { ...rdb.modules } }),
    ...(Number.isSafeInteger(memoryBytes) && memoryBytes >= 0 && { memoryBytes }),
    settingsFile: settingsFile.path,
    hasChecksum: rdb.hasChecksum,
    ...replication,
    startedMs,
    begunMs,
    finishedMs: clock.now(),
  };
  return { inSet, files: [file, settingsFile] };
}

const CATCH_UP_MS = 30_000;
const LOOK_AGAIN_MS = 20;

/**
 * A set promises every write that was acknowledged before it began. A replica whose link is up may still lack some: after a full sync, all
 * of the last second. It does not wait where one of the two tells no offset. Throws `blocked` if it stays behind.
 */
async function untilInStep({ shard: { primary }, node }: ShardSource, { redis, clock, signal }: DumpRedisOptions) {
  if (node.id === primary.id || primary.presence !== 'live' || node.replicationLink !== 'up') return;
  const offsetOf = (id: string, field: string): Promise<number | null> =>
    redis.command(id, ['INFO', 'replication'], { signal }).then(
      (info) => numberOf(parseInfo(String(info)), field) ?? null,
      () => null,
    );
  const wanted = await offsetOf(primary.id, 'master_repl_offset');
  if (wanted === null) return;
  const untilMs = clock.now() + CATCH_UP_MS;
  while (((await offsetOf(node.id, 'slave_repl_offset')) ?? wanted) < wanted) {
    if (clock.now() > untilMs)
      throw appError('blocked', 'backup.shard-no-replica-step-with', { primary: formatAddress(primary) });
    await clock.sleep(LOOK_AGAIN_MS, signal);
  }
}

export interface DumpShardOptions {
  readonly socket: RedisSocketOptions;
  readonly format: SetFormat;
  /** Its name in the set, without the ending for its packing. */
  readonly path: string;
  readonly signal: AbortSignal;
  readonly pace: Pace;
  /** Called once with the length of the RDB; null if the server does not know it. */
  readonly onSize?: (bytes: number | null) => void;
  readonly onBytes: (bytes: number) => void;
}

/** A server sends a few kilobytes at a time: nobody needs to hear of each. */
const TOLD_BYTES = 1024 * 1024;

/** Copies the RDB of one shard as the server sends it, and checks its structure and checksum on the way. */
export function dumpShard(options: DumpShardOptions) {
  const { socket, format, path, pace, signal, onSize, onBytes } = options;
  return withReplicationStream(socket, signal, async ({ totalBytes, replicationId, offset, chunks }) => {
    onSize?.(totalBytes);
    const file = await FileWriter.create(format, path);
    try {
      const reader = new RdbReader(totalBytes === null ? {} : { totalBytes });
      let untold = 0;
      for await (const chunk of chunks()) {
        await pace.take(chunk.length, signal);
        reader.push(chunk);
        await file.write(chunk);
        untold += chunk.length;
        if (untold < TOLD_BYTES) continue;
        onBytes(untold);
        untold = 0;
      }
      onBytes(untold);
      const rdb = reader.end();
      if (rdb.bytes !== file.plainBytes) throw damaged('damage.server-sent-more-one-rdb');
      return { file: await file.finish(), rdb, replicationId, replicationOffset: offset };
    } catch (error) {
      await file.abandon();
      throw error;
    }
  });
}
