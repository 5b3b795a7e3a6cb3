// What a move means for the board: a move that stands still is a problem, and what its fences cause is none. Pure.

import { fencedSystems, type FleetState } from '../../../shared/model/fleet.ts';
import { MOVE_USER } from '../../../shared/model/move.ts';
import type { ProblemKind } from '../../../shared/texts/texts.ts';
import { problemFinding, type ProblemFinding, type ProblemRule } from '../areas/finding.ts';

export const moveProblems: ProblemRule = ({ state: { move } }) => {
  if (!move?.trouble) return [];
  const { kind, profileId } = move.trouble;
  return [
    problemFinding(kind === 'broken-switch' ? 'critical' : 'attention', `move.${kind}`, { values: { profileId } }),
  ];
};

/** The errors of refused writes. They are counted for a while after the fence is lifted. */
const OF_REFUSALS: readonly ProblemKind[] = [
  'redis.refused',
  'redis.client-errors',
  'redis.script-errors',
  'redis.aborted-transactions',
  'redis.killed-clients',
  'mongo.writes-refused',
  'mongo.client-errors',
];

/** These judge the applications' work, and a fenced side has only that of the move. */
const OF_THE_COPY: readonly ProblemKind[] = [
  'redis.hit-ratio',
  'redis.fast-growth',
  'redis.growing-queue',
  'redis.unread-queue',
  'redis.no-subscribers',
  'redis.heavy-shard',
  'redis.hot-shard',
  'redis.large-replies',
  'redis.costly-commands',
  'mongo.writes-blocked',
  'mongo.collection-scans',
  'mongo.wasted-reads',
];

export function isEffectOfMove({ kind, area, facts, subject }: ProblemFinding, state: FleetState): boolean {
  if (area !== 'redis' && area !== 'mongo') return false;
  const isFenced = fencedSystems(state).includes(area) || (state.move?.fenced.includes(area) ?? false);
  if (kind === 'redis.user-differs') return subject.id === MOVE_USER;
  if (OF_REFUSALS.includes(kind) || (kind === 'redis.refuses-clients' && facts.code === 'NOPERM'))
    return isFenced || (state.move?.refusing.includes(area) ?? false);
  return isFenced && OF_THE_COPY.includes(kind);
}
