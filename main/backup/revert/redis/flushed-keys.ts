// The keys that a selected flush took, and that no command had changed since the backup. They come straight from its RDB files.

import type { RdbEntry } from '../../redis/rdb/rdb-reader.ts';
import type { ShardHistory } from '../../redis/replay/history.ts';
import { readRdbInPortions } from '../../redis/values/read-keys.ts';
import type { GoneValue } from '../gone-subjects.ts';
import type { RevertKeyCollector } from './key-survey.ts';
import { mayBeQueue } from './snapshot-script.ts';

/** Queues go back after all other keys, so the two are counted and read separately. */
export type FlushedKind = 'data' | 'queues';

const kindOf = (type: number): FlushedKind => (mayBeQueue(type) ? 'queues' : 'data');

export async function countFlushedKeys(
  histories: readonly ShardHistory[],
  survey: RevertKeyCollector,
  signal: AbortSignal,
): Promise<Readonly<Record<FlushedKind, number>>> {
  const counts = { data: 0, queues: 0 };
  for (const [shard, { set, base }] of survey.partsFlushedKeys ? histories.entries() : []) {
    const visit = ({ database, key, type }: Pick<RdbEntry, 'database' | 'key' | 'type'>): false => {
      if (!survey.isNeeded(key) && survey.selectedFlushOf(shard, database, key)) counts[kindOf(type)] += 1;
      return false;
    };
    if (base) await readRdbInPortions(set, base.file, visit, signal).next(); // no key is wanted, so it reads to the end
  }
  return counts;
}

export async function* readFlushedKeys(
  histories: readonly ShardHistory[],
  survey: RevertKeyCollector,
  kind: FlushedKind,
  signal: AbortSignal,
): AsyncGenerator<readonly GoneValue[]> {
  const containers: string[] = [];
  for (const [shard, { set, base }] of histories.entries())
    for await (const portion of base
      ? readRdbInPortions(set, base.file, ({ key, type }) => kindOf(type) === kind && !survey.isNeeded(key), signal)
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
