// Who is connected to any node, those first that cost the server most.

import type { MultiServerList, RedisClientListRow } from '../../../shared/contract/redis/insight.ts';
import type { Session } from '../../fleet/session.ts';
import { printableBytes } from '../../servers/redis/keys/key-name.ts';
import { queryEachRedisNode } from './each-node.ts';
import { buildRankedList } from '../server-lists.ts';
import { clientField, clientListLines } from '../../servers/redis/traffic/client-list.ts';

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
    clientListLines(list).map((line) => ({ nodeId: node.id, server, ...parseClientListEntry(line, String(own)) })),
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

export type ClientListEntry = Omit<RedisClientListRow, 'nodeId' | 'server'>;

/** One line of CLIENT LIST: `id=3 addr=127.0.0.1:52555 name= age=8 …`. */
export function parseClientListEntry(line: string, ownId = ''): ClientListEntry {
  const field = (name: string): string => clientField(line, name);
  const number = (name: string): number | null => {
    const value = field(name);
    return value === '' || Number.isNaN(Number(value)) ? null : Number(value);
  };
  const id = field('id');
  const name = printableBytes(Buffer.from(field('name')), 200);
  return {
    id,
    address: field('addr'),
    name,
    user: field('user'),
    kind: kindOf(field('flags'), id === ownId || name.startsWith('marsad')),
    command: field('cmd').replace('|', ' ').replace('NULL', ''),
    ageMs: (number('age') ?? 0) * 1000,
    idleMs: (number('idle') ?? 0) * 1000,
    bytes: number('tot-mem'),
    waitingBytes: number('omem') ?? 0,
    isBlocked: field('flags').includes('b'),
  };
}

function kindOf(flags: string, isOwn: boolean): RedisClientListRow['kind'] {
  if (flags.includes('M')) return 'primary';
  if (flags.includes('O')) return 'monitor';
  if (flags.includes('S')) return 'replica';
  if (isOwn) return 'marsad';
  return flags.includes('P') ? 'subscriber' : 'client';
}
