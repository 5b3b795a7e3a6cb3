// Puts uses that were recorded earlier on the map: those of the slow logs, the profiler and the last watch. Plans never get them, because
// a worker that has been stopped is still in the logs.

import {
  withoutIds,
  type Application,
  type DataGroup,
  type DataUse,
  type Inventory,
  type InventorySystem,
  type ObservedUse,
} from '../../../shared/model/apps/inventory.ts';
import { applicationId } from '../applications.ts';
import { keyGroupFinder } from '../key-groups.ts';

/** Older records may be of an application that has changed since. */
export const OBSERVED_WITHIN_MS = 86_400_000;

/**
 * The application behind a log entry, which has only a name and a host. Null where several fit, and for a client without a name that is
 * not connected.
 */
export function loggedApplication(
  system: InventorySystem,
  connected: readonly Application[],
  name: string,
  host: string,
): Application | null {
  const named = connected.filter((each) => each.role === 'application' && withoutIds(each.name) === withoutIds(name));
  const fitting = named.length === 1 && name !== '' ? named : named.filter(({ hosts }) => hosts.includes(host));
  if (named.length > 0 || name === '') return fitting.length === 1 ? fitting[0]! : null;
  const client = { role: 'application', name: withoutIds(name), driver: '', user: '' } as const;
  const id = applicationId(system, client);
  return { id, system, ...client, hosts: host === '' ? [] : [host], clients: 0, connections: 0 };
}

export function distinctUses(uses: readonly ObservedUse[]): readonly ObservedUse[] {
  const idOf = ({ application, database, on, isTaking }: ObservedUse): string =>
    JSON.stringify([application.id, database, on, isTaking]);
  return [...new Map(uses.map((use) => [idOf(use), use])).values()];
}

/** An application that is no longer connected is listed with no connections. */
export function withObservedUses<Read extends Pick<Inventory, 'applications' | 'groups'>>(
  inventory: Read,
  observed: readonly ObservedUse[],
): Read {
  const applications = [...inventory.applications];
  const keysOf = keyGroupFinder(inventory.groups);
  const groupOf = ({ application, database, on }: ObservedUse): DataGroup | undefined =>
    application.system === 'redis'
      ? keysOf(database, Buffer.from(on.replaceAll(/\\(.)/g, '$1')))
      : inventory.groups.find(({ system, members }) => system === 'mongo' && members.includes(on));

  function listed(seen: Application): Application {
    // A log does not tell the driver and the user, which are part of an id.
    const isSame = ({ system, name, driver, connections }: Application): boolean =>
      system === seen.system && name === seen.name && name !== '' && connections === 0 && (!driver || !seen.driver);
    const known = applications.find(({ id }) => id === seen.id) ?? applications.find(isSame);
    return known ?? applications[applications.push({ ...seen, clients: 0, connections: 0 }) - 1]!;
  }

  const byGroup = Map.groupBy(distinctUses(observed), groupOf);
  const groups = inventory.groups.map((group) => {
    const uses = new Map(group.usedBy.map((use) => [use.application, use]));
    for (const { application, isTaking } of byGroup.get(group) ?? []) {
      const { id } = listed(application);
      const live = uses.get(id);
      const isConsumer = (isTaking && group.purpose === 'queue') || (live?.isSeen === true && live.as === 'consumer');
      const as: DataUse['as'] = isConsumer ? 'consumer' : 'client';
      uses.set(id, { application: id, as, isSeen: true, connections: live?.connections ?? 0 });
    }
    return { ...group, usedBy: [...uses.values()] };
  });
  return { ...inventory, applications, groups };
}
