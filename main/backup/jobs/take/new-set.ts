// These checks and steps are shared by all runbooks that create a backup set. They run before the set is written and after it is finished.

import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { discardAs } from '../../../../shared/errors/discard.ts';
import { textsOf, type Wording } from '../../../../shared/text.ts';
import { toBackupStoreError } from '../../set/errors.ts';
import { backupSizeBytes } from '../../set/manifest-figures.ts';
import { backupHeaderOf } from '../../set/open-set.ts';
import { listPartialBackups } from '../../set/set-folder.ts';
import type { BackupVerification } from '../../set/verification.ts';
import { writeBackupVerification } from '../../stores/joined/verification-files.ts';
import type { BackupSetStore } from '../../stores/set-store.ts';
import { damagedBackupError } from '../../verify/verify-set.ts';
import { backupThreadPriority } from '../../workers/thread-priority.ts';
import { type NewBackupPlanData, backupInProgress, observeBackupCopied } from '../../take/new-set.ts';
import { isStoreSkipped, type SkippedStores, unlessStoreFails } from '../failing-store.ts';
import type { ActStep, CheckStep, StepContext, VerifyStep } from '../job.ts';
import type { JobContext } from '../../context.ts';
import { check, unprovenCheck } from '../../../steps/make-steps.ts';
import { copyBackupToStore, verifyWholeBackup } from '../stored-set.ts';
import { errorPart } from '../../../kit/app-error.ts';
import { journalKey } from '../../../../shared/model/runs/journal-key.ts';
import type { BackupWords, TakeWords } from '../word-keys.ts';
import { isError } from '../../../../shared/errors/kinds.ts';
import { AppError } from '../../../../shared/errors.ts';
import type { Read } from '../../../../shared/errors/evidence.ts';
import { noteAwaitedCopies, noteDeliveredCopy } from '../../stores/missed-copies.ts';
import { stepOutcome } from '../../../steps/outcome.ts';

const text = textsOf<BackupWords & TakeWords>();

export const backupStoreCheck = ({ store: storeId }: Pick<NewBackupPlanData, 'store'>): CheckStep =>
  check('store', async ({ backups }) => {
    const { folder } = await backups.store(storeId);
    const probe = join(folder, `.write-probe-${process.pid}`);
    try {
      await writeFile(probe, 'probe');
      await rm(probe, { force: true });
    } catch (error) {
      await rm(probe, { force: true }).catch(discardAs('clean-up'));
      throw toBackupStoreError(error, folder);
    }
    return { ok: true, text: text('store.ok', { folder }) };
  });

export const noConcurrentBackupCheck = ({ store: storeId }: Pick<NewBackupPlanData, 'store'>): CheckStep =>
  check('others', async ({ backups }) => {
    const { folder } = await backups.store(storeId);
    const partials = await listPartialBackups(folder);
    for (const { name, writer } of partials)
      if (writer && !(writer instanceof AppError))
        return { ok: false, text: text('others.running', { ...writer, name }) };
    // What another user has left behind must not stop every backup.
    const unread = partials.find(({ writer }) => writer !== null);
    return unread
      ? unprovenCheck(text('others.unread', { name: unread.name }))
      : { ok: true, text: text('others.none') };
  });

const CANARY = 'canary';

/**
 * Detects a lost key or a mistyped passphrase before the backup. The key must decrypt a test value, and the newest backup in the store that was
 * encrypted with it.
 */
export const encryptionKeyCheck = ({ store: storeId }: Pick<NewBackupPlanData, 'store'>): CheckStep =>
  check('key', async ({ backups, profile }) => {
    const canary = await backups.keys.create(CANARY);
    if (canary === null) return { ok: true, text: text('key.none') };
    await backups.keys.open(CANARY, canary);
    const keyId = profile.backup?.keyId ?? null;
    const newest = (await backups.list()).find(
      (set) =>
        set.ownership === 'own' &&
        set.isEncrypted &&
        set.keyId === keyId &&
        set.copies.some(({ store }) => store === storeId),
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
  bytesOf: (context: JobContext) => Promise<Read<number>>,
  madeFree: (context: JobContext) => Promise<number> = async () => 0,
): CheckStep =>
  check('space', async (context) => {
    const { kind, place } = await context.backups.find(store);
    if (kind !== 'local') return { ok: true, text: text('space.bucket', { place }) };
    const { freeBytes: free, reserveBytes: reserve } = await context.backups.store(store);
    const { value: bytes, covers } = await bytesOf(context);
    const need = Math.max(0, Math.ceil(bytes * SPACE_MARGIN) - (await madeFree(context)));
    const ok = free >= need + reserve;
    if (ok && covers === 'part') return unprovenCheck(text('space.unknown', { free }));
    return { ok, text: text(ok ? 'space.ok' : 'space.short', { free, need, reserve }) };
  });

const copyNewBackupStep = (data: Pick<NewBackupPlanData, 'store'>, storeId: string): ActStep => ({
  kind: 'act',
  id: `copy-${storeId}`,
  title: text('act.copy', { store: storeId }),
  cancellable: true,
  observe: (context) => observeBackupCopied(context, context.backups, storeId),
  async act(context) {
    const { id } = backupInProgress(context)!;
    const source = await (await context.backups.find(data.store)).files(id, context.signal);
    const done = await copyBackupToStore(context, storeId, source, { proven: null });
    const target = await context.backups.find(storeId);
    await learnVerified(context, target, id);
    await noteDeliveredCopy(await context.backups.find(data.store), id, target);
    return done;
  },
});

/** A store that fails gets its copy later. The copy is first recorded as pending, and retention keeps the backup until it is delivered. */
export const copyToOtherStoresSteps = (
  data: Pick<NewBackupPlanData, 'store'> & SkippedStores & { readonly copies: readonly string[] },
): readonly ActStep[] =>
  data.copies.map((storeId, index, all) => {
    const step = unlessStoreFails(data, storeId, copyNewBackupStep(data, storeId));
    return {
      ...step,
      async act(context) {
        const [source, { id }] = [await context.backups.find(data.store), backupInProgress(context)!];
        if (await source.has(id)) await noteAwaitedCopies(source, id, all.slice(index));
        return step.act(context);
      },
    };
  });

const VERIFIED = journalKey<BackupVerification['verified']>('verified');

/**
 * Reads the new backup back and verifies it. The result is stored with the backup and with every copy, because a store checks the hash of each file
 * that it receives.
 */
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
      return stepOutcome('unproven', 'read.archived');
    }
    const { verified, reading } = read;
    if (await store.has(id)) await store.recordVerification(id, { verified });
    else await writeBackupVerification(files.place, { verified }); // an earlier version created the backup in a local folder, and has not uploaded it yet
    if (!verified.ok) throw damagedBackupError(id, verified.faults);
    await context.record(VERIFIED, verified);
    return reading;
  },
});

/** Objects of an archive storage class cannot be read back. */
function unlessArchived(error: unknown): null {
  if (isError(error, 's3.archived')) return null;
  throw error;
}

/** The verification also applies to the copy, because the same content was verified before copying. */
async function learnVerified(context: StepContext, store: BackupSetStore, id: string): Promise<void> {
  const verified = context.recorded(VERIFIED);
  if (verified) await store.recordVerification(id, { verified });
}

export const verifyBackupListedStep = ({
  store: made,
  copies,
}: Pick<NewBackupPlanData, 'store'> & { readonly copies: readonly string[] }): VerifyStep => ({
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
      if (storeId !== made && isStoreSkipped(context, storeId)) continue;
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
