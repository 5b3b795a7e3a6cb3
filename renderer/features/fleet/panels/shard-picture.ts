// Which shards the Overview draws, and how their slots are shaded. Pure.

import { worseHealth, type Health } from '../../../../shared/model/health.ts';
import type { Shard } from '../../../../shared/model/redis.ts';
import { slotsInRanges } from '../../../../shared/slots.ts';

/** A shard's slots are shaded in so many parts. */
const PARTS = 48;
const WORST_FIRST: readonly Health[] = ['critical', 'attention', 'unknown'];

export function healthOfShard({ primary, replicas }: Shard): Health {
  return replicas.reduce((worst, { health }) => worseHealth(worst, health), primary.health);
}

/** Those that are not healthy: the worst first, and within a rank a dead primary, then a dead replica. */
export function unhealthyShards(shards: readonly Shard[]): readonly Shard[] {
  const rank = (shard: Shard): number =>
    WORST_FIRST.indexOf(healthOfShard(shard)) * 3 +
    (shard.primary.presence === 'down' ? 0 : shard.replicas.some(({ presence }) => presence === 'down') ? 1 : 2);
  return shards.filter((shard) => healthOfShard(shard) !== 'healthy').sort((a, b) => rank(a) - rank(b));
}

/** By shard: the traffic of each part of its slots, as a share of the busiest part of the cluster. Null without any traffic. */
export function slotTrafficByShard(
  shards: readonly Shard[],
  weights: readonly (number | null)[],
): ReadonlyMap<number, readonly number[]> | null {
  const means = shards.map(({ index, primary }) => {
    const slots = [...slotsInRanges(primary.ranges)];
    const count = Math.min(PARTS, slots.length);
    const parts = Array.from({ length: count }, (_, part) =>
      slots.slice(Math.floor((part * slots.length) / count), Math.floor(((part + 1) * slots.length) / count)),
    );
    return [
      index,
      parts.map((part) => part.reduce((sum, slot) => sum + (weights[slot] ?? 0), 0) / part.length),
    ] as const;
  });
  const most = Math.max(0, ...means.flatMap(([, parts]) => parts));
  return most === 0 ? null : new Map(means.map(([index, parts]) => [index, parts.map((mean) => mean / most)]));
}
