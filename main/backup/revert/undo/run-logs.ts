// Begins, finds and removes the undo logs of all runs but reverts. A log lies in a store of its connection, or else in a private folder on this
// machine, so that a change never waits for a store.

import type { z } from 'zod';
import { DATABASE_KINDS } from '../../../../shared/backups/annotations.ts';
import { AppError } from '../../../../shared/errors.ts';
import { UNDO_KEPT_MS } from '../../../../shared/model/runs/undo.ts';
import type { BackupCatalogue } from '../../catalogue.ts';
import { createFolderObjectStore } from '../../stores/folder.ts';
import type { ObjectStore } from '../../stores/object-store.ts';
import { requireDiskSpace } from '../../stores/room.ts';
import { inRecognisedStore } from '../../stores/store-answers.ts';
import { beganMs, readHeader, removeUndoLog, type Header, type UndoLogName } from './revert-logs.ts';
import { HEADER, UndoLog } from './undo-log.ts';

const FOLDER = 'undo';

export interface RunLog {
  readonly log: UndoLog;
  readonly objects: ObjectStore;
  readonly folder: string;
}

const folderOf = ({ runId, database }: Omit<UndoLogName, 'profileId'>): string => `${FOLDER}/${runId}/${database}`;

const privateFolder = (dataFolder: string): ObjectStore =>
  createFolderObjectStore({ folder: dataFolder, makesParents: true });

/** Runs `work` in the first place that works and has room. If none does, it throws the error of the private folder. */
async function inFirstPlace<Result>(
  backups: BackupCatalogue,
  { runId, bytes }: { readonly runId: string; readonly bytes: number },
  work: (objects: ObjectStore, key: z.infer<typeof Header>['key']) => Promise<Result>,
): Promise<Result> {
  // Without its key, a connection that encrypts its backups must get no readable data into its stores.
  const key = backups.storeIds.length > 0 ? await backups.keys.create(runId).catch(unlessAppError) : undefined;
  const stores = key === undefined ? [] : await Promise.all(backups.storeIds.map((id) => backups.find(id)));
  for (const { id } of stores.toSorted((a, b) => Number(a.objects.isRemote) - Number(b.objects.isRemote))) {
    const done = await backups
      .probe(id, async (store) => {
        if (store.objects.isRemote) await store.objects.stat('probe');
        else await requireDiskSpace((await store.workFolder()).folder, bytes);
        return { result: await work(store.objects, key!) };
      })
      .catch(unlessAppError);
    if (done) return done.result;
  }
  await requireDiskSpace(backups.dataFolder, bytes);
  return work(privateFolder(backups.dataFolder), key ?? null);
}

function unlessAppError(error: unknown): undefined {
  if (!(error instanceof AppError)) throw error;
}

/** Returns where a log of that size would go. Throws `limited` if there is no room. */
export function placeOfRunLog(backups: BackupCatalogue, bytes: number): Promise<string> {
  return inFirstPlace(backups, { runId: FOLDER, bytes }, async ({ location }) => `${location}/${FOLDER}`);
}

export function beginRunLog(
  backups: BackupCatalogue,
  name: UndoLogName,
  bytes: number,
  nowMs: number,
): Promise<RunLog> {
  return inFirstPlace(backups, { runId: name.runId, bytes }, async (objects, key) => {
    const header: z.infer<typeof Header> = { version: 1, profileId: name.profileId, key };
    await objects.put(`${folderOf(name)}/${HEADER}`, JSON.stringify(header));
    // A store that forbids deletions still takes the log.
    await removeExpiredRunLogs(objects, nowMs).catch(unlessAppError);
    return opened(backups, objects, name, key);
  });
}

async function opened(
  { keys }: BackupCatalogue,
  objects: ObjectStore,
  name: UndoLogName,
  key: z.infer<typeof Header>['key'],
): Promise<RunLog> {
  const [folder, setId] = [folderOf(name), name.runId];
  return { objects, folder, log: new UndoLog(objects, folder, key && { setId, dataKey: await keys.open(setId, key) }) };
}

/** Null if no place has it. Throws if one that cannot be read may have it. */
async function placeWith(backups: BackupCatalogue, name: UndoLogName) {
  const look = async (objects: ObjectStore) => {
    const header = await readHeader(objects, folderOf(name));
    // Another console may have begun it, under its own id for the connection.
    return header && { objects, key: header.key };
  };
  let found = await look(privateFolder(backups.dataFolder));
  const errors: unknown[] = [];
  for (const id of backups.storeIds)
    found ??= await inRecognisedStore(backups, id, ({ objects }) => look(objects)).catch(
      (error: unknown) => (errors.push(error), null),
    );
  if (found === null && errors.length > 0) throw errors[0];
  return found;
}

/** Null if it has expired or was discarded. Throws `denied` without its key. */
export async function findRunLog(backups: BackupCatalogue, name: UndoLogName): Promise<RunLog | null> {
  const found = await placeWith(backups, name);
  return found && opened(backups, found.objects, name, found.key);
}

/** Needs no key. */
export async function locateRunLogs(
  backups: BackupCatalogue,
  run: Omit<UndoLogName, 'database'>,
): Promise<readonly Omit<RunLog, 'log'>[]> {
  const found = DATABASE_KINDS.map(async (database) => {
    const place = await placeWith(backups, { ...run, database });
    return place ? [{ objects: place.objects, folder: folderOf({ ...run, database }) }] : [];
  });
  return (await Promise.all(found)).flat();
}

/** The folders of the logs in a store whose run `isWanted`. */
async function listRunLogs(objects: ObjectStore, isWanted: (folder: string) => boolean): Promise<readonly string[]> {
  const folders: string[] = [];
  for (const run of (await objects.folders(FOLDER)).map((runId) => `${FOLDER}/${runId}`).filter(isWanted))
    for (const database of await objects.folders(run)) folders.push(`${run}/${database}`);
  return folders;
}

/** The encrypted logs of a connection. One whose key is missing is left out: it expires within days, and must not hold up a rotation. */
export async function runLogsOf(
  { keys }: BackupCatalogue,
  objects: ObjectStore,
  profileId: string,
): Promise<readonly string[]> {
  const own: string[] = [];
  for (const folder of await listRunLogs(objects, () => true)) {
    const header = await readHeader(objects, folder);
    if (header?.profileId !== profileId || header.key === null) continue;
    if (await keys.open(folder.split('/')[1]!, header.key).catch(unlessAppError)) own.push(folder);
  }
  return own;
}

/** No console can use them any more, whichever wrote them. */
export const expiredRunLogs = (objects: ObjectStore, nowMs: number): Promise<readonly string[]> =>
  listRunLogs(objects, (run) => beganMs(run) + UNDO_KEPT_MS < nowMs);

async function removeExpiredRunLogs(objects: ObjectStore, nowMs: number): Promise<void> {
  for (const folder of await expiredRunLogs(objects, nowMs)) await removeUndoLog(objects, folder);
}

export const removeExpiredPrivateRunLogs = (dataFolder: string, nowMs: number): Promise<void> =>
  removeExpiredRunLogs(privateFolder(dataFolder), nowMs);
