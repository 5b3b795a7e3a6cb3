// Which nodes to ask for keys, and how. While a slot moves, its keys lie on two nodes, and the one that takes it answers for them only
// after ASKING.

import { AppError } from '../../../../shared/errors.ts';
import { isNonClusterNodeId, type RedisNode } from '../../../../shared/model/redis.ts';
import { hasSlot, slotOfKey } from '../../../../shared/slots.ts';
import { appError } from '../../../kit/app-error.ts';
import type {
  RedisCommandOptions,
  RedisAccess,
  RedisBufferReply,
  RedisCommand,
} from '../../../servers/redis/redis-access.ts';

export type KeyCommandSender = (commands: readonly RedisCommand[]) => Promise<readonly (RedisBufferReply | Error)[]>;

/** The owner of its slot first, then the node that is taking the slot: a key that left the one is found on the other. */
export function nodesOfKey(owners: readonly RedisNode[], key: Buffer): readonly RedisNode[] {
  if (owners.every(({ id }) => isNonClusterNodeId(id))) return owners;
  const slot = slotOfKey(key);
  const owner = owners.find(({ ranges }) => hasSlot(ranges, slot));
  if (owner === undefined) throw appError('not_found', 'fleet.no-node-owns-slot-now', { slot });
  return [owner, ...owners.filter((node) => node !== owner && isTaking(node, slot))];
}

/** Every command is about one key, given as bytes. */
export function createKeyCommandSender(
  redis: Pick<RedisAccess, 'pipeline'>,
  node: RedisNode,
  options?: RedisCommandOptions,
): KeyCommandSender {
  return async (commands) => {
    const asked = commands.map((command) => {
      const key = node.open.length === 0 ? undefined : command.find((part) => Buffer.isBuffer(part));
      return key !== undefined && isTaking(node, slotOfKey(key)) ? [['ASKING'], command] : [command];
    });
    const replies = await redis.pipeline(node.id, asked.flat(), options);
    let at = 0;
    return asked.map(({ length }) => replies[(at += length) - 1]!);
  };
}

/** The first word of an answer that says: the slot is on its way, or the node has another role by now. */
const ELSEWHERE = ['MOVED', 'ASK', 'TRYAGAIN', 'CLUSTERDOWN', 'READONLY', 'LOADING', 'MASTERDOWN'];

export function isRetryableClusterError(error: Error, words: readonly string[] = ELSEWHERE): boolean {
  return error instanceof AppError && words.includes(String(error.details?.['reply']));
}

function isTaking({ open }: RedisNode, wanted: number): boolean {
  return open.some(({ slot, kind }) => kind === 'importing' && slot === wanted);
}
