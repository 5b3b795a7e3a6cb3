// Reads the connections of applications, and what each is doing. It sends one command to each server, and no MONITOR.

import { formatAddress } from '../../../../shared/address.ts';
import { applicationLabel, withoutIds } from '../../../../shared/model/apps/inventory.ts';
import { applicationId } from '../../../inventory/applications.ts';
import { LONGEST_POLL_MS } from '../../../inventory/affected/affected.ts';
import { readInventory } from '../../../inventory/inventory.ts';
import { CONSUMING_COMMAND, redisConnectionOf, type RedisConnection } from '../../../inventory/redis-clients.ts';
import { queryEachServer } from '../../../kit/few-at-a-time.ts';
import { parseClientList } from '../../../servers/redis/traffic/client-list.ts';
import type { ServerContext } from '../../../steps/step.ts';
import type { ClientReading, SeenClient } from './returns.ts';

const SLOWEST_NODE_MS = 2000;

export async function readRedisClients({ redis, signal }: ServerContext): Promise<ClientReading> {
  const all = Object.values((await redis!.read({ signal, allowsSplit: true })).nodes);
  const nodes = all.filter(({ presence }) => presence === 'live' || presence === 'late');
  const { answered, unread } = await queryEachServer(
    nodes,
    async (node) =>
      parseClientList(await redis!.commandBuffer(node.id, ['CLIENT', 'LIST'], { signal }))
        .map((client) => redisConnectionOf(client, formatAddress(node)))
        .filter(({ role }) => role === 'application')
        .map((connection) => seenRedisClient(connection, node.role === 'primary')),
    { signal, timeoutMs: SLOWEST_NODE_MS },
  );
  return { clients: answered.flatMap(({ answer }) => answer), isWhole: answered.length > 0 && unread.length === 0 };
}

export function seenRedisClient(connection: RedisConnection, isPrimary: boolean): SeenClient {
  const { name, driver, user, host, server, address, command, held, idleSeconds } = connection;
  const isActive = held.length > 0 || 1000 * idleSeconds <= LONGEST_POLL_MS;
  // A replica refuses a pop, and still lists it as the client's last command.
  const pops = isPrimary && isActive && CONSUMING_COMMAND.test(command);
  const polls = isPrimary && isActive && /^(?:zrangebyscore|xread)$/.test(command);
  return {
    // Only their machines tell applications without names apart.
    application: `${applicationId('redis', connection)} ${name ? '' : host}`,
    label: name || [host, driver, user === 'default' ? '' : user].filter(Boolean).join(', '),
    connection: `${server} ${address} ${isPrimary}`,
    does: pops ? 'pops' : held.includes('subscription') ? 'subscribes' : polls ? 'polls' : isActive ? 'works' : 'idles',
    isWaiting: held.some((kind) => kind !== 'transaction'),
  };
}

/** A driver connects to every member by itself, so a MongoDB client is never too idle to come back. */
export async function readMongoClients(context: ServerContext): Promise<ClientReading> {
  const { applications, holds, gaps, unread } = await readInventory(context, {
    depth: 'applications',
    systems: ['mongo'],
  });
  const streams = holds.filter(({ kind }) => kind === 'change-stream');
  const clients = applications
    .filter(({ role, driver }) => role === 'application' && driver !== '')
    .map((each): SeenClient => {
      const watches = streams.some(({ application }) => application === each.id);
      return {
        // Its user shows only once it has sent a command.
        application: `mongo ${withoutIds(each.name)} ${each.driver}`,
        label: applicationLabel(each),
        connection: null,
        does: watches ? 'watches' : 'works',
        isWaiting: watches,
      };
    });
  const hasUnownedStream = streams.some(({ application }) => application === null);
  return { clients, isWhole: gaps.length + unread.length === 0, hasUnownedStream };
}
