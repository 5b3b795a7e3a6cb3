// A move of both databases while clients write: the pause of its switch, its memory, and a follower that is killed.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { Lifetime } from '../../../shared/lifetime.ts';
import { SYSTEM_LABELS, type MovedSystem } from '../../../shared/model/move.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { fillOrders } from '../backup/mongo-backup.ts';
import { median, scaled, showProgress, turns, type BenchRow } from '../bench.ts';
import { memoryRow, type Measured } from '../measured.ts';
import type { ApplicationTask, Seen } from './application.ts';
import { marsadBetween, statusOf, untilReady } from './movers.ts';
import { timeOf } from './program.ts';
import { inBatches, ITEMS, startMongo, startRedis, untilEqual } from './stores.ts';

const SYSTEMS = ['redis', 'mongo'] as const;
const PER_SECOND = { redis: 5000, mongo: 1000 } as const;
const ELEMENTS = scaled(1_000_000);
const COUNTERS = scaled(100_000);
/** The time for which a move is followed before it is switched or killed. */
const FOLLOWING_MS = 5000;

type SeenOfBoth = Readonly<Record<MovedSystem, Seen>>;
type Scene = Awaited<ReturnType<typeof openScene>>;

/** The clients leave the sessions, the carts and the second of two collections alone. */
async function openScene(lifetime: Lifetime, times: number) {
  const servers = await serversIn(lifetime);
  const redis = await Promise.all([startRedis(servers), startRedis(servers)]);
  const mongo = await Promise.all([startMongo(servers, 'old'), startMongo(servers, 'new')]);
  const documents = Math.ceil((times * ITEMS.mongo) / 2);
  await Promise.all([redis[0].fill(times * ITEMS.redis), fillOrders(mongo[0].client, 2, documents)]);
  await inBatches(ELEMENTS, (numbers) =>
    redis[0].send([
      ['rpush', 'jobs', ...numbers.map((number) => `job-number-${number}`)],
      ['zadd', 'ranks', ...numbers.flatMap((number) => [(number * 7919) % ELEMENTS, `player-${number}`])],
    ]),
  );
  const workerData: ApplicationTask = {
    redisPorts: redis.map(({ node }) => node.port),
    mongoUris: mongo.map(({ set }) => set.uri),
    perSecond: PER_SECOND,
    counters: COUNTERS,
    documents,
    elements: ELEMENTS,
  };
  const application = new Worker(new URL('application.ts', import.meta.url), { workerData });
  lifetime.add(async () => void (await application.terminate()));
  const failure = once(application, 'error').then(([error]) => Promise.reject(error));
  failure.catch(() => undefined); // the next question throws it
  async function ask(word: 'look' | 'stop'): Promise<SeenOfBoth> {
    application.postMessage(word);
    return (await Promise.race([once(application, 'message', { signal: AbortSignal.timeout(120_000) }), failure]))[0];
  }
  await ask('look');

  const marsad = await marsadBetween(servers, { redis, mongo });
  const start = await marsad.run('move.start', 'from=old').ended;
  showProgress(`move.start: ${(start.ms / 1000).toFixed(1)} s`);
  const follower = marsad.follow();
  await untilReady(follower);
  await ask('look');
  await sleep(FOLLOWING_MS);

  /** Stops the clients. Equal sides could both lack a write, so the increments are counted too. */
  async function requireEveryWrite(): Promise<void> {
    const seen = await ask('stop');
    // DEBUG DIGEST blocks Redis for seconds, so the follower needs time between two of them.
    await Promise.all([untilEqual(redis, scaled(30_000)), untilEqual(mongo)]);
    const visits = await mongo[1].orders.aggregate([{ $group: { _id: null, sum: { $sum: '$visits' } } }]).next();
    const sums = { redis: 0, mongo: Number(visits!['sum']) };
    await inBatches(COUNTERS, async (numbers) => {
      const [counts] = await redis[1].send([['mget', ...numbers.map((number) => `count:${number}`)]]);
      for (const count of counts as (string | null)[]) sums.redis += Number(count);
    });
    for (const system of SYSTEMS) {
      const [sum, { done, unknown }] = [sums[system], seen[system].increments];
      assert.ok(
        done <= sum && sum <= done + unknown,
        `${system} has ${sum} of ${done} increments, with ${unknown} unanswered.`,
      );
    }
  }
  return { redis, mongo, marsad, start, follower, ask, before: await ask('look'), requireEveryWrite };
}

async function inScenes<Figures>(count: number, times: number, measure: (scene: Scene) => Promise<Figures>) {
  const runs: (Figures & Pick<Scene, 'before'>)[] = [];
  for (let turn = 1; turn <= count; turn += 1) {
    const lifetime = new Lifetime('move');
    try {
      const scene = await openScene(lifetime, times);
      runs.push({ ...(await measure(scene)), before: scene.before });
      await scene.requireEveryWrite();
      showProgress(`turn ${turn} of ${count}`);
    } finally {
      await lifetime.dispose();
    }
  }
  return runs;
}

/** A figure that was taken under less than the stated load gets no verdict. */
function underLoad(runs: readonly Pick<Scene, 'before'>[], row: Omit<BenchRow, 'peer'>): BenchRow {
  const [redis, mongo] = SYSTEMS.map((system) =>
    Math.round(Math.min(...runs.map(({ before }) => before[system].perSecond))),
  );
  const isReached = redis! >= 0.9 * PER_SECOND.redis && mongo! >= 0.9 * PER_SECOND.mongo;
  const load = `${isReached ? '' : 'only '}${redis} commands and ${mongo} updates a second, ${ELEMENTS} elements in each busy key`;
  const note = `${row.note}; ${load}; load average ${loadavg()[0]!.toFixed(1)}`;
  return { ...row, peer: null, note, ...(!isReached && row.holds !== false && { holds: null }) };
}

