// Redis as it was at a point in time, for restores, drills and previews. Nothing here writes to a server of the connection.

import { randomUUID } from 'node:crypto';
import { AppError } from '../../../shared/errors.ts';
import { isOlderVersion } from '../../../shared/model/server-version.ts';
import type { ReplayContext } from '../context.ts';
import { recordRedisReplayTiming } from '../restore/timing.ts';
import { readRdbSourceServer, type RedisPitrTarget, type ShardHistory } from '../redis/replay/history.ts';
import { openReplayedBackup, replayShards, type ReplayShardsOptions } from '../redis/replay/replay-shards.ts';
import type { KeyRestoreContext } from '../redis/restore/each-key.ts';
import { countRestoreKeyChanges, type RestoreKeyChangeCounts } from '../redis/restore/newer-keys.ts';
import { findKeyInSet, restoreFoundKey } from '../redis/values/read-keys.ts';
import type { TemporaryRedis } from '../revert/redis/repeat-edits.ts';
import type { OpenedBackup } from '../set/open-set.ts';
import { appError } from '../../kit/app-error.ts';
import { removePath } from '../../kit/platform/files.ts';
import type { RedisAccess } from '../../servers/redis/redis-access.ts';
import { compileKeyPattern } from '../../servers/redis/keys/key-pattern.ts';
import { planRedisPitr } from '../recovery/planner.ts';
import type { RedisProgram, OpenScratchOptions } from './scratch-servers.ts';
import { withReplayServer, requireReplayServer, defaultReplayServerId } from './spare-server.ts';
import { requireNoHashFieldTtls } from '../redis/replay/send-shard.ts';
import { readRedisWithRetry } from '../../servers/redis/reading/read-with-retry.ts';
import { modulesOfShards } from './redis-modules.ts';

/** What keys take in memory, by their bytes in an RDB. */
export const MEMORY_PER_RDB_BYTE = 2.5;
const MAX_TRIES = 3;
const REPEAT_TIMEOUT_MS = 60_000;
const END_OF_TIME_MS = 2 ** 48;

export interface RedisReplaySetup {
  readonly histories: readonly ShardHistory[];
  /** Of a spare server it has no path. */
  readonly program: RedisProgram;
  /** The connection of the spare server that replays. Absent: a temporary one does. */
  readonly spare?: string;
}

/** Reads no stream, so a plan can afford it. Throws `bad_request` in a gap, `not_found` without a fitting server, and `limited`. */
export async function prepareRedisReplay(context: ReplayContext, time: RedisPitrTarget): Promise<RedisReplaySetup> {
  const { backups, profile, signal } = context;
  return replayerFor(context, (await planRedisPitr(backups, profile.id, time, signal)).histories, time.replayOn);
}

async function replayerFor(
  context: ReplayContext,
  histories: readonly ShardHistory[],
  spare = defaultReplayServerId(),
): Promise<RedisReplaySetup> {
  const { scratch } = context;
  const wanted = (await Promise.all(histories.map(readRdbSourceServer))).reduce((a, b) =>
    isOlderVersion(a.version, b.version) ? b : a,
  );
  const sizes = histories.map(({ set, base, streamBytes }) => {
    const file = set.manifest.files.find(({ path }) => path === base?.file);
    const baseBytes = file?.chunks?.plainBytes ?? file?.sizeBytes ?? 0;
    return { disk: 2 * baseBytes + streamBytes, memory: base?.memoryBytes ?? baseBytes * MEMORY_PER_RDB_BYTE };
  });
  const diskBytes = sizes.reduce((sum, { disk }) => sum + disk, 0);
  const memoryBytes = Math.ceil(Math.max(...sizes.map(({ memory }) => memory)));
  const { diskBytes: freeDisk, memoryBytes: freeMemory } = await scratch.room();
  if (freeDisk < diskBytes || (spare === undefined && freeMemory < memoryBytes))
    throw appError('limited', 'backup.replay-needs-room', { diskBytes, memoryBytes, freeDisk, freeMemory });
  if (spare !== undefined) {
    for (const history of histories) requireNoHashFieldTtls(history);
    const release = await requireReplayServer(context, spare, wanted, memoryBytes);
    return { histories, program: { ...release, path: '', isNamed: true }, spare };
  }
  const ofStream = histories.flatMap(({ modules = [] }) => modules);
  const needed = [...modulesOfShards(histories.flatMap(({ base }) => base ?? [])).needed, ...ofStream];
  const { loaded } = modulesOfShards(histories[0]!.set.manifest.redis!.shards);
  const program = await scratch.programFor(wanted, { modules: [...new Set([...loaded, ...needed])] });
  const lacking = program.lacks?.filter((name) => needed.includes(name)) ?? [];
  if (lacking.length > 0) throw appError('not_found', 'backup.replay-needs-modules', { modules: lacking.join(', ') });
  return { histories, program };
}

