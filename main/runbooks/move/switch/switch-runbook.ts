// `move.switch` and `move.back` are one procedure in two directions.

import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import { isError } from '../../../../shared/errors/kinds.ts';
import { parameter } from '../../../../shared/input/parameter-form.ts';
import { otherMoveSide, SYSTEM_LABELS, type MoveSide } from '../../../../shared/model/move.ts';
import type { Profile } from '../../../../shared/model/profile.ts';
import { journalKey } from '../../../../shared/model/runs/journal-key.ts';
import { appError } from '../../../kit/app-error.ts';
import { isServerFailure, unknownIf } from '../../../kit/evidence.ts';
import { generalWarning, planFigure, runbookOffer } from '../../../steps/make-steps.ts';
import { wordingOfRun } from '../../engine/steps.ts';
import type { ActStep, Runbook, RunbookContext, StepContext } from '../../engine/runbook.ts';
import { defineRunbook, DurationParameter, wordsIn } from '../../parts.ts';
import { copyAccounts } from '../accounts.ts';
import { endSwitch, fencesOf } from '../fences/keep-fences.ts';
import { RedisFence } from '../fences/redis-fence.ts';
import { mirroring, type Mirroring } from '../mirroring.ts';
import { MOVE_INTENTS, requireMove, showProgress, text } from '../parts.ts';
import { readOutage } from '../outage.ts';
import { readDifferences } from '../plan/differences.ts';
import { MoveTurn } from '../turn.ts';
import { applicationsStep, backupStep } from './aftermath.ts';
import { readBuilds, sidesOf, switchChecks, type SwitchData } from './checks.ts';
import { switchOver } from './switch-over.ts';

const RESULT = journalKey<{ readonly target: string; readonly pauseMs: number | null; readonly addresses: string }>(
  'switched',
);

export function defineSwitch(id: string, to: MoveSide, folder: string): Runbook {
  return defineRunbook({
    id,
    area: 'operations',
    effect: 'destroy',
    undo: 'own-way',
    holds: ({ systems }: SwitchData) => systems,
    needs: { ofPlan: ({ from }: SwitchData) => ({ leasedConnections: [from] }) },
    intends: () => MOVE_INTENTS,
    texts: wordsIn(folder, '..'),
    parameters: z.strictObject({
      within: DurationParameter.prefault('5s'),
      applications: parameter(z.enum(['running', 'stopped']).default('running'), { rare: true }),
      crossSlot: parameter(z.enum(['refuse', 'accept']).default('refuse'), { rare: true }),
    }),
    async plan(context, { within, applications, crossSlot }) {
      const move = await requireMove(context);
      const {
        systems,
        switches,
        old: { profileId: from },
      } = move;
      const { source, target } = await sidesOf(context, { from, to });
      const names = { source: source.profile.name, target: target.profile.name };
      if (move.active === to) throw appError('blocked', 'move.is-active', { name: names.target });
      const [{ progress }, differences] = await Promise.all([
        (await context.openMoves!()).readCheckpoint(move),
        readDifferences(source, target, systems, move[to].unfenced),
      ]);
      const forecasts = progress.flatMap(({ pauseMs }) => pauseMs ?? []);
      const data: SwitchData = {
        runbookId: id,
        moveId: move.id,
        switchId: randomUUID(),
        from,
        systems,
        to,
        switches,
        withinMs: within,
        areStopped: applications === 'stopped',
        acceptsCrossSlot: crossSlot === 'accept',
      };
      return {
        title: text('switch.title', names),
        outcome: {
          sentence: text('switch.outcome', { ...names, withinMs: within }),
          figures: planFigure(
            text('figure.pause'),
            forecasts.length === systems.length ? Math.max(...forecasts) : null,
            'ms',
          ),
        },
        changes: [
          { where: names.source, now: text('side.open'), after: text('side.fenced') },
          { where: names.target, now: text('side.fenced'), after: text('side.open') },
        ],
        warnings: [
          ...differences.warnings,
          ...(systems.includes('mongo') ? [generalWarning(text('warning.changeStreams'))] : []),
        ],
        wayBack: text(to === 'new' ? 'switch.wayBack' : 'back.wayBack', names),
        // An offer runs on the connection of this plan.
        next: to === 'new' ? differences.offers : [],
        alsoChanges: [(to === 'new' ? source : target).profile],
        data,
      };
    },
    about: ({ from, moveId }: SwitchData) => ({ from, move: moveId }),
    steps: (data: SwitchData) => [...switchChecks(data), switchStep(data), backupStep(data), applicationsStep(data)],
    conclude(_data, run) {
      const result = run.recorded(RESULT);
      if (!result) return undefined;
      const { pauseMs, ...values } = result;
      const next =
        to === 'new'
          ? [runbookOffer('back', 'move.back'), runbookOffer('finish', 'move.finish')]
          : [runbookOffer('giveUp', 'move.finish')];
      return {
        sentence:
          pauseMs === null ? text('switch.result.untimed', values) : text('switch.result', { ...values, pauseMs }),
        views: [{ opens: 'move' }],
        next,
      };
    },
  });
}

