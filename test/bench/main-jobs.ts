// Backup, restore, revert, failover and reindex, by their time and the engine's processor time. With `--against`, the engine of that commit
// does the same jobs on the same servers, in turn with today's. The servers' data is checked after each restore and revert.

import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { Redis } from 'ioredis';
import type { MongoClient } from 'mongodb';
import type { MongoSetHandle } from '../../main/lab/servers/mongo-set.ts';
import { Lifetime } from '../../shared/lifetime.ts';
import { dataLossEventId } from '../../shared/timeline/marks.ts';
import { serversIn } from '../fixtures/servers.ts';
import { waitFor } from '../fixtures/wait-for.ts';
import { checkOut } from './against.ts';
import { fillOrders } from './backup/mongo-backup.ts';
import { FILL_KEYS } from './backup/revert-flush.ts';
import { median, scaled, showProgress, turns, type BenchRow } from './bench.ts';
import { readyReplica } from './failover.ts';
import { memoryRow, openEngine, type BenchEngine, type Measured, type MeasuredRun } from './measured.ts';

const DOCUMENTS = scaled(40_000);
const KEYS = scaled(120_000);
const KEYS_AT_ONCE = 10_000;
const SLOW_STEP_MS = 30;
/** No job may become slower by a tenth. */
const BAR = '≤ 1.1×';

interface Scene {
  readonly set: MongoSetHandle;
  readonly mongo: MongoClient;
  /** A standalone server holds the keys, because only there one digest covers them all. */
  readonly redis: Redis;
  readonly nextReplica: () => Promise<string>;
}

/** `data` is connected to the replica set and the server with the keys, and `cluster` to a Redis Cluster. */
type Console = Readonly<Record<'data' | 'cluster', BenchEngine>>;

const JOBS: Readonly<Record<string, (console: Console, scene: Scene) => Promise<MeasuredRun>>> = {
  backup: ({ data }) => data.run('backup.take'),
  restore: ({ data }, scene) =>
    bringingBack(scene, async () => {
      await scene.mongo.db('bench').dropDatabase();
      await scene.redis.flushall();
      return data.run('backup.restore', { set: 'newest', mode: 'in-place', keepOld: 'false' });
    }),
  revert: ({ data }, scene) => bringingBack(scene, () => revertAccident(data, scene)),
  reindex: ({ data }) => data.run('mongo.reindex', { namespace: 'bench.orders_0' }),
  'Redis failover': async ({ cluster }, { nextReplica }) =>
    cluster.run('redis.failover', { replica: await nextReplica() }),
  async 'MongoDB failover'({ data }, { set }) {
    // A member that has stepped down would not stand for election for a minute. The primary refuses the command.
    for (const member of set.members) {
      await using client = await member.connect();
      await client
        .db('admin')
        .command({ replSetFreeze: 0 })
        .catch(() => undefined);
    }
    await waitFor(
      async () => !(await data.call('runbooks.plan', { runbookId: 'mongo.failover', parameters: {} })).blocked,
    );
    return data.run('mongo.failover');
  },
};

export async function* bench(against?: string): AsyncGenerator<BenchRow> {
  const lifetime = new Lifetime('main');
  try {
    const { scene, openConsole } = await prepare(lifetime);
    const consoles = [await openConsole(), ...(against ? [await openConsole(checkOut(against))] : [])];
    const runs = consoles.map(() => new Map(Object.keys(JOBS).map((job) => [job, [] as Measured[]])));
    for (let turn = 0; turn <= turns(3); turn += 1)
      for (const [side, console] of consoles.entries())
        for (const [job, run] of Object.entries(JOBS)) {
          const measured = await run(console, scene);
          const cost = `${(measured.ms / 1000).toFixed(1)} s, ${(measured.peakBytes! / 1e6).toFixed(0)} MB`;
          showProgress(`turn ${turn}, ${side ? against : 'now'}, ${job}: ${cost}; ${slowSteps(measured)}`);
          // The first turn loads the code.
          if (turn > 0) runs[side]!.get(job)!.push(measured);
        }
    for (const job of Object.keys(JOBS)) {
      const rowOf = (figure: string, of: (run: Measured) => number): BenchRow => {
        const [ours, theirs] = runs.map((side) => median(side.get(job)!.map(of)));
        const peer = against ? { name: against, value: theirs! } : null;
        return { name: `${job}, ${figure}`, ours: ours!, peer, unit: 's', bar: peer && BAR };
      };
      yield rowOf('time', ({ ms }) => ms / 1000);
      yield rowOf("the engine's processor time", ({ cpuSeconds }) => cpuSeconds ?? Number.NaN);
    }
    yield memoryRow('most memory of any job', [...runs[0]!.values()].flat());
  } finally {
    await lifetime.dispose();
  }
}

