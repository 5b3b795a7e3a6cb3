// Answers the calls about moves, and keeps a follower for each. Other processes change the files, so it reads them again and again.

import type { moveContract, MovesState } from '../../../shared/contract/move.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import type { MoveSide } from '../../../shared/model/move.ts';
import { isJsonEqual } from '../../../shared/wire/same.ts';
import { createMoveFiles, isClaimAlive, isSideOfMove, type MoveRecord } from '../../between/move/move-files.ts';
import { moveStatusOf } from '../../between/move/move-status.ts';
import { appError } from '../../kit/app-error.ts';
import { isServerFailure, unknownIf } from '../../kit/evidence.ts';
import type { Handlers } from '../../kit/handlers.ts';
import { createLiveState } from '../../kit/live.ts';
import { monotonicClock } from '../../kit/system-clock.ts';
import type { MoveServices } from './follow-move.ts';

const LOOK_EVERY_MS = { idle: 2000, moving: 500 };

export function moveHandlers(engine: MoveServices): Handlers<typeof moveContract> {
  const { fleet, lifetime, report } = engine;
  const files = createMoveFiles(engine.host.paths.data, engine.reportFile);
  const live = createLiveState<MovesState>({ moves: [], isFollower: false }, []);
  const ended = new AbortController();
  const followers = new Map<string, Promise<void>>();
  let isWanted = (_move: MoveRecord): boolean => engine.host.face !== 'command-line';

  const nameOf = (profileId: string): string =>
    fleet.profiles.get().state.profiles[profileId]?.profile.name ?? profileId;

  async function look(): Promise<void> {
    const records = await files.list();
    for (const { id } of records.filter((move) => isWanted(move) && !followers.has(move.id) && !ended.signal.aborted)) {
      const following = import('./follow-move.ts').then(({ followMove }) =>
        followMove(engine, files, id, ended.signal),
      );
      followers.set(
        id,
        following.catch(report).finally(() => followers.delete(id)),
      );
    }
    const statuses = records.map(async (move) =>
      moveStatusOf(move, await files.readCheckpoint(move), {
        nowMs: Date.now(),
        isHeld: isClaimAlive(move.holder),
        nameOf,
      }),
    );
    const now = { moves: await Promise.all(statuses), isFollower: followers.size > 0 };
    if (!isJsonEqual(now, live.get().state)) live.update(() => now);
  }

  async function keepLooking(): Promise<void> {
    while (!ended.signal.aborted) {
      await look().catch(report);
      const pauseMs = live.get().state.moves.length > 0 ? LOOK_EVERY_MS.moving : LOOK_EVERY_MS.idle;
      await monotonicClock.sleep(pauseMs, ended.signal).catch(discardAs('wait-ended'));
    }
  }

  const looking = keepLooking();
  lifetime.add(async () => {
    ended.abort(appError('cancelled', 'kit.call-cancelled'));
    await looking;
    await Promise.all(followers.values());
  });

  return {
    'move.watch': async () => (await look(), { live }),
    async 'move.follow'({ onProfile }) {
      if (engine.host.face === 'command-line') isWanted = (move) => isSideOfMove(move, onProfile);
      await look();
      return null;
    },
    async 'move.applications'({ profileId }) {
      const move = await files.of(profileId);
      if (!move) throw appError('not_found', 'move.none', { name: nameOf(profileId), profileId });
      const { connectedApplications } = await import('../../runbooks/move/switch/aftermath.ts');
      const read = async (side: MoveSide) => {
        await fleet.connect(move[side].profileId, {});
        return connectedApplications(await engine.contextOf(move[side].profileId, ended.signal), move.systems);
      };
      const [old, latest] = await Promise.all(
        (['old', 'new'] as const).map((side) => read(side).catch(unknownIf(isServerFailure))),
      );
      return { old: old!, new: latest! };
    },
  };
}
