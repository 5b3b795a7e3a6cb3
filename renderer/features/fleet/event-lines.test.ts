import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FleetEvent } from '../../../shared/model/health.ts';
import { mergeSlotMigrationEvents } from './event-lines.ts';

const event = (second: number, title: FleetEvent['title']): FleetEvent => ({
  id: String(second),
  atMs: second * 1000,
  area: 'redis',
  health: 'healthy',
  kind: title.key.replace('event.', ''),
  facts: title.values,
  title,
});
const moved = (second: number, to: string, count: number): FleetEvent =>
  event(second, { key: 'event.redis.slots-moved', values: { from: 'a', to, count } });
const listed = (...events: FleetEvent[]): string[] =>
  mergeSlotMigrationEvents(events).map(({ atMs, title }) => `${atMs / 1000}: ${Number(title.values?.['count'] ?? 0)}`);

test('a resharding is one line for each pair of nodes, at the time of its last slots', () => {
  assert.deepEqual(listed(moved(1, 'b', 10), moved(2, 'c', 5), moved(50, 'b', 20), moved(100, 'b', 1)), [
    '100: 31',
    '2: 5',
  ]);
});

test('another event or a pause ends that line', () => {
  const failover = event(2, { key: 'event.redis.failover' });
  assert.deepEqual(listed(moved(1, 'b', 10), failover, moved(3, 'b', 20), moved(70, 'b', 1)), [
    '70: 1',
    '3: 20',
    '2: 0',
    '1: 10',
  ]);
});
