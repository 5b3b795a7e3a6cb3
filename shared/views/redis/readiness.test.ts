import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allRead, nodeId, redisFigures, redisReading, stateAfter } from '../../../test/fixtures/fleet-rows.ts';
import { cells } from '../../../test/fixtures/view-words.ts';
import type { RedisNode } from '../../model/redis.ts';
import { FAILOVER_READINESS_COLUMNS, failoverReadinessRows } from './readiness.ts';

/** Node 3 is the replica of node 0. */
function shown(changes: Readonly<Record<number, Partial<RedisNode>>>, backlogMs: number | null = null) {
  const { figures, ...reading } = redisReading(3, changes);
  const row = redisFigures({ lagMs: null, lagBytes: null, backlogMs });
  const [first] = failoverReadinessRows(stateAfter(allRead({ ...reading, figures: { ...figures, [nodeId(0)]: row } })));
  return cells(FAILOVER_READINESS_COLUMNS, [first!], 'successor', 'hosts', 'backlogMs')[0];
}

test('a shard tells who takes over, or that nobody does', () => {
  assert.deepEqual(shown({}), ['127.0.0.1:7003', 'only one', '–']);
  assert.deepEqual(shown({ 3: { replicationLink: null } })?.[0], '127.0.0.1:7003, if it is ready');
  assert.deepEqual(shown({ 3: { presence: 'late' } })?.[0], '127.0.0.1:7003 cannot be read', 'one slow answer');
});

test('a shard without a successor tells what blocks it', () => {
  const says = (change: Partial<RedisNode>): string | undefined => shown({ 3: change })?.[0];
  assert.equal(says({ replicationLink: 'down' }), 'no replica is ready · 127.0.0.1:7003 has lost its primary');
  assert.equal(says({ replicationLink: 'syncing' }), 'no replica is ready · 127.0.0.1:7003 is in a full resync');
  assert.equal(says({ presence: 'down' }), 'no replica is ready · 127.0.0.1:7003 is down');
  assert.equal(says({ loadingMs: 100 }), 'no replica is ready · 127.0.0.1:7003 is loading its data');
  assert.equal(
    says({ flags: ['nofailover'] }),
    'no replica is ready · 127.0.0.1:7003 is set to cluster-replica-no-failover',
  );
  assert.equal(says({ primary: nodeId(1) }), 'no replica is ready · there is no replica');
  assert.equal(
    shown({ 1: { presence: 'down' } })?.[0],
    'no replica is ready · only 1 of 3 primaries would be left to vote, and 2 are needed',
  );
  const { figures, ...reading } = redisReading(3);
  const behind = { ...figures, [nodeId(3)]: redisFigures({ lagMs: 11_000 }) };
  const [first] = failoverReadinessRows(stateAfter(allRead({ ...reading, figures: behind })));
  assert.deepEqual(cells(FAILOVER_READINESS_COLUMNS, [first!], 'successor'), [
    ['no replica is ready · 127.0.0.1:7003 lags too much: if it is elected, the writes it has not received are lost'],
  ]);
});

test('a replica that may not take over stands behind one that may', () => {
  const twins = { 3: { flags: ['nofailover'] }, 4: { primary: nodeId(0) } };
  assert.deepEqual(shown(twins)?.[0], '127.0.0.1:7004');
});

test('it tells whether a lost host takes all copies, and how long a replica may be away', () => {
  assert.deepEqual(shown({ 3: { host: '10.0.0.2' } }, 95_000), ['10.0.0.2:7003', '2', '1 min 35 s']);
  const behindGateway = { 0: { announcedHost: '10.0.0.1' }, 3: { announcedHost: '10.0.0.2' } };
  assert.equal(shown(behindGateway)?.[1], '2');
  const far = { 0: { host: '10.0.0.1' }, 3: { host: '10.0.0.1' } };
  const [row] = failoverReadinessRows(stateAfter(allRead(redisReading(3, far))));
  assert.equal(FAILOVER_READINESS_COLUMNS.find(({ id }) => id === 'hosts')?.tone?.(row!), 'attention');
});

test('it tells when a run last failed over in the shard', () => {
  const fleet = stateAfter(allRead(redisReading(3)));
  const run = {
    profileId: fleet.profile.id,
    runbookId: 'redis.failover',
    status: 'done',
    dryRun: false,
    subjects: ['127.0.0.1:7003'],
    endedMs: fleet.clock.atMs! - 60_000,
  } as const;
  const of = (changes: { readonly dryRun?: boolean; readonly profileId?: string }) =>
    cells(FAILOVER_READINESS_COLUMNS, failoverReadinessRows(fleet, [{ ...run, ...changes }]), 'practisedAgoMs').flat();
  assert.deepEqual(of({}), ['1 min ago', 'never', 'never']);
  assert.deepEqual(of({ dryRun: true }), ['never', 'never', 'never']);
  assert.deepEqual(of({ profileId: 'other' }), ['never', 'never', 'never']);
});
