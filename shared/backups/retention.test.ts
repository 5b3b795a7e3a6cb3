// Retention may only ever be too careful: what stays, what goes, and what stays in spite of the rule.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import type { BackupSet, BackupCopyStatus } from '../model/backup.ts';
import type { RetentionPolicy, BackupStoreConfig } from '../model/profile.ts';
import type { OplogSlice } from '../model/coverage.ts';
import type { ReplStreamSlice } from '../model/redis-coverage.ts';
import {
  isBackupExpired,
  isKeptPastRetention,
  evaluateRetention,
  type RetentionReason,
  type StoreRetention,
} from './retention.ts';
import { expiredRedisSlices, expiredOplogSlices } from './retention-of-slices.ts';
import { sliceChain } from '../../test/fixtures/backup/slices.ts';

const DAY_MS = 86_400_000;
const NOW_MS = Date.UTC(2026, 10, 20, 12);
const VERIFIED = { atMs: 1, by: 'tester', faults: [] };

interface Made {
  readonly daysAgo: number;
  readonly stores?: readonly string[];
  readonly verified?: boolean;
  readonly proven?: boolean;
  readonly unconfirmed?: true;
  readonly profileId?: string;
}

const MONGO = {
  version: '7.0.0',
  replicaSet: '',
  databases: [],
  collections: 1,
  documents: 1,
  indexes: 1,
  momentMs: null,
  accounts: 0,
} as const;

function setOf(made: Made): BackupSet {
  const { daysAgo, stores = ['here'], verified, proven = false, unconfirmed, profileId = 'orders' } = made;
  const startedMs = NOW_MS - daysAgo * DAY_MS;
  const verification = {
    verified: verified === undefined ? null : { ...VERIFIED, ok: verified },
    proven: proven ? { atMs: 1, by: 'tester', tookMs: 1 } : null,
    drill: null,
  };
  const copies = stores.map((store): BackupCopyStatus => ({ store, ...verification }));
  return {
    id: `${daysAgo} days`,
    store: stores[0]!,
    copies,
    profileId,
    ownership: 'own',
    startedMs,
    finishedMs: startedMs + 1,
    sizeBytes: 1,
    checkpoint: null,
    isEncrypted: false,
    keyId: null,
    redis: null,
    ...verification,
    mongo: unconfirmed ? { ...MONGO, unconfirmed } : null,
  };
}

const local = (id: string, keep?: RetentionPolicy): BackupStoreConfig => ({
  kind: 'local',
  id,
  folder: `/${id}`,
  ...(keep ? { keep } : {}),
});

/** Id of each set of the store `here` → what keeps it. */
function fatesOf(keep: RetentionPolicy, sets: readonly Made[]): Readonly<Record<string, readonly RetentionReason[]>> {
  const [fates] = evaluateRetention({ id: 'orders', stores: [local('here', keep)] }, sets.map(setOf), [], NOW_MS);
  return Object.fromEntries(fates!.fates.map(({ set, keptBy }) => [set.id, keptBy]));
}

const gone = (keep: RetentionPolicy, sets: readonly Made[]): string[] =>
  Object.entries(fatesOf(keep, sets)).flatMap(([id, keptBy]) => (isBackupExpired({ keptBy }) ? [id] : []));

test('days and count: a set stays when either says so', () => {
  const sets = [0, 1, 5, 7, 8, 30].map((daysAgo) => ({ daysAgo }));
  assert.deepEqual(gone({ days: 7 }, sets), ['7 days', '8 days', '30 days']);
  assert.deepEqual(gone({ count: 5 }, sets), ['30 days']);
  assert.deepEqual(gone({ days: 7, count: 5 }, sets), ['30 days']);
});

/** Nov 20 is a Friday: five and nine days before lie in the week before. */
test('grandfather, father, son: the newest of each of the last days, weeks, months and years that have one', () => {
  const sets = [0, 0.2, 1, 2, 5, 9, 16, 40, 75, 330].map((daysAgo) => ({ daysAgo }));
  const kept = fatesOf({ daily: 2, weekly: 3, monthly: 2, yearly: 2 }, sets);
  assert.deepEqual(kept, {
    '0 days': ['daily', 'weekly', 'monthly', 'yearly', 'newest'],
    '0.2 days': [],
    '1 days': ['daily'],
    '2 days': [],
    '5 days': ['weekly'],
    '9 days': [],
    '16 days': ['weekly'],
    '40 days': ['monthly'],
    '75 days': [],
    '330 days': ['yearly'],
  });
});

