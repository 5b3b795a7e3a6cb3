// Asks every node of a profile the same questions, all at once. A node that is down, late or refuses is named, and holds up nobody.

import { AppError } from '../../../shared/errors.ts';
import { presentIn } from '../../../shared/model/health.ts';
import type { RedisNode } from '../../../shared/model/redis.ts';
import { requireRedisWithState, type Session } from '../../fleet/session.ts';
import type { RedisBufferReply, RedisCommand } from '../../servers/redis/redis-access.ts';
import { queryEachServer, type ServerFanOutResult } from '../../kit/few-at-a-time.ts';

/** `error`: the server refused this one; the others count all the same. */
export type NodeReply = RedisBufferReply | AppError;

export interface NodeReplies {
  readonly node: RedisNode;
  readonly server: string;
  readonly replies: readonly NodeReply[];
}

export type RedisFanOutResult = Omit<ServerFanOutResult<RedisNode, unknown>, 'answered'> & {
  readonly answered: readonly NodeReplies[];
};

const ANSWER_TIMEOUT_MS = 4000;

/** A node counts as unread when it refuses the first of the commands. */
export async function queryEachRedisNode(
  session: Session,
  commands: readonly RedisCommand[],
  signal: AbortSignal,
): Promise<RedisFanOutResult> {
  const { redis, fleet } = await requireRedisWithState(session);
  const ask = async ({ id }: RedisNode): Promise<readonly NodeReply[]> => {
    const replies = (await redis.pipeline(id, commands, { signal, timeoutMs: ANSWER_TIMEOUT_MS })) as NodeReply[];
    if (replies[0] instanceof AppError) throw replies[0];
    return replies;
  };
  const asked = await queryEachServer(presentIn(fleet.redisNodes), ask, { signal });
  return {
    ...asked,
    answered: asked.answered.map(({ of, server, answer }) => ({ node: of, server, replies: answer })),
  };
}
