// Says which collections a restore of MongoDB loads, and under which names they wait until they are put in place.

import type { MongoClient } from 'mongodb';
import { clusterTimeToMs } from '../../../../shared/backups/moment.ts';
import { appError } from '../../../kit/app-error.ts';
import { collectionExpiryOf } from '../../../servers/mongo/collections/expiry.ts';
import {
  readCollectionsByName,
  readCollectionsOfDatabases,
} from '../../../servers/mongo/collections/list-collections.ts';
import { namespaceOf, parseNamespace, isInAdminDatabase } from '../../../servers/mongo/collections/names.ts';
import { createCollection } from '../../../servers/mongo/collections/create-and-drop.ts';
import { MAJORITY_WRITE_CONCERN } from '../../../servers/mongo/majority.ts';
import type { RunContext } from '../../context.ts';
import { collectionDataFiles } from '../../mongo/collections/data-files.ts';
import { viewDefinition } from '../../mongo/in-place/put-in-place.ts';
import {
  sideBySideNamespace,
  scratchCollectionName,
  shortRestoreId,
  stagingCollectionName,
  type TypedNamespace,
} from '../../mongo/in-place/restore-names.ts';
import type { RestoredCollection, RestoredRecord } from '../../mongo/in-place/restored-record.ts';
import { readCollectionMetadata, type RestoreTargetNamespace } from '../../mongo/restore/load-collection.ts';
import { type CollectionManifest, Manifest } from '../../set/manifest.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import { openThrottledBackup } from '../../stores/planned-copy.ts';
import {
  isUnrenamableCollection,
  collectionsToRestore,
  missingFromBackup,
  restoreTargetNamespace,
  type RestoredCollectionSpec,
  type RestorePlanData,
} from '../plan/choice.ts';
import {
  incompleteNamespaces,
  isCollectionSkipped,
  namespacesToReplay,
  replayedCollections,
  finishedCollections,
} from './journal.ts';
import { withRenamedSources } from './renamed-view.ts';
import { withSuspendedTtl } from './ttl.ts';
import { mapSideBySide } from '../../../servers/mongo/wire/distance.ts';

export interface MongoRestoreContext {
  readonly client: MongoClient;
  readonly set: OpenedBackup;
  /** All that is read of the set, views too. */
  readonly loaded: readonly CollectionManifest[];
  /** Those with documents first, then time series; views are made last of all. */
  readonly stored: readonly CollectionManifest[];
  /** In place: those that are made under their own names, at the end. */
  readonly direct: readonly CollectionManifest[];
  readonly views: readonly CollectionManifest[];
  readonly id: string;
  readonly inPlace: boolean;
  /** What there is once all of it is loaded: as in the set, or as the oplog left it. */
  readonly made: readonly RestoredCollectionSpec[];
  /** What it is called in the end. */
  targetOf(collection: RestoreTargetNamespace): RestoreTargetNamespace;
  sideOf(collection: TypedNamespace): RestoreTargetNamespace;
}

export async function openMongoRestoreContext(
  context: RunContext,
  data: RestorePlanData,
): Promise<MongoRestoreContext> {
  const mongo = data.mongo!;
  const set = await openThrottledBackup(context, data);
  const id = shortRestoreId(context.runId);
  const inPlace = mongo.mode === 'in-place';
  const needed = namespacesToReplay(context);
  const all = collectionsToRestore(set.manifest, needed ? { ...mongo, only: needed } : mongo);
  // A replay needs them under side names, too. They are copied from there.
  const isDirect = (collection: CollectionManifest): boolean =>
    inPlace && !mongo.replay && !collection.replay && isUnrenamableCollection(collection);
  const loaded = all.filter((collection) => !isDirect(collection));
  return {
    client: context.mongo!.client(),
    set,
    made: (
      replayedCollections(context) ??
      loaded.map((each) => {
        let read: ReturnType<typeof readCollectionMetadata> | undefined;
        return { ...each, metadata: () => (read ??= readCollectionMetadata(set, each)) };
      })
    )
      .filter((collection) => !isCollectionSkipped(context, collection))
      .map((collection) => withRenamedSources(mongo, withSuspendedTtl(context, collection))),
    loaded,
    stored: loaded.filter(({ type }) => type !== 'view'),
    direct: all.filter(isDirect),
    views: all.filter(({ type }) => type === 'view'),
    id,
    inPlace,
    targetOf: (collection) => restoreTargetNamespace(mongo, collection),
    sideOf(collection) {
      const target = { ...collection, ...restoreTargetNamespace(mongo, collection) };
      return inPlace
        ? { database: target.database, name: stagingCollectionName(id, target) }
        : sideBySideNamespace(id, target);
    },
  };
}

