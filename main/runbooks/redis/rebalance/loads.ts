// What each primary holds, slot by slot, in the unit that a rebalance is to share out.

import { redisFigure, type RedisNode } from '../../../../shared/model/redis.ts';
import { SLOT_COUNT, slotsInRanges } from '../../../../shared/slots.ts';
import type { SlotSizes } from '../../../servers/redis/keys/slot-sizes.ts';
import { redisOf } from '../../../steps/shared-reading.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import { clusterReading } from '../../readings/cluster-reading.ts';
import { sortedClusterPrimaries } from '../slots/plan.ts';
import { countKeysInSlots, sumOf } from '../slots/slot-keys.ts';
import { slotRebalanceWeight, type WeightedSlotOwner } from './shares.ts';

export const REBALANCE_UNITS = ['keys', 'memory', 'slots'] as const;

export interface RebalanceGoal {
  readonly by: (typeof REBALANCE_UNITS)[number];
  /** By node id. A node that is not named has 1. */
  readonly weights: Readonly<Record<string, number>>;
}

export interface ClusterLoads {
  /** By slot. */
  readonly keys: ReadonlyMap<number, number>;
  readonly present: readonly WeightedSlotOwner[];
  /** With an allowance in every slot for keys that are still to come. */
  readonly expected: readonly WeightedSlotOwner[];
}

export async function readClusterLoads(context: RunbookContext, { by, weights }: RebalanceGoal): Promise<ClusterLoads> {
  const reading = await clusterReading(context);
  const owners = sortedClusterPrimaries(reading);
  const counts = await Promise.all(
    owners.map(({ id, ranges }) => countKeysInSlots(redisOf(context), id, slotsInRanges(ranges))),
  );
  const keys = new Map(counts.flatMap((own) => [...own]));
  const sizes = by === 'memory' ? context.slotSizes : undefined;
  const holderOf =
    (average: number) =>
    ({ id, ranges }: RedisNode, place: number): WeightedSlotOwner => {
      const all = Math.max(1, sumOf(counts[place]!.values()));
      // A scan knows the size of a key better than the server, which counts its buffers too.
      const bytesPerKey =
        by === 'memory'
          ? (seenMeanOf(counts[place]!, sizes) ?? (redisFigure(reading.figures[id], 'usedMemoryBytes') ?? all) / all)
          : 1;
      const loadOf = (slot: number): number =>
        by === 'slots'
          ? 1
          : slotRebalanceWeight({
              keys: keys.get(slot) ?? 0,
              average,
              bytesPerKey,
              seenBytesPerKey: sizes?.meanOf(slot) ?? null,
            });
      return { id, weight: weights[id] ?? 1, slots: slotsInRanges(ranges).map((slot) => [slot, loadOf(slot)]) };
    };
  return {
    keys,
    present: owners.map(holderOf(0)),
    expected: owners.map(holderOf(Math.max(1, sumOf(keys.values())) / SLOT_COUNT)),
  };
}

/** Of one key in these slots; null where a scan has seen none. */
function seenMeanOf(keys: ReadonlyMap<number, number>, sizes: SlotSizes | undefined): number | null {
  let [bytes, seen] = [0, 0];
  for (const [slot, count] of keys) {
    const mean = sizes?.meanOf(slot) ?? null;
    if (mean === null) continue;
    bytes += mean * count;
    seen += count;
  }
  return seen === 0 ? null : bytes / seen;
}
