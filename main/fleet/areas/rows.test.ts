import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keepSame, withPresence, type Seen } from './rows.ts';

test('what a tick did not change is the same row, and without any change the same table', () => {
  const before = { a: { slots: [1, 2] }, b: { slots: [3] } };
  assert.equal(keepSame(before, structuredClone(before)), before);
  const after = keepSame(before, { a: { slots: [1, 2] }, b: { slots: [4] } });
  assert.equal(after['a'], before.a);
  assert.deepEqual(after['b'], { slots: [4] });
});

test('a row that came or went is a change', () => {
  const before = { a: { slots: [1] } };
  assert.deepEqual(keepSame(before, {}), {});
  assert.deepEqual(keepSame(before, { a: { slots: [1] }, b: { slots: [2] } }), {
    a: { slots: [1] },
    b: { slots: [2] },
  });
});

test('a live server that says the same keeps its row, and one that says less does not', () => {
  const row: Seen & { announcedHost?: string } = { presence: 'live', lastSeenMs: 9, health: 'healthy', trouble: null };
  const before = { a: { ...row, lastSeenMs: 1, shardNumber: 0 }, b: { ...row, lastSeenMs: 1, announcedHost: 'far' } };
  const after = withPresence<typeof row>(before, { a: row, b: row }, { beforeMs: 8, nowMs: 9 }, {});
  assert.equal(after['a'], before.a);
  assert.deepEqual(after['b'], { ...row, lastSeenMs: 1 });
});
