// Looks for keys that are too large to travel unnoticed, before anything moves. It looks for a few seconds only: what it has not seen is found while
// the slots move.

import { slotsIn } from '../../../../shared/slots.ts';
import type { RedisAccess } from '../../../redis/redis-access.ts';
import { groupsOf, LARGE_BYTES, type LargeKey } from '../slots/lane.ts';
import { paceAt } from '../slots/pace.ts';
import type { PlannedMove } from '../slots/plan.ts';
import { countKeys, sizedKeysIn } from '../slots/slot-keys.ts';

const LOOK_MS = 4000;
const FRESH_MS = 30_000;

export interface LargeKeys {
  readonly found: readonly LargeKey[];
  readonly seen: number;
  readonly keys: number;
}

/** The newest look. `moves`: the ids of the owners with their slots, as text. */
let newest: { readonly moves: string; readonly endedMs: number; readonly seen: LargeKeys } | undefined;

/**
 * A plan, its start and its run ask one right after the other. `isConfirmed`: the look that was made for the plan will do, if it is fresh. The
 * move itself asks for the size of every key again.
 */
export async function largeKeysIn(
  redis: RedisAccess,
  planned: readonly PlannedMove[],
  isConfirmed: boolean,
): Promise<LargeKeys> {
  const moves = JSON.stringify(planned.map(({ from, ranges }) => [from.id, ranges]));
  if (isConfirmed && newest?.moves === moves && performance.now() - newest.endedMs < FRESH_MS) return newest.seen;
  const seen = await lookAtAll(redis, planned);
  newest = { moves, endedMs: performance.now(), seen };
  return seen;
}

async function lookAtAll(redis: RedisAccess, moves: readonly PlannedMove[]): Promise<LargeKeys> {
  const untilMs = performance.now() + LOOK_MS;
  const byOwner = Map.groupBy(moves, ({ from }) => from.id);
  const looks = await Promise.all(
    [...byOwner].map(([owner, own]) => {
      const slots = own.flatMap(({ ranges }) => slotsIn(ranges));
      return lookAt(redis, owner, { slots, untilMs });
    }),
  );
  return {
    found: looks.flatMap(({ found }) => found).toSorted((a, b) => b.bytes - a.bytes),
    seen: looks.reduce((sum, { seen }) => sum + seen, 0),
    keys: looks.reduce((sum, { keys }) => sum + keys, 0),
  };
}

async function lookAt(
  redis: RedisAccess,
  from: string,
  { slots, untilMs }: { readonly slots: readonly number[]; readonly untilMs: number },
): Promise<LargeKeys> {
  const counts = await countKeys(redis, from, slots);
  const filled = slots.filter((slot) => counts.get(slot) !== 0);
  const keys = [...counts.values()].reduce((sum, count) => sum + count, 0);
  const found: LargeKey[] = [];
  let seen = 0;
  const sizes = await redis.openKeyPipe(from, 'primary');
  try {
    const pace = await paceAt(sizes);
    for (const group of groupsOf(filled, counts)) {
      if (performance.now() > untilMs) break;
      for (const [slot, parcel] of await sizedKeysIn(sizes, group, pace)) {
        seen += parcel.length;
        for (const each of parcel) if (each.bytes >= LARGE_BYTES) found.push({ slot, isHalf: false, ...each });
      }
    }
  } finally {
    sizes.close();
  }
  return { found, seen: Math.min(seen, keys), keys };
}
