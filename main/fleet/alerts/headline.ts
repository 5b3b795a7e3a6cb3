// Decides which problems of one reading make one alert, and which of them is its headline. Pure.

import type { AlertLevel, Problem } from '../../../shared/model/health.ts';
import { alertPolicyForProblem, canCause, linkedProblems, type ShardOfNode } from '../diagnosis/links.ts';

/** Problems that begin together may be found a few readings apart. */
const SAME_TIME_MS = 5000;
/** The same problem on so many servers at once has a common cause that Marsad does not see, such as their host. */
const MANY_ALIKE = 4;

export const isPage = (problem: Problem): boolean => alertPolicyForProblem(problem)?.level === 'page';
export const levelOf = (problem: Problem): AlertLevel => (isPage(problem) ? 'page' : 'notify');

/** The problems that make one alert with this one, the worst first. */
export function groupOf(
  problem: Problem,
  fresh: readonly Problem[],
  serious: readonly Problem[],
  shardOf: ShardOfNode,
): readonly Problem[] {
  const alike = fresh.filter((each) => each.kind === problem.kind && serious.includes(each));
  return linkedProblems(alike.length >= MANY_ALIKE && problem.tell === undefined ? alike : [problem], fresh, shardOf);
}

/** Among the most urgent problems of a group, the worst that none of the others has caused. */
export function headlineOf(
  due: Problem,
  group: readonly Problem[],
  serious: readonly Problem[],
  shardOf: ShardOfNode,
): Problem {
  // A cause that is as old as its effect has lasted long enough, although it would wait longer by itself.
  const lasting = group.filter(
    (each) => serious.includes(each) || (each.sinceMs <= due.sinceMs + SAME_TIME_MS && canCause(each, due, shardOf)),
  );
  const urgent = lasting.some(isPage) ? lasting.filter(isPage) : lasting;
  const isEffect = (each: Problem): boolean =>
    urgent.some((other) => canCause(other, each, shardOf) && !canCause(each, other, shardOf));
  return urgent.find((each) => !isEffect(each)) ?? urgent[0]!;
}
