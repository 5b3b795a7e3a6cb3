// Takes the folder at a store's path for that store, after its disk was replaced or the folder was deleted on purpose.

import { z } from 'zod';
import { isError } from '../../../../shared/errors/kinds.ts';
import { textsOf } from '../../../../shared/text.ts';
import { check } from '../../../steps/make-steps.ts';
import type { JobContext } from '../../context.ts';
import { toBackupStoreError } from '../../set/errors.ts';
import { type Step, defineJob } from '../job.ts';
import type { AcceptStoreWords } from '../word-keys.ts';
import { parameter } from '../../../../shared/input/parameter-form.ts';

const text = textsOf<AcceptStoreWords>();

export const acceptStoreJob = defineJob({
  parameters: z.strictObject({ store: parameter(z.string().min(1), { kind: 'backup-store' }) }),
  async plan({ backups }, { store: storeId }) {
    const { id, place } = await backups.find(storeId);
    return {
      title: text('plan.title', { place, store: id }),
      changes: [{ where: place, now: text('change.now'), after: text('change.after') }],
      warnings: [text('warning.mount')],
      wayBack: text('wayBack'),
      data: { store: id },
    };
  },
  holds: () => [],
  steps: ({ store }: { readonly store: string }): readonly Step[] => [
    check('unknown', async (context: JobContext) => {
      const ok = !(await isRecognised(context, store));
      return { ok, text: text(ok ? 'unknown.yes' : 'unknown.no') };
    }),
    {
      kind: 'act',
      id: 'accept',
      title: text('act.accept'),
      cancellable: false,
      observe: async (context) => ((await isRecognised(context, store)) ? 'done' : 'not-done'),
      async act({ backups }) {
        const { identity, place } = await backups.find(store);
        await identity?.accept().catch((error: unknown) => Promise.reject(toBackupStoreError(error, place)));
        return undefined;
      },
    },
    {
      kind: 'verify',
      id: 'writable',
      title: text('verify.writable'),
      timeoutMs: 5000,
      pollMs: 500,
      read: async ({ backups }) => ({ ok: true, text: await (await backups.find(store)).test() }),
    },
  ],
});

async function isRecognised({ backups }: JobContext, storeId: string): Promise<boolean> {
  try {
    await (await backups.find(storeId)).identity?.verify();
    return true;
  } catch (error) {
    if (isError(error, 'backup.store-not-recognised')) return false;
    throw error;
  }
}
