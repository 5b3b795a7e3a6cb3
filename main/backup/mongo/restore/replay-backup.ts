// Brings the collections that were loaded from a backup to a later point in time: it surveys the oplog, replays it, and checks the result.

import type { Wording } from '../../../../shared/text.ts';
import { readInternalNamespaces } from '../../../servers/mongo/own-names.ts';
import type { CollectionManifest, UnreadableNamespace } from '../../set/manifest.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import type { ClusterTime } from '../../../../shared/backups/moment.ts';
import { namespaceOf, parseUserNamespace } from '../../../servers/mongo/collections/names.ts';
import { countsAtBackup, type DocumentCounts } from '../oplog/document-counts.ts';
import { readOplogPages } from '../oplog/entries.ts';
import { unknownCollection } from '../oplog/model/catalogue.ts';
import type { OpenOplogSlice } from '../oplog/open-slice.ts';
import type { ReplayCollectionState } from '../oplog/replay-point.ts';
import { replayOplog, type OplogReplayOptions, type OplogReplayResult } from '../oplog/replay.ts';
import { surveyOplog, type OplogSurvey, namespacesAcrossRenames } from '../oplog/survey.ts';
import { readCollectionMetadata } from './load-collection.ts';
import { isExcludedNamespace } from '../../../../shared/backups/stores/exclusion.ts';
import { errorPart } from '../../../kit/app-error.ts';

type PassedOn = 'client' | 'after' | 'only' | 'placeOf' | 'scratchName' | 'from' | 'onPoint' | 'signal';

export interface BackupReplayOptions extends Pick<OplogReplayOptions, PassedOn> {
  readonly set: OpenedBackup;
  /** Null for the oplog of a dump, which the set holds itself. */
  readonly slices: readonly OpenOplogSlice[] | null;
  readonly upTo: ClusterTime;
  readonly databases: readonly string[];
  /** Databases that were created after the backup are restored, too. */
  readonly everyDatabase: boolean;
  readonly loaded: readonly CollectionManifest[];
  /** What the backup could not read. */
  readonly missing: readonly UnreadableNamespace[];
  /** Why a collection could not be loaded. */
  readonly failureOf: (collection: CollectionManifest) => string | Wording | undefined;
  readonly lacksDocuments: (collection: CollectionManifest) => boolean;
  /** The numbers of documents after the set's own oplog. */
  readonly ownOplogCounts: DocumentCounts;
  /** Awaited before the first write, with the databases that the replay may write to. */
  readonly onSurveyed: (survey: OplogSurvey, databases: readonly string[]) => Promise<void>;
  readonly onProgress: (done: number, total: number) => void;
}

export interface BackupReplayResult extends OplogReplayResult, Pick<OplogSurvey, 'accountChanges'> {
  readonly operations: number;
}

/** Throws what `replayOplog` throws. */
export async function replayOnBackup(options: BackupReplayOptions): Promise<BackupReplayResult> {
  const { client, set, after, upTo, loaded, databases, everyDatabase, from } = options;
  const isOfDump = options.slices === null;
  const slices = options.slices ?? [set];
  const apart = new Set([
    ...(set.manifest.mongo?.apart ?? []).map(({ namespace }) => namespaceOf(parseUserNamespace(namespace))),
    ...loaded.filter((each) => isOfDump || options.lacksDocuments(each)).map(namespaceOf),
  ]);
  const start = countsAtBackup(set.manifest, loaded, options.ownOplogCounts, apart);
  const survey = await surveyOplog(readOplogPages(slices, upTo), after, start);
  const own = await readInternalNamespaces(client, survey.restores);
  const isWanted = (database: string): boolean =>
    databases.includes(database) || (everyDatabase && !own.hasDatabase(database));
  await options.onSurveyed(survey, [...survey.databases].filter(isWanted));

  const excluded = excludedFromReplay(set, survey);
  let operations = from?.operations ?? 0;
  const paced = slices.map((slice) => ({ ...slice, ...(set.pace && { pace: set.pace }) }));
  const result = await replayOplog({
    ...options,
    pages: readOplogPages(paced, upTo),
    survey,
    sourceVersion: set.manifest.mongo!.version,
    collections: [...excluded.unknown, ...(await collectionsAtBackup(options))],
    excluded,
    apart,
    isCountable: !isOfDump,
    isWanted,
    own,
    onOperations: (count) => options.onProgress((operations += count), Math.max(operations, survey.operations)),
  });
  return { ...result, operations, accountChanges: survey.accountChanges };
}

/**
 * No excluded name is restored, even if the oplog has all of its collection. One that is renamed to another name is followed, and is named as
 * left out if it is older than the backup.
 */
function excludedFromReplay({ manifest: { id, mongo } }: OpenedBackup, { renames }: OplogSurvey) {
  const { patterns, namespaces = [] } = mongo?.excluded ?? {};
  const has = (namespace: string): boolean => isExcludedNamespace(patterns, namespace);
  const followed = namespacesAcrossRenames(
    renames.flatMap(({ to }) => (has(to) ? [] : to)),
    renames,
  );
  const unknown = namespaces
    .filter((name) => followed.has(name))
    .map((name) => ({ ...unknownCollection(name), leftOut: errorPart('backup.excluded', { set: id, name }) }));
  return { has, followed, unknown };
}

async function collectionsAtBackup(options: BackupReplayOptions): Promise<readonly ReplayCollectionState[]> {
  const { set, loaded, missing, failureOf } = options;
  const define = async (each: CollectionManifest): Promise<ReplayCollectionState> => {
    const [{ database, name, type }, leftOut] = [each, failureOf(each)];
    return {
      ...(await readCollectionMetadata(set, each)),
      database,
      name,
      type,
      ...(leftOut !== undefined && { leftOut }),
    };
  };
  // Writes to a missing collection are passed over until it is dropped. Nobody knows the collections of a missing database.
  const leftOut = missing
    .filter(({ namespace }) => namespace.includes('.'))
    .map(({ namespace, reason }) => ({ ...unknownCollection(namespace), leftOut: reason }));
  return [...leftOut, ...(await Promise.all(loaded.map(define)))];
}
