import { test } from 'node:test';
import assert from 'node:assert/strict';
import type { MetricHistoryState } from '../../../shared/model/fleet.ts';
import { aggregateHistorySeries } from './history-series.ts';

const COLUMNS = [
  { subject: 'cluster', figure: 'opsPerSecond' },
  { subject: 'cluster', figure: 'queriesPerSecond' },
];

test('a figure in the order of time; where it was not known there is a gap', () => {
  const history: MetricHistoryState = {
    columns: COLUMNS,
    points: { b: [200_000, null, 7], a: [50_000, 3, 9], c: [350_000, 5, 1] },
  };
  assert.deepEqual(aggregateHistorySeries(history, 'opsPerSecond'), [3, null, 5]);
  assert.deepEqual(aggregateHistorySeries(history, 'queriesPerSecond'), [9, 7, 1]);
});

test('a young line keeps its place in the window', () => {
  const history: MetricHistoryState = { columns: COLUMNS, points: { a: [0, 2, 0], b: [12_000, 4, 0] } };
  assert.deepEqual(aggregateHistorySeries(history, 'opsPerSecond'), [null, null, null, null, 2, 4]);
});

test('of several servers the line is the largest, and a long line keeps its peaks', () => {
  const columns = ['a', 'b'].map((subject) => ({ subject, figure: 'lagMs' }));
  const points = Array.from({ length: 300 }, (_, second) => [second, [second * 1000, 1, second === 101 ? 900 : null]]);
  const line = aggregateHistorySeries({ columns, points: Object.fromEntries(points) }, 'lagMs');
  assert.equal(line.length, 75);
  assert.deepEqual(new Set(line), new Set([1, 900]));
});

test('without a history there is no line', () => {
  assert.deepEqual(aggregateHistorySeries(undefined, 'opsPerSecond'), []);
});
