// Has a scratch server load a copy of an AOF, so that its commands mean exactly what Redis makes of them. The server loads a file rather
// than being sent the commands, because no key expires while it loads: a key that a later command keeps alive is not lost.

import { open, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Clock } from '../../../../shared/clock.ts';
import { AppError } from '../../../../shared/errors.ts';
import type { Wording } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { removePath } from '../../../kit/platform/files.ts';
import { parseCommandInfo } from '../../../servers/redis/guard.ts';
import { infoFieldsWithPrefix, numericInfoField, parseInfo } from '../../../servers/redis/reading/parse-info.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import { encodeRespCommand, RespErrorReply } from '../../../servers/redis/wire/resp.ts';
import { toBackupStoreError } from '../../set/errors.ts';
import { isReplayableCommand, searchCommandOf } from '../../../servers/redis/replication/commands.ts';
import { isValkeyRdbVersion } from '../../../servers/redis/rdb/rdb-grammar.ts';
import { rdbFormatFromInfo } from '../../../servers/redis/bulk/write-limits.ts';
import type { ShardImportFiles } from './find-shards.ts';
import { type RdbOrAofSummary, scanRdbOrAofFile } from './read-part.ts';
import { truncateRegularFile } from '../../../kit/files/plain-file.ts';
import { chosenFlush, type FlushChoice, flushesInParts } from './flushes.ts';
import { parseCommandStats } from '../../../servers/redis/traffic/command-stats.ts';

export interface LoadAofOptions {
  /** An empty standalone server on this machine that allows DEBUG. */
  readonly redis: RedisAccess;
  readonly node: string;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly onBytes: (bytes: number) => Promise<void>;
}

/** The last version of the RDB that both Redis and Valkey read. */
const LAST_COMMON_VERSION = 11;
/** A server starts each file in database 0. */
const SELECT_FIRST = encodeRespCommand(['SELECT', '0']);
const POLL_MS = 200;
/** A server that loads answers INFO between commands, so only a very slow command keeps it silent. */
const SILENCE_MS = 10 * 60_000;
const LONGEST_LOAD_MS = 24 * 3_600_000;

/** Resolves once the server holds the data. Throws `unsupported`, `damaged`, `limited`. */
export async function loadAof(
  shard: ShardImportFiles,
  options: LoadAofOptions,
  beforeFlush?: FlushChoice,
): Promise<void> {
  const copy = await aofPathOf(options.redis, options.node);
  const contents = await joinParts(shard, copy, options);
  const stop = chosenFlush(flushesInParts(contents, SELECT_FIRST.length), beforeFlush);
  if (stop) await truncateRegularFile(copy, stop.offset);
  const names = new Set(contents.flatMap(({ commands }) => [...commands.names]));
  await loadStagedAof({ path: shard.path, rdbVersion: contents[0]!.rdb?.version ?? 0, names }, options);
  await removeStagedAof(options.redis, options.node);
}

/** Where the server looks for an AOF. */
export async function aofPathOf(redis: RedisAccess, node: string): Promise<string> {
  const [, folder] = (await redis.command(node, ['CONFIG', 'GET', 'dir'])) as string[];
  return join(folder!, 'appendonly.aof');
}

interface AofContent {
  /** What errors call it. */
  readonly path: string | Wording;
  /** Of its preamble, or 0. */
  readonly rdbVersion: number;
  /** Of all its commands, in upper case. */
  readonly names: ReadonlySet<string>;
}

type LoadOptions = Omit<LoadAofOptions, 'onBytes'>;

