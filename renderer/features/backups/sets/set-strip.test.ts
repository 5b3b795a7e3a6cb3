import { test } from 'node:test';
import assert from 'node:assert/strict';
import { backupChartBars } from './set-strip.ts';

const set = (id: string, finishedMs: number, more: object = {}) =>
  ({ id, profileId: 'shop', finishedMs, sizeBytes: 100, verified: null, proven: null, drill: null, ...more }) as never;

test('bars run with time, end with the newest set, and the smallest is still seen', () => {
  const bars = backupChartBars(
    [set('b', 2, { sizeBytes: 1000 }), set('a', 1, { sizeBytes: 0 }), set('c', 3, { sizeBytes: 500 })],
    2,
  );
  assert.deepEqual(
    bars.map((bar) => [bar.id, bar.height]),
    [
      ['b', 1],
      ['c', 0.5],
    ],
  );
  assert.ok(backupChartBars([set('a', 1, { sizeBytes: 0 })])[0]!.height > 0);
});
