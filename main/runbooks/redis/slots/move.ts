// Moves slots from primary to primary, whatever happens meanwhile. It holds no state of its own: again and again it asks all nodes who owns what
// and what is open, so it can go on after a crash, and after a failover at either end, where the servers stand.

import { hasSlot } from '../../../../shared/slots.ts';
import { appError } from '../../../kit/app-error.ts';
import { clusterWords, openAt, ownerOf, ownerSeenBy, presentPrimary, type ClusterWords } from './cluster-views.ts';
import { closeUntouched } from './close-untouched.ts';
import { moveAlong, type LaneOptions, type LargeKey } from './lane.ts';
import { apart, pairsOf, type WantedMove } from './pairs.ts';
import { removeCopies, rewriteLogs } from './remove-copies.ts';
import { AppError } from '../../../../shared/errors.ts';

export const LOOK_AGAIN_MS = 200;
/** An election, or news that has to reach all nodes, takes at most this long. */
export const PATIENCE_MS = 60_000;

export interface MoveOptions extends Omit<LaneOptions, 'staying' | 'isEnough' | 'onGroup'> {
  /** Their slots come last. Else a slot that holds one stays where it is, unless it is half moved. */
  readonly movesLarge: boolean;
  /** Without it, a half-moved slot with a large key is moved to its end. */
  readonly leavesHalf?: boolean;
  /** Is called around the moves of large keys; `bytes`: of the largest one. */
  aroundLarge(bytes: number, work: () => Promise<void>): Promise<void>;
}

/**
 * Rejects when the cluster gives it nothing to do for a minute, or refuses. What is moved stays moved; a slot of which some keys have moved stays
 * open, and the next run goes on with it.
 */
export async function moveSlots(wanted: readonly WantedMove[], options: MoveOptions): Promise<readonly LargeKey[]> {
  try {
    const staying = new Map<number, LargeKey>();
    await moveAll(wanted, staying, options);
    const going = [...staying.values()].filter(
      ({ isHalf }) => options.movesLarge || (isHalf && options.leavesHalf !== true),
    );
    if (going.length > 0) {
      const slots = new Set(going.map(({ slot }) => slot));
      const last = wanted.filter(({ slot }) => slots.has(slot));
      await options.aroundLarge(Math.max(...going.map(({ bytes }) => bytes)), () => moveAll(last, null, options));
    }
    return [...staying.values()].filter((large) => !going.includes(large));
  } catch (error) {
    const slots = wanted.map(({ slot }) => slot);
    await closeUntouched(options.redis, slots).catch(() => undefined); // what went wrong first says more
    throw error;
  }
}

async function moveAll(
  wanted: readonly WantedMove[],
  staying: Map<number, LargeKey> | null,
  options: MoveOptions,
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
    const words = await clusterWords(redis, signal);
    left = left.filter((move) => !staying?.has(move.slot) && !isDone(words, move));
    if (left.length === 0) break;
    const all = pairsOf(words, left);
    const pairs = apart(all);
    let isOver = false;
    const isEnough = (): boolean => isOver && pairs.length < all.length;
    const lane = { ...options, staying, onGroup, onMoved, isEnough };
    const results = await Promise.allSettled(
      pairs.map((pair) => moveAlong(pair, lane).finally(() => void (isOver = true))),
    );
    const failure = results.find((result) => result.status === 'rejected');
    const why: unknown = failure?.reason;
    if (isFinal(why)) throw why;
    // Counted from when it began: servers may move a slot for long, and what breaks then is tried again.
    if (beganMs - movedAtMs > PATIENCE_MS) throw why ?? noWay(left[0]!.slot);
    if (failure !== undefined || pairs.length === 0) await clock.sleep(LOOK_AGAIN_MS, signal);
  }
  // The marks of a slot that stays half moved lead clients to its keys.
  await clearUp(
    wanted.filter(({ slot }) => staying?.get(slot)?.isHalf !== true),
    options,
  );
}

/** True if the wanted node owns it. */
function isDone(words: ClusterWords, { slot, to }: WantedMove): boolean {
  const receiver = presentPrimary(words, to.id, to.replicas);
  return receiver !== undefined && ownerOf(words, slot)?.id === receiver.id;
}

/** Each node is asked once more for what is left: marks of a mover that died or of a node that was away, and copies. */
async function clearUp(wanted: readonly WantedMove[], options: MoveOptions): Promise<void> {
  const { redis, signal } = options;
  const words = await clusterWords(redis, signal);
  await removeCopies(redis, words, wanted);
  const slots = new Set(wanted.map(({ slot }) => slot));
  for (const node of words.primaries)
    for (const { slot, kind } of node.self.open) {
      const owner = ownerOf(words, slot);
      if (!slots.has(slot) || owner === undefined) continue;
      // A node that hears who owns the slot forgets that it was sending it, but not that it was waiting for it.
      const isDone = owner.id === node.id || kind === 'importing';
      await redis.pipeline(node.id, [
        ['CLUSTER', 'SETSLOT', String(slot), ...(isDone ? ['STABLE'] : ['NODE', owner.id])],
      ]);
    }
  await rewriteLogs(options, words, wanted);
}

const noWay = (slot: number) => appError('unreachable', 'redis.slot-has-no-owner', { slot: String(slot) });

/** A refusal that no waiting mends. */
export function isFinal(error: unknown): boolean {
  return (
    error instanceof AppError && ['cancelled', 'denied', 'limited', 'unsupported', 'internal'].includes(error.code)
  );
}

export function isMoved(words: ClusterWords, { slot, to }: WantedMove): boolean {
  const receiver = presentPrimary(words, to.id, to.replicas);
  return (
    receiver !== undefined &&
    hasSlot(receiver.self.ranges, slot) &&
    words.primaries.every((node) => !openAt(node, slot))
  );
}

/** True if every primary sends clients to the new owner. News of it takes seconds. */
export function isAgreed(words: ClusterWords, { slot, to }: WantedMove): boolean {
  const receiver = presentPrimary(words, to.id, to.replicas);
  return words.primaries.every((node) => ownerSeenBy(node, slot) === receiver?.id);
}
