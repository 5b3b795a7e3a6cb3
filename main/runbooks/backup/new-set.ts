// What runbooks that make a set share: the stores it goes to, the checks before, the folder it is written into, and that it is listed
// in the end. The id of the set is in the journal before anything of it exists, so that the same run goes on in another process, and
// finds what to remove.

import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { AppError } from '../../../shared/errors.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { splitCommaList } from '../../../shared/name-patterns.ts';
import { text, type Wording } from '../../../shared/text.ts';
import type { BackupSetCatalogue } from '../../backup/catalogue.ts';
import type { WrappedKey } from '../../backup/keys/wrapped-key.ts';
import type { Compression } from '../../backup/set/compression.ts';
import { toBackupStoreError } from '../../backup/set/errors.ts';
import type { BackupWriteContext } from '../../backup/set/file-writer.ts';
import { backupSizeBytes } from '../../backup/set/manifest-figures.ts';
import {
  serialiseManifest,
  CURRENT_MANIFEST_FORMAT,
  MANIFEST_TOOL_VERSION,
  type Manifest,
  type ManifestFileEntry,
} from '../../backup/set/manifest.ts';
import { backupHeaderOf } from '../../backup/set/open-set.ts';
import type { DiskSpaceGuard } from '../../backup/set/room.ts';
import type { BackupDataKey } from '../../backup/set/seal.ts';
import { encryptManifest } from '../../backup/set/sealed-manifest.ts';
import { listPartialBackups, makeBackupId } from '../../backup/set/set-folder.ts';
import { writeBackupVerification, type BackupVerification } from '../../backup/set/verification.ts';
import type { BackupDraftOptions, BackupSetStore } from '../../backup/stores/set-store.ts';
import type { WorkerPool } from '../../backup/workers/worker-pool.ts';
import type { ActStep, CheckStep, RunbookContext, StepContext, VerifyStep } from '../../runbook/runbook.ts';
import { check } from '../parts.ts';
import { copyBackupToStore, damagedBackupError, verifyWholeBackup } from './stored-set.ts';
import { errorPart } from '../../kit/app-error.ts';
import { writeRestoreGuide } from '../../backup/recovery/restore-guide.ts';
import { backupThreadPriority } from '../../backup/workers/thread-priority.ts';

export const ALL_BACKUP_STORES = 'all';

/** `wanted`: ids with commas between them, or `all`. Each once; empty where nothing is wanted. */
export function parseBackupStoreIds({ stores }: Profile, wanted = ''): readonly string[] {
  if (wanted.trim() === ALL_BACKUP_STORES) return stores.map(({ id }) => id);
  return [...new Set(splitCommaList(wanted))];
}

/** As `parseBackupStoreIds`; nothing means the first store. Throws `not_found`. */
export async function chooseBackupStores(
  { backups, profile }: RunbookContext,
  wanted: string | undefined,
): Promise<{ readonly made: BackupSetStore; readonly copies: readonly BackupSetStore[] }> {
  const ids = parseBackupStoreIds(profile, wanted);
  const chosen = await Promise.all((ids.length > 0 ? ids : [undefined]).map((id) => backups.find(id)));
  const made = chosen.find(({ kind }) => kind === 'local') ?? chosen[0]!;
  const others = chosen.filter((store) => store !== made);
  return { made, copies: made.kind === 'local' ? others : [...others, made] };
}

export const backupStoreCheck = ({ store: storeId }: Pick<NewBackupPlanData, 'store'>): CheckStep =>
  check('store', async ({ backups }) => {
    const { folder } = await backups.store(storeId);
    const probe = join(folder, `.write-probe-${process.pid}`);
    try {
      await writeFile(probe, 'probe');
      await rm(probe, { force: true });
    } catch (error) {
      await rm(probe, { force: true }).catch(() => undefined);
      throw toBackupStoreError(error, folder);
    }
    return { ok: true, text: text('store.ok', { folder }) };
  });

export const noConcurrentBackupCheck = ({ store: storeId }: Pick<NewBackupPlanData, 'store'>): CheckStep =>
  check('others', async ({ backups }) => {
    const { folder } = await backups.store(storeId);
    const running = (await listPartialBackups(folder)).find(({ writer }) => writer !== null);
    if (!running?.writer) return { ok: true, text: text('others.none') };
    return { ok: false, text: text('others.running', { ...running.writer, name: running.name }) };
  });

