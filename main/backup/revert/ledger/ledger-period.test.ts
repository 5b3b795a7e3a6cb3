// The whole period of a ledger: what is far above its usual count, and the window that the user chooses.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ZERO_REVERT_COUNTS } from '../../../../shared/model/revert.ts';
import {
  AT_MS,
  bulk,
  deletes,
  END_MS,
  judge,
  judgeWindow,
  PRICE,
  shapeOf,
  SHOP,
  traffic,
  WHOLE,
  type Write,
} from '../../../../test/fixtures/backup/ledger-writes.ts';
import { wholeGroupsOf } from '../earlier-reverts.ts';

const batchesAt = (...seconds: number[]) =>
  seconds.flatMap((second) => bulk(PRICE, 1000, AT_MS + 1000 * second, (id) => ({ id: 1000 * second + id })));

test('every batch of a throttled migration is unsure, however long it has run', () => {
  for (const [length, pause] of [
    [3, 20],
    [14, 20],
    [4, 70],
    [30, 3],
  ] as const) {
    const writes = batchesAt(...Array.from({ length }, (_, batch) => -pause * batch));
    assert.deepEqual(judge(writes, 'updates', WHOLE).unsure, [`products price updatedAt: ${writes.length - 1000}`]);
  }
});

test('deletes anywhere in the period are unsure, unless they are few or usual', () => {
  const unsureOf = (count: number, seconds: number[], usualPerSecond = 0) => {
    const others = seconds.flatMap((second) => bulk(deletes('users'), count, AT_MS + 1000 * second));
    return judge([...batchesAt(0), ...others, ...traffic(deletes('users'), usualPerSecond)], 'updates', WHOLE).unsure;
  };
  assert.deepEqual(unsureOf(80, [4, 8]), ['users: 160']);
  assert.deepEqual(unsureOf(80, [-12, -8, -4, 4]), ['users: 320']);
  assert.deepEqual(unsureOf(80, [-240]), ['users: 80']);
  assert.equal(unsureOf(80, [25], 5).length, 1, "amid the application's");
  assert.deepEqual(unsureOf(1, [-200, -40]), []);
  assert.deepEqual(unsureOf(700, [-290, -230, -170, -110, -50, 10]), [], 'the TTL monitor');
});

test('other unusual writes far from the event are listed, and can be chosen', () => {
  const writes = [...SHOP, ...batchesAt(0), ...bulk(shapeOf('plans', 'update', 'session', 'tax'), 20, AT_MS + 22_000)];
  const { id, verdict, count, usualCount } = judge(writes, 'updates', WHOLE).ledger.groups[1]!;
  assert.deepEqual([verdict, count, usualCount], ['kept', 20, 0]);
  assert.equal(judge(writes, 'updates', WHOLE, { take: [id] }).taken[1], 'plans tax: 20');
});

test('a window selects to the millisecond, and what it leaves out is unsure', () => {
  const window = { fromMs: AT_MS - 20_000 + 13, toMs: AT_MS + 46 };
  const { taken, unsure } = judge([...SHOP, ...batchesAt(-40, -20, 0)], 'updates', WHOLE, { window });
  assert.deepEqual([taken, unsure], [['products price updatedAt: 1340'], ['products price updatedAt: 1660']]);
});

test('a slow updateMany is one event across its stalls, and two quick ones are two', () => {
  const takenOf = (stepMs: number) => {
    const atMs = (id: number) => AT_MS + Math.floor(id * stepMs) + 4000 * Math.floor(id / 300);
    return judge(
      bulk(PRICE, 900, 0, (id) => ({ atMs: atMs(id), values: { price: 0 } })),
      'updates',
      WHOLE,
    ).taken;
  };
  assert.deepEqual([20, 0.1].flatMap(takenOf), ['products price updatedAt: 900', 'products price updatedAt: 300']);
});

test('batches may go on until they have rested for longer than between them', () => {
  const last = (END_MS - AT_MS) / 1000 - 2;
  const mayGoOn = (...seconds: number[]) => judge(batchesAt(...seconds), 'updates', WHOLE).ledger.mayGoOn;
  assert.deepEqual([mayGoOn(0), mayGoOn(0, 5, 10), mayGoOn(0, last / 2, last)], [false, false, true]);
});

