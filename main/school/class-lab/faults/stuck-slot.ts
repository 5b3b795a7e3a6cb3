// A move of one slot that was given up halfway: both nodes are marked, and each has some of the keys.

import type { Redis } from 'ioredis';
import { appError } from '../../../kit/app-error.ts';
import type { LabServer, LabPlatform } from '../platform.ts';
import { withLabRedisClient } from '../servers/roles.ts';
import { retryUntilServersReady, type ServerFaultInjector } from './fault.ts';
import { faultWords } from './fault-words.ts';
import { findHashTagForNode, removeKeys } from './redis-tools.ts';

const KEYS = 10;
const MIGRATE_MS = 5000;

export const injectStuckSlotMigration: ServerFaultInjector = async ({ platform, onUndo }, source) => {
  const target = (await platform.withRole('redis-primary')).find(({ name }) => name !== source.name);
  if (!target) throw appError('blocked', 'faults.nobody', { fault: 'stuck-slot' });
  return withLabRedisClient(platform, source, (from) =>
    withLabRedisClient(platform, target, async (to) => {
      const tag = await findHashTagForNode(from, source, 3000);
      const slot = Number(await from.call('CLUSTER', 'KEYSLOT', tag));
      const keys = Array.from({ length: KEYS }, (_, index) => `wishlist:${tag}:${index}`);
      onUndo(() => removeKeys(platform, keys));
      await from.mset(Object.fromEntries(keys.map((key) => [key, 'product-00001'])));
      onUndo(async () => {
        await Promise.all([source.start(), target.start()]);
        await retryUntilServersReady(() => closeSlot(platform, slot));
      });
      await to.call('CLUSTER', 'SETSLOT', slot, 'IMPORTING', await idOf(from));
      await from.call('CLUSTER', 'SETSLOT', slot, 'MIGRATING', await idOf(to));
      await migrate(from, target, keys.slice(KEYS / 2));
      return { words: faultWords('stuck-slot.done', { slot: String(slot), from: source.name, to: target.name }) };
    }),
  );
};

/** The slot stays with whoever owns it now, and gets all its keys. That also mends a repair that only took the marks away. */
async function closeSlot(platform: LabPlatform, slot: number): Promise<boolean> {
  const nodes = (await platform.withRole('redis-primary')).map((server) => ({
    server,
    redis: platform.redis(server.name),
  }));
  try {
    const owns = await Promise.all(nodes.map(({ redis }) => ownsSlot(redis, slot)));
    const owner = nodes[owns.indexOf(true)];
    if (!owner || owns.filter(Boolean).length > 1) return false;
    await owner.redis.call('CLUSTER', 'SETSLOT', slot, 'STABLE');
    for (const { redis } of nodes.filter((node) => node !== owner)) {
      const strays = async () => (await redis.call('CLUSTER', 'GETKEYSINSLOT', slot, 1000)) as string[];
      // Only a node that imports a slot may send keys of it that it does not own, and from Redis 8.4 only such a node lists them.
      await redis.call('CLUSTER', 'SETSLOT', slot, 'IMPORTING', await idOf(owner.redis));
      for (let keys = await strays(); keys.length > 0; keys = await strays()) await migrate(redis, owner.server, keys);
      await redis.call('CLUSTER', 'SETSLOT', slot, 'STABLE');
    }
    return true;
  } finally {
    for (const { redis } of nodes) redis.disconnect();
  }
}

async function ownsSlot(redis: Redis, slot: number): Promise<boolean> {
  const own = String(await redis.call('CLUSTER', 'NODES'))
    .split('\n')
    .find((line) => line.includes('myself'));
  return (own ?? '')
    .split(' ')
    .slice(8)
    .map((range) => range.split('-').map(Number))
    .some(([first = Number.NaN, last = first]) => slot >= first && slot <= last);
}

const idOf = async (redis: Redis): Promise<string> => String(await redis.call('CLUSTER', 'MYID'));

function migrate(from: Redis, { directPort }: LabServer, keys: readonly string[]): Promise<unknown> {
  return from.call('MIGRATE', '127.0.0.1', directPort, '', 0, MIGRATE_MS, 'REPLACE', 'KEYS', ...keys);
}
