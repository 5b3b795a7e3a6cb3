// The whole table, and which problem can cause which by it. Only linked problems share a row of the board, or an alert.

import { formatAddress } from '../../../shared/address.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import {
  presentIn,
  type Problem,
  isDataLoss,
  type AlertPolicy,
  type BuiltInAlert,
} from '../../../shared/model/health.ts';
import { isDataBearingPrimary } from '../../../shared/model/redis.ts';
import type { ProblemFinding } from '../areas/finding.ts';
import { OTHER_ROWS } from './common-rows.ts';
import { subjectOfProblem, type DiagnosisRow, type DiagnosisTable, type ProblemPatterns } from './evidence.ts';
import { MONGO_ROWS } from './mongo/table.ts';
import { REDIS_ROWS } from './redis/table.ts';
import { LEADING_ROWS, SYMPTOM_ROWS } from './symptoms/table.ts';
import { PLAIN_ROWS } from './plain-rows.ts';
import { PROBLEM_PRIORITIES } from './evidence.ts';

/** Every `problem.<kind>.title` needs a row. One without a cure or effects goes into plain-rows.ts. */
export const DIAGNOSIS_TABLE: Required<DiagnosisTable> = {
  ...LEADING_ROWS,
  ...REDIS_ROWS,
  ...MONGO_ROWS,
  ...SYMPTOM_ROWS,
  ...OTHER_ROWS,
  ...PLAIN_ROWS,
};

const PRECEDING = Object.entries(DIAGNOSIS_TABLE).flatMap(([kind, { before = [] }]) =>
  before.map((later) => ({ kind: kind as Problem['kind'], later })),
);

/** An earlier release may have stored an alert of a kind that no longer exists. */
export const diagnosisRowOf = (problem: Pick<Problem, 'kind'>): DiagnosisRow =>
  DIAGNOSIS_TABLE[problem.kind] ?? { priority: 'advice', alert: null };

/** The whole number is its priority. It is a little larger than that of every problem that must precede it. */
export function rankOf({ kind }: Pick<Problem, 'kind'>): number {
  const earlier = PRECEDING.filter(({ later }) => later === kind).map((each) => rankOf(each) + 1 / 16);
  return Math.max(PROBLEM_PRIORITIES.indexOf(diagnosisRowOf({ kind }).priority) + 1, ...earlier);
}

/** Null: it raises no alert. */
export function alertPolicyForProblem(problem: Pick<Problem, 'kind' | 'tell' | 'grave'>): AlertPolicy | null {
  const { alert, graveAlert } = diagnosisRowOf(problem);
  return problem.tell ?? (problem.grave && graveAlert) ?? alert;
}

export function builtInAlerts(): readonly BuiltInAlert[] {
  return (Object.keys(DIAGNOSIS_TABLE) as Problem['kind'][]).toSorted().flatMap((kind) => {
    const { alert, graveAlert } = DIAGNOSIS_TABLE[kind];
    // Lost data alerts only where that is switched on.
    return [alert, graveAlert].flatMap((policy, place) =>
      policy && !isDataLoss({ kind }) ? { kind, isGrave: place > 0, ...policy } : [],
    );
  });
}

export function matchesProblem(
  patterns: ProblemPatterns | undefined,
  { kind, facts }: Pick<Problem, 'kind' | 'facts'>,
): boolean {
  return patterns !== undefined && (patterns.includes(kind) || patterns.includes(`${kind}/${facts.code}`));
}

export const isServerLoss = (problem: ProblemFinding): boolean => diagnosisRowOf(problem).isServerLoss === true;

/** Whether the server that was lost has left the topology. Then nobody knows if it is up again. */
export function isLostServerUnlisted(problem: Problem, { redisNodes, mongoMembers }: FleetState): boolean {
  const { server } = problem.subject;
  if (!isServerLoss(problem) || server === undefined) return false;
  return ![...presentIn(redisNodes), ...presentIn(mongoMembers)].some((each) => formatAddress(each) === server);
}

/** Gives the shard of a Redis node. Null where it is not known: a primary that was replaced while it was down belongs to none. */
export type ShardOfNode = (nodeId: string) => string | null;

export function canCause(cause: ProblemFinding, effect: ProblemFinding, shardOf: ShardOfNode): boolean {
  // What the two problems name as their causes is better evidence than what their kinds usually do.
  if (cause.causes && effect.causes?.every((each) => !cause.causes!.includes(each))) return false;
  const { near, anywhere } = diagnosisRowOf(cause);
  const { follows, isSymptom, anywhere: ownEffects } = diagnosisRowOf(effect);
  if (matchesProblem(anywhere, effect) || matchesProblem(follows, cause)) return true;
  if (isSymptom)
    return (
      cause.area === effect.area &&
      cause.health === 'critical' &&
      cause.tell === undefined &&
      !matchesProblem(ownEffects, cause)
    );
  if (!matchesProblem(near, effect)) return false;
  const [one, other] = [subjectOfProblem(cause), subjectOfProblem(effect)];
  if (one === '' || other === '' || one === other) return true;
  if (cause.area !== 'redis') return false;
  const [shard, otherShard] = [shardOf(one), shardOf(other)];
  return shard === null || otherShard === null || shard === otherShard;
}

/** Those among `others` that are among `seeds`, or that a chain of causes links to one, in either direction. */
export function linkedProblems(
  seeds: readonly Problem[],
  others: readonly Problem[],
  shardOf: ShardOfNode,
): readonly Problem[] {
  const linked = new Set(seeds);
  // A set is iterated up to its latest additions.
  for (const member of linked)
    for (const other of others)
      if (!linked.has(other) && (canCause(member, other, shardOf) || canCause(other, member, shardOf)))
        linked.add(other);
  return others.filter((other) => linked.has(other));
}

/** The id of the shard's primary. Outside a cluster there is only one shard, which needs no name. */
export function shardIdOf({ redis, redisNodes }: FleetState, nodeId: string): string | null {
  const node = redisNodes[nodeId];
  if (node === undefined || redis?.mode !== 'cluster') return null;
  return node.primary ?? (isDataBearingPrimary(node) ? node.id : null);
}
