// Takes a set that lies elsewhere (a disk, another machine's store) into a store of the profile: every byte of it is verified
// before anything is copied. Only reads the folder it comes from.

import { resolve } from 'node:path';
import { z } from 'zod';
import { textsOf } from '../../../../shared/text.ts';
import { backupSizeBytes } from '../../set/manifest-figures.ts';
import { backupHeaderOf, openBackupSet, readStoredManifest } from '../../set/open-set.ts';
import { backupFilesInFolder } from '../../set/set-files.ts';
import { damagedBackupError } from '../../verify/verify-set.ts';
import { type ActStep, type CheckStep, type Step, defineJob } from '../job.ts';
import { failedCheckFromErrorKey, check, journalledAct } from '../../../steps/make-steps.ts';
import { formatUtcTime } from '../../../../shared/backups/moment.ts';
import {
  copyTargetStoreCheck,
  copyBackupToStore,
  verifyFilesWithProgress,
  verifyBackupCopyStep,
} from '../stored-set.ts';
import { appError } from '../../../kit/app-error.ts';
import type { ImportWords } from '../word-keys.ts';
import { ownershipOfManifest } from '../../stores/planned-copy.ts';
import { parameter } from '../../../../shared/input/parameter-form.ts';

const text = textsOf<ImportWords>();

interface ImportData {
  readonly set: string;
  readonly folder: string;
  readonly to: string;
}

export const backupImportJob = defineJob({
  parameters: z.strictObject({
    folder: z.string().min(1),
    to: parameter(z.string().optional(), { kind: 'backup-store' }),
  }),
  async plan({ backups, profile }, { folder: typed, to: wantedTo }) {
    const folder = resolve(typed);
    const to = await backups.find(wantedTo);
    const { manifest } = await openBackupSet(backupFilesInFolder(folder), backups.keys); // without its key nobody could verify it: said now
    const { id, startedMs } = manifest;
    const { profileId } = await ownershipOfManifest(backups, manifest);
    if (backupHeaderOf(await readStoredManifest(folder)).oplog) {
      throw appError('unsupported', 'backup.slice-oplog-no-set', { id });
    }
    if (await to.has(id)) {
      throw appError('bad_request', 'backup.set-already', { place: to.place }, { details: { field: 'to' } });
    }
    return {
      title: text('plan.title', { set: id, store: to.id }),
      changes: [
        {
          where: `${to.place}/${id}`,
          now: text('change.now'),
          after: text('change.after', { folder, taken: formatUtcTime(startedMs), bytes: backupSizeBytes(manifest) }),
        },
      ],
      warnings: [
        ...(profileId === profile.id ? [] : [text('warning.otherProfile', { profileId })]),
        ...(to.kind !== 'local' ? [text('warning.bucket')] : []),
      ],
      wayBack: text('wayBack'),
      data: { set: id, folder, to: to.id } satisfies ImportData,
    };
  },
  steps: (data: ImportData): readonly Step[] => [
    sourceCheck(data),
    copyTargetStoreCheck(data.to),
    verifyAll(data),
    copyIn(data),
    verifyBackupCopyStep(data),
  ],
});

const sourceCheck = ({ set, folder }: ImportData): CheckStep =>
  check('source', async ({ backups }) => {
    const { manifest } = await openBackupSet(backupFilesInFolder(folder), backups.keys);
    return manifest.id === set
      ? { ok: true, text: text('source.ok', { files: manifest.files.length, bytes: backupSizeBytes(manifest) }) }
      : failedCheckFromErrorKey('backup.folder-holds-other-set', { folder, id: manifest.id });
  });

const verifyAll = ({ set, folder }: ImportData): ActStep =>
  journalledAct('verified', {
    id: 'verify',
    title: text('act.verify'),
    cancellable: true,
    async act(context) {
      const { faults, files, bytes } = await verifyFilesWithProgress(context, backupFilesInFolder(folder));
      if (faults.length > 0) throw damagedBackupError(set, faults);
      return text('verify.done', { files, bytes });
    },
  });

/** The verification covered the source folder. Each file of the copy is compared as it is written. */
const copyIn = ({ set, folder, to }: ImportData): ActStep => ({
  kind: 'act',
  id: 'copy',
  title: text('act.copy', { store: to }),
  cancellable: true,
  observe: async ({ backups }) => ((await (await backups.find(to)).has(set)) ? 'done' : 'not-done'),
  async act(context) {
    const done = await copyBackupToStore(context, to, backupFilesInFolder(folder), { proven: null });
    await context.output('set', set);
    return done;
  },
});
