import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Problem } from '../../../shared/model/health.ts';
import { withPrecedingRun } from './clues.ts';
import { DIAGNOSIS_TABLE } from './links.ts';

const changing = [
  { id: 'first', runbookId: 'mongo.failover', startedMs: 1000, endedMs: 2000 },
  { id: 'second', runbookId: 'backup.restore', startedMs: 50_000, endedMs: 60_000 },
];
const symptom = Object.entries(DIAGNOSIS_TABLE).find(([, row]) => row.isSymptom)![0];

function runNamedBy(kind: string, sinceMs: number, watchedSinceMs: number): unknown {
  const problem = { kind, area: 'mongo', sinceMs, subject: {}, facts: {} } as Problem;
  return withPrecedingRun(problem, { changing, watchedSinceMs }).clues?.at(-1)?.values?.['runId'];
}

test('a problem names the last run before it, and none that is long past or came later', () => {
  const named = [500, 10_000, 80_000, 600_000].map((sinceMs) => runNamedBy('mongo.lag', sinceMs, 0));
  assert.deepEqual(named, [undefined, 'first', 'second', undefined]);
});

test('a console that opened after the run names it only for a problem without a known cause', () => {
  const named = ['mongo.lag', symptom].map((kind) => runNamedBy(kind, 80_000, 79_000));
  assert.deepEqual(named, [undefined, 'second']);
});
