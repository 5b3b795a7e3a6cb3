// What is lost with a shard of which no server is left, and who gets its slots.

import { z } from 'zod';
import { formatAddress } from '../../../../shared/address.ts';
import type { RedisNode } from '../../../../shared/model/redis.ts';
import { countSlots, formatSlotRanges, type SlotRange } from '../../../../shared/slots.ts';
import { textsOf } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { lossWarning } from '../../../steps/make-steps.ts';
import { clusterReading } from '../../readings/cluster-reading.ts';
import type { RedisReading } from '../../../servers/redis/redis-access.ts';
import type { PlanDraft } from '../../../steps/step.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import { findNode } from '../failover/plan.ts';
import type { ServerName } from '../nodes/meeting.ts';
import type en from './en.json';
import { parameter } from '../../../../shared/input/parameter-form.ts';
import { countsFor } from '../../../../shared/backups/stores/own-sets.ts';

const text = textsOf<typeof en>();

export const GiveUpShardParameters = z.strictObject({
  node: parameter(z.string().min(1), { kind: 'redis-node' }),
  // Without it there is still a plan, whose check says what to type.
  consent: parameter(z.string().default(''), { required: true }),
});

export interface GiveUpShardPlanData {
  readonly primary: ServerName;
  /** All servers of the shard, its primary last. */
  readonly lost: readonly ServerName[];
  readonly ranges: readonly SlotRange[];
  readonly isConfirmed: boolean;
  /** Other nodes that do not answer. */
  readonly silent: readonly string[];
  /** The newest backup set with keys of Redis. */
  readonly set: string | null;
}

export async function planGiveUpShard(
  context: RunbookContext,
  { node: wanted, consent }: z.output<typeof GiveUpShardParameters>,
): Promise<PlanDraft<GiveUpShardPlanData>> {
  const reading = await clusterReading(context);
  if (reading.summary.mode !== 'cluster') throw appError('unsupported', 'redis.only-for-clusters');
  const primary = primaryOf(reading, findNode(reading, wanted));
  if (primary.ranges.length === 0)
    throw appError('bad_request', 'redis.owns-no-slots', { node: formatAddress(primary) });
  const shard = [...replicasOfLostPrimary(reading, primary), primary];
  const others = Object.values(reading.nodes).filter((node) => !shard.includes(node));
  const label = formatAddress(primary);
  const slots = countSlots(primary.ranges);
  const keys = reading.lastKeys?.[primary.id];
  const set = await newestSet(context);
  return {
    title: text('plan.title', { node: label, slots }),
    changes: [
      {
        where: label,
        now: text('now.primary', { slots, ranges: formatSlotRanges(primary.ranges) }),
        after: text('after.given'),
        seen: keys === undefined ? text('seen.unknown') : text('seen.keys', { keys }),
        removes: primary.id,
      },
      ...shard.slice(0, -1).map((replica) => ({
        where: formatAddress(replica),
        now: text('now.replica', { primary: label }),
        after: text('after.gone'),
        removes: replica.id,
      })),
    ],
    warnings: [lossWarning(text('warning.lost', { slots })), text('warning.returns')],
    wayBack: set === null ? null : text('wayBack', { set }),
    data: {
      primary: { id: primary.id, label },
      lost: shard.map((node) => ({ id: node.id, label: formatAddress(node) })),
      ranges: primary.ranges,
      isConfirmed: consent.trim() === label,
      silent: others.filter(({ presence }) => presence !== 'live').map(formatAddress),
      set,
    },
  };
}

function primaryOf({ nodes }: RedisReading, node: RedisNode): RedisNode {
  return node.role === 'primary' ? node : (nodes[node.primary ?? ''] ?? node);
}

export function replicasOfLostPrimary({ nodes }: RedisReading, { id }: Pick<RedisNode, 'id'>): readonly RedisNode[] {
  return Object.values(nodes).filter(({ role, primary }) => role === 'replica' && primary === id);
}

async function newestSet({ backups, profile }: RunbookContext): Promise<string | null> {
  const sets = profile.stores.length === 0 ? [] : await backups.list();
  return sets.find((set) => countsFor(set, profile.id) && set.redis !== null)?.id ?? null;
}
