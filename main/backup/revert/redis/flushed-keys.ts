// The keys that a selected flush took, and that no command had changed since the backup. They come straight from its RDB files.

import type { RdbEntry } from '../../redis/rdb/rdb-reader.ts';
import type { ShardHistory } from '../../redis/replay/history.ts';
import { readRdbInPortions } from '../../redis/values/read-keys.ts';
import type { GoneValue } from '../gone-subjects.ts';
import type { RevertKeyCollector } from './key-survey.ts';
import { mayBeQueue } from './snapshot-script.ts';

/** Ends the survey, and returns the number of these keys. Queues are left to the replay, because they go back after all other keys. */
export async function partFlushedKeys(
  histories: readonly ShardHistory[],
  survey: RevertKeyCollector,
  signal: AbortSignal,
): Promise<number> {
  if (!survey.partsFlushedKeys) return (survey.needConnected(), 0);
  const eachKey = async (onKey: (key: Buffer, type: number) => void): Promise<void> => {
    for (const [shard, { set, base }] of histories.entries()) {
      const visit = ({ database, key, type }: Pick<RdbEntry, 'database' | 'key' | 'type'>): false => {
        if (!survey.isNeeded(key) && survey.selectedFlushOf(shard, database, key)) onKey(key, type);
        return false;
      };
      if (base) await readRdbInPortions(set, base.file, visit, signal).next(); // no key is wanted, so it reads to the end
    }
  };
  let [count, hasQueues] = [0, false];
  await eachKey((key, type) => {
    if (mayBeQueue(type)) survey.need(key);
    hasQueues ||= mayBeQueue(type);
    count += 1;
  });
  // A key is needed by its name, so a queue may have taken along a key of another database that was counted already.
  if (!survey.needConnected() && !hasQueues) return count;
  count = 0;
  await eachKey(() => (count += 1));
  return count;
}

export async function* readFlushedKeys(
  histories: readonly ShardHistory[],
  survey: RevertKeyCollector,
  signal: AbortSignal,
): AsyncGenerator<readonly GoneValue[]> {
  const containers: string[] = [];
  for (const [shard, { set, base }] of histories.entries())
    for await (const portion of base
      ? readRdbInPortions(set, base.file, ({ key }) => !survey.isNeeded(key), signal)
      : []) {
      const gone: GoneValue[] = [];
      for (const { database, key, expiresAtMs, dump } of portion) {
        const flush = survey.selectedFlushOf(shard, database, key);
        if (flush === undefined) continue;
        const container = (containers[database] ??= `db${database}`);
        gone.push({ container, id: key, bytes: dump, expiresAtMs, position: flush.position });
      }
      yield gone;
    }
}
