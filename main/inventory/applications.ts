// Joins single connections into applications, and what they hold into a short list.

import {
  withoutIds,
  type Application,
  type DataUse,
  type Hold,
  type InventorySystem,
} from '../../shared/model/apps/inventory.ts';

export interface ClientConnection extends Pick<Application, 'role' | 'name' | 'driver' | 'user'> {
  readonly server: string;
  readonly host: string;
  /** True for the one connection that stands for its client on this server. */
  readonly isClient: boolean;
}

export function applicationId(
  system: InventorySystem,
  { role, name, driver, user }: Pick<Application, 'role' | 'name' | 'driver' | 'user'>,
): string {
  return [system, role, ...(role === 'application' ? [withoutIds(name), driver] : []), user].join('|');
}

/** Applications come first, those with the most connections at the top. */
export function joinApplications(
  system: InventorySystem,
  connections: readonly ClientConnection[],
): readonly Application[] {
  const applications = [...Map.groupBy(connections, (each) => applicationId(system, each))].map(([id, own]) => {
    const { role, name, driver, user } = own[0]!;
    const clients = Map.groupBy(
      own.filter(({ isClient }) => isClient),
      ({ server }) => server,
    );
    return {
      id,
      system,
      role,
      name: role === 'application' ? (own.every((each) => each.name === name) ? name : withoutIds(name)) : '',
      driver: role === 'application' ? driver : '',
      user,
      hosts: [...new Set(own.map(({ host }) => host))].toSorted(),
      clients: Math.max(1, ...[...clients.values()].map(({ length }) => length)),
      connections: own.length,
    };
  });
  const rank = ({ role }: Application): number => Number(role !== 'application');
  return applications.toSorted(
    (a, b) => rank(a) - rank(b) || b.connections - a.connections || a.id.localeCompare(b.id),
  );
}

export function joinHolds(holds: readonly Hold[]): readonly Hold[] {
  const same = Map.groupBy(holds, ({ kind, application, on }) => JSON.stringify([kind, application, on]));
  return [...same.values()].map((own) => ({ ...own[0]!, count: own.reduce((sum, { count }) => sum + count, 0) }));
}

export interface ConnectionUse extends Omit<DataUse, 'connections'> {
  readonly connection: string;
}

/** One use for each application: the strongest that any of its connections shows. */
export function joinUses(uses: readonly ConnectionUse[]): readonly DataUse[] {
  const strength = ({ as, isSeen }: ConnectionUse): number => 2 * Number(as === 'consumer') + Number(isSeen);
  return [...Map.groupBy(uses, ({ application }) => application).values()].map((own) => {
    const { application, as, isSeen } = own.reduce((a, b) => (strength(b) > strength(a) ? b : a));
    const connections = new Set(own.filter((each) => each.as === as).map(({ connection }) => connection)).size;
    return { application, as, isSeen, connections };
  });
}
