import { test } from 'node:test';
import assert from 'node:assert/strict';
import type { PlannedChange, RunState, RunSummary } from '../../shared/model/run.ts';
import { nodeId, redisReading, redisSummary, stateAfter, backupsView } from '../../test/fixtures/fleet-rows.ts';
import { topologyChangesByRuns } from './run-work.ts';
import { withFleetProblems } from './state.ts';

const NOW_MS = 1_790_000_000_000;

function workOf(run: Partial<RunSummary>, changes: readonly Partial<PlannedChange>[] = []) {
  const summary = {
    id: 'r1',
    runbookId: 'redis.rebalance',
    profileId: 'shop',
    status: 'running',
    endedMs: null,
    dryRun: false,
    ...run,
  } as RunSummary;
  const state = { run: summary, plan: { changes } } as unknown as RunState;
  return topologyChangesByRuns({ runs: { r1: summary } }, () => state, 'shop', NOW_MS);
}

const MOVE = { slots: { nodeId: nodeId(1), now: [{ from: 10, to: 20 }], after: [{ from: 5, to: 20 }] } };

test('a run works at the slots that its plan moves, until it ends', () => {
  const at = { runId: 'r1', runbookId: 'redis.rebalance', ranges: [{ from: 5, to: 9 }] };
  assert.deepEqual(workOf({}, [MOVE]).slots, [at]);
  assert.deepEqual(workOf({ status: 'paused' }, [MOVE]).slots, [at]);
  for (const other of [
    { status: 'done', endedMs: NOW_MS },
    { dryRun: true },
    { profileId: 'other' },
    { status: 'interrupted' },
  ] as const)
    assert.deepEqual(workOf(other, [MOVE]).slots, [], JSON.stringify(other));
  assert.deepEqual(workOf({ runbookId: 'redis.repair-slots' }).slots[0]?.ranges, [{ from: 0, to: 16_383 }]);
});

test('open slots are offered for repair only where no run is at work', () => {
  const open = [5, 700].map((slot) => ({ slot, kind: 'migrating', peer: nodeId(1) }) as const);
  const state = stateAfter({ redis: { kind: 'read', reading: redisReading(3, { 0: { open } }) } });
  const { problems } = withFleetProblems(state, { ...backupsView(), slotWork: workOf({}, [MOVE]).slots });
  assert.equal(problems['redis.slots-moving/r1']?.runId, 'r1');
  assert.equal(problems['redis.slots-open']?.title.values?.['count'], 1);
  const all = withFleetProblems(state, {
    ...backupsView(),
    slotWork: workOf({ runbookId: 'redis.repair-slots' }).slots,
  });
  assert.deepEqual(Object.keys(all.problems), ['redis.slots-moving/r1']);
});

test('a cluster that is being made is not offered to be made', () => {
  const reading = { ...redisReading(), summary: redisSummary({ slotsAssigned: 0 }) };
  const state = stateAfter({ redis: { kind: 'read', reading } });
  const { problems } = withFleetProblems(state, {
    ...backupsView(),
    slotWork: workOf({ runbookId: 'redis.create-cluster' }).slots,
  });
  assert.deepEqual(
    Object.values(problems).flatMap(({ runbook }) => runbook?.id ?? []),
    [],
  );
});

test('a node that a run removed is not told as gone', () => {
  const { removed } = workOf({ status: 'done', endedMs: NOW_MS }, [{ removes: nodeId(5) }]);
  const before = stateAfter({ redis: { kind: 'read', reading: redisReading() } });
  const reading = redisReading();
  const { [nodeId(5)]: _, ...nodes } = reading.nodes;
  const after = (given: readonly string[]) =>
    stateAfter({ redis: { kind: 'read', reading: { ...reading, nodes } }, removed: given }, before).redisNodes;
  assert.equal(after([])[nodeId(5)]?.presence, 'gone');
  assert.equal(after(removed)[nodeId(5)], undefined);
});
