// Finds in the stores what leads to a point in time, or says which times can be reached instead.

import { redisAnswerFor } from '../../../../shared/backups/redis-coverage.ts';
import type { AppError } from '../../../../shared/errors.ts';
import { appError } from '../../../kit/app-error.ts';
import type { BackupCatalogue } from '../../catalogue.ts';
import { readRedisCoverage, readShardStream } from '../stream/read-stream.ts';
import type { RedisTime, ShardHistory } from './history.ts';

/** Throws `bad_request` if the time is not covered. */
export async function historiesAt(
  backups: BackupCatalogue,
  profileId: string,
  { atMs, storeId }: RedisTime,
  signal: AbortSignal,
): Promise<{ readonly histories: readonly ShardHistory[]; readonly exactMs: number }> {
  const answer = redisAnswerFor(await readRedisCoverage(backups, profileId, storeId), atMs);
  if (!answer.possible) {
    const near = [answer.beforeMs, answer.afterMs].filter((each) => each !== null);
    throw timeNotCovered('Redis', exactTimeText(atMs), near.map(exactTimeText));
  }
  const { setId, shards, exactMs } = answer.point;
  const set = await backups.open(setId, { storeId, signal });
  const histories = shards.map((shard) => ({
    set,
    base: shard.baseShard === null ? null : set.manifest.redis!.shards[shard.baseShard]!,
    streamBytes: shard.bytes,
    arrivals: () => readShardStream(backups.stream, shard, { storeId, signal }),
  }));
  return { histories, exactMs };
}

export function timeNotCovered(database: string, moment: string, near: readonly string[]): AppError {
  const key = near.length === 0 ? 'backup.time-never-saved' : 'backup.time-not-covered';
  return appError('bad_request', key, { database, moment, near: near.join(', ') }, { details: { field: 'until' } });
}

/** In a form that `until` takes: `2026-11-20 14:32:00.250 UTC`. */
export function exactTimeText(atMs: number): string {
  return new Date(atMs)
    .toISOString()
    .replace('T', ' ')
    .replace(/(?:\.000)?Z/, ' UTC');
}
