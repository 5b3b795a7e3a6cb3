// Redis under Sentinel, laid out as in Bitnami's chart: passwords in files, and DNS names that only the pods can resolve.

import assert from 'node:assert/strict';
import { runRunbook } from '../../fixtures/console.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { planWhenPossible } from '../crash/drive.ts';
import { replacesEach } from './restarts.ts';
import type { Part } from './rig.ts';
import { addAndOpen, live, RESTART_RULES, rulesFor } from './user.ts';
import { redisWithSentinels } from './workloads.ts';

export const proveSentinels: Part = async (rig, held) => {
  const { at, pods } = await redisWithSentinels(rig, 'sessions');
  const console = await addAndOpen(
    rig,
    await rig.placeFor('dba', [...rulesFor('sessions'), ...RESTART_RULES]),
    'redis/sessions',
  );
  await console.shows('three servers', ({ redisNodes }) => live(redisNodes).length === 3);
  held('the servers are found through their Sentinels, with both passwords from a mounted Secret');

  // After a stall of 2 s a Sentinel is in TILT mode for 30 s, which rightly blocks a plan.
  await planWhenPossible(console, 'redis.sentinel-failover', {});
  await runRunbook(console, 'redis.sentinel-failover');
  await waitFor(() => at('sessions-node-0', async (redis) => (await redis.role())[0] === 'slave'), { intervalMs: 250 });
  const { redisNodes } = await console.shows('one new primary', (state) => {
    const primaries = live(state.redisNodes).filter(({ role }) => role === 'primary');
    return primaries.length === 1 && !primaries[0]!.host.startsWith('sessions-node-0');
  });
  const pod = live(redisNodes)
    .find(({ role }) => role === 'primary')!
    .host.split('.')[0]!;
  assert.equal((await at(pod, (redis) => redis.role()))[0], 'master');
  held('a failover');

  await at(pod, (redis) => redis.set('kept', 'yes'));
  await planWhenPossible(console, 'redis.restart-nodes', {});
  await replacesEach(rig, pods, () => runRunbook(console, 'redis.restart-nodes'));
  for (const each of pods) assert.equal(await at(each, (redis) => redis.get('kept')), 'yes');
  held('a rolling restart, in which each Sentinel goes with its server');
};