/** Replaces the server's data with that of the file at `aofPathOf`. Throws as `loadAof` does. */
export async function loadStagedAof({ path, rdbVersion: version, names }: AofContent, options: LoadOptions) {
  const { redis, node } = options;
  const form = rdbFormatFromInfo(parseInfo(String(await redis.command(node, ['INFO', 'server']))))!;
  const values = { path, server: form.name };
  const isOtherKind =
    version > LAST_COMMON_VERSION && isValkeyRdbVersion(version) !== isValkeyRdbVersion(form.rdbVersion);
  const needsOtherServer = (): Error =>
    appError('unsupported', 'backup.aof-needs-other-server', { ...values, what: `RDB ${version}` });
  if (isOtherKind) throw needsOtherServer();
  await requireOnlyDataCommands([...names], values, options);
  await redis.command(node, ['CONFIG', 'SET', 'aof-load-truncated', 'no']);
  await redis.command(node, ['DEBUG', 'SET-ACTIVE-EXPIRE', '0']); // `redisTimes=shift` can bring expired keys back
  await redis.command(node, ['CONFIG', 'RESETSTAT']);
  const isLoaded = await load(options).catch((error: unknown) => {
    // A server exits on what it cannot load.
    if (error instanceof AppError && error.code === 'unreachable') return false;
    throw error;
  });
  // A server that is newer than Marsad reads more versions than `form` says, so it was asked first.
  if (!isLoaded)
    throw version > form.rdbVersion ? needsOtherServer() : appError('unsupported', 'backup.aof-not-loaded', values);
  // A server goes on after a command that fails, as one of a newer version may.
  const stats = parseInfo(String(await redis.command(node, ['INFO', 'commandstats'])));
  const errors = parseInfo(String(await redis.command(node, ['INFO', 'errorstats'])));
  const failed = parseCommandStats(stats).filter((stat) => stat.failed);
  if (failed.length > 0 || infoFieldsWithPrefix(errors, 'errorstat_').length > 0)
    throw appError('unsupported', 'backup.aof-not-loaded', values);
}

export async function removeStagedAof(redis: RedisAccess, node: string): Promise<void> {
  const copy = await aofPathOf(redis, node);
  await rm(copy, { force: true });
  await removePath(join(dirname(copy), 'appendonlydir')); // since 7.0 a server moves the file there
}

/** Every version loads a single file, and the parts of an AOF are valid one after the other. */
async function joinParts({ parts }: ShardImportFiles, copy: string, { signal, onBytes }: LoadAofOptions) {
  const failInCopy = (error: unknown): never => {
    throw toBackupStoreError(error, copy);
  };
  const file = await open(copy, 'wx', 0o600).catch(failInCopy);
  try {
    const contents: RdbOrAofSummary[] = [];
    for (const { path } of parts) {
      const write = async (bytes: Buffer): Promise<void> => {
        await file.writeFile(bytes).catch(failInCopy);
        await onBytes(bytes.length);
      };
      contents.push(await scanRdbOrAofFile(path, signal, write));
      await file.writeFile(SELECT_FIRST).catch(failInCopy);
    }
    return contents;
  } finally {
    await file.close();
  }
}

/** Throws `unsupported` for a command that the server lacks, or that may not be replayed. */
export async function requireOnlyDataCommands(
  names: readonly string[],
  values: { readonly path: string | Wording; readonly server: string },
  { redis, node }: LoadOptions,
): Promise<void> {
  const infos = await redis.commandBuffer(node, ['COMMAND', 'INFO', ...names]);
  for (const [index, command] of names.entries()) {
    const flags = parseCommandInfo(Array.isArray(infos) ? infos[index] : undefined)?.flags;
    if (command.startsWith('_') && searchCommandOf(command)) continue; // internal, so COMMAND INFO hides it
    if (flags === undefined)
      throw appError(
        'unsupported',
        'backup.aof-needs-other-server',
        { ...values, what: command },
        { facts: { command } },
      );
    if (!isReplayableCommand(command, flags))
      throw appError('unsupported', 'backup.aof-command-refused', { path: values.path, command });
  }
}

/** A server ignores maxmemory while it loads, so its memory is watched from here. */
async function load({ redis, node, clock, signal }: LoadOptions): Promise<boolean> {
  const pipe = await redis.openPipe(node, { silenceMs: LONGEST_LOAD_MS });
  try {
    const loading = pipe.exchange(encodeRespCommand(['DEBUG', 'LOADAOF']), 1);
    for (;;) {
      const replies = await Promise.race([loading, clock.sleep(POLL_MS, signal)]);
      if (replies) return !(replies[0] instanceof RespErrorReply);
      const info = parseInfo(String(await redis.command(node, ['INFO', 'memory'], { signal, timeoutMs: SILENCE_MS })));
      const limit = numericInfoField(info, 'maxmemory') || Infinity;
      if ((numericInfoField(info, 'used_memory') ?? 0) > limit)
        throw appError('limited', 'backup.aof-too-large', { limit });
    }
  } finally {
    pipe.close();
  }
}
