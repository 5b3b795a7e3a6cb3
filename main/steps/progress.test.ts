import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createMultiPartProgress, createProgressMeter, type ReportedProgress } from './progress.ts';

const at = (done: number, total: number | null = 1000) => ({ done, total, unit: 'bytes' as const, detail: null });

test('no rate is reported until enough time has passed to measure it', () => {
  const meter = createProgressMeter();
  assert.equal(meter(at(0), 0).perSecond, null);
  assert.equal(meter(at(10), 100).perSecond, null);
  const later = meter(at(100), 1000);
  assert.equal(later.perSecond, 100);
  assert.equal(later.remainingMs, 9000);
});

test('the rate follows a change of speed', () => {
  const meter = createProgressMeter();
  for (let second = 0; second <= 20; second += 1) meter(at(second * 100, 100_000), second * 1000);
  let last = meter(at(2000, 100_000), 20_000);
  for (let second = 21; second <= 40; second += 1)
    last = meter(at(2000 + (second - 20) * 1000, 100_000), second * 1000);
  assert.equal(last.perSecond, 1000);
});

test('no remaining time is estimated without a total or without progress', () => {
  const meter = createProgressMeter();
  meter(at(0, null), 0);
  assert.equal(meter(at(500, null), 1000).remainingMs, null);
  const still = createProgressMeter();
  still(at(5), 0);
  assert.equal(still(at(5), 5000).remainingMs, null);
});

test('the rate resets when progress restarts', () => {
  const meter = createProgressMeter();
  meter(at(0), 0);
  meter(at(900), 1000);
  assert.equal(meter(at(0), 1100).perSecond, null);
});

function told(): { readonly last: () => ReportedProgress; readonly report: (progress: ReportedProgress) => void } {
  let last: ReportedProgress | undefined;
  return { last: () => last!, report: (progress) => void (last = progress) };
}

test('progress counts finished and running parts, and lists only the running ones', () => {
  const { last, report } = told();
  const progress = createMultiPartProgress({ report, unit: 'bytes', total: 100, items: 'documents' });
  progress.begin('shop.orders', 60);
  progress.begin('shop.items', null);
  progress.add('shop.orders', 30, 3);
  progress.add('shop.items', 10, 1);
  assert.deepEqual([last().done, last().total], [40, 100]);
  assert.deepEqual(last().parts, [
    { name: 'shop.orders', done: 30, total: 60, items: { done: 3, unit: 'documents' } },
    { name: 'shop.items', done: 10, total: null, items: { done: 1, unit: 'documents' } },
  ]);
  progress.end('shop.items');
  assert.equal(last().done, 40);
  assert.deepEqual(
    last().parts?.map(({ name }) => name),
    ['shop.orders'],
  );
});

test('the progress of a part that restarts is not counted twice', () => {
  const { last, report } = told();
  const progress = createMultiPartProgress({ report, unit: 'bytes', total: 100 });
  progress.begin('a', 50);
  progress.add('a', 40);
  progress.begin('a', 50);
  progress.add('a', 10);
  assert.equal(last().done, 10);
});

test('the total grows when progress exceeds it', () => {
  const { last, report } = told();
  const progress = createMultiPartProgress({ report, unit: 'bytes', total: 10 });
  progress.begin('a', 5);
  progress.add('a', 20);
  assert.deepEqual([last().total, last().parts?.[0]?.total], [20, 20]);
});

test('each part of the progress has its own rate and remaining time', () => {
  const { last, report } = told();
  const meter = createProgressMeter();
  const progress = createMultiPartProgress({ report, unit: 'bytes', total: 4000 });
  progress.begin('slow', 1000);
  progress.begin('fast', 3000);
  meter(last(), 0);
  progress.add('slow', 100);
  progress.add('fast', 1000);
  const { parts } = meter(last(), 1000);
  assert.deepEqual(
    parts?.map(({ perSecond, remainingMs }) => [perSecond, remainingMs]),
    [
      [100, 9000],
      [1000, 2000],
    ],
  );
});
