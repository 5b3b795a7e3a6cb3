// Moves slots from primary to primary, whatever happens meanwhile. It holds no state of its own: again and again it asks all nodes who owns what
// and what is open, so it can go on after a crash, and after a failover at either end, where the servers stand.

import { hasSlot } from '../../../../shared/slots.ts';
import { appError } from '../../../kit/app-error.ts';
import {
  readClusterSlotViews,
  openSlotOnNode,
  findSlotOwner,
  slotOwnerSeenBy,
  currentShardPrimary,
  type ClusterSlotViews,
} from './cluster-views.ts';
import { closeUnmigratedSlots } from './close-untouched.ts';
import { migrateSlotsForPair, type PairMigrationOptions, type LargeKey } from './lane.ts';
import { disjointNodePairs, groupMovesByNodePair, type SlotMoveRequest } from './pairs.ts';
import { removeStrayKeyCopies, rewriteAofAfterSlotMove } from './remove-copies.ts';
import { AppError } from '../../../../shared/errors.ts';
import { HandoverWatch } from './safety/handover-watch.ts';

export const SLOT_MOVE_POLL_INTERVAL_MS = 200;
/** An election, or news that has to reach all nodes, takes at most this long. */
export const SLOT_MOVE_STALL_TIMEOUT_MS = 60_000;

export interface MoveSlotsOptions extends Omit<PairMigrationOptions, 'staying' | 'isEnough' | 'onGroup' | 'handovers'> {
  /** Their slots come last. Else a slot that holds one stays where it is, unless it is half moved. */
  readonly movesLarge: boolean;
  /** Without it, a half-moved slot with a large key is moved to its end. */
  readonly leavesHalf?: boolean;
  /** Hears of the slots whose handover met a failover of their source, however the move ends. */
  onDoubtful?(slots: readonly number[]): Promise<void>;
  /** A lane has failed, so keys may have moved that `onMoved` has not heard of. */
  onRetry?(): void;
  /** Is called around the moves of large keys; `bytes`: of the largest one. */
  aroundLarge(bytes: number, work: () => Promise<void>): Promise<void>;
}

/**
 * Rejects when the cluster gives it nothing to do for a minute, or refuses. What is moved stays moved; a slot of which some keys have moved stays
 * open, and the next run goes on with it.
 */
export async function moveSlots(
  wanted: readonly SlotMoveRequest[],
  options: MoveSlotsOptions,
): Promise<readonly LargeKey[]> {
  const handovers = new HandoverWatch(options.redis, options.clock);
  try {
    const staying = new Map<number, LargeKey>();
    await moveAll(wanted, staying, handovers, options);
    const going = [...staying.values()].filter(
      ({ isHalf }) => options.movesLarge || (isHalf && options.leavesHalf !== true),
    );
    if (going.length > 0) {
      const slots = new Set(going.map(({ slot }) => slot));
      const last = wanted.filter(({ slot }) => slots.has(slot));
      await options.aroundLarge(Math.max(...going.map(({ bytes }) => bytes)), () =>
        moveAll(last, null, handovers, options),
      );
    }
    return [...staying.values()].filter((large) => !going.includes(large));
  } catch (error) {
    const slots = wanted.map(({ slot }) => slot);
    await closeUnmigratedSlots(options.redis, slots).catch(() => undefined); // what went wrong first says more
    throw error;
  } finally {
    const doubtful = await handovers.doubtfulSlots();
    if (doubtful.length > 0) await options.onDoubtful?.(doubtful);
  }
}

