import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AppError } from '../../../shared/errors.ts';
import { say } from '../../../shared/text.ts';
import { ENGLISH_ENGINE_TEXTS } from '../../../shared/texts/texts.ts';
import { allRead, nodeId, redisReading, stateAfter } from '../../../test/fixtures/fleet-rows.ts';
import { withFleetProblems } from '../state.ts';
import { wellBackups, withFigures } from '../../../test/fixtures/fleet-problems.ts';

test('a healthy fleet has no problem', () => {
  const state = withFleetProblems(stateAfter(allRead()), wellBackups);
  assert.deepEqual(state.problems, {});
  assert.deepEqual(
    [state.redis?.health, state.mongo?.health, state.backups?.health],
    ['healthy', 'healthy', 'healthy'],
  );
});

test('a problem keeps its time, and a repeated one starts anew', () => {
  const lagging = allRead(withFigures(4, { lagMs: 4000 }));
  const first = withFleetProblems(stateAfter(lagging), wellBackups);
  const second = withFleetProblems(stateAfter(lagging, first), wellBackups);
  const id = `redis.lag/${nodeId(4)}`;
  assert.equal(second.problems[id]?.sinceMs, first.clock.atMs);
  const late = withFleetProblems(
    stateAfter(allRead(redisReading(3, { 4: { presence: 'late' } })), second),
    wellBackups,
  );
  assert.deepEqual(late.problems, second.problems, 'a server that is late has not said that it is well');
  const well = withFleetProblems(stateAfter(allRead(), late), wellBackups);
  assert.deepEqual(well.problems, {});
  const again = withFleetProblems(stateAfter(lagging, well), wellBackups);
  assert.equal(again.problems[id]?.sinceMs, again.clock.atMs);
});

test('a primary that is late has not been given a memory limit', () => {
  const first = withFleetProblems(stateAfter(allRead(withFigures(0, { maxMemoryBytes: 0 }))), wellBackups);
  const late = withFleetProblems(stateAfter(allRead(redisReading(3, { 0: { presence: 'late' } })), first), wellBackups);
  assert.deepEqual(Object.keys(first.problems), ['redis.no-max-memory']);
  assert.deepEqual(late.problems, first.problems);
});

test('an area that cannot be read is one problem, with the advice of the error or of its code', () => {
  const causeOf = (error: AppError): string => {
    const state = withFleetProblems(
      stateAfter({ redis: { kind: 'failed', error } }, stateAfter(allRead())),
      wellBackups,
    );
    assert.deepEqual(Object.keys(state.problems), ['redis.unreachable']);
    return say(ENGLISH_ENGINE_TEXTS, state.problems['redis.unreachable']!.cause);
  };
  assert.equal(causeOf(new AppError('denied', 'WRONGPASS.', { hint: 'Type it again.' })), 'WRONGPASS. Type it again.');
  assert.match(causeOf(new AppError('denied', 'WRONGPASS')), /^WRONGPASS\. Check the user/);
  assert.match(causeOf(new AppError('timeout', 'no answer')), /firewall/);
  assert.equal(causeOf(new AppError('internal', 'oh')), 'oh.');
});
