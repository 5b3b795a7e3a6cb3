import assert from 'node:assert/strict';
import { test } from 'node:test';
import { estimateRestoreMs, withRestoreTiming, writesBetween, type RestoreTiming } from './restore-time.ts';
import { isBackupDueForRto, rtoStatus, type DatabaseRtoForecast } from './rto.ts';

const MINUTE_MS = 60_000;
const loading = (work: number, tookMs: number, atMs = 0): RestoreTiming => ({ step: 'mongo-load', work, tookMs, atMs });

test('the time is unknown unless every step was timed at a comparable size', () => {
  const timings = [loading(1000, 50)];
  assert.equal(estimateRestoreMs(timings, { 'mongo-load': 4000 }), 200);
  assert.equal(estimateRestoreMs(timings, { 'mongo-load': 4000, 'mongo-replay': 1 }), null);
  assert.equal(estimateRestoreMs(timings, { 'mongo-load': 1e6 }), null);
});

test('small restores do not displace a drill until it is old', () => {
  const small = Array.from({ length: 50 }, () => loading(10, 5));
  const timings = small.reduce(withRestoreTiming, [loading(1e6, 10_000)]);
  assert.ok(timings.length < 10);
  assert.equal(Math.round(estimateRestoreMs(timings, { 'mongo-load': 1e6 })! / 1000), 10);
  assert.equal(estimateRestoreMs(withRestoreTiming(timings, loading(10, 5, 1e10)), { 'mongo-load': 1e6 }), null);
});

test('a standalone server stands in only until a restore to a replica set was timed', () => {
  const drills = Array.from({ length: 9 }, () => ({ ...loading(1000, 100), isStandalone: true }));
  assert.ok(estimateRestoreMs(drills, { 'mongo-load': 1000 })! > 100);
  assert.equal(estimateRestoreMs(drills.reduce(withRestoreTiming, [loading(1000, 900)]), { 'mongo-load': 1000 }), 900);
});

test('of a merged slice only the writes in the period count', () => {
  const activity = { stepMs: 4000, counts: [[0, 400, 0] as const, [8000, 40, 0] as const], marks: [] };
  assert.equal(writesBetween([activity], 3000, Infinity), 140);
  assert.equal(writesBetween([activity], Infinity, Infinity), 0);
});

/** A day of steady writes, on a database that takes 10 minutes to load and 5 to back up. */
function liveThroughDay(objectiveMs: number, growth: number) {
  const [baseMs, backupMs] = [10 * MINUTE_MS, 5 * MINUTE_MS];
  const seen = { backups: 0, longestMs: 0, states: new Set<string>() };
  let [finishedMs, nextMs] = [0, 0];
  for (let nowMs = 0; nowMs < 1440 * MINUTE_MS; nowMs += MINUTE_MS) {
    const replayMs = growth * (nowMs - finishedMs + backupMs);
    const sides: DatabaseRtoForecast[] = [{ side: 'mongo', baseMs, replayMs, growth, backupMs, finishedMs }];
    seen.longestMs = Math.max(seen.longestMs, baseMs + replayMs);
    seen.states.add(rtoStatus({ objectiveMs, sides }).state);
    if (nowMs === nextMs) finishedMs = nowMs;
    if (nowMs <= nextMs || !isBackupDueForRto({ objectiveMs, sides }, 'mongo', nowMs)) continue;
    seen.backups += 1;
    nextMs = nowMs + backupMs;
  }
  return { ...seen, states: [...seen.states] };
}

test('full backups come in time for every RTO that is not called unreachable', () => {
  for (const [minutes, growth, mostBackups] of [
    [15, 0, 0],
    [15, 0.01, 5],
    [60, 0.2, 10],
    [15, 0.3, 144],
  ] as const) {
    const { backups, longestMs, states } = liveThroughDay(minutes * MINUTE_MS, growth);
    assert.deepEqual(states, ['met']);
    assert.ok(longestMs <= minutes * MINUTE_MS && backups <= mostBackups, `${longestMs} ms, ${backups} backups`);
  }
  assert.deepEqual(liveThroughDay(15 * MINUTE_MS, 0.4).states, ['unreachable']);
});

test('an RTO below the time to load a backup causes no backups', () => {
  const { backups, states } = liveThroughDay(9 * MINUTE_MS, 0.01);
  assert.deepEqual([backups, states], [0, ['unreachable']]);
});

test('backups that no restore would use do not follow one another', () => {
  const side: DatabaseRtoForecast = {
    side: 'mongo',
    baseMs: 1000,
    replayMs: 1e6,
    growth: 0,
    backupMs: 1000,
    finishedMs: 0,
  };
  const isDue = (isPassedOver: boolean) =>
    isBackupDueForRto({ objectiveMs: MINUTE_MS, sides: [{ ...side, isPassedOver }] }, 'mongo', MINUTE_MS);
  assert.deepEqual([isDue(false), isDue(true)], [true, false]);
});
