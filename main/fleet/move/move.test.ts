import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FleetState } from '../../../shared/model/fleet.ts';
import type { MoveStatus } from '../../../shared/model/move.ts';
import { problemsOf, withMongo, withRedis } from '../../../test/fixtures/fleet-problems.ts';
import { nodeId, redisReading } from '../../../test/fixtures/fleet-rows.ts';
import { Recollection } from '../diagnosis/recollection.ts';
import { MoveWatch } from './move-watch.ts';

const refusing = (code: string, hasMoveFence?: true): FleetState => {
  const reading = redisReading(3, { 0: { refusals: [{ code, evidence: 'counters' }] } });
  return withRedis({ ...reading, summary: { ...reading.summary, ...(hasMoveFence && { hasMoveFence }) } });
};
const at = (state: FleetState, atMs: number): FleetState => ({ ...state, clock: { ...state.clock, atMs } });

/** The connection of the fixtures is the new side. */
function statusOf(changes: Partial<MoveStatus>): MoveStatus {
  const sides = { old: { profileId: 'old' }, new: { profileId: withMongo().profile.id } };
  const progress = { active: 'old', phase: 'following', next: 'switch', error: null, lastSwitch: null };
  return { ...sides, ...progress, startedMs: 1000, systems: [{ system: 'mongo' }], ...changes };
}

test('the marks on the servers tell the fence of a move from a fault', () => {
  const blocked = (isOfMove?: true) =>
    withMongo({ 0: { writeBlock: { reason: null, ...(isOfMove && { isOfMove }) } } });
  assert.deepEqual(problemsOf(blocked()), ['mongo.writes-blocked/shop-rs/0']);
  assert.deepEqual(problemsOf(blocked(true)), []);
  assert.deepEqual(problemsOf(refusing('NOPERM')), [`redis.refuses-clients/${nodeId(0)}/NOPERM`]);
  assert.deepEqual(problemsOf(refusing('NOPERM', true)), []);
  assert.deepEqual(problemsOf(refusing('OOM', true)), [`redis.refuses-clients/${nodeId(0)}/OOM`]);
});

test('refusals count again once those of a lifted fence have left the counters', () => {
  const watch = new MoveWatch();
  watch.notice(at(refusing('NOPERM', true), 1000));
  const countAt = (atMs: number): number => {
    watch.notice(at(refusing('NOPERM'), atMs));
    return problemsOf({ ...refusing('NOPERM'), move: watch.ofBoard(atMs) }).length;
  };
  assert.deepEqual([countAt(2000), countAt(60_000)], [0, 1]);
});

test('a move that stands still is a problem, and a switch under way is none', () => {
  const problemsWith = (changes: Partial<MoveStatus>): string[] => {
    const [watch, state] = [new MoveWatch(), withMongo()];
    watch.status = statusOf(changes);
    watch.notice(state);
    return problemsOf({ ...state, move: watch.ofBoard(state.clock.atMs) });
  };
  assert.deepEqual(problemsWith({}), []);
  assert.deepEqual(problemsWith({ phase: 'switching', next: 'wait' }), []);
  assert.deepEqual(problemsWith({ phase: 'switching', next: 'follow' }), ['move.broken-switch']);
  assert.deepEqual(problemsWith({ next: 'follow' }), ['move.unfollowed']);
  assert.deepEqual(problemsWith({ next: 'repair' }), ['move.stuck']);
});

test('what the move deleted behind the fence is no loss, also for a console that opens after the switch', async () => {
  const nowMs = withMongo().clock.atMs;
  const keptOf = async (status: MoveStatus, ...timesMs: number[]) => {
    const events = timesMs.map((atMs) => ({ area: 'mongo', kind: 'dropped', fromMs: atMs - 1, atMs }));
    const recollection = new Recollection({
      lifetime: { add() {} },
      memory: { outsidersOf: () => [], dismissed: () => ({}), events: () => events, shared: () => undefined },
      readMove: async () => status,
    });
    await recollection.readMove();
    recollection.notice({ redis: { kind: 'same' }, mongo: { kind: 'same' } }, withMongo());
    return recollection.addTo(withMongo()).tallyEvents!.map(({ atMs }) => atMs);
  };
  const [before, startedMs, behind, switchedMs, after] = [50, 40, 30, 20, 10].map((ago) => nowMs - ago * 1000);
  assert.deepEqual(await keptOf(statusOf({ startedMs }), before, behind), [before]);
  const switched = statusOf({ startedMs, active: 'new', lastSwitch: { atMs: switchedMs, pauseMs: 1 } });
  assert.deepEqual(await keptOf(switched, before, behind, after), [before, after]);
});
