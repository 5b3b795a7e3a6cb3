// Which deployment a connection leads to. The servers' ids decide; what this machine remembers bridges a restart. Pure.

import { hash } from 'node:crypto';
import { z } from 'zod';
import { DATABASE_KINDS, type DatabaseKind } from '../../../shared/backups/annotations.ts';
import type { DeploymentIdentity, DeploymentServerIds } from '../../../shared/model/deployment.ts';

const MAX_PREDECESSORS = 16;

const ServerIds = z.strictObject({ processes: z.array(z.string()), data: z.array(z.string()) });
export const ServerIdsSchema = z.strictObject({ mongo: ServerIds.optional(), redis: ServerIds.optional() });
export const DeploymentId = z.string().regex(/^[0-9a-f]{12}$/);

/** Parsing also puts the fields in the order that the seal of an encrypted backup covers. */
export const DeploymentIdentitySchema: z.ZodType<DeploymentIdentity> = z.strictObject({
  id: DeploymentId,
  sinceMs: z.number(),
  after: z.array(DeploymentId),
  servers: ServerIdsSchema,
});

export const shortHash = (text: string): string => hash('sha256', text).slice(0, 12);

/** What one reading of the servers found. A database that did not answer is absent. */
export interface ServersReading {
  readonly servers: DeploymentServerIds;
  /** The databases that hold no data. */
  readonly empty: readonly DatabaseKind[];
  /** The databases of the connection that did not answer. */
  readonly silent: readonly DatabaseKind[];
}

/** Where a reading was taken from. */
export interface Viewpoint {
  /** A hash of the connection's addresses. */
  readonly addresses: string;
  /** A hash that differs in a copy of this machine or of its data folder. */
  readonly machine: string;
}

export interface KnownDeployment extends Viewpoint {
  readonly identity: DeploymentIdentity;
  /** The databases that held no data when Marsad first met them. */
  readonly wasEmpty: readonly DatabaseKind[];
  /** The id of the last predecessor at each of the connection's addresses so far. */
  readonly left?: Readonly<Record<string, string>> | undefined;
}

/** `same-data`: the same servers after a restart, or a copy of their disks. `unknown`: a Redis outside a cluster has no lasting id. */
export type ServerMatch = 'same-process' | 'same-data' | 'other-data' | 'unknown';

/** Undefined unless both sides have ids of that database. */
export function matchServers(
  a: DeploymentServerIds,
  b: DeploymentServerIds,
  database: DatabaseKind,
): ServerMatch | undefined {
  const [one, other] = [a[database], b[database]];
  if (!one || !other) return undefined;
  if (one.processes.some((id) => other.processes.includes(id))) return 'same-process';
  if (one.data.some((id) => other.data.includes(id))) return 'same-data';
  if (one.data.length > 0 && other.data.length > 0) return 'other-data';
  return one.processes.length > 0 && other.processes.length > 0 ? 'unknown' : undefined;
}

const matchesOf = (a: DeploymentServerIds, b: DeploymentServerIds): readonly ServerMatch[] =>
  DATABASE_KINDS.flatMap((database) => matchServers(a, b, database) ?? []);

/** Every database has to match: staging may share production's MongoDB and have a Redis of its own. */
function areSameServers(a: DeploymentServerIds, b: DeploymentServerIds): boolean {
  const matches = matchesOf(a, b);
  return matches.length > 0 && matches.every((match) => match === 'same-process');
}

/** False also where there is nothing to compare, as on a managed service that tells no ids. */
export const areOtherServers = (a: DeploymentServerIds, b: DeploymentServerIds): boolean =>
  matchesOf(a, b).some((match) => match !== 'same-process');

