// Reads the connections of applications, and what each is doing. It starts no MONITOR.

import { formatAddress, type Address } from '../../../../shared/address.ts';
import { applicationLabel, withoutIds } from '../../../../shared/model/apps/inventory.ts';
import { applicationId, joinApplications } from '../../../inventory/applications.ts';
import { LONGEST_POLL_MS } from '../../../inventory/affected/affected.ts';
import { readMemberClients } from '../../../inventory/mongo-clients.ts';
import { Gaps } from '../../../inventory/reading.ts';
import { CONSUMING_COMMAND, redisConnectionOf, type RedisConnection } from '../../../inventory/redis-clients.ts';
import { queryEachServer } from '../../../kit/few-at-a-time.ts';
import { isRefused, withMongoErrors } from '../../../servers/mongo/errors.ts';
import { parseClientList } from '../../../servers/redis/traffic/client-list.ts';
import type { ServerContext } from '../../../steps/step.ts';
import type { ClientReading, SeenClient } from './returns.ts';

const SLOWEST_SERVER_MS = 2000;

/** A failover must not wait for the server that it replaces, so only those that have just answered are asked. */
async function askLive<Server extends Address & { readonly presence: string }, Answer>(
  servers: readonly Server[],
  signal: AbortSignal,
  ask: (server: Server) => Promise<Answer>,
): Promise<{ readonly answers: readonly Answer[]; readonly isWhole: boolean }> {
  const live = servers.filter(({ presence }) => presence === 'live');
  const { answered, unread } = await queryEachServer(live, ask, { signal, timeoutMs: SLOWEST_SERVER_MS });
  const isWhole = answered.length > 0 && unread.length === 0 && servers.every(({ presence }) => presence !== 'late');
  return { answers: answered.map(({ answer }) => answer), isWhole };
}

export async function readRedisClients({ redis, signal }: ServerContext): Promise<ClientReading> {
  const { nodes } = await redis!.read({ signal, allowsSplit: true });
  const { answers, isWhole } = await askLive(Object.values(nodes), signal, async (node) =>
    parseClientList(await redis!.commandBuffer(node.id, ['CLIENT', 'LIST'], { signal }))
      .map((client) => redisConnectionOf(client, formatAddress(node)))
      .filter(({ role }) => role === 'application')
      .map((connection) => seenRedisClient(connection, node.role === 'primary')),
  );
  return { clients: answers.flat(), isWhole };
}

function seenRedisClient(connection: RedisConnection, isPrimary: boolean): SeenClient {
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
    isOnReplica: !isPrimary,
    does: pops ? 'pops' : held.includes('subscription') ? 'subscribes' : polls ? 'polls' : isActive ? 'works' : 'idles',
    isWaiting: held.some((kind) => kind !== 'transaction'),
  };
}

/** A driver connects to every member by itself, so a MongoDB client is never too idle to come back. */
export async function readMongoClients({ mongo, signal }: ServerContext): Promise<ClientReading> {
  const gaps = new Gaps('mongo', isRefused);
  const members = Object.values((await mongo!.read({ allowsSplit: true })).members).filter(({ arbiter }) => !arbiter);
  const { answers, isWhole } = await askLive(members, signal, ({ key }) =>
    withMongoErrors(key, () => readMemberClients(mongo!.member(key), key, gaps)),
  );
  const applications = joinApplications(
    'mongo',
    answers.flatMap(({ connections }) => connections),
  );
  const streams = answers.flatMap(({ holds }) => holds).filter(({ kind }) => kind === 'change-stream');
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
  return { clients, isWhole: isWhole && gaps.found.gaps.length === 0, hasUnownedStream };
}
