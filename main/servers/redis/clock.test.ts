import assert from 'node:assert/strict';
import { test } from 'node:test';
import { followClocksMs } from '../connect/server-clock.ts';

const read = (clockAheadMs: number, tookMs = 10) => ({ clockAheadMs, tookMs });

test('the clock follows the servers only as far as all of their readings demand', () => {
  assert.equal(followClocksMs(0, [read(-300_000), read(-300_400)]), -300_000);
  assert.equal(followClocksMs(0, [read(300_000), read(0)]), 0, 'one wrong server');
  assert.equal(followClocksMs(0, [read(900)]), 0, 'a small difference');
  assert.equal(followClocksMs(300_000, [read(280_000, 25_000)]), 300_000, 'a slow reply');
  assert.equal(followClocksMs(300_000, []), 300_000, 'no reply');
  assert.equal(followClocksMs(300_000, [read(0)]), 0, 'a clock that has been set');
});
