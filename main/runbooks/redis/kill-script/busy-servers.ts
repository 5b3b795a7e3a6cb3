// Finds the servers that a script blocks. A busy server answers no INFO, so a connection that has no other server cannot be read at all.

import { formatAddress } from '../../../../shared/address.ts';
import { AppError } from '../../../../shared/errors.ts';
import { presentIn } from '../../../../shared/model/health.ts';
import type { RedisNode } from '../../../../shared/model/redis.ts';
import { appError } from '../../../kit/app-error.ts';
import { redisOf, redisReading } from '../../../steps/shared-reading.ts';
import { unjoinedNodeId } from '../../../servers/redis/redis-access.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import type { ServerName } from '../nodes/meeting.ts';

const PING_TIMEOUT_MS = 2000;

export function isBusyError(error: unknown): boolean {
  return error instanceof AppError && error.details?.['reply'] === 'BUSY';
}

/** Throws where the server does not answer at all. */
export async function isBlockedByScript(context: RunbookContext, { id }: ServerName): Promise<boolean> {
  const [reply] = await redisOf(context).pipeline(id, [['PING']], { timeoutMs: PING_TIMEOUT_MS });
  return isBusyError(reply);
}

/** `wanted`: a node id or `host:port`; empty for all. Throws `not_found` for a name that no server of the connection has. */
export async function serversBlockedByScript(context: RunbookContext, wanted: string): Promise<readonly ServerName[]> {
  const nodes = await nodesUnlessBusy(context);
  const known =
    nodes?.map((node) => ({ id: node.id, label: formatAddress(node) })) ??
    (context.profile.redis?.seeds ?? []).map((seed) => ({ id: unjoinedNodeId(seed), label: seed }));
  const named = known.filter(({ id, label }) => wanted === '' || wanted === id || wanted === label);
  if (named.length === 0) throw appError('not_found', 'redis.cluster-no-node', { wanted });
  const answers = await Promise.allSettled(named.map((server) => isBlockedByScript(context, server)));
  const [first] = answers;
  if (wanted !== '' && first?.status === 'rejected') throw first.reason;
  const busy = named.filter((_, index) => answers[index]?.status === 'fulfilled' && answers[index].value);
  return busy.toSorted((a, b) => (a.label < b.label ? -1 : 1));
}

/** Null where nothing can be read because of a script. */
async function nodesUnlessBusy(context: RunbookContext): Promise<readonly RedisNode[] | null> {
  try {
    return presentIn((await redisReading(context)).nodes);
  } catch (error) {
    if (isBusyError(error)) return null;
    throw error;
  }
}
