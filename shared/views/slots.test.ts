import { deepEqual, equal } from 'node:assert/strict';
import { test } from 'node:test';
import { initialFleetState } from '../../main/fleet/state.ts';
import {
  allRead,
  nodeId,
  redisReading,
  redisSummary,
  stateAfter,
  TEST_PROFILE,
} from '../../test/fixtures/fleet-rows.ts';
import { primaryRow } from '../../test/fixtures/redis-rows.ts';
import { cells, words } from '../../test/fixtures/view-words.ts';
import type { RedisNode, Shard } from '../model/redis.ts';
import {
  SLOT_OWNER_TABLE_COLUMNS,
  slotOwnerRows,
  slotRangesWithOwners,
  SHARD_COLUMNS,
  slotFacts,
  slotsSummary,
  slotsView,
  describeSlot,
} from './slots.ts';

const shard = (index: number, fields: Partial<RedisNode>): Shard => ({
  index,
  primary: primaryRow({ id: `n${index}`, port: 7000 + index, ranges: [], ...fields }),
  replicas: [],
});
const shards = [
  shard(0, { ranges: [{ from: 0, to: 99 }], open: [{ slot: 42, kind: 'migrating', peer: 'n1' }] }),
  shard(1, { ranges: [{ from: 200, to: 16_383 }], open: [{ slot: 42, kind: 'importing', peer: 'n0' }] }),
];

test('a moving slot names both ends', () => {
  const facts = slotFacts(shards, 42);
  equal(facts.owner?.index, 0);
  equal(facts.migratingTo, '127.0.0.1:7001');
  equal(facts.importingFrom, '127.0.0.1:7000');
});

test('an import whose other end does not say so is still seen', () => {
  const halfOpen = [shard(0, { ranges: [{ from: 0, to: 99 }] }), shards[1]!];
  equal(slotFacts(halfOpen, 42).migratingTo, '127.0.0.1:7001');
});

test('a hole has no owner, and the list in order shows it', () => {
  equal(slotFacts(shards, 150).owner, null);
  deepEqual(describeSlot(shards, 150).map(words), ['Slot 150, owned by no node']);
  deepEqual(
    slotRangesWithOwners(shards).map(({ from, to, shard: owner }) => [from, to, owner?.index ?? null]),
    [
      [0, 99, 0],
      [100, 199, null],
      [200, 16_383, 1],
    ],
  );
  deepEqual(slotRangesWithOwners([]), [{ from: 0, to: 16_383, shard: null }]);
});

const fleet = (changes: Partial<RedisNode>, covered: number) => {
  const reading = redisReading(3, { 1: changes });
  return stateAfter(allRead({ ...reading, summary: redisSummary({ slotsCovered: covered }) }));
};

test('slots of a primary that is down keep their owner, and are not served', () => {
  const down = fleet({ presence: 'down' }, 10_923);
  deepEqual(slotsSummary(slotsView(down)).map(words), ['Only 10,923 of 16 384 slots have a primary that responds']);
  deepEqual(cells(SHARD_COLUMNS, slotOwnerRows(down), 'owner', 'slots', 'replicas', 'ranges'), [
    ['127.0.0.1:7000', '5,461', '127.0.0.1:7003', '0–5460'],
    ['127.0.0.1:7001 · down', '5,462', '127.0.0.1:7004', '5461–10922'],
    ['127.0.0.1:7002', '5,461', '127.0.0.1:7005', '10923–16383'],
  ]);
  const owner = (changes: Partial<RedisNode>) =>
    cells(SLOT_OWNER_TABLE_COLUMNS, slotOwnerRows(fleet(changes, 0)), 'owner')[1]?.[0];
  equal(owner({ presence: 'late' }), '127.0.0.1:7001 · slow to respond');
  equal(owner({ loadingMs: 0 }), '127.0.0.1:7001 · loading its data');
  equal(owner({ presence: 'unread', peers: { hearing: 5, asked: 5 } }), '127.0.0.1:7001');
});

test('what nobody owns has a row of its own, and what is moved is counted', () => {
  const open = [{ slot: 42, kind: 'migrating', peer: nodeId(2) }] as const;
  const state = fleet({ ranges: [{ from: 5461, to: 10_000 }], open }, 15_462);
  const view = slotsView({ ...state, redis: { ...state.redis!, slotsAssigned: 15_462 } }, 'cart:{42}:items');
  deepEqual(cells(SLOT_OWNER_TABLE_COLUMNS, slotOwnerRows(state), 'owner', 'slots').at(-1), ['nobody', '922']);
  deepEqual(slotsSummary(view).slice(1).map(words), ['922 slots have no owner', '1 open']);
  deepEqual(view.key, {
    name: 'cart:{42}:items',
    hashTag: '42',
    slot: 8000,
    nodeId: nodeId(1),
    host: '127.0.0.1',
    port: 7001,
  });
});

test('before anything is read there is no shard', () => {
  const empty = initialFleetState(TEST_PROFILE, false, 1000);
  deepEqual([slotsView(empty).shards, slotOwnerRows(empty).length], [[], 1]);
});
