// Begins, finds and removes the undo logs of reverts, which lie in the backup store beside the backups that they were made from.

import { z } from 'zod';
import { DATABASE_KINDS } from '../../../../shared/backups/annotations.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import type { TimelineDatabaseKind } from '../../../../shared/model/timeline.ts';
import { mayPass } from '../../../../shared/errors/retry.ts';
import type { BackupCatalogue } from '../../catalogue.ts';
import { WrappedKey, type StoredWrappedKey } from '../../keys/wrapped-key.ts';
import { HEADER, MAX_PAGE_BYTES, UndoLog, unlessDamaged, type Summary } from './undo-log.ts';
import type { ObjectStore } from '../../stores/object-store.ts';
import { requireDiskSpace } from '../../stores/room.ts';
import type { BackupSetStore } from '../../stores/set-store.ts';
import { inFirstWorkingStore, inRecognisedStore } from '../../stores/store-answers.ts';
import type { OwnershipVerdict } from '../../ownership/decide.ts';
import { unknownIf } from '../../../kit/evidence.ts';
import { countsFor } from '../../../../shared/backups/stores/own-sets.ts';

const FOLDER = 'reverts';
const NEWEST_SUMMARIES = 20;
export const Header = z.object({
  version: z.literal(1),
  profileId: z.string(),
  deployment: z.object({ id: z.string() }).optional(),
  key: WrappedKey.nullable(),
});

/** When a revert wrote, and what it did in each collection or family. The timeline knows its writes by this. */
export type RevertSummary = z.infer<typeof Summary> & { readonly runId: string };

export interface UndoLogName {
  readonly profileId: string;
  readonly runId: string;
  readonly database: TimelineDatabaseKind;
}

/** All logs of a run lie in one store. Null if no store has any. Throws if one that cannot be read may have them. */
async function storeOfRun(backups: BackupCatalogue, runId: string): Promise<ObjectStore | null> {
  const errors: unknown[] = [];
  for (const storeId of backups.storeIds) {
    const found = await inRecognisedStore(backups, storeId, async ({ objects }) => {
      const headers = await Promise.all(
        DATABASE_KINDS.map((each) => objects.stat(`${FOLDER}/${runId}/${each}/${HEADER}`)),
      );
      return headers.some(Boolean) && objects;
    }).catch((error: unknown) => void errors.push(error));
    if (found) return found;
  }
  if (errors.length > 0) throw errors[0];
  return null;
}

/** Null if that run reverted nothing in this database. Throws `denied` without the key. */
export async function findUndoLog(backups: BackupCatalogue, name: UndoLogName): Promise<UndoLog | null> {
  const objects = await storeOfRun(backups, name.runId);
  return objects && openUndoLog(backups, objects, name);
}

async function openUndoLog(
  backups: BackupCatalogue,
  objects: ObjectStore,
  { profileId, runId, database }: UndoLogName,
): Promise<UndoLog | null> {
  const folder = `${FOLDER}/${runId}/${database}`;
  const header = await readHeader(objects, folder);
  if (header === null) return null;
  // The log of an earlier release has only its connection's name, and whoever undoes a revert names the run.
  if (!countsFor(header.deployment ? await markOf(backups, header) : header, profileId)) return null;
  return new UndoLog(
    objects,
    folder,
    header.key && { setId: runId, dataKey: await backups.keys.open(runId, header.key) },
  );
}

/**
 * A new log goes to the first store that works, and to a folder that is short of room only if no other does. `mayExist`: the run may have
 * begun a log, and then continues in that store.
 */
export async function beginUndoLog(backups: BackupCatalogue, name: UndoLogName, mayExist = true): Promise<UndoLog> {
  const { profileId, runId, database } = name;
  const used = mayExist ? await storeOfRun(backups, runId) : null;
  const begun = used && (await openUndoLog(backups, used, name));
  if (begun) return begun;
  const deployment = { id: (await (await backups.deployment()).recentIdentity()).id };
  const header: z.infer<typeof Header> = { version: 1, profileId, deployment, key: await backups.keys.create(runId) };
  const beginIn = (objects: ObjectStore): Promise<ObjectStore> =>
    objects.put(`${FOLDER}/${runId}/${database}/${HEADER}`, JSON.stringify(header)).then(() => objects);
  const beginInFirst = (needsRoom: boolean): Promise<ObjectStore> =>
    inFirstWorkingStore(backups, async (store) => {
      if (needsRoom && store.kind === 'local') await requireDiskSpace((await store.workFolder()).folder, 0);
      store.expire();
      return beginIn(store.objects);
    });
  const objects = await (used
    ? beginIn(used)
    : beginInFirst(true).catch(discardAs('tried-again', () => beginInFirst(false))));
  return (await openUndoLog(backups, objects, name))!;
}

async function markOf(backups: BackupCatalogue, header: z.infer<typeof Header>): Promise<OwnershipVerdict> {
  return (await (await backups.deployment()).recentDecision()).verdictsOn([header])[0]!;
}

