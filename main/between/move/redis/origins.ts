// Tells a Redis that has failed over from one that has come back without its data. After the second, the target may hold the only copy of what is
// missing, and a repair would delete it.

import type { Shard } from '../../../../shared/model/redis.ts';
import type { ReplicationPosition } from '../../../../shared/model/redis-coverage.ts';
import { KeyReader } from '../../../servers/redis/bulk/key-reader.ts';
import { SlotOwners } from '../../../servers/redis/keys/slot-owners.ts';
import { readRedisWithRetry } from '../../../servers/redis/reading/read-with-retry.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import {
  parseReplicationSourceState,
  resumeOffsetOrBreak,
  type ReplicationSourceState,
} from '../../../servers/redis/replication/server-state.ts';
import { formatAddress } from '../../../../shared/address.ts';
import { appError } from '../../../kit/app-error.ts';

/** A process, and how far its history had come. */
interface Origin extends ReplicationPosition {
  readonly runId: string;
  readonly atMs: number;
}

/** By the node id of each primary. */
export type Origins = Readonly<Record<string, Origin>>;

const stateOf = async (redis: RedisAccess, node: string): Promise<ReplicationSourceState> =>
  parseReplicationSourceState(String(await redis.command(node, ['INFO'])));

export async function readOrigins(redis: RedisAccess, shards: readonly Shard[]): Promise<Origins> {
  const all = shards.map(async ({ primary: { id } }) => {
    const { runId, replicationId, offset } = await stateOf(redis, id);
    return [id, { runId, replicationId, offset, atMs: Date.now() }] as const;
  });
  return Object.fromEntries(await Promise.all(all));
}

export const processesOf = (origins: Origins): string =>
  Object.values(origins)
    .map(({ runId }) => runId)
    .join();

/** True if each of these processes still runs, or a primary continues its history. */
export async function haveSuccessors(redis: RedisAccess, origins: Origins, signal: AbortSignal): Promise<boolean> {
  const nodes = Object.values((await readRedisWithRetry(redis, signal)).nodes).filter(
    ({ presence }) => presence === 'live',
  );
  const states = await Promise.all(nodes.map(({ id }) => stateOf(redis, id)));
  const succeeds = (state: ReplicationSourceState, origin: Origin): boolean =>
    state.runId === origin.runId ||
    (state.isPrimary && resumeOffsetOrBreak(state, origin, Date.now() - origin.atMs, origin.runId) !== 'restarted');
  return Object.values(origins).every((origin) => states.some((state) => succeeds(state, origin)));
}

/** It reads from no other process than those whose data the mirror knows. */
export class OriginReader extends KeyReader {
  #origins: Origins = {};

  static async of(redis: RedisAccess, origins: Origins, signal: AbortSignal): Promise<KeyReader> {
    const reader = new OriginReader(redis, signal, await SlotOwners.read(redis));
    reader.#origins = origins;
    return reader;
  }

  protected override requireProcess(node: string, runId: string): void {
    if (this.#origins[node]?.runId !== runId)
      throw appError(
        'conflict',
        'redis.primary-replaced',
        { node: formatAddress(this.redis.endpoint(node)) },
        { retryable: true },
      );
  }
}
