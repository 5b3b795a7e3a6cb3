import assert from 'node:assert/strict';
import { test } from 'node:test';
import { slowQueryEvents } from './slow-events.ts';

const line = (ns: string, appName: string, durationMillis: number): string =>
  JSON.stringify({ t: { $date: '2026-01-01T00:00:00Z' }, id: 51803, attr: { ns, appName, durationMillis } });

test('heartbeats and polls that a stall has delayed do not displace a slow query', () => {
  const stalled = Array.from({ length: 20 }, () => [line('admin.$cmd', '', 9000), line('shop.users', 'marsad', 9000)]);
  const events = slowQueryEvents([...stalled.flat(), line('shop.orders', 'export', 1500)], 'a:1');
  assert.deepEqual(
    events.map(({ title }) => title.values?.['namespace']),
    ['shop.orders'],
  );
});
