import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  mergeDestructiveWriteMarks,
  EVENT_MERGE_WINDOW_MS,
  type DestructiveWriteMark,
} from '../../../shared/timeline/activity.ts';
import { seededRandom } from '../../../test/prove/proof.ts';
import { BulkChangeDetector, type WriteOrigin } from './bulk-detector.ts';

const [BULK_AT_MS, BULK_MS, BULK_PER_MS] = [61_000, 1000, 20];

/** Two minutes of random traffic of the same shape as the bulk change, in slices of four seconds. */
function marksOf(
  origin: WriteOrigin,
  perSecond: number,
  ids: number,
  hasBulk: boolean,
): readonly DestructiveWriteMark[] {
  const [detector, random, marks] = [new BulkChangeDetector(), seededRandom(perSecond), [] as DestructiveWriteMark[]];
  for (let atMs = 1; atMs <= 120_000; atMs += 1) {
    if (random() < perSecond / 1000) detector.write(1, origin, Math.floor(random() * ids), atMs, 1);
    if (hasBulk && atMs >= BULK_AT_MS && atMs < BULK_AT_MS + BULK_MS)
      for (let each = 0; each < BULK_PER_MS; each += 1) detector.write(1, origin, atMs * BULK_PER_MS + each, atMs, 1);
    if (atMs % 4000 === 0) marks.push(...detector.take(atMs));
  }
  return mergeDestructiveWriteMarks(marks, EVENT_MERGE_WINDOW_MS);
}

for (const origin of ['command', 'singles', 'unknown'] as const) {
  test(`steady traffic makes no mark, and a bulk change in the middle of it makes one (${origin})`, () => {
    for (const perSecond of [0, 2, 40, 150, 400, 900]) {
      for (const ids of [100, 1e9]) {
        const about = `${perSecond} writes a second to ${ids} ids`;
        assert.deepEqual(marksOf(origin, perSecond, ids, false), [], about);
        const [mark, ...others] = marksOf(origin, perSecond, ids, true);
        assert.ok(mark && others.length === 0, about);
        const margins = [BULK_AT_MS - mark.atMs, mark.toMs + 1 - BULK_AT_MS - BULK_MS];
        assert.ok(
          margins.every((ms) => ms >= 0 && ms <= 600),
          `${about}: ${margins.join(', ')} ms too wide`,
        );
      }
    }
  });
}

test('an updateMany that is slow and stalls makes one mark', () => {
  const [detector, marks] = [new BulkChangeDetector(), [] as DestructiveWriteMark[]];
  const timeOf = (id: number): number => 1000 + id * 20 + Math.ceil(id / 150) * 5000;
  for (let id = 0; id < 600; id += 1) {
    detector.write(1, 'command', id, timeOf(id), 1, undefined, 7);
    if (id % 150 === 0) marks.push(...detector.take(timeOf(id) + 3000));
  }
  marks.push(...detector.take(timeOf(600) + 4000));
  assert.deepEqual(mergeDestructiveWriteMarks(marks, EVENT_MERGE_WINDOW_MS), [
    { kind: 'updates', atMs: 1000, toMs: timeOf(599), count: 600 },
  ]);
});
