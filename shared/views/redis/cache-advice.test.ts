import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CacheReport, CacheServerStats, KeyFamilyUsage } from '../../contract/redis/cache-advice.ts';
import type { DataGroup, DataPurpose } from '../../model/apps/inventory.ts';
import { TTL_BUCKETS_MS, ttlBucketIndex } from '../../readings/expiry-outlook.ts';
import { cacheRecommendations } from './cache-advice.ts';
import { keyFamilyTtlForecasts } from './cache-sample.ts';

const SERVER: CacheServerStats = {
  server: 'redis-1:6379',
  role: 'primary',
  upMs: TTL_BUCKETS_MS['30 d'],
  policy: 'allkeys-lru',
  maxMemoryBytes: 1000,
  usedBytes: 500,
  machineBytes: 2 ** 33,
  keys: 100,
  keysWithExpiry: 100,
  hits: 95,
  misses: 5,
  hitRatio: 0.95,
  evicted: 0,
  expired: 0,
};

const group = (pattern: string, purpose: DataPurpose, itemsWithTtl = 0): DataGroup => ({
  system: 'redis',
  database: 0,
  members: [pattern],
  purpose,
  evidence: [],
  items: 100,
  itemsWithTtl,
  usedBy: [],
});

function report(servers: readonly Partial<CacheServerStats>[], families: readonly KeyFamilyUsage[] = []): CacheReport {
  return {
    atMs: 0,
    unread: [],
    seen: 100,
    total: 100,
    families,
    moreFamilies: 0,
    uses: { groups: [group('page:*', 'cache')], isWhole: true },
    lookupOwner: 'cache',
    newestBackup: null,
    servers: servers.map((server) => ({ ...SERVER, ...server })),
    database: 0,
    databases: [],
    largestKey: null,
    idleKnownMs: TTL_BUCKETS_MS['30 d'],
  };
}

function adviceFor(...servers: readonly Partial<CacheServerStats>[]): readonly string[] {
  return cacheRecommendations(report(servers)).map(({ id, tone }) => `${id} ${tone}`);
}

test('a cache that is well gets no advice, and neither does one of which nothing is known', () => {
  assert.deepEqual(adviceFor({}), []);
  assert.deepEqual(adviceFor(), []);
});

test('what a policy means for these keys, and how near it is', () => {
  assert.deepEqual(adviceFor({ policy: 'noeviction' }), []);
  assert.deepEqual(adviceFor({ policy: 'noeviction', usedBytes: 850 }), ['refuses attention']);
  assert.deepEqual(adviceFor({ policy: 'noeviction', usedBytes: 990 }), ['refuses critical']);
  assert.deepEqual(adviceFor({ maxMemoryBytes: 0, policy: 'noeviction' }), ['noLimit attention']);
  assert.deepEqual(adviceFor({ policy: 'volatile-lru', keysWithExpiry: 90 }), []);
  assert.deepEqual(adviceFor({ policy: 'volatile-lru', keysWithExpiry: 10 }), ['fewToEvict attention']);
  assert.deepEqual(adviceFor({ policy: 'volatile-ttl', keysWithExpiry: 0, usedBytes: 900 }), ['fewToEvict critical']);
  assert.deepEqual(adviceFor({ policy: 'allkeys-random', evicted: 4 }), ['random attention']);
  const [advice] = cacheRecommendations(report([{ policy: 'volatile-ttl', keysWithExpiry: 0 }]));
  assert.deepEqual(advice!.runbooks[0]!.parameters, { setting: 'maxmemory-policy', value: 'allkeys-lru' });
});

