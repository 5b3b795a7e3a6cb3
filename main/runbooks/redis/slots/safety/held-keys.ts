// Counts the keys that a node holds in slots which it may not own. A decision about such keys must come from here: `countKeysInSlots` reports 0 for
// them from Redis 8.4.

import { hasSlot } from '../../../../../shared/slots.ts';
import { isRedisError } from '../../../../servers/redis/errors.ts';
import { countHiddenKeys } from '../../../../servers/redis/keys/hidden-keys.ts';
import type { RedisAccess, RedisCommand } from '../../../../servers/redis/redis-access.ts';
import { countKeysInSlots, sumOf } from '../slot-keys.ts';

/** Their commands fit into one read of the server, so that it serves no client while one of them is marked. */
const SLOTS_AT_ONCE = 50;

/** Only reads. Null means that the number is unknown. */
export function hiddenKeysOn(redis: RedisAccess, node: string): Promise<number | null> {
  return countHiddenKeys((commands) => redis.pipeline(node, commands));
}

/** Only a run may call it: where the node hides keys, each slot is marked as importing for the moment of its count. */
export async function countHeldKeys(
  redis: RedisAccess,
  node: string,
  slots: readonly number[],
): Promise<ReadonlyMap<number, number>> {
  const counts = new Map(await countKeysInSlots(redis, node, slots));
  let hidden = slots.length === 0 ? 0 : ((await hiddenKeysOn(redis, node)) ?? Infinity);
  if (hidden === 0) return counts;
  const view = await redis.viewOf(node);
  const self = view.find(({ isMyself }) => isMyself);
  if (self?.role !== 'primary') return counts;
  const foreign = slots.filter((slot) => !hasSlot(self.ranges, slot) && !self.open.some((open) => open.slot === slot));
  for (let from = 0; from < foreign.length && hidden > 0; from += SLOTS_AT_ONCE) {
    const some = foreign.slice(from, from + SLOTS_AT_ONCE);
    const replies = await redis.pipeline(
      node,
      some.flatMap((slot): RedisCommand[] => {
        const owner = view.find(({ role, ranges }) => role === 'primary' && hasSlot(ranges, slot)) ?? self;
        return [
          ['CLUSTER', 'SETSLOT', String(slot), 'IMPORTING', owner.id],
          ['CLUSTER', 'COUNTKEYSINSLOT', String(slot)],
          ['CLUSTER', 'SETSLOT', String(slot), 'STABLE'],
        ];
      }),
    );
    // ERR refuses a slot that has become the node's own, or whose keys the server itself is migrating or deleting.
    const refusal = replies.find((reply) => reply instanceof Error && !isRedisError(reply, 'ERR'));
    if (refusal) throw refusal;
    const found = some.map((_, index) => Number(replies[3 * index + 1]));
    for (const [index, slot] of some.entries()) counts.set(slot, found[index]!);
    hidden -= sumOf(found);
  }
  return counts;
}