async function moveAll(
  wanted: readonly SlotMoveRequest[],
  staying: Map<number, LargeKey> | null,
  handovers: HandoverWatch,
  options: MoveSlotsOptions,
): Promise<void> {
  const { redis, clock, signal } = options;
  let movedAtMs = clock.now();
  const onGroup = (): void => void (movedAtMs = clock.now());
  const onMoved = (keys: number, bytes: number | null): void => {
    // Keys that travel are progress, however long their group takes. Those of a native move may all be dropped again.
    if (bytes !== null || keys === 0) onGroup();
    options.onMoved(keys, bytes);
  };
  for (let left = wanted; ;) {
    const beganMs = clock.now();
    const words = await readClusterSlotViews(redis, signal);
    left = left.filter((move) => !staying?.has(move.slot) && !isDone(words, move));
    if (left.length === 0) break;
    const all = groupMovesByNodePair(words, left);
    const pairs = disjointNodePairs(all);
    let isOver = false;
    const isEnough = (): boolean => isOver && pairs.length < all.length;
    const lane = { ...options, staying, handovers, onGroup, onMoved, isEnough };
    const results = await Promise.allSettled(
      pairs.map((pair) => migrateSlotsForPair(pair, lane).finally(() => void (isOver = true))),
    );
    const failure = results.find((result) => result.status === 'rejected');
    const why: unknown = failure?.reason;
    if (isNonRetryableError(why)) throw why;
    if (failure !== undefined) options.onRetry?.();
    // Counted from when it began: servers may move a slot for long, and what breaks then is tried again.
    if (beganMs - movedAtMs > SLOT_MOVE_STALL_TIMEOUT_MS) throw why ?? noWay(left[0]!.slot);
    if (failure !== undefined || pairs.length === 0) await clock.sleep(SLOT_MOVE_POLL_INTERVAL_MS, signal);
  }
  // The marks of a slot that stays half moved lead clients to its keys.
  await clearUp(
    wanted.filter(({ slot }) => staying?.get(slot)?.isHalf !== true),
    options,
  );
}

/** True if the wanted node owns it. */
function isDone(words: ClusterSlotViews, { slot, to }: SlotMoveRequest): boolean {
  const receiver = currentShardPrimary(words, to.id, to.replicas);
  return receiver !== undefined && findSlotOwner(words, slot)?.id === receiver.id;
}

/** Each node is asked once more for what is left: marks of a mover that died or of a node that was away, and copies. */
async function clearUp(wanted: readonly SlotMoveRequest[], options: MoveSlotsOptions): Promise<void> {
  const { redis, signal } = options;
  const words = await readClusterSlotViews(redis, signal);
  await removeStrayKeyCopies(options, words, wanted);
  const slots = new Set(wanted.map(({ slot }) => slot));
  for (const node of words.primaries)
    for (const { slot, kind } of node.self.open) {
      const owner = findSlotOwner(words, slot);
      if (!slots.has(slot) || owner === undefined) continue;
      // A node that hears who owns the slot forgets that it was sending it, but not that it was waiting for it.
      const isDone = owner.id === node.id || kind === 'importing';
      await redis.pipeline(node.id, [
        ['CLUSTER', 'SETSLOT', String(slot), ...(isDone ? ['STABLE'] : ['NODE', owner.id])],
      ]);
    }
  await rewriteAofAfterSlotMove(options, words, wanted);
}

const noWay = (slot: number) => appError('unreachable', 'redis.slot-has-no-owner', { slot: String(slot) });

/** A refusal that no waiting mends. */
export function isNonRetryableError(error: unknown): boolean {
  return (
    error instanceof AppError && ['cancelled', 'denied', 'limited', 'unsupported', 'internal'].includes(error.code)
  );
}

export function isSlotMoved(words: ClusterSlotViews, { slot, to }: SlotMoveRequest): boolean {
  const receiver = currentShardPrimary(words, to.id, to.replicas);
  return (
    receiver !== undefined &&
    hasSlot(receiver.self.ranges, slot) &&
    words.primaries.every((node) => !openSlotOnNode(node, slot))
  );
}

/** True if every primary sends clients to the new owner. News of it takes seconds. */
export function isSlotOwnerAgreed(words: ClusterSlotViews, { slot, to }: SlotMoveRequest): boolean {
  const receiver = currentShardPrimary(words, to.id, to.replicas);
  return words.primaries.every((node) => slotOwnerSeenBy(node, slot) === receiver?.id);
}
