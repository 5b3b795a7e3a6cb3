// What a replay is made of: for each shard a base, and the commands that arrived after it.

import { isOlderVersion } from '../../../../shared/model/server-version.ts';
import type { RedisShardManifest } from '../../set/manifest.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import { isValkeyRdbVersion } from '../../../servers/redis/rdb/rdb-grammar.ts';
import { readBackupFileStart } from '../../set/read-file.ts';
import type { ReplicationFrame } from '../stream/frames.ts';
import type { SlotRange } from '../../../../shared/slots.ts';

export interface ShardHistory {
  readonly set: OpenedBackup;
  /** Null: the shard was added later, and begins empty. */
  readonly base: RedisShardManifest | null;
  /** Its slots at the point in time. */
  readonly ranges: readonly SlotRange[];
  /** About the size of what is replayed. */
  readonly streamBytes: number;
  /** Of the primaries that wrote it. After an upgrade, or with a base from a replica, they differ from the base's. */
  readonly releases?: readonly string[];
  /** The modules whose commands are in the stream. */
  readonly modules?: readonly string[];
  /** With `stop`: when the flush reached its last shard. */
  readonly lastFlushMs?: number | undefined;
  /** From the base on, in order. They go on past the point in time as far as they are saved. */
  arrivals(): AsyncIterable<ReplicationFrame>;
}

export interface RedisPitrTarget {
  /** What arrived before this millisecond is replayed. */
  readonly atMs: number;
  /** Each shard goes on to just before its own next FLUSHALL or FLUSHDB, if one arrives within `CLUSTER_FLUSH_WINDOW_MS` or by `lastFlushMs`.
   * With `flushdb`, the result holds only the databases that were emptied there. */
  readonly stop?: 'flush' | 'flushdb';
  /** With `flushdb`: the replay goes past a FLUSHDB of any other database. */
  readonly flushedDatabase?: number;
  /** `atMs` is the arrival of a saved command, so it is valid also where the times of writes are not known. */
  readonly isPosition?: true;
  /** Only this store's copies are read. Default: those of any store. */
  readonly storeId?: string;
  /** The connection that saved the stream. Default: the one that is restored. */
  readonly source?: string;
  /** Default: the one that was live then. */
  readonly branch?: string;
  /** The connection of a spare server that replays in place of a temporary one. */
  readonly replayOn?: string;
}

/** A client sends a flush to one primary after the other. */
export const CLUSTER_FLUSH_WINDOW_MS = 10_000;
/** The two halves of a key's migration arrive no further apart, unless a replica lags by more. */
export const KEY_MIGRATION_WINDOW_MS = 5000;

/** `server` and `version` are the newest that wrote the base or the stream. */
export interface RdbSourceServer {
  readonly server: 'Redis' | 'Valkey';
  readonly version: string;
  /** One of them is older than Redis 7. */
  readonly hasRelativeTtl: boolean;
  /** The database that the stream begins in. A replica passes its primary's stream on without a new SELECT. */
  readonly database: number;
}

const HEAD_BYTES = 512;
const [INT8, INT16] = [0xc0, 0xc1];

/** From the fields at the head of the RDB. */
export async function readRdbSourceServer({
  set,
  base,
  releases = [],
}: Pick<ShardHistory, 'set' | 'base' | 'releases'>): Promise<RdbSourceServer> {
  const { file, snapshotFile, rdbVersion } = base ?? set.manifest.redis!.shards[0]!;
  const head = await readHead(set, snapshotFile ?? file);
  const field = (name: string): string | undefined => {
    const found = head.indexOf(name);
    if (found < 0) return undefined;
    const at = found + name.length;
    if (head[at] === INT8) return String(head.readInt8(at + 1));
    if (head[at] === INT16) return String(head.readInt16LE(at + 1));
    return head.toString('latin1', at + 1, at + 1 + head[at]!);
  };
  // A file that was copied key by key has no such fields.
  const isValkey = field('valkey-ver') !== undefined || isValkeyRdbVersion(rdbVersion);
  const ofBase = `${isValkey ? 'Valkey' : 'Redis'} ${field('valkey-ver') ?? field('redis-ver') ?? set.manifest.redis!.version}`;
  const all = [ofBase, ...releases].map((name) => name.split(' ') as [RdbSourceServer['server'], string]);
  const [server, version] = all.reduce((a, b) => (isOlderVersion(a[1], b[1]) ? b : a));
  return {
    server,
    version,
    hasRelativeTtl: all.some(([, each]) => Number.parseInt(each, 10) < 7),
    database: base === null ? 0 : Math.max(0, Number(field('repl-stream-db') ?? 0)),
  };
}

/** A replay asks several times for each shard, and every reading fetches a whole chunk. */
const heads = new WeakMap<OpenedBackup, Map<string, Buffer>>();

async function readHead(set: OpenedBackup, file: string): Promise<Buffer> {
  const known = heads.get(set) ?? heads.set(set, new Map()).get(set)!;
  for await (const bytes of known.has(file) ? [] : readBackupFileStart(set, file)) {
    known.set(file, Buffer.from(bytes.subarray(0, HEAD_BYTES)));
    break;
  }
  return known.get(file) ?? Buffer.alloc(0);
}
