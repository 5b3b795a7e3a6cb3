import { test } from 'node:test';
import assert from 'node:assert/strict';
import { backupSet } from '../../../test/fixtures/fleet-rows.ts';
import { checkStoreFreshness } from './freshness.ts';

const NOW_MS = Date.parse('2027-03-10T08:00Z');
const hoursAgo = (hours) => NOW_MS - hours * 3_600_000;
const copy = (store, ok = true) => ({
  store,
  verified: ok === null ? null : { atMs: 1, ok },
  proven: null,
  drill: null,
});
const taken = (hours, copies, more) =>
  backupSet({ id: `set-${hours}`, finishedMs: hoursAgo(hours), mongo: {}, redis: {}, copies, ...more });
const statesOf = (sets, scheduled = [], bucket = {}) =>
  checkStoreFreshness({ disk: { id: 'disk' }, s3: { id: 's3', ...bucket } }, sets, scheduled, NOW_MS).map(
    ({ state }) => state,
  );

test('each store is judged by its own copies', () => {
  assert.deepEqual(statesOf([taken(6, [copy('disk')])]), ['fresh', 'empty']);
  assert.deepEqual(statesOf([taken(26, [copy('disk')]), taken(26.1, [copy('s3')])]), ['fresh', 'stale']);
  assert.deepEqual(statesOf([taken(6, [copy('disk'), copy('s3', false)])]), ['fresh', 'damaged']);
  assert.deepEqual(statesOf([taken(6, [copy('disk'), copy('s3', null)])]), ['fresh', 'fresh']);
  assert.deepEqual(statesOf([taken(6, [copy('disk', null)])], [], { failure: 'unreadable' }), [
    'unverified',
    'unreadable',
  ]);
});

test('a schedule says when a backup is due, and of which databases', () => {
  const due = (dueMs, databases = ['mongo']) => [{ store: 'disk', databases, dueMs }];
  const stateOf = (set, scheduled) => statesOf([set], scheduled)[0];
  assert.equal(stateOf(taken(100, [copy('disk')]), due(hoursAgo(101))), 'fresh');
  assert.equal(stateOf(taken(100, [copy('disk')]), due(hoursAgo(3))), 'stale');
  assert.equal(stateOf(taken(100, [copy('disk')]), due(null)), 'waiting');
  assert.equal(stateOf(taken(1, [copy('disk')], { mongo: null }), due(hoursAgo(3), ['mongo', 'redis'])), 'empty');
});

test('a backup that is dated days ahead, or lacks collections, is not fresh', () => {
  assert.equal(
    statesOf([taken(-100, [copy('disk')]), taken(1, [copy('disk')], { mongo: { missing: 1 } })])[0],
    'empty',
  );
});

test('an older backup does not make up for the damaged newest one of a database', () => {
  const [good, bad, unverified] = [true, false, null].map((ok) => [copy('disk', ok)]);
  assert.equal(statesOf([taken(1, bad), taken(2, good)])[0], 'damaged');
  assert.equal(statesOf([taken(1, good), taken(2, bad)])[0], 'fresh');
  assert.equal(statesOf([taken(1, unverified), taken(2, good)])[0], 'fresh');
  assert.equal(statesOf([taken(1, unverified), taken(2, bad), taken(3, good)])[0], 'damaged');
  assert.equal(statesOf([taken(1, good, { mongo: null }), taken(2, bad), taken(3, good)])[0], 'damaged');
});
