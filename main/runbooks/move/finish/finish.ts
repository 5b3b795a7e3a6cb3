// Ends a move, and deletes no data. A side that has once taken the applications' writes stays fenced, so that one that was forgotten cannot write
// there unnoticed. On a connection without a move it lifts such a fence.

import { z } from 'zod';
import { AppError } from '../../../../shared/errors.ts';
import { isError } from '../../../../shared/errors/kinds.ts';
import { applicationLabel } from '../../../../shared/model/apps/inventory.ts';
import { CURED_BY_RESYNC, otherMoveSide, type MovedSystem, type MoveSide } from '../../../../shared/model/move.ts';
import { someOf } from '../../../../shared/text.ts';
import { appError, errorWording } from '../../../kit/app-error.ts';
import { isRefusal, isServerFailure, unknownIf } from '../../../kit/evidence.ts';
import { journalledAct, liveWarning, lossWarning } from '../../../steps/make-steps.ts';
import type { PlanDraft } from '../../../steps/step.ts';
import type { RunbookContext, Step, StepContext } from '../../engine/runbook.ts';
import { concludeWith, defineRunbook, wordsIn } from '../../parts.ts';
import { restoreBacklogs } from '../backlogs.ts';
import { openFence } from '../fences/fence.ts';
import { endSwitch, fenceOf, fencesOf, onAllFences } from '../fences/keep-fences.ts';
import { RedisFence } from '../fences/redis-fence.ts';
import { findMove, readOldServers, requireMove, text } from '../parts.ts';
import { connectedApplications } from '../switch/aftermath.ts';
import { MoveTurn } from '../turn.ts';

interface FinishData {
  readonly systems: readonly MovedSystem[];
  /** Null if there is only a fence. */
  readonly moveId: string | null;
  readonly lifts: boolean;
}

export const moveFinishRunbook = defineRunbook({
  id: 'move.finish',
  area: 'operations',
  effect: 'destroy',
  undo: 'one-way',
  // The new servers of a move that is given up may be gone. The turn of the move excludes whatever else works on it.
  holds: ({ systems, moveId }: FinishData) => (moveId === null ? systems : []),
  texts: wordsIn(import.meta.dirname, '..'),
  parameters: z.strictObject({ fence: z.enum(['usual', 'keep', 'lift']).default('usual') }),
  async plan(context, { fence }): Promise<PlanDraft<FinishData>> {
    const move = await findMove(context);
    if (!move) return planLift(context, fence === 'lift');
    const old = await context.otherConnections!.saved(move.old.profileId);
    const named = { old: old?.name ?? move.old.profileId, new: context.profile.name };
    const names = { active: named[move.active], other: named[otherMoveSide(move.active)] };
    const lifts = fence === 'usual' ? move.switches === 0 : fence === 'lift';
    const { error, progress } = await (await context.openMoves!()).readCheckpoint(move);
    const unsettled = [error, ...progress.map((each) => each.error)].flatMap((each) =>
      isError(each, ...CURED_BY_RESYNC)
        ? lossWarning(text('warning.unsettled', { ...names, reason: errorWording(each!) }))
        : [],
    );
    const unused =
      move.active === 'old'
        ? context
        : await readOldServers(context, move.old.profileId).catch(unknownIf(isServerFailure));
    const left = [...new Set((unused && (await connectedApplications(unused, move.systems)))?.map(applicationLabel))];
    const knocking =
      left.length > 0
        ? [liveWarning(text('applications.knocking', { name: names.other, names: someOf(left, 8) }))]
        : [];
    return {
      title: text(move.active === 'new' ? 'finish.title' : 'giveUp.title', names),
      outcome: { sentence: text(move.active === 'new' ? 'finish.outcome' : 'giveUp.outcome', names) },
      changes: [
        { where: names.other, now: text('side.fenced'), after: text(lifts ? 'side.stale.open' : 'side.stale.fenced') },
      ],
      warnings: [
        ...unsettled,
        ...knocking,
        ...(lifts && move.switches > 0 ? [lossWarning(text('warning.lift', { name: names.other }))] : []),
      ],
      wayBack: null,
      ...(old && { alsoChanges: [old] }),
      data: { systems: move.systems, moveId: move.id, lifts },
    };
  },
  steps: (data: FinishData): readonly Step[] => [
    journalledAct<RunbookContext>('finished', {
      id: 'finish',
      title: text(data.moveId === null ? 'act.lift' : 'act.finish'),
      cancellable: false,
      act: (context) =>
        data.moveId === null ? liftFence(context, data) : finishMove(context, data.moveId, data.lifts),
    }),
  ],
  conclude: concludeWith<FinishData>('servers', { more: () => ({ showsActs: false }) }),
});

async function planLift(context: RunbookContext, isAsked: boolean): Promise<PlanDraft<FinishData>> {
  const { name, id: profileId } = context.profile;
  const systems: MovedSystem[] = [];
  for (const system of (['redis', 'mongo'] as const).filter((each) => context[each] !== null))
    if (((await fenceOf(context, system).read().catch(unknownIf(isRefusal))) ?? 'open') !== 'open')
      systems.push(system);
  if (systems.length === 0) await requireMove(context);
  if (!isAsked) throw appError('blocked', 'move.only-fence', { name, profileId });
  return {
    title: text('lift.title', { name }),
    outcome: { sentence: text('lift.outcome', { name }) },
    changes: [{ where: name, now: text('side.stale.fenced'), after: text('side.open') }],
    warnings: [lossWarning(text('warning.lift', { name }))],
    wayBack: null,
    data: { systems, moveId: null, lifts: true },
  };
}

/** The lease `move` shows whether another machine still follows. */
async function liftFence(context: StepContext, { systems }: FinishData): Promise<undefined> {
  const { operator, runId, signal, profile } = context;
  const holder = { operator, runId, runbookId: 'move.finish' };
  const held = await context.otherConnections!.hold({
    ...holder,
    profileId: profile.id,
    areas: systems,
    scopes: ['move'],
    signal,
    onLost: () => undefined,
  });
  await onAllFences(
    new Map(systems.map((system) => [system, fenceOf(held.context as RunbookContext, system)])),
    openFence,
  ).finally(() => held.close());
  return undefined;
}

async function finishMove(context: StepContext, moveId: string, lifts: boolean): Promise<undefined> {
  const files = await context.openMoves!();
  if (!(await files.list()).some(({ id }) => id === moveId)) return undefined;
  await using turn = await MoveTurn.takeForRun(context, moveId);
  await endSwitch(turn);
  const passive = otherMoveSide(turn.move.active);
  // Either side may be gone for good, and the move must still come to an end.
  for (const side of ['old', 'new'] as const)
    await tidy(context, turn, side, side !== passive || lifts).catch(async (error: unknown) => {
      if (!(error instanceof AppError)) throw error;
      await context.missing(
        side,
        text('finish.left', { profileId: turn.move[side].profileId, reason: errorWording(error) }),
      );
    });
  await files.remove(moveId);
  return undefined;
}

async function tidy(context: StepContext, turn: MoveTurn, side: MoveSide, opens: boolean): Promise<void> {
  if (turn.move.systems.includes('redis')) await restoreBacklogs(turn, side);
  await onAllFences(await fencesOf(turn, side), async (fence) => {
    if (opens) return openFence(fence);
    if (fence instanceof RedisFence) await fence.removeMoveUser();
    const nodes = await fence.persist();
    if (nodes.length > 0) await context.missing('fence', text('finish.forgetful', { nodes: someOf(nodes, 4) }));
  });
}
