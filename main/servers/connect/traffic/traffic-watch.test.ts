import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EVER_FAILED, growsFasterThan, REFUSALS, TrafficWatch } from './traffic-watch.ts';

const RULES = { symptoms: [growsFasterThan('redis.client-errors', 'errors', 1)] };

/** One process of `marsad fleet`, which polls until it is sure. Returns how long it sampled, and what it found. */
function fleet(stored, errorsAt, life = 'first') {
  const store = { of: (server) => stored.get(server), note: (server, settled) => stored.set(server, settled) };
  const watch = new TrafficWatch(RULES, store);
  for (let atMs = 0; ; atMs += 1000) {
    const counters = () => new Map(['errors', EVER_FAILED].map((name) => [name, errorsAt(atMs)]));
    const { isMeasuring, symptoms = [] } = watch.take({ server: 'a:1', atMs, life, counters });
    if (!isMeasuring) return [atMs, symptoms.length];
  }
}

test('old errors make only the first call wait, and one new error, a reset or a restart makes the next wait again', () => {
  const stored = new Map();
  const calls = [[500], [500], [501], [501], [3], [3], [3, 'second']];
  const waited = calls.map(([errors, life]) => fleet(stored, () => errors, life)[0]);
  assert.deepEqual(waited, [2000, 0, 2000, 0, 2000, 0, 2000]);
});

test('errors that go on are found by every call, also after a quiet one', () => {
  const stored = new Map();
  fleet(stored, () => 500);
  for (const before of [510, 600]) assert.equal(fleet(stored, (atMs) => before + atMs / 100)[1], 1);
});

test('refusals count as settled once a call has seen them stop, and until there is another', () => {
  const stored = new Map();
  const store = { of: (server) => stored.get(server), note: (server, settled) => stored.set(server, settled) };
  const isSettledAtFirst = ([first, second]) => {
    const watch = new TrafficWatch(RULES, store);
    const poll = (atMs, count) =>
      watch.take({ server: 'a:1', atMs, life: '', counters: () => new Map([[REFUSALS, count]]) });
    poll(0, first);
    const { areRefusalsSettled } = watch;
    poll(1000, second);
    return areRefusalsSettled;
  };
  const calls = [
    [4, 5],
    [5, 5],
    [5, 5],
    [6, 6],
    [6, 6],
  ];
  assert.deepEqual(calls.map(isSettledAtFirst), [false, false, true, false, true]);
});