interface Watching extends Pick<ReplayShardsOptions, 'onShards'> {
  readonly onWaiting?: () => void;
  /** The replay ends at about this time, and how long it takes is noted in the store. Plans and previews note nothing. */
  readonly timedUpToMs?: number;
}

/** Keeps the result under `name` until `removeReplayedBackup`, and replays only if it is not there. */
export async function replayIntoTempBackup(
  context: ReplayContext,
  time: RedisPitrTarget,
  name: string,
  watching: Watching = {},
) {
  const { backups, profile, scratch, signal } = context;
  const folder = scratch.workFolder(name);
  const { histories } = await planRedisPitr(backups, profile.id, time, signal);
  const kept = await openReplayedBackup(folder, histories[0]!.set);
  if (kept) return kept;
  for (let tries = 1; ; tries += 1) {
    const replayer = await prepareRedisReplay(context, time);
    try {
      return await replay(context, replayer, { ...watching, time, folder });
    } catch (error) {
      // Continuous backup merges slices meanwhile, and removes those that it has merged.
      if (tries === MAX_TRIES || !(error instanceof AppError) || error.code !== 'not_found') throw error;
      backups.stream.expire();
    }
  }
}

/** Replays all of these histories, whatever their times. Keeps the result as `replayIntoTempBackup` does. */
export async function replayFullShardHistories(
  context: ReplayContext,
  histories: readonly ShardHistory[],
  name: string,
  replayOn?: string,
  watching: Watching = {},
): Promise<OpenedBackup> {
  const replayer = await replayerFor(context, histories, replayOn);
  return replay(context, replayer, {
    ...watching,
    time: { atMs: END_OF_TIME_MS },
    folder: context.scratch.workFolder(name),
  });
}

async function replay(
  context: ReplayContext,
  replayer: RedisReplaySetup,
  { onWaiting: tellWaiting, timedUpToMs, ...options }: Watching & Pick<ReplayShardsOptions, 'time' | 'folder'>,
): Promise<OpenedBackup> {
  const { clock, signal } = context;
  const startedMs = performance.now();
  let hasWaited = false;
  const onWaiting = (): void => {
    hasWaited = true;
    tellWaiting?.();
  };
  const withServer: ReplayShardsOptions['withServer'] = (use, onFolder) =>
    onReplayer(context, replayer, use, { onFolder, onWaiting });
  const set = await replayShards(replayer.histories, {
    ...options,
    withServer,
    isSpare: replayer.spare !== undefined,
    clock,
    signal,
  });
  if (timedUpToMs !== undefined && !hasWaited)
    await recordRedisReplayTiming(
      context,
      replayer.histories[0]!.set.manifest,
      timedUpToMs,
      performance.now() - startedMs,
    );
  return set;
}

export function removeReplayedBackup({ scratch }: Pick<ReplayContext, 'scratch'>, name: string): Promise<void> {
  return removePath(scratch.workFolder(name));
}

