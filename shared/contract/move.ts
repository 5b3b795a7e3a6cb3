import { z } from 'zod';
import type { MoveApplications, MoveStatus } from '../model/move.ts';
import { defineRpcCall, defineRpcStream, EmptyInput, ProfileIdInput } from './define.ts';

export interface MovesState {
  readonly moves: readonly MoveStatus[];
  /** This console follows one of them whenever no other process does. */
  readonly isFollower: boolean;
}

export const moveContract = {
  /** The moves of this machine. It asks no server. */
  'move.watch': defineRpcStream<MovesState>()(EmptyInput, []),
  /** Makes this console follow until it ends. Only the command line needs to be told. */
  'move.follow': defineRpcCall<null>()('read', z.strictObject({ onProfile: z.string() })),
  /** `profileId` is either connection of a move. */
  'move.applications': defineRpcCall<MoveApplications>()('read', ProfileIdInput),
};
