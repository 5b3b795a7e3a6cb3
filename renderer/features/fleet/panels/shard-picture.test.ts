import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shardsOf } from '../../../../shared/model/redis.ts';
import { redisReading } from '../../../../test/fixtures/fleet-rows.ts';
import { unhealthyShards, slotTrafficByShard } from './shard-picture.ts';

test('the exceptions are the shards that are not healthy, the worst first', () => {
  const shards = shardsOf(redisReading(3).nodes);
  const [first, second, third] = shards;
  const unwell = [
    { ...first!, replicas: [{ ...first!.replicas[0]!, health: 'attention' as const }] },
    second!,
    { ...third!, primary: { ...third!.primary, health: 'critical' as const } },
  ];
  assert.deepEqual(
    unhealthyShards(unwell).map(({ index }) => index),
    [2, 0],
  );
});

test('a dead replica comes before a slot that migrates', () => {
  const [first, second] = shardsOf(redisReading(3).nodes);
  const migrating = { ...first, primary: { ...first.primary, health: 'attention' } };
  const exposed = { ...second, replicas: [{ ...second.replicas[0], health: 'attention', presence: 'down' }] };
  assert.deepEqual(unhealthyShards([migrating, exposed]), [exposed, migrating]);
});

test('slots are shaded against the busiest part of the cluster, and not at all without traffic', () => {
  const shards = shardsOf(redisReading(3).nodes);
  const weights = Array<number | null>(16_384).fill(null);
  assert.equal(slotTrafficByShard(shards, weights), null);
  weights[16_383] = 500;
  const traffic = slotTrafficByShard(shards, weights)!;
  assert.deepEqual([Math.max(...traffic.get(0)!), traffic.get(2)!.at(-1), traffic.get(2)![0]], [0, 1, 0]);
});
