import assert from 'node:assert/strict';
import { test } from 'node:test';
import { grantVotesBeforePriority, type ConfiguredMember } from './configuration.ts';
import { evenVoterCountWarning, unsafeReconfigReason, replicaSetQuorum, grantMemberVote } from './votes.ts';

const member = (id: number, more: Partial<ConfiguredMember> = {}): ConfiguredMember => ({
  _id: id,
  host: `db-${id}:27017`,
  ...more,
});
const ARBITER = { arbiterOnly: true, priority: 0 } as const;
const all = () => true;

test('an arbiter helps to elect, and acknowledges nothing', () => {
  assert.deepEqual(replicaSetQuorum([member(0), member(1), member(2)]), {
    voters: 3,
    needed: 2,
    writers: 3,
    writersNeeded: 2,
  });
  const withArbiter = [member(0), member(1), member(2, ARBITER)];
  assert.deepEqual(replicaSetQuorum(withArbiter), { voters: 3, needed: 2, writers: 2, writersNeeded: 2 });
  assert.equal(unsafeReconfigReason(withArbiter, (id) => id !== 1)?.key, 'votes.fewWriters');
});

test('a configuration is refused that nobody could lead, or that has no majority now', () => {
  assert.equal(unsafeReconfigReason([member(0, { priority: 0 }), member(1, ARBITER)], all)?.key, 'votes.nobody');
  assert.equal(unsafeReconfigReason([member(0), member(1), member(2)], (id) => id === 0)?.key, 'votes.few');
  assert.equal(
    unsafeReconfigReason(
      Array.from({ length: 8 }, (_, id) => member(id)),
      all,
    )?.key,
    'votes.tooMany',
  );
  assert.equal(
    unsafeReconfigReason([member(0), member(1), member(2, { votes: 0, priority: 0 })], (id) => id < 2),
    null,
  );
});

test('a delayed member acknowledges too late; where writes stand still already, a change may be the way out', () => {
  const late = [member(0), member(1), member(2, { priority: 0, secondaryDelaySecs: 3600 })];
  const isUp = (id: number) => id !== 1;
  assert.equal(unsafeReconfigReason(late, isUp)?.key, 'votes.fewWriters');
  assert.equal(unsafeReconfigReason([late[0]!, late[2]!], isUp, late), null, 'without the dead one it is no worse');
  assert.equal(unsafeReconfigReason([late[0]!, late[2]!], isUp, [late[0]!])?.key, 'votes.fewWriters');
});

test('who gets a vote may lead one change later; an eighth gets none', () => {
  const now = {
    _id: 'shop',
    version: 1,
    members: [member(0), member(1, ARBITER), member(2, { priority: 0, votes: 0 })],
  };
  const change = grantMemberVote({ address: 'db-2:27017', priority: 2 });
  const first = grantVotesBeforePriority(now, change(now)!);
  assert.deepEqual([first.members[2]!.votes, first.members[2]!.priority], [1, 0]);
  const second = grantVotesBeforePriority(first, change(first)!);
  assert.deepEqual([second.members[2]!.votes, second.members[2]!.priority], [1, 2]);
  assert.equal(change(second), null);
  const full = Array.from({ length: 8 }, (_, id) => member(id, id === 2 ? { priority: 0, votes: 0 } : {}));
  assert.equal(change({ ...now, members: full }), null);
});

test('an even number of votes is worth a word', () => {
  assert.equal(evenVoterCountWarning([member(0), member(1)]).length, 1);
  assert.equal(evenVoterCountWarning([member(0), member(1), member(2)]).length, 0);
});
