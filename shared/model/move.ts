// A move of a running deployment from the servers of one connection to those of another.

import type { ErrorData } from '../errors.ts';
import { isError } from '../errors/kinds.ts';
import type { Wording } from '../text.ts';
import type { Application } from './apps/inventory.ts';

export type MovedSystem = 'redis' | 'mongo';
export type MoveSide = 'old' | 'new';

export const otherMoveSide = (side: MoveSide): MoveSide => (side === 'old' ? 'new' : 'old');

export const SYSTEM_LABELS: Readonly<Record<MovedSystem, string>> = { redis: 'Redis', mongo: 'MongoDB' };

/** How far the copy of one database has come. */
export interface MoveProgress {
  readonly system: MovedSystem;
  /** `following`: a comparison has shown both sides equal, and every change since is copied. */
  readonly phase: 'copying' | 'verifying' | 'following';
  /** The keys or documents that this phase has copied or compared. While it follows, those that it has copied again. */
  readonly done: number;
  /** The keys or documents that have changed and wait to be copied. */
  readonly waiting: number;
  /** The receiving side has every write that is older. Null until it follows. */
  readonly lagMs: number | null;
  /** The forecast of the pause of a switch. Null until it follows. */
  readonly pauseMs: number | null;
  /** What the receiving side cannot take. Each of them blocks a switch. */
  readonly obstacles: readonly Wording[];
  /** `obstacles` name servers that did not answer at the last reading, and nothing about the data. */
  readonly hasOutage?: true;
  /** Commands and transactions of the applications that the receiving cluster would refuse with CROSSSLOT. */
  readonly crossSlot: { readonly count: number; readonly example: string } | null;
  /** Why it does not get on now. It keeps trying. */
  readonly error: ErrorData | null;
}

/** `preparing`: `move.start` has not set the fence yet. `switching`: a switch has begun to fence, and has not opened a side yet. */
export type MovePhase = 'preparing' | MoveProgress['phase'] | 'switching';

/**
 * - `start`: run `move.start` again.
 * - `follow`: no console follows.
 * - `wait`: the copy, the comparison or a switch is under way.
 * - `repair`: an obstacle or an error needs a person.
 * - `switch`: run `move.switch`.
 * - `finish`: the new servers take the writes. `move.finish` gives up the way back, and `move.back` takes it.
 */
export type MoveAction = 'start' | 'follow' | 'wait' | 'repair' | 'switch' | 'finish';

export interface MoveConnection {
  readonly profileId: string;
  readonly name: string;
}

export interface MoveStatus extends Readonly<Record<MoveSide, MoveConnection>> {
  readonly id: string;
  /** The side that takes the writes. The other is fenced, and gets the copies. */
  readonly active: MoveSide;
  readonly phase: MovePhase;
  readonly startedMs: number;
  readonly lastSwitch: { readonly atMs: number; readonly pauseMs: number | null } | null;
  readonly isFollowed: boolean;
  /** True if `move.switch` could begin now, or `move.back` once the new servers are active. */
  readonly isReady: boolean;
  /** The longest forecast of the databases. */
  readonly pauseMs: number | null;
  /** As last reported, so they are old unless it is followed. `total` is the estimate of the plan. */
  readonly systems: readonly (MoveProgress & { readonly total: number })[];
  /** Why the console that should follow cannot begin to. */
  readonly error: ErrorData | null;
  readonly next: MoveAction;
}

/** The applications that are connected to each side now. Null for a side that does not tell. */
export type MoveApplications = Readonly<Record<MoveSide, readonly Application[] | null>>;

/** The Redis user as which Marsad writes to a fenced side, and the start of the names of those that keep the rules of the fenced users. */
export const MOVE_USER = 'marsad-move';
export const FENCED_USER_PREFIX = 'marsad-fenced.';

/** After these errors the unused side may hold the only copy of something, so nothing is copied there until `move.resync` gives that up. */
export const CURED_BY_RESYNC = ['move.went-back', 'move.foreign-write', 'move.fence-lifted'] as const;

export const needsResync = ({ error, systems }: Pick<MoveStatus, 'error' | 'systems'>): boolean =>
  [error, ...systems.map((each) => each.error)].some((each) => isError(each, ...CURED_BY_RESYNC));
