import assert from 'node:assert/strict';
import { test } from 'node:test';
import { coverageBarSegments } from './coverage.ts';

const span = (from: string, to: string) => ({ from, to, sets: [], slices: [] });

test('spans and gaps share the line of time, in order', () => {
  const parts = coverageBarSegments(
    {
      spans: [span('100.1', '200.1'), span('300.1', '500.1')],
      gaps: [{ from: '200.1', to: '300.1', reason: 'missing' }],
    },
    500_000,
  );
  assert.deepEqual(
    parts.map(({ kind, start, length }) => [kind, start, length]),
    [
      ['span', 0, 0.25],
      ['missing', 0.25, 0.25],
      ['span', 0.5, 0.5],
    ],
  );
});

test('a set that a gap begins at stands before the gap', () => {
  const parts = coverageBarSegments(
    {
      spans: [span('100.1', '100.1'), span('200.1', '300.1')],
      gaps: [{ from: '100.1', to: '200.1', reason: 'missing' }],
    },
    300_000,
  );
  assert.deepEqual(
    parts.map(({ kind }) => kind),
    ['span', 'missing', 'span'],
  );
});

test('a moment alone can be seen, and stays inside the bar', () => {
  const parts = coverageBarSegments({ spans: [span('100.1', '100.1'), span('200.1', '200.1')], gaps: [] }, 200_000);
  for (const { start, length } of parts) assert.ok(length > 0 && start >= 0 && start + length <= 1);
  assert.deepEqual(coverageBarSegments({ spans: [], gaps: [] }, 200_000), []);
});

test('one backup is a thin line, and the time since is not covered', () => {
  const [moment, since] = coverageBarSegments({ spans: [span('100.1', '100.1')], gaps: [] }, 200_000);
  assert.equal(moment?.kind, 'span');
  assert.ok(moment.length < 0.01);
  assert.deepEqual([since?.kind, since?.start, since?.length], ['since', 0, 1]);
});
