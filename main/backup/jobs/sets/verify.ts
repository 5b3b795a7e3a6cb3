// Verifies a set: re-reads every byte of it. Changes neither servers nor the set; the result is kept beside the manifest.

import { z } from 'zod';
import { textsOf } from '../../../../shared/text.ts';
import { resolveBackupCopy } from '../../stores/planned-copy.ts';
import { damagedBackupError } from '../../verify/verify-set.ts';
import { type ActStep, type Step, defineJob } from '../job.ts';
import { journalledAct } from '../../../steps/make-steps.ts';
import { openRemoteBackupStep, clearFetchedBackupStep, verifyWholeBackup } from '../stored-set.ts';
import type { VerifyWords, BackupWords } from '../word-keys.ts';
import { readNewestBackups } from '../../recovery/newest-backups.ts';
import { hasCompleteMongoData } from '../../../../shared/model/backup.ts';
import { parameter } from '../../../../shared/input/parameter-form.ts';

const text = textsOf<VerifyWords & BackupWords>();

interface VerifiedCopy {
  readonly set: string;
  /** The store whose copy is read. Absent in runs of older versions: the first that holds it. */
  readonly store?: string;
  /** The bucket that it is read from. */
  readonly fetchFrom?: string | null;
}

interface VerifyData extends VerifiedCopy {
  /** With `eachDatabase`: the newest backup of each database, where that is another one. */
  readonly others?: readonly VerifiedCopy[];
}

export const backupVerifyJob = defineJob({
  parameters: z.strictObject({
    set: parameter(z.string().min(1), { kind: 'backup-set' }),
    store: parameter(z.string().optional(), { kind: 'backup-store' }),
    eachDatabase: parameter(z.enum(['true', 'false']).default('false'), { rare: true }),
  }),
  async plan(context, asked) {
    const first = await resolveBackupCopy(context, asked);
    const { set, store, fetchFrom } = first;
    const newest =
      asked.eachDatabase === 'true'
        ? (await readNewestBackups(context, hasCompleteMongoData)).sets.map(({ id }) => id)
        : [];
    const others = await Promise.all(
      newest.filter((id) => id !== set).map((id) => resolveBackupCopy(context, { set: id, store: asked.store })),
    );
    return {
      title: text('plan.title', { set }),
      changes: [first, ...others].map((copy) => ({
        where: `${copy.store.place}/${copy.set}`,
        now: text('change.now'),
        after: text('change.after'),
      })),
      warnings: [],
      wayBack: text('wayBack'),
      data: {
        set,
        store: store.id,
        fetchFrom,
        ...(others.length > 0 && { others: others.map((copy) => ({ ...copy, store: copy.store.id })) }),
      },
    };
  },
  steps: (data: VerifyData): readonly Step[] =>
    [data, ...(data.others ?? [])].flatMap((copy, index) => stepsOf(copy, index === 0 ? '' : `-${index + 1}`)),
});

/** `suffix` keeps the steps and records of several backups apart. */
function stepsOf(copy: VerifiedCopy, suffix: string): readonly Step[] {
  const { set, fetchFrom } = copy;
  return [
    presentCheck(copy),
    ...(fetchFrom ? [openRemoteBackupStep(set, fetchFrom, 'anew', suffix)] : []),
    readEverything(copy, suffix),
    ...(fetchFrom ? [clearFetchedBackupStep(set, fetchFrom, suffix)] : []),
  ].map((step) => ({ ...step, id: step.id + suffix }));
}

function presentCheck({ set, store: storeId }: VerifiedCopy): Step {
  return {
    kind: 'check',
    id: 'present',
    title: text('check.present'),
    read: async ({ backups }) => {
      const store = storeId === undefined ? await backups.holderOf(set) : await backups.find(storeId);
      const folder = `${store.place}/${set}`;
      return (await store.has(set))
        ? { ok: true, text: text('present.ok', { folder }) }
        : { ok: false, text: text('present.missing', { folder }) };
    },
  };
}

function readEverything({ set, store: storeId }: VerifiedCopy, suffix: string): ActStep {
  return journalledAct(`verified${suffix}`, {
    id: 'read',
    title: text('act.read'),
    cancellable: true,
    async act(context) {
      const store = storeId === undefined ? await context.backups.holderOf(set) : await context.backups.find(storeId);
      const { verified, reading } = await verifyWholeBackup(context, set, await store.files(set, context.signal));
      const written = store.recordVerification(set, { verified });
      if (!verified.ok) {
        await written.catch(() => undefined); // a store that cannot be written must not hide the damage
        throw damagedBackupError(set, verified.faults);
      }
      await written;
      return reading;
    },
  });
}
