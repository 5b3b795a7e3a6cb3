import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gradeExamCandidate, type ExamCandidateResults } from './candidate.ts';

const marks = { code: 20, documentation: 12, presentation: 8 };
const attempt = (
  points: number,
  other: Partial<ExamCandidateResults['attempts'][number]> = {},
): ExamCandidateResults['attempts'][number] => ({
  exerciseId: 'practical',
  level: 'alone',
  endedMs: 1,
  points,
  ...other,
});
const of = (
  rights: readonly number[],
  attempts: ExamCandidateResults['attempts'],
  given: typeof marks | null = marks,
) => gradeExamCandidate({ id: 'a', name: null, exams: rights.map((right) => ({ right, asked: 50 })), attempts }, given);

test('the best sitting and the best attempt count, the attempt for 40 points', () => {
  const { exam, functional, practical, standing } = of([40, 20], [attempt(75), attempt(25)]);
  assert.deepEqual([exam?.right, exam?.sittings, functional, practical, standing], [40, 2, 30, 70, 'passed']);
});

test('a guided attempt, one under way and another exercise do not count', () => {
  const others = [{ level: 'guided' }, { endedMs: null }, { exerciseId: 'redis.failover' }] as const;
  const { functional, standing } = of(
    [40],
    others.map((other) => attempt(100, other)),
  );
  assert.deepEqual([functional, standing], [null, 'incomplete']);
});

test('both parts must be passed, and what is missing is not a fail', () => {
  assert.equal(of([50], [attempt(72)]).standing, 'failed');
  assert.equal(of([31], [attempt(100)]).standing, 'failed');
  assert.equal(of([34], [attempt(100)]).standing, 'close');
  assert.equal(of([34], [attempt(50)]).standing, 'failed');
  assert.equal(of([], [attempt(100)]).standing, 'incomplete');
  assert.equal(of([40], [attempt(100)], null).standing, 'incomplete');
});