test('an eviction policy is offered only where it can evict nothing but known caches', () => {
  const offered = (server: Partial<CacheServerStats>, other: DataGroup | null, isWhole = true) => {
    const uses = { groups: [group('page:*', 'cache'), ...(other ? [other] : [])], isWhole };
    return cacheRecommendations({ ...report([server]), uses }).flatMap(({ runbooks, marks }) => [
      ...runbooks.map(({ parameters }) => parameters['value']),
      ...marks.map(({ pattern }) => `mark ${pattern}`),
    ]);
  };
  const full = { policy: 'noeviction', usedBytes: 900 };
  assert.deepEqual(offered(full, null), ['allkeys-lru']);
  assert.deepEqual(offered(full, null, false), ['1mb', 'mark *']);
  assert.deepEqual(offered(full, group('cart:*', 'unknown')), ['1mb', 'mark cart:*']);
  for (const purpose of ['queue', 'sessions', 'locks'] as const)
    assert.deepEqual(offered(full, group('other:*', purpose)), ['1mb']);
  assert.deepEqual(offered({ policy: 'volatile-random' }, group('cart:*', 'unknown')), ['volatile-lru']);
  assert.deepEqual(offered({ policy: 'volatile-random' }, group('sess:*', 'sessions', 100)), ['1mb']);
  assert.deepEqual(offered({ maxMemoryBytes: 0 }, group('sess:*', 'sessions')), ['noeviction']);
  assert.deepEqual(offered({}, group('jobs:*', 'queue')), ['noeviction']);
  assert.deepEqual(offered({ usedBytes: 990 }, group('jobs:*', 'queue')), ['1mb']);
  assert.deepEqual(offered({ policy: 'volatile-lru' }, group('jobs:*', 'queue')), []);
});

test('a replica with another policy is told, for it may be the next primary', () => {
  assert.deepEqual(adviceFor({}, { role: 'replica', policy: 'noeviction' }), ['differs.maxmemory-policy attention']);
});

test('a low hit rate is blamed on the memory only where keys were evicted', () => {
  assert.deepEqual(adviceFor({ hits: 50, misses: 50, expired: 9 }), ['notEvicted attention']);
  assert.deepEqual(adviceFor({ hits: 50, misses: 50, evicted: 9 }), ['tooSmall attention']);
});

const DAY = ttlBucketIndex(TTL_BUCKETS_MS['3 d']);
const FAMILY: KeyFamilyUsage = {
  pattern: 'page:*',
  purpose: 'cache',
  standing: 'cache',
  seen: 100,
  keys: { value: 1000, margin: 10 },
  bytes: { value: 300, margin: 10 },
  withoutExpiry: { value: 1000, margin: 10 },
  expiries: [],
  types: ['string'],
  cells: [
    { idle: DAY, expiry: null, keys: 900, bytes: 270 },
    { idle: 0, expiry: null, keys: 100, bytes: 30 },
  ],
};

test('memory that nobody uses leads to an expiry, unless the server is too young to know', () => {
  const old = report([{}], [FAMILY]);
  const [advice] = cacheRecommendations(old);
  assert.deepEqual(advice!.runbooks, [
    { runbookId: 'redis.expire-keys', parameters: { pattern: 'page:*', database: '0', after: '1 d' } },
  ]);
  assert.equal(advice!.reading.values!['unused'], 270);
  assert.deepEqual(cacheRecommendations({ ...old, idleKnownMs: TTL_BUCKETS_MS['1 h'] }), []);
  assert.deepEqual(cacheRecommendations({ ...old, idleKnownMs: null }), []);
});

test('keys in use carry a margin, and are not known beyond the age of the server', () => {
  const question = { expiryMs: TTL_BUCKETS_MS['1 d'], afterMs: TTL_BUCKETS_MS['1 d'] };
  const [outlook] = keyFamilyTtlForecasts(report([{}], [FAMILY]), question);
  assert.equal(outlook!.keysGone, 1000);
  assert.equal(outlook!.inUse!.value, 100);
  assert.ok(outlook!.inUse!.margin! > 0);
  assert.equal(outlook!.bytesThen, 0);
  const [young] = keyFamilyTtlForecasts({ families: [FAMILY], idleKnownMs: TTL_BUCKETS_MS['1 h'] }, question);
  assert.equal(young!.inUse, null);
  const [none] = keyFamilyTtlForecasts(
    { families: [FAMILY], idleKnownMs: null },
    { ...question, afterMs: TTL_BUCKETS_MS['1 h'] },
  );
  assert.deepEqual(none!.inUse, { value: 0, margin: 0 });
});