test('when backups stopped coming, the newest set stays, and so do the last verified and the last proven one', () => {
  const sets = [{ daysAgo: 50 }, { daysAgo: 60, verified: true }, { daysAgo: 70, proven: true }, { daysAgo: 80 }];
  const kept = fatesOf({ days: 7 }, sets);
  assert.ok(isKeptPastRetention({ keptBy: kept['70 days']! }));
  assert.ok(!isKeptPastRetention({ keptBy: kept['80 days']! }));
  assert.deepEqual(kept, { '50 days': ['newest'], '60 days': ['verified'], '70 days': ['proven'], '80 days': [] });
});

test('a set that is known to be damaged takes no place of a sound one, and is kept for its days only', () => {
  const damaged = { daysAgo: 1, verified: false };
  assert.deepEqual(gone({ count: 1 }, [damaged, { daysAgo: 2 }, { daysAgo: 3 }]), ['1 days', '3 days']);
  assert.deepEqual(gone({ days: 2 }, [damaged, { daysAgo: 3 }, { daysAgo: 4 }]), ['4 days']);
});

test('what no majority confirmed takes the place of nothing that was: the newest of both stay', () => {
  const unconfirmed = { verified: true, unconfirmed: true } as const;
  const sets = [{ daysAgo: 0, ...unconfirmed }, { daysAgo: 1, ...unconfirmed }, { daysAgo: 2 }, { daysAgo: 3 }];
  assert.deepEqual(gone({ count: 1 }, sets), ['1 days', '3 days']);
  assert.deepEqual(gone({ count: 1 }, [...sets, { daysAgo: 4, verified: true }]), ['1 days', '3 days']);
});

test('each store has its own rule, one without keeps everything, and it is said where a restore point remains', () => {
  const stores = [local('here', { days: 7 }), local('second', { days: 30 }), local('archive')];
  const sets = [
    { daysAgo: 0, stores: ['here', 'second'] },
    { daysAgo: 10, stores: ['here', 'second'] },
    { daysAgo: 40, stores: ['here', 'second', 'archive'] },
    { daysAgo: 50, stores: ['here'] },
  ];
  const found = evaluateRetention({ id: 'orders', stores }, sets.map(setOf), [], NOW_MS);
  assert.deepEqual(
    found.map(({ store, fates }) => [
      store,
      fates.filter(isBackupExpired).map(({ set, elsewhere }) => `${set.id}: ${elsewhere.join(' ')}`),
    ]),
    [
      ['here', ['10 days: second', '40 days: archive', '50 days: ']],
      ['second', ['40 days: archive']],
    ],
  );
});

test('sets of other profiles in the same folder are left alone', () => {
  assert.deepEqual(fatesOf({ count: 1 }, [{ daysAgo: 0 }, { daysAgo: 90, profileId: 'shop' }]), {
    '0 days': ['count', 'newest'],
  });
});

test('damaged sets stay while the store has no sound one', () => {
  assert.deepEqual(
    gone(
      { count: 1 },
      [1, 2].map((daysAgo) => ({ daysAgo, verified: false })),
    ),
    [],
  );
});

test('whatever the rule and the sets: the newest sound one, the last verified and the last proven one stay', () => {
  const part = fc.option(fc.integer({ min: 1, max: 9 }), { nil: undefined });
  const rules = fc.record({ days: part, count: part, daily: part, weekly: part, monthly: part, yearly: part });
  const sets = fc.uniqueArray(
    fc.record({
      daysAgo: fc.integer({ min: 0, max: 900 }),
      verified: fc.option(fc.boolean(), { nil: undefined }),
      proven: fc.boolean(),
    }),
    { minLength: 1, maxLength: 40, selector: ({ daysAgo }) => daysAgo },
  );
  const check = fc.property(rules, sets, (rule, made) => {
    const given = Object.fromEntries(
      Object.entries(rule).filter(([, value]) => value !== undefined),
    ) as RetentionPolicy;
    const lost = new Set(gone(given, made as readonly Made[]));
    const newestFirst = [...made].sort((a, b) => a.daysAgo - b.daysAgo);
    const last = [
      newestFirst.find(({ verified }) => verified !== false),
      newestFirst.find(({ verified }) => verified === true),
      newestFirst.find(({ proven, verified }) => proven && verified !== false),
    ];
    for (const set of last) assert.ok(set === undefined || !lost.has(`${set.daysAgo} days`));
    for (const { daysAgo } of made) if (daysAgo < (given.days ?? 0)) assert.ok(!lost.has(`${daysAgo} days`));
  });
  fc.assert(check, { numRuns: 300 });
});

