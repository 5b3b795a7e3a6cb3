// The steps of every run that moves slots.

import { formatAddress } from '../../../../shared/address.ts';
import { redisFigure } from '../../../../shared/model/redis.ts';
import { countSlots, formatRanges, hasSlot, slotsIn, toRanges } from '../../../../shared/slots.ts';
import { someOf, text } from '../../../../shared/text.ts';
import { clusterReading } from '../../../readings/cluster-reading.ts';
import { redisOf } from '../../../readings/shared-reading.ts';
import type { ActStep, CheckStep, Step, StepContext, VerifyStep } from '../../../runbook/runbook.ts';
import { check, offer } from '../../parts.ts';
import { clusterWords } from './cluster-words.ts';
import { expectedLoad } from './expected-load.ts';
import type { LargeKey } from './lane.ts';
import { largeKeysIn } from '../large-keys/large-keys.ts';
import { createMoveProgress } from './move-progress.ts';
import { isAgreed, isMoved, moveSlots } from './move.ts';
import { movesByItself } from './native/move.ts';
import { withPatience, puttingTimeoutsBack } from '../large-keys/node-timeout.ts';
import type { WantedMove } from './pairs.ts';
import { wantedOf, type MoveData } from './plan.ts';
import { countKeys } from './slot-keys.ts';
import { printableBytes } from '../../../redis/keys/key-name.ts';

/** What keys may fill of a receiver's maxmemory: beyond it, it evicts or refuses. */
const MOST_FULL = 0.9;
/** Kept in the journal and shown; the rest is only counted. */
const NAMED_KEYS = 20;
const SHOWN_BYTES = 120;
/** In the journal: slots that stay where they are, for a large key. */
export const STAYING = 'staying';

export function moveSteps(data: MoveData): readonly Step[] {
  return [
    ...[wellCheck(data), closedCheck(data), cleanCheck(data), roomCheck(data), largeCheck(data)],
    ...[moveAct(data), agreedVerify(data)],
  ];
}

/** A move tells all primaries that own slots, and its receivers. It can do without the others, and names them. */
function wellCheck({ moves }: MoveData): CheckStep {
  const receivers = new Set(moves.map(({ to }) => to.id));
  return check('well', async (context) => {
    const { summary, nodes } = await clusterReading(context);
    if (summary.state !== 'ok') return { ok: false, text: text('well.fail', { state: summary.state }) };
    const silent = Object.values(nodes).filter(({ presence }) => presence !== 'live');
    if (silent.length === 0) return { ok: true, text: text('well.ok', { nodes: summary.known }) };
    const needed = silent.filter(
      ({ id, role, ranges }) => role === 'primary' && (ranges.length > 0 || receivers.has(id)),
    );
    const names = someOf((needed.length > 0 ? needed : silent).map(formatAddress));
    return { ok: needed.length === 0, text: text(needed.length > 0 ? 'well.silent' : 'well.without', { names }) };
  });
}

/** Slots that somebody else has left open are for the repair: it looks at their keys first. */
function closedCheck(data: MoveData): CheckStep {
  return check('closed', async (context) => {
    const ends = endsOf(data);
    const nodes = Object.values((await clusterReading(context)).nodes);
    const open = new Set(
      nodes.flatMap(({ id, open: marks }) =>
        marks
          .filter(({ slot, peer }) => !(ends.get(slot)?.has(id) && ends.get(slot)?.has(peer)))
          .map(({ slot }) => slot),
      ),
    );
    if (open.size === 0) return { ok: true, text: text('closed.ok') };
    const offers = [offer('repair', 'redis.repair-slots')];
    return { ok: false, text: text('closed.not', { slots: [...open].slice(0, 10).join(', ') }), offers };
  });
}

/** Names, for each slot, the nodes between which this very move may have left it open. */
function endsOf({ moves }: MoveData): ReadonlyMap<number, ReadonlySet<string>> {
  return new Map(
    moves.flatMap(({ from, to, ranges }) => {
      const ends = new Set([from, to].flatMap(({ id, replicas }) => [id, ...replicas]));
      return slotsIn(ranges).map((slot) => [slot, ends] as const);
    }),
  );
}

/** What a receiver still has of a slot from earlier days would be read again, though clients deleted it long ago. */
function cleanCheck({ moves }: MoveData): CheckStep {
  return check('clean', async (context) => {
    const { nodes } = await clusterReading(context);
    const open = new Set(Object.values(nodes).flatMap((node) => node.open.map(({ slot }) => slot)));
    for (const { to, ranges } of moves) {
      if (nodes[to.id]?.role !== 'primary') continue; // it has a successor, which the run finds
      const counts = await countKeys(
        redisOf(context),
        to.id,
        slotsIn(ranges).filter((slot) => !open.has(slot)),
      );
      const old = [...counts].filter(([, keys]) => keys > 0).map(([slot]) => slot);
      if (old.length > 0 && !hasSlot(nodes[to.id]!.ranges, old[0]!))
        return {
          ok: false,
          text: text('clean.not', { node: to.label, slots: formatRanges(toRanges(old)).slice(0, 100) }),
        };
    }
    return { ok: true, text: text('clean.ok') };
  });
}

