// The connections of each application, and how many clients hold them. Every client has a pool of its own on every member.

import type { Document, MongoClient } from 'mongodb';
import type { ConnectionPoolRow } from '../../../shared/contract/mongo/insight.ts';
import type { MultiServerList } from '../../../shared/contract/redis/insight.ts';
import { connectionPoolFindings, hasManyClients } from '../../../shared/views/mongo/pool-settings.ts';
import type { Session } from '../../fleet/session.ts';
import { systemClock } from '../../kit/system-clock.ts';
import { isRefused } from '../../servers/mongo/errors.ts';
import {
  CLIENT_HOST_EXPRESSION,
  AWAITABLE_HELLO_EXPRESSION,
  DRIVER_MONITOR_CONNECTIONS,
  parseLoggedHellos,
} from '../../servers/mongo/reading/sign-ins.ts';
import { queryEachMongoMember, MONGO_INSPECT_READ_OPTIONS } from '../ask-members.ts';
import { buildRankedList } from '../server-lists.ts';
import { MAX_ROWS, operationsOn } from './operations.ts';

const OF_MEMBERS = /^NetworkInterfaceTL|Internal/;
/** A pool that is busy in two looks, this far apart, is not just serving one burst. */
const SECOND_LOOK_MS = 400;
const RECENT_MS = 60_000;
/** The rest of a member's connections is for the other members, for tools and for a deployment that overlaps. */
const USABLE_SHARE = 0.8;

const countOf = (condition: Document): Document => ({ $sum: { $cond: [condition, 1, 0] } });
const IS_WORKING = { $and: ['$active', { $not: [AWAITABLE_HELLO_EXPRESSION] }] };

const BY_APPLICATION: readonly Document[] = [
  { $match: { client: { $exists: true }, 'clientMetadata.driver.name': { $not: OF_MEMBERS } } },
  {
    $group: {
      _id: {
        application: '$appName',
        driver: '$clientMetadata.driver.name',
        version: '$clientMetadata.driver.version',
      },
      ids: { $push: '$connectionId' },
      active: countOf(IS_WORKING),
      // A change stream waits by design.
      waiting: countOf({ $and: ['$active', '$cursor.tailable'] }),
      watchers: countOf(AWAITABLE_HELLO_EXPRESSION),
      oldestWatcher: { $min: { $cond: [AWAITABLE_HELLO_EXPRESSION, '$connectionId', null] } },
      hosts: { $addToSet: CLIENT_HOST_EXPRESSION },
    },
  },
];

type Name = Pick<ConnectionPoolRow, 'application' | 'driver'>;

const nameOf = ({ application, driver, version }: Document): Name => ({
  application: String(application ?? ''),
  driver: [driver, version].filter(Boolean).join(' '),
});
const keyOf = ({ application, driver }: Name): string => `${application} ${driver}`;
const byName = (groups: readonly Document[]): ReadonlyMap<string, Document> =>
  new Map(groups.map((group) => [keyOf(nameOf(group['_id'])), group]));
const busyIn = (group: Document | undefined): number =>
  Number(group?.['active'] ?? 0) - Number(group?.['waiting'] ?? 0);

async function readMember(client: MongoClient, signal: AbortSignal) {
  const ask = (command: Document): Promise<Document> =>
    client
      .db('admin')
      .command(command, MONGO_INSPECT_READ_OPTIONS)
      .catch((error: unknown) => (isRefused(error) ? {} : Promise.reject(error)));
  // The log comes first, so that a connection that opens meanwhile does not look closed.
  const [{ log = [] }, { connections: limits, localTime }] = await Promise.all([
    ask({ getLog: 'global' }),
    ask({ serverStatus: 1 }),
  ]);
  const open = byName(await operationsOn(client, true, BY_APPLICATION));
  const isBusy = [...open.values()].some((group) => busyIn(group) > 1);
  if (isBusy) await systemClock.sleep(SECOND_LOOK_MS, signal);
  const later = isBusy ? byName(await operationsOn(client, true, BY_APPLICATION)) : open;

  const openIds = new Set([...open.values()].flatMap(({ ids }) => (ids as readonly unknown[]).map(Number)));
  const closed = Map.groupBy(
    parseLoggedHellos(log).filter(
      ({ id, atMs, driver }) => !openIds.has(id) && Number(localTime) - atMs < RECENT_MS && !OF_MEMBERS.test(driver),
    ),
    (hello) => keyOf(nameOf(hello)),
  );
  // An application that closes each client may have no connection at this moment.
  const rows = [...new Set([...open.keys(), ...closed.keys()])].map((key) => {
    const [group, gone = []] = [open.get(key), closed.get(key)];
    const { ids = [], hosts = [], active = 0, watchers = 0, oldestWatcher } = group ?? {};
    return {
      ...nameOf(group?.['_id'] ?? gone[0]),
      hosts: hosts.length,
      // A driver that polls the member has no connection that waits for news.
      clients: Number(watchers) || hosts.length,
      connections: ids.length,
      pooled: Math.max(Number(active), ids.length - DRIVER_MONITOR_CONNECTIONS * Number(watchers)),
      active: Number(active),
      busy: Math.min(busyIn(group), busyIn(later.get(key))),
      closed: gone.length,
      keepsClient: gone.every(({ id }) => Number(oldestWatcher ?? Infinity) < id),
    };
  });
  // Clients that hardly use their pools are advised none, so they count as they are.
  const [idle, sized] = [rows.filter(hasManyClients), rows.filter((row) => !hasManyClients(row))];
  const clients = sized.reduce((sum, row) => sum + (row.application === 'marsad' ? 0 : row.clients), 0);
  const taken = idle.reduce((sum, row) => sum + row.connections, 0);
  const usable = (Number(limits?.current) + Number(limits?.available)) * USABLE_SHARE - taken;
  return { rows, room: Math.floor(usable / Math.max(1, clients)) - DRIVER_MONITOR_CONNECTIONS };
}

export async function readConnectionPools(
  session: Session,
  atMs: number,
  signal: AbortSignal,
): Promise<MultiServerList<ConnectionPoolRow>> {
  const asked = await queryEachMongoMember(session, (client) => readMember(client, signal), { signal });
  // Any member may become the primary, so the tightest one decides.
  const room = Math.min(...asked.answered.map(({ answer }) => answer.room));
  const rows = asked.answered.flatMap(({ server, answer }) =>
    answer.rows
      .map((row): ConnectionPoolRow => ({
        ...row,
        id: `${server} ${keyOf(row)}`,
        poolRoom: Number.isFinite(room) ? Math.max(0, room) : null,
        server,
      }))
      .filter((row) => row.connections > 0 || connectionPoolFindings(row).includes('per-request')),
  );
  return buildRankedList(asked, rows, ({ connections }) => connections, { atMs, most: MAX_ROWS });
}