/** In place a view is only tried, under a name that no collection waits under: what a server refuses must not hold up the exchange. */
export async function createStagedView(
  { client, id, inPlace, sideOf }: MongoRestoreContext,
  view: RestoredCollectionSpec,
): Promise<void> {
  const side = sideOf(view);
  const to = inPlace ? { ...side, name: scratchCollectionName(id) } : side;
  if (!(await readCollectionsByName(client, to.database, to.name)).has(to.name))
    await createCollection(client, to, await view.metadata());
  if (inPlace) await client.db(to.database).command({ drop: to.name, ...MAJORITY_WRITE_CONCERN });
}

/** By their identities the restored collections are known again, whatever they are called by then. */
export async function buildRestoredRecord(
  context: RunContext,
  { set, mongo }: RestorePlanData,
  work: MongoRestoreContext,
): Promise<RestoredRecord> {
  const { client, id, made, targetOf: finallyAt, sideOf } = work;
  const upTo = mongo!.replay?.upTo ?? work.set.manifest.mongo!.clusterTime;
  const isRecorded = (each: RestoredCollectionSpec): boolean =>
    !isCollectionSkipped(context, each) && !(work.inPlace && isUnrenamableCollection(each));
  const recorded = made.filter(isRecorded);
  const names = await readCollectionsOfDatabases(
    client,
    recorded.map((each) => sideOf(each).database),
  );
  const compared = finishedCollections(context);
  const describe = async (collection: RestoredCollectionSpec): Promise<RestoredCollection> => {
    const side = sideOf(collection);
    const found = names.get(side.database)!.get(side.name);
    const isView = collection.type === 'view';
    if (!isView && !found) {
      const where = `${side.database}.${side.name}`;
      throw appError('conflict', 'backup.gone-before-finished-somebody-dropped', { where });
    }
    const expiry = isView || work.inPlace ? null : collectionExpiryOf(await collection.metadata());
    return {
      ...finallyAt(collection),
      restored: isView
        ? { type: 'view', definition: viewDefinition((await collection.metadata()).options) }
        : collection.type === 'timeseries'
          ? { type: 'timeseries' }
          : { type: 'collection', uuid: found?.uuid ?? null },
      documents: isView
        ? null
        : (compared.get(namespaceOf(collection)) ??
          (await client.db(side.database).collection(side.name).estimatedDocumentCount())),
      ...(expiry && { expiry }),
    };
  };
  const collections = await mapSideBySide(client, recorded, 1, describe);
  const lacking = incompleteNamespaces(context).map((namespace) => namespaceOf(finallyAt(parseNamespace(namespace))));
  const notInSet = missingFromBackup(work.set.manifest, mongo!).map(({ namespace }) => namespace);
  const incomplete = [...new Set([...lacking, ...notInSet])];
  return {
    id,
    set,
    momentMs: upTo === null ? work.set.manifest.startedMs : clusterTimeToMs(upTo),
    restoredMs: context.clock.now(),
    by: context.operator,
    collections,
    ...(incomplete.length > 0 && { incomplete }),
  };
}

/** The paths of the files that the restore reads, and of the RDBs among them. */
export function filesToRestore(
  manifest: Manifest,
  { mongo, redis }: Pick<RestorePlanData, 'mongo' | 'redis'>,
): Record<'used' | 'shards', ReadonlySet<string | undefined>> {
  const shards = new Set(redis && !redis.time ? manifest.redis?.shards.map(({ file }) => file) : []);
  const used = new Set([
    ...(mongo
      ? [
          ...collectionsToRestore(manifest, mongo),
          ...(mongo.accounts ? (manifest.mongo?.collections.filter(isInAdminDatabase) ?? []) : []),
        ].flatMap((each) => [each.metadataFile, ...collectionDataFiles(each).map(({ file }) => file)])
      : []),
    ...(mongo?.replay?.isOfDump ? [manifest.mongo?.dump?.oplog?.file] : []),
    ...(mongo?.hasOplog ? (manifest.mongo?.oplog?.parts ?? []).map(({ file }) => file) : []),
    ...shards,
  ]);
  return { used, shards };
}