function addressesOf({ redis, mongo }: Profile, { systems }: SwitchData): string {
  const named = {
    redis: redis?.sentinel ? ` (Sentinel ${redis.sentinel.master})` : '',
    mongo: mongo?.replicaSet ? ` (${mongo.replicaSet})` : '',
  };
  return systems
    .map((system) => `${SYSTEM_LABELS[system]} ${{ redis, mongo }[system]!.seeds.join(',')}${named[system]}`)
    .join(' · ');
}

/** Undefined once the move is finished. */
const recordOf = async (context: RunbookContext, { moveId }: SwitchData) =>
  (await (await context.openMoves!()).list()).find(({ id }) => id === moveId);

/** A server that has died in the pause shows only as a deadline that passes. */
async function explainDeadline(error: unknown, context: RunbookContext, data: SwitchData): Promise<never> {
  const sides = isError(error, 'move.deadline') ? Object.values(await sidesOf(context, data)) : [];
  const [reason] = (
    await Promise.all(sides.flatMap((side) => data.systems.map((system) => readOutage(side, system))))
  ).flat();
  throw reason ? appError('unreachable', 'move.outage', { reason }, { retryable: false }) : error;
}

function switchStep(data: SwitchData): ActStep {
  const hasCommitted = async (context: RunbookContext): Promise<boolean> =>
    (await recordOf(context, data))?.switchId === data.switchId;
  return {
    kind: 'act',
    id: 'switch',
    title: text('act.switch'),
    cancellable: true,
    temporaryState: 'fenced',
    cleanUpTitle: text('act.reopen'),
    hasCommitted,
    observe: async (context) => (context.recorded(RESULT) ? 'done' : 'not-done'),
    async act(context) {
      await using turn = await MoveTurn.takeForRun(context, data.moveId);
      await endSwitch(turn);
      if (turn.move.switches === data.switches)
        await mirroring(turn, { onProgress: showProgress(context, turn.move.totals) }, (running) =>
          switchOver(turn, running, {
            withinMs: data.withinMs,
            switchId: data.switchId,
            beforeFence: () => prepareTarget(context, turn, running, data),
          }),
        ).catch((error: unknown) => explainDeadline(error, context, data));
      // The move has been switched back since this run broke off.
      if (turn.move.active !== data.to) throw appError('conflict', 'move.switched-since', {}, { retryable: false });
      await disconnectApplications(turn, otherMoveSide(data.to)).catch(unknownIf(isServerFailure));
      const [{ profile }, { pauseMs }] = [await turn.servers(data.to), turn.move.lastSwitch!];
      await context.record(RESULT, { target: profile.name, pauseMs, addresses: addressesOf(profile, data) });
      return undefined;
    },
    async cleanUp(context) {
      if (((await recordOf(context, data))?.stage ?? 'steady') === 'steady') return;
      await using turn = await MoveTurn.takeForRun(context, data.moveId);
      await endSwitch(turn);
    },
  };
}

/** Catching up may have taken long, so what the plan has checked is checked again. */
async function prepareTarget(
  context: StepContext,
  turn: MoveTurn,
  { mirrors }: Mirroring,
  data: SwitchData,
): Promise<void> {
  const [source, target] = await Promise.all([turn.servers(otherMoveSide(data.to)), turn.servers(data.to)]);
  for (const system of data.systems)
    await copyAccounts(source, target, system, !turn.move[data.to].unfenced.includes(system));
  const [crossSlot] = mirrors.flatMap((mirror) => mirror.progress().crossSlot ?? []);
  const builds = data.systems.includes('mongo') ? await readBuilds(context, data) : null;
  const problem =
    crossSlot && !data.acceptsCrossSlot ? text('copy.crossSlot', crossSlot) : builds?.ok === false && builds.text;
  if (problem)
    throw appError('blocked', 'move.not-fenced', { reason: wordingOfRun(context.runbook(data.runbookId), problem) });
}

async function disconnectApplications(turn: MoveTurn, side: MoveSide): Promise<void> {
  const fence = (await fencesOf(turn, side)).get('redis');
  if (fence instanceof RedisFence) await fence.disconnectApplications();
}
