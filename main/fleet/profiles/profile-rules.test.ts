import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RunSummary } from '../../../shared/model/run.ts';
import { manualClock } from '../../../test/fixtures/manual-clock.ts';
import { untilConnectionIdle, runActivityOf, type RunActivity } from './profile-rules.ts';

const MINUTE_MS = 60_000;

test('it is time a while after the last run, and never during one', async () => {
  const clock = manualClock();
  const openedMs = clock.now();
  let use: RunActivity = { isRunning: false, lastEndedMs: 0 };
  const told: (number | null)[] = [];
  let isOver = false;
  const options = { clock, afterMs: 15 * MINUTE_MS, use: () => use, tell: (atMs: number | null) => told.push(atMs) };
  const over = untilConnectionIdle(options, new AbortController().signal).then(() => (isOver = true));
  await clock.advance(14 * MINUTE_MS);
  assert.deepEqual([told.at(-1), isOver], [openedMs + 15 * MINUTE_MS, false]);
  use = { isRunning: true, lastEndedMs: 0 };
  await clock.advance(120 * MINUTE_MS);
  assert.deepEqual([told.at(-1), isOver], [null, false]);
  use = { isRunning: false, lastEndedMs: clock.now() };
  await clock.advance(14 * MINUTE_MS);
  assert.deepEqual([told.at(-1), isOver], [use.lastEndedMs + 15 * MINUTE_MS, false]);
  await clock.advance(MINUTE_MS);
  await over;
});

test('runs of other connections and of schedules do not keep it open; one that waits for an answer does', () => {
  const run = (id: string, more: Partial<RunSummary>): RunSummary =>
    ({ id, profileId: 'shop', status: 'done', endedMs: 5, scheduleId: null, ...more }) as RunSummary;
  const others = [
    run('a', {}),
    run('b', { endedMs: 9, scheduleId: 'nightly' }),
    run('c', { profileId: 'x', endedMs: 8 }),
  ];
  assert.deepEqual(runActivityOf(others, 'shop'), { isRunning: false, lastEndedMs: 5 });
  assert.ok(runActivityOf([run('d', { status: 'waiting', endedMs: null })], 'shop').isRunning);
  assert.ok(!runActivityOf([run('e', { status: 'interrupted', endedMs: null })], 'shop').isRunning);
});
