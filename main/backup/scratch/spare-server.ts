// A spare Redis that the user names replays where this machine has no fitting server. It must be what a drill may write to: not production,
// not the connection's own, and empty. It is held under its leases, and emptied afterwards.

import { randomUUID } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { AppError } from '../../../shared/errors.ts';
import type { ReplayContext } from '../context.ts';
import { flushRedisServer } from '../redis/replay/send-shard.ts';
import { rdbFormatFromInfo } from '../../servers/redis/bulk/write-limits.ts';
import { appError, errorWording } from '../../kit/app-error.ts';
import { removePath } from '../../kit/platform/files.ts';
import { numericInfoField, parseInfo } from '../../servers/redis/reading/parse-info.ts';
import type { RedisAccess } from '../../servers/redis/redis-access.ts';
import { readDrillTarget, requireUsableDrillTarget } from './named-servers.ts';
import { readRedisWithRetry } from '../../servers/redis/reading/read-with-retry.ts';
import { isReplayCompatibleRelease } from './redis-release.ts';
import type { RedisRelease } from './scratch-servers.ts';

/** The connection that replays when no run names one. */
export function defaultReplayServerId(): string | undefined {
  return process.env['MARSAD_REPLAY_ON'] || undefined;
}

/** Resolves with what it runs. Throws `limited`. */
export function requireReplayServer(
  context: ReplayContext,
  id: string,
  wanted: RedisRelease,
  memoryBytes = 0,
): Promise<RedisRelease> {
  const read = async (): Promise<RedisRelease> => {
    const use = { into: { id, name: id }, mongo: null, redis: wanted };
    const named = await readDrillTarget(context, use);
    await requireUsableDrillTarget({ ...context, mongo: null }, named, use);
    const { summary, nodes } = await readRedisWithRetry(named.redis!);
    const [node, ...others] = Object.keys(nodes);
    if (summary.mode === 'cluster' || others.length > 0) throw appError('blocked', 'backup.spare-not-standalone');
    const info = parseInfo(String(await named.redis!.command(node!, ['INFO'])));
    if (numericInfoField(info, 'number_of_libraries'))
      throw appError('blocked', 'drill.into-has-functions', { name: named.profile.name });
    const here = rdbFormatFromInfo(info)?.name ?? 'Redis 0';
    const [server, version] = here.split(' ') as [RedisRelease['server'], string];
    if (!isReplayCompatibleRelease({ server, version }, wanted))
      throw appError('blocked', 'backup.spare-older', { here, wanted: `${wanted.server} ${wanted.version}` });
    const limit = numericInfoField(info, 'maxmemory') || (numericInfoField(info, 'total_system_memory') ?? Infinity);
    if (limit < memoryBytes) throw appError('blocked', 'backup.spare-too-small', { limit, memoryBytes });
    return { server, version };
  };
  return read().catch(asUnfit(id));
}

/** `onFolder` gets a private folder, which is removed afterwards. */
export async function withReplayServer<Result>(
  context: ReplayContext,
  id: string,
  release: RedisRelease,
  use: (redis: RedisAccess) => Promise<Result>,
  onFolder?: (folder: string) => void,
): Promise<Result> {
  const { otherConnections, operator, scratch, runId = randomUUID() } = context;
  // A cancelled replay still has to empty the server. Without the lease, the next write is refused.
  const holder = {
    operator,
    runId,
    runbookId: 'backup.restore',
    signal: new AbortController().signal,
    onLost: () => undefined,
  };
  const held = await otherConnections!.hold({ profileId: id, areas: ['redis'], ...holder }).catch(asUnfit(id));
  const folder = scratch.workFolder(`${runId}-stream`);
  try {
    await requireReplayServer(context, id, release);
    const redis = held.context.redis!;
    const [node] = Object.keys((await readRedisWithRetry(redis)).nodes);
    await removePath(folder);
    await mkdir(folder, { recursive: true, mode: 0o700 });
    onFolder?.(folder);
    return await use(redis).finally(() => flushRedisServer(redis, node!));
  } finally {
    await held.close();
    await removePath(folder);
  }
}

/** What is wrong with the spare server says nothing about the saved writes. */
function asUnfit(name: string): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof AppError) || error.code === 'cancelled') throw error;
    throw appError('limited', 'backup.spare-unfit', { name, reason: errorWording(error) }, { retryable: false });
  };
}
