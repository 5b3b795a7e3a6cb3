// A backup is what the primary held. A replica whose link is up may hold something else: it evicts by itself, takes writes of its own, or
// has lost keys earlier. So it is compared with its primary before it is copied.

import { formatAddress } from '../../../../shared/address.ts';
import type { Clock } from '../../../../shared/clock.ts';
import { AppError } from '../../../../shared/errors.ts';
import { appError } from '../../../kit/app-error.ts';
import { LazyRedisInfo, totalKeyspaceCounts, numericInfoField } from '../../../servers/redis/reading/parse-info.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import type { RedisBackupSourceRole, ShardBackupSource } from './shard-sources.ts';
import { waitUntil } from '../../../../shared/errors/retry.ts';

interface Asking {
  readonly redis: RedisAccess;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

const CATCH_UP_MS = 30_000;
const LOOK_AGAIN_MS = 20;
/** No command creates or deletes a key in fewer bytes of the stream, except those that empty or swap a database. */
const LEAST_BYTES_PER_KEY = 7;

/** Takes the primary in place of a replica that differs from it. Throws `blocked` if only a replica will do, or if it stays behind. */
export function verifyShardBackupSources(
  sources: readonly ShardBackupSource[],
  from: RedisBackupSourceRole,
  asking: Asking,
): Promise<readonly ShardBackupSource[]> {
  return Promise.all(
    sources.map(async (source) => {
      const {
        node,
        shard: { primary },
      } = source;
      const canCompare = node.id !== primary.id && primary.presence === 'live' && node.replicationLink === 'up';
      if (!canCompare || !(await differs(source, asking))) return source;
      if (from === 'replica') throw appError('blocked', 'backup.replica-differs', { replica: formatAddress(node) });
      return { ...source, node: primary };
    }),
  );
}

/** False where one of the two does not tell. */
async function differs(source: ShardBackupSource, asking: Asking): Promise<boolean> {
  const before = await infoOf(source.shard.primary.id, asking);
  const replica = await caughtUp(source, before, asking);
  const after = await infoOf(source.shard.primary.id, asking);
  if (numericInfoField(replica, 'slave_read_only') === 0) return true;
  if ((numericInfoField(replica, 'maxmemory') ?? 0) > 0) {
    const setting = await answerOf(source.node.id, ['CONFIG', 'GET', 'replica-ignore-maxmemory'], asking);
    if (setting.endsWith(',no')) return true;
  }
  const [from, to] = [before, after].map((info) => numericInfoField(info, 'master_repl_offset') ?? null);
  if (from == null || to == null || !replica.has('slave_repl_offset')) return false;
  // The replica was asked at an offset between these two.
  const { keys } = totalKeyspaceCounts(replica);
  return [before, after]
    .map((info) => totalKeyspaceCounts(info).keys)
    .every((own) => own !== null && keys !== null && Math.abs(own - keys) > (to - from) / LEAST_BYTES_PER_KEY);
}

/**
 * A set promises every write that was acknowledged before it began. A replica whose link is up may still lack some: after a full sync, all
 * of the last second. Throws `blocked` if it stays behind.
 */
export async function untilReplicaInSync(source: ShardBackupSource, asking: Asking): Promise<void> {
  const {
    node,
    shard: { primary },
  } = source;
  if (node.id === primary.id || primary.presence !== 'live' || node.replicationLink !== 'up') return;
  await caughtUp(source, await infoOf(primary.id, asking), asking);
}

/** The replica's INFO once it has reached the offset in `primary`. It does not wait where one of the two tells no offset. */
async function caughtUp(
  { shard, node }: ShardBackupSource,
  primary: LazyRedisInfo,
  asking: Asking,
): Promise<LazyRedisInfo> {
  const { clock, signal } = asking;
  const wanted = numericInfoField(primary, 'master_repl_offset') ?? 0;
  const look = async () => {
    const info = await infoOf(node.id, asking);
    return (numericInfoField(info, 'slave_repl_offset') ?? wanted) >= wanted && info;
  };
  const caughtUp = await waitUntil(look, { clock, signal, withinMs: CATCH_UP_MS, pauseMs: LOOK_AGAIN_MS });
  if (caughtUp) return caughtUp;
  throw appError('blocked', 'backup.shard-no-replica-step-with', { primary: formatAddress(shard.primary) });
}

async function infoOf(node: string, asking: Asking): Promise<LazyRedisInfo> {
  return new LazyRedisInfo(await answerOf(node, ['INFO'], asking));
}

/** Empty if the node does not answer, or may not be asked. */
function answerOf(node: string, command: readonly string[], { redis, signal }: Asking): Promise<string> {
  return redis.command(node, command, { signal }).then(String, (error: unknown) => {
    if (error instanceof AppError) return '';
    throw error;
  });
}
