// Lets a move go on that has stopped because its unused side may hold the only copy of something.

import { z } from 'zod';
import { otherMoveSide } from '../../../../shared/model/move.ts';
import { journalledAct, lossWarning } from '../../../steps/make-steps.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import { concludeWith, defineRunbook, wordsIn } from '../../parts.ts';
import { copyStep } from '../copy-step.ts';
import { closeFence } from '../fences/fence.ts';
import { endSwitch, fencesOf, onAllFences } from '../fences/keep-fences.ts';
import { MOVE_INTENTS, readOldServers, requireMove, text, type MoveData } from '../parts.ts';
import { MoveTurn } from '../turn.ts';
import { appError } from '../../../kit/app-error.ts';

interface ResyncData extends MoveData {
  readonly moveId: string;
  readonly switches: number;
}

export const moveResyncRunbook = defineRunbook({
  id: 'move.resync',
  area: 'operations',
  effect: 'destroy',
  undo: 'one-way',
  holds: ({ systems }: ResyncData) => systems,
  intends: () => MOVE_INTENTS,
  texts: wordsIn(import.meta.dirname, '..'),
  parameters: z.strictObject({}),
  async plan(context) {
    const { id: moveId, systems, switches, active, old } = await requireMove(context);
    const profiles = { old: (await readOldServers(context, old.profileId)).profile, new: context.profile };
    const names = { source: profiles[active].name, target: profiles[otherMoveSide(active)].name };
    return {
      title: text('resync.title', names),
      outcome: { sentence: text('start.outcome', names) },
      changes: [{ where: names.target, now: text('side.unequal', names), after: text('side.fenced') }],
      warnings: [lossWarning(text('warning.resync', names))],
      wayBack: null,
      alsoChanges: [profiles.old],
      data: { from: old.profileId, systems, moveId, switches } satisfies ResyncData,
    };
  },
  steps: ({ moveId, switches }: ResyncData) => [
    journalledAct<RunbookContext>('fenced', {
      id: 'fence',
      title: text('act.fence'),
      cancellable: false,
      async act(context) {
        await using turn = await MoveTurn.takeForRun(context, moveId);
        await endSwitch(turn);
        const { active, doubts, resyncs } = turn.move;
        if (turn.move.switches !== switches)
          throw appError('conflict', 'move.switched-since', {}, { retryable: false });
        await onAllFences(await fencesOf(turn, otherMoveSide(active)), closeFence);
        await turn.change({ doubts: doubts + 1, resyncs: resyncs + 1 });
        return undefined;
      },
    }),
    copyStep,
  ],
  conclude: concludeWith<ResyncData>('move', { more: () => ({ showsActs: false }) }),
});
