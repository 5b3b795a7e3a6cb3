// Brings the fences to what the record of a move says: the active side is open, and the other is closed.

import { otherMoveSide, type MovedSystem, type MoveSide } from '../../../../shared/model/move.ts';
import { appError } from '../../../kit/app-error.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import type { MoveTurn } from '../turn.ts';
import { closeFence, openFence, type Fence } from './fence.ts';
import { MongoFence } from './mongo-fence.ts';
import { RedisFence } from './redis-fence.ts';

export const fenceOf = (context: RunbookContext, system: MovedSystem): Fence =>
  system === 'redis' ? new RedisFence(context) : new MongoFence(context);

export async function fencesOf(turn: MoveTurn, side: MoveSide): Promise<ReadonlyMap<MovedSystem, Fence>> {
  const [
    context,
    {
      systems,
      [side]: { unfenced },
    },
  ] = [await turn.servers(side), turn.move];
  return new Map(
    systems.filter((system) => !unfenced.includes(system)).map((system) => [system, fenceOf(context, system)]),
  );
}

/** Every fence is tried, whatever becomes of the others. */
export async function onAllFences(
  fences: ReadonlyMap<MovedSystem, Fence>,
  work: (fence: Fence) => Promise<unknown>,
): Promise<void> {
  const all = [...fences.values()].map(work);
  await Promise.allSettled(all);
  await Promise.all(all);
}

/** Ends a switch that broke off. Before its commit the active side is the source, and after it the target. It does not need the other side. */
export async function endSwitch(turn: MoveTurn): Promise<void> {
  const { stage, active } = await turn.reload();
  if (stage !== 'switching' && stage !== 'opening') return;
  await onAllFences(await fencesOf(turn, active), openFence);
  await turn.change({ stage: 'steady' });
}

/**
 * Closes the fence again where a restart, a new node or a new user has left a hole. Throws if all of it is gone:
 * somebody has lifted it then, and to go on copying would overwrite what is written there.
 */
export async function keepFences(turn: MoveTurn): Promise<void> {
  const passive = otherMoveSide(turn.move.active);
  const [closed, open] = await Promise.all([fencesOf(turn, passive), fencesOf(turn, turn.move.active)]);
  const states = await Promise.all(
    Array.from(closed.values(), async (fence) => ({ fence, state: await fence.read() })),
  );
  const holes = states.filter(({ state }) => state !== 'closed');
  if (holes.length > 0 && states.every(({ state }) => state === 'open')) {
    const [{ fence }] = holes as [(typeof holes)[number]];
    if (holes.length > 1 || !(fence instanceof RedisFence && (await fence.hasJustRestarted()))) {
      const values = { name: (await turn.servers(passive)).profile.name, profileId: turn.move.new.profileId };
      throw appError('conflict', 'move.fence-lifted', values, { retryable: false });
    }
  }
  if (holes.length > 0) {
    const doubt = () => turn.change({ doubts: turn.move.doubts + 1 });
    // The first outlasts a crash, after which nothing shows that there was a hole. The second covers writes until the fence has closed.
    await doubt();
    await Promise.all(holes.map(({ fence }) => closeFence(fence)));
    await doubt();
  }
  await onAllFences(open, async (fence) => (await fence.read()) === 'open' || openFence(fence));
}
