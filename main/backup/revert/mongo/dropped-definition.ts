// The indexes and options with which a dropped collection comes back: those before its first drop, without what was taken from it since.

import {
  comparableIndexes,
  diffCollectionMetadata,
  type CollectionMetadata,
} from '../../../servers/mongo/collections/metadata.ts';
import { redefine, type CollectionDefinition } from '../../mongo/oplog/model/catalogue.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import { collectionDefinitionAt, type CommittedChange, type TrackedCollection } from './collection-tracker.ts';

interface SelectedDrops {
  readonly first: CommittedChange;
  /** The later drops of collections of that name whose documents are no part of the mistake. */
  readonly kept: readonly CommittedChange[];
  /** The position of the last selected drop. */
  readonly lastDrop: number;
  readonly oldWins: boolean;
}

/** `lacking` names the indexes and options that only those later collections had. */
export async function definitionToRecreate(
  set: OpenedBackup,
  collection: TrackedCollection,
  { first, kept, lastDrop, oldWins }: SelectedDrops,
): Promise<{ readonly definition: CollectionDefinition; readonly lacking: readonly string[] }> {
  const before = async ({ position }: CommittedChange): Promise<CollectionMetadata> =>
    (await collectionDefinitionAt(set, collection, position)) ?? { indexes: [], options: {} };
  let definition = (await collectionDefinitionAt(set, collection, first.position))!;
  const lacking: string[] = [];
  for (const drop of kept) lacking.push(...namesThatDiffer(await before(drop), definition));
  // An operator may have dropped an index or changed a validator that an earlier run brought back, and that is a later write too. One of
  // the same name that the application had made says nothing about the old one.
  for (const change of collection.changes.filter(({ position }) => !oldWins && position > lastDrop)) {
    if (change.kind !== 'dropIndexes' && change.kind !== 'collMod') continue;
    const changed = namesThatDiffer(definition, redefine(definition, change));
    const others = namesThatDiffer(definition, await before(change));
    if (changed.length > 0 && !changed.some((name) => others.includes(name)))
      definition = { ...definition, ...redefine(definition, change) };
  }
  return { definition, lacking };
}

/** The indexes and options of `own` that `other` lacks, or defines in another way. */
function namesThatDiffer(own: CollectionMetadata, other: CollectionMetadata): readonly string[] {
  const only = ({ options }: CollectionMetadata, name: string): CollectionMetadata => ({
    indexes: [],
    options: name in options ? { [name]: options[name] } : {},
  });
  const specs = new Set(other.indexes.map((spec) => comparableIndexes([spec])));
  return [
    ...own.indexes.filter((spec) => !specs.has(comparableIndexes([spec]))).map(({ name }) => String(name)),
    ...Object.keys(own.options).filter((name) => diffCollectionMetadata(only(own, name), only(other, name)).length > 0),
  ];
}
