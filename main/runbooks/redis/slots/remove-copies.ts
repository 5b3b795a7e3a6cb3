// A replica can take over in the very moment in which its primary gets a slot. It then owns what the primary had before, the primary keeps what it
// got last, and the replica has copies of that. Nobody owns them there or has written to them, and if the slot ever moved there, old values would
// return. The old primary has dropped what it had before, but may have it in its AOF still.

import type { Clock } from '../../../../shared/clock.ts';
import { slotsInRanges } from '../../../../shared/slots.ts';
import { parseInfo } from '../../../servers/redis/reading/parse-info.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import { isOlderRedisVersion } from '../nodes/outsider.ts';
import { readClusterSlotViews, findSlotOwner, type ClusterSlotViews } from './cluster-views.ts';
import type { SlotMoveRequest } from './pairs.ts';
import { countHeldKeys } from './safety/held-keys.ts';
import { usedDatabaseNumbers, keysInSlot } from './slot-keys.ts';
import { isRedisError } from '../../../servers/redis/errors.ts';

export async function removeStrayKeyCopies(
  redis: RedisAccess,
  words: ClusterSlotViews,
  wanted: readonly SlotMoveRequest[],
): Promise<void> {
  for (const { id } of words.primaries) {
    const slots = wanted.flatMap(({ slot, to }) => {
      const family = [to.id, ...to.replicas];
      const owner = findSlotOwner(words, slot)?.id;
      return owner !== undefined && owner !== id && family.includes(id) && family.includes(owner) ? [slot] : [];
    });
    const copied = [...(await countHeldKeys(redis, id, slots))].filter(([, keys]) => keys > 0).map(([slot]) => slot);
    for (const slot of copied) await removeAll(redis, { node: id, slot, owner: findSlotOwner(words, slot)!.id });
  }
}

async function removeAll(
  redis: RedisAccess,
  { node, slot, owner }: { readonly node: string; readonly slot: number; readonly owner: string },
): Promise<void> {
  // Only a node that is importing a slot may touch keys of it.
  await redis.command(node, ['CLUSTER', 'SETSLOT', String(slot), 'IMPORTING', owner]);
  try {
    for (const database of await usedDatabaseNumbers(redis, node)) {
      const access = redis.inDatabase(database);
      const keys = await keysInSlot(access, node, slot);
      if (keys.length === 0) continue;
      const [, refusal] = await access.pipeline(node, [['ASKING'], ['UNLINK', ...keys]]);
      if (refusal instanceof Error) throw refusal;
    }
  } finally {
    await redis.command(node, ['CLUSTER', 'SETSLOT', String(slot), 'STABLE']);
  }
}

/** From this version on, a primary that loses slots logs that it deletes their keys (redis/redis#11084). */
const LOGS_DELETIONS = '7.2';
const NEWS_MS = 30_000;
const LOOK_AGAIN_MS = 200;

interface Reach {
  readonly redis: RedisAccess;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/**
 * Where a receiver and its former replica are both primaries now, each writes its AOF anew. Else the one that lost slots would load their keys
 * again at its next start, with their old values. A node that refuses is left to the repair of slots, which knows such copies.
 */
export async function rewriteAofAfterSlotMove(
  reach: Reach,
  words: ClusterSlotViews,
  wanted: readonly SlotMoveRequest[],
): Promise<void> {
  const owners = new Set(words.primaries.filter(({ self }) => self.ranges.length > 0).map(({ id }) => id));
  const families = new Map(wanted.map(({ to }) => [to.id, [to.id, ...to.replicas].filter((id) => owners.has(id))]));
  for (const id of [...families.values()].filter(({ length }) => length > 1).flat()) {
    const info = parseInfo(String(await reach.redis.command(id, ['INFO']).catch(() => '')));
    if (info.get('aof_enabled') !== '1' || !isOlderRedisVersion(info.get('redis_version') ?? '', LOGS_DELETIONS))
      continue;
    await tryAWhile(reach, () => hasDropped(reach, id));
    await tryAWhile(reach, () => askToRewrite(reach, id));
  }
}

async function tryAWhile({ clock, signal }: Reach, isOver: () => Promise<boolean>): Promise<void> {
  const untilMs = clock.now() + NEWS_MS;
  while (!(await isOver()) && clock.now() < untilMs) await clock.sleep(LOOK_AGAIN_MS, signal);
}

/** A node deletes the keys when it hears that their slots are another node's. */
async function hasDropped({ redis, signal }: Reach, id: string): Promise<boolean> {
  const words = await readClusterSlotViews(redis, signal);
  const claimed = slotsInRanges(words.primaries.find((node) => node.id === id)?.self.ranges ?? []);
  return claimed.every((slot) => findSlotOwner(words, slot)?.id === id);
}

/** Returns false while another rewrite is under way: that one may have begun before the keys went. */
async function askToRewrite({ redis }: Reach, id: string): Promise<boolean> {
  const [reply] = await redis.pipeline(id, [['BGREWRITEAOF']]).catch(() => []);
  return !isRedisError(reply, 'rewrite-in-progress');
}
