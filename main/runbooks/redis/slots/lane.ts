// Moves slots from one primary to another, group after group, until something is not as it was when the nodes were asked.
//
// The order of calls is that of the Redis Cluster specification. The new owner is told last of all that it owns a slot, when the old one has no
// key of it left: told earlier, the old one would delete what it still has.

import type { Clock } from '../../../../shared/clock.ts';
import { appError } from '../../../kit/app-error.ts';
import { toRedisError } from '../../../redis/errors.ts';
import type { CommandPipe, KeyPipe, RedisAccess, RedisCommand } from '../../../redis/redis-access.ts';
import { openAt, ownerSeenBy, type NodeWords } from './cluster-words.ts';
import { untilReceiverWins } from './epochs.ts';
import { Handover, sendAll, setSlot } from './handover.ts';
import { migrateKeys, type OpenRoute, type Route } from './migrate-keys.ts';
import { moveNatively } from './native/move.ts';
import { paceAt, type Pace, type Parcel } from './pace.ts';
import type { Pair } from './pairs.ts';
import { copyWatch } from './receiver-copy.ts';
import { countKeys, sizedKeysIn } from './slot-keys.ts';

/** At most so many slots are open between two nodes at a time. Commands on several keys of an open slot may get TRYAGAIN. */
export const OPEN_AT_ONCE = 32;
/** Of a group that has more, the keys are read and held bit by bit. */
const KEYS_AT_ONCE = 5000;
/** A key of this size stops both servers for so long that the cluster may take them for dead. */
export const LARGE_BYTES = 50_000_000;
/** Longer than the owner itself waits for the receiver. */
const SILENCE_MS = 15_000;
const SILENCE_OF_LARGE_MS = 600_000;

/** A slot stays where it is because of this key. */
export interface LargeKey {
  readonly slot: number;
  readonly key: Buffer;
  readonly bytes: number;
  /** The slot was open already: some of its keys may have moved. */
  readonly isHalf: boolean;
}

export interface LaneOptions {
  readonly redis: RedisAccess;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Is called between two groups of slots, when none is open. */
  untilContinued(): Promise<void>;
  /** `bytes`: what these keys took at their owner; null: not known. */
  onMoved(keys: number, bytes: number | null): void;
  onReplaced(key: Buffer): void;
  /** Slots with a large key are put there, and not moved; null: they are moved as well. */
  readonly staying: Map<number, LargeKey> | null;
  /** Asked between two groups: true if somebody else waits for one of the two nodes. */
  isEnough(): boolean;
  onGroup(): void;
}

interface Lane extends OpenRoute {
  readonly target: CommandPipe;
  readonly sizes: KeyPipe;
  readonly pace: Pace;
  readonly handover: Handover;
  readonly signal: AbortSignal;
}

export async function moveAlong({ from, to, slots }: Pair, options: LaneOptions): Promise<void> {
  const address = from.sees.find(({ id }) => id === to.id);
  if (address === undefined) throw newsUnderWay(to.id);
  const { redis, clock, signal, onMoved, onReplaced } = options;
  const route: Route = { redis, clock, from: from.id, to: to.id, address, onMoved, onReplaced };
  const isOpen = slots.some((slot) => openAt(from, slot) ?? openAt(to, slot));
  const untilCopied = copyWatch(route, to, signal);
  if (!isOpen) await options.untilContinued().then(untilCopied);
  await untilReceiverWins(route, signal);
  if (!isOpen && (await moveNatively(route, slots, signal))) return options.onGroup();
  const silenceMs = options.staying === null ? SILENCE_OF_LARGE_MS : SILENCE_MS;
  const groups = groupsOf(slots, await countKeys(redis, from.id, slots));
  const pipes: (CommandPipe | KeyPipe)[] = [];
  const opened = async <Pipe extends CommandPipe | KeyPipe>(opening: Promise<Pipe>): Promise<Pipe> => {
    const pipe = await opening;
    pipes.push(pipe);
    return pipe;
  };
  try {
    const source = await opened(redis.openPipe(from.id, { silenceMs }));
    const target = await opened(redis.openPipe(to.id, { silenceMs }));
    const sizes = await opened(redis.openKeyPipe(from.id, 'primary', { silenceMs }));
    const pace = await paceAt(sizes);
    const lane: Lane = { ...route, source, target, sizes, pace, signal, handover: new Handover(route, target) };
    for (const group of groups) {
      signal.throwIfAborted();
      await options.untilContinued();
      // An open slot does not wait: clients feel it.
      if (!group.some((slot) => openAt(from, slot) ?? openAt(to, slot))) await untilCopied();
      const keys = await sizedKeysIn(sizes, group, pace);
      await moveGroup(lane, { from, to, slots: group }, keys, options.staying);
      options.onGroup();
      if (options.isEnough()) break;
    }
  } finally {
    for (const pipe of pipes) pipe.close();
  }
}

