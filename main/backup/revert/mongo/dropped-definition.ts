// The indexes and options with which a dropped collection comes back: those before its first drop, without what was taken from it since.

import { comparableIndexes, diffCollectionMetadata } from '../../../servers/mongo/collections/metadata.ts';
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
  const old = (await collectionDefinitionAt(set, collection, first.position))!;
  const lacking: string[] = [];
  for (const { position } of kept) {
    const { indexes = [], options = {} } = (await collectionDefinitionAt(set, collection, position)) ?? {};
    for (const spec of indexes)
      if (!old.indexes.some((each) => comparableIndexes([each]) === comparableIndexes([spec])))
        lacking.push(String(spec['name']));
    for (const name of Object.keys(options)) {
      const only = (all: typeof options) => ({ indexes: [], options: name in all ? { [name]: all[name] } : {} });
      if (diffCollectionMetadata(only(options), only(old.options)).length > 0) lacking.push(name);
    }
  }
  // An operator may have dropped an index or changed a validator after an earlier run, and that is a later write too.
  const since = collection.changes.filter(
    ({ kind, position }) => !oldWins && position > lastDrop && (kind === 'dropIndexes' || kind === 'collMod'),
  );
  return { definition: since.reduce((known, change) => ({ ...known, ...redefine(known, change) }), old), lacking };
}
