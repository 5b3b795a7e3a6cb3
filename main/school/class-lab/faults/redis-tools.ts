// What faults of Redis share: a lasting connection, keys that belong to one node, and settings that are put back.

import { readFile } from 'node:fs/promises';
import type { Redis } from 'ioredis';
import { appError } from '../../../kit/app-error.ts';
import type { LabServer, LabPlatform } from '../platform.ts';
import { withLabRedisClient } from '../servers/roles.ts';
import { retryUntilServersReady, type FaultInjectionContext } from './fault.ts';

/** A node with a sixth of the slots is missed by all of them once in 10^15 times. */
const MAX_TAGS = 200;

/** A connection that lasts as long as the fault. */
export function redisClientForFault({ platform, lifetime }: FaultInjectionContext, server: LabServer): Redis {
  const redis = platform.redis(server.name);
  lifetime.add(() => redis.disconnect());
  return redis;
}

export async function readRedisInfoField(redis: Redis, name: string): Promise<string | undefined> {
  return new RegExp(`^${name}:(.*?)\r?$`, 'm').exec(await redis.info())?.[1];
}

/** A hash tag whose slot this node serves: `{17}`. `first` keeps the keys of different faults in different slots. */
export async function findHashTagForNode(redis: Redis, { name }: LabServer, first: number): Promise<string> {
  for (let number = first; number < first + MAX_TAGS; number += 1) {
    const tag = `{${number}}`;
    try {
      await redis.exists(tag);
      return tag;
    } catch (error) {
      if (!/^(MOVED|ASK) /.test((error as Error).message)) throw error;
    }
  }
  throw appError('blocked', 'faults.too-few-slots', { name });
}

/** Keys of one slot, on whichever primary has them by now. */
export async function removeKeys(platform: LabPlatform, keys: readonly string[]): Promise<void> {
  await retryUntilServersReady(async () => {
    const primaries = await platform.withRole('redis-primary');
    // One by one: Redis refuses several keys at once in a slot that is being moved.
    const remove = async (redis: Redis): Promise<true> => {
      await Promise.all(keys.map((key) => redis.del(key)));
      return true;
    };
    const tries = await Promise.allSettled(primaries.map((server) => withLabRedisClient(platform, server, remove)));
    if (tries.some(({ status }) => status === 'fulfilled')) return true;
    const reasons = tries.map((tried) => (tried as PromiseRejectedResult).reason as Error);
    const refusal = reasons.find(({ message }) => !message.startsWith('MOVED '));
    if (refusal) throw refusal;
    return false;
  });
}

type Settings = Readonly<Record<string, string>>;

/** `reach`: how the undo gets in, where the new settings keep the usual connection out. */
export async function setRedisConfigWithUndo(
  { platform, onUndo }: FaultInjectionContext,
  server: LabServer,
  settings: Settings,
  reach = (use: (redis: Redis) => Promise<void>): Promise<void> => withLabRedisClient(platform, server, use),
): Promise<void> {
  await withLabRedisClient(platform, server, async (redis) => {
    const before = (await redis.call('CONFIG', 'GET', ...Object.keys(settings))) as string[];
    const file = (await readRedisInfoField(redis, 'config_file')) ?? '';
    const written = await readFile(file, 'utf8');
    onUndo(async () => {
      await server.start();
      await reach(async (again) => {
        await again.call('CONFIG', 'SET', ...before);
        // A Sentinel or a trainee has saved the settings meanwhile, so the next start would bring the fault back.
        if ((await readFile(file, 'utf8')) !== written) await again.call('CONFIG', 'REWRITE');
      });
    });
    await redis.call('CONFIG', 'SET', ...Object.entries(settings).flat());
  });
}
