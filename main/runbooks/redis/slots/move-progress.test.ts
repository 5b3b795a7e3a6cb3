import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Clock } from '../../../../shared/clock.ts';
import type { ReportedProgress } from '../../../steps/progress.ts';
import { createSlotMoveProgress } from './move-progress.ts';

function progressOf(expected: Parameters<typeof createSlotMoveProgress>[0]) {
  let nowMs = 0;
  const told: ReportedProgress[] = [];
  const clock: Clock = { now: () => nowMs, sleep: async () => undefined };
  const moved = createSlotMoveProgress(expected, { clock, progress: (progress) => void told.push(progress) });
  const after = (ms: number, keys: number, bytes: number | null): void => {
    nowMs += ms;
    moved.moved(keys, bytes);
  };
  return { told, after, moved };
}

test('the byte total adds measured bytes to an estimate of the rest, and is exact at the end', () => {
  const { told, after, moved } = progressOf({ keys: 100, bytesPerKey: 50 });
  after(0, 40, 4000);
  after(10, 10, 1000); // too soon to say anything
  after(200, 50, 5000);
  assert.deepEqual(
    told.map(({ done, total, detail }) => [done, total, detail?.key, detail?.values]),
    [
      [40, 100, 'progress.bytes', { done: 4000, total: 7000 }],
      [100, 100, 'progress.bytes', { done: 10_000, total: 10_000 }],
    ],
  );
  assert.deepEqual(moved.summary().values, { keys: 100, bytes: 10_000 });
});

test('the byte count is labelled as an estimate if the moved keys could not be measured', () => {
  const { told, after, moved } = progressOf({ keys: 100, bytesPerKey: 50 });
  after(0, 100, null);
  assert.equal(told[0]?.detail?.key, 'progress.estimated');
  assert.equal(moved.summary().key, 'act.movedAbout');
});

test('unmeasured bytes are not estimated without a sample', () => {
  const { told, after } = progressOf({ keys: 100, bytesPerKey: null });
  after(0, 10, 500);
  assert.deepEqual(told, [{ done: 10, total: 100, unit: 'keys', detail: null }]);
});