function roomCheck({ moves }: MoveData): CheckStep {
  return check('room', async (context) => {
    const { figures } = await clusterReading(context);
    for (const id of new Set(moves.map(({ to }) => to.id))) {
      const limit = redisFigure(figures[id], 'maxMemoryBytes');
      const used = redisFigure(figures[id], 'usedMemoryBytes') ?? 0;
      if (limit === null || limit === 0) continue;
      const coming = moves
        .filter(({ to }) => to.id === id)
        .reduce((sum, { from, keys }) => {
          const bytes = redisFigure(figures[from.id], 'usedMemoryBytes') ?? 0;
          return sum + (bytes * keys) / Math.max(1, redisFigure(figures[from.id], 'keys') ?? 1);
        }, 0);
      const node = moves.find(({ to }) => to.id === id)!.to.label;
      if (used + coming > limit * MOST_FULL)
        return { ok: false, text: text('room.not', { node, coming: Math.round(coming), used, limit }) };
    }
    return { ok: true, text: text('room.ok') };
  });
}

/** Names large keys before somebody agrees that they travel. It never blocks. */
function largeCheck({ moves, movesLarge }: MoveData): CheckStep {
  return check('large', async (context) => {
    const redis = redisOf(context);
    if (await movesByItself(redis, moves)) return { ok: true, text: text('large.native') };
    const { found, seen, keys } = await largeKeysIn(redis, moves, context.isConfirmed === true || 'runId' in context);
    if (found.length === 0)
      return { ok: true, text: text(seen < keys ? 'large.noneSeen' : 'large.none', { seen, keys }) };
    const names = someOf(found.map(largeName), NAMED_KEYS);
    return { ok: true, text: text(movesLarge ? 'large.move' : 'large.stay', { names, seen, keys }) };
  });
}

const largeName = ({ key, bytes }: LargeKey): string =>
  `${printableBytes(key, SHOWN_BYTES)} (${Math.round(bytes / 1_000_000)} MB)`;

const moveAct = (data: MoveData): ActStep =>
  puttingTimeoutsBack({
    kind: 'act',
    id: 'move',
    title: text('act.move'),
    commands: data.moves.map(({ from, to, ranges }) => ({
      where: from.label,
      command: `CLUSTER SETSLOT … MIGRATING, MIGRATE ${to.label}, CLUSTER SETSLOT … NODE   (${countSlots(ranges)}: ${formatRanges(ranges).slice(0, 200)})`,
    })),
    // Between two groups of slots none is open.
    cancellable: true,
    goesOn: true,
    async observe(context) {
      const words = await clusterWords(redisOf(context), context.signal).catch(() => null);
      if (words === null || words.primaries.length === 0) return 'unknown';
      return leftOf(context, data).every((move) => isMoved(words, move)) ? 'done' : 'not-done';
    },
    act: (context) => move(context, data),
  });

async function move(context: StepContext, data: MoveData) {
  const redis = redisOf(context);
  const wanted = wantedOf(data);
  const planned = { keys: data.moves.reduce((sum, { keys }) => sum + keys, 0), bytesPerKey: null };
  // While an owner is silent, what was planned must do. The move itself waits for it.
  const expected = await expectedLoad(redis, wanted, context.signal).catch(() => planned);
  const progress = createMoveProgress(expected, context);
  const replaced: Buffer[] = [];
  const staying = await moveSlots(wanted, {
    redis,
    clock: context.clock,
    signal: context.signal,
    movesLarge: data.movesLarge,
    untilContinued: () => context.untilContinued(),
    onMoved: (keys, bytes) => progress.moved(keys, bytes),
    onReplaced: (key) => void replaced.push(key),
    aroundLarge: (bytes, work) => withPatience(context, bytes, work),
  }).finally(() => nameReplaced(context, replaced));
  await nameStaying(context, staying);
  return progress.summary();
}

export async function nameStaying(context: StepContext, staying: readonly LargeKey[]): Promise<void> {
  await context.record(
    STAYING,
    staying.map(({ slot }) => slot),
  );
  for (const { slot, key, bytes } of staying)
    await context.missing(
      `slot-${slot}`,
      text('missing.large', { slot: String(slot), key: printableBytes(key, SHOWN_BYTES), bytes }),
    );
}

/** Of keys that were on both sides with different values, one copy is gone: the run does not end as if nothing had been. */
export async function nameReplaced(context: StepContext, keys: readonly Buffer[]): Promise<void> {
  if (keys.length === 0) return;
  const names = keys.slice(0, NAMED_KEYS).map((key) => printableBytes(key, SHOWN_BYTES));
  await context.missing('replaced', text('missing.replaced', { keys: keys.length, names: names.join(', ') }));
}

/** Leaves out the slots that stay because of a large key. */
function leftOf(context: StepContext, data: MoveData): readonly WantedMove[] {
  const staying = new Set((context.recorded(STAYING) ?? []) as readonly number[]);
  return wantedOf(data).filter(({ slot }) => !staying.has(slot));
}

const agreedVerify = (data: MoveData): VerifyStep => ({
  kind: 'verify',
  id: 'agreed',
  title: text('verify.agreed'),
  timeoutMs: 30_000,
  pollMs: 100,
  async read(context) {
    const words = await clusterWords(redisOf(context), context.signal);
    const wanted = leftOf(context, data);
    const left = wanted.filter((move) => !isMoved(words, move) || !isAgreed(words, move)).length;
    return { ok: left === 0, text: text('agreed.is', { done: wanted.length - left, all: wanted.length }) };
  },
});
