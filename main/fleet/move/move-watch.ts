// Knows when a connection was the fenced side of a move. Only the move writes there, and it repeats what happened on the other side, so refused
// writes and deleted data are no news.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { AppError } from '../../../shared/errors.ts';
import { fencedSystems, type FleetMove, type FleetState } from '../../../shared/model/fleet.ts';
import type { MovedSystem, MoveStatus } from '../../../shared/model/move.ts';

const SYSTEMS = ['redis', 'mongo'] as const;
/** The counters tell of refusals for so long after the last one. */
const REFUSALS_LINGER_MS = 35_000;
/** A follower and a run hand the move over within this time. */
const HAND_OVER_MS = 5000;

export type ReadMove = () => Promise<MoveStatus | undefined>;

/** Most machines have never begun a move, and load nothing for it. */
export function createMoveReader(dataFolder: string, profileId: string, report: (error: AppError) => void): ReadMove {
  let files: ReturnType<typeof import('../../between/move/move-files.ts').createMoveFiles> | undefined;
  return async () => {
    if (!existsSync(join(dataFolder, 'moves'))) return undefined;
    const { createMoveFiles, isClaimAlive } = await import('../../between/move/move-files.ts');
    const { moveStatusOf } = await import('../../between/move/move-status.ts');
    const move = await (files ??= createMoveFiles(dataFolder, report)).of(profileId);
    if (!move) return undefined;
    const [checkpoint, nowMs] = [await files.readCheckpoint(move), Date.now()];
    const workedMs = Math.max(checkpoint.atMs, move.lastSwitch?.atMs ?? 0);
    const isHeld = isClaimAlive(move.holder) || Math.abs(nowMs - workedMs) < HAND_OVER_MS;
    return moveStatusOf(move, checkpoint, { nowMs, isHeld, nameOf: (id) => id });
  };
}

interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

export class MoveWatch {
  /** Undefined where this machine keeps no move of the connection. */
  status: MoveStatus | undefined;
  readonly #periods: Record<MovedSystem, Period[]> = { redis: [], mongo: [] };
  #fenced: readonly MovedSystem[] | undefined;
  #polledMs = -Infinity;

  /** Takes in a poll. The record of the move knows of a fence before the servers show it, and of a side that allows none. */
  notice(state: FleetState): void {
    const [{ status }, { atMs }] = [this, state.clock];
    const moved = status?.systems.map(({ system }) => system) ?? [];
    const isPassive = status !== undefined && status[status.active].profileId !== state.profile.id;
    const recorded = isPassive || status?.phase === 'switching' ? moved : [];
    const fenced = SYSTEMS.filter((system) => recorded.includes(system) || fencedSystems(state).includes(system));
    const lastSwitch = status?.lastSwitch;
    // At the first poll, only a record can tell since when.
    const sinceMs = isPassive ? Math.max(this.#polledMs, lastSwitch?.atMs ?? status.startedMs) : this.#polledMs;
    for (const system of SYSTEMS) {
      const periods = this.#periods[system];
      if (fenced.includes(system))
        periods.push({ fromMs: this.#fenced?.includes(system) ? periods.pop()!.fromMs : sinceMs, toMs: atMs });
      else if (lastSwitch && moved.includes(system) && !periods.some(({ toMs }) => toMs >= lastSwitch.atMs))
        // The old side was open for most of the time before its way back.
        periods.push({ fromMs: status.active === 'new' ? status.startedMs : lastSwitch.atMs, toMs: lastSwitch.atMs });
    }
    [this.#fenced, this.#polledMs] = [fenced, atMs];
  }

  wasFenced(system: MovedSystem, fromMs: number, toMs = fromMs): boolean {
    const last = this.#fenced?.includes(system) ? this.#periods[system].at(-1) : undefined;
    return this.#periods[system].some((each) => each.fromMs <= toMs && (each === last || fromMs <= each.toMs));
  }

  /** Undefined if no move concerns the connection. */
  ofBoard(nowMs: number): FleetMove | undefined {
    const fenced = this.#fenced ?? [];
    const refusing = SYSTEMS.filter((system) => this.wasFenced(system, nowMs - REFUSALS_LINGER_MS, nowMs));
    const trouble = this.status && troubleOf(this.status);
    if (refusing.length === 0 && !trouble) return undefined;
    return { fenced, refusing, ...(trouble && { trouble: { kind: trouble, profileId: this.status!.new.profileId } }) };
  }
}

function troubleOf({ phase, next, error }: MoveStatus): NonNullable<FleetMove['trouble']>['kind'] | undefined {
  if (phase === 'switching') return next === 'follow' || error ? 'broken-switch' : undefined;
  return next === 'follow' ? 'unfollowed' : next === 'repair' || next === 'start' ? 'stuck' : undefined;
}
