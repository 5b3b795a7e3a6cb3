// The key browser and the documents on five million of each: how soon the first page is on the screen, and what browsing does to the
// latency of an application. Idle and browsing seconds alternate, so that a noisy machine is noisy for both.

import { once } from 'node:events';
import { loadavg } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { Cluster } from 'ioredis';
import type { Page } from 'playwright';
import { Lifetime } from '../../shared/lifetime.ts';
import { startConsole } from '../fixtures/console.ts';
import { openConsolePage } from '../fixtures/page/console-page.ts';
import { serversIn, type TestServers } from '../fixtures/servers.ts';
import { median, quantile, type BenchRow, scaled } from './bench.ts';

const COUNT = scaled(5_000_000);
const FIRST_PAGE_MS = 300;
const MAX_RISE = 1.1;
const TURNS = 15;
const TURN_MS = 1000;
/** Somebody who turns the pages as fast as they can click. */
const CLICK_MS = 500;

export async function bench(): Promise<readonly BenchRow[]> {
  const lifetime = new Lifetime('browse');
  try {
    const servers = await serversIn(lifetime);
    const [cluster, set] = [await filledCluster(servers), await filledSet(servers)];
    const mongo = { seeds: set.seeds, name: set.name };
    const console = await startConsole({
      lifetime,
      folder: await servers.newFolder(),
      redisSeeds: cluster.seeds,
      mongo,
      face: 'browser',
    });
    const { app, profileId } = console;
    let [from, skip] = ['', 0];
    const scan = async (pattern: string): Promise<void> => {
      from = (await app.call('redis.keys', { profileId, from, pattern })).next ?? '';
    };
    const query = {
      profileId,
      namespace: 'bench.orders',
      limit: 25,
      count: 'quick',
      orderById: true,
      withTrees: true,
      readFrom: 'replica',
    } as const;
    const redis = `redis://${cluster.seeds[0]}`;
    const bystanders = [
      await bystanderRow('paging through keys', redis, () => Promise.all([scan('*'), delay(CLICK_MS)])),
      await bystanderRow('searching all keys', redis, () => scan('*nothing*')),
      await bystanderRow('paging through documents', set.uri, () =>
        Promise.all([app.call('mongo.documents', { ...query, skip: (skip += 25) }), delay(CLICK_MS)]),
      ),
    ];
    const { page } = await openConsolePage(lifetime, console);
    return [
      await firstPageRow(page, 'keys', ['#/redis?tab=ask', '#/redis?tab=keys', '[role=treegrid] [role=row]']),
      await firstPageRow(page, 'documents', [
        '#/mongo?tab=users',
        '#/mongo?tab=data&collection=bench.orders',
        'td code[title]',
      ]),
      ...bystanders,
    ];
  } finally {
    await lifetime.dispose();
  }
}

async function filledCluster(servers: TestServers) {
  const cluster = await servers.redisCluster({ nodeTimeoutMs: 15_000, settings: { maxmemory: '0' } });
  const client = new Cluster([`redis://${cluster.seeds[0]}`]);
  servers.lifetime.add(() => client.disconnect());
  for (let cart = 0; cart < COUNT / 500; cart += 1)
    await client.mset(Array.from({ length: 500 }, (_, n) => [`cart:{${cart}}:${n}`, `{"quantity":${n}}`]).flat());
  await Promise.all(client.nodes('master').map((node) => node.wait(1, 0)));
  return cluster;
}

async function filledSet(servers: TestServers) {
  const set = await servers.mongoSet({ members: [{}, { priority: 0, votes: 0 }] });
  const client = await set.connect();
  servers.lifetime.add(() => client.close());
  for (let first = 0; first < COUNT; first += 10_000) {
    const orders = Array.from({ length: 10_000 }, (_, n) => ({
      _id: first + n,
      city: `city-${n % 40}`,
      total: n / 7,
      at: new Date(first + n),
      items: [{ sku: n, quantity: 1 }],
    }));
    await client
      .db('bench')
      .collection<{ _id: number }>('orders')
      .insertMany(orders, { ordered: false, writeConcern: { w: 2 } });
  }
  return set;
}

const conditions = (): string => `${COUNT.toLocaleString('en')} of them, load average ${loadavg()[0]!.toFixed(1)}`;

async function bystanderRow(what: string, uri: string, browse: () => Promise<unknown>): Promise<BenchRow> {
  const worker = new Worker(new URL('bystander.ts', import.meta.url), {
    workerData: { uri, count: COUNT },
    execArgv: [],
  });
  const during = async (work: () => Promise<unknown>): Promise<number[]> => {
    for (const endMs = performance.now() + TURN_MS; performance.now() < endMs;) await work();
    worker.postMessage(null);
    return (await once(worker, 'message'))[0] as number[];
  };
  const [idle, busy]: [number[], number[]] = [[], []];
  for (let warmUp = 0; warmUp < 3; warmUp += 1) await during(browse);
  for (let turn = 0; turn < TURNS; turn += 1) {
    idle.push(...(await during(() => delay(100))));
    busy.push(...(await during(browse)));
  }
  await worker.terminate();
  const [ours, value] = [quantile(busy, 0.99), quantile(idle, 0.99)];
  return {
    name: `A bystander's p99 while ${what}`,
    ours,
    peer: { name: 'idle', value },
    unit: 'ms',
    bar: `< ${MAX_RISE}×`,
    note: conditions(),
  };
}

/** From another tab of the same screen until the first row is drawn. */
async function firstPageRow(
  page: Page,
  what: string,
  [away, address, row]: readonly [string, string, string],
): Promise<BenchRow> {
  const times: number[] = [];
  for (let turn = 0; turn < 7; turn += 1) {
    await page.evaluate(`location.hash = '${away}'`);
    await delay(TURN_MS);
    times.push(
      await page.evaluate(`(async () => {
        const startMs = performance.now();
        location.hash = '${address}';
        while (!document.querySelector('${row}') && performance.now() - startMs < 30000) await new Promise(requestAnimationFrame);
        return performance.now() - startMs;
      })()`),
    );
  }
  const ours = median(times);
  const note = `${conditions()}; ${times[0]!.toFixed(0)} ms the first time, which loads the screen's code`;
  return {
    name: `First page of ${what} on screen`,
    ours,
    peer: null,
    unit: 'ms',
    bar: `≤ ${FIRST_PAGE_MS} ms`,
    note,
  };
}
