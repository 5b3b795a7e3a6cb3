// What a restore asks the primaries of its target: which form of values they read, and what they keep for their next start.

import { formatAddress } from '../../../../shared/address.ts';
import type { Clock } from '../../../../shared/clock.ts';
import type { RedisNode } from '../../../../shared/model/redis.ts';
import { isOlderVersion } from '../../../../shared/model/server-version.ts';
import { databaseCount } from '../../../servers/redis/keys/databases.ts';
import { parseInfo } from '../../../servers/redis/reading/parse-info.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import type { SupportedRdbVersion } from '../../../servers/redis/rdb/older-form.ts';
import { appError } from '../../../kit/app-error.ts';
import { readRedisWithRetry, primariesOf } from '../../../servers/redis/reading/read-with-retry.ts';

export interface TargetRdbFormat extends SupportedRdbVersion {
  /** For example `Redis 7.0.15` or `Valkey 9.1.2`; the oldest of them. */
  readonly name: string;
}

/** The first server version that reads a version of the RDB. */
const RDB_VERSIONS = {
  Redis: { '8.10': 15, '8.8': 14, '8.6': 13, '7.4': 12, '7.2': 11, '7.0': 10, '5.0': 9, '4.0': 8 },
  Valkey: { '9.0': 80, '7.2': 11 },
} as const;

/** The form that the oldest primary reads: a set may come from a newer version, or from Valkey. Null if no primary tells its version. */
export async function readTargetRdbFormat(redis: RedisAccess): Promise<TargetRdbFormat | null> {
  const forms = await Promise.all(
    (await primariesOf(redis)).map(async ({ id }) => {
      const info = await redis.command(id, ['INFO', 'server']).catch(() => '');
      return rdbFormatFromInfo(parseInfo(String(info)));
    }),
  );
  const known = forms.filter((form) => form !== null);
  return known.sort((a, b) => a.rdbVersion - b.rdbVersion)[0] ?? null;
}

/** From a reply to INFO. Null if it tells no version. */
export function rdbFormatFromInfo(info: Pick<ReadonlyMap<string, string>, 'get'>): TargetRdbFormat | null {
  const ofValkey = info.get('valkey_version');
  const version = ofValkey ?? info.get('redis_version');
  if (version === undefined || !/^\d/.test(version)) return null;
  const server = ofValkey === undefined ? 'Redis' : 'Valkey';
  const isRead = ([since]: [string, number]): boolean => !isOlderVersion(version, since);
  const read = Object.entries(RDB_VERSIONS[server])
    .filter(isRead)
    .map(([, rdbVersion]) => rdbVersion);
  return { rdbVersion: Math.max(7, ...read), name: `${server} ${version}` };
}

export interface RestoreTargetLimits {
  /** The smallest of the nodes: a value comes in one piece. */
  readonly pieceBytes: number;
  /** How many numbered databases every node has; Infinity if the user may not ask. */
  readonly databases: number;
}

/** As every server has it that was not told otherwise. */
const PIECE_BYTES = 512 * 1024 * 1024;

/** A user who may not ask gets what is usual. */
export async function readRestoreTargetLimits(redis: RedisAccess): Promise<RestoreTargetLimits> {
  const primaries = await primariesOf(redis);
  const isCluster = (await readRedisWithRetry(redis)).summary.mode === 'cluster';
  const counts = await Promise.all(primaries.map(({ id }) => databaseCount(redis, id, isCluster)));
  const pieces = await Promise.all(
    primaries.map(async ({ id }) => {
      const reply = await redis.command(id, ['CONFIG', 'GET', 'proto-max-bulk-len']).catch(() => null);
      return Array.isArray(reply) && reply.length === 2 ? Number(reply[1]) : PIECE_BYTES;
    }),
  );
  return { pieceBytes: Math.min(...pieces), databases: Math.min(...counts.map((count) => count ?? Infinity)) };
}

const RESTORING = [
  ['RESTORE', 'key', '0', 'value'],
  ['DUMP', 'key'],
  ['PEXPIRETIME', 'key'],
  ['EXISTS', 'key'],
] as const;

/** The commands of a restore that a primary denies this user. One that refuses ACL DRYRUN does not tell, nor does Redis 6. */
export async function deniedRestoreCommands(redis: RedisAccess): Promise<readonly string[]> {
  const ofNodes = (await primariesOf(redis)).map(async ({ id }) => {
    const [user] = await redis.pipeline(id, [['ACL', 'WHOAMI']]);
    if (!Buffer.isBuffer(user)) return [];
    const replies = await redis.pipeline(
      id,
      RESTORING.map((command) => ['ACL', 'DRYRUN', user, ...command]),
    );
    return RESTORING.filter((_, index) => Buffer.isBuffer(replies[index]) && / command$/.test(String(replies[index])));
  });
  return [...new Set((await Promise.all(ofNodes)).flat().map(([name]) => name))];
}

export interface NodePersistenceMode {
  readonly node: RedisNode;
  /** `unknown`: the user may not ask. */
  readonly keeps: 'file' | 'snapshots' | 'nothing' | 'unknown';
  /** The last write to its append-only file failed. */
  readonly isFailing: boolean;
  /** INFO tells when a snapshot has ended. */
  readonly reportsSaves: boolean;
}

export async function readPersistenceModes(redis: RedisAccess): Promise<readonly NodePersistenceMode[]> {
  return Promise.all(
    (await primariesOf(redis)).map(async (node) => {
      const info = parseInfo(String(await redis.command(node.id, ['INFO', 'persistence'])));
      const isFailing = info.get('aof_last_write_status') === 'err';
      const reportsSaves = info.has('rdb_bgsave_in_progress');
      if (info.get('aof_enabled') === '1') return { node, keeps: 'file' as const, isFailing, reportsSaves };
      const reply = await redis.command(node.id, ['CONFIG', 'GET', 'save']).catch(() => null);
      const save = Array.isArray(reply) && reply.length === 2 ? String(reply[1]) : null;
      const keeps = save === null ? 'unknown' : save === '' ? 'nothing' : 'snapshots';
      return { node, keeps, isFailing: false, reportsSaves } as const;
    }),
  );
}

const LOOK_EVERY_MS = 250;

/** Makes a node write a snapshot, and waits until it is on disk. */
export async function saveRdbSnapshot(
  redis: RedisAccess,
  { id, ...address }: RedisNode,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<void> {
  const read = async () => parseInfo(String(await redis.command(id, ['INFO', 'persistence'], { signal })));
  // A snapshot that is already under way began before the last keys came.
  while ((await read()).get('rdb_bgsave_in_progress') === '1') await clock.sleep(LOOK_EVERY_MS, signal);
  await redis.command(id, ['BGSAVE'], { signal });
  for (;;) {
    const info = await read();
    if (info.get('rdb_bgsave_in_progress') !== '1') {
      if (info.get('rdb_last_bgsave_status') === 'ok') return;
      throw appError('limited', 'backup.could-not-write-snapshot', { address: formatAddress(address) });
    }
    await clock.sleep(LOOK_EVERY_MS, signal);
  }
}
