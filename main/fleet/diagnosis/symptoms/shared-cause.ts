// Where several servers show the same problem at once, what they share is the first suspect. Pure.

import { formatAddress, isLoopback } from '../../../../shared/address.ts';
import type { FleetState } from '../../../../shared/model/fleet.ts';
import type { Text } from '../../../../shared/text.ts';
import { likenessOf } from '../../../../shared/texts/problem-order.ts';
import { engineText } from '../../../../shared/texts/texts.ts';
import type { ProblemFinding } from '../../areas/finding.ts';
import { byHand, hostOf, otherwise, serverOfProblem, subjectOfProblem } from '../evidence.ts';
import { diagnosisRowOf, isServerLoss } from '../links.ts';

export function withSharedSuspects(problems: readonly ProblemFinding[], state: FleetState): readonly ProblemFinding[] {
  const unexplained = problems.filter(
    (problem) => !problem.causedBy && (diagnosisRowOf(problem).suspects || isServerLoss(problem)),
  );
  const changed = new Map<ProblemFinding, ProblemFinding>();
  for (const alike of Map.groupBy(unexplained, likenessOf).values()) {
    if (alike.length < 2) continue;
    const host = onlyOne(alike.map((problem) => hostOf(serverOfProblem(problem))));
    const source = isServerLoss(alike[0]!) ? undefined : onlyOne(alike.map((problem) => sourceOf(problem, state)));
    const clues: Text[] = [
      ...(host && !isLoopback(host) ? [engineText('clue.shared.host', { host })] : []),
      ...(source ? [engineText('clue.shared.source', { source })] : []),
    ];
    const first = source && otherwise(byHand('machine-load', source, ['vmstat', '1', '5']));
    for (const problem of alike)
      changed.set(problem, {
        ...problem,
        clues: [...(clues.length > 0 ? clues : [engineText('clue.shared.unknown')]), ...(problem.clues ?? [])],
        ...(first && problem.cure && { cure: [first, ...problem.cure] }),
      });
  }
  return problems.map((problem) => changed.get(problem) ?? problem);
}

const onlyOne = (values: readonly (string | undefined)[]): string | undefined =>
  new Set(values).size === 1 ? values[0] : undefined;

function sourceOf(problem: ProblemFinding, { redisNodes, mongoMembers, mongo }: FleetState): string | undefined {
  const id = subjectOfProblem(problem);
  const source =
    mongoMembers[id]?.state === 'SECONDARY'
      ? mongoMembers[mongo?.primary ?? '']
      : redisNodes[redisNodes[id]?.primary ?? ''];
  return source && formatAddress(source);
}
