import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import type { FleetState } from '../../../shared/model/fleet.ts';
import { wellBackups, withFigures, withRedis } from '../../../test/fixtures/fleet-problems.ts';
import { redisReading } from '../../../test/fixtures/fleet-rows.ts';
import { withFleetProblems } from '../state.ts';
import { ProbeScheduler, type ProbeSources } from './probe.ts';

/** The seconds at which the servers are asked in an hour of this state. */
async function looksAt(read: FleetState, hints: readonly string[] = [], after10s = read): Promise<number[]> {
  const [first, later] = [read, after10s].map((state) => withFleetProblems(state, wellBackups));
  const seconds: number[] = [];
  let second = 0;
  const redis = { serverViews: async () => (seconds.push(second), []) };
  const sources = { profile: {}, redis, mongo: null, clock: { now: () => second * 1000 }, signal: AbortSignal.any([]) };
  const scheduler = new ProbeScheduler(sources as unknown as ProbeSources, assert.ifError);
  for (; second < 3600; second += 1)
    if (
      scheduler.notice(second < 10 ? first! : later!, {
        redis: hints.map((id) => ({ id, nature: 'trace' })),
        mongo: [],
      })
    )
      await settled();
  return seconds;
}

test('healthy servers are asked nothing more, and neither are those that only get advice', async () => {
  assert.deepEqual(await looksAt(withRedis(redisReading())), []);
  assert.deepEqual(await looksAt(withRedis(withFigures(0, { maxMemoryBytes: 0 }))), []);
});

test('a hint that leads to nothing costs one look', async () => {
  assert.deepEqual(await looksAt(withRedis(redisReading()), ['imports']), [0]);
});

test('a hint that appears during an outage is looked into once more when the servers have recovered', async () => {
  const seconds = await looksAt(
    withRedis(redisReading(3, { 4: { presence: 'down' } })),
    ['imports'],
    withRedis(redisReading()),
  );
  assert.equal(seconds.filter((second) => second >= 10).length, 1, seconds.join());
});

test('a symptom is looked into at once, and ever more rarely while it stays', async () => {
  const seconds = await looksAt(withRedis(redisReading(3, { 4: { presence: 'down' } })));
  assert.equal(seconds[0], 0);
  assert.ok(seconds[1]! < 10 && seconds.length < 30, seconds.join());
});

test('a group without a primary is looked into, although every link is up', async () => {
  const state = withRedis(redisReading());
  const replicas = Object.entries(state.redisNodes).filter(([, { role }]) => role === 'replica');
  const group = {
    ...state,
    redis: { ...state.redis!, mode: 'standalone' as const },
    redisNodes: Object.fromEntries(replicas),
  };
  assert.equal((await looksAt(group))[0], 0);
});
