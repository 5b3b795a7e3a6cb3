// The gap in a client's writes during a planned Redis failover through the runbook, beside the gap after the bare command, in turn on the same
// cluster. The length of the run is only shown, since it rightly waits until every node knows the new roles.

import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Cluster, Redis } from 'ioredis';
import { Lifetime } from '../../shared/lifetime.ts';
import { runRunbook, startConsole } from '../fixtures/console.ts';
import { serversIn } from '../fixtures/servers.ts';
import { waitFor } from '../fixtures/wait-for.ts';
import { inTurn, median, timed, type BenchRow } from './bench.ts';

const RUNS = 5;
const MAY_ADD_MS = 100;
/** Two node timeouts of the test cluster, and the failover itself. */
const VOTES_AGAIN_MS = 4500;
/** In slots 3300, 7365 and 15495. */
const ONE_OF_EACH_SHARD = ['b', 'c', 'a'];

export async function bench(): Promise<readonly BenchRow[]> {
  const lifetime = new Lifetime('failover');
  try {
    const servers = await serversIn(lifetime);
    const cluster = await servers.redisCluster();
    const clients = new Map([...cluster.byId].map(([id, { port }]) => [id, new Redis({ host: '127.0.0.1', port })]));
    lifetime.add(() => clients.forEach((client) => client.disconnect()));
    const shop = new Cluster(cluster.nodes.map(({ port }) => ({ host: '127.0.0.1', port })));
    lifetime.add(() => shop.disconnect());
    const console = await startConsole({
      lifetime,
      folder: join(servers.folder, 'console'),
      redisSeeds: cluster.seeds,
    });

    const [lastUsed, runsMs] = [new Map<number, number>(), [] as number[]];
    const { a: ours, b: bare } = await inTurn(
      RUNS,
      async () => {
        const replica = await readyReplica(clients, lastUsed);
        return longestGapMs(shop, async () =>
          runsMs.push(await timed(() => runRunbook(console, 'redis.failover', { replica }))),
        );
      },
      async () => {
        const client = clients.get(await readyReplica(clients, lastUsed))!;
        return longestGapMs(shop, async () => {
          await client.call('CLUSTER', 'FAILOVER');
          await waitFor(async () => (await client.info('replication')).includes('role:master'), { intervalMs: 1 });
        });
      },
    );
    return [
      {
        name: "redis.failover runbook, gap in a client's writes",
        ours: median(ours),
        peer: { name: 'CLUSTER FAILOVER', value: median(bare) },
        unit: 'ms',
        bar: `≤ ${MAY_ADD_MS} ms more`,
        note: `the whole run takes ${median(runsMs).toFixed(0)} ms`,
      },
    ];
  } finally {
    await lifetime.dispose();
  }
}

/** A client writes to every shard all the time, and once more after `work`. */
async function longestGapMs(shop: Cluster, work: () => Promise<unknown>): Promise<number> {
  const write = (): Promise<number> =>
    timed(() => Promise.all(ONE_OF_EACH_SHARD.map((key) => shop.set(key, 'written'))));
  let [longestMs, isOver] = [0, false];
  const writing = async (): Promise<void> => {
    for (; !isOver; await delay(1)) longestMs = Math.max(longestMs, await write());
  };
  await Promise.all([writing(), work().finally(() => (isOver = true))]);
  return Math.max(longestMs, await write());
}

/**
 * A replica whose link is up, of the shard that failed over longest ago: a primary votes for the replicas of one and the same
 * primary only once in two node timeouts (cluster specification, "Replica election and promotion").
 */
export async function readyReplica(
  clients: ReadonlyMap<string, Redis>,
  lastUsed: Map<number, number>,
): Promise<string> {
  let ready: { readonly id: string; readonly firstSlot: number } | undefined;
  await waitFor(async () => {
    const found: { id: string; firstSlot: number }[] = [];
    for (const [id, client] of clients) {
      const info = await client.info('replication');
      if (!info.includes('role:slave') || !info.includes('master_link_status:up')) continue;
      if (!(await client.cluster('INFO')).includes('cluster_state:ok')) continue;
      const views = await Promise.all([...clients.values()].map(async (each) => String(await each.cluster('NODES'))));
      if (!views.every((view) => view.split('\n').some((line) => line.startsWith(id) && line.includes('slave'))))
        continue;
      found.push({ id, firstSlot: firstSlotOfShard(id, String(await client.cluster('NODES'))) });
    }
    ready = found.sort((a, b) => (lastUsed.get(a.firstSlot) ?? 0) - (lastUsed.get(b.firstSlot) ?? 0))[0];
    return found.length === clients.size / 2;
  });
  const usedMs = lastUsed.get(ready!.firstSlot);
  if (usedMs !== undefined) await delay(Math.max(0, usedMs + VOTES_AGAIN_MS - performance.now()));
  lastUsed.set(ready!.firstSlot, performance.now());
  return ready!.id;
}

function firstSlotOfShard(replica: string, view: string): number {
  const lines = view.split('\n').map((line) => line.split(' '));
  const primary = lines.find(([id]) => id === replica)?.[3];
  return Number.parseInt(lines.find(([id]) => id === primary)?.[8] ?? '0', 10);
}