test('the set before the first of its days stays while slices lead on from it: all their moments can be restored', () => {
  const momentOf = (daysAgo: number): string => `${(NOW_MS - daysAgo * DAY_MS) / 1000}.1`;
  const sets = [0, 3, 8, 12].map((daysAgo): BackupSet => {
    const counts = { databases: [], collections: 0, documents: 0, indexes: 0, accounts: 0 };
    const mongo = { version: '8', replicaSet: 'rs', ...counts, momentMs: 1, moment: momentOf(daysAgo) };
    return { ...setOf({ daysAgo }), mongo };
  });
  const slice = (from: number, to: number): OplogSlice => ({
    id: `${from} to ${to}`,
    sizeBytes: 1,
    term: 1,
    entries: 1,
    gap: null,
    link: `${to}`,
    after: momentOf(from),
    upTo: momentOf(to),
    previous: from === 12 ? null : { id: `${from + 1} to ${from}`, link: `${from}` },
  });
  const chain = Array.from({ length: 12 }, (_, index) => slice(12 - index, 11 - index));
  const goneWith = (slices: readonly OplogSlice[]): string[] =>
    evaluateRetention({ id: 'orders', stores: [local('here', { days: 7 })] }, sets, slices, NOW_MS)[0]!
      .fates.filter(isBackupExpired)
      .map(({ set }) => set.id);
  assert.deepEqual(goneWith([]), ['8 days', '12 days']);
  assert.deepEqual(goneWith(chain), ['12 days']);
  const [fates] = evaluateRetention({ id: 'orders', stores: [local('here', { days: 7 })] }, sets, chain, NOW_MS);
  const over = (kept: Partial<StoreRetention>): string[] =>
    expiredOplogSlices({ ...fates!, ...kept }, chain, NOW_MS).map(({ id }) => id);
  assert.deepEqual(
    over({}),
    ['12 to 11', '11 to 10', '10 to 9'],
    'the one that ends at the set may hold what goes on after it',
  );
  assert.deepEqual(over({ fates: [] }), ['12 to 11', '11 to 10', '10 to 9', '9 to 8']);
  assert.deepEqual(over({ rule: { count: 9 }, fates: fates!.fates.slice(0, 2) }).at(-1), '5 to 4');
  assert.deepEqual(expiredOplogSlices(fates!, chain.slice(0, 2), NOW_MS).length, 1, 'the last one stays');
  const broken = chain.filter(({ id }) => id !== '8 to 7');
  assert.deepEqual(goneWith(broken), ['8 days', '12 days'], 'they lead nowhere');
});

test('a proven import, or a proven backup of the other side, does not displace the last proven backup of a side', () => {
  const redis = { version: '7.0.0', shards: 1, keys: 1 };
  const taken = { ...setOf({ daysAgo: 9, proven: true }), redis };
  const newest = { ...setOf({ daysAgo: 1, verified: true }), redis };
  const profile = { id: 'orders', redis: {}, mongo: {}, stores: [{ id: 'here', kind: 'local', keep: { count: 1 } }] };
  for (const other of [{ redis, isAdopted: true }, { mongo: MONGO }]) {
    const sets = [taken, { ...setOf({ daysAgo: 5, proven: true }), ...other }, newest];
    const [{ fates }] = evaluateRetention(profile, sets, [], NOW_MS);
    assert.deepEqual(fates.find(({ set }) => set.id === taken.id).keptBy, ['proven']);
  }
});

test('the same holds for Redis: its days keep the backup before them, and the slices from that one on', () => {
  const msOf = (daysAgo: number): number => NOW_MS - daysAgo * DAY_MS;
  const sets = [0, 3, 8, 12].map((daysAgo): BackupSet => {
    const positions = { atMs: msOf(daysAgo), shards: [{ replicationId: 'a', offset: 12 - daysAgo }] };
    return { ...setOf({ daysAgo }), positions };
  });
  const stream = Array.from({ length: 12 }, (_, from) => {
    const piece = { replicationId: 'a', from, to: from + 1, fromMs: msOf(12 - from), toMs: msOf(11 - from) };
    const plain = { fork: null, blind: [], slots: [], emptyAt: null, gap: null, isLast: false };
    return { id: `${12 - from} to ${11 - from}`, upToMs: piece.toMs, pieces: [{ ...piece, ...plain }] };
  }) as unknown as ReplStreamSlice[];
  const [fates] = evaluateRetention({ id: 'orders', stores: [local('here', { days: 7 })] }, sets, [], NOW_MS, stream);
  assert.deepEqual(
    [
      ...fates!.fates.filter(isBackupExpired).map(({ set }) => set.id),
      ...expiredRedisSlices(fates!, stream, NOW_MS).map(({ id }) => id),
    ],
    ['12 days', '12 to 11', '11 to 10', '10 to 9'],
  );
});