async function onReplayer<Result>(
  context: ReplayContext,
  { program: redisProgram, spare }: RedisReplaySetup,
  use: (redis: RedisAccess) => Promise<Result>,
  reported: Partial<Pick<OpenScratchOptions, 'onWaiting' | 'onFolder'>> = {},
): Promise<Result> {
  if (spare !== undefined) return withReplayServer(context, spare, redisProgram, use, reported.onFolder);
  const { scratch, signal, runId } = context;
  const kinds = { redis: true, mongo: false, allowsDebug: true, runId };
  const target = await scratch.open({ ...kinds, redisProgram, signal, onWaiting: () => undefined, ...reported });
  try {
    return await use(target.redis!);
  } finally {
    await target.close();
  }
}

/** A module may be built for another system or version, which only a start shows. */
export async function requireModulesLoad(context: ReplayContext, setup: RedisReplaySetup): Promise<void> {
  if (setup.program.moduleFiles?.length) await onReplayer(context, setup, async () => undefined);
}

export interface LazyReplayServer {
  readonly send: TemporaryRedis;
  close(): Promise<void>;
}

/** A server that fits these histories. It starts when it is first sent a command. */
export function lazyReplayServer(context: ReplayContext, histories: readonly ShardHistory[]): LazyReplayServer {
  const [opened, closed] = [Promise.withResolvers<TemporaryRedis>(), Promise.withResolvers<void>()];
  let running: Promise<void> | undefined;
  const run = async (): Promise<void> =>
    onReplayer(context, await replayerFor(context, histories), async (redis) => {
      const [node] = Object.keys((await readRedisWithRetry(redis)).nodes);
      opened.resolve((commands) => redis.pipeline(node!, commands, { timeoutMs: REPEAT_TIMEOUT_MS }));
      await closed.promise;
    });
  return {
    async send(commands) {
      running ??= run().catch(opened.reject);
      return (await opened.promise)(commands);
    },
    async close() {
      closed.resolve();
      await running;
    },
  };
}

/** The set exists only while `use` runs. */
export async function withRedisBackupAtTime<Result>(
  context: ReplayContext,
  time: RedisPitrTarget,
  use: (set: OpenedBackup) => Promise<Result>,
): Promise<Result> {
  const name = randomUUID();
  try {
    return await use(await replayIntoTempBackup(context, time, name));
  } finally {
    await removeReplayedBackup(context, name);
  }
}

/** `read` gets a scratch server that holds only this key, with the TTLs that it had then. Returns null if there was no such key. */
export function readKeyAtPointInTime<Page>(
  context: ReplayContext,
  time: RedisPitrTarget,
  { key, database }: { readonly key: Buffer; readonly database: number },
  read: (redis: RedisAccess, node: string) => Promise<Page>,
): Promise<{ readonly page: Page; readonly hasExpired: boolean } | null> {
  const { clock, signal } = context;
  return withRedisBackupAtTime(context, time, async (set) => {
    const found = await findKeyInSet(set, { key, database, atMs: time.atMs }, signal);
    if (found === null) return null;
    return onReplayer(context, await prepareRedisReplay(context, time), async (redis) => {
      const node = Object.keys((await readRedisWithRetry(redis)).nodes)[0]!;
      await restoreFoundKey(redis, node, found, Math.floor(clock.now()) - time.atMs);
      return { page: await read(redis, node), hasExpired: found.goneAtMs <= clock.now() };
    });
  });
}

/** Compares that time with the servers now. `keys` is a pattern. */
export function keyChangesSinceTime(
  context: ReplayContext & { readonly redis: RedisAccess },
  time: RedisPitrTarget,
  { keys, database }: { readonly keys?: string | undefined; readonly database?: number | undefined } = {},
): Promise<RestoreKeyChangeCounts> {
  const chosen = { filter: keys === undefined ? null : compileKeyPattern(keys), database: database ?? null };
  return withRedisBackupAtTime(context, time, (set) =>
    countRestoreKeyChanges({ ...allKeysOf(context, context.redis, set), ...chosen }),
  );
}

function allKeysOf({ clock, signal }: ReplayContext, redis: RedisAccess, set: OpenedBackup): KeyRestoreContext {
  const all = { filter: null, database: null, shiftsToMs: null };
  return { redis, set, inSet: set.manifest.redis!, ...all, clock, signal, onKeys: () => undefined };
}
