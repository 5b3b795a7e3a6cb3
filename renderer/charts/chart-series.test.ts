import { deepEqual, equal } from 'node:assert/strict';
import { test } from 'node:test';
import type { MetricHistoryState } from '../../shared/model/fleet.ts';
import {
  highestSeries,
  latestSeriesValue,
  seriesSvgPath,
  historyToChartRows,
  roundedChartEndMs,
} from './chart-series.ts';

const history: MetricHistoryState = {
  columns: [
    { subject: 'a', figure: 'lagMs' },
    { subject: 'b', figure: 'lagMs' },
  ],
  points: { '2': [2000, 7, null], '1': [1000, 5, 6], '9': [9000, 1, 2] },
};

test('rows come in time order, only what was asked for, and a pause breaks the line', () => {
  deepEqual(historyToChartRows(history, [{ subject: 'b', figure: 'lagMs' }], '5m'), [
    { atMs: 1000, s0: 6 },
    { atMs: 2000, s0: null },
    { atMs: 2001, s0: null },
    { atMs: 9000, s0: 2 },
  ]);
});

test('a series that is not there has no figures', () => {
  equal(
    historyToChartRows(history, [{ subject: 'gone', figure: 'lagMs' }], '5m').every((row) => row.s0 === null),
    true,
  );
});

test('the latest figure is the one of the newest point, not of the last row', () => {
  equal(latestSeriesValue(history, { subject: 'a', figure: 'lagMs' }), 1);
  equal(latestSeriesValue(history, { subject: 'a', figure: 'none' }), null);
  equal(latestSeriesValue(undefined, { subject: 'a', figure: 'lagMs' }), null);
});

test('a line breaks where there is no figure, a figure that stands alone is a dot, and what is older lies left of the chart', () => {
  const rows = [5_000, 10_000, 20_000, 30_000, 50_000].map((atMs, index) => ({
    atMs,
    s0: [4, 2, null, 0, 4][index] ?? null,
  }));
  equal(
    seriesSvgPath(rows, 0, { startMs: 10_000, endMs: 50_000, top: 4 }),
    'M-125.0 0.0h0L0.0 500.0M500.0 1000.0h0L1000.0 0.0',
  );
  equal(seriesSvgPath(rows.slice(2, 4), 0, { startMs: 10_000, endMs: 50_000, top: 4 }), 'M500.0 1000.0h0');
});

test('the right edge of a chart stands still for a twentieth of its window, and is never in the past', () => {
  equal(roundedChartEndMs(900_000, '5m'), 900_000);
  equal(roundedChartEndMs(900_001, '5m'), 915_000);
  equal(roundedChartEndMs(915_000, '5m'), 915_000);
});

test('of many series those that reached highest are drawn, in their own order', () => {
  const lagOf = (subject: string) => ({ subject, figure: 'lagMs' });
  deepEqual(highestSeries(history, [lagOf('a'), lagOf('b')], 2), [lagOf('a'), lagOf('b')]);
  deepEqual(highestSeries(history, [lagOf('b'), lagOf('nobody'), lagOf('a')], 2), [lagOf('b'), lagOf('a')]);
  deepEqual(highestSeries(history, [lagOf('b'), lagOf('b'), lagOf('a')], 1), [lagOf('a')]);
});