const CANARY = 'canary';

/** A lost key or a mistyped passphrase is said before the backup: it must open what it seals, and its newest set of the store. */
export const encryptionKeyCheck = ({ store: storeId }: Pick<NewBackupPlanData, 'store'>): CheckStep =>
  check('key', async ({ backups, profile }) => {
    const canary = await backups.keys.create(CANARY);
    if (canary === null) return { ok: true, text: text('key.none') };
    await backups.keys.open(CANARY, canary);
    const keyId = profile.backup?.keyId ?? null;
    const newest = (await backups.list()).find(
      (set) => set.isEncrypted && set.keyId === keyId && set.copies.some(({ store }) => store === storeId),
    );
    if (newest) await backups.manifestOf(newest.id, storeId);
    const key = await backups.keys.keyName();
    const reading = newest ? 'key.opens' : 'key.first';
    const of = newest ? { set: newest.id } : {};
    return { ok: true, text: key === null ? text(reading, of) : text(`${reading}.named`, { ...of, key }) };
  });

const SPACE_MARGIN = 1.2;

export const storeFreeSpaceCheck = (
  { store }: Pick<NewBackupPlanData, 'store'>,
  bytesOf: (context: RunbookContext) => Promise<number>,
  madeFree: (context: RunbookContext) => Promise<number> = async () => 0,
): CheckStep =>
  check('space', async (context) => {
    const { kind, place } = await context.backups.find(store);
    if (kind === 's3') return { ok: true, text: text('space.bucket', { place }) };
    const { freeBytes: free, reserveBytes: reserve } = await context.backups.store(store);
    const need = Math.max(0, Math.ceil((await bytesOf(context)) * SPACE_MARGIN) - (await madeFree(context)));
    const ok = free >= need + reserve;
    return { ok, text: text(ok ? 'space.ok' : 'space.short', { free, need, reserve }) };
  });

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

export function backupInProgress(context: StepContext): BackupInProgress | undefined {
  return context.recorded('set') as BackupInProgress | undefined;
}

/** The set this run writes into, without what an earlier attempt left of this part. Its name is in the journal before it exists.
 * `expectedBytes`: of this part, at most. */
export async function openBackupPart(
  context: StepContext,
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
  context: StepContext,
  { keys }: Pick<BackupSetCatalogue, 'keys'>,
  {
    earlier,
    startedMs = context.clock.now(),
  }: { readonly earlier?: BackupInProgress | undefined; readonly startedMs?: number | undefined },
): Promise<BackupInProgress> {
  const id = makeBackupId(startedMs, context.runId);
  const set = earlier ?? { id, startedMs, key: await keys.create(id) };
  await context.record('set', set);
  return set;
}

/** Writes the manifest and gives the set its name. */
export async function finaliseBackup(
  context: StepContext,
  catalogue: BackupSetCatalogue,
  { store, parameters, dated }: NewBackupPlanData,
  content: Pick<Manifest, 'mongo' | 'redis' | 'oplog' | 'files'>,
): Promise<Manifest> {
  const set = backupInProgress(context)!;
  const manifest: Manifest = {
    ...CURRENT_MANIFEST_FORMAT,
    tool: { name: 'marsad', version: MANIFEST_TOOL_VERSION },
    id: set.id,
    profileId: context.profile.id,
    operator: context.operator,
    parameters,
    startedMs: set.startedMs,
    finishedMs: dated?.finishedMs ?? context.clock.now(),
    ...content,
  };
  const seal = await backupEncryptionOf(catalogue, set);
  const document = seal ? encryptManifest(manifest, set.key!, seal) : serialiseManifest(manifest);
  const target = await catalogue.find(store);
  await target.finish(manifest, document);
  if (manifest.oplog === undefined) await writeRestoreGuide(target);
  return manifest;
}

export async function removeUnfinishedBackup(
  context: StepContext,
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
  catalogue: BackupSetCatalogue,
  { id, key }: Pick<BackupInProgress, 'id' | 'key'>,
): Promise<BackupDataKey | null> {
  return key && { setId: id, dataKey: await catalogue.keys.open(id, key) };
}

