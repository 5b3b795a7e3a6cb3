// Sends one typed command to one node. The command has a connection of its own, so that SELECT or a blocking read disturbs nobody,
// and passes the guard that lets only reading commands through.

import { formatAddress } from '../../../shared/address.ts';
import type { CommandHelp, RedisCommandReply } from '../../../shared/contract/redis/insight.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import { presentIn } from '../../../shared/model/health.ts';
import { resolveRedisDatabase } from '../../../shared/model/profile.ts';
import type { Session } from '../../fleet/session.ts';
import { appError } from '../../kit/app-error.ts';
import { readRedisCommandDocs, readRedisCommandNames } from '../../servers/redis/typed/command-help.ts';
import { routeCommandToNode, parseTypedRedisCommand } from '../../servers/redis/typed/typed-command.ts';
import { formatRedisReply, redactRedisReply } from '../../servers/redis/typed/reply-text.ts';
import { MOST_ELEMENTS_READ, readSizeOf } from '../../servers/redis/typed/read-size.ts';
import type { RedisCommand } from '../../servers/redis/redis-access.ts';
import { sum } from '../../../shared/backups/rto/restore-time.ts';
import { isHarmlessRead } from '../../servers/redis/typed/harmless-reads.ts';
import { redisCommandName } from '../../servers/redis/guard.ts';
import { fleetReadErrorToAppError } from '../../../shared/model/fleet.ts';
import { isNonClusterNodeId, type RedisNode } from '../../../shared/model/redis.ts';
import { AppError } from '../../../shared/errors.ts';
import { someOf } from '../../../shared/text.ts';
import { hasSlot } from '../../../shared/slots.ts';
import { commandNotSentError } from '../../servers/connect/server-error.ts';

const ANSWER_TIMEOUT_MS = 10_000;

/** `node`: id or `host:port`; empty: the one that has the key. Throws `denied` for what may change a server. */
export async function runUserRedisCommand(
  session: Session,
  typed: { readonly node: string; readonly command: string; readonly database?: number | undefined },
  signal: AbortSignal,
): Promise<RedisCommandReply> {
  if (session.redis === null) throw appError('not_found', 'fleet.profile-no-redis');
  const command = parseTypedRedisCommand(typed.command);
  const refusal = appError('denied', 'redis.typed-only-reads');
  if (!isHarmlessRead(command)) throw commandNotSentError(redisCommandName(command), refusal);
  const database = resolveRedisDatabase(session.profile, typed.database);
  const lifetime = new Lifetime('typed command');
  try {
    const redis = session.redis.forRun({
      lifetime,
      connectionName: null,
      permit: () => {
        throw refusal;
      },
      confirm: async () => undefined,
    });
    const { redisNodes, trouble } = await session.reading();
    if (trouble.redis?.code === 'denied') throw fleetReadErrorToAppError(trouble.redis);
    const nodes = presentIn(redisNodes);
    const size = readSizeOf(command);
    const send = async ({ id, role }: RedisNode) => {
      const first = role === 'replica' && !isNonClusterNodeId(id) ? [['READONLY']] : [];
      const ask = (commands: readonly RedisCommand[]) =>
        redis.inDatabase(database).pipeline(id, [...first, ...commands], { signal, timeoutMs: ANSWER_TIMEOUT_MS });
      // The command itself gets any error that a count gets, unless the user may only not count.
      const elements = size?.bound(sum((await ask(size.counts)).filter((count) => typeof count === 'number'))) ?? 0;
      if (elements > MOST_ELEMENTS_READ)
        throw appError('limited', 'redis.typed-too-large', { elements }, { retryable: false });
      return (await ask([command])).at(-1) ?? null;
    };
    const shards = nodes.filter(({ role, ranges }) => role === 'primary' && ranges.length > 0);
    // One shard's count would pass for that of the cluster.
    if (typed.node === '' && shards.length > 1 && redisCommandName(command) === 'DBSIZE') {
      const startMs = performance.now();
      const counts = await Promise.all(shards.map(send));
      for (const count of counts) if (count instanceof Error) throw count;
      const all = counts.reduce<number>((sum, count) => sum + Number(count), 0);
      const server = someOf(shards.map(formatAddress).toSorted());
      return { server, database, tookMs: performance.now() - startMs, ...formatRedisReply(all) };
    }
    let node = await routeCommandToNode(redis, nodes, { wanted: typed.node, command });
    const startMs = performance.now();
    let reply = await send(node);
    // For a user who may not run COMMAND GETKEYS, only the redirection tells the slot.
    const slot = typed.node === '' && reply instanceof AppError ? reply.details?.['slot'] : undefined;
    const owner = typeof slot === 'number' && nodes.find(({ ranges }) => hasSlot(ranges, slot));
    if (owner) reply = await send((node = owner));
    if (reply instanceof Error) throw reply;
    return {
      server: formatAddress(node),
      database,
      tookMs: performance.now() - startMs,
      ...formatRedisReply(redactRedisReply(command, reply)),
    };
  } finally {
    await lifetime.dispose();
  }
}

/** Asks the first node that answers. */
export async function readRedisCommandHelp(session: Session, name: string): Promise<CommandHelp | null> {
  if (session.redis === null) throw appError('not_found', 'fleet.profile-no-redis');
  const live = presentIn(session.fleet.get().state.redisNodes).find(({ presence }) => presence === 'live');
  return live ? readRedisCommandDocs(session.redis, live.id, name) : null;
}

export async function listRedisCommandNames(session: Session): Promise<readonly string[]> {
  if (session.redis === null) throw appError('not_found', 'fleet.profile-no-redis');
  const { redisNodes, trouble } = await session.reading();
  const live = presentIn(redisNodes).find(({ presence }) => presence === 'live');
  if (live) return readRedisCommandNames(session.redis, live.id);
  throw trouble.redis ? fleetReadErrorToAppError(trouble.redis) : appError('unreachable', 'redis.no-node-answers');
}