test('batches that reach an edge of the period are reported, unless the log ends there', () => {
  const [first, last] = [2 - AT_MS / 1000, (END_MS - AT_MS) / 1000 - 2];
  const edgeOf = (wanted, ...seconds: number[]) => {
    const { reachesEdge = false, mayGoOn } = judge(batchesAt(...seconds), 'updates', WHOLE, { wanted }).ledger;
    return { reachesEdge, mayGoOn };
  };
  const [cut, whole] = [{ fromMs: 0, toMs: END_MS }, undefined];
  assert.deepEqual(edgeOf(cut, first, first / 2, 0), { reachesEdge: true, mayGoOn: false });
  assert.deepEqual(edgeOf(cut, 0, last / 2, last), { reachesEdge: true, mayGoOn: false });
  assert.deepEqual(edgeOf(cut, -5, 0, 5), { reachesEdge: false, mayGoOn: false });
  assert.equal(edgeOf(whole, first, first / 2, 0).reachesEdge, false);
});

test("deletes that go on during a revert are not taken for the revert's own", () => {
  const writes = [
    ...bulk(deletes('users'), 3000),
    ...bulk(shapeOf('users', 'insert', 'command'), 3000, AT_MS + 9000),
    ...bulk(deletes('users'), 50, AT_MS + 9100),
  ];
  const families = { users: { ...ZERO_REVERT_COUNTS, reverted: 3000 } };
  const reverts = [{ runId: 'a', fromMs: AT_MS + 9000, toMs: AT_MS + 9400, families }];
  assert.deepEqual(judge(writes, 'deletes', WHOLE, { reverts }).unsure, ['users: 50']);
});

test('usual deletes that arrive at once after a stall are kept', () => {
  const stalled = traffic(deletes('carts'), 20).map((write) =>
    write.atMs > 70_000 && write.atMs < 80_000 ? { ...write, atMs: 80_000 } : write,
  );
  assert.deepEqual(judge([...batchesAt(0), ...stalled], 'updates', WHOLE).unsure, []);
});

test('further updates like those that the user has added are unsure', () => {
  const taxes = [1000, 25_000].flatMap((ms) => bulk(shapeOf('plans', 'update', 'command', 'tax'), 20, AT_MS + ms));
  const { taken, unsure } = judge([...batchesAt(0), ...taxes], 'updates', WHOLE, { take: ['unsure'] });
  assert.deepEqual([taken[1], unsure], ['plans tax: 20', ['plans tax: 20']]);
});

test('deletes that a window has taken back are listed as reverted, after the groups that can be chosen', () => {
  const late = bulk(shapeOf('plans', 'update', 'command', 'tax'), 20, AT_MS + 25_000);
  const writes = [...bulk(deletes('users'), 400, 10_000), ...batchesAt(0), ...late];
  const { groups } = judgeWindow(writes, { fromMs: 9000, toMs: 11_000 });
  const reverts = [{ runId: 'a', fromMs: 20_000, toMs: 21_000, families: {}, taken: wholeGroupsOf({ groups }) }];
  const { ledger } = judge(writes, 'updates', WHOLE, { reverts });
  assert.deepEqual(
    ledger.groups.map(({ reason }) => reason),
    ['event', 'outside', 'reverted'],
  );
  const leftOut = { ...groups[0]!, shapeId: 'other keys', verdict: 'kept' as const };
  assert.deepEqual(wholeGroupsOf({ groups: [...groups, leftOut] }), []);
});

test('traffic that spans a short log is usual, and deletes that begin with the event are not', () => {
  const unsureOf = (others: readonly Write[]) =>
    judge([...bulk(PRICE, 3000, 600), ...others], 'updates', [600, 900]).unsure;
  const carts = traffic(deletes('carts'), 20);
  assert.deepEqual(unsureOf([...SHOP, ...carts]), []);
  assert.equal(unsureOf(carts.filter(({ atMs }) => atMs > 600)).length, 1);
  assert.equal(unsureOf(carts.filter(({ atMs }) => atMs < 8000)).length, 1);
  assert.equal(unsureOf([...carts, ...bulk(deletes('carts'), 500, 40_000)]).length, 1);
});

test('like writes and deletes outside a typed window are unsure', () => {
  const writes = [...SHOP, ...batchesAt(-20, 0), ...bulk(deletes('users'), 80, AT_MS + 20_000)];
  const { groups } = judgeWindow(writes, { fromMs: AT_MS, toMs: AT_MS + 1000 });
  assert.deepEqual(
    groups.flatMap(({ verdict, container, count }) => (verdict === 'unsure' ? `${container}: ${count}` : [])),
    ['products: 1000', 'users: 80'],
  );
});
