import assert from 'node:assert/strict';
import { test } from 'node:test';
import { predictLimitReachedMs } from './outlook.ts';

const HOUR_MS = 3_600_000;
const over = (values: readonly number[]) => values.map((value, hour) => ({ atMs: hour * HOUR_MS, value }));

test('what fills steadily is full when the line says so', () => {
  const free = over(Array.from({ length: 25 }, (_, hour) => 1000 - hour * 10 + (hour % 2)));
  assert.ok(Math.abs(predictLimitReachedMs(free, 0)! / HOUR_MS - 100) < 2);
  const used = over(Array.from({ length: 25 }, (_, hour) => 500 + hour * 10));
  assert.equal(predictLimitReachedMs(used, 1000)! / HOUR_MS, 50);
});

test('nothing is said of what stands still, moves away, goes up and down, or was hardly seen', () => {
  assert.equal(predictLimitReachedMs(over(Array.from({ length: 25 }, () => 7)), 100), null);
  assert.equal(predictLimitReachedMs(over(Array.from({ length: 25 }, (_, hour) => hour)), 0), null);
  assert.equal(
    predictLimitReachedMs(over(Array.from({ length: 48 }, (_, hour) => Math.sin(hour) * 100 + hour)), 1000),
    null,
  );
  assert.equal(predictLimitReachedMs(over([1, 2, 3]), 100), null);
});
