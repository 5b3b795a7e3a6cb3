import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REMOVED_SERVER_RETENTION_MS, roundFigureRows, updateServerPresence, type ObservedServer } from './rows.ts';

type Row = ObservedServer & { readonly slots?: readonly number[]; readonly announcedHost?: string };

const LIVE: Row = { presence: 'live', lastSeenMs: 9, health: 'healthy', trouble: null, role: 'primary' };
const DOWN: Row = { ...LIVE, presence: 'down' };

function after(before: Record<string, Row>, read: Record<string, Row>, nowMs = 9): Readonly<Record<string, Row>> {
  return updateServerPresence<Row>(before, read, { beforeMs: nowMs - 1, nowMs }, {});
}

test('what a tick did not change is the same row, and without any change the same table', () => {
  const read = { a: { ...LIVE, slots: [1, 2] }, b: DOWN, c: LIVE };
  const before = after(after({}, read), { a: read.a, b: DOWN });
  assert.equal(before['c']?.presence, 'gone');
  assert.equal(after(before, structuredClone({ b: DOWN, a: read.a }), 20), before, 'in whatever order they are read');
  const changed = after(before, { a: { ...LIVE, slots: [1] }, b: DOWN }, 20);
  assert.deepEqual(changed['a']?.slots, [1]);
  assert.equal(changed['b'], before['b']);
});

test('a row that came, or that left long ago, is a change', () => {
  const before = after({}, { a: LIVE });
  assert.deepEqual(Object.keys(after(before, { a: LIVE, b: LIVE })), ['a', 'b']);
  assert.deepEqual(after(after(before, {}), {}, 2 * REMOVED_SERVER_RETENTION_MS), {});
});

test('the very same row of a reading is live again after a tick in which it was late', () => {
  const late = after(after({}, { a: LIVE }), { a: { ...LIVE, presence: 'late' } }, 20);
  assert.deepEqual(after(late, { a: LIVE }, 30), { a: { ...LIVE, lastSeenMs: 30 } });
});

test('a primary keeps the number of its shard, and a server loses what it does not say any more', () => {
  const had = { ...LIVE, lastSeenMs: 1, shardNumber: 0 };
  const before = { a: had, b: had, c: { ...LIVE, lastSeenMs: 1, announcedHost: 'far' } };
  const now = after(before, { a: LIVE, b: { ...LIVE, role: 'replica' }, c: LIVE });
  assert.equal(now['a'], had);
  assert.deepEqual(now['b'], { ...LIVE, role: 'replica', lastSeenMs: 1 });
  assert.deepEqual(now['c'], { ...LIVE, lastSeenMs: 1 });
});

test('a figure is rounded to what anybody can read of it', () => {
  const readings = [{ as: 'rate' }, { as: 'percent' }, { as: 'ratio' }, { as: 'bytes', grain: 1000 }] as const;
  const rows = { a: [0.349, 0.91349, 1.236, 1499], b: [10.6, null, 0, 1500] };
  assert.deepEqual(roundFigureRows(rows, readings), { a: [0.3, 0.913, 1.24, 1000], b: [11, null, 0, 2000] });
});
