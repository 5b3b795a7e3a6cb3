// The estimate of a restore to the newest second beside the time that it then takes. The estimate rests on one drill, of a third of the
// data and a third of the writes.

import { Lifetime } from '../../../shared/lifetime.ts';
import { runRunbook, startConsole, type ConsoleOptions } from '../../fixtures/console.ts';
import { serversIn, type TestServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import type { BenchRow } from '../bench.ts';
import { COMPILE_CACHE, runTool, toolOfRedis } from '../measured.ts';
import { fillOrders, insertOrders } from './mongo-backup.ts';

const FACTOR = 1.5;
const GROWTH = 3;

interface Deployment {
  readonly servers: Pick<ConsoleOptions, 'mongo' | 'redisSeeds'>;
  fill(scale: number): Promise<unknown>;
  write(scale: number): Promise<unknown>;
}

export async function* bench(): AsyncGenerator<BenchRow> {
  process.env['NODE_COMPILE_CACHE'] ??= COMPILE_CACHE; // the scratch server's supervisor has one under every launcher
  for (const [database, start] of Object.entries({ MongoDB: startMongo, Redis: startRedis })) {
    const lifetime = new Lifetime('rto');
    try {
      const servers = await serversIn(lifetime);
      const { estimates, tookMs } = await measure(servers, await start(servers));
      for (const [where, ms] of Object.entries(estimates))
        yield {
          name: `estimated restore time of ${database}, in the ${where}`,
          ours: ms / 1000,
          peer: { name: 'the restore', value: tookMs / 1000 },
          unit: 's',
          bar: `within a factor of ${FACTOR}`,
          holds: Math.max(ms / tookMs, tookMs / ms) <= FACTOR,
          note: `${GROWTH} times the data and writes of the drill`,
        };
    } finally {
      await lifetime.dispose();
    }
  }
}

async function measure({ lifetime, folder }: TestServers, { servers, fill, write }: Deployment) {
  const console = await startConsole({ lifetime, folder, ...servers });
  const { app, profileId } = console;
  const savedUpTo = (atMs: number) =>
    waitFor(async () => ((await app.call('continuous.status', { profileId })).sides[0]!.savedUpToMs ?? 0) > atMs, {
      what: 'the writes to be saved',
      intervalMs: 500,
    });
  await app.call('continuous.start', { onProfile: profileId });
  const live = async (scale: number) => {
    await fill(scale);
    await app.call('continuous.set', { profileId, enabled: true });
    await savedUpTo(Date.now());
    const set = (await runRunbook(console, 'backup.take')).outputs['set']!;
    await write(scale);
    const untilMs = Math.ceil(Date.now() / 1000 + 1) * 1000;
    await savedUpTo(untilMs);
    return { set, until: new Date(untilMs).toISOString() };
  };
  await runRunbook(console, 'backup.drill', await live(1));
  const { until } = await live(GROWTH);
  const { estimateMs } = await app.call('continuous.rto', { profileId });
  const { run, plan } = await runRunbook(console, 'backup.restore', { until, redisConflict: 'replace' });
  const plannedMs = plan.outcome?.figures.find(({ unit }) => unit === 'ms')?.value;
  return {
    estimates: { status: estimateMs ?? Number.NaN, plan: plannedMs ?? Number.NaN },
    tookMs: run.endedMs! - run.startedMs,
  };
}

async function startMongo(servers: TestServers): Promise<Deployment> {
  const set = await servers.mongoSet({ members: [{}] });
  const client = await set.connect();
  servers.lifetime.add(() => client.close());
  const orders = client.db('bench').collection<{ _id: number }>('orders_0');
  const documents = 30_000;
  return {
    servers: { mongo: { seeds: set.seeds, name: set.name } },
    fill: (scale) =>
      scale === 1 ? fillOrders(client, 1, documents) : insertOrders(orders, documents, scale * documents),
    async write(scale) {
      await insertOrders(orders, scale * 1e6, scale * (1e6 + 6000));
      await orders.updateMany({ _id: { $lt: scale * 6000 } }, { $inc: { total: 1 } });
    },
  };
}

async function startRedis(servers: TestServers): Promise<Deployment> {
  const { port } = await servers.redisNode({ settings: { appendonly: 'no' } });
  const tool = await toolOfRedis('benchmark');
  const send = (commands: number, scale: number) =>
    runTool(tool, `-p ${port} -t set,incr -n ${commands * scale} -r ${50_000 * scale} -d 100 -P 16 -q`.split(' '));
  return {
    servers: { redisSeeds: [`127.0.0.1:${port}`] },
    fill: (scale) => send(120_000, scale),
    write: (scale) => send(250_000, scale),
  };
}
