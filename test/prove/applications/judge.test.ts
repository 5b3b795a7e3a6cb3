import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TRAITS, type Entry } from './application.ts';
import { findingsOf, standstillOf, type Notice } from './judge.ts';

const entry = (event: Entry['event'], id: string, atMs: number): Entry => ({ event, id, atMs });
const job = (id: string, atMs: number, ...doneAt: number[]): Entry[] => [
  entry('acknowledged', id, atMs),
  ...doneAt.map((each) => entry('done', id, each)),
];
const judged = (ledger: Entry[], stored: string[], ...notices: Notice[]): string[] =>
  findingsOf('queue', ledger, stored, notices, 100).map(
    ({ id, fault, isAnnounced }) => `${id} ${fault}${isAnnounced ? ' as announced' : ''}`,
  );

test('work counts once, whether it is done or waits', () => {
  assert.deepEqual(judged([...job('done', 1, 2), ...job('waits', 1), ...job('new', 101)], ['waits']), []);
  assert.deepEqual(judged([...job('a', 1), ...job('b', 1, 2, 3), ...job('c', 1, 2)], ['c']), [
    'a lost',
    'b repeated',
    'c repeated',
  ]);
});

test('a notice covers only its own kind and time, and one repeat', () => {
  const ledger = [...job('early', 1), ...job('late', 15), ...job('twice', 1, 15, 30), ...job('thrice', 1, 15, 30, 31)];
  assert.deepEqual(judged(ledger, [], { of: 'lost', fromMs: 10, toMs: 20 }), [
    'early lost',
    'late lost as announced',
    'twice repeated',
    'thrice repeated',
  ]);
  assert.deepEqual(judged(ledger, [], { of: 'repeated', fromMs: 10, toMs: 20 }).slice(1), [
    'late lost',
    'twice repeated as announced',
    'thrice repeated',
  ]);
});

test('other jobs do not hide a repeating job that has ended', () => {
  const ledger = [...job('a', 11, 12), entry('tick', '', 13)];
  assert.equal(standstillOf(TRAITS.bullmq, ledger, 10), 'no longer runs its repeating job');
  assert.equal(standstillOf(TRAITS.bullmq, [...ledger, entry('tick', '', 14)], 10), undefined);
  assert.equal(standstillOf(TRAITS.celery, job('a', 11), 10), 'does no new work');
});
