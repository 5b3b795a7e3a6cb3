// Gives Redis a replication backlog that outlasts a restart of the console, and puts the settings back afterwards. A backlog that is too small
// loses nothing, but costs a whole comparison. So a server that refuses CONFIG is left as it is.

import { formatAddress } from '../../../shared/address.ts';
import type { MoveSide } from '../../../shared/model/move.ts';
import { readRedisWithRetry } from '../../servers/redis/reading/read-with-retry.ts';
import type { RedisAccess } from '../../servers/redis/redis-access.ts';
import type { MoveTurn } from './turn.ts';

export const BACKLOG_BYTES = 64 * 1024 * 1024;
/** The backlog counts against maxmemory. */
const SHARE_OF_MAXMEMORY = 0.05;

async function liveNodes(redis: RedisAccess): Promise<readonly (readonly [id: string, address: string])[]> {
  const live = Object.values((await readRedisWithRetry(redis)).nodes).filter(({ presence }) => presence === 'live');
  return live.map((node) => [node.id, formatAddress(node)]);
}

/** Those that the node tells. */
export async function readSettings(
  redis: RedisAccess,
  node: string,
  names: readonly string[],
): Promise<Readonly<Record<string, string>>> {
  const replies = await redis.pipeline(
    node,
    names.map((name) => ['CONFIG', 'GET', name]),
  );
  return Object.fromEntries(
    replies.flatMap((reply, at) =>
      Array.isArray(reply) && reply.length === 2 ? [[names[at]!, String(reply[1])]] : [],
    ),
  );
}

const write = (redis: RedisAccess, node: string, settings: Readonly<Record<string, string>>): Promise<unknown> =>
  redis.pipeline(
    node,
    Object.entries(settings).map((setting) => ['CONFIG', 'SET', ...setting]),
  );

export async function raiseBacklogs(turn: MoveTurn, side: MoveSide): Promise<void> {
  const redis = (await turn.servers(side)).redis!;
  for (const [id, address] of await liveNodes(redis)) {
    const { maxmemory, ...now } = await readSettings(redis, id, ['maxmemory', 'repl-backlog-size', 'repl-backlog-ttl']);
    if (maxmemory === undefined) continue;
    const bytes = Math.floor(Math.min(BACKLOG_BYTES, Number(maxmemory) * SHARE_OF_MAXMEMORY || Infinity));
    const own = turn.move[side];
    await turn.change({ [side]: { ...own, settings: { [address]: now, ...own.settings } } });
    await write(redis, id, {
      'repl-backlog-ttl': '0',
      ...(bytes > Number(now['repl-backlog-size']) && { 'repl-backlog-size': String(bytes) }),
    });
  }
}

export async function restoreBacklogs(turn: MoveTurn, side: MoveSide): Promise<void> {
  const [redis, { settings }] = [(await turn.servers(side)).redis!, turn.move[side]];
  for (const [id, address] of await liveNodes(redis)) if (settings[address]) await write(redis, id, settings[address]);
}
