// Has each shard of Redis copied by a process of its own.

import { randomBytes } from 'node:crypto';
import { z } from 'zod';
import { appError } from '../../kit/app-error.ts';
import { dumpRedis, REDIS_METHODS, type DumpedRedis, type DumpRedisOptions } from '../redis/copy/dump-redis.ts';
import {
  readSlotLayout,
  REDIS_SOURCES,
  requireSameLayout,
  shardSources,
  type ShardSource,
} from '../redis/copy/shard-sources.ts';
import { CONTENTS } from '../unfinished/journal.ts';
import { readRedisWithRetry } from '../read-with-retry.ts';
import { trustedSources } from '../redis/copy/trusted-sources.ts';

/** A shard is named by its first slot, which a failover does not change. */
export const RedisShard = z.strictObject({
  slot: z.number(),
  from: z.enum(REDIS_SOURCES),
  method: z.enum(REDIS_METHODS),
});
export type RedisShard = z.infer<typeof RedisShard>;

const slotOf = ({ shard }: ShardSource): number => shard.primary.ranges[0]?.from ?? 0;

export async function byShards(
  { redis, reading, sources, method, format: { files: inSet }, clock }: DumpRedisOptions,
  from: RedisShard['from'],
  handOut: (shards: readonly RedisShard[]) => Promise<readonly unknown[]>,
): Promise<DumpedRedis> {
  const layout = await readSlotLayout(redis, reading);
  const startedMs = clock.now();
  const receipts = await handOut(sources.map((source) => ({ slot: slotOf(source), from, method })));
  const finishedMs = clock.now();
  await requireSameLayout(redis, layout);
  const copies = z.array(CONTENTS.redis).parse(receipts);
  const files = copies.flatMap((copy) => copy.files);
  for (const path of (await inSet.sizes()).keys())
    if (path.startsWith('redis/') && !files.some((file) => file.path === path)) await inSet.remove(path);
  // The times of a set are those of one clock, so a shard is only known to be of some time while it was handed out.
  const times = { startedMs, begunMs: finishedMs, finishedMs };
  const shards = copies.flatMap((copy) => copy.redis.shards).map((shard) => ({ ...shard, ...times }));
  return { redis: { ...copies[0]!.redis, shards }, files };
}

export async function copyShard(
  { slot, from, method }: RedisShard,
  options: Pick<DumpRedisOptions, 'redis' | 'format' | 'clock' | 'pace' | 'signal'>,
): Promise<DumpedRedis> {
  const reading = await readRedisWithRetry(options.redis, options.signal);
  const source = shardSources(reading, from).find((each) => slotOf(each) === slot);
  if (source === undefined) throw appError('conflict', 'worker.no-shard', { slot: String(slot) });
  const file = source.file.replace(/\.rdb$/, `-${randomBytes(4).toString('hex')}.rdb`);
  const ignore = (): void => undefined;
  const sources = await trustedSources([{ ...source, file }], from, options);
  return dumpRedis({ ...options, method, reading, sources, onBegin: ignore, onBytes: ignore, onEnd: ignore });
}
