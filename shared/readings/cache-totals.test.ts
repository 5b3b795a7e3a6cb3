import { deepEqual, equal } from 'node:assert/strict';
import { test } from 'node:test';
import { primaryRow, replicaRow } from '../../test/fixtures/redis-rows.ts';
import { cacheTotals, clusterHitRatioIfComplete, clusterSumIfComplete } from './cache-totals.ts';
import { REDIS_FIGURES, type FiguresRow } from '../model/redis.ts';
import type { RedisFigure } from './redis.ts';

const row = (figures: Partial<Record<RedisFigure, number>>): FiguresRow =>
  REDIS_FIGURES.map((name) => figures[name] ?? null);
const lookups = { hitsPerSecond: 9, missesPerSecond: 1, hitRatio: 0.9 };
const view = (second: Partial<Record<RedisFigure, number>>) => ({
  redisNodes: {
    a: primaryRow({ id: 'a', ranges: [{ from: 0, to: 99 }] }),
    b: primaryRow({ id: 'b', ranges: [{ from: 100, to: 16_383 }] }),
    copy: replicaRow({ id: 'copy', primary: 'a' }),
    deposed: primaryRow({ id: 'deposed', presence: 'down', ranges: [] }),
    old: primaryRow({ id: 'old', presence: 'gone' }),
  },
  redisFigures: {
    a: row({ opsPerSecond: 10, keys: 30, usedMemoryBytes: 7, maxMemoryBytes: 100, ...lookups }),
    b: row(second),
    copy: row({ opsPerSecond: 99, keys: 30 }),
    old: row({ keys: 1000 }),
  },
});

test('only nodes that hold data are added up', () => {
  const whole = view({ opsPerSecond: 5, keys: 10, usedMemoryBytes: 3, maxMemoryBytes: 100 });
  const { read, all, opsPerSecond, keys, maxMemoryBytes, evictedPerSecond } = cacheTotals(whole);
  deepEqual([read, all, opsPerSecond, keys, maxMemoryBytes, evictedPerSecond], [2, 2, 15, 40, 200, null]);
  deepEqual([clusterSumIfComplete(whole, 'keys'), clusterHitRatioIfComplete(whole)], [40, 0.9]);
});

test('with one node missing totals say so, and charts have a gap', () => {
  const part = view({});
  const { read, all, keys, hitRatio } = cacheTotals(part);
  deepEqual([read, all, keys, hitRatio], [1, 2, 30, 0.9]);
  deepEqual([clusterSumIfComplete(part, 'keys'), clusterHitRatioIfComplete(part)], [null, null]);
});

test('one node without maxmemory means no limit at all', () => {
  equal(cacheTotals(view({ maxMemoryBytes: 0 })).maxMemoryBytes, 0);
});