export function groupsOf(
  slots: readonly number[],
  counts: ReadonlyMap<number, number>,
): readonly (readonly number[])[] {
  const groups: number[][] = [];
  let keys = 0;
  for (const slot of slots) {
    const count = counts.get(slot) ?? 0;
    const group = groups.at(-1);
    if (group === undefined || group.length === OPEN_AT_ONCE || keys + count > KEYS_AT_ONCE) {
      groups.push([slot]);
      keys = count;
    } else {
      group.push(slot);
      keys += count;
    }
  }
  return groups;
}

/** No slot of it is open afterwards. */
async function moveGroup(
  lane: Lane,
  { from, to, slots: all }: Pair,
  found: ReadonlyMap<number, Parcel>,
  staying: LaneOptions['staying'],
): Promise<void> {
  if (staying !== null) keepLarge([from, to], found, staying);
  const slots = all.filter((slot) => !staying?.has(slot));
  await openSlots(lane, { from, to, slots });
  let keys = found;
  for (let left = slots; left.length > 0;) {
    await migrateKeys(
      lane,
      left.map((slot) => keys.get(slot) ?? []),
      lane.pace,
    );
    // It waits before the count: the handover must follow that at once.
    await untilReceiverWins(lane, lane.signal);
    left = await slotsWithKeys(lane.redis, from.id, left);
    if (left.length > 0) keys = await sizedKeysIn(lane.sizes, left, lane.pace);
  }
  // From here on it is the new owner's. It must hear of it first: only an importing node raises its epoch, by which the others believe it.
  await lane.handover.give(slots);
  // After its last slot it may be a replica already.
  await tell(lane, 'from', slots, 'NODE', to.id).catch(() => undefined);
}

function keepLarge(
  ends: readonly NodeWords[],
  found: ReadonlyMap<number, Parcel>,
  staying: Map<number, LargeKey>,
): void {
  for (const [slot, keys] of found) {
    const [large] = keys.filter(({ bytes }) => bytes >= LARGE_BYTES).toSorted((a, b) => b.bytes - a.bytes);
    const isHalf = ends.some((end) => openAt(end, slot) !== undefined);
    if (large !== undefined) staying.set(slot, { slot, isHalf, ...large });
  }
}

/**
 * The receiver first, so that it takes clients before anybody is sent to it. A mark that names a node which has lost the slot since is taken away;
 * the receiver must then hear who owns it now, which it does not believe while the mark is there.
 */
async function openSlots(lane: Lane, { from, to, slots }: Pair): Promise<void> {
  const stale = slots.filter((slot) => {
    const open = openAt(to, slot);
    return open !== undefined && (open.kind !== 'importing' || open.peer !== from.id);
  });
  if (stale.length > 0) {
    await tell(lane, 'to', stale, 'STABLE');
    throw newsUnderWay(to.id);
  }
  if (slots.some((slot) => !openAt(to, slot) && ownerSeenBy(to, slot) !== from.id)) throw newsUnderWay(to.id);
  await tell(lane, 'to', slots, 'IMPORTING', from.id);
  await tell(lane, 'from', slots, 'MIGRATING', to.id);
}

/** By the word of the owner itself, and only while it is one: a replica has no say, and its count may be behind. */
async function slotsWithKeys(redis: RedisAccess, owner: string, slots: readonly number[]): Promise<number[]> {
  const [role, ...counts] = await redis.pipeline(owner, [
    ['ROLE'],
    ...slots.map((slot): RedisCommand => ['CLUSTER', 'COUNTKEYSINSLOT', String(slot)]),
  ]);
  const isPrimary = Array.isArray(role) && String(role[0]) === 'master';
  if (!isPrimary || counts.some((count) => typeof count !== 'number')) throw newsUnderWay(owner);
  return slots.filter((_, index) => counts[index] !== 0);
}

/** `CLUSTER SETSLOT` for each of them. Throws the first refusal. */
function tell(lane: Lane, end: 'from' | 'to', slots: readonly number[], ...words: string[]): Promise<void> {
  const commands = slots.map((slot) => setSlot(slot, ...words));
  const pipe = end === 'from' ? lane.source : lane.target;
  return sendAll(pipe, commands, (refusal) => toRedisError(refusal, lane.redis.endpoint(lane[end])));
}

export const newsUnderWay = (node: string) => appError('conflict', 'redis.slots-changed-hands', { node });
