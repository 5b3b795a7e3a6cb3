// Follows the replication streams of all shards of a deployment, for as long as it keeps its primaries.

import { formatAddress } from '../../../../shared/address.ts';
import { AppError } from '../../../../shared/errors.ts';
import { waitUntil } from '../../../../shared/errors/retry.ts';
import type { Shard } from '../../../../shared/model/redis.ts';
import { appError } from '../../../kit/app-error.ts';
import { monotonicClock } from '../../../kit/system-clock.ts';
import { primariesWithKeys } from '../../../servers/redis/bulk/key-walk.ts';
import { readRedisWithRetry } from '../../../servers/redis/reading/read-with-retry.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import {
  parseReplicationSourceState,
  type ReplicationSourceState,
} from '../../../servers/redis/replication/server-state.ts';
import { ShardFollower } from '../../../servers/redis/replication/shard-follower.ts';
import { BusyKeys } from './busy-keys.ts';
import { ShardLog, UNKNOWN_DATABASE, type LogListener, type LogPosition } from './shard-log.ts';

/** By the node id of each primary. */
export type LogPositions = Readonly<Record<string, LogPosition>>;

const PROBE_EVERY_MS = 200;
const PATIENCE_MS = 30_000;

/** Those that hold keys or import some, in the order of their ids. Throws if a primary does not answer. */
export async function readShards(redis: RedisAccess, signal: AbortSignal): Promise<readonly Shard[]> {
  const reading = await readRedisWithRetry(redis, signal);
  const replicasOf = (id: string) => Object.values(reading.nodes).filter(({ primary }) => primary === id);
  const primaries = primariesWithKeys(reading).toSorted((a, b) => (a.id < b.id ? -1 : 1));
  return primaries.map((primary, index) => ({ index, primary, replicas: replicasOf(primary.id) }));
}

const stateOf = async (redis: RedisAccess, node: string): Promise<ReplicationSourceState> =>
  parseReplicationSourceState(String(await redis.command(node, ['INFO', 'replication'])));

/** The end of each stream. A primary without a backlog has none. */
export async function readLogEnds(redis: RedisAccess, shards: readonly Shard[]): Promise<LogPositions> {
  const ends = shards.map(async ({ primary: { id } }) => {
    const { replicationId, offset, oldest } = await stateOf(redis, id);
    return oldest === null ? [] : [[id, { replicationId, offset, database: UNKNOWN_DATABASE }] as const];
  });
  return Object.fromEntries((await Promise.all(ends)).flat());
}

export class ShardLogs {
  readonly #redis: RedisAccess;
  readonly #signal: AbortSignal;
  readonly #followers: readonly ShardFollower<ShardLog>[];

  constructor(
    redis: RedisAccess,
    shards: readonly Shard[],
    saved: LogPositions,
    listener: LogListener & { untilRoom(): Promise<void> | null },
    signal: AbortSignal,
  ) {
    [this.#redis, this.#signal] = [redis, signal];
    const ignore = (): void => undefined;
    const around = {
      redis,
      clock: redis.clock,
      probeEveryMs: () => PROBE_EVERY_MS,
      untilRoom: () => listener.untilRoom(),
      onBreak: ignore,
      onFork: ignore,
      onDetached: ignore,
    };
    this.#followers = shards.map((shard) => {
      const { id } = shard.primary;
      return new ShardFollower(new ShardLog(id, listener, saved[id]), shard, around, null);
    });
  }

  async run(): Promise<void> {
    const runs = this.#followers.map((follower) => follower.run(this.#signal));
    await Promise.all(runs);
  }

  /** To be called about once a second, with the same primaries. Throws if a server refuses to be followed. */
  update(shards: readonly Shard[]): void {
    for (const [index, follower] of this.#followers.entries()) {
      follower.update(shards[index]!, this.#redis.clock.now());
      follower.acknowledge();
      if (!follower.isAttached && follower.trouble instanceof AppError) throw follower.trouble;
    }
  }

  get positions(): LogPositions {
    const known = this.#followers.flatMap(({ shard, record: { checkpoint } }) =>
      checkpoint ? [[shard.primary.id, checkpoint]] : [],
    );
    return Object.fromEntries(known);
  }

  get readUpToMs(): number {
    return Math.min(...this.#followers.map(({ record }) => record.readUpToMs));
  }

  get clientWrites(): number {
    return this.#followers.reduce((sum, { record }) => sum + record.clientWrites, 0);
  }

  /** Waits until every stream is attached, and has reached the offset that its primary has now. */
  async readToEnd(): Promise<void> {
    const reaching = this.#followers.map(async (follower) => {
      const { record, shard } = follower;
      await this.#until(follower, () => follower.isAttached);
      const { replicationId, offset, isPrimary } = await stateOf(this.#redis, shard.primary.id);
      const isSame = (): boolean => isPrimary && record.position!.replicationId === replicationId;
      await this.#until(follower, () => !isSame() || record.checkpoint!.offset >= offset);
      if (!isSame()) throw appError('conflict', 'redis.primary-replaced', { node: formatAddress(shard.primary) });
    });
    await Promise.all(reaching);
  }

  /** The time runs only while the stream stands still. */
  async #until({ record, shard }: ShardFollower<ShardLog>, isSo: () => boolean): Promise<void> {
    const patience = { clock: monotonicClock, signal: this.#signal, withinMs: PATIENCE_MS, pauseMs: 1 };
    for (let offset = record.position?.offset; !(await waitUntil(isSo, patience)); offset = record.position?.offset)
      if (offset === record.position?.offset)
        throw appError('unreachable', 'backup.stream-stalled', { server: formatAddress(shard.primary) });
  }
}

/** A primary that never had a replica keeps no log, and the way back needs one. It begins one when it is first asked for its stream. */
export async function startBacklogs(redis: RedisAccess, shards: readonly Shard[], signal: AbortSignal): Promise<void> {
  const ends = await readLogEnds(redis, shards);
  const ignore = (): void => undefined;
  const deaf = {
    busy: new BusyKeys(ignore),
    changed: ignore,
    lostTrack: ignore,
    definitionsChanged: ignore,
    crossedSlots: null,
    untilRoom: () => null,
  };
  const [lacking, stop] = [shards.filter(({ primary }) => !ends[primary.id]), new AbortController()];
  const logs = new ShardLogs(redis, lacking, {}, deaf, AbortSignal.any([signal, stop.signal]));
  await Promise.all([logs.run(), logs.readToEnd().finally(() => stop.abort())]);
}
