import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BackupSet } from '../../../../shared/model/backup.ts';
import type { DataLossEvent } from '../../../../shared/model/timeline.ts';
import { compareWithBackup, newestWholeBackup, stateToRecover, type SavedState } from './choices.ts';
import { estimateContents, readContents, type ReplayOutline } from './contents.ts';

const HOUR_MS = 3_600_000;
const SHRUNK = { shrinks: [{ side: 'mongo', of: 'total', comparedWith: 'full', isAccepted: false }] };

/** The last saved state is of hour 100, and its full backup of hour 99. Each earlier one is `[hour, documents]`. */
function chosenHour(left: number, earlier: readonly (readonly [number, number])[], base: object = {}): number {
  const state = (hour: number, count: number): SavedState => ({
    atMs: hour * HOUR_MS,
    base: { startedMs: 99 * HOUR_MS, ...base } as BackupSet,
    holds: { database: 'mongo', count, laterWrites: 0 },
    ...(hour < 100 && { before: { kind: 'drop' } as DataLossEvent }),
  });
  return (
    stateToRecover(
      state(100, left),
      earlier.map(([hour, count]) => state(hour, count)),
    ).atMs / HOUR_MS
  );
}

test('the last saved state is offered unless a wipe has left less than half', () => {
  assert.equal(chosenHour(900, [[99.5, 1000]]), 100, 'an everyday drop');
  assert.equal(chosenHour(1, [[99.5, 1000]]), 99.5);
  assert.equal(
    chosenHour(1, [
      [99.9, 1],
      [99.8, 300],
      [99.5, 1000],
      [99.2, 1000],
      [90, 1100],
    ]),
    99.5,
    'one database after the other',
  );
  assert.equal(chosenHour(1, [[20, 1000]]), 100, 'long ago, and no backup is held for it');
  assert.equal(chosenHour(1, [[20, 1000]], SHRUNK), 20);
  assert.equal(
    chosenHour(1, [[95, 1000]], { accepted: { sides: ['mongo'] } }),
    100,
    'somebody has accepted the smaller backup',
  );
});

test('the keys from before a restart come first while those that it lost are still missing', () => {
  const isBeforeRestart = (before: number, resumedWith: number, now: number, base: object = {}, hour = 99): boolean => {
    const last: SavedState = {
      atMs: 100 * HOUR_MS,
      base: { startedMs: (hour + 0.01) * HOUR_MS, ...base } as BackupSet,
      holds: { database: 'redis', count: now, laterWrites: 0 },
    };
    const end = { ...last, atMs: hour * HOUR_MS, holds: { ...last.holds, count: before }, resumedWith };
    return stateToRecover(last, [end]) === end;
  };
  const emptyShard = { shrinks: [{ ...SHRUNK.shrinks[0], side: 'redis', of: 'shard' }] };
  assert.ok(isBeforeRestart(1590, 1055, 1055, emptyShard), 'one shard of three is empty');
  assert.ok(isBeforeRestart(2000, 1900, 1900, emptyShard), 'one shard of twenty is empty');
  assert.ok(isBeforeRestart(2900, 2000, 2010), 'the server has loaded an older RDB');
  assert.ok(!isBeforeRestart(2900, 2890, 2000), 'the keys went long after the restart');
  assert.ok(!isBeforeRestart(2900, 2000, 2900), 'the keys have been restored');
  assert.ok(!isBeforeRestart(1590, 1055, 1055, emptyShard, 20), 'days of later writes would be lost');
});

test('an imported dump of a part does not stand for the deployment', () => {
  const set = (id: string, parts: number, isAdopted?: true) =>
    ({ id, isAdopted, mongo: { collections: parts }, redis: { shards: parts } }) as BackupSet;
  for (const database of ['mongo', 'redis'] as const) {
    const idOf = (...sets: BackupSet[]) => newestWholeBackup(sets, database)?.id;
    assert.equal(idOf(set('dump', 1, true), set('own', 3), set('older', 4)), 'own');
    assert.equal(idOf(set('dump', 3, true), set('own', 3)), 'dump');
    assert.equal(idOf(set('dump', 1, true)), 'dump');
  }
});

