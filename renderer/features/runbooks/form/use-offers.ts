// What the fields of a form can be set to now: the fleet and the backup stores, live, only as far as the fields ask for them.

import type { BackupsState } from '../../../../shared/model/backup.ts';
import type { FleetState } from '../../../../shared/model/fleet.ts';
import type { Profile } from '../../../../shared/model/profile.ts';
import type { ParameterField } from '../../../../shared/model/run.ts';
import { useStream } from '../../../stores/use-stream.ts';
import {
  collectionOptions,
  memberOptions,
  nodeOptions,
  replicaGroups,
  setOptions,
  storeOptions,
  unfinishedOptions,
  valueOfServer,
} from './field-options.ts';
import type {
  CollectionOption,
  MemberOption,
  NodeOption,
  ReplicaGroup,
  SetOption,
  StoreOption,
  UnfinishedOption,
} from './field-options.ts';

/** Null: not read yet. */
export interface Offers {
  readonly replicas: readonly ReplicaGroup[] | null;
  readonly nodes: readonly NodeOption[] | null;
  readonly members: readonly MemberOption[] | null;
  readonly collections: readonly CollectionOption[] | null;
  readonly sets: readonly SetOption[] | null;
  readonly stores: readonly StoreOption[] | null;
  readonly unfinished: readonly UnfinishedOption[] | null;
}

export function useOffers(profileId: string): Offers {
  const fleet = useStream('fleet.watch', { profileId }, ({ data }) => data);
  const backups = useStream('backups.watch', { profileId }, ({ data }) => data);
  return offersOf(fleet, backups);
}

function offersOf(fleet: FleetState | undefined, backups: BackupsState | undefined): Offers {
  return {
    replicas: fleet === undefined ? null : replicaGroups(fleet),
    nodes: fleet === undefined ? null : nodeOptions(fleet),
    members: fleet === undefined ? null : memberOptions(fleet),
    collections: fleet === undefined ? null : collectionOptions(fleet),
    sets: backups === undefined ? null : setOptions(backups.sets),
    stores: backups === undefined ? null : storeOptions(backups.stores),
    unfinished: backups === undefined ? null : unfinishedOptions(backups.stores),
  };
}

/** A worker cannot reach the folders of this machine. */
export function inBuckets(offers: Offers, { stores }: Profile): Offers {
  const isBucket = (storeId: string): boolean => stores.some(({ id, kind }) => id === storeId && kind === 's3');
  return { ...offers, stores: offers.stores?.filter(({ value }) => isBucket(value)) ?? null };
}

/** The value a field offers for what a link asks for: a server may be named by its address, too. */
export function offeredValue({ kind }: ParameterField, asked: string, { replicas, nodes, members }: Offers): string {
  if (kind === 'redis-replica')
    return valueOfServer(
      (replicas ?? []).flatMap((group) => group.replicas),
      asked,
    );
  if (kind === 'redis-node' || kind === 'redis-primary') return valueOfServer(nodes ?? [], asked);
  return kind === 'mongo-member' ? valueOfServer(members ?? [], asked) : asked;
}

/** The values a field offers; undefined where anything may be typed or where they are not read yet. */
export function valuesOf(field: ParameterField, offers: Offers): readonly string[] | undefined {
  switch (field.kind) {
    case 'redis-replica':
      return offers.replicas?.flatMap((group) => group.replicas.map((replica) => replica.value));
    case 'redis-node':
      return offers.nodes?.map((node) => node.value);
    case 'redis-primary':
      return offers.nodes?.filter(({ role }) => role === 'primary').map((node) => node.value);
    case 'mongo-member':
      return offers.members?.map((member) => member.value);
    case 'mongo-database':
      return offers.collections?.map(({ database }) => database);
    case 'mongo-collection':
      return offers.collections?.map((collection) => collection.value);
    case 'backup-set':
      return offers.sets?.map((set) => set.value);
    case 'backup-unfinished':
      return offers.unfinished?.map((unfinished) => unfinished.value);
    case 'backup-store':
      return offers.stores?.map((store) => store.value);
    case 'choice':
      return field.choices?.map((choice) => choice.value);
    default:
      return undefined;
  }
}
