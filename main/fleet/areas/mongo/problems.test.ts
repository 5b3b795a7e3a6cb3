import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toMongoError } from '../../../servers/mongo/errors.ts';
import type { FleetState } from '../../../../shared/model/fleet.ts';
import { say } from '../../../../shared/text.ts';
import { ENGLISH_ENGINE_TEXTS } from '../../../../shared/texts/texts.ts';
import {
  allRead,
  memberKey,
  mongoFigures,
  mongoReading,
  redisReading,
  stateAfter,
} from '../../../../test/fixtures/fleet-rows.ts';
import { withFleetProblems } from '../../state.ts';
import { problemsOf, wellBackups, withMongo } from '../../../../test/fixtures/fleet-problems.ts';

test('a set without a primary says whether one can be elected', () => {
  const causeOf = (state: FleetState): string =>
    say(ENGLISH_ENGINE_TEXTS, withFleetProblems(state, wellBackups).problems['mongo.no-primary']!.cause);
  assert.match(causeOf(withMongo({}, { primary: null, votersUp: 2 })), /enough to elect one\. Writes wait/);
  assert.match(causeOf(withMongo({}, { primary: null, votersUp: 1 })), /a majority is needed/);
  assert.match(
    causeOf(withMongo({}, { primary: null, voters: null, votersUp: null })),
    /cannot tell whether a majority/,
  );
});

test('no advice on votes, priorities or starting a member is given if the user cannot read that state', () => {
  const unread = { voters: null, votersUp: null, writeMajority: null };
  const unknown = { priority: null, votes: null, hidden: null };
  assert.deepEqual(problemsOf(withMongo({ 0: unknown, 1: { ...unknown, priority: 5 } }, unread)), []);
  assert.deepEqual(problemsOf(withMongo({ 2: { ...unknown, presence: 'down', cutOffHere: null } }, unread)), [
    `mongo.member-silent/${memberKey(2)}`,
  ]);
  assert.deepEqual(problemsOf(withMongo({ 2: { presence: 'down', cutOffHere: true } })), [
    `mongo.member-cut-off/${memberKey(2)}`,
  ]);
});

test('with the data-bearing secondary of a set with an arbiter down, majority writes wait already', () => {
  const down = withMongo(
    { 1: { presence: 'down', state: 'DOWN' }, 2: { arbiter: true, state: 'ARBITER' } },
    { votersUp: 2, writeMajority: { up: 1, needed: 2 } },
  );
  assert.deepEqual(problemsOf(down), [
    'mongo.majority-writes',
    'mongo.no-spare-voter',
    `mongo.member-down/${memberKey(1)}`,
    'mongo.no-standby',
  ]);
});

test('members that are down, in another state or lagging beyond their configured delay are reported', () => {
  assert.deepEqual(problemsOf(withMongo({ 2: { presence: 'down', state: 'DOWN' } }, { votersUp: 2 })), [
    'mongo.no-spare-voter',
    `mongo.member-down/${memberKey(2)}`,
  ]);
  assert.deepEqual(problemsOf(withMongo({ 2: { state: 'RECOVERING' } })), [`mongo.member-state/${memberKey(2)}`]);
  assert.deepEqual(problemsOf(withMongo({ 2: { trouble: { en: 'no privilege', ar: 'no privilege' } } })), [
    `mongo.member-partial/${memberKey(2)}`,
  ]);
  const behind = (lagMs: number, delaySeconds: number): FleetState => {
    const reading = mongoReading({ 2: { delaySeconds } });
    return stateAfter(
      allRead(redisReading(), { ...reading, figures: { ...reading.figures, [memberKey(2)]: mongoFigures({ lagMs }) } }),
    );
  };
  assert.deepEqual(problemsOf(behind(1500, 0)), [`mongo.lag/${memberKey(2)}`]);
  assert.deepEqual(problemsOf(behind(60_500, 60)), []);
});

test('a member is reported an hour before it falls off the oplog, and the problem does not flap', () => {
  const HOUR_MS = 3_600_000;
  const at = (lagMs: number, windowMs: number, before?: FleetState): FleetState => {
    const reading = mongoReading({}, { oplogWindowMs: windowMs, oplogFull: true });
    const figures = { ...reading.figures, [memberKey(2)]: mongoFigures({ lagMs }) };
    return withFleetProblems(stateAfter(allRead(redisReading(), { ...reading, figures }), before), wellBackups);
  };
  const isOutrun = ({ problems }: FleetState): boolean => `mongo.outrun/${memberKey(2)}` in problems;
  assert.deepEqual(
    [11, 13].map((hours) => isOutrun(at(hours * HOUR_MS, 24 * HOUR_MS))),
    [false, true],
  );
  assert.deepEqual(
    [0.2, 0.3].map((hours) => isOutrun(at(hours * HOUR_MS, HOUR_MS))),
    [false, true],
  );
  const outrun = at(13 * HOUR_MS, 24 * HOUR_MS);
  assert.deepEqual(
    [11, 9].map((hours) => isOutrun(at(hours * HOUR_MS, 24 * HOUR_MS, outrun))),
    [true, false],
  );
});

test('where no member can be read for its expired certificate, the renewal is offered', () => {
  const error = toMongoError(new Error('certificate has expired'), 'db:27017');
  const state = withFleetProblems(stateAfter({ mongo: { kind: 'failed', error } }, stateAfter(allRead())), wellBackups);
  assert.equal(state.problems['mongo.unreachable']?.runbook?.id, 'mongo.renew-certificates');
});

test('a secondary that is down gets advice to start it, with no mention of a lost primary', () => {
  const state = withMongo({ 2: { presence: 'down', state: 'DOWN', cutOffHere: false } }, { votersUp: 2 });
  const offered = Object.values(withFleetProblems(state, wellBackups).problems).flatMap(
    ({ runbook }) => runbook?.id ?? [],
  );
  assert.deepEqual(offered, ['mongo.restart-members']);
});

test('an even number of voters, a priority mismatch, mixed versions and missing privileges are reported', () => {
  assert.deepEqual(problemsOf(withMongo({}, { voters: 4, votersUp: 4 })), ['mongo.even-voters']);
  const state = withFleetProblems(withMongo({ 0: { priority: 1 }, 1: { priority: 5 } }), wellBackups);
  assert.deepEqual(state.problems['mongo.priority']?.runbook, {
    id: 'mongo.failover',
    parameters: { successor: memberKey(1) },
  });
  assert.deepEqual(problemsOf(withMongo({ 1: { version: '6.0.6' } })), ['mongo.versions-differ']);
  assert.deepEqual(problemsOf(withMongo({}, { missing: [{ privilege: 'serverStatus', role: 'clusterMonitor' }] })), [
    'mongo.missing-privilege/serverStatus',
  ]);
});

test('a short oplog window is only a problem once the oplog has been filled', () => {
  assert.deepEqual(problemsOf(withMongo({}, { oplogWindowMs: 600_000 })), []);
  assert.deepEqual(problemsOf(withMongo({}, { oplogWindowMs: 600_000, oplogFull: false })), []);
  assert.deepEqual(problemsOf(withMongo({}, { oplogWindowMs: 600_000, oplogFull: true })), ['mongo.oplog-window']);
});
