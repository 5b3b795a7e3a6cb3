// The step that ends when both sides are equal.

import { journalledAct } from '../../steps/make-steps.ts';
import type { RunbookContext, Step } from '../engine/runbook.ts';
import { mirroring } from './mirroring.ts';
import { requireMove, showProgress, text } from './parts.ts';
import { MoveTurn } from './turn.ts';

export const copyStep: Step = journalledAct<RunbookContext>('copied', {
  id: 'copy',
  title: text('act.copy'),
  cancellable: true,
  async act(context) {
    await using turn = await MoveTurn.takeForRun(context, (await requireMove(context)).id);
    const onProgress = showProgress(context, turn.move.totals);
    await mirroring(turn, { onProgress }, (running) => Promise.race([running.catchUp(), running.guard()]));
    return text('copy.done');
  },
});
