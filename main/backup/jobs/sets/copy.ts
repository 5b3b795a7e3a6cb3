// Copies a backup to another store, or resumes an interrupted copy. The source is only read.

import { z } from 'zod';
import { AppError } from '../../../../shared/errors.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import { textsOf, type Text } from '../../../../shared/text.ts';
import { backupFilesInFolder } from '../../set/set-files.ts';
import { readBackupVerification } from '../../stores/joined/verification-files.ts';
import { resolveBackupId } from '../../stores/planned-copy.ts';
import type { BackupSetStore } from '../../stores/set-store.ts';
import { backupFileFault } from '../../verify/verify-set.ts';
import { type ActStep, type CheckStep, type Step, type StepContext, defineJob } from '../job.ts';
import type { JobContext } from '../../context.ts';
import { failedCheckResult, check } from '../../../steps/make-steps.ts';
import {
  copyTargetStoreCheck,
  copyBackupToStore,
  openRemoteBackupStep,
  clearFetchedBackupStep,
  verifyBackupCopyStep,
} from '../stored-set.ts';
import { appError, errorWording } from '../../../kit/app-error.ts';
import type { CopyWords } from '../word-keys.ts';
import { noteDeliveredCopy } from '../../stores/missed-copies.ts';
import { parameter } from '../../../../shared/input/parameter-form.ts';
import { findBackupDamage } from '../../verify/find-damage.ts';

const text = textsOf<CopyWords>();

interface CopyData {
  readonly set: string;
  /** Null: an earlier version made it on this machine, and could not upload it. */
  readonly from: string | null;
  readonly to: string;
  /** True if it is read from a bucket. */
  readonly fetches: boolean;
}

export const backupCopyJob = defineJob({
  parameters: z.strictObject({
    set: parameter(z.string().min(1), { kind: 'backup-set' }),
    to: parameter(z.string().min(1), { kind: 'backup-store' }),
    from: parameter(z.string().optional(), { kind: 'backup-store' }),
  }),
  async plan(context, { set: wanted, to: wantedTo, from: wantedFrom }) {
    const set = await resolveBackupId(context, wanted);
    const to = await context.backups.find(wantedTo);
    const from = wantedFrom ? await context.backups.find(wantedFrom) : await sourceOf(context, set);
    if (from === to) {
      throw appError('bad_request', 'backup.set-already', { place: to.place }, { details: { field: 'to' } });
    }
    const fetches = from?.objects.isRemote === true;
    const where = from ? `${from.place}/${set}` : await context.backups.folderOf(set);
    return {
      title: text('plan.title', { set, store: to.id }),
      changes: [{ where: `${to.place}/${set}`, now: text('change.now'), after: text('change.after', { where }) }],
      warnings: to.kind !== 'local' ? [text('warning.bucket')] : [],
      wayBack: text('wayBack'),
      data: { set, from: from?.id ?? null, to: to.id, fetches },
    };
  },
  steps: (data: CopyData): readonly Step[] => [
    sourceCheck(data),
    copyTargetStoreCheck(data.to),
    ...(data.fetches ? [openRemoteBackupStep(data.set, data.from!, 'anew')] : []),
    copySet(data),
    verifyBackupCopyStep(data),
    ...(data.fetches ? [clearFetchedBackupStep(data.set, data.from!)] : []),
  ],
});

/** Null if the backup exists only on the machine that took it, outside any store. */
async function sourceOf({ backups }: JobContext, set: string): Promise<BackupSetStore | null> {
  try {
    return await backups.holderOf(set);
  } catch (error) {
    if (error instanceof AppError && error.code === 'not_found') return null;
    throw error;
  }
}

const sourceCheck = ({ set, from }: CopyData): CheckStep =>
  check('source', async ({ backups, clock, signal }) => {
    if (from === null) return { ok: true, text: text('source.ok', { where: await backups.folderOf(set) }) };
    const store = await backups.find(from);
    const damage = await findBackupDamage(store, set, { clock, signal, reads: 'none' });
    return damage === null
      ? { ok: true, text: text('source.ok', { where: `${store.place}/${set}` }) }
      : failedCheckResult(damage);
  });

const copySet = ({ set, from, to }: CopyData): ActStep => ({
  kind: 'act',
  id: 'copy',
  title: text('act.copy', { store: to }),
  cancellable: true,
  observe: async ({ backups }) => ((await (await backups.find(to)).has(set)) ? 'done' : 'not-done'),
  act: (context) => copyStoredBackup(context, { set, from, to }),
});

/** Copies a backup together with what is known of it. */
export async function copyStoredBackup(
  context: StepContext,
  { set, from, to }: Omit<CopyData, 'fetches'>,
): Promise<Text> {
  const { backups } = context;
  const source = from === null ? null : await backups.find(from);
  const files = await (source?.files(set, context.signal) ?? backups.folderOf(set).then(backupFilesInFolder));
  const verification = source === null ? await readBackupVerification(files.place) : await source.verification(set);
  const { verified, proven } = verification;
  const isDamaged = verified?.ok === false;
  const copying = copyBackupToStore(context, to, files, { proven: isDamaged ? null : proven, isDamaged });
  const done = await copying.catch((error: unknown) => noteDamage(context, source, set, error));
  const target = await backups.find(to);
  if (isDamaged) await target.recordVerification(set, { verified }); // else it would take the place of a sound one
  const { accepted } = (await backups.list()).find(({ id }) => id === set) ?? {};
  if (accepted) await target.recordVerification(set, { accepted });
  if (source) await noteDeliveredCopy(source, set, target);
  return done;
}

/** A file that differs from the manifest marks the copy it was read from. Throws the error in any case. */
async function noteDamage(
  context: StepContext,
  source: BackupSetStore | null,
  set: string,
  error: unknown,
): Promise<never> {
  const file = error instanceof AppError ? error.details?.['damagedFile'] : undefined;
  if (error instanceof AppError && typeof file === 'string') {
    const faults = [backupFileFault(file, errorWording(error))];
    const verified = { atMs: context.clock.now(), ok: false, by: `backup.copy · ${context.operator}`, faults };
    await source?.recordVerification(set, { verified }).catch(discardAs('optional')); // a store that cannot be written must not hide the damage
  }
  throw error;
}
