// The numbered databases of a deployment: which ones hold keys, and how many a server has.

import type { DatabaseKeyCount } from '../../../../shared/contract/redis/insight.ts';
import type { RedisNode } from '../../../../shared/model/redis.ts';
import { hasKeyspaceSection, keyspaceCountsByDatabase, LazyRedisInfo, parseInfo } from '../reading/parse-info.ts';
import type { RedisCommandOptions, RedisAccess } from '../redis-access.ts';
import { isRedisError } from '../errors.ts';

/** The most databases that are tried one by one. */
const MAX_COUNTED_DATABASES = 1024;

/** The databases that hold keys on these nodes, in the order of their numbers. Rejects if a node does not answer. */
export async function databasesInUse(
  redis: RedisAccess,
  nodes: readonly Pick<RedisNode, 'id'>[],
  options?: RedisCommandOptions,
): Promise<readonly DatabaseKeyCount[]> {
  const ofNodes = nodes.map(async ({ id }) =>
    databasesOfNode(redis, id, String(await redis.command(id, ['INFO', 'keyspace'], options)), options),
  );
  return sumByDatabase((await Promise.all(ofNodes)).flat());
}

export interface NodeDatabase extends DatabaseKeyCount {
  /** Absent if the node does not report it. */
  readonly keysWithTtl?: number;
}

/** The same of one node whose reply to INFO is at hand. The node is asked again only if that has no keyspace section. */
export async function databasesOfNode(
  redis: RedisAccess,
  nodeId: string,
  info: string,
  options?: RedisCommandOptions,
): Promise<readonly NodeDatabase[]> {
  return hasKeyspaceSection(info)
    ? keyspaceCountsByDatabase(new LazyRedisInfo(info))
    : countByDbsize(redis, nodeId, options);
}

/** Tries each database, up to the first that the node refuses to select. */
async function countByDbsize(
  redis: RedisAccess,
  nodeId: string,
  options?: RedisCommandOptions,
): Promise<DatabaseKeyCount[]> {
  const counts: DatabaseKeyCount[] = [];
  for (let database = 0; database < MAX_COUNTED_DATABASES; database += 1) {
    try {
      counts.push({ database, keys: Number(await redis.inDatabase(database).command(nodeId, ['DBSIZE'], options)) });
    } catch (error) {
      if (database > 0 && isRedisError(error, 'ERR', 'NOPERM')) break;
      throw error;
    }
  }
  return counts.filter(({ keys }) => keys > 0);
}

export function sumByDatabase(counts: readonly DatabaseKeyCount[]): readonly DatabaseKeyCount[] {
  const totals = new Map<number, number>();
  for (const { database, keys } of counts) totals.set(database, (totals.get(database) ?? 0) + keys);
  return [...totals].map(([database, keys]) => ({ database, keys })).toSorted((a, b) => a.database - b.database);
}

/** How many databases a node has, or null if the user may not ask. Of cluster nodes, only those of Valkey 9 have more than one. */
export async function databaseCount(redis: RedisAccess, nodeId: string, isCluster: boolean): Promise<number | null> {
  const [reply] = await redis.pipeline(nodeId, [['CONFIG', 'GET', isCluster ? 'cluster-databases' : 'databases']], {
    mayShare: true,
  });
  if (Array.isArray(reply) && reply.length === 2) return Number(String(reply[1]));
  if (!isCluster) return null;
  if (Array.isArray(reply)) return 1;
  const info = parseInfo(String(await redis.command(nodeId, ['INFO', 'server'])));
  return Number.parseInt(info.get('valkey_version') ?? '0', 10) >= 9 ? null : 1;
}

/** Rejects if the node lacks the database, or the user may not select it. */
export async function requireDatabase(redis: RedisAccess, nodeId: string, database: number): Promise<void> {
  if (database !== 0) await redis.inDatabase(database).pipeline(nodeId, [['PING']]);
}
