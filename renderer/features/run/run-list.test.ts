import { test } from 'node:test';
import assert from 'node:assert/strict';
import type { RunStatus, RunSummary } from '../../../shared/model/run.ts';
import {
  interruptedRuns,
  lastRunOf,
  namesOfOperator,
  newlyWaitingRuns,
  recentRuns,
  runsNeedingAttention,
} from './run-list.ts';

const run = (id: string, startedMs: number, more: object = {}) => ({
  id,
  startedMs,
  profileId: 'lab',
  status: 'done',
  runbookId: 'a',
  ...more,
});

test('runs are those of the profile, newest first, the interrupted ones apart', () => {
  const runs = {
    r1: run('r1', 1),
    r2: run('r2', 3, { status: 'interrupted' }),
    r3: run('r3', 2, { runbookId: 'b' }),
    r4: run('r4', 4, { profileId: 'other' }),
  } as never;
  assert.deepEqual(
    recentRuns(runs, 'lab').map((one) => one.id),
    ['r3', 'r1'],
  );
  assert.deepEqual(
    interruptedRuns(runs, 'lab').map((one) => one.id),
    ['r2'],
  );
  assert.equal(lastRunOf(runs, 'lab', 'b')?.id, 'r3');
  assert.equal(lastRunOf(runs, 'lab', 'none'), null);
});

const runs = (...statuses: RunStatus[]): Record<string, RunSummary> =>
  Object.fromEntries(
    statuses.map((status, index) => [`r${index}`, { id: `r${index}`, status, startedMs: index } as RunSummary]),
  );

test('what waits for an answer comes before what was interrupted, and that before what is paused', () => {
  const ids = runsNeedingAttention(runs('paused', 'done', 'interrupted', 'running', 'waiting', 'waiting'), []).map(
    ({ id }) => id,
  );
  assert.deepEqual(ids, ['r5', 'r4', 'r2', 'r0']);
});

test('a run is news once, when it begins to wait', () => {
  assert.deepEqual(newlyWaitingRuns(null, runs('waiting'), []), []);
  assert.deepEqual(
    newlyWaitingRuns(runs('running'), runs('waiting', 'waiting'), []).map(({ id }) => id),
    ['r0', 'r1'],
  );
  assert.deepEqual(newlyWaitingRuns(runs('waiting'), runs('waiting'), []), []);
});

test('a run of another console calls for the reader only once it is handed over to them', () => {
  const console = { id: 'c', operator: 'day', machine: 'desk', isTrusted: true };
  const at = (status: RunStatus, operator: string) => ({
    r: { id: 'r', status, operator, console, awaitsAnswer: status === 'interrupted' } as RunSummary,
  });
  const names = namesOfOperator('dba', 'Night');
  const noticed = (after: ReturnType<typeof at>) =>
    [runsNeedingAttention(after, names), newlyWaitingRuns(at('running', 'day'), after, names)].map(
      ({ length }) => length,
    );
  assert.deepEqual(noticed(at('waiting', 'day')), [0, 0]);
  assert.deepEqual(noticed(at('waiting', 'dba')), [0, 0]);
  assert.deepEqual(noticed(at('interrupted', 'day')), [0, 0]);
  assert.deepEqual(noticed(at('interrupted', 'night')), [1, 1]);
});
