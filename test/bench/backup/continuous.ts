// Continuous backup under redis-benchmark at full speed, beside an ordinary replica of a server under the same load.

import type { Redis } from 'ioredis';
import { Lifetime } from '../../../shared/lifetime.ts';
import { serversIn, type TestServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { median, type Bench, type BenchRow, scaled, turns } from '../bench.ts';
import { MAX_MEMORY_MB, openEngine, runTool, toolOfRedis } from '../measured.ts';

const RUNS = turns(3);
const WRITES = scaled(5_000_000);
const LOAD = `-t set -n ${WRITES} -P 16 -r 100000 -d 100 -q`;
const MOST_RPO_MS = 10_000;

export const bench: Bench = async () => {
  const lifetime = new Lifetime('continuous');
  return savingRows(await serversIn(lifetime)).finally(() => lifetime.dispose());
};

async function savingRows(servers: TestServers): Promise<readonly BenchRow[]> {
  const [followed, replicated, replica] = [await start(servers), await start(servers), await start(servers)];
  await replica.replicaof('127.0.0.1', replicated.options.port!);
  const redisSeeds = [`127.0.0.1:${followed.options.port}`];
  const engine = await openEngine(servers.lifetime, { folder: await servers.newFolder(), redisSeeds });
  let rpoMs = 0;
  /** Watches the RPO until all that was written by the end of `writing` is saved. */
  const saved = async (writing: Promise<unknown>): Promise<void> => {
    let endedMs = Infinity;
    const end = (): void => void (endedMs = Date.now());
    writing.then(end, end);
    const isSaved = async (): Promise<boolean> => {
      const askedMs = Date.now();
      const now = (await engine.saving()).rpoMs;
      rpoMs = Math.max(rpoMs, now ?? 0);
      return now !== null && askedMs - now > endedMs;
    };
    await waitFor(isSaved, { what: 'the stream to be saved', intervalMs: 250 });
  };
  await saved(Promise.resolve());
  rpoMs = 0;
  const fullSyncs = await figureOf(followed, 'sync_full');
  const [ours, peer]: [Loaded[], Loaded[]] = [[], []];
  const replicatedAll = (writing: Promise<unknown>) =>
    writing.then(() => replicated.set('end', '')).then(() => replicated.wait(1, 0));
  for (let run = 0; run < RUNS; run += 1) {
    ours.push(await load(followed, saved));
    peer.push(await load(replicated, replicatedAll));
  }
  const newBases = (await figureOf(followed, 'sync_full')) - fullSyncs;
  const peakMb = ((await engine.saving()).peakBytes ?? Number.NaN) / 1e6;
  const cost = (runs: Loaded[]): number => median(runs.map(({ cpuSeconds }) => cpuSeconds));
  const rate = (runs: Loaded[]): string => (WRITES / median(runs.map(({ ms }) => ms))).toFixed(0);
  return [
    {
      name: 'highest RPO under redis-benchmark',
      ours: rpoMs / 1000,
      peer: null,
      unit: 's',
      bar: `≤ ${MOST_RPO_MS / 1000} s, no gap`,
      holds: rpoMs <= MOST_RPO_MS && newBases === 0,
      note: `${LOAD}; ${rate(ours)} writes/ms against ${rate(peer)} with a replica; ${newBases} gaps`,
    },
    {
      name: 'processor time of the server',
      ours: cost(ours),
      peer: { name: 'with one replica', value: cost(peer) },
      unit: 's',
      bar: '≤ 1×',
      holds: cost(ours) <= cost(peer),
      note: `${RUNS} runs each`,
    },
    {
      name: 'memory while saving',
      ours: peakMb,
      peer: null,
      unit: 'MB',
      bar: `< ${MAX_MEMORY_MB} MB`,
      holds: peakMb < MAX_MEMORY_MB,
      note: 'the whole engine, from its start',
    },
  ];
}

async function start(servers: TestServers): Promise<Redis> {
  const client = (await servers.redisNode({ settings: { appendonly: 'no' } })).connect();
  servers.lifetime.add(() => client.disconnect());
  return client;
}

interface Loaded {
  readonly ms: number;
  /** Of the server, until its stream has arrived. */
  readonly cpuSeconds: number;
}

async function load(server: Redis, arrived: (writing: Promise<unknown>) => Promise<unknown>): Promise<Loaded> {
  const used = async () => (await figureOf(server, 'used_cpu_user')) + (await figureOf(server, 'used_cpu_sys'));
  const before = await used();
  const writing = runTool(await toolOfRedis('benchmark'), `-p ${server.options.port} ${LOAD}`.split(' '));
  const [{ ms }] = await Promise.all([writing, arrived(writing)]);
  return { ms, cpuSeconds: (await used()) - before };
}

async function figureOf(server: Redis, name: string): Promise<number> {
  return Number(new RegExp(`^${name}:(.*)$`, 'm').exec(await server.info())![1]);
}
