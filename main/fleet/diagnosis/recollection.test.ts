import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withMongo } from '../../../test/fixtures/fleet-problems.ts';
import { Recollection } from './recollection.ts';

test('the undo of a lab explains the elections before it, but no later one and no deletion', () => {
  const state = withMongo();
  const event = (kind: string, agoMs: number) => {
    const atMs = state.clock.atMs - agoMs;
    return { area: 'mongo', kind, fromMs: atMs - 1000, atMs };
  };
  const events = [event('new-primary', 40_000), event('dropped', 30_000), event('new-primary', 0)];
  const keptAfter = (labUndoneMs?: number) =>
    new Recollection({
      lifetime: { add() {} },
      memory: { outsidersOf: () => [], dismissed: () => ({}), events: () => events, shared: () => undefined },
      work: () => ({ labUndoneMs }),
    }).addTo(state).tallyEvents;
  assert.deepEqual(keptAfter(), events);
  assert.deepEqual(keptAfter(state.clock.atMs - 20_000), events.slice(1));
});

test('a drop is no loss if it took only scratch collections of a lab', () => {
  const state = withMongo();
  const { atMs } = state.clock;
  const drop = (names?: string[]) => ({ area: 'mongo', kind: 'dropped', fromMs: atMs, atMs, names });
  const events = [drop(['shop.lesson_stock']), drop(['shop.lesson_stock', 'shop.orders']), drop()];
  const { tallyEvents } = new Recollection({
    lifetime: { add() {} },
    memory: { outsidersOf: () => [], dismissed: () => ({}), events: () => events, shared: () => undefined },
    work: () => ({ isScratch: (name: string) => name.includes('.lesson_') }),
  }).addTo(state);
  assert.deepEqual(tallyEvents, events.slice(1));
});
