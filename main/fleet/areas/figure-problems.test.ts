import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FleetState } from '../../../shared/model/fleet.ts';
import { say } from '../../../shared/text.ts';
import { ENGLISH_ENGINE_TEXTS } from '../../../shared/texts/texts.ts';
import { mapTableRows } from '../../../shared/wire/table.ts';
import {
  allRead,
  nodeId,
  redisFigures,
  redisReading,
  stateAfter,
  TEST_PROFILE,
} from '../../../test/fixtures/fleet-rows.ts';
import { initialFleetState, withFleetProblems } from '../state.ts';
import { problemsOf, wellBackups, withFigures, withRedis, type Redis } from '../../../test/fixtures/fleet-problems.ts';
import { alertPolicyForProblem } from '../diagnosis/links.ts';

test('the hit ratio counts only with traffic, and does not flicker around its goal', () => {
  const withRatio = (hitRatio: number, lookups: number): Redis => {
    const reading = redisReading();
    const row = redisFigures({
      hitRatio,
      hitsPerSecond: lookups * hitRatio,
      missesPerSecond: lookups * (1 - hitRatio),
    });
    return { ...reading, figures: Object.fromEntries(Object.keys(reading.figures).map((id) => [id, row])) };
  };
  const find = (before: FleetState, reading: Redis): FleetState =>
    withFleetProblems(stateAfter(allRead(reading), before), wellBackups);
  const start = initialFleetState(TEST_PROFILE, false, 1000);
  const low = find(start, withRatio(0.839, 100));
  assert.deepEqual(Object.keys(low.problems), ['redis.hit-ratio']);
  assert.deepEqual(Object.keys(find(low, withRatio(0.849, 100)).problems), ['redis.hit-ratio']);
  assert.deepEqual(Object.keys(find(low, withRatio(0.85, 100)).problems), []);
  assert.deepEqual(Object.keys(find(start, withRatio(0.845, 100)).problems), []);
  assert.deepEqual(Object.keys(find(start, withRatio(0.1, 0.5)).problems), []);
});

test('memory: near the limit, refusing writes, evicting, and no limit outside a lab', () => {
  const full = { usedMemoryBytes: 99_000_000, maxMemoryBytes: 100_000_000 };
  assert.deepEqual(problemsOf(withRedis(withFigures(0, full))), [`redis.memory/${nodeId(0)}`]);
  const refusing = { ...withFigures(0, full), nodes: redisReading(3, { 0: { maxMemoryPolicy: 'noeviction' } }).nodes };
  assert.equal(
    withFleetProblems(withRedis(refusing), wellBackups).problems[`redis.memory/${nodeId(0)}`]?.health,
    'critical',
  );
  assert.deepEqual(problemsOf(withRedis(withFigures(0, { evictedPerSecond: 12 }))), [`redis.evictions/${nodeId(0)}`]);
  const unlimited = allRead(withFigures(0, { maxMemoryBytes: 0 }));
  assert.deepEqual(problemsOf(stateAfter(unlimited)), ['redis.no-max-memory']);
  const all = {
    ...redisReading(),
    figures: mapTableRows(redisReading().figures, () => redisFigures({ maxMemoryBytes: 0 })),
  };
  assert.deepEqual(problemsOf(stateAfter(allRead(all))), ['redis.no-max-memory'], 'one problem, however many they are');
  assert.deepEqual(
    problemsOf(stateAfter(unlimited, initialFleetState({ ...TEST_PROFILE, environment: 'lab' }, false, 1000))),
    [],
  );
});

test('past a second limit people are told sooner, or at all', () => {
  const levelsOf = (state: FleetState): unknown =>
    Object.values(withFleetProblems(state, wellBackups).problems).map(
      (problem) => alertPolicyForProblem(problem)?.level ?? null,
    );
  assert.deepEqual(
    [2000, 11_000].map((lagMs) => levelsOf(withRedis(withFigures(4, { lagMs })))),
    [[null], ['notify']],
  );
  const used = (megabytes: number): Redis => ({
    ...withFigures(0, { usedMemoryBytes: megabytes * 1_000_000, maxMemoryBytes: 100_000_000 }),
    nodes: redisReading(3, { 0: { maxMemoryPolicy: 'noeviction' } }).nodes,
  });
  assert.deepEqual(
    [94, 96].map((megabytes) => levelsOf(withRedis(used(megabytes)))),
    [['notify'], ['page']],
  );
  const days = (count: number) => withFigures(0, { certificateMs: count * 86_400_000 });
  assert.deepEqual(
    [20, 6].map((count) => levelsOf(withRedis(days(count)))),
    [['notify'], ['page']],
  );
});

test('a certificate expires in days, hours or minutes, and then it has expired', () => {
  const titleAt = (minutes: number): string => {
    const { problems } = withFleetProblems(withRedis(withFigures(0, { certificateMs: minutes * 60_000 })), wellBackups);
    return say(ENGLISH_ENGINE_TEXTS, Object.values(problems)[0]!.title).replace(/^The certificate of \S+ /, '');
  };
  assert.deepEqual([7300, 310, 20, -1].map(titleAt), [
    'expires in 5 d',
    'expires in 5 h',
    'expires in 20 min',
    'has expired',
  ]);
});
