// Compares what a replay of the saved writes gives with the full backup that was taken at its end.

import type { MongoRestorePoint } from '../../../shared/model/coverage.ts';
import type { ShardReplayPlan } from '../../../shared/model/redis-coverage.ts';
import { inBothLanguages, bidiIsolate, type Wording } from '../../../shared/text.ts';
import { appError, errorPart } from '../../kit/app-error.ts';
import { namespaceOf, isInAdminDatabase } from '../../servers/mongo/collections/names.ts';
import { canReadBackupVersion } from '../../servers/mongo/collections/needed-version.ts';
import { withMongoErrors } from '../../servers/mongo/errors.ts';
import type { RunContext } from '../context.ts';
import { sideBySideNamespace, shortRestoreId } from '../mongo/in-place/restore-names.ts';
import { compareDatabases } from '../mongo/restore/compare-databases.ts';
import { readCollectionDigest } from '../mongo/restore/load-collection.ts';
import { openShardHistories } from '../recovery/planner.ts';
import { incompleteNamespaces, replayedCollections } from '../restore/run/journal.ts';
import { removeReplayedBackup, replayFullShardHistories } from '../scratch/replay-redis.ts';
import { CollectionManifest } from '../set/manifest.ts';
import type { OpenedBackup } from '../set/open-set.ts';
import { NO_RATE_LIMIT } from '../workers/pace.ts';
import { compareRdbs } from './compare-rdbs.ts';
import { drillResourceNeeds } from './resource-needs.ts';
import { isExcludedNamespace } from '../../../shared/backups/stores/exclusion.ts';

export interface ReplayComparison {
  /** Documents or keys. */
  readonly count: number;
  /** Keys of which only existence and expiry were compared. */
  readonly uncompared?: number;
  readonly differences: readonly Wording[];
}

export async function compareRedisReplay(
  context: RunContext,
  set: OpenedBackup,
  from: string,
  shards: readonly ShardReplayPlan[],
  replayOn?: string,
): Promise<ReplayComparison> {
  const { backups, signal, runId } = context;
  if (set.manifest.redis!.shards.some(({ snapshotFile }) => snapshotFile))
    throw appError('limited', 'backup.snapshot-unread');
  const sized = shards.map((shard) => ({
    ...shard,
    ranges: [],
    bytes: (shard.pieces.at(-1)?.to ?? shard.offset) - shard.offset,
  }));
  try {
    const histories = await openShardHistories(backups, from, sized, { signal });
    const replayed = await replayFullShardHistories(context, histories, runId, replayOn, {
      timedUpToMs: set.manifest.startedMs,
    });
    const { keys, uncompared, different } = await compareRdbs(set, replayed, signal);
    return {
      count: keys,
      uncompared,
      differences: different.map((name) => inBothLanguages((language) => bidiIsolate(name, language))),
    };
  } finally {
    await removeReplayedBackup(context, runId);
  }
}

/** Throws `not_found` or `limited`. */
export async function requireScratchMongoFor({ scratch }: RunContext, { manifest }: OpenedBackup): Promise<void> {
  const [{ version, oplog }, { mongo: here }] = [
    manifest.mongo!,
    await scratch.versions({ mongo: true, redis: false }),
  ];
  if (!canReadBackupVersion(here!, version))
    throw appError('not_found', 'backup.replay-needs-server', {
      wanted: `MongoDB ${version}`,
      here: here!,
      setting: 'MARSAD_MONGOD',
    });
  const { diskBytes: once, memoryBytes } = drillResourceNeeds({ ...manifest, redis: null });
  const diskBytes = oplog ? 2 * once : once;
  const { diskBytes: freeDisk, memoryBytes: freeMemory } = await scratch.room();
  if (freeDisk < diskBytes || freeMemory < memoryBytes)
    throw appError('limited', 'backup.replay-needs-room', { diskBytes, memoryBytes, freeDisk, freeMemory });
}

/** `inside`: the run that has replayed up to `set` on a scratch server. `restoreSet` restores the set itself there too, by another run. */
export async function compareReplayedCollections(
  inside: RunContext,
  set: OpenedBackup,
  point: MongoRestorePoint,
  restoreSet: () => Promise<RunContext>,
): Promise<ReplayComparison> {
  const { mongo } = set.manifest;
  const earlier = (await inside.backups.manifestOf(point.set.id)).mongo!;
  // Neither backup claims to hold these as they were at its moment.
  const unclaimed = new Set(
    [mongo!, earlier].flatMap(({ apart, missing = [] }) => [...apart, ...missing]).map(({ namespace }) => namespace),
  );
  const isClaimed = (each: Pick<CollectionManifest, 'database' | 'name'>): boolean =>
    !unclaimed.has(namespaceOf(each)) &&
    !unclaimed.has(each.database) &&
    ![mongo!, earlier].some(({ excluded }) => isExcludedNamespace(excluded?.patterns, namespaceOf(each)));
  const inSet = mongo!.collections.filter((each) => !isInAdminDatabase(each) && isClaimed(each));
  const collections = await withContents(inSet, restoreSet);
  const found = await withMongoErrors(errorPart('drill.server'), () =>
    compareDatabases({
      client: inside.mongo!.client(),
      set,
      collections,
      placeOf: (collection) => sideBySideNamespace(shortRestoreId(inside.runId), collection),
      incomplete: new Set(incompleteNamespaces(inside)),
      pace: NO_RATE_LIMIT,
      signal: inside.signal,
      onDocuments: () => undefined,
    }),
  );
  const names = new Set(inSet.map(namespaceOf));
  const extra = (replayedCollections(inside) ?? []).filter((each) => isClaimed(each) && !names.has(namespaceOf(each)));
  return {
    count: collections.reduce((sum, { documents }) => sum + documents, 0),
    differences: [
      ...found.map(({ kind, where }) => errorPart(`drill.${kind}`, { where })),
      ...extra.map((each) => errorPart('backup.only-in-replay', { where: namespaceOf(each) })),
    ],
  };
}

/** A collection that was written to during a long backup has no hash in the manifest. It gets one by restoring the backup as well. */
async function withContents(
  collections: readonly CollectionManifest[],
  restoreSet: () => Promise<RunContext>,
): Promise<readonly CollectionManifest[]> {
  if (!collections.some(({ replay }) => replay)) return collections;
  const inside = await restoreSet();
  const reading = {
    client: inside.mongo!.client(),
    pace: NO_RATE_LIMIT,
    signal: inside.signal,
    onDocuments: () => undefined,
  };
  const hashed: CollectionManifest[] = [];
  for (const { replay, ...collection } of collections) {
    const at = sideBySideNamespace(shortRestoreId(inside.runId), collection);
    hashed.push({ ...collection, ...(replay && (await readCollectionDigest({ ...reading, collection, at }))) });
  }
  return hashed;
}
