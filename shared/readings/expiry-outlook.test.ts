import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ttlQuantileMs,
  samplingMarginOfError,
  forecastTtlEffect,
  TTL_BUCKETS_MS,
  ttlBucketIndex,
  idleKeyBytes,
  type IdleTtlHistogramCell,
} from './expiry-outlook.ts';

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];

function cell(idleMs: number | null, expiryMs: number | null, keys: number): IdleTtlHistogramCell {
  return {
    idle: idleMs === null ? null : ttlBucketIndex(idleMs),
    expiry: expiryMs === null ? null : ttlBucketIndex(expiryMs),
    keys,
    bytes: keys * 100,
  };
}

test('a time lies before the first span that is longer', () => {
  assert.equal(ttlBucketIndex(0), 0);
  const spans = Object.values(TTL_BUCKETS_MS);
  assert.equal(spans[ttlBucketIndex(MINUTE)], 5 * MINUTE);
  assert.equal(spans[ttlBucketIndex(MINUTE - 1)], MINUTE);
  assert.equal(ttlBucketIndex(400 * DAY), spans.length);
});

const CELLS = [
  cell(10_000, null, 5), // in use, for ever
  cell(2 * DAY, null, 20), // forgotten
  cell(10_000, 30 * MINUTE - 1, 3), // expires by itself
  cell(10_000, 2 * DAY, 2), // much later
];

test('only keys without an expiry go, and only once their time is over', () => {
  assert.deepEqual(forecastTtlEffect(CELLS, { expiryMs: HOUR, afterMs: 30 * MINUTE }), {
    bytesNow: 3000,
    bytesAsIs: 2700,
    bytesThen: 2700,
    keysGone: 0,
    keysInUse: 0,
  });
  assert.deepEqual(forecastTtlEffect(CELLS, { expiryMs: HOUR, afterMs: DAY }), {
    bytesNow: 3000,
    bytesAsIs: 2700,
    bytesThen: 200,
    keysGone: 25,
    keysInUse: 5,
  });
  // Who was used two days ago is in use, for somebody who asks about a week.
  assert.equal(forecastTtlEffect(CELLS, { expiryMs: 7 * DAY, afterMs: 7 * DAY }).keysInUse, 25);
});

test('what nobody knows is not guessed', () => {
  const unknown = [cell(null, null, 5), cell(null, HOUR, 5)];
  assert.equal(forecastTtlEffect(unknown, { expiryMs: HOUR, afterMs: DAY }).keysInUse, null);
  assert.equal(forecastTtlEffect([cell(null, HOUR, 5)], { expiryMs: HOUR, afterMs: DAY }).keysInUse, 0);
  assert.equal(idleKeyBytes(unknown, DAY), null);
  assert.equal(idleKeyBytes(CELLS, DAY), 2000);
  assert.throws(() => forecastTtlEffect([], { expiryMs: 1234, afterMs: DAY }), RangeError);
});

test('the margin shrinks with the keys seen, and is 0 where all were', () => {
  assert.equal(samplingMarginOfError(50, 100, 100), 0);
  assert.equal(samplingMarginOfError(0, 0, 0), 0);
  assert.ok(samplingMarginOfError(0, 1_000_000, 10) > 150_000, 'none among ten says little');
  const [few, many] = [
    samplingMarginOfError(500_000, 1_000_000, 100),
    samplingMarginOfError(500_000, 1_000_000, 10_000),
  ];
  assert.ok(Math.abs(few - 98_058) < 10 && Math.abs(many - 9_998) < 10, `${few} ${many}`);
});

test('half of the keys and most of them expire within a span', () => {
  const counts = [0, 0, 6, 0, 3, 0, 0, 0, 0, 0, 0, 0, 1];
  assert.equal(ttlQuantileMs(counts, 0.5), TTL_BUCKETS_MS['15 min']);
  assert.equal(ttlQuantileMs(counts, 0.9), TTL_BUCKETS_MS['1 h']);
  assert.equal(ttlQuantileMs(counts, 1), Infinity);
  assert.equal(ttlQuantileMs([0, 0], 0.5), null);
});
