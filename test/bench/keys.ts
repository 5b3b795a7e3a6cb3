// What the memory of a cluster is filled with: the key scan of the console beside `redis-cli --bigkeys`, which is asked node after node, in turn on
// the same keys. Only a redis-cli of version 8 knows `--count`.

import { execFile } from 'node:child_process';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import { findProgram } from '../../main/lab/programs/programs.ts';
import type { KeyScanState } from '../../shared/contract/redis/insight.ts';
import { Lifetime } from '../../shared/lifetime.ts';
import { slotOfKey } from '../../shared/slots.ts';
import { startConsole, type TestConsole } from '../fixtures/console.ts';
import { serversIn } from '../fixtures/servers.ts';
import { findTestServer, lacksTestServer } from '../fixtures/test-servers.ts';
import { inTurn, median, timed, type BenchRow, scaled, turns } from './bench.ts';

const run = promisify(execFile);
const TURNS = turns(3);
const KEYS = scaled(900_000);
/** Elements of the list that both must find. */
const LARGEST = 5000;
const PAGE = 5000;
const VALUE = 'x'.repeat(100);
const LARGE_PAGES = 'redis-cli --bigkeys --count 10000';
const WHAT = 'Finding out what the keys of a cluster are';
const NOT_MEASURED: BenchRow = {
  name: WHAT,
  ours: Number.NaN,
  peer: null,
  unit: 'keys/s',
  bar: '≥ 1×',
  holds: null,
};

export async function bench(): Promise<readonly BenchRow[]> {
  const lifetime = new Lifetime('keys');
  try {
    const servers = await serversIn(lifetime);
    const cluster = await servers.redisCluster({ replicasPerPrimary: 0 });
    const ports = cluster.nodes.map(({ port }) => port);
    await fill(ports, lifetime);
    const console = await startConsole({
      lifetime,
      folder: join(servers.folder, 'console'),
      redisSeeds: cluster.seeds,
    });
    const { path: redisCli } = await findProgram('redis-cli');
    const bigKeys = async (cli: string, words: readonly string[] = []): Promise<void> => {
      const found: string[] = [];
      for (const port of ports) found.push((await run(cli, ['-p', String(port), '--bigkeys', ...words])).stdout);
      if (!found.some((text) => text.includes(`${LARGEST} items`)))
        throw new Error('--bigkeys missed the largest list');
    };
    const against = async (tool: string, least: number, peer: () => Promise<void>): Promise<BenchRow> => {
      const { a, b } = await inTurn(
        TURNS,
        () => timed(() => scan(console)),
        () => timed(peer),
      );
      const [ours, theirs] = [a, b].map((took) => KEYS / (median(took) / 1000));
      return {
        name: WHAT,
        ours: ours!,
        peer: { name: tool, value: theirs! },
        unit: 'keys/s',
        bar: `≥ ${least}×`,
        note: `${KEYS} keys on 3 nodes, ${TURNS} runs each; ours also tells families, memory and expiry`,
      };
    };
    const plain = await against('redis-cli --bigkeys', 5, () => bigKeys(redisCli));
    const lacking = await lacksTestServer('redis-8.8');
    if (lacking) return [plain, { ...NOT_MEASURED, note: `against ${LARGE_PAGES}: ${lacking}` }];
    const newerCli = join(dirname((await findTestServer('redis-8.8')).path), 'redis-cli');
    return [plain, await against(LARGE_PAGES, 1, () => bigKeys(newerCli, ['--count', '10000']))];
  } finally {
    await lifetime.dispose();
  }
}

/** Every key to the node that owns its slot, as clients would. */
async function fill(ports: readonly number[], lifetime: Lifetime): Promise<void> {
  const clients = ports.map((port) => new Redis({ host: '127.0.0.1', port }));
  lifetime.add(() => clients.forEach((client) => client.disconnect()));
  const slots = await clients[0]!.cluster('SLOTS');
  const clientOf = (key: string): Redis => {
    const slot = slotOfKey(key);
    const [, , owner] = slots.find(([from, to]) => slot >= from && slot <= to)!;
    return clients[ports.indexOf(owner![1])]!;
  };
  for (let from = 0; from < KEYS; from += PAGE) {
    const pipelines = new Map(clients.map((client) => [client, client.pipeline()]));
    for (let index = from; index < from + PAGE; index += 1)
      pipelines.get(clientOf(`key:${index}`))!.set(`key:${index}`, VALUE);
    await Promise.all([...pipelines.values()].map((pipeline) => pipeline.exec()));
  }
  await clientOf('list').rpush('list', ...Array.from({ length: LARGEST }, (_, index) => `${index}`));
}

/** Until all was seen, as the screen would show it. */
async function scan({ app, profileId }: TestConsole): Promise<void> {
  await app.call('redis.startKeyScan', { profileId, share: 1 });
  const { scan: end, largest } = await new Promise<KeyScanState>((resolve, reject) => {
    const stop = app.watch(
      'redis.keyScan',
      { profileId },
      {
        onState(state) {
          if (['running', 'none'].includes(state.scan.status)) return;
          stop();
          resolve(state);
        },
        onEnd: (error) => reject(error ?? new Error('the stream ended')),
      },
    );
  });
  const first = Object.values(largest)[0];
  if (end.status !== 'done' || end.seen !== KEYS + 1 || first?.key.text !== 'list')
    throw new Error(
      `the scan is ${end.status}, saw ${end.seen} keys, and thinks that ${first?.key.text} is the largest`,
    );
}
