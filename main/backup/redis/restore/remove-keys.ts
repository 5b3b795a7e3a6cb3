// Removes the keys of a set from a standalone server by their names, and no other key.

import type { RedisCommand } from '../../../redis/redis-access.ts';
import { readRdbFile, type KeysOptions } from './each-key.ts';
import { askIn, isOver } from './keys.ts';
import { limitsOf } from './target.ts';

export interface RemoveKeysOptions extends Pick<KeysOptions, 'redis' | 'set' | 'inSet' | 'clock' | 'signal'> {
  /** The primary. */
  readonly node: string;
}

export async function removeKeys({ redis, node, set, inSet, clock, signal }: RemoveKeysOptions): Promise<void> {
  const { databases } = await limitsOf(redis);
  for (const { file } of inSet.shards) {
    await readRdbFile(set, file, async (entries) => {
      signal.throwIfAborted();
      // What was restored of an expired key is gone, so a key of that name is somebody else's.
      const restored = entries.filter((entry) => entry.database < databases && !isOver(entry, clock));
      for (const [database, mine] of Map.groupBy(restored, (entry) => entry.database)) {
        const commands = mine.map(({ key }): RedisCommand => ['UNLINK', Buffer.from(key)]);
        const failure = (await askIn(redis, node, database, commands)).find((reply) => reply instanceof Error);
        if (failure) throw failure;
      }
    });
  }
}
