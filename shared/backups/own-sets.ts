// Several deployments may share a store. The backups of staging say nothing about production.

import { formatAddress } from '../address.ts';
import type { BackupSet, BackupsState } from '../model/backup.ts';
import type { FleetState } from '../model/fleet.ts';
import type { Profile } from '../model/profile.ts';

export type DeploymentServers = Pick<FleetState, 'profile' | 'mongoMembers' | 'redisNodes'>;

/** The sets of this connection, and those that another connection or console took of the same servers, as far as a set names them. */
export function backupsOfDeployment({ sets }: BackupsState, state: DeploymentServers): readonly BackupSet[] {
  return ownSets(Object.values(sets), state.profile.id, () =>
    [...Object.values(state.mongoMembers), ...Object.values(state.redisNodes)].map(formatAddress),
  );
}

/** The same without a reading of the servers: they are known from the seeds, and from this connection's own sets. */
export function backupsOfConnection(
  { sets }: BackupsState,
  { id, redis, mongo }: Pick<Profile, 'id' | 'redis' | 'mongo'>,
): readonly BackupSet[] {
  const all = Object.values(sets);
  return ownSets(all, id, () => [
    ...(redis?.seeds ?? []),
    ...(mongo?.seeds ?? []),
    ...all.flatMap(({ profileId, sources = [] }) => (profileId === id ? sources : [])),
  ]);
}

function ownSets(all: readonly BackupSet[], id: string, addresses: () => readonly string[]): readonly BackupSet[] {
  const isOwn = ({ profileId, sources }: BackupSet): boolean => profileId === id || !sources;
  if (all.every(isOwn)) return all;
  const servers = new Set(addresses());
  return servers.size === 0 ? all : all.filter((set) => isOwn(set) || set.sources!.some((one) => servers.has(one)));
}
