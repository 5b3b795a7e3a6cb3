import assert from 'node:assert/strict';
import { test } from 'node:test';
import { actionsOf, statesOfAction } from './actions.ts';

function rowsOf(...lines) {
  const entries = lines.map((line, index) => {
    const [action, result, runId = null, id] = line.split(' ');
    return {
      number: index + 1,
      action,
      result,
      runId,
      who: 'dba',
      target: 'shop',
      subject: 'any',
      console: id && { id },
      hash: '',
    };
  });
  return actionsOf(entries.reverse()).map(({ entry, result, numbers }) => `${entry.action} ${result} ${numbers}`);
}

test('an action and its result are one row, also with others between them', () => {
  assert.deepEqual(
    rowsOf(
      'run.start started a',
      'profile.lock started',
      'run.start started b',
      'profile.lock done',
      'run.end failed a',
    ),
    ['run.start started 3', 'profile.lock done 2,4', 'run.start failed 1,5'],
  );
});

test('the result of a run that was taken over belongs to the console that finished it', () => {
  assert.deepEqual(rowsOf('run.start started a other', 'run.resume started a', 'run.end done a'), [
    'run.resume done 2,3',
    'run.start interrupted 1',
  ]);
});

test('no entry is hidden: neither an action that never ended, nor a result whose start was not loaded', () => {
  assert.deepEqual(rowsOf('run.end done a', 'profile.save started', 'profile.save started', 'profile.save done'), [
    'profile.save done 3,4',
    'profile.save started 2',
    'run.end done 1',
  ]);
});

test('in the log of an earlier release, neither the plan nor the list of steps passes for the state afterwards', () => {
  const entry = { action: 'run.start', result: 'started', before: { node: 'replica' }, after: { node: 'primary' } };
  const last = { action: 'run.end', result: 'cancelled', before: null, after: { promote: 'skipped' } };
  assert.deepEqual(statesOfAction({ entry, last }, 'ar'), { before: entry.before, planned: entry.after, after: null });
});
