// Keys that have moved are gone from their old owner and its replicas. While no replica of the receiver keeps up, they lie on one server only, and a
// failover there loses them. So no more of them leave until a replica has the last ones.
//
// WAIT cannot tell that: from Redis 7.2 it waits only for what its own connection wrote, and the keys come by the connection of the owner.

import { formatAddress } from '../../../../shared/address.ts';
import { appError } from '../../../kit/app-error.ts';
import { numericInfoField, parseInfo, type RedisInfo } from '../../../servers/redis/reading/parse-info.ts';
import type { NodeSlotView } from './cluster-views.ts';
import type { SlotMigrationRoute } from './migrate-keys.ts';
import { waitUntil } from '../../../../shared/errors/retry.ts';

const ANSWER_MS = 2000;
const LOOK_AGAIN_MS = 5;
/** Then the move asks all nodes again: the roles may have changed. */
const PATIENCE_MS = 5000;

/**
 * The function resolves when a replica has all that the receiver has now, or when it has none that could take over. A replica that does not answer
 * is not asked again. It rejects with `conflict` where all stay behind.
 */
export function createReplicaSyncWaiter(
  { redis, clock }: Pick<SlotMigrationRoute, 'redis' | 'clock'>,
  receiver: NodeSlotView,
  signal: AbortSignal,
): () => Promise<void> {
  let replicas = receiver.sees.filter(({ primary }) => primary === receiver.id);
  const ask = async (id: string): Promise<RedisInfo> =>
    parseInfo(String(await redis.command(id, ['INFO', 'replication'], { timeoutMs: ANSWER_MS })));
  return async () => {
    if (replicas.length === 0) return;
    const wanted = numericInfoField(await ask(receiver.id), 'master_repl_offset') ?? 0;
    const hasCopy = async (): Promise<boolean> => {
      const infos = await Promise.all(replicas.map(({ id }) => ask(id).catch(() => null)));
      replicas = replicas.filter((_, index) => couldTakeOver(infos[index] ?? null));
      return replicas.length === 0 || infos.some((info) => info !== null && hasAll(info, wanted));
    };
    if (await waitUntil(hasCopy, { clock, signal, withinMs: PATIENCE_MS, pauseMs: LOOK_AGAIN_MS })) return;
    const names = { to: formatAddress(receiver.self), replicas: replicas.map(formatAddress).join(', ') };
    throw appError('conflict', 'redis.receiver-has-no-copy', names);
  };
}

/** One that has never reached its primary is not elected. */
const couldTakeOver = (info: RedisInfo | null): boolean =>
  info?.get('role') === 'slave' && info.get('master_link_down_since_seconds') !== '-1';

const hasAll = (info: RedisInfo, offset: number): boolean =>
  info.get('master_link_status') === 'up' && (numericInfoField(info, 'slave_repl_offset') ?? -1) >= offset;
