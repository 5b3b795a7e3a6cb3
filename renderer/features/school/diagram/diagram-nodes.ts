// What the diagram says of each server: the lab knows whether its process runs, and only the servers themselves know their roles.

import type { FleetState } from '../../../../shared/model/fleet.ts';
import { presentIn } from '../../../../shared/model/health.ts';
import { isDataBearingPrimary } from '../../../../shared/model/redis.ts';
import type { ClassLabServer } from '../../../../shared/model/school/class-lab.ts';
import type { DiagramPart, PlannedLabServer } from '../../../../shared/model/school/course.ts';

export interface DiagramNode extends Omit<PlannedLabServer, 'role'> {
  /** Null: its kind has no roles. `outside`: it belongs to no cluster or set. `empty`: a primary without slots. */
  readonly role: PlannedLabServer['role'] | 'arbiter' | 'empty' | 'changing' | 'unknown';
  /** `planned`: it is only drawn. `silent`: its process runs, and Marsad gets no answer. */
  readonly state: ClassLabServer['process'] | 'silent' | 'planned';
}

export type FleetServerRoles = Pick<FleetState, 'redisNodes' | 'mongoMembers'>;

const MEMBER_ROLES: Readonly<Record<string, DiagramNode['role']>> = {
  PRIMARY: 'primary',
  SECONDARY: 'secondary',
  ARBITER: 'arbiter',
};

export function plannedDiagramNodes(servers: readonly PlannedLabServer[]): readonly DiagramNode[] {
  return servers.map((server) => ({ ...server, state: 'planned' }));
}

/** `roles` is undefined while the servers are not read. */
export function liveDiagramNodes(
  servers: readonly ClassLabServer[],
  roles: FleetServerRoles | undefined,
): readonly DiagramNode[] {
  const nodes = presentIn(roles?.redisNodes ?? {});
  const members = presentIn(roles?.mongoMembers ?? {});
  const isAt = (server: ClassLabServer, { port }: { readonly port: number }): boolean =>
    server.address.endsWith(`:${port}`);

  return servers.map((server): DiagramNode => {
    const { name, kind, process } = server;
    const drawn = { name, kind, follows: null, state: process };
    if (kind !== 'redis' && kind !== 'mongod') return { ...drawn, role: null };
    const known: readonly (typeof nodes | typeof members)[number][] = kind === 'redis' ? nodes : members;
    const seen = known.find((one) => isAt(server, one));
    if (!seen) return { ...drawn, role: known.length > 0 ? 'outside' : 'unknown' };
    const isHeard = seen.presence === 'live' || seen.presence === 'late';
    const state = process === 'running' && !isHeard ? 'silent' : process;
    if ('memberId' in seen)
      return { ...drawn, state, role: MEMBER_ROLES[seen.state] ?? (isHeard ? 'changing' : 'unknown') };
    if (seen.role === 'primary') return { ...drawn, state, role: isDataBearingPrimary(seen) ? 'primary' : 'empty' };
    const primary = nodes.find(({ id }) => id === seen.primary);
    const follows = (primary && servers.find((other) => isAt(other, primary))?.name) ?? null;
    return { ...drawn, state, role: 'replica', follows };
  });
}

/** Each primary with its replicas under it; a node that follows nobody who is drawn stands alone. */
export function diagramNodesByShard(nodes: readonly DiagramNode[]): readonly (readonly DiagramNode[])[] {
  const redis = nodes.filter(({ kind }) => kind === 'redis');
  const heads = redis.filter(({ follows }) => !redis.some((other) => other.name === follows && other.follows === null));
  return heads.map((head) => [head, ...redis.filter((node) => node.follows === head.name && !heads.includes(node))]);
}

export function diagramPartOfNode({ kind, role }: DiagramNode): DiagramPart | undefined {
  if (kind === 'app') return 'apps';
  if (kind === 'nginx') return 'nginx';
  if (kind === 'redis' && (role === 'outside' || role === 'empty')) return 'redis-new';
  if (kind === 'redis') return role === 'replica' ? 'redis-replicas' : 'redis-primaries';
  if (kind === 'mongod') return role === 'primary' ? 'mongo-primary' : 'mongo-secondaries';
  return undefined;
}
