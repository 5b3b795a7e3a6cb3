import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatSlotRanges, toSlotRanges } from '../../../../shared/slots.ts';
import { balanceSlots, isRebalancePlanStillGood, slotRebalanceWeight, type WeightedSlotOwner } from './shares.ts';

const holder = (id: string, from: number, count: number, load = 1, weight = 1): WeightedSlotOwner => ({
  id,
  weight,
  slots: Array.from({ length: count }, (_, index) => [from + index, load] as const),
});

/** Says what each node has afterwards. */
function after(holders: readonly WeightedSlotOwner[], threshold = 0.02): Record<string, number> {
  const loads = new Map(holders.flatMap(({ slots }) => slots));
  const has = new Map(holders.map(({ id, slots }) => [id, new Set(slots.map(([slot]) => slot))]));
  for (const { from, to, slots } of balanceSlots(holders, threshold))
    for (const slot of slots) {
      assert.ok(has.get(from)!.delete(slot), `${from} gives what it has`);
      has.get(to)!.add(slot);
    }
  return Object.fromEntries(
    [...has].map(([id, slots]) => [id, [...slots].reduce((sum, slot) => sum + loads.get(slot)!, 0)]),
  );
}

test('a newcomer gets its share from all others', () => {
  const holders = [holder('a', 0, 400), holder('b', 400, 400), holder('c', 800, 400), holder('new', 0, 0)];
  assert.deepEqual(after(holders), { a: 300, b: 300, c: 300, new: 300 });
});

test('a weight of 0 empties a node, one of 2 gives it twice as much', () => {
  assert.deepEqual(after([holder('a', 0, 300, 1, 0), holder('b', 300, 300), holder('c', 600, 300, 1, 2)]), {
    a: 0,
    b: 300,
    c: 600,
  });
});

/** Returns the holders as they are once the transfers are made. */
function balanced(holders: readonly WeightedSlotOwner[]): WeightedSlotOwner[] {
  const owners = new Map(balanceSlots(holders, 0.02).flatMap(({ to, slots }) => slots.map((slot) => [slot, to])));
  const all = holders.flatMap(({ id, slots }) => slots.map((slot) => ({ slot, owner: owners.get(slot[0]) ?? id })));
  const inOrder = all.toSorted((a, b) => a.slot[0] - b.slot[0]);
  return holders.map((each) => ({
    ...each,
    slots: inOrder.filter(({ owner }) => owner === each.id).map(({ slot }) => slot),
  }));
}

const rangesOf = (holders: readonly WeightedSlotOwner[]): string[] =>
  holders
    .filter(({ weight }) => weight > 0)
    .map(({ slots }) => formatSlotRanges(toSlotRanges(slots.map(([slot]) => slot))));

for (const newcomers of [['new'], ['new', 'newer']])
  test(`a cluster that grew by ${newcomers.length} and shrinks again has its ranges back, though clients wrote`, () => {
    const first = [holder('c', 4000, 2000), holder('a', 0, 2000), holder('b', 2000, 2000)];
    const grown = balanced([...first, ...newcomers.map((id) => holder(id, 0, 0))]);
    const later = grown.map((each): WeightedSlotOwner => ({
      id: each.id,
      weight: newcomers.includes(each.id) ? 0 : 1,
      slots: each.slots.map(([slot]) => [slot, slot % 700 === 0 && slot < 3000 ? 4 : 1]),
    }));
    assert.deepEqual(rangesOf(balanced(later)), rangesOf(first));
  });

test('a node gives the slots that border on the one who lacks some', () => {
  const whole = [holder('a', 0, 300), holder('b', 300, 300)];
  assert.deepEqual(rangesOf(balanced([holder('a', 0, 100), holder('b', 100, 500)])), rangesOf(whole));
});

test('whatever the map is like, all end near their shares, and an emptied node keeps nothing', () => {
  for (let round = 0; round < 200; round += 1) {
    const [count, run] = [3 + (round % 7), 1 + ((round * 37) % 900)];
    const ownerOf = (slot: number): number => (Math.floor(slot / run) ** 2 % 11) % count;
    const slots = Array.from({ length: 6000 }, (_, slot) => [slot, 1 + ((slot * round) % 5) / 7] as const);
    const holders = Array.from({ length: count }, (_, index): WeightedSlotOwner => ({
      id: String(index),
      weight: index === round % count ? 0 : 1,
      slots: slots.filter(([slot]) => ownerOf(slot) === index),
    }));
    const result = balanced(holders);
    assert.deepEqual(result[round % count]!.slots, [], `round ${round}`);
    assert.deepEqual(balanceSlots(result, 0.02), [], `round ${round}`);
  }
});

test('a node is emptied also where a heavy slot of another one has filled all who lacked some', () => {
  const heavy: WeightedSlotOwner = { id: 'a', weight: 1, slots: [...holder('a', 0, 40).slots, [40, 100]] };
  assert.equal(after([heavy, holder('b', 41, 1), holder('leaving', 100, 9, 1, 0)])['leaving'], 0);
});

test('a node with a few slots left is emptied, though all are near their shares', () => {
  const holders = [holder('a', 0, 1000), holder('b', 1000, 1000), holder('leaving', 2000, 2, 1, 0)];
  assert.equal(after(holders)['leaving'], 0);
});

test('small differences move nothing, and empty clusters neither', () => {
  assert.deepEqual(balanceSlots([holder('a', 0, 101), holder('b', 101, 100)], 0.02), []);
  assert.deepEqual(balanceSlots([holder('a', 0, 0), holder('b', 0, 0)], 0.02), []);
});

test('earlier transfers are as good after a small change of the loads, and not after a large one', () => {
  const holders = (load: number) => [holder('a', 0, 4000, load), holder('b', 4000, 1000)];
  const earlier = balanceSlots(holders(1), 0.02);
  assert.notDeepEqual(balanceSlots(holders(1.01), 0.02), earlier);
  assert.ok(isRebalancePlanStillGood(holders(1.01), earlier, balanceSlots(holders(1.01), 0.02), 0.02));
  assert.ok(!isRebalancePlanStillGood(holders(2), earlier, balanceSlots(holders(2), 0.02), 0.02));
});

test('loads count, not slots; a slot that weighs more than the surplus stays', () => {
  const heavy: WeightedSlotOwner = {
    id: 'a',
    weight: 1,
    slots: [
      [0, 10],
      [1, 10],
      [2, 100],
    ],
  };
  assert.deepEqual(after([heavy, { id: 'b', weight: 1, slots: [] }]), { a: 20, b: 100 });
});

test('a slot with large keys weighs more than one with as many small ones, once they were looked at', () => {
  const slot = { keys: 10, average: 0, bytesPerKey: 500 };
  assert.equal(slotRebalanceWeight({ ...slot, seenBytesPerKey: null }), 5000);
  assert.equal(slotRebalanceWeight({ ...slot, seenBytesPerKey: 9000 }), 90_000);
});
