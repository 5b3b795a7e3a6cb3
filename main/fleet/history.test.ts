import { test } from 'node:test';
import assert from 'node:assert/strict';
import { METRIC_HISTORY_TABLES, type FleetState } from '../../shared/model/fleet.ts';
import { applyStreamPatch } from '../../shared/wire/patch.ts';
import { allRead, nodeId, redisFigures, redisReading, stateAfter } from '../../test/fixtures/fleet-rows.ts';
import { createChartHistory } from './history.ts';
import { createHistoryRing } from './history-ring.ts';

const lag = [{ subject: 'a', figure: 'lagMs' }];
const valuesOf = (ring: ReturnType<typeof createHistoryRing>): readonly (readonly (number | null)[])[] =>
  Object.values(ring.live.get().state.points);

test('a point is the mean of what was read in its span, at the start of the span', () => {
  const ring = createHistoryRing({ secondsPerPoint: 5, capacity: 10 });
  for (const [atMs, value] of [
    [10_000, 1],
    [11_000, 2],
    [12_000, null],
    [14_900, 6],
    [15_100, 7],
  ] as const) {
    ring.add(atMs, 1000, { columns: lag, values: [value] });
  }
  assert.deepEqual(valuesOf(ring), [
    [10_000, 3],
    [15_000, 7],
  ]);
});

test('no figure is null, never zero and never the last one', () => {
  const ring = createHistoryRing({ secondsPerPoint: 1, capacity: 10 });
  ring.add(1000, 1000, { columns: lag, values: [4] });
  ring.add(2000, 1000, { columns: lag, values: [null] });
  assert.deepEqual(valuesOf(ring), [
    [1000, 4],
    [2000, null],
  ]);
});

test('a time nobody watched is a gap; a tick that was merely late is none', () => {
  const ring = createHistoryRing({ secondsPerPoint: 1, capacity: 100 });
  for (const atMs of [1000, 2000, 4100, 60_000]) ring.add(atMs, 1000, { columns: lag, values: [1] });
  assert.deepEqual(valuesOf(ring), [
    [1000, 1],
    [2000, 1],
    [4000, 1],
    [5000, null],
    [60_000, 1],
  ]);
});

test('a ring holds its window and no more, and a tick costs one row', () => {
  const ring = createHistoryRing({ secondsPerPoint: 1, capacity: 300 });
  const patches: unknown[] = [];
  let copy = ring.live.get().state;
  for (let n = 1; n <= 400; n += 1) {
    if (n === 400) ring.live.subscribe((_, patch) => patches.push(patch));
    if (n === 400) copy = ring.live.get().state;
    ring.add(n * 1000, 1000, { columns: lag, values: [n] });
  }
  const { points } = ring.live.get().state;
  assert.equal(Object.keys(points).length, 300);
  assert.deepEqual(patches, [{ put: { points: { 400: [400_000, 400] } }, remove: { points: ['100'] } }]);
  assert.deepEqual(applyStreamPatch(copy, patches[0] as Parameters<typeof applyStreamPatch>[1]), ring.live.get().state);
  assert.deepEqual(ring.live.tables, METRIC_HISTORY_TABLES);
});

test('a new column has no past; one that is gone stays while it has one', () => {
  const ring = createHistoryRing({ secondsPerPoint: 1, capacity: 2 });
  const b = { subject: 'b', figure: 'lagMs' };
  ring.add(1000, 1000, { columns: lag, values: [1] });
  ring.add(2000, 1000, { columns: [...lag, b], values: [1, 2] });
  assert.deepEqual(valuesOf(ring), [
    [1000, 1],
    [2000, 1, 2],
  ]);
  ring.add(3000, 1000, { columns: [b], values: [3] });
  assert.deepEqual(ring.live.get().state.columns, [...lag, b]);
  assert.deepEqual(valuesOf(ring), [
    [2000, 1, 2],
    [3000, null, 3],
  ]);
  ring.add(4000, 1000, { columns: [b], values: [4] });
  ring.add(5000, 1000, { columns: [b], values: [5] });
  assert.deepEqual(ring.live.get().state.columns, [b]);
  assert.deepEqual(valuesOf(ring), [
    [4000, 4],
    [5000, 5],
  ]);
});

test('a clock that goes back does not rewrite the past', () => {
  const ring = createHistoryRing({ secondsPerPoint: 1, capacity: 10 });
  ring.add(5000, 1000, { columns: lag, values: [5] });
  ring.add(3000, 1000, { columns: lag, values: [3] });
  assert.deepEqual(valuesOf(ring), [[5000, 5]]);
});

test('each chart has its columns in each window', () => {
  const history = createChartHistory();
  let state: FleetState = stateAfter(allRead());
  history.add(state);
  const reading = redisReading();
  state = stateAfter(
    allRead({ ...reading, figures: { ...reading.figures, [nodeId(4)]: redisFigures({ lagMs: 700 }) } }),
    state,
  );
  history.add(state);
  const at = Math.floor(state.clock.atMs / 1000) * 1000;

  const lags = history.of('redis-lag', '5m').get().state;
  assert.deepEqual(
    lags.columns,
    [3, 4, 5]
      .map(nodeId)
      .sort()
      .map((subject) => ({ subject, figure: 'lagMs' })),
  );
  assert.deepEqual(lags.points[at / 1000]?.toSorted(), [0, 0, 700, at].toSorted());

  const cluster = history.of('cache-cluster', '30m').get().state;
  const ops = cluster.columns.findIndex(({ subject, figure }) => subject === 'cluster' && figure === 'opsPerSecond');
  assert.equal(Object.values(cluster.points)[0]?.[ops + 1], 3 * 1235, 'primaries only');

  const mongo = history.of('mongo-ops', '2h').get().state;
  assert.deepEqual(mongo.columns[0], { subject: 'cluster', figure: 'opsPerSecond' });
  assert.equal(history.of('mongo-lag', '5m').get().state.columns.length, 3);
});

test('a chart begins with what was recorded before the session, with a gap where nobody recorded', () => {
  const ring = createHistoryRing({ secondsPerPoint: 5, capacity: 10 });
  ring.add(100_000, 1000, { columns: lag, values: [7] });
  ring.recall([
    { ...lag[0]!, fromMs: 40_000, stepMs: 5000, values: [1, 2, 3, 4, null, null, 6, null, null, null, null, null, 9] },
    { subject: 'gone', figure: 'lagMs', fromMs: 40_000, stepMs: 5000, values: [1] },
  ]);
  assert.deepEqual(
    valuesOf(ring).map(([atMs, value]) => [atMs! / 1000, value]),
    [
      ...[
        [55, 4],
        [60, null],
        [65, null],
        [70, 6],
        [75, null],
        [80, null],
        [85, null],
        [90, null],
        [95, null],
      ],
      [100, 7],
    ],
  );
});
