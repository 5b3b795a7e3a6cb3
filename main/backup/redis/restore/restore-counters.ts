// A key whose RESTORE got no reply exists at the next try, like one that was there before. The servers' own counters tell them apart.

import { sum } from '../../../../shared/backups/rto/restore-time.ts';
import { parseInfo } from '../../../servers/redis/reading/parse-info.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import { readRedisWithRetry, WHILE_LATE } from '../../../servers/redis/reading/read-with-retry.ts';
import { retry } from '../../../../shared/errors/retry.ts';
import { parseCommandStats } from '../../../servers/redis/traffic/command-stats.ts';

/** The RESTORE commands that have succeeded, by the `run_id` of each server. A replica counts those that it replicates. */
export type RestoreCounters = Readonly<Record<string, number>>;

export async function readRestoreCounters(redis: RedisAccess): Promise<RestoreCounters> {
  const live = Object.values((await retry(() => redis.read({ maxAgeMs: 2000 }), WHILE_LATE)).nodes).filter(
    ({ presence }) => presence === 'live',
  );
  const counters = await Promise.all(live.map(({ id }) => readCounter(redis, id)));
  return Object.fromEntries(counters.filter(([, count]) => count >= 0));
}

/** Null if a primary has restarted since, or does not tell. */
export async function countRestoredSince(redis: RedisAccess, before: RestoreCounters = {}): Promise<number | null> {
  const primaries = Object.values((await readRedisWithRetry(redis)).nodes).filter(
    ({ role, presence }) => role === 'primary' && presence === 'live',
  );
  const counters = await Promise.all(primaries.map(({ id }) => readCounter(redis, id)));
  const counts = counters.map(([runId, count]) => count - (before[runId] ?? Number.NaN));
  return counts.every((count) => count >= 0) ? sum(counts) : null;
}

/** NaN where it is not known. */
async function readCounter(redis: RedisAccess, node: string): Promise<readonly [runId: string, count: number]> {
  const commands = ['server', 'commandstats'].map((section) => ['INFO', section]);
  const info = parseInfo((await redis.pipeline(node, commands).catch(() => [])).join('\r\n'));
  const stats = parseCommandStats(info);
  const { calls, failed } = stats.find(({ name }) => name === 'restore') ?? { calls: 0, failed: 0 };
  return [info.get('run_id') ?? node, stats.length === 0 || failed === null ? Number.NaN : calls - failed];
}
