import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { MessageChannel } from 'node:worker_threads';
import { AppError } from '../../shared/errors.ts';
import { allRead, redisReading, stateAfter } from '../../test/fixtures/fleet-rows.ts';
import { systemClock } from '../kit/system-clock.ts';
import { withTimeout } from '../kit/within-time.ts';
import { createProcessStallFilter } from './own-stall.ts';

const before = stateAfter(allRead());
const failed = { kind: 'failed', error: new AppError('timeout', 'no answer') } as const;
const silent = { kind: 'read', reading: redisReading(3, { 4: { presence: 'down' } }) } as const;

function filtered(stalledMs: number, ticks: number): { readonly kinds: string[]; readonly told: string[] } {
  const told: string[] = [];
  const filter = createProcessStallFilter({ ...systemClock, stalledMs: () => stalledMs }, ({ title }) =>
    told.push(title.key),
  );
  const readings = Array.from({ length: ticks }, () => filter(before, Date.now(), { redis: silent, mongo: failed }));
  return { kinds: readings.map(({ redis, mongo }) => `${redis.kind} ${mongo.kind}`), told };
}

test('without a stall, bad news is told at once', () => {
  assert.deepEqual(filtered(0, 1), { kinds: ['read failed'], told: [] });
});

test('after a stall it is late, the stall is told once, and bad news that lasts gets through', () => {
  assert.deepEqual(filtered(8000, 7), {
    kinds: [...Array<string>(5).fill('late late'), 'read failed', 'read failed'],
    told: ['event.console.stalled'],
  });
});

test('the clock notices that the machine slept, and forgets it', async (context) => {
  // A copy of its own: other tests in this process must not find this stall.
  const own = '../kit/system-clock.ts?stall';
  const { systemClock: clock } = (await import(own)) as { systemClock: typeof systemClock };
  clock.stalledMs!(0);
  context.mock.timers.enable({ apis: ['Date'], now: Date.now() + 60_000 });
  assert.ok(clock.stalledMs!(5000) >= 60_000);
  context.mock.timers.tick(1000);
  assert.equal(clock.stalledMs!(500), 0);
});

test('a reply that arrived during a stall is read before its timeout counts', async (context) => {
  const { port1, port2 } = new MessageChannel();
  context.after(() => port1.close());
  await turn(); // from here, timers come before the next read
  const reply = withTimeout(once(port1, 'message'), { clock: systemClock, timeoutMs: 500 });
  port2.postMessage('PONG');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 550);
  assert.deepEqual(await reply, ['PONG']);
});
