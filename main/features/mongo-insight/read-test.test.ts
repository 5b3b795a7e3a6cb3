import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MongoMember } from '../../../shared/model/mongo.ts';
import { simulateEachMemberLoss } from './read-test.ts';

const member = (port: number, more: Partial<MongoMember> = {}): MongoMember =>
  ({
    key: `rs/${port}`,
    host: 'db',
    port,
    state: 'SECONDARY',
    votes: 1,
    priority: 1,
    arbiter: false,
    ...more,
  }) as MongoMember;
const kept = (members: readonly MongoMember[]) =>
  simulateEachMemberLoss(members).map(({ keepsPrimary, keepsMajorityWrites }) => [keepsPrimary, keepsMajorityWrites]);

test('three members with data can lose any one', () => {
  const members = [member(1, { state: 'PRIMARY' }), member(2), member(3)];
  assert.deepEqual(kept(members), [
    [true, true],
    [true, true],
    [true, true],
  ]);
  assert.deepEqual(kept([...members.slice(0, 2), member(3, { state: 'DOWN' })]), [
    [false, false],
    [false, false],
    [true, true],
  ]);
});

test('with an arbiter there is a primary, and writes that want a majority stand still', () => {
  const members = [
    member(1, { state: 'PRIMARY' }),
    member(2),
    member(3, { state: 'ARBITER', arbiter: true, priority: 0 }),
  ];
  assert.deepEqual(kept(members), [
    [true, false],
    [true, false],
    [true, true],
  ]);
});

test('who votes is not known: nothing is said', () => {
  assert.deepEqual(simulateEachMemberLoss([member(1, { votes: null })]), []);
});