async function switchOver({ marsad, start, follower, ask }: Scene) {
  const switched = await marsad.run('move.switch').ended;
  const seen = await ask('stop');
  for (const system of SYSTEMS)
    assert.notEqual(seen[system].changeoverMs, null, `The clients of ${system} have not arrived.`);
  const pauseOf = () => statusOf(follower)?.lastSwitch?.pauseMs ?? null;
  await timeOf('the follower tells the pause', () => pauseOf() !== null, follower.failed);
  const used = { 'move.start': start, 'move follow': follower.measured(), 'move.switch': switched };
  return { pauseMs: pauseOf()!, seen, used };
}

function memoryOf(
  name: string,
  runs: readonly (Pick<Scene, 'before'> & { used: Readonly<Record<string, Measured>> })[],
): BenchRow {
  const commands = Object.keys(runs[0]!.used).map((command) =>
    memoryRow(
      command,
      runs.map(({ used }) => used[command]!),
    ),
  );
  const note = commands.map((each) => `${each.name} ${each.ours.toFixed(0)} MB`).join(', ');
  return underLoad(runs, {
    ...memoryRow(
      name,
      runs.flatMap(({ used }) => Object.values(used)),
    ),
    note,
  });
}

export async function* pauseRows(): AsyncGenerator<BenchRow> {
  const runs = await inScenes(turns(3), 1, switchOver);
  const ofEach = (figure: 'changeoverMs' | 'waitMs'): string =>
    SYSTEMS.map(
      (system) => `${median(runs.map(({ seen }) => seen[system][figure]!)).toFixed(0)} ms on ${SYSTEM_LABELS[system]}`,
    ).join(' and ');
  const pausesMs = runs.map(({ pauseMs }) => pauseMs);
  yield underLoad(runs, {
    name: 'Pause from fence to open',
    ours: median(pausesMs),
    unit: 'ms',
    bar: '≤ 250 ms',
    note: `as Marsad tells it: ${pausesMs.join(', ')} ms; the clients change sides in ${ofEach('changeoverMs')}`,
  });
  yield underLoad(runs, {
    name: 'Pause for clients',
    ours: median(runs.map(({ seen }) => Math.max(seen.redis.silenceMs, seen.mongo.silenceMs))),
    unit: 'ms',
    bar: '≤ 1000 ms',
    note: `the longest time without a write during move.switch, which takes ${(median(runs.map(({ used }) => used['move.switch'].ms)) / 1000).toFixed(1)} s; the slowest write waits ${ofEach('waitMs')}`,
  });
  yield memoryOf('Memory of a move', runs);
}

/** The busy keys keep their size. */
export async function* tenfoldRows(): AsyncGenerator<BenchRow> {
  yield memoryOf('Memory of a move, ten times the keys and documents', await inScenes(1, 10, switchOver));
}

/** The next follower starts at once, as under a service manager. It follows when the target has a write that was made after the kill. */
async function killFollower({ redis, mongo, marsad, follower }: Scene) {
  const coldWrites = async (): Promise<string> => {
    const { totals } = await mongo[1].client.db('admin').command({ top: 1 });
    const { insert, update, remove } = totals['bench.orders_1'];
    // A collection that is dropped and copied again has the same counts, but other times.
    return JSON.stringify([insert, update, remove]);
  };
  const writesBefore = await coldWrites();
  const killedMs = performance.now();
  await follower.kill();
  const next = marsad.follow();
  const arrivals = [redis, mongo].map(async ([source, target]) => {
    await source.write([0]);
    const [value] = await source.read([0]);
    return timeOf('the target has the write', async () => (await target.read([0]))[0] === value, next.failed);
  });
  const [redisMs, mongoMs] = (await Promise.all(arrivals)).map((atMs) => atMs - killedMs) as [number, number];
  await untilReady(next);
  await sleep(FOLLOWING_MS);
  // A key that was written or read since the kill is idle for less time. The first copy was at least FOLLOWING_MS earlier.
  const cold = Array.from({ length: 200 }, (_, at) => redis[1].keyOf(1 + Math.floor((at * (ITEMS.redis - 1)) / 200)));
  const idleSeconds = (await redis[1].send(cold.map((key) => ['object', 'idletime', key]))) as number[];
  const leastIdleMs = performance.now() - killedMs + FOLLOWING_MS / 2;
  const again = [
    ...(idleSeconds.some((each) => each * 1000 < leastIdleMs) ? ['unchanged keys were copied or compared again'] : []),
    ...((await coldWrites()) === writesBefore ? [] : ['unchanged documents were copied again']),
  ];
  return { redisMs, mongoMs, again };
}

export async function* killRows(): AsyncGenerator<BenchRow> {
  const runs = await inScenes(turns(3), 1, killFollower);
  const again = [...new Set(runs.flatMap((each) => each.again))];
  const [redis, mongo] = (['redisMs', 'mongoMs'] as const).map((figure) =>
    (median(runs.map((each) => each[figure])) / 1000).toFixed(1),
  );
  yield underLoad(runs, {
    name: 'Following again after kill -9',
    ours: median(runs.map(({ redisMs, mongoMs }) => Math.max(redisMs, mongoMs))) / 1000,
    unit: 's',
    bar: '≤ 5 s, without copying everything again',
    holds: again.length === 0,
    note: [`Redis ${redis} s, MongoDB ${mongo} s`, ...again].join('; '),
  });
}
