// Redis does not replicate whether a key existed, so a count of writes cannot tell a loss from new data. This looks a sample of each burst's
// keys up in the backup and the saved stream. It reads a whole backup, so one reading serves all bursts since that backup.

import { limits } from '../../../../shared/limits.ts';
import type { RedisRestorableRange } from '../../../../shared/model/redis-coverage.ts';
import type { BurstSample } from '../../../../shared/model/timeline.ts';
import { readReplicatedCommands } from '../../redis/decoder/command-reader.ts';
import type { LargeRdbEntry, RdbEntry } from '../../redis/rdb/rdb-reader.ts';
import { readBaseKeys, type BaseVisitor } from '../../redis/replay/read-base.ts';
import { RedisValue } from '../../redis/values/redis-value.ts';
import { streamStartsNear, type LogSource } from '../../revert/ledger/count-log.ts';
import { hullOf } from '../../revert/ledger/traffic.ts';
import { BurstSampler, SETTLING_MS, type Burst } from './burst-sample.ts';
import { FollowedKeys, nameOf } from './followed-keys.ts';

/** `reach` holds all of the bursts. Returns null if the store does not show what the keys were. */
export async function sampleBursts(
  source: LogSource,
  reach: RedisRestorableRange,
  bursts: readonly Burst[],
): Promise<readonly BurstSample[] | null> {
  const { backups, signal } = source;
  const { fromMs, toMs } = hullOf(bursts);
  const samplers = bursts.map((burst) => new BurstSampler(burst));
  const near = await streamStartsNear(source, reach, fromMs);
  for await (const commands of readReplicatedCommands(backups.stream, near, signal, fromMs)) {
    if (commands[0]!.atMs > toMs) break;
    for (const sampler of samplers) sampler.choose(commands);
  }

  const keys = new FollowedKeys();
  for (const sampler of samplers) sampler.followIn(keys);
  const { starts, isWhole } = await readBaseKeys(backups, reach, loaderOf(keys), signal);
  if (!isWhole) return null;
  for await (const commands of readReplicatedCommands(backups.stream, starts, signal)) {
    if (commands[0]!.atMs > toMs + SETTLING_MS) break;
    // A script that Redis 6.2 replicates as such may have written any key.
    if (commands.some(({ kind }) => kind === 'script')) return null;
    for (const sampler of samplers) sampler.observe(commands, keys);
    for (const command of commands) keys.apply(command);
  }
  return samplers.map((sampler) => sampler.result(keys));
}

const isTooLarge = (entry: RdbEntry | LargeRdbEntry): boolean =>
  !('value' in entry) && entry.to - entry.from > limits.offerReadBytes;

function loaderOf(keys: FollowedKeys): BaseVisitor {
  return {
    wantsValue(entry, shard) {
      const name = nameOf(entry.key);
      if (!keys.isFollowed(name)) return false;
      if (isTooLarge(entry)) keys.load({ shard, database: entry.database, name }, entry.expiresAtMs, null);
      return !isTooLarge(entry);
    },
    onValue: ({ database, key, expiresAtMs, dump }, shard) =>
      keys.load({ shard, database, name: nameOf(key) }, expiresAtMs, new RedisValue(dump)),
  };
}
