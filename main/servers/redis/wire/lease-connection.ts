// One connection that is a lease: it can name itself, look who else has a name, show that it lives, and end another client.
// Nothing else can be sent on it, so it needs no permit.

import type { Redis } from 'ioredis';
import type { Clock } from '../../../../shared/clock.ts';
import { isRedisError, timeoutError, toRedisError } from '../errors.ts';
import { withTimeout } from '../../../kit/within-time.ts';
import { openRedisClient, type RedisClientSettings } from './open-client.ts';
import type { LeaseConnection, LeaseConnectionOptions, NamedClient, RedisEndpoint } from '../redis-access.ts';
import { parseClientList } from '../traffic/client-list.ts';

export async function openLeaseConnection(
  endpoint: RedisEndpoint,
  settings: RedisClientSettings & { readonly clock: Clock },
  { timeoutMs, signal, onClosed }: LeaseConnectionOptions,
): Promise<LeaseConnection> {
  const { clock } = settings;
  const { redis, ready } = openRedisClient(endpoint, settings);
  const inTime = async <T>(work: Promise<T>, limitMs: number, until?: AbortSignal): Promise<T> => {
    try {
      return await withTimeout(work, {
        clock,
        timeoutMs: limitMs,
        signal: until,
        late: () => timeoutError(endpoint, limitMs),
      });
    } catch (error) {
      throw toRedisError(error, endpoint);
    }
  };
  try {
    await inTime(ready, timeoutMs, signal);
  } catch (error) {
    redis.disconnect();
    throw error;
  }
  redis.once('close', onClosed);

  return {
    claim: (name, limitMs) => inTime(claim(redis, name), limitMs),
    rename: async (name, limitMs) => void (await inTime(redis.call('CLIENT', 'SETNAME', name), limitMs)),
    async kill(clientId, limitMs) {
      try {
        await inTime(redis.call('CLIENT', 'KILL', 'ID', clientId), limitMs);
      } catch (error) {
        if (!isRedisError(error, 'no-client')) throw error;
      }
    },
    close: () => redis.disconnect(),
  };
}

/** In one round trip, in this order: whoever names itself second sees the first. */
async function claim(redis: Redis, name: string) {
  const replies = await redis
    .pipeline()
    .call('CLIENT', 'ID')
    .call('CLIENT', 'SETNAME', name)
    .call('CLIENT', 'LIST')
    .call('TIME')
    .exec();
  const [id, , list, time] = (replies ?? []).map(([error, reply], index) => {
    // A Sentinel does not tell the time. It only makes the fence, which is higher than any that is seen all the same.
    if (index === 3 && isRedisError(error, 'withheld')) return [String(Math.floor(Date.now() / 1000)), '0'];
    if (error) throw error;
    return reply;
  });
  const [seconds = '0', micros = '0'] = time as string[];
  return {
    others: parseNamedClients(String(list)).filter((client) => client.id !== String(id)),
    timeMicros: BigInt(seconds) * 1_000_000n + BigInt(micros),
  };
}

/** Those with a name. A name holds no blank, so the fields are apart by blanks. */
export function parseNamedClients(list: string): readonly NamedClient[] {
  return parseClientList(list).flatMap(({ id, name, idleMs }) => (name === '' ? [] : [{ id, name, idleMs }]));
}
