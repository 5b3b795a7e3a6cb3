// Three ways to make a Redis primary refuse writes. None of them takes more than a few megabytes of this machine.

import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readdir, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Redis } from 'ioredis';
import { appError } from '../../../kit/app-error.ts';
import { ignoredSignals } from '../../../kit/platform/process-table.ts';
import { findProgramsOnPath } from '../../../lab/programs/on-path.ts';
import type { LabServer } from '../platform.ts';
import { withLabRedisClient } from '../servers/roles.ts';
import { retryUntilServersReady, type ServerFaultInjector } from './fault.ts';
import { faultWords } from './fault-words.ts';
import { setRedisConfigWithUndo, readRedisInfoField, findHashTagForNode, removeKeys } from './redis-tools.ts';

const run = promisify(execFile);

const EXPORT_KEYS = 16;
const EXPORT_BYTES = 500_000;
const WANTED_REPLICAS = 5;

export const injectFullMemory: ServerFaultInjector = (context, server) =>
  withLabRedisClient(context.platform, server, async (redis) => {
    const prefix = `export:${await findHashTagForNode(redis, server, 1000)}:`;
    const keys = Array.from({ length: EXPORT_KEYS }, (_, index) => prefix + index);
    context.onUndo(() => removeKeys(context.platform, keys));
    for (const key of keys) await redis.setrange(key, EXPORT_BYTES - 1, '.');
    // Halfway into the export: buffers that shrink by themselves do not end the fault, and deleting the export does.
    const counted = Number(await readRedisInfoField(redis, 'used_memory')) - (await bufferBytes(redis));
    const limit = counted - (EXPORT_KEYS * EXPORT_BYTES) / 2;
    await setRedisConfigWithUndo(context, server, { 'maxmemory-policy': 'noeviction', maxmemory: String(limit) });
    return { words: faultWords('full-memory.done', { name: server.name, pattern: `${prefix}*`, limit }) };
  });

/** What Redis leaves out when it compares with `maxmemory`. */
async function bufferBytes(redis: Redis): Promise<number> {
  return Number(await readRedisInfoField(redis, 'mem_not_counted_for_evict'));
}

export const injectMisconfiguration: ServerFaultInjector = async (context, server) => {
  await setRedisConfigWithUndo(context, server, { 'min-replicas-to-write': String(WANTED_REPLICAS) });
  return { words: faultWords('wrong-setting.done', { name: server.name, replicas: WANTED_REPLICAS }) };
};

/** The limit holds for every file of the process. Its log and nodes.conf must stay below it, or it could not tell, or would end. */
const PADDING_BYTES = 1_000_000;
const LOOK_EVERY_MS = 250;
/** SIGXFSZ is signal 25, in the mask of /proc. */
const XFSZ_BIT = 1n << 24n;

/** The kernel refuses to let the AOF grow. A small file stands for what fills the disk: who deletes it has made room. */
export const injectFullDisk: ServerFaultInjector = async ({ platform, lifetime, onUndo }, server) => {
  const limitFiles = await fileLimiter(server);
  return withLabRedisClient(platform, server, async (redis) => {
    const key = `padding:${await findHashTagForNode(redis, server, 2000)}`;
    await redis.multi().set(key, Buffer.alloc(PADDING_BYTES)).del(key).exec();
    const [, folder = ''] = (await redis.call('CONFIG', 'GET', 'dir')) as string[];
    const sizeBytes = await appendedBytes(redis, server, folder);
    const file = join(folder, 'old-dump.rdb');
    const { pid } = server;
    onUndo(async () => {
      await rm(file, { force: true });
      await limitFiles(null);
      await server.start();
      await retryUntilServersReady(() =>
        withLabRedisClient(platform, server, async (again) => (await writeStatus(again)) === 'ok'),
      );
    });
    await writeFile(file, `${Object.values(faultWords('full-disk.file')).join('\n')}\n`);
    await limitFiles(sizeBytes);
    // Redis learns of it by the first write that fails. Under load that is somebody else's, and this one is refused.
    await Promise.allSettled([redis.multi().set(key, '').del(key).exec()]);
    await retryUntilServersReady(async () => (await writeStatus(redis)) === 'err');
    const timer = setInterval(() => {
      if (existsSync(file)) return;
      clearInterval(timer);
      limitFiles(null).catch(platform.report);
    }, LOOK_EVERY_MS);
    lifetime.add(() => clearInterval(timer));
    return {
      words: faultWords('full-disk.done', { name: server.name, file }),
      isOver: () => !existsSync(file) || server.pid !== pid,
    };
  });
};

const writeStatus = (redis: Redis): Promise<string | undefined> => readRedisInfoField(redis, 'aof_last_write_status');

/** The size of the file that Redis appends to now. */
async function appendedBytes(redis: Redis, { name }: LabServer, folder: string): Promise<number> {
  if ((await readRedisInfoField(redis, 'aof_enabled')) !== '1') throw appError('blocked', 'faults.no-aof', { name });
  const place = join(folder, 'appendonlydir');
  const files = (await readdir(place)).filter((file) => file.endsWith('.incr.aof'));
  const newest = files.toSorted(new Intl.Collator('en', { numeric: true }).compare).at(-1) ?? '';
  return (await stat(join(place, newest))).size;
}

/** Sets the limit of the process that runs now, and of no later one. Null puts back what it had. */
async function fileLimiter(server: LabServer): Promise<(bytes: number | null) => Promise<void>> {
  const { pid } = server;
  const [prlimit] = await findProgramsOnPath(['prlimit']);
  if (prlimit === undefined || (ignoredSignals(pid) & XFSZ_BIT) === 0n)
    throw appError('unsupported', 'faults.no-file-limit');
  const ask = (...args: string[]) => run(prlimit, ['--pid', String(pid), ...args], { timeout: 20_000 });
  const before = (await ask('--fsize', '--output=SOFT', '--noheadings', '--raw')).stdout.trim();
  return async (bytes) => {
    if (server.pid === pid && server.process !== 'down') await ask(`--fsize=${bytes ?? before}:`);
  };
}
