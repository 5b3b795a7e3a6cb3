// The move of a connection, as this machine keeps it, and the way to its plans.

import { otherMoveSide, type MoveConnection, type MoveStatus } from '../../../shared/model/move.ts';
import { useStream } from '../../stores/use-stream.ts';
import { profileDisplayName } from '../profiles/profile-name.ts';
import { selectAndRememberProfile } from '../profiles/use-chosen-profile.ts';
import { planHref } from '../runbooks/plan-address.ts';

/** Null if the connection is no side of a move, and undefined until that is known. */
export function useMove(profileId: string): MoveStatus | null | undefined {
  return useStream(
    'move.watch',
    {},
    ({ data }) =>
      data && (data.moves.find((move) => move.old.profileId === profileId || move.new.profileId === profileId) ?? null),
  );
}

export const sideName = ({ profileId: id, name }: MoveConnection): string => profileDisplayName({ id, name });

export const sideNames = (move: MoveStatus) => ({
  old: sideName(move.old),
  new: sideName(move.new),
  active: sideName(move[move.active]),
  other: sideName(move[otherMoveSide(move.active)]),
});

/** Every runbook of a move runs on its new connection. */
export function openMovePlan(newProfileId: string, runbookId: string, parameters: Record<string, string> = {}): void {
  selectAndRememberProfile(newProfileId);
  window.location.assign(planHref(runbookId, { parameters }));
}
