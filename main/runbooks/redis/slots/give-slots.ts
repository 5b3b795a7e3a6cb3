// Gives slots that nobody serves to a node. It needs no word of their last owner.

import type { RedisAccess, RedisCommand } from '../../../redis/redis-access.ts';
import { bumpEpochForSlots } from './epochs.ts';

export interface SlotAssignment {
  readonly slots: readonly number[];
  readonly by: string;
}

/** The new owner and the others may still believe in the old one: it forgets first, and its raised epoch convinces them. */
export async function assignUnservedSlots(
  redis: RedisAccess,
  { slots, by }: SlotAssignment,
  primaries: readonly string[],
): Promise<void> {
  const each = (...words: readonly string[]): readonly RedisCommand[] =>
    slots.map((slot): RedisCommand => ['CLUSTER', words[0]!, String(slot), ...words.slice(1)]);
  await redis.pipeline(by, each('DELSLOTS')); // refused where it knows of no owner
  // This comes first. Cut off in between, the new owner would believe in itself, and the others in one with a higher epoch.
  await bumpEpochForSlots(redis, by, slots);
  const refusal = (await redis.pipeline(by, each('ADDSLOTS'))).find((reply) => reply instanceof Error);
  if (refusal) throw refusal;
  const others = primaries.filter((id) => id !== by);
  await Promise.allSettled(others.map((id) => redis.pipeline(id, each('SETSLOT', 'NODE', by))));
}
