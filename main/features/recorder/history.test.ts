import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type { RecordedFigureValues } from '../../../shared/readings/recorded-figures.ts';
import { openHistoryFile, readCompleteHistorySpan } from './history-file.ts';
import { readHistoryEvents, readHistorySeries } from './read-history.ts';
import { createHistoryBatchWriter, completeRollups } from './recording.ts';

const folder = mkdtempSync(join(tmpdir(), 'marsad-history-'));
after(() => rmSync(folder, { recursive: true }));
let count = 0;
const newFile = () => openHistoryFile(join(folder, `${(count += 1)}`, 'history.db'));

const START_MS = Date.UTC(2026, 0, 5, 3, 7);
const SECOND_MS = 1000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
const series = { profileId: 'p', figure: 'redis.opsPerSecond' };
const clients = (value: number | null): RecordedFigureValues => [
  ['redis.opsPerSecond', [['a', value]]],
  ['console.tookMs', [['console', 5]]],
];
const asked = { profileId: 'p', figure: 'redis.opsPerSecond', most: 8 } as const;

test('seconds come back as they were read, also those of a console that was killed', () => {
  const file = newFile();
  const recording = createHistoryBatchWriter(file, 'p');
  for (let second = 0; second < 200; second += 1) recording.add(START_MS + second * SECOND_MS, 1000, clients(second));
  recording.flush();
  const { lines, stepMs, fromMs } = readHistorySeries(file, {
    ...asked,
    fromMs: START_MS,
    toMs: START_MS + 200_000,
    points: 200,
  });
  assert.deepEqual([stepMs, fromMs], [1000, START_MS]);
  assert.deepEqual(
    lines[0]!.mean,
    Array.from({ length: 200 }, (_, second) => second),
  );

  completeRollups(file); // the next console does this
  const next = createHistoryBatchWriter(file, 'p');
  next.add(START_MS + 5 * MINUTE_MS, 1000, clients(7));
  next.end();
  const minutes = readHistorySeries(file, { ...asked, fromMs: START_MS, toMs: START_MS + 6 * MINUTE_MS, points: 6 });
  assert.deepEqual(minutes.lines[0]!.mean, [29.5, 89.5, 149.5, 189.5, null, 7]);
  assert.deepEqual(minutes.lines[0]!.high, [59, 119, 179, 199, null, 7]);
  assert.deepEqual(minutes.lines[0]!.low, [0, 60, 120, 180, null, 7]);
  file.close();
});

test('a stall of two seconds is seen in a month', () => {
  const file = newFile();
  const recording = createHistoryBatchWriter(file, 'p');
  const seconds = 3 * 3600;
  for (let second = 0; second < seconds; second += 1)
    recording.add(START_MS + second * SECOND_MS, 1000, clients(second === 5000 || second === 5001 ? 900 : 10));
  recording.end();
  const month = readHistorySeries(file, {
    ...asked,
    fromMs: START_MS - 720 * HOUR_MS,
    toMs: START_MS + 24 * HOUR_MS,
    points: 300,
  });
  assert.equal(Math.max(...month.lines[0]!.high.map(Number)), 900);
  assert.ok(Math.max(...month.lines[0]!.mean.map(Number)) < 12);
  file.close();
});

test('a slow interval is one line, and a time that nobody watched is a gap', () => {
  const file = newFile();
  const recording = createHistoryBatchWriter(file, 'p');
  for (let tick = 0; tick < 12; tick += 1) recording.add(START_MS + tick * 5000, 5000, clients(1));
  const backMs = START_MS + 10 * MINUTE_MS;
  for (let tick = 0; tick < 12; tick += 1) recording.add(backMs + tick * 5000, 5000, clients(tick < 6 ? 1 : null));
  recording.end();
  const span = readCompleteHistorySpan(file, series, 0, START_MS, START_MS + MINUTE_MS);
  assert.equal([...span.lines.get('a')!.mean].filter((value) => value === 1).length, 56);
  const { gaps } = readHistoryEvents(file, 'p', START_MS, backMs + MINUTE_MS, backMs + MINUTE_MS);
  assert.deepEqual(gaps, [{ fromMs: START_MS + 56_000, toMs: backMs }]);
  file.close();
});

test('what is asked of no server or of another connection is empty', () => {
  const file = newFile();
  assert.deepEqual(readHistorySeries(file, { ...asked, fromMs: 0, toMs: HOUR_MS, points: 10 }).lines, []);
  assert.deepEqual(readHistoryEvents(file, 'other', 0, HOUR_MS, HOUR_MS), {
    events: [],
    isCut: false,
    sinceMs: null,
    gaps: [],
  });
  file.close();
});

test('the file stays below its cap: the oldest seconds go first, and the newest hour stays', () => {
  const file = newFile();
  const recording = createHistoryBatchWriter(file, 'p');
  let random = 1;
  for (let second = 0; second < 6 * 3600; second += 1) {
    random = (random * 48_271) % 2_147_483_647;
    recording.add(START_MS + second * SECOND_MS, 1000, clients(random));
    if (second % 600 === 0) recording.flush();
  }
  recording.end();
  const nowMs = START_MS + 6 * HOUR_MS;
  const before = file.bytes();
  file.forget(nowMs, before * 0.6);
  assert.ok(file.bytes() <= before * 0.6);
  assert.equal(readHistorySeries(file, { ...asked, fromMs: nowMs - HOUR_MS, toMs: nowMs, points: 2000 }).stepMs, 2000);
  assert.equal(
    readHistorySeries(file, { ...asked, fromMs: START_MS, toMs: START_MS + HOUR_MS, points: 60 }).lines.length,
    1,
  );
  file.close();
});

test('the end of a time that is over is a gap when nobody watched it to its end', () => {
  const file = newFile();
  const recording = createHistoryBatchWriter(file, 'p');
  for (let tick = 0; tick < 60; tick += 1) recording.add(START_MS + tick * 1000, 1000, clients(1));
  recording.end();
  const gapsOf = (toMs: number, nowMs: number) => readHistoryEvents(file, 'p', START_MS, toMs, nowMs).gaps;
  assert.deepEqual(gapsOf(START_MS + HOUR_MS, START_MS + 24 * HOUR_MS), [
    { fromMs: START_MS + MINUTE_MS, toMs: START_MS + HOUR_MS },
  ]);
  assert.deepEqual(gapsOf(START_MS + HOUR_MS, START_MS + MINUTE_MS + 10_000), []);
  assert.equal(gapsOf(START_MS + 48 * HOUR_MS, START_MS + 72 * HOUR_MS).length, 1);
  file.close();
});
