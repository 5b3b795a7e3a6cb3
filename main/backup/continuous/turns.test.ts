import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { nextTurn, prioritiseSlice } from './turns.ts';

test('a long loop pauses for a late slice, and goes on if the store hangs', async (t) => {
  let nowMs = performance.now() + 3000;
  t.mock.method(performance, 'now', () => nowMs);
  using _slice = prioritiseSlice();
  await nextTurn();
  nowMs += 1000;
  const turn = nextTurn();
  assert.equal(await Promise.race([turn, delay(50, 'paused')]), 'paused');
  nowMs += 3000;
  await turn;
  await nextTurn();
});
