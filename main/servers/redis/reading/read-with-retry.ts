// A reading gives up after a second, as the board needs it. A backup or restore must not fail or leave a server out for that: it waits
// until a silent server counts as down.

import { setTimeout as delay } from 'node:timers/promises';
import { AppError } from '../../../../shared/errors.ts';
import { shardsInUse, type RedisNode } from '../../../../shared/model/redis.ts';
import { SERVER_DOWN_AFTER_MS } from '../../connect/server-watch.ts';
import type { RedisAccess, RedisReading } from '../redis-access.ts';

const ASK_AGAIN_MS = 250;

export async function readWithRetry<Reading>(
  read: () => Promise<Reading>,
  isLate: (reading: Reading) => boolean = () => false,
): Promise<Reading> {
  for (const endMs = performance.now() + SERVER_DOWN_AFTER_MS; ; await delay(ASK_AGAIN_MS)) {
    try {
      const reading = await read();
      if (!isLate(reading) || performance.now() > endMs) return reading;
    } catch (error) {
      if (!(error instanceof AppError) || error.code !== 'timeout' || performance.now() > endMs) throw error;
    }
  }
}

export function readRedisWithRetry(redis: RedisAccess, signal?: AbortSignal): Promise<RedisReading> {
  return readWithRetry(
    () => redis.read({ mayShare: true, ...(signal && { signal }) }),
    ({ nodes }) => Object.values(nodes).some(({ presence }) => presence === 'late'),
  );
}

/** The nodes that take keys. */
export async function primariesOf(redis: RedisAccess): Promise<readonly RedisNode[]> {
  const shards = shardsInUse(await readRedisWithRetry(redis));
  return shards.flatMap(({ primary }) => (primary.presence === 'live' ? [primary] : []));
}
