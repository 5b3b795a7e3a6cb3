// Of two claims to a slot, the one with the higher config epoch wins, and the loser deletes its keys. A new owner raises its epoch only above those
// that it has heard of, and such news can take seconds. Any node that still believes in the former owner may then take the slot back for it.
//
// Source: Redis Cluster specification, "Hash slots configuration propagation" and "UPDATE messages, a closer look".

import { formatAddress } from '../../../../shared/address.ts';
import { hasSlot } from '../../../../shared/slots.ts';
import { appError } from '../../../kit/app-error.ts';
import { numericInfoField, parseInfo } from '../../../servers/redis/reading/parse-info.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import { readClusterSlotViews } from './cluster-views.ts';
import type { SlotMigrationRoute } from './migrate-keys.ts';
import { waitUntil } from '../../../../shared/errors/retry.ts';

const LOOK_AGAIN_MS = 20;
/** Then the move asks all nodes again: the roles may have changed. */
const PATIENCE_MS = 5000;

/** Resolves when the receiver would take a slot with a higher epoch than its owner has. Rejects with `conflict` where the news does not come. */
export async function waitForReceiverEpoch(
  { redis, clock, from, to }: Pick<SlotMigrationRoute, 'redis' | 'clock' | 'from' | 'to'>,
  signal: AbortSignal,
): Promise<void> {
  const hasHeard = async (): Promise<boolean> => {
    const [owner, receiver] = await Promise.all([epochsOf(redis, from), epochsOf(redis, to)]);
    return raised(receiver) > owner.own;
  };
  if (await waitUntil(hasHeard, { clock, signal, withinMs: PATIENCE_MS, pauseMs: LOOK_AGAIN_MS })) return;
  const names = { from: formatAddress(redis.endpoint(from)), to: formatAddress(redis.endpoint(to)) };
  throw appError('conflict', 'redis.epoch-not-heard', names);
}

interface Epochs {
  readonly own: number;
  /** The node has heard of none that is higher. */
  readonly heard: number;
}

async function epochsOf(redis: RedisAccess, id: string): Promise<Epochs> {
  const info = parseInfo(String(await redis.command(id, ['CLUSTER', 'INFO'])));
  return {
    own: numericInfoField(info, 'cluster_my_epoch') ?? 0,
    heard: numericInfoField(info, 'cluster_current_epoch') ?? 0,
  };
}

/** A node that knows of no higher epoch keeps its own. */
const raised = ({ own, heard }: Epochs): number => (own > 0 && own === heard ? own : heard + 1);

/**
 * Raises the epoch of a node that is to have these slots without a move. It cannot wait for news, because the network may be split. So no node may go
 * on naming another owner. The caller tells the primaries. Replicas take no SETSLOT: they forget the owner here, and believe the next claim.
 */
export async function bumpEpochForSlots(redis: RedisAccess, by: string, slots: readonly number[]): Promise<void> {
  await redis.command(by, ['CLUSTER', 'BUMPEPOCH']);
  const { followed, maps } = await readClusterSlotViews(redis);
  await Promise.all(
    [...followed.keys()].map(async (replica) => {
      const ofOthers = maps.get(replica)!.flatMap(({ id, ranges }) => (id === by ? [] : ranges));
      const wrong = slots.filter((slot) => hasSlot(ofOthers, slot));
      if (wrong.length > 0) await redis.command(replica, ['CLUSTER', 'DELSLOTS', ...wrong.map(String)]);
    }),
  );
}