test('the days of a store keep the set that leads beyond a cut-back, too', () => {
  const at = (daysAgo: number): string => `${(NOW_MS - daysAgo * DAY_MS) / 1000}.1`;
  const sets = [0, 8, 9, 10].map((daysAgo) => ({
    ...setOf({ daysAgo }),
    mongo: { ...MONGO, moment: at(daysAgo) },
    lineage: { deployment: null, branch: 'main', entry: null, omits: daysAgo === 8 ? ['k3f9'] : [] },
  }));
  const swaps = [{ restore: 'k3f9', before: at(5), last: at(4.99) }];
  const slices = sliceChain('s', at(10), at(0)).map((slice) => ({ ...slice, swaps }));
  const [store] = evaluateRetention({ id: 'orders', stores: [local('here', { days: 7 })] }, sets, slices, NOW_MS);
  assert.deepEqual(
    store!.fates.filter(isBackupExpired).map(({ set }) => set.id),
    ['10 days'],
  );
});

test('a backup that was under way when the days began stays, if nothing else leads into them', () => {
  const msOf = (daysAgo: number): number => NOW_MS - daysAgo * DAY_MS;
  const at = (daysAgo: number): string => `${msOf(daysAgo) / 1000}.1`;
  const ofMongo = (daysAgo: number) => ({ mongo: { ...MONGO, moment: at(daysAgo) } });
  const ofRedis = (daysAgo: number) => ({
    positions: { atMs: msOf(daysAgo), shards: [{ replicationId: 'a', offset: 20 - daysAgo }] },
  });
  const piece = { replicationId: 'a', from: 14, to: 20, fromMs: msOf(6), toMs: NOW_MS };
  const plain = { fork: null, blind: [], slots: [], emptyAt: null, gap: null, isLast: false };
  const stream = [{ id: 's', upToMs: NOW_MS, pieces: [{ ...piece, ...plain }] }];
  const profile = { id: 'orders', stores: [local('here', { days: 7 })] };
  for (const endingAt of [ofMongo, ofRedis]) {
    const sets = [2, 8, 12].map((daysAgo) => ({ ...setOf({ daysAgo }), ...endingAt(daysAgo - 2) }));
    const [{ fates }] = evaluateRetention(profile, sets, sliceChain('s', at(6), at(0)), NOW_MS, stream);
    assert.deepEqual(
      fates.filter(isBackupExpired).map(({ set }) => set.id),
      ['12 days'],
    );
  }
});

test('a backup that is not known to be this deployment’s stays', () => {
  const sets = [setOf({ daysAgo: 0 }), { ...setOf({ daysAgo: 30 }), ownership: 'presumed' }];
  const [{ fates }] = evaluateRetention({ id: 'orders', stores: [local('here', { days: 7 })] }, sets, [], NOW_MS);
  assert.deepEqual(fates[1].keptBy, ['presumed']);
});

test('a backup is held for another store as far as that would keep it, and as there is room', () => {
  const sets = [0, 3, 4, 12].map((daysAgo) => ({ ...setOf({ daysAgo }), sizeBytes: 100, awaitedBy: ['away'] }));
  const stores = [local('here', { days: 2 }), local('away', { days: 10 })];
  const withRoom = (here: number) => {
    const [{ fates, isAwaited }] = evaluateRetention({ id: 'orders', stores }, sets, [], NOW_MS, [], { here });
    return [isAwaited, ...fates.slice(1).map(({ keptBy, lostTo }) => `${keptBy}/${lostTo}`)];
  };
  assert.deepEqual(withRoom(200), [true, 'awaited/', 'awaited/', '/']);
  // The oldest one makes room for the next backups. Slices are then no longer held.
  assert.deepEqual(withRoom(100), [false, 'awaited/', 'awaited/', '/']);
  assert.deepEqual(withRoom(99), [false, 'awaited/', '/away', '/']);
});

test('a backup that may be another deployment’s takes the place of none of its own', () => {
  const own = [setOf({ daysAgo: 3, verified: true }), setOf({ daysAgo: 4, verified: true, proven: true })];
  const doubted: BackupSet = { ...setOf({ daysAgo: 1, verified: true, proven: true }), ownership: 'presumed' };
  const stores = [{ kind: 'local', id: 'here', folder: '/here', keep: { count: 1 } }] as const;
  const [{ fates }] = evaluateRetention({ id: 'orders', stores }, [doubted, ...own], [], NOW_MS);
  assert.deepEqual(
    fates.map(({ keptBy }) => keptBy),
    [['presumed'], ['count', 'newest', 'verified'], ['proven']],
  );
});
