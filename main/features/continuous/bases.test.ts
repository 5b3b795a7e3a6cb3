import assert from 'node:assert/strict';
import { test } from 'node:test';
import { manualClock } from '../../../test/fixtures/manual-clock.ts';
import { createBaseBackups } from './bases.ts';

/** Takes that many backups, 31 minutes apart, and asks for another one a minute after the last. */
async function askAfter(count: number, priority: 'low' | 'normal', isRefused = false) {
  let refusals = isRefused ? count : 0;
  const clock = manualClock();
  const runbooks = {
    plan: async () => ({}),
    start: async () => (refusals-- > 0 ? assert.fail('another run has the lease') : 'run'),
    settled: async () => ({ run: { status: 'done' }, outputs: { set: 'taken' } }),
  };
  const engine = { runbooks, scheduledBackupsOf: () => [], clock: { now: clock.now, sleep: async () => undefined } };
  const session = { profile: {}, backups: { expire: () => undefined } };
  const bases = createBaseBackups(engine as never, session as never, new AbortController().signal);
  for (let taken = 0; taken < count; taken += 1) {
    await clock.advance(31 * 60_000);
    await (isRefused ? assert.rejects : assert.doesNotReject)(bases.take('redis', priority));
  }
  await clock.advance(60_000);
  return bases.take('redis', 'normal');
}

test('the routine full backups of a busy server do not delay the one that closes a gap', async () => {
  assert.equal(await askAfter(12, 'low'), 'taken');
});

test('one gap after the other does not become a stream of full backups', async () => {
  await assert.rejects(askAfter(12, 'normal'), { code: 'limited' });
});

test('backups that were refused before they began do not delay the next', async () => {
  assert.equal(await askAfter(12, 'normal', true), 'taken');
});

test('backups that fail in one store after the other do not become a stream either', async () => {
  const clock = manualClock();
  let [left, started] = [new AbortController(), 0];
  const store = {
    earlier: [],
    get current() {
      return { id: 'disk', left: left.signal };
    },
    noteFailure: () => undefined,
  };
  const runbooks = {
    plan: async () => ({}),
    start: async () => `run ${(started += 1)}`,
    settled: async () => ({ run: { status: 'failed' } }),
  };
  const engine = { runbooks, scheduledBackupsOf: () => [], clock: { now: clock.now, sleep: async () => undefined } };
  const { signal } = new AbortController();
  const bases = createBaseBackups(engine as never, { profile: {} } as never, signal, store as never);
  for (let seconds = 0; seconds < 3600; seconds += 10) {
    await assert.rejects(bases.take('redis', 'normal'));
    left.abort();
    left = new AbortController();
    await clock.advance(10_000);
  }
  assert.ok(started <= 10, `${started} full backups in an hour`);
});
