// What the counters of Redis' primaries show of workers. Redis has counted every command that MONITOR could show, so a server that has never
// served a pop needs no watch.

import { infoFieldsWithPrefix, parseInfo } from '../../servers/redis/reading/parse-info.ts';
import { JUST_READ_MS, primariesOf } from '../../servers/redis/reading/read-with-retry.ts';
import type { ServerContext } from '../../steps/step.ts';
import { CONSUMING_COMMAND } from '../redis-clients.ts';
import { parseCommandStats } from '../../servers/redis/traffic/command-stats.ts';

export interface ConsumerEvidence {
  /** A server has served a command that takes jobs. */
  readonly hasPops: boolean;
  /** False only if every server has answered, none has served a pop, and none has a blocked client. */
  readonly isPossible: boolean;
  /** The servers on which a worker may take from a list. */
  readonly listNodeIds: readonly string[];
}

const LIST_POP = /^(?:b?[lr]pop|b?rpoplpush|b?lmove|b?lmpop)$/;
const COMMANDS = [
  ['INFO', 'commandstats'],
  ['INFO', 'clients'],
];

export async function readConsumerEvidence({ redis, signal }: ServerContext): Promise<ConsumerEvidence> {
  async function readNode(id: string) {
    const replies = await redis!.pipeline(id, COMMANDS, { signal }).catch((error: Error) => [error]);
    const info = parseInfo(replies.filter((reply) => !(reply instanceof Error)).join('\r\n'));
    const commands = parseCommandStats(info).map(({ name }) => name);
    // A blocking pop is counted only when it ends.
    const blocked = infoFieldsWithPrefix(info, 'blocked_clients')[0]?.[1];
    return { id, commands, isBlocked: Number(blocked) > 0, isUnknown: commands.length === 0 || blocked === undefined };
  }
  const nodes = await Promise.all((await primariesOf(redis!, JUST_READ_MS)).map(({ id }) => readNode(id)));
  const hasPops = nodes.some(({ commands }) => commands.some((name) => CONSUMING_COMMAND.test(name)));
  return {
    hasPops,
    isPossible: hasPops || nodes.some(({ isBlocked, isUnknown }) => isBlocked || isUnknown),
    listNodeIds: nodes
      .filter(({ commands, isBlocked }) => isBlocked || commands.some((name) => LIST_POP.test(name)))
      .map(({ id }) => id),
  };
}
