// Counts what clients write to the source of a copy. The copy holds what the source had when each part was read, so as many documents or keys
// may differ afterwards.

import type { ComparedSystem, Comparison } from '../../shared/contract/compare.ts';
import { evidenceOf } from '../kit/evidence.ts';
import { parseNamespace } from '../servers/mongo/collections/names.ts';
import { countWritesSince, MOST_CHANGES } from '../servers/mongo/collections/recent-changes.ts';
import { numericInfoField, parseInfo } from '../servers/redis/reading/parse-info.ts';
import { primariesOf } from '../servers/redis/reading/read-with-retry.ts';
import { onMongoOf, type Side } from './side.ts';

/** MongoDB's cluster time, or for each Redis primary its changes since it last saved. Null if the source does not tell. */
export type SourcePosition = string | Readonly<Record<string, readonly [changes: number, saves: string]>> | null;

export async function readSourcePosition(source: Side, system: ComparedSystem): Promise<SourcePosition> {
  const found = await evidenceOf<SourcePosition>(system === 'redis' ? redisPosition(source) : mongoPosition(source));
  return found.state === 'read' ? found.value : null;
}

async function mongoPosition(source: Side): Promise<string | null> {
  const { operationTime: time } = await onMongoOf(source, () =>
    source.mongo!.client().db('admin').command({ ping: 1 }),
  );
  return time ? `${time.t}.${time.i}` : null;
}

async function redisPosition({ redis }: Side): Promise<Exclude<SourcePosition, string | null>> {
  const ofPrimaries = (await primariesOf(redis!)).map(async ({ id }) => {
    const info = parseInfo(String(await redis!.command(id, ['INFO', 'persistence'])));
    const saves = `${info.get('rdb_last_save_time')} ${info.get('rdb_saves')}`;
    return [id, [numericInfoField(info, 'rdb_changes_since_last_save') ?? 0, saves]] as const;
  });
  return Object.fromEntries(await Promise.all(ofPrimaries));
}

/** True if only documents or keys differ, and clients have written at least as many in the source since `before`. */
export async function areSourceWrites(
  source: Side,
  before: SourcePosition,
  parts: Comparison['parts'],
): Promise<boolean> {
  const counts = parts.flatMap(({ where, counts: all }) => all.map((each) => ({ ...each, where })));
  if (before === null || counts.some(({ unit }) => unit !== 'documents' && unit !== 'keys')) return false;
  const sum = (some: typeof counts): number => some.reduce((all, { count }) => all + count, 0);
  if (typeof before !== 'string') return (await redisWritesSince(source, before)) >= sum(counts);
  for (const [where, some] of Map.groupBy(counts, (each) => each.where))
    if ((await mongoWritesSince(source, before, where)) < sum(some)) return false;
  return true;
}

async function redisWritesSince(source: Side, before: Exclude<SourcePosition, string | null>): Promise<number> {
  const writes = Object.entries(await redisPosition(source)).map(([id, [changes, saves]]) => {
    const [then = 0, savesThen] = before[id] ?? [];
    // A save resets the counter, so all that is known then is whether clients still write.
    return saves === savesThen ? changes - then : changes > 0 ? Infinity : 0;
  });
  return writes.reduce((sum, each) => sum + each, 0);
}

async function mongoWritesSince(source: Side, before: string, namespace: string): Promise<number> {
  const { database, name } = parseNamespace(namespace);
  const writes = await onMongoOf(source, () => countWritesSince(source.mongo!.client(), database, before, [name]));
  return writes === MOST_CHANGES ? Infinity : (writes ?? 0);
}