/** The folders of the logs in a store that are known to be this connection's. */
export async function listUndoLogs(
  backups: BackupCatalogue,
  objects: ObjectStore,
  profileId: string,
): Promise<readonly string[]> {
  const own: string[] = [];
  for (const runId of await objects.folders(FOLDER))
    for (const database of await objects.folders(`${FOLDER}/${runId}`)) {
      const folder = `${FOLDER}/${runId}/${database}`;
      const header = await readHeader(objects, folder);
      if (header?.profileId === profileId && (await markOf(backups, header)).ownership === 'own') own.push(folder);
    }
  return own;
}

/** The id of a run has its time. */
export const beganMs = (folder: string): number =>
  Date.parse(folder.replace(/^[^/]*\/(?:run-)?(.{10}T\d\d)-(\d\d)-(\d\d)Z.*/, '$1:$2:$3Z'));

/** The folders of the logs whose run began before that time. */
export async function undoLogsBefore(
  backups: BackupCatalogue,
  objects: ObjectStore,
  profileId: string,
  beforeMs: number,
): Promise<readonly string[]> {
  return (await listUndoLogs(backups, objects, profileId)).filter((folder) => beganMs(folder) < beforeMs).sort();
}

/** The first page goes first, so that an undo refuses a log that is half removed. The header goes last, so that the next try finds it. */
export async function removeUndoLog(objects: ObjectStore, folder: string): Promise<void> {
  const [top, runId, database] = folder.split('/');
  const files = objects.folder(folder);
  const pages = [...(await files.sizes()).keys()].filter((name) => name !== HEADER);
  for (const page of pages.sort((a, b) => Number(b === 'undo-1') - Number(a === 'undo-1'))) await files.remove(page);
  const isLast = (await objects.folders(`${top}/${runId}`)).length === 1;
  await objects.folder(top!).remove(isLast ? runId! : `${runId}/${database}`);
}

/** The timeline asks every few seconds, and the summary of a finished revert never changes. */
const finished = new WeakMap<BackupCatalogue, Map<string, z.infer<typeof Summary>>>();

/** A later bucket seldom has a log, so it is asked again only when its backups have been listed again. */
const runIdsByListing = new WeakMap<object, readonly string[]>();

async function listRuns({ storeIds }: BackupCatalogue, store: BackupSetStore) {
  const { objects } = store;
  const listing = objects.isRemote && store.id !== storeIds[0] ? await store.read() : {};
  if (!runIdsByListing.has(listing)) runIdsByListing.set(listing, await objects.folders(FOLDER));
  return runIdsByListing.get(listing)!.map((runId) => ({ runId, objects }));
}

/** A revert of an earlier release has no summary, and one in a store that fails is left out. */
export async function readRevertSummaries(
  backups: BackupCatalogue,
  profileId: string,
  database: TimelineDatabaseKind,
): Promise<readonly RevertSummary[]> {
  const summaries: RevertSummary[] = [];
  const known = finished.get(backups) ?? finished.set(backups, new Map()).get(backups)!;
  const listed = await Promise.allSettled(
    backups.storeIds.map((id) => inRecognisedStore(backups, id, (store) => listRuns(backups, store))),
  );
  const runs = listed.flatMap((each) => (each.status === 'fulfilled' ? each.value : []));
  if (listed[0]?.status === 'rejected' && listed.every(({ status }) => status === 'rejected')) throw listed[0].reason;
  for (const { runId, objects } of runs.sort((a, b) => (a.runId < b.runId ? -1 : 1)).slice(-NEWEST_SUMMARIES)) {
    const name = `${profileId} ${runId} ${database}`;
    const read = async () => (await openUndoLog(backups, objects, { profileId, runId, database }))?.summary();
    // A log that is damaged or has another key must not prevent the next revert. Its writes then count as a client's.
    const summary = known.get(name) ?? (await read().catch(unknownIf((error) => !mayPass(error))));
    if (summary?.taken) known.set(name, summary);
    if (summary) summaries.push({ ...summary, runId });
  }
  return summaries;
}

/** Null unless the log is encrypted. */
export async function readUndoLogWrappedKey(objects: ObjectStore, folder: string): Promise<StoredWrappedKey | null> {
  const header = await readHeader(objects, folder);
  if (!header?.key) return null;
  const replace = (key: WrappedKey) => objects.put(`${folder}/${HEADER}`, JSON.stringify({ ...header, key }));
  return { id: folder.split('/')[1]!, key: header.key, replace };
}

export async function readHeader(objects: ObjectStore, folder: string): Promise<z.infer<typeof Header> | null> {
  const stored = await objects.get(`${folder}/${HEADER}`, MAX_PAGE_BYTES);
  return stored && unlessDamaged(folder, () => Header.parse(JSON.parse(stored.toString())));
}
