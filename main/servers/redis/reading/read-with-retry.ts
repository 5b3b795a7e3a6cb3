// A reading gives up after a second, as the board needs it. A backup or restore must not fail or leave a server out for that: it waits
// until a silent server counts as down.

import { AppError } from '../../../../shared/errors.ts';
import { shardsInUse, type RedisNode } from '../../../../shared/model/redis.ts';
import { SERVER_DOWN_AFTER_MS } from '../../connect/server-watch.ts';
import type { RedisAccess, RedisReading } from '../redis-access.ts';
import { waitUntil } from '../../../../shared/errors/retry.ts';
import { monotonicClock } from '../../../kit/system-clock.ts';

export const WHILE_LATE = {
  clock: monotonicClock,
  withinMs: SERVER_DOWN_AFTER_MS,
  pauseMs: 250,
  mayRepeat: (error: unknown) => error instanceof AppError && error.code === 'timeout',
} as const;

/** Returns the first reading in which no node is late, or else the last. */
export async function readRedisWithRetry(
  redis: RedisAccess,
  signal?: AbortSignal,
  maxAgeMs?: number,
): Promise<RedisReading> {
  const read = () => redis.read({ mayShare: true, ...(signal && { signal }), ...(maxAgeMs && { maxAgeMs }) });
  let last: Promise<RedisReading> | undefined;
  const isOnTime = async () =>
    Object.values((await (last = read())).nodes).every(({ presence }) => presence !== 'late');
  await waitUntil(isOnTime, { ...WHILE_LATE, continuesAfter: WHILE_LATE.mayRepeat });
  return last!;
}

/** A run has read the nodes for its harm check just before an act. A reading of this age saves the act a round trip. */
export const JUST_READ_MS = 1000;

/** The nodes that take keys. */
export async function primariesOf(redis: RedisAccess, maxAgeMs?: number): Promise<readonly RedisNode[]> {
  const shards = shardsInUse(await readRedisWithRetry(redis, undefined, maxAgeMs));
  return shards.flatMap(({ primary }) => (primary.presence === 'live' ? [primary] : []));
}
