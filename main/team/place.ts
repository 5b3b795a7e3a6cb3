// Tells whether two consoles are connected to the same deployment. Several deployments may share a store, and each console has its own
// name for a connection, so the servers' ids decide. Pure.

import { z } from 'zod';
import { DATABASE_KINDS } from '../../shared/backups/annotations.ts';
import type { DeploymentServerIds } from '../../shared/model/deployment.ts';
import { matchServers, ServerIdsSchema } from '../backup/history.ts';

/** Where a console's connection leads. `addresses` is a hash. */
export interface Place {
  readonly profileId: string;
  readonly addresses: string;
  readonly servers: DeploymentServerIds;
}
export const Place: z.ZodType<Place> = z.object({
  profileId: z.string(),
  addresses: z.string(),
  servers: ServerIdsSchema,
});

/** Ids of earlier processes are kept, so that a console which has not written since a restart is still recognised. */
const MAX_IDS = 16;

const matchesOf = (a: Place, b: Place) =>
  DATABASE_KINDS.flatMap((database) => matchServers(a.servers, b.servers, database) ?? []);

export const idsOf = ({ servers }: Place): readonly string[] =>
  DATABASE_KINDS.flatMap((database) => [...(servers[database]?.processes ?? []), ...(servers[database]?.data ?? [])]);

export const hasOtherData = (a: Place, b: Place): boolean => matchesOf(a, b).includes('other-data');

export function isSameDeployment(a: Place, b: Place): boolean {
  const matches = matchesOf(a, b);
  if (hasOtherData(a, b)) return false;
  if (matches.length > 0 && matches.every((match) => match === 'same-process')) return true;
  // A copy of the disks has the same data at other addresses. A Redis outside a cluster has no lasting id at all.
  const hasSameData = matches.length > 0 && !matches.includes('unknown');
  return a.addresses === b.addresses && (hasSameData || a.profileId === b.profileId);
}

/** Adds a new reading of the same deployment. */
export function withReading(known: Place, now: Place): Place {
  const servers = DATABASE_KINDS.flatMap((database) => {
    const [before, found] = [known.servers[database], now.servers[database]];
    const ids = (name: 'processes' | 'data') =>
      [...new Set([...(found?.[name] ?? []), ...(before?.[name] ?? [])])].slice(0, MAX_IDS);
    return before || found ? [[database, { processes: ids('processes'), data: ids('data') }]] : [];
  });
  return { ...now, servers: Object.fromEntries(servers) };
}
