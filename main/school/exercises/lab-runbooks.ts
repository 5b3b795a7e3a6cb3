// The runbooks that an exercise file may run, with their parameters. Others could reach beyond the lab: they take an address, a path or
// any command. A server is given by its name in the lab, so no file can name one of the user's own.

import type { ClassLabServer } from '../../../shared/model/school/class-lab.ts';
import { appError } from '../../kit/app-error.ts';

/** `servers`: names, parted by commas, that become addresses. A list: the only values. */
type Parameter = 'servers' | 'plain' | readonly string[];

const SETTINGS = ['maxmemory', 'maxmemory-policy', 'min-replicas-to-write', 'cluster-node-timeout', 'timeout'];

export const EXERCISE_ALLOWED_RUNBOOKS: ReadonlyMap<string, Readonly<Record<string, Parameter>>> = new Map(
  Object.entries<Readonly<Record<string, Parameter>>>({
    'redis.create-cluster': { servers: 'servers', replicas: 'plain' },
    'redis.add-node': { server: 'servers', role: 'plain', primary: 'servers' },
    'redis.rebalance': { by: 'plain' },
    'redis.move-slots': { slots: 'plain', to: 'servers' },
    'redis.repair-slots': {},
    'redis.failover': { replica: 'servers', mode: 'plain' },
    'redis.follow': { replica: 'servers', primary: 'servers' },
    'redis.meet-nodes': {},
    'redis.delete-keys': { pattern: 'plain' },
    'redis.configure': { setting: SETTINGS, value: 'plain' },
    'mongo.initiate': { name: 'plain', servers: 'servers', arbiter: 'servers' },
    'mongo.failover': { successor: 'servers' },
    'mongo.create-index': { namespace: 'plain', keys: 'plain', unique: 'plain' },
    'backup.restore': { set: ['newest'], until: 'plain', redisStop: 'plain', redisNewer: 'plain' },
    'backup.revert': { from: 'plain', to: 'plain', kinds: 'plain' },
    'apps.drain': { instance: 'plain' },
    'apps.undrain': { instance: 'plain' },
    'apps.deploy': { version: 'plain' },
  }),
);

/** As the engine takes them. The file was checked for the names of runbook and parameters; this checks the filled-in values. */
export function exerciseRunbookParameters(
  runbookId: string,
  given: Readonly<Record<string, string>>,
  servers: readonly ClassLabServer[],
): Record<string, string> {
  const addressOf = (what: string): string => {
    const server = servers.find(({ name }) => name === what);
    if (server === undefined) throw appError('not_found', 'school.no-server', { what });
    return server.address;
  };
  return Object.fromEntries(
    Object.entries(given).map(([name, value]) => {
      const kind = EXERCISE_ALLOWED_RUNBOOKS.get(runbookId)?.[name];
      if (kind === 'servers')
        return [
          name,
          value
            .split(/\s*,\s*/)
            .map(addressOf)
            .join(','),
        ];
      if (kind === 'plain' || kind?.includes(value)) return [name, value];
      throw appError('denied', 'school.not-in-a-file', { runbookId, name, value });
    }),
  );
}
