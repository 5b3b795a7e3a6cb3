// Joins problems that differ only in their server and its figure, so that one cause takes one row of the Overview.

import type { ProblemListEntry } from './steady-order.ts';
import { likenessOf, serverNameOf } from '../../../shared/texts/problem-order.ts';

export interface ProblemRow extends ProblemListEntry {
  /** The servers or shards that have the same problem. */
  readonly alike: readonly string[];
}

/** A row stands where its first problem stood, and shows the first one that is still open. */
export function joinLikeProblems(entries: readonly ProblemListEntry[]): readonly ProblemRow[] {
  const groups = new Map<string, ProblemListEntry[]>();
  for (const entry of entries) {
    const likeness = likenessOf(entry.problem);
    if (!groups.get(likeness)?.push(entry)) groups.set(likeness, [entry]);
  }
  return [...groups.values()].map((group) => {
    const [first = group[0]!, ...others] = group.filter(({ isOver }) => !isOver);
    return { ...first, alike: others.map(({ problem }) => serverNameOf(problem)!) };
  });
}
