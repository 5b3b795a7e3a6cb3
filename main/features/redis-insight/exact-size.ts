// The true size of a collection, with all of its elements. That holds up the server for as long as it counts, so it is asked only where
// they are few.

import type { RedisAccess } from '../../redis/redis-access.ts';
import { askAll } from '../../redis/keys/scan-node.ts';

const MOST_ELEMENTS = 100_000;

/** How many elements a key has: the command that says it. */
export const LENGTH_OF: Readonly<Record<string, string>> = {
  string: 'STRLEN',
  list: 'LLEN',
  set: 'SCARD',
  zset: 'ZCARD',
  hash: 'HLEN',
  stream: 'XLEN',
  array: 'ARCOUNT',
};

/** Null: it has too many elements, or it is of a type that cannot be counted. */
export async function exactSize(
  redis: RedisAccess,
  nodeId: string,
  { key, type }: { readonly key: Buffer; readonly type: string },
  signal: AbortSignal,
): Promise<number | null> {
  const length = LENGTH_OF[type];
  if (length === undefined) return null;
  const [elements] = await askAll(redis, nodeId, [[length, key]], signal);
  if (type !== 'string' && Number(elements) > MOST_ELEMENTS) return null;
  const [bytes] = await askAll(redis, nodeId, [['MEMORY', 'USAGE', key, 'SAMPLES', '0']], signal);
  return typeof bytes === 'number' ? bytes : null;
}
