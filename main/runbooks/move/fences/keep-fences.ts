// Brings the fences to what the record of a move says: the active side is open, and the other is closed.

import { isError } from '../../../../shared/errors/kinds.ts';
import { otherMoveSide, type MovedSystem, type MoveSide } from '../../../../shared/model/move.ts';
import type { MoveRecord } from '../../../between/move/move-files.ts';
import { appError } from '../../../kit/app-error.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import type { MoveTurn } from '../turn.ts';
import { closeFence, openFence, type Fence } from './fence.ts';
import { MongoFence } from './mongo-fence.ts';
import { RedisFence } from './redis-fence.ts';

export const fenceOf = (context: RunbookContext, system: MovedSystem): Fence =>
  system === 'redis' ? new RedisFence(context) : new MongoFence(context);

type Fences = ReadonlyMap<MovedSystem, Fence>;

function fencesIn(context: RunbookContext, { systems, ...sides }: MoveRecord, side: MoveSide): Fences {
  const fenced = systems.filter((system) => !sides[side].unfenced.includes(system));
  return new Map(fenced.map((system) => [system, fenceOf(context, system)]));
}

export const fencesOf = async (turn: MoveTurn, side: MoveSide): Promise<Fences> =>
  fencesIn(await turn.servers(side), turn.move, side);

/** Every fence is tried, whatever becomes of the others. */
export async function onAllFences(fences: Fences, work: (fence: Fence) => Promise<unknown>): Promise<void> {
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
 * The fences of the unused side in which a restart, a new node or a new user has left a hole. Throws if somebody has lifted one, because to go on
 * copying would overwrite what is written there.
 */
export async function findHoles(passive: RunbookContext, move: MoveRecord): Promise<readonly Fence[]> {
  const fences = [...fencesIn(passive, move, otherMoveSide(move.active)).values()];
  const states = await Promise.all(fences.map((fence) => fence.read()));
  const gone = fences.filter((_, at) => states[at] === 'open');
  // Only Redis loses its fence by itself. A closed fence of MongoDB shows that the applications have not gone over since.
  const isExplained = async (fence: Fence): Promise<boolean> =>
    fence instanceof RedisFence && (gone.length < fences.length || fence.hasJustRestarted());
  if (!states.includes('lifted') && !(await Promise.all(gone.map(isExplained))).includes(false))
    return fences.filter((_, at) => states[at] !== 'closed');
  const values = { name: passive.profile.name, profileId: move.new.profileId };
  throw appError('conflict', 'move.fence-lifted', values, { retryable: false });
}

export async function keepFences(turn: MoveTurn): Promise<void> {
  const [passive, open] = await Promise.all([
    turn.servers(otherMoveSide(turn.move.active)),
    fencesOf(turn, turn.move.active),
  ]);
  const doubt = () => turn.change({ doubts: turn.move.doubts + 1 });
  const holes = await findHoles(passive, turn.move).catch(async (error: unknown) => {
    if (isError(error, 'move.fence-lifted')) await doubt();
    throw error;
  });
  if (holes.length > 0) {
    // The first outlasts a crash, after which nothing shows that there was a hole. The second covers writes until the fence has closed.
    await doubt();
    await Promise.all(holes.map(closeFence));
    await doubt();
  }
  await onAllFences(open, async (fence) => (await fence.read()) === 'open' || openFence(fence));
}
