// A set from its first file to its manifest. Its id is in the journal before anything of it exists, so that the same run can go on in
// another process, and finds what to remove.

import { parseBackupStoreIds } from '../../../shared/backups/stores/store-ids.ts';
import { AppError } from '../../../shared/errors.ts';
import type { BackupSetCatalogue } from '../catalogue.ts';
import type { RecoveryContext, RunContext } from '../context.ts';
import type { WrappedKey } from '../keys/wrapped-key.ts';
import { writeRestoreGuide } from '../recovery/restore-guide.ts';
import type { Compression } from '../set/compression.ts';
import type { BackupWriteContext } from '../set/file-writer.ts';
import type { Manifest, ManifestFileEntry } from '../set/manifest.ts';
import type { DiskSpaceGuard } from '../stores/room.ts';
import type { BackupDataKey } from '../set/seal.ts';
import { makeBackupId } from '../set/set-folder.ts';
import { finishBackupSet } from '../stores/finish-set.ts';
import type { BackupDraftOptions, BackupSetStore } from '../stores/set-store.ts';
import type { WorkerPool } from '../workers/worker-pool.ts';
import { journalKey } from '../../../shared/model/runs/journal-key.ts';

const SET = journalKey<BackupInProgress>('set');

/** As `parseBackupStoreIds`; nothing means the first store. The backup is made in none of the `unfit`. Throws `not_found`. */
export async function chooseBackupStores(
  { backups, profile }: RecoveryContext,
  wanted: string | undefined,
  unfit: readonly string[] = [],
): Promise<{ readonly made: BackupSetStore; readonly copies: readonly BackupSetStore[] }> {
  const ids = parseBackupStoreIds(profile, wanted);
  const chosen = await Promise.all((ids.length > 0 ? ids : [undefined]).map((id) => backups.find(id)));
  const fit = chosen.filter(({ id }) => !unfit.includes(id));
  const made = fit.find(({ kind }) => kind === 'local') ?? fit[0] ?? chosen[0]!;
  const others = chosen.filter((store) => store !== made);
  return { made, copies: made.kind === 'local' ? others : [...others, made] };
}

export interface BackupInProgress {
  readonly id: string;
  readonly startedMs: number;
  /** The set's data key, as only the passphrase opens it; null: not encrypted. */
  readonly key: WrappedKey | null;
}

export interface NewBackupPlanData {
  readonly store: string;
  readonly compression: Compression;
  /** As the manifest keeps them. */
  readonly parameters: Readonly<Record<string, string>>;
  /** When its content was read from servers, where that was not now. */
  readonly dated?: { readonly startedMs: number; readonly finishedMs: number };
}

export function backupInProgress(context: RunContext): BackupInProgress | undefined {
  return context.recorded(SET);
}

/** The set this run writes into, without what an earlier attempt left of this part. Its name is in the journal before it exists.
 * `expectedBytes`: of this part, at most. */
export async function openBackupPart(
  context: RunContext,
  catalogue: BackupSetCatalogue,
  { store, compression, dated }: NewBackupPlanData,
  part: string,
  pool: WorkerPool,
  expectedBytes: number | null,
  options: Pick<BackupDraftOptions, 'defersWrites'> = {},
): Promise<BackupWriteContext & { readonly room: DiskSpaceGuard }> {
  const set = backupInProgress(context) ?? (await beginBackup(context, catalogue, { startedMs: dated?.startedMs }));
  const { files, watchRoom } = await (
    await catalogue.find(store)
  ).begin(set.id, { ...options, signal: context.signal });
  await files.remove(part);
  const seal = await backupEncryptionOf(catalogue, set);
  return { files, compression, pool, seal, room: watchRoom(expectedBytes), fileBytes: expectedBytes ?? 0 };
}

/** Its id is in the journal after this. `earlier`: the unfinished set this run goes on with. `startedMs`: where it is not now. */
export async function beginBackup(
  context: RunContext,
  { keys }: Pick<BackupSetCatalogue, 'keys'>,
  {
    earlier,
    startedMs = context.clock.now(),
  }: { readonly earlier?: BackupInProgress | undefined; readonly startedMs?: number | undefined },
): Promise<BackupInProgress> {
  const id = makeBackupId(startedMs, context.runId);
  const set = earlier ?? { id, startedMs, key: await keys.create(id) };
  await context.record(SET, set);
  return set;
}

/** Writes the manifest and gives the set its name. */
export async function finaliseBackup(
  context: RunContext,
  catalogue: BackupSetCatalogue,
  { store, parameters, dated }: NewBackupPlanData,
  content: Pick<Manifest, 'mongo' | 'redis' | 'oplog' | 'files'>,
): Promise<Manifest> {
  const set = backupInProgress(context)!;
  const deployment = await (await catalogue.deployment()).identify();
  const about = { id: set.id, profileId: context.profile.id, deployment, operator: context.operator, parameters };
  const times = { startedMs: set.startedMs, finishedMs: dated?.finishedMs ?? context.clock.now() };
  const seal = await backupEncryptionOf(catalogue, set);
  const target = await catalogue.find(store);
  const manifest = await finishBackupSet(target, { ...about, ...times, ...content }, set.key, seal);
  if (manifest.oplog === undefined) await writeRestoreGuide(target);
  return manifest;
}

export async function removeUnfinishedBackup(
  context: RunContext,
  catalogue: BackupSetCatalogue,
  store: string,
): Promise<void> {
  const set = backupInProgress(context);
  if (set) await (await catalogue.find(store)).discard(set.id);
}

/** A bucket's default retention protects unfinished sets too. They stay listed, and must not stop the next backup. */
export function ignoreObjectLockError(error: unknown): void {
  if (!(error instanceof AppError) || error.code !== 'denied') throw error;
}

export async function backupEncryptionOf(
  catalogue: Pick<BackupSetCatalogue, 'keys'>,
  { id, key }: Pick<BackupInProgress, 'id' | 'key'>,
): Promise<BackupDataKey | null> {
  return key && { setId: id, dataKey: await catalogue.keys.open(id, key) };
}

/** Done when all files of that piece are where they must be, at full length. */
export async function observeBackupPartWritten(
  context: RunContext,
  catalogue: BackupSetCatalogue,
  store: string,
  name: 'redis' | 'mongo' | 'oplog',
): Promise<'done' | 'not-done'> {
  const set = backupInProgress(context);
  const piece = context.recorded(journalKey<{ readonly files: readonly ManifestFileEntry[] }>(name));
  if (!set || !piece) return 'not-done';
  const known = piece.files.map(({ path }) => path);
  const sizes = await (await catalogue.find(store)).sizesOf(set.id, known);
  return piece.files.every(({ path, sizeBytes }) => sizes.get(path) === sizeBytes) ? 'done' : 'not-done';
}

/** True if the set has its manifest. */
export async function isBackupFinished(store: BackupSetStore, setId: string): Promise<boolean> {
  return (await store.folderOf(setId)) !== null || store.has(setId);
}

export async function observeBackupFinished(
  context: RunContext,
  catalogue: BackupSetCatalogue,
  store: string,
): Promise<'done' | 'not-done'> {
  const set = backupInProgress(context);
  return set && (await isBackupFinished(await catalogue.find(store), set.id)) ? 'done' : 'not-done';
}

export async function observeBackupCopied(
  context: RunContext,
  catalogue: BackupSetCatalogue,
  store: string,
): Promise<'done' | 'not-done'> {
  const set = backupInProgress(context);
  return set && (await (await catalogue.find(store)).has(set.id)) ? 'done' : 'not-done';
}
