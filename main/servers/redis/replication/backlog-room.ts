// A backup asks for a copy as a replica does. A primary without replicas then creates its replication backlog, which counts against maxmemory and
// stays for `repl-backlog-ttl`. On a small or nearly full server that makes clients' writes fail, or empties a cache.

import { formatAddress } from '../../../../shared/address.ts';
import type { RedisNode } from '../../../../shared/model/redis.ts';
import { appError } from '../../../kit/app-error.ts';
import { LazyRedisInfo, numericInfoField } from '../reading/parse-info.ts';
import type { RedisAccess } from '../redis-access.ts';

/** A cache may give this share of its memory to the backlog. */
const MAX_EVICTED_SHARE = 0.25;

/** Throws `blocked` where the backlog would do that harm, and the error of INFO if that fails. A server that refuses writes already is still worth a backup. */
export async function requireMemoryForBacklog(
  redis: RedisAccess,
  node: Pick<RedisNode, 'id' | 'host' | 'port' | 'role'>,
): Promise<void> {
  if (node.role !== 'primary') return;
  const info = new LazyRedisInfo(String(await redis.command(node.id, ['INFO'])));
  const figure = (field: string): number => numericInfoField(info, field) ?? 0;
  const [maxBytes, backlogBytes] = [figure('maxmemory'), figure('repl_backlog_size')];
  if (maxBytes === 0 || info.get('repl_backlog_active') !== '0') return;
  const freeBytes = maxBytes - figure('used_memory') + figure('mem_not_counted_for_evict');
  const isHarmful =
    info.get('maxmemory_policy') === 'noeviction'
      ? freeBytes > 0 && backlogBytes > freeBytes
      : backlogBytes - freeBytes > maxBytes * MAX_EVICTED_SHARE;
  if (!isHarmful) return;
  const values = { server: formatAddress(node), backlogBytes, freeBytes: Math.max(0, freeBytes) };
  throw appError('blocked', 'backup.no-room-for-backlog', values);
}
