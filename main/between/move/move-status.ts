// Says where a move stands, and what is to be done next. Pure.

import type { MoveAction, MovedSystem, MovePhase, MoveProgress, MoveStatus } from '../../../shared/model/move.ts';
import type { MoveCheckpoint, MoveRecord } from './move-files.ts';

/** A follower reports every second. */
const SILENT_MS = 5000;
/** A switch catches up by itself before it fences, so this only has to show that the follower keeps up. */
const READY_LAG_MS = 5000;

const PHASES: readonly MoveProgress['phase'][] = ['copying', 'verifying', 'following'];

/** As it was last reported. The opposite direction begins equal. */
export function lastProgressOf(
  { switches }: MoveRecord,
  { progress }: MoveCheckpoint,
  system: MovedSystem,
): MoveProgress {
  const unreported = { done: 0, waiting: 0, lagMs: null, pauseMs: null, obstacles: [], crossSlot: null, error: null };
  return (
    progress.find((each) => each.system === system) ?? {
      ...unreported,
      system,
      phase: switches > 0 ? 'following' : 'copying',
    }
  );
}

interface Circumstances {
  readonly nowMs: number;
  /** The process that holds the move is alive. */
  readonly isHeld: boolean;
  nameOf(profileId: string): string;
}

export function moveStatusOf(move: MoveRecord, checkpoint: MoveCheckpoint, around: Circumstances): MoveStatus {
  const { id, active, stage, startedMs, lastSwitch } = move;
  const isRecent = Math.abs(around.nowMs - checkpoint.atMs) < SILENT_MS;
  const isFollowed = around.isHeld && isRecent && checkpoint.error === null;
  const systems = move.systems.map((system) => ({
    ...lastProgressOf(move, checkpoint, system),
    total: move.totals[system],
  }));
  const slowest = PHASES.find((phase) => systems.some((each) => each.phase === phase))!;
  const phase: MovePhase = stage === 'steady' ? slowest : stage === 'preparing' ? stage : 'switching';
  const error = isRecent ? checkpoint.error : null;
  const isStuck = systems.some((each) => each.error !== null || each.obstacles.length > 0 || each.crossSlot !== null);
  const keepsUp = systems.every(({ lagMs }) => lagMs !== null && lagMs < READY_LAG_MS);
  const isReady = isFollowed && phase === 'following' && keepsUp && !isStuck;
  const next = (): MoveAction => {
    if (phase === 'preparing') return around.isHeld ? 'wait' : 'start';
    if (error !== null || (isFollowed && isStuck)) return 'repair';
    if (!isFollowed) return around.isHeld ? 'wait' : 'follow';
    return isReady ? (active === 'old' ? 'switch' : 'finish') : 'wait';
  };
  const sideOf = ({ profileId }: MoveRecord['old']) => ({ profileId, name: around.nameOf(profileId) });
  const forecasts = systems.map(({ pauseMs }) => pauseMs);
  const pauseMs = forecasts.includes(null) ? null : Math.max(...(forecasts as number[]));
  const sides = { old: sideOf(move.old), new: sideOf(move.new) };
  return {
    id,
    ...sides,
    active,
    phase,
    startedMs,
    lastSwitch,
    isFollowed,
    isReady,
    pauseMs,
    systems,
    error,
    next: next(),
  };
}
