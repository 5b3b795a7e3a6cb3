// What a Valkey 9.1 and a Redis 8.6 answered, recorded: the second one is in no package, so the other tests seldom meet one.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ATOMIC_MIGRATION_DIALECTS, parseAtomicMigrations } from './dialects.ts';

const [valkey, redis] = ATOMIC_MIGRATION_DIALECTS;

/** One entry of CLUSTER MIGRATION STATUS ALL. */
const importing = (state: string, fault: string, retries = 1) => [
  ...['id', 'd66d5df4e4e3af7bec402701a7984c2904196e13', 'slots', '0-100'],
  ...['source', '591e1386d5a6736a0e7d6a3a1d82427793c0f911', 'dest', 'c3741df11b6fc1f962e47d601573e679231241f9'],
  ...['operation', 'import', 'state', state, 'last_error', fault, 'retries', retries],
  ...['create_time', 1797733941907, 'start_time', 1797733942915, 'end_time', -1, 'write_pause_ms', 0],
];

test('Redis tries a failed import again by itself, and says why it failed', () => {
  const refused =
    'Main channel - Failed to sync with source node: Connection refused (state: connecting, rdb_channel_state: none)';
  const all = parseAtomicMigrations(redis!, [
    importing('accumulate-buffer', ''),
    importing('completed', ''),
    importing('failed', refused),
    importing('canceled', 'Cancelled due to user request (state: failed, rdb_channel_state: none)'),
  ]);
  assert.deepEqual(
    all.map(({ state }) => state),
    ['under-way', 'done', 'failing', 'failed'],
  );
  assert.deepEqual([all[2]!.id, all[2]!.fault], ['d66d5df4e4e3af7bec402701a7984c2904196e13', refused]);
  assert.deepEqual(all[2]!.ranges, [{ from: 0, to: 100 }]);
});

test('an import from a Redis that never answers, or that breaks again and again, is failing', () => {
  const all = parseAtomicMigrations(redis!, [
    importing('auth-reply', '', 0),
    importing('accumulate-buffer', 'Sync buffer drain timeout', 9),
    importing('accumulate-buffer', '', 0),
    importing('failed', '').map((word) => (word === 'import' ? 'migrate' : word)), // the owner does not try again
  ]);
  assert.deepEqual(
    all.map(({ state, fault }) => [state, fault]),
    [
      ['failing', 'auth-reply'],
      ['failing', 'Sync buffer drain timeout'],
      ['under-way', 'accumulate-buffer'],
      ['failed', 'failed'],
    ],
  );
});

test('Valkey stops at a failure', () => {
  const job = (state: string) => ['name', 'f2d1', 'operation', 'EXPORT', 'state', state, 'message', 'why'];
  assert.deepEqual(
    parseAtomicMigrations(valkey!, ['replicating', 'success', 'failed', 'cancelled'].map(job)).map(
      ({ state }) => state,
    ),
    ['under-way', 'done', 'failed', 'failed'],
  );
  assert.deepEqual(parseAtomicMigrations(valkey!, []), []);
});
