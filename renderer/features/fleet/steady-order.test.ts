import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Problem } from '../../../shared/model/health.ts';
import { preserveProblemOrder } from './steady-order.ts';

const problem = (id: string, sinceMs = 1): Problem => ({
  id,
  area: 'redis',
  health: 'attention',
  title: { key: 'a' },
  cause: { key: 'b' },
  sinceMs,
});
const shown = (...ids: readonly string[]) => ids.map((id) => ({ problem: problem(id), isOver: false }));

test('while a list is read, new problems come below and nothing changes its place', () => {
  assert.deepEqual(preserveProblemOrder(shown('b', 'c'), [problem('a'), problem('b', 7), problem('c')]), [
    { problem: problem('b', 7), isOver: false },
    { problem: problem('c'), isOver: false },
    { problem: problem('a'), isOver: false },
  ]);
});

test('the place of a problem that is over is kept', () => {
  assert.deepEqual(preserveProblemOrder(shown('a', 'b'), [problem('b')]), [
    { problem: problem('a'), isOver: true },
    { problem: problem('b'), isOver: false },
  ]);
});
