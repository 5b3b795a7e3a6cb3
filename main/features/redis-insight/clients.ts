// Who is connected to any node, those first that cost the server most.

import type { MultiServerList, RedisClientListRow } from '../../../shared/contract/redis/insight.ts';
import type { Session } from '../../fleet/session.ts';
import { printableBytes } from '../../servers/redis/keys/key-name.ts';
import { queryEachRedisNode } from './each-node.ts';
import { buildRankedList } from '../server-lists.ts';
import { parseClientList, type ListedClient } from '../../servers/redis/traffic/client-list.ts';

const MAX_ROWS = 1000;

export async function readRedisClients(
  session: Session,
  atMs: number,
  signal: AbortSignal,
): Promise<MultiServerList<RedisClientListRow>> {
  const asked = await queryEachRedisNode(
    session,
    [
      ['CLIENT', 'LIST'],
      ['CLIENT', 'ID'],
    ],
    signal,
  );
  const rows = asked.answered.flatMap(({ node, server, replies: [list, own] }) =>
    parseClientList(list).map((client) => ({ nodeId: node.id, server, ...rowOf(client, String(own)) })),
  );
  return buildRankedList(asked, rows, weightOf, { atMs, most: MAX_ROWS, isOfTools });
}

/** A replica whose replies pile up matters as much as any client. */
const isOfTools = ({ kind, waitingBytes }: RedisClientListRow): boolean =>
  (kind === 'marsad' || kind === 'replica' || kind === 'primary') && waitingBytes === 0;

/** Memory first: it is what takes a server down. Among those who need little, whoever holds it up. */
function weightOf({ bytes, waitingBytes, isBlocked }: RedisClientListRow): number {
  return waitingBytes * 10 + (bytes ?? 0) + (isBlocked ? 1 : 0);
}

function rowOf(client: ListedClient, ownId: string): Omit<RedisClientListRow, 'nodeId' | 'server'> {
  const { id, address, user, flags, ageMs, idleMs, bytes, waitingBytes } = client;
  const name = printableBytes(Buffer.from(client.name), 200);
  const kind = kindOf(flags, id === ownId || name.startsWith('marsad'));
  const command = client.command.replace('|', ' ').replace('NULL', '');
  return { id, address, name, user, kind, command, ageMs, idleMs, bytes, waitingBytes, isBlocked: flags.includes('b') };
}

function kindOf(flags: string, isOwn: boolean): RedisClientListRow['kind'] {
  if (flags.includes('M')) return 'primary';
  if (flags.includes('O')) return 'monitor';
  if (flags.includes('S')) return 'replica';
  if (isOwn) return 'marsad';
  return flags.includes('P') ? 'subscriber' : 'client';
}