const slowSteps = ({ stepMs }: MeasuredRun): string =>
  Object.entries(stepMs)
    .flatMap(([step, ms]) => (ms >= SLOW_STEP_MS ? `${step} ${Math.round(ms)} ms` : []))
    .join(', ');

async function prepare(lifetime: Lifetime) {
  const servers = await serversIn(lifetime);
  const [set, cluster] = [await servers.mongoSet(), await servers.redisCluster()];
  const { port } = await servers.redisNode({ settings: { 'enable-debug-command': 'local' } });
  const [mongo, redis] = [await set.connect(), new Redis({ port })];
  const nodes = new Map([...cluster.byId].map(([id, node]) => [id, new Redis({ port: node.port })]));
  lifetime.add(() => mongo.close());
  lifetime.add(() => [redis, ...nodes.values()].forEach((client) => client.disconnect()));
  // A reindex refuses an oplog that the restores have made short.
  for (const member of set.members) {
    await using client = await member.connect();
    await client.db('admin').command({ replSetResizeOplog: 1, size: 4000 });
  }
  await fillOrders(mongo, 2, DOCUMENTS);
  for (let from = 0; from < KEYS; from += KEYS_AT_ONCE) await redis.eval(FILL_KEYS, 0, from, from + KEYS_AT_ONCE);

  const lastFailovers = new Map<number, number>();
  const open = async (targets: object, tree?: string) =>
    openEngine(lifetime, { folder: await servers.newFolder('console'), ...targets }, tree);
  return {
    scene: { set, mongo, redis, nextReplica: () => readyReplica(nodes, lastFailovers) },
    openConsole: async (tree?: string): Promise<Console> => ({
      data: await open({ mongo: set, redisSeeds: [`127.0.0.1:${port}`] }, tree),
      cluster: await open({ redisSeeds: cluster.seeds }, tree),
    }),
  };
}

async function bringingBack({ mongo, redis }: Scene, work: () => Promise<MeasuredRun>): Promise<MeasuredRun> {
  const digests = async () => [
    (await mongo.db('bench').command({ dbHash: 1 }))['collections'],
    await redis.call('DEBUG', 'DIGEST'),
  ];
  const before = await digests();
  const measured = await work();
  assert.deepEqual(await digests(), before);
  return measured;
}

/** As in the README: a flush, a bulk update and a drop, reverted by their marks. */
async function revertAccident(engine: BenchEngine, { mongo, redis }: Scene): Promise<MeasuredRun> {
  const untilSaved = async (): Promise<void> => {
    const atMs = Date.now() + 1000;
    await waitFor(async () => Date.now() - ((await engine.saving()).rpoMs ?? Infinity) > atMs);
  };
  await untilSaved();
  await engine.run('backup.take', { verify: 'false' });
  // The ledger would take the writes of the last job for a part of the accident.
  await delay(5000);
  const fromMs = Date.now();
  await redis.flushall();
  await mongo
    .db('bench')
    .collection<{ _id: number }>('orders_0')
    .updateMany({ _id: { $lt: DOCUMENTS / 4 } }, { $set: { total: -1 } });
  await mongo.db('bench').dropCollection('orders_1');
  await untilSaved();
  const marks = await waitFor(async () => {
    const timeline = await engine.call('timeline.read', { lengthMs: Date.now() - fromMs + 1000, patienceMs: 60_000 });
    return timeline.marks.length === 3 && timeline.marks;
  });
  const measured = await engine.run('backup.revert', { mark: marks.map(dataLossEventId).join(), around: '5s' });
  await engine.call('continuous.set', { enabled: false });
  return measured;
}
