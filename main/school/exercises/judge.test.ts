// What a trainee reads of a value that has two bounds.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judgeExerciseConditions } from './judge.ts';
import type { ExerciseCheckContext } from './lab-readings.ts';

async function withStopped(count: number) {
  const servers = Array.from({ length: count }, (_, index) => ({ name: `redis-${index + 1}`, process: 'down' }));
  const bounds = [
    { reading: 'lab.stopped', 'at-least': 1 },
    { reading: 'lab.stopped', 'at-most': 2 },
  ];
  const { holds, findings } = await judgeExerciseConditions(
    bounds,
    { lab: { servers } } as unknown as ExerciseCheckContext,
    {},
  );
  return [holds, findings.map((finding) => finding.holds)];
}

test('a value with two bounds is told once, and as wrong if it misses either', async () => {
  assert.deepEqual(await withStopped(0), [false, [false]]);
  assert.deepEqual(await withStopped(1), [true, [true]]);
  assert.deepEqual(await withStopped(3), [false, [false]]);
});
