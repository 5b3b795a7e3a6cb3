import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatRow, type BenchRow } from './bench.ts';

const verdict = (bar: string, more: Partial<BenchRow> = {}): string | undefined =>
  formatRow({ name: 'A read', ours: 107, peer: { name: 'peer', value: 100 }, unit: 'ms', bar, ...more })[5];

test('a verdict follows the printed bar', () => {
  for (const bar of ['≤ 1.1×', '≥ 1×', '≤ 107 ms', '≤ 7 ms more']) assert.equal(verdict(bar), 'holds', bar);
  for (const bar of ['≤ 1×', '≥ 1.2×', '< 107 ms', '≤ 6 ms more'])
    assert.equal(verdict(bar, { holds: true }), 'falls short', bar);
  assert.equal(verdict('≤ 200 ms, no gap', { holds: false }), 'falls short');
  assert.equal(verdict('≥ 1×', { peer: null }), 'not measured');
  assert.throws(() => verdict('≤ 1 s'), /cannot be read/);
});
