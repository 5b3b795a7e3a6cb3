import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mergeWriteActivity, MAX_DESTRUCTIVE_WRITE_MARKS, type DestructiveWriteMark } from './activity.ts';
import { lossVerdictOf, toDataLossEvents, topDataLossEvents, emptiesRedis } from './marks.ts';

const DAY_MS = 86_400_000;
const mark = (kind: DestructiveWriteMark['kind'], atMs: number, count = 1) => ({ kind, atMs, toMs: atMs, count });

test('a month of routine bursts neither blurs a flush nor pushes it off the list', () => {
  const flushes = [5000, 305_000, 12 * DAY_MS + 7000];
  const days = Array.from({ length: 30 }, (_, day) => {
    const bursts = Array.from({ length: 1440 }, (_, minute) => mark('deletes', day * DAY_MS + minute * 60_000, 1000));
    const own = flushes.filter((atMs) => Math.floor(atMs / DAY_MS) === day).map((atMs) => mark('flushall', atMs));
    return mergeWriteActivity([{ stepMs: 1000, counts: [], marks: [...bursts, ...own] }]).marks;
  });
  assert.ok(days.every(({ length }) => length <= MAX_DESTRUCTIVE_WRITE_MARKS));
  const listed = topDataLossEvents(toDataLossEvents(days.flat(), 'redis').toReversed(), 4);
  assert.deepEqual(
    listed.filter(({ kind }) => kind === 'flushall').map(({ atMs }) => atMs),
    flushes.toReversed(),
  );
});

test('a flush is one event until it has reached every shard, and only then has emptied Redis', () => {
  const flushes = [0, 10_000, 20_000, 30_000].map((atMs) => ({ ...mark('flushall', atMs), shards: 3 }));
  assert.deepEqual(
    toDataLossEvents(flushes, 'redis').map((event) => [event.atMs, event.count, emptiesRedis(event)]),
    [
      [0, 3, true],
      [30_000, 1, false],
    ],
  );
});

test('a dropped database takes in the drops of its own collections, and no earlier one', () => {
  const mark = (kind, seconds) => ({
    kind,
    atMs: seconds * 1000,
    toMs: seconds * 1000,
    count: 1,
    before: `${seconds}.0`,
  });
  const marks = [mark('drop', 100), mark('drop', 104), mark('drop', 105), mark('drop-database', 109)];
  assert.deepEqual(
    toDataLossEvents(marks, 'mongo').map(({ kind, before }) => [kind, before]),
    [
      ['drop', '100.0'],
      ['drop-database', '104.0'],
    ],
  );
});

test('a burst of deletes in MongoDB is a loss only where no TTL index can have made it', () => {
  const deletes = { database: 'mongo', kind: 'deletes', atMs: 1, toMs: 2, count: 2300 } as const;
  assert.deepEqual(
    [{ hasTtlIndex: false }, { hasTtlIndex: true }, {}].map((known) => lossVerdictOf({ ...deletes, ...known })),
    ['loss', 'unknown', 'unknown'],
  );
});
