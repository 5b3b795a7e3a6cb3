import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RunbookContext } from '../engine/runbook.ts';
import { backupReadings } from './backup.ts';

const NEVER = Number.MAX_SAFE_INTEGER;

const setOf = (what: 'mongo' | 'redis', ageMs: number, ok = true) => ({
  id: `${what}-${ageMs}`,
  profileId: 'shop',
  ownership: 'own',
  mongo: null,
  redis: null,
  [what]: {},
  finishedMs: 1000 - ageMs,
  verified: { ok },
});

/** The age, the age of the newest verified backup, and the state, for a connection with both databases. */
function readingsOf(sets: readonly object[], maxMemoryPolicy = 'noeviction'): Promise<unknown[]> {
  const context = {
    profile: { id: 'shop' },
    clock: { now: () => 1000 },
    backups: { list: async () => sets },
    mongo: {},
    redis: { read: async () => ({ nodes: { a: { maxMemoryPolicy } } }) },
  } as unknown as RunbookContext;
  return Promise.all(backupReadings.slice(0, 3).map(async ({ read }) => (await read(context, null)).value));
}

test('a backup of one database does not stand in for the other', async () => {
  assert.deepEqual(await readingsOf([setOf('redis', 1)]), [NEVER, NEVER, 'none']);
  assert.deepEqual(await readingsOf([setOf('redis', 1), setOf('mongo', 9)]), [9, 9, 'verified']);
  assert.deepEqual(await readingsOf([setOf('redis', 1), setOf('mongo', 9, false)]), [9, NEVER, 'damaged']);
  assert.deepEqual(await readingsOf([setOf('mongo', 1), setOf('redis', 9)]), [9, 9, 'verified']);
});

test('beside MongoDB, a cache may go without a recent backup', async () => {
  assert.deepEqual(await readingsOf([setOf('mongo', 1), setOf('redis', 9)], 'allkeys-lru'), [1, 1, 'verified']);
});

test('a Redis that keeps its keys needs a backup, also if it never had one', async () => {
  assert.deepEqual(await readingsOf([setOf('mongo', 1)]), [1, 1, 'none']);
  assert.deepEqual(await readingsOf([setOf('mongo', 1)], 'allkeys-lru'), [1, 1, 'verified']);
});

test('the backup of another connection in the same store does not count', async () => {
  const others = [setOf('redis', 1), setOf('mongo', 1)].map((set) => ({ ...set, profileId: 'staging' }));
  assert.deepEqual(await readingsOf([...others, setOf('redis', 9), setOf('mongo', 9)]), [9, 9, 'verified']);
});
