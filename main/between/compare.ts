// Compares the live data of two connections. It only reads, on the primaries.

import type { ComparedSystem, Comparison, ComparisonRequest } from '../../shared/contract/compare.ts';
import { appError } from '../kit/app-error.ts';
import { mapConcurrently } from '../kit/at-once.ts';
import { Findings, type KeptKeys } from './findings.ts';
import { compareCollections } from './mongo/compare-collections.ts';
import { compareKeys } from './redis/compare-keys.ts';
import { areSameServers, requireSystem, type Side } from './side.ts';

export async function compareConnections(
  here: Side,
  other: Side,
  request: Omit<ComparisonRequest, 'profileId' | 'otherId'> & KeptKeys,
  signal: AbortSignal,
  onCompared: (compared: number) => void,
): Promise<Comparison> {
  const { what, collections, filter, otherNamespace, keys, database, otherDatabase } = request;
  const selected = { mongo: collections ?? filter ?? otherNamespace, redis: keys ?? database ?? otherDatabase };
  const all = ['mongo', 'redis'] as const;
  const named = all.filter((system) => what === system || selected[system] !== undefined);
  for (const system of named) requireSystem(system, here, other);
  const systems = named.length > 0 ? named : all.filter((system) => here[system] && other[system]);
  const names = { here: here.profile.name, other: other.profile.name };
  if (systems.length === 0) throw appError('bad_request', 'between.nothing-in-common', names);
  const areSame = await Promise.all(systems.map((system) => areSameServers(here, other, system)));
  const findings = new Findings(request.limit, onCompared);
  const compare = (system: ComparedSystem, stopped: AbortSignal): Promise<void> => {
    const options = { ...request, findings, signal: stopped };
    return system === 'redis' ? compareKeys(here, other, options) : compareCollections(here, other, options);
  };
  await mapConcurrently(systems, systems.length, compare, signal);
  return {
    ...findings.result(),
    ...names,
    sameServers: systems.filter((_system, index) => areSame[index]),
    oneSided: named.length > 0 ? [] : all.filter((system) => !here[system] !== !other[system]),
  };
}