test('without reading slices, a state holds its backup less what the marks deleted', () => {
  const collections = [
    { database: 'shop', name: 'orders', documents: 70 },
    { database: 'crm', name: 'leads', documents: 30 },
  ];
  const outline = {
    database: 'mongo',
    base: { startedMs: 0, mongo: { documents: 100 } },
    manifest: { mongo: { collections } },
    activity: [
      {
        stepMs: 1000,
        counts: [
          [1000, 40, 0],
          [9000, 5, 2],
        ],
        marks: [],
      },
    ],
    toMs: 10_000,
  } as unknown as ReplayOutline;
  const after = (...dropped: (readonly string[])[]) => {
    const events = dropped.map(
      (names) => ({ kind: 'drop', atMs: 5000, toMs: 5000, collections: names }) as DataLossEvent,
    );
    const { count, laterWrites } = estimateContents({ ...outline, events });
    return [count, laterWrites];
  };
  assert.deepEqual(after(), [100, 43]);
  assert.deepEqual(after(['shop.orders'], ['shop.orders']), [30, 43]);
  assert.deepEqual(after(['shop.orders', 'crm.leads']), [0, 3]);
});

test('the state before a mass EXPIRE comes before the older full backup, but not before a later flush', () => {
  const state = (hour: number, count: number, kind?: string): SavedState => ({
    atMs: hour * HOUR_MS,
    base: { startedMs: 99 * HOUR_MS } as BackupSet,
    holds: { database: 'redis', count, laterWrites: 0 },
    ...(kind && { before: { kind } as DataLossEvent }),
  });
  const [last, flush] = [state(100, 3), state(99.7, 1550, 'flushall')];
  const [expire, backup] = [state(99.5, 1600, 'updates'), state(99, 1500)];
  assert.equal(stateToRecover(last, [expire, backup]), expire);
  assert.equal(stateToRecover(last, [flush, expire, backup]), flush);
  const counter = state(99.9, 0, 'updates');
  assert.equal(stateToRecover(last, [{ ...counter, holds: { ...counter.holds, laterWrites: 2000 } }, flush]), flush);
});

test('the keys before an event are told from the last count of the servers before it', async () => {
  const flushes = [2000, 11_000].map((atMs) => ({ kind: 'flushall', atMs, toMs: atMs, count: 1 }) as DataLossEvent);
  const slices = [
    { id: 'a', toMs: 4000, keys: 1, counts: [[3000, 1, 0]], marks: [flushes[0]] },
    { id: 'b', toMs: 8000, keys: 1541, counts: [[6000, 1541, 0]], marks: [] },
    // This count was asked for before the flush arrived.
    { id: 'c', toMs: 10_990, keys: 0, counts: [[9000, 5, 0]], marks: [flushes[1]] },
    { id: 'd', toMs: 12_000, keys: 0, counts: [], marks: [] },
  ];
  const history = {
    sets: [{ id: 'set', startedMs: 0, redis: { keys: 1500 } }],
    redisSlices: slices.map(({ id, counts, marks }) => ({ id, activity: { stepMs: 1000, counts, marks } })),
  };
  const pieces = slices.map(({ id, toMs, keys }) => ({ sliceId: id, toMs, keys }));
  const restore = {
    request: { redis: { when: { kind: 'time' } } },
    redis: { setId: 'set', atMs: 11_000, shards: [{ pieces }] },
  };
  const known = { events: flushes, before: flushes[1], manifest: null };
  assert.deepEqual(await readContents(null as never, history as never, restore as never, known), {
    database: 'redis',
    count: 1541,
    laterWrites: 5,
  });
  const before = { ...flushes[1]!, kind: 'deletes', count: 1544 } as const;
  assert.deepEqual(await readContents(null as never, history as never, restore as never, { ...known, before }), {
    database: 'redis',
    count: 1544,
    laterWrites: 2,
  });
});

test('saved writes come before the newest backup only if they go beyond its data', () => {
  const set = { startedMs: 10_000, positions: { atMs: 14_000 }, mongo: { moment: '10.5' } } as unknown as BackupSet;
  const ends = [{ atMs: 9500 }, { atMs: 13_999 }, { atMs: 14_001 }];
  assert.deepEqual(
    ends.map((end) => Math.sign(compareWithBackup(end, set))),
    [-1, -1, 1],
  );
  assert.deepEqual(
    ['10.4', '10.5', '10.6'].map((moment) => Math.sign(compareWithBackup({ atMs: 10_000, moment }, set))),
    [-1, 0, 1],
  );
  assert.ok(compareWithBackup({ atMs: 9500 }, { startedMs: 10_000 } as BackupSet) < 0, 'a backup made by SCAN');
});
