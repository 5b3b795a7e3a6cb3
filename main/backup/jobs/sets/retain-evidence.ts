// Reads the newest backups that stay, before retention deletes an older one. A verification only says how a backup was at that time.

import { AppError } from '../../../../shared/errors.ts';
import { reactionTo } from '../../../../shared/errors/kinds.ts';
import { journalKey } from '../../../../shared/model/runs/journal-key.ts';
import { textsOf } from '../../../../shared/text.ts';
import { errorWordingWithHint } from '../../../kit/app-error.ts';
import {
  readRetentionDecisions,
  type DistrustedCopy,
  type StoreRetentionDecision,
} from '../../stores/retention-decisions.ts';
import { findBackupDamage } from '../../verify/find-damage.ts';
import type { StepContext } from '../job.ts';
import { createByteProgress } from '../stored-set.ts';
import type { BackupWords, RetainWords } from '../word-keys.ts';

const text = textsOf<RetainWords & BackupWords>();

/** The journal carries it to the removal of the slices, because a store may be too full for a note. */
const DISTRUSTED = journalKey<readonly DistrustedCopy[]>('distrusted');

/**
 * What may go from a store now. If that includes one of the `planned` backups, the newest that stays of each database was found intact.
 * One that is damaged or cannot be read gives its place to the next, and the run ends as incomplete.
 */
export async function decideOnIntactBackups(
  context: StepContext,
  storeId: string,
  planned: readonly string[],
  unfinishedDays: number,
): Promise<StoreRetentionDecision | undefined> {
  const read = new Set<string>();
  let distrusted = context.recorded(DISTRUSTED) ?? [];
  for (;;) {
    const [now] = await readRetentionDecisions(context, [storeId], unfinishedDays, distrusted);
    if (!now?.goes.some(({ set }) => planned.includes(set.id))) return now;
    const set = now.fates.find((fate) => fate.keptBy.includes('newest') && !read.has(fate.set.id))?.set;
    if (set === undefined) return now;
    read.add(set.id);
    const progress = createByteProgress(context, set.sizeBytes);
    const found = await findBackupDamage(now.store, set.id, {
      clock: context.clock,
      signal: context.signal,
      reads: 'all',
      onRead: ({ path, sizeBytes }) => progress.add(sizeBytes, text('reading', { file: `${set.id}/${path}` })),
    }).then(
      (reason) => reason && ({ is: 'damaged', reason } as const),
      (error: unknown) => {
        context.signal.throwIfAborted();
        if (!(error instanceof AppError) || reactionTo(error) === 'wait-for-store') throw error;
        return { is: 'unread', reason: errorWordingWithHint(error) } as const;
      },
    );
    if (found === null) continue;
    const copy = { store: storeId, set: set.id };
    distrusted = [...distrusted, { ...copy, is: found.is }];
    await context.missing(`${set.id} in ${storeId}`, text(`newest.${found.is}`, { ...copy, reason: found.reason }));
    await context.record(DISTRUSTED, distrusted);
  }
}
