// Removes what a restore has made beside the user's collections.

import type { MongoClient } from 'mongodb';
import { appError } from '../../../kit/app-error.ts';
import {
  readCollectionsByName,
  readCollectionsOfDatabases,
} from '../../../servers/mongo/collections/list-collections.ts';
import { MAJORITY_WRITE_CONCERN } from '../../../servers/mongo/majority.ts';
import type { RunContext } from '../../context.ts';
import type { LeftoverCollection } from '../../mongo/in-place/find-restored.ts';
import { shortRestoreId, sideBySideDatabase } from '../../mongo/in-place/restore-names.ts';
import { clearRestoredRecord } from '../../mongo/in-place/restored-record.ts';
import type { Namespace } from '../../../servers/mongo/collections/names.ts';
import { isRefused } from '../../../servers/mongo/errors.ts';
import { parseRestoreCollectionName, type RestoreCollectionName } from '../../../servers/mongo/own-names.ts';
import { recordedCutOverRenames } from '../../mongo/in-place/cut-over.ts';
import { restoreTargetDatabases, type RestorePlanData } from '../plan/choice.ts';
import { databasesOfReplay } from './journal.ts';
import { mapSideBySide } from '../../../servers/mongo/wire/distance.ts';

/**
 * Drops what this run has made and nobody has used yet. What it made beside stays once it is compared and indexed; in place, all of
 * it stays from the first exchange of names: clients may have written to it since, so it goes only by `backup.release`.
 */
export async function dropStagingCollections(context: RunContext, data: RestorePlanData): Promise<void> {
  const [client, id] = [context.mongo!.client(), shortRestoreId(context.runId)];
  if (data.mongo!.mode === 'beside') {
    if (context.recorded('mongo-indexed') === true) return;
    const databases = [...new Set([...restoreTargetDatabases(data.mongo!), ...databasesOfReplay(context)])];
    await mapSideBySide(client, databases, 1, (name) => dropSideBySideDatabase(client, sideBySideDatabase(id, name)));
    return;
  }
  if (recordedCutOverRenames(context) !== undefined) return;
  await mapSideBySide(client, await listWorkingCollections(data, client, id, 'side'), 1, ({ database, name }) =>
    client.db(database).command({ drop: name, ...MAJORITY_WRITE_CONCERN }),
  );
  await clearRestoredRecord(client, id);
}

/** The role `restore` may drop collections and no database; one without collections is none. */
export async function dropSideBySideDatabase(client: MongoClient, database: string): Promise<void> {
  const db = client.db(database);
  const names = [...(await readCollectionsByName(client, database)).keys()];
  if (names.length === 0) return;
  try {
    await db.dropDatabase(MAJORITY_WRITE_CONCERN);
  } catch (error) {
    if (!isRefused(error)) throw error;
    for (const name of names.filter((each) => !each.startsWith('system.')))
      await db.command({ drop: name, ...MAJORITY_WRITE_CONCERN });
  }
}

/** `side`: the staged collections of this restore. `before`: those that it has replaced. */
export async function listWorkingCollections(
  { mongo }: RestorePlanData,
  client: MongoClient,
  id: string,
  kind: RestoreCollectionName['kind'],
): Promise<readonly Namespace[]> {
  const isOwn = (name: string): boolean => {
    const working = parseRestoreCollectionName(name);
    return working?.kind === kind && working.id === id;
  };
  const all = await readCollectionsOfDatabases(client, restoreTargetDatabases(mongo!));
  return [...all].flatMap(([database, names]) => [...names.keys()].filter(isOwn).map((name) => ({ database, name })));
}

/** Nothing to do where an interrupted release did it already; what bears the name since then was never listed. */
export async function dropLeftoverCollection(
  client: MongoClient,
  { database, name, uuid }: LeftoverCollection,
): Promise<void> {
  const there = (await readCollectionsByName(client, database, name)).get(name);
  if (there === undefined) return;
  if (there.uuid !== uuid) throw appError('conflict', 'backup.another-collection-than-one-listed', { database, name });
  await client.db(database).command({ drop: name, ...MAJORITY_WRITE_CONCERN });
}
