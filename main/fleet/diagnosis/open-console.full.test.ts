// Whatever an open console has seen before, it knows within ten seconds all that a new console finds.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { wellBackups, withMongo } from '../../../test/fixtures/fleet-problems.ts';
import { loadRecordings, type Recording } from '../../../test/prove/outages/recordings.ts';
import { redisHints } from '../../servers/redis/health/hints.ts';
import { withFleetProblems } from '../state.ts';
import { infoOfView, nodeIdOfView } from './redis/views.ts';
import { NO_PROBE, ProbeScheduler } from './probe.ts';

/** A recording with the hints that its polls would give. */
function sceneOf([name, { state, look }]: readonly [string, Pick<Recording, 'state' | 'look'>]) {
  const views = look.views.redis.filter(({ failure }) => !failure);
  const nodes = views.flatMap((view) => {
    const line = state.redisNodes[nodeIdOfView(view, { state })];
    return line ? { line, presence: 'live', answer: { info: infoOfView(view) } } : [];
  });
  const maps = views.flatMap(({ address, map }) =>
    map.length > 0 ? [[address, new Map(map.map((line) => [line.id, line]))]] : [],
  );
  const mongo = look.views.mongo.flatMap(({ log }) => (log?.rollback ? { id: 'rollbacks', nature: 'trace' } : []));
  return { name, state, views: look.views, hints: { redis: redisHints(nodes, new Map(maps)), mongo } };
}
type Scene = ReturnType<typeof sceneOf>;

const HEALTHY = sceneOf(['healthy', { state: withMongo(), look: NO_PROBE }]);

/** The result polls a scene once a second, and gives the problems of the last poll. */
function openConsole(): (scene: Scene, seconds: number) => Promise<string[]> {
  let [nowMs, current, problems] = [0, HEALTHY, {}];
  let sleeper: { untilMs: number; wake(): void } | undefined;
  const access = (area: 'redis' | 'mongo') => ({
    serverViews: async (addresses: string[]) => (addresses.length > 0 ? current.views[area] : []),
  });
  const clock = { now: () => nowMs, sleep: (ms) => new Promise((wake) => (sleeper = { untilMs: nowMs + ms, wake })) };
  const profile = { redis: { seeds: ['seed:1'] }, mongo: { seeds: ['seed:2'] } };
  const scheduler = new ProbeScheduler(
    { profile, redis: access('redis'), mongo: access('mongo'), clock, signal: AbortSignal.any([]) },
    assert.ifError,
  );
  return async (scene, seconds) => {
    current = scene;
    for (const endMs = nowMs + seconds * 1000; nowMs < endMs; nowMs += 1000) {
      if (sleeper && nowMs >= sleeper.untilMs) sleeper.wake();
      await settled();
      const state = withFleetProblems({ ...scene.state, problems }, wellBackups, scheduler.latest);
      problems = state.problems;
      scheduler.notice(state, scene.hints, true);
      await settled();
    }
    return Object.keys(problems);
  };
}

const scenes = [...loadRecordings()].map(sceneOf);

test('after seeded histories, an open console has every problem of a new one', async () => {
  let seed = 1;
  const pick = <Item>(items: readonly Item[]): Item => items[(seed = (seed * 48_271) % 2_147_483_647) % items.length]!;
  const open = openConsole();
  for (const scene of scenes) {
    const expected = await openConsole()(scene, 10);
    // The same symptoms can last for a while before their cause shows.
    const unexplained = { ...scene, name: 'unexplained', views: NO_PROBE.views, hints: HEALTHY.hints };
    for (let round = 0; round < 2; round += 1) {
      const history = [scene, pick(scenes), pick([HEALTHY, unexplained])].map(
        (each) => [each, pick([0, 1, 2, 6, 30])] as const,
      );
      for (const [each, seconds] of history) await open(each, seconds);
      const known = await open(scene, 10);
      assert.deepEqual(
        expected.filter((id) => !known.includes(id)),
        [],
        `${scene.name} after ${history.map(([{ name }, seconds]) => `${name} ${seconds} s`)}`,
      );
    }
  }
});

test('slot maps that differed for a moment do not hide a later dispute', async () => {
  const [open, disputed] = [openConsole(), scenes.find(({ name }) => name === 'disputed-slot')!];
  await open(disputed, 2);
  await open(HEALTHY, 6);
  assert.match((await open(disputed, 10)).join(), /slot-maps-differ/);
});
