// Gives every primary its share of slots, keys or memory, newcomers without slots included.

import { z } from 'zod';
import { formatAddress } from '../../../../shared/address.ts';
import { redisFigure, type RedisNode } from '../../../../shared/model/redis.ts';
import { SLOT_COUNT, slotsInRanges, toSlotRanges } from '../../../../shared/slots.ts';
import { appError } from '../../../kit/app-error.ts';
import { clusterReading } from '../../readings/cluster-reading.ts';
import { redisOf } from '../../../steps/shared-reading.ts';
import type { SlotSizes } from '../../../servers/redis/keys/slot-sizes.ts';
import type { RedisReading } from '../../../servers/redis/redis-access.ts';
import { defineRunbook } from '../../engine/runbook.ts';
import { choiceField, field, wordsIn } from '../../parts.ts';
import { LARGE_KEY_POLICIES } from '../move-slots/move-slots.ts';
import { sortedClusterPrimaries, toSlotMoveNode, type SlotMovePlanData } from '../slots/plan.ts';
import { countKeysInSlots } from '../slots/slot-keys.ts';
import { slotMoveSteps, planSlotMoves } from '../slots/steps.ts';
import {
  balanceSlots,
  isRebalancePlanStillGood,
  slotRebalanceWeight,
  type WeightedSlotOwner,
  type SlotTransfer,
} from './shares.ts';
import { acceptedSideEffects, ClientImpactPolicy, CLIENT_IMPACT_FIELD } from '../parity/findings.ts';
import { normaliseTypedInput } from '../../../../shared/input/typed-text.ts';

const BY = ['keys', 'memory', 'slots'] as const;

/** Differences below it are not worth a move. */
const THRESHOLD = 0.02;

export const redisRebalanceRunbook = defineRunbook({
  id: 'redis.rebalance',
  area: 'redis',
  effect: 'write',
  needs: { redisCommands: ['CLUSTER SETSLOT'], noOperatorOn: ['redis'] },
  intends: (data: SlotMovePlanData) => ['reduces-redundancy', ...acceptedSideEffects(data)],
  texts: wordsIn(import.meta.dirname, '../slots', '../parity'),
  fields: [
    choiceField('by', 'keys', BY),
    field('weights', 'list'),
    { ...choiceField('large', 'stay', LARGE_KEY_POLICIES), rare: true },
    CLIENT_IMPACT_FIELD,
  ],
  parameters: z.strictObject({
    by: z.enum(BY).default('keys'),
    weights: z.string().default(''),
    large: z.enum(LARGE_KEY_POLICIES).default('stay'),
    impact: ClientImpactPolicy,
  }),
  async plan(context, { by, weights, large, impact }) {
    const reading = await clusterReading(context);
    const owners = sortedClusterPrimaries(reading);
    const given = weightsOf(owners, weights);
    const keys = new Map(
      await Promise.all(
        owners.map(
          async ({ id, ranges }) => [id, await countKeysInSlots(redisOf(context), id, slotsInRanges(ranges))] as const,
        ),
      ),
    );
    const all = [...keys.values()].flatMap((counts) => [...counts.values()]).reduce((sum, count) => sum + count, 0);
    const holders = owners.map((owner) =>
      holderOf(reading, owner, {
        by,
        weights: given,
        keys: keys.get(owner.id)!,
        perSlot: Math.max(1, all) / SLOT_COUNT,
        sizes: context.slotSizes,
      }),
    );
    const best = balanceSlots(holders, THRESHOLD);
    if (best.length === 0) throw appError('bad_request', 'redis.is-balanced', { threshold: THRESHOLD });
    const question = JSON.stringify([by, weights, owners.map(({ id, ranges }) => [id, ranges])]);
    const transfers = steady(context.profile.id, { question, transfers: best }, holders);
    const moves = transfers.map(({ from, to, slots }) => ({
      from: toSlotMoveNode(reading, reading.nodes[from]!),
      to: toSlotMoveNode(reading, reading.nodes[to]!),
      ranges: toSlotRanges(slots),
      keys: slots.reduce((sum, slot) => sum + (keys.get(from)!.get(slot) ?? 0), 0),
    }));
    return planSlotMoves(context, { moves, movesLarge: large === 'move', impact });
  },
  steps: (data: SlotMovePlanData) => slotMoveSteps(data),
});

interface Proposal {
  /** What was asked for, and who owned which slots. */
  readonly question: string;
  readonly transfers: readonly SlotTransfer[];
}

/** The last one of each connection. */
const proposals = new Map<string, Proposal>();

/** Keys and memory change all the time, and a run starts only with the plan that was confirmed. So the last proposal stands while it is as good. */
function steady(profileId: string, best: Proposal, holders: readonly WeightedSlotOwner[]): readonly SlotTransfer[] {
  const last = proposals.get(profileId);
  if (last?.question === best.question && isRebalancePlanStillGood(holders, last.transfers, best.transfers, THRESHOLD))
    return last.transfers;
  proposals.set(profileId, best);
  return best.transfers;
}

/** `host:port=2`, parted by commas. Those that are not named have 1. */
function weightsOf(owners: readonly RedisNode[], written: string): ReadonlyMap<string, number> {
  const rules = written
    .split(',')
    .map((rule) => rule.trim())
    .filter(Boolean);
  return new Map(
    rules.map((rule) => {
      const [, name, weight] = /^(.+)=(\d{1,3}(?:\.\d{1,2})?)$/.exec(normaliseTypedInput(rule)) ?? [];
      const owner = owners.find((node) => node.id === name || formatAddress(node) === name);
      if (owner === undefined) throw appError('bad_request', 'redis.no-weight', { rule });
      return [owner.id, Number(weight)];
    }),
  );
}

interface Sharing {
  readonly by: (typeof BY)[number];
  readonly weights: ReadonlyMap<string, number>;
  /** How many keys this owner has in each slot. */
  readonly keys: ReadonlyMap<number, number>;
  /** How many keys a slot of the cluster has on average. */
  readonly perSlot: number;
  readonly sizes: SlotSizes | undefined;
}

function holderOf(
  { figures }: RedisReading,
  { id, ranges }: RedisNode,
  { by, weights, keys, perSlot, sizes }: Sharing,
): WeightedSlotOwner {
  const all = Math.max(
    1,
    [...keys.values()].reduce((sum, count) => sum + count, 0),
  );
  const isByMemory = by === 'memory';
  // What one key takes on this node. A scan knows it better than the server, which counts its buffers too.
  const bytesPerKey = isByMemory
    ? (seenMeanOf(keys, sizes) ?? (redisFigure(figures[id], 'usedMemoryBytes') ?? all) / all)
    : 1;
  const loadOf = (slot: number): number => {
    if (by === 'slots') return 1;
    const seenBytesPerKey = isByMemory ? (sizes?.meanOf(slot) ?? null) : null;
    return slotRebalanceWeight({ keys: keys.get(slot) ?? 0, average: perSlot, bytesPerKey, seenBytesPerKey });
  };
  return {
    id,
    weight: weights.get(id) ?? 1,
    slots: slotsInRanges(ranges).map((slot) => [slot, loadOf(slot)] as const),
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
