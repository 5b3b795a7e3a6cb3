// The replay of a saved stream (read, hashes checked, unpacked, loaded by a new server, and copied out of it) beside a running Redis
// that loads the same commands from its own AOF.

import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { withRedisBackupAtTime } from '../../../main/backup/scratch/replay-redis.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import { followBench } from '../../fixtures/backup/follow-bench.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { startBench } from '../../fixtures/bench/start-bench.ts';
import { inTurn, median, timed, type BenchRow, scaled, turns } from '../bench.ts';
import { COMPILE_CACHE, runTool, toolOfRedis } from '../measured.ts';

const RUNS = turns(3);
const COMMANDS = scaled(5_000_000);
const KEYS = 100_000;
const AT_ONCE = 5000;
const VALUE = 'x'.repeat(64);

export async function replayRows(): Promise<readonly BenchRow[]> {
  process.env['NODE_COMPILE_CACHE'] ??= COMPILE_CACHE; // the scratch server's supervisor has one under every launcher
  const lifetime = new Lifetime('redis-replay');
  try {
    const servers = await serversIn(lifetime);
    const settings = { appendonly: 'yes', 'auto-aof-rewrite-percentage': '0', 'enable-debug-command': 'local' };
    const { port } = await servers.redisNode({ settings });
    const client = new Redis({ port });
    lifetime.add(() => client.disconnect());
    const dataFolder = await servers.newFolder('data');
    const bench = await startBench({ dataFolder, lifetime, redisSeeds: [`127.0.0.1:${port}`] });
    // Another process sends them: this one has to follow the stream meanwhile.
    const file = join(dataFolder, 'commands');
    await writeFile(file, portions());
    const followed = await followBench(bench, lifetime, 4000);
    await runTool('sh', ['-c', '"$0" -p "$1" --pipe < "$2"', await toolOfRedis('cli'), String(port), file]);
    await rm(file);
    const atMs = await followed.settledMs();
    await followed.stop();
    const { a: ours, b: peer } = await inTurn(
      RUNS,
      () => timed(() => withRedisBackupAtTime(bench.context, { atMs }, async () => undefined)),
      () => timed(() => client.call('DEBUG', 'LOADAOF')),
    );
    return [
      {
        name: 'replay of the Redis stream',
        ours: COMMANDS / median(ours),
        peer: { name: 'DEBUG LOADAOF', value: COMMANDS / median(peer) },
        unit: 'commands/ms',
        bar: '≥ 0.8×',
        holds: median(peer) / median(ours) >= 0.8,
        note: `${COMMANDS} of SET, HSET, INCR and ZADD; with the start and the copy of the scratch server`,
      },
    ];
  } finally {
    await lifetime.dispose();
  }
}

function* portions(): Generator<string> {
  const encoded = (words: string[]): string =>
    `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
  for (let sent = 0; sent < COMMANDS; sent += AT_ONCE)
    yield Array.from({ length: AT_ONCE }, (_, index) => encoded(commandOf(sent + index))).join('');
}

function commandOf(number: number): string[] {
  const key = String((number * 7919) % KEYS);
  return [
    ['set', `string:${key}`, VALUE],
    ['hset', `hash:${key}`, `field${number % 7}`, VALUE],
    ['incr', `count:${key}`],
    ['zadd', `ranks:${number % 100}`, String(number), key],
  ][number % 4]!;
}
