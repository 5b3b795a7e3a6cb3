import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  timeRangeAround,
  timeRangeRefreshKey,
  panTimeRange,
  timeRangeToParams,
  parseTimeRangeParams,
  zoomTimeRange,
  resolveTimeRange,
} from './range.ts';

const HOUR_MS = 3_600_000;

test('a range survives its address, and a broken address is the last hour', () => {
  for (const range of [{ lastMs: 900_000 }, { fromMs: 5 * HOUR_MS, toMs: 7 * HOUR_MS }])
    assert.deepEqual(parseTimeRangeParams(timeRangeToParams(range)), range);
  for (const parameters of [{}, { last: 'x' }, { last: '-5' }, { from: '9', to: '3' }, { from: '0', to: '1e18' }])
    assert.deepEqual(parseTimeRangeParams(parameters), { lastMs: HOUR_MS });
});

test('the newest time moves on in steps', () => {
  const spans = [0, 5_000, 9_000].map((ms) => resolveTimeRange({ lastMs: HOUR_MS }, 100 * HOUR_MS + 1 + ms));
  assert.equal(new Set(spans.map(({ toMs }) => toMs)).size, 1);
  assert.equal(spans[0]!.toMs - spans[0]!.fromMs, HOUR_MS);
});

test('going later ends at now, and widening it does, too', () => {
  const nowMs = 10 * HOUR_MS;
  const before = { fromMs: 7 * HOUR_MS, toMs: 9 * HOUR_MS };
  assert.deepEqual(panTimeRange(before, -1, nowMs), { fromMs: 6 * HOUR_MS, toMs: 8 * HOUR_MS });
  assert.deepEqual(panTimeRange(before, 1, nowMs), { lastMs: 2 * HOUR_MS });
  assert.deepEqual(zoomTimeRange(before, 0.5, nowMs), { fromMs: 7.5 * HOUR_MS, toMs: 8.5 * HOUR_MS });
  assert.deepEqual(zoomTimeRange(before, 2, nowMs), { lastMs: 4 * HOUR_MS });
});

test('the time around an event of just now is read again until it is over', () => {
  const span = timeRangeAround(HOUR_MS);
  const editions = (...seconds: number[]) =>
    new Set(seconds.map((each) => timeRangeRefreshKey(span, HOUR_MS + each * 1000))).size;
  assert.equal(editions(1, 5, 9), 1);
  assert.equal(editions(1, 11, 299, 301), 4);
  assert.equal(editions(301, 9_000), 1);
});
