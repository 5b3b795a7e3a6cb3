// Who is connected to a Redis node, and what each connection holds open.

import { formatAddress } from '../../shared/address.ts';
import type { Hold } from '../../shared/model/apps/inventory.ts';
import type { RedisNode } from '../../shared/model/redis.ts';
import { isRedisError } from '../servers/redis/errors.ts';
import { keyFamilyPattern } from '../servers/redis/keys/key-family.ts';
import { printableBytes } from '../servers/redis/keys/key-name.ts';
import { isReplicationLink, parseClientList, type ListedClient } from '../servers/redis/traffic/client-list.ts';
import type { RedisAccess } from '../servers/redis/redis-access.ts';
import { isMarsadClientName } from '../servers/redis/wire/work-mark.ts';
import { applicationId, type ClientConnection } from './applications.ts';
import { readableClientName } from './libraries.ts';
import { Gaps } from './reading.ts';

export interface RedisConnection extends ClientConnection {
  readonly address: string;
  readonly database: number;
  /** Its last command, in lower case. */
  readonly command: string;
  readonly idleSeconds: number;
  readonly held: readonly Hold['kind'][];
}

/** Commands that take an entry out of a list, a sorted set or a stream. */
export const CONSUMING_COMMAND = /^(?:b?[lr]pop|b?rpoplpush|b?lmove|b?[lz]mpop|b?zpopm(?:in|ax)|xreadgroup)$/;
const SENTINEL_CHANNEL = '__sentinel__:hello';

export const redisGaps = (): Gaps => new Gaps('redis', (error) => isRedisError(error, 'NOPERM', 'withheld'));

export async function readRedisConnections(
  redis: RedisAccess,
  node: RedisNode,
  gaps: Gaps,
  signal: AbortSignal,
): Promise<{ readonly connections: readonly RedisConnection[]; readonly holds: readonly Hold[] }> {
  const listing = redis.commandBuffer(node.id, ['CLIENT', 'LIST'], { signal });
  const clients = parseClientList(await gaps.unlessRefused('CLIENT LIST', 'applications', listing));
  const connections = clients.map((client) => redisConnectionOf(client, formatAddress(node)));
  const ofApplications = connections.filter(({ role }) => role === 'application');
  const subscribers = ofApplications.filter(({ held }) => held.includes('subscription'));
  const asking = subscribers.length > 0 && redis.command(node.id, ['PUBSUB', 'CHANNELS'], { signal });
  const channels = (asking && (await gaps.unlessRefused('PUBSUB CHANNELS', 'holds', asking))) || [];
  const families = new Set(
    (channels as string[])
      .filter((name) => name !== SENTINEL_CHANNEL)
      .map((name) => (/\d/.test(name) ? keyFamilyPattern(Buffer.from(name)) : name)),
  );
  // Redis lists the channels of a server, and not those of a client. They are a client's only if one application subscribes.
  const isOneApplication = new Set(subscribers.map((each) => applicationId('redis', each))).size === 1;
  const subscribed = isOneApplication && families.size > 0 ? [...families].toSorted().slice(0, 5).join(' ') : null;
  const holds = ofApplications.flatMap((connection) =>
    connection.held.map((kind): Hold => {
      const on = kind === 'subscription' ? subscribed : null;
      return { system: 'redis', kind, application: applicationId('redis', connection), on, count: 1 };
    }),
  );
  return { connections, holds };
}

export function redisConnectionOf(client: ListedClient, server: string): RedisConnection {
  const { address, host, user, flags, command, database } = client;
  const name = printableBytes(Buffer.from(client.name), 200);
  const held: Hold['kind'][] = [];
  // WAIT and a paused server block a client too.
  if (flags.includes('b') && (CONSUMING_COMMAND.test(command) || command === 'xread')) held.push('blocking-read');
  if (client.subscriptions > 0) held.push('subscription');
  if (flags.includes('x')) held.push('transaction');
  return {
    role: roleOf(client),
    name: readableClientName(name),
    driver: client.library,
    user,
    server,
    host,
    isClient: true,
    address,
    database,
    command,
    idleSeconds: client.idleMs / 1000,
    held,
  };
}

function roleOf(client: ListedClient): RedisConnection['role'] {
  const { name } = client;
  // Continuous backup reads the replication stream, and so has a replica's flag.
  if (isMarsadClientName(name)) return 'marsad';
  if (isReplicationLink(client)) return 'replica';
  return /^sentinel-[\da-f]{8}-(?:cmd|pubsub)$/.test(name) ? 'sentinel' : 'application';
}