/** Done when all files of that piece are where they must be, at full length. */
export async function observeBackupPartWritten(
  context: StepContext,
  catalogue: BackupSetCatalogue,
  store: string,
  name: 'redis' | 'mongo' | 'oplog',
): Promise<'done' | 'not-done'> {
  const set = backupInProgress(context);
  const piece = context.recorded(name) as { readonly files: readonly ManifestFileEntry[] } | undefined;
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
  context: StepContext,
  catalogue: BackupSetCatalogue,
  store: string,
): Promise<'done' | 'not-done'> {
  const set = backupInProgress(context);
  return set && (await isBackupFinished(await catalogue.find(store), set.id)) ? 'done' : 'not-done';
}

export async function observeBackupCopied(
  context: StepContext,
  catalogue: BackupSetCatalogue,
  store: string,
): Promise<'done' | 'not-done'> {
  const set = backupInProgress(context);
  return set && (await (await catalogue.find(store)).has(set.id)) ? 'done' : 'not-done';
}

export const copyNewBackupStep = (data: Pick<NewBackupPlanData, 'store'>, storeId: string): ActStep => ({
  kind: 'act',
  id: `copy-${storeId}`,
  title: text('act.copy', { store: storeId }),
  cancellable: true,
  observe: (context) => observeBackupCopied(context, context.backups, storeId),
  async act(context) {
    const { id } = backupInProgress(context)!;
    const source = await (await context.backups.find(data.store)).files(id, context.signal);
    const done = await copyBackupToStore(context, storeId, source, { proven: null });
    await learnVerified(context, await context.backups.find(storeId), id);
    return done;
  },
});

const VERIFIED = 'verified';

/** What it finds stands beside the set, and with every copy: a store takes only files whose hash it has computed itself. */
export const readBackNewBackupStep = (
  { store: storeId }: Pick<NewBackupPlanData, 'store'>,
  isGentle: boolean,
): ActStep => ({
  kind: 'act',
  id: 'read',
  title: text('act.read'),
  cancellable: true,
  observe: async (context) => (context.recorded(VERIFIED) === undefined ? 'not-done' : 'done'),
  async act(context) {
    const { id } = backupInProgress(context)!;
    const store = await context.backups.find(storeId);
    const files = await store.files(id, context.signal);
    const priority = backupThreadPriority(isGentle);
    const read = await verifyWholeBackup(context, id, files, 'backup.take', priority).catch(unlessArchived);
    if (read === null) {
      await context.record(VERIFIED, null);
      return text('read.archived');
    }
    const { verified, reading } = read;
    if (await store.has(id)) await store.recordVerification(id, { verified });
    else await writeBackupVerification(files.place, { verified }); // an earlier version made it here, and has not uploaded it yet
    if (!verified.ok) throw damagedBackupError(id, verified.faults);
    await context.record(VERIFIED, verified);
    return reading;
  },
});

/** Objects of an archive storage class cannot be read back. */
function unlessArchived(error: unknown): null {
  if (error instanceof AppError && error.text?.key === 's3.archived') return null;
  throw error;
}

/** Of this very content, which was read before it was copied. */
async function learnVerified(context: StepContext, store: BackupSetStore, id: string): Promise<void> {
  const verified = context.recorded(VERIFIED) as BackupVerification['verified'] | undefined;
  if (verified) await store.recordVerification(id, { verified });
}

export const verifyBackupListedStep = ({
  store: made,
  copies = [],
}: Pick<NewBackupPlanData, 'store'> & { readonly copies?: readonly string[] }): VerifyStep => ({
  kind: 'verify',
  id: 'listed',
  title: text('verify.listed'),
  timeoutMs: 5000,
  pollMs: 200,
  async read(context) {
    const id = backupInProgress(context)?.id ?? '';
    const missing = (reason: string | Wording) => ({ ok: false, text: text('listed.missing', { id, reason }) });
    const listed = (await context.backups.list()).find((set) => set.id === id);
    if (!listed) return missing(errorPart('backup.not-listed'));
    for (const storeId of new Set([made, ...copies])) {
      const store = await context.backups.find(storeId);
      if (!listed.copies.some((copy) => copy.store === storeId))
        return missing(errorPart('backup.not-in-store', { place: store.place }));
      const incompleteness = await store.incompleteness(id);
      if (incompleteness !== null) return missing(incompleteness);
    }
    const { files } = backupHeaderOf(await (await context.backups.holderOf(id)).document(id));
    return { ok: true, text: text('listed.ok', { id, files: files.length, bytes: backupSizeBytes({ files }) }) };
  },
});
