// The columns of the table for Redis.

import type { Hazard, Side } from './cell.ts';
import { USER } from './marsad.ts';
import { BUSY_SLOTS, inHours, ROOM_BYTES } from './redis-data.ts';
import { ask, type Command, type RedisSite } from './redis-site.ts';
import { onBothSides, writesDuring } from './rows.ts';

type RedisHazard = Hazard<RedisSite>;

const deny = (site: RedisSite, ...rules: string[]) => site.onAll('ACL', 'SETUSER', USER.name, ...rules);

async function leaveRoom(site: RedisSite, policy: string): Promise<void> {
  await site.onAll('CONFIG', 'SET', 'maxmemory-policy', policy);
  const primaries = await site.primaries();
  for (const node of primaries) {
    const usedBytes = Number(/used_memory:(\d+)/.exec(await ask(node, 'INFO', 'memory'))![1]);
    await ask(node, 'CONFIG', 'SET', 'maxmemory', usedBytes + Math.floor(ROOM_BYTES / primaries.length));
  }
}

/** Each primary hands a third of its busy slots to the next, so keys move both ahead of a scan and behind it. */
async function moveSlots(site: RedisSite): Promise<void> {
  const [primaries, ownerOf] = [await site.primaries(), await site.owners()];
  for (const slot of BUSY_SLOTS.filter((_, at) => at % 3 === 0)) {
    const from = ownerOf(slot);
    await site.moveSlot(slot, from, primaries[(primaries.indexOf(from) + 1) % primaries.length]!);
  }
  await site.settle();
}

/** Gives every key that is still there a new value and a new expiry in one command. */
async function write(site: RedisSite) {
  const keys = [...(await site.dump()).keys()]
    .filter((name) => /^0 (cart|other):/.test(name))
    .map((name) => name.slice(2));
  const commands = keys.map((key): Command => ['SET', key, `newer payload of ${key}`, 'XX', 'PXAT', inHours(50)]);
  return writesDuring(site, () => site.send(commands));
}

const onSide = (side: Side): Record<string, RedisHazard> => ({
  'sentinel-failover': { side, topology: 'sentinel', strike: (site, port) => site.failOver(port) },
  'cluster-failover': { side, topology: 'cluster', strike: (site, port) => site.failOver(port) },
  'slots-move': { side, topology: 'cluster', strike: moveSlots },
  restart: {
    side,
    async strike(site, port) {
      const node = site.nodes.find((each) => each.port === port)!;
      await ask(node, 'CLIENT', 'KILL', 'TYPE', 'replica'); // a shutdown would wait for a backup
      await Promise.allSettled([node.whenEnded(), ask(node, 'SHUTDOWN', 'SAVE')]);
      await node.restart();
      await site.calm();
    },
  },
  writes: { side, strike: write },
  'denied-command': { side, arrange: (site, need) => deny(site, `-${need}`) },
  'denied-keys': { side, hidden: /^0 cart:\d/, arrange: (site) => deny(site, 'resetkeys', '~[^c]*', '~cart:{*') },
  'denied-functions': { side, extra: 'functions', hidden: /^#function/, arrange: (site) => deny(site, '-function') },
});

const sizeLimit = (setting: string): RedisHazard => ({
  side: 'target',
  extra: 'large',
  hidden: /source-0$/,
  arrange: (site) => site.onAll('CONFIG', 'SET', setting, '1mb'),
});

export const REDIS_HAZARDS: Readonly<Record<string, RedisHazard>> = {
  none: { side: 'target', must: 'finish' },
  ...onBothSides(onSide),
  kill: { side: 'target', must: 'finish', strike: async (_site, _port, kill) => kill() },
  'little-room': { side: 'target', extra: 'heavy', arrange: (site) => leaveRoom(site, 'noeviction') },
  'little-room-evicting': { side: 'target', extra: 'heavy', arrange: (site) => leaveRoom(site, 'allkeys-random') },
  'full-meanwhile': {
    side: 'target',
    strike: async (site) => void (await site.onAll('CONFIG', 'SET', 'maxmemory', 1)),
  },
  'bulk-limit': sizeLimit('proto-max-bulk-len'),
  'query-buffer-limit': sizeLimit('client-query-buffer-limit'),
  'idle-part': { side: 'target', extra: 'idle', must: 'object' },
  databases: { side: 'target', extra: 'databases', hidden: /^2 /, must: 'finish' },
  'database-0': { side: 'target', extra: 'database 0', must: 'finish' },
};
