// The uses that a Redis node's slow log names.

import type { Application, ObservedUse } from '../../../shared/model/apps/inventory.ts';
import { parseSlowLog } from '../../servers/redis/traffic/slow-log.ts';
import { isMarsadClientName } from '../../servers/redis/wire/work-mark.ts';
import { applicationId } from '../applications.ts';
import { readableClientName } from '../libraries.ts';
import type { RedisConnection } from '../redis-clients.ts';
import { keysOfCommand, useOfKey } from './key-traffic.ts';
import { loggedApplication } from './observed.ts';

export const SLOW_LOG_COMMAND = ['SLOWLOG', 'GET', '128'] as const;

export interface SlowLogOfNode {
  readonly reply: unknown;
  readonly connections: readonly RedisConnection[];
  /** Those that hold keys. */
  readonly databases: readonly number[];
}

/** An entry does not name its database. Its connection tells, or else the node must have only one. */
export function usesInSlowLog(
  { reply, connections, databases }: SlowLogOfNode,
  applications: readonly Application[],
  sinceMs: number,
): readonly ObservedUse[] {
  const byAddress = new Map(connections.map((connection) => [connection.address, connection]));
  return parseSlowLog(reply).flatMap(({ atMs, words: [first, ...args], client, clientName }) => {
    const [name, address, command] = [String(clientName), String(client), String(first).toLowerCase()];
    if (atMs < sinceMs || isMarsadClientName(name)) return [];
    const connection = byAddress.get(address);
    const database = connection?.database ?? (databases.length === 1 ? databases[0] : undefined);
    const application = connection
      ? applications.find(({ id }) => id === applicationId('redis', connection))
      : loggedApplication('redis', applications, readableClientName(name), address.replace(/:\d+$/, ''));
    if (application?.role !== 'application' || database === undefined) return [];
    return keysOfCommand(command, args).map((key) => useOfKey(application, { database, command, key }));
  });
}
