import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSlotStatsEntry } from './slot-weights.ts';

test('a slot has the figures that its server counts', () => {
  const entry = [
    7,
    ['key-count', 3, 'memory-bytes', 4096, 'network-bytes-in', 120, 'network-bytes-out', 80].map(asReply),
  ];
  assert.deepEqual(parseSlotStatsEntry(entry, ['memory-bytes']), [7, 4096]);
  assert.deepEqual(parseSlotStatsEntry(entry, ['network-bytes-in', 'network-bytes-out']), [7, 200]);
  assert.deepEqual(parseSlotStatsEntry([7, [asReply('key-count'), 3]], ['memory-bytes']), [7, Number.NaN]);
});

function asReply(value: string | number): Buffer | number {
  return typeof value === 'string' ? Buffer.from(value) : value;
}