/** The deployment after a reading. `randomId` names one whose servers tell no id. */
export function deploymentAfterReading(
  known: KnownDeployment | undefined,
  { servers, empty, silent }: ServersReading,
  viewpoint: Viewpoint,
  { nowMs, randomId }: { readonly nowMs: number; readonly randomId: string },
): KnownDeployment {
  if (known && continues(known, servers, viewpoint)) {
    const { identity, wasEmpty } = known;
    const isFirst = (database: DatabaseKind): boolean => identity.servers[database] === undefined;
    return {
      ...known,
      ...(hasServerIds(servers) && viewpoint),
      // A database that is silent at a new address may be another one.
      ...(!silent.every(isFirst) && { addresses: known.addresses }),
      identity: { ...identity, servers: { ...identity.servers, ...servers } },
      wasEmpty: [...new Set([...wasEmpty, ...empty.filter(isFirst)])],
    };
  }
  // Two consoles that meet the same servers at the same time give them the same id.
  const processes = DATABASE_KINDS.flatMap((database) => servers[database]?.processes.slice(0, 1) ?? []);
  const id = processes.length > 0 ? shortHash(processes.join()) : randomId;
  const identity = { id, sinceMs: nowMs, after: predecessorsAfter(id, known?.identity), servers };
  const left = known && { ...known.left, [known.addresses]: known.identity.id };
  return { ...viewpoint, identity, wasEmpty: empty, ...(left && { left }) };
}

const hasServerIds = (servers: DeploymentServerIds): boolean => DATABASE_KINDS.some((database) => servers[database]);

function continues(known: KnownDeployment, servers: DeploymentServerIds, { addresses, machine }: Viewpoint): boolean {
  const matches = matchesOf(known.identity.servers, servers);
  if (areSameServers(known.identity.servers, servers)) return true;
  if (matches.includes('other-data') || known.machine !== machine) return false;
  // New addresses say nothing until the servers behind them have answered.
  return known.addresses === addresses || !hasServerIds(servers) || !hasServerIds(known.identity.servers);
}

/** The `after` of the deployment `id`, which takes the place of `before`. */
function predecessorsAfter(id: string, before?: DeploymentIdentity, also: readonly string[] = []): readonly string[] {
  const all = new Set([...(before ? [before.id, ...before.after] : []), ...also]);
  return [...all].filter((each) => each !== id).slice(0, MAX_PREDECESSORS);
}

/**
 * Another console may know the same servers under another id, as a timer does before a desk is set up. The deployment whose newest backups
 * are of these very processes is this one, and the oldest of several such. `sets`: newest first. `databases`: those of the connection.
 */
export function joinDeploymentInStores(
  known: KnownDeployment,
  sets: readonly { readonly deployment?: DeploymentIdentity | undefined }[],
  databases: readonly DatabaseKind[],
): { readonly known: KnownDeployment; readonly alsoOwn: readonly string[] } {
  const { identity } = known;
  const byId = Map.groupBy(
    sets.flatMap(({ deployment }) => deployment ?? []),
    ({ id }) => id,
  );
  const isSame = ({ servers }: DeploymentIdentity): boolean => areSameServers(identity.servers, servers);
  const same = [...byId.values()]
    .map((all) => all.reduce((newer, { servers }) => ({ ...newer, servers: { ...servers, ...newer.servers } })))
    .filter(
      (each) => isSame(each) && databases.every((database) => identity.servers[database] && each.servers[database]),
    );
  const [oldest] = same.toSorted((a, b) => a.sinceMs - b.sinceMs || (a.id < b.id ? -1 : 1));
  if (oldest === undefined) return { known, alsoOwn: [] };
  // An id whose every backup is of these processes was only a second name for them. A connection to MongoDB alone also matches a staging
  // that shares it, and must not claim that for production.
  const alike = same.filter(({ servers }) => !areOtherServers(oldest.servers, servers));
  const alsoOwn = [...new Set([identity.id, ...alike.map(({ id }) => id)])].filter(
    (id) => id !== oldest.id && (byId.get(id) ?? []).every(isSame),
  );
  if (oldest.id === identity.id && oldest.sinceMs >= identity.sinceMs) return { known, alsoOwn };
  const after = predecessorsAfter(oldest.id, identity, oldest.after);
  return { known: { ...known, identity: { ...oldest, after, servers: identity.servers } }, alsoOwn };
}
