// The diagnosis: from the symptoms of a poll and the servers' own views to causes, their effects and their cures. Pure.

import type { FleetState } from '../../../shared/model/fleet.ts';
import { syncSourcesOf } from '../../../shared/model/mongo.ts';
import { engineTextToWording } from '../../../shared/texts/say-server.ts';
import { engineText } from '../../../shared/texts/texts.ts';
import type { ProblemFinding } from '../areas/finding.ts';
import { isEffectOfMove } from '../move/move-problems.ts';
import { cluesAbout } from './clues.ts';
import { subjectOfProblem, type DiagnosisInput, type ServerViews, otherwise, serverOfProblem } from './evidence.ts';
import {
  DIAGNOSIS_TABLE,
  canCause,
  diagnosisRowOf,
  matchesProblem,
  shardIdOf,
  alertPolicyForProblem,
} from './links.ts';
import { withStartCommand } from './start-command.ts';
import { type CureStep, isRevertibleLoss } from '../../../shared/model/health.ts';
import { trafficProblems, heavyShard } from './symptoms/traffic.ts';
import { outsiderProblems, withUnlistedCopies } from './symptoms/outsiders.ts';
import { countedLossProblems, dataLossProblems, lostCursors, unstablePrimaries } from './symptoms/data-loss.ts';
import { withSharedSuspects } from './symptoms/shared-cause.ts';

const PLACES = new Map(Object.keys(DIAGNOSIS_TABLE).map((kind, place) => [kind, place]));
const placeOf = (problem: ProblemFinding): number => PLACES.get(problem.kind) ?? PLACES.size;

/** The state keeps what was last read of an area, which is no evidence once it cannot be read. */
function readable(evidence: DiagnosisInput): DiagnosisInput {
  const { redis, mongo, trouble } = evidence.state;
  return {
    ...evidence,
    state: { ...evidence.state, redis: trouble.redis ? null : redis, mongo: trouble.mongo ? null : mongo },
  };
}

export function findCauses(evidence: DiagnosisInput): readonly ProblemFinding[] {
  const known = readable(evidence);
  const found = Object.values(DIAGNOSIS_TABLE)
    .flatMap(({ find }) => find?.(known) ?? [])
    .filter((cause) => !isEffectOfMove(cause, known.state));
  // A server that is asked under two names gives the same finding twice.
  return found.filter(({ id }, place) => found.findIndex((other) => other.id === id) === place);
}

export function diagnose(
  polled: readonly ProblemFinding[],
  evidence: DiagnosisInput,
  earlier: ServerViews,
): readonly ProblemFinding[] {
  const symptoms = [
    ...polled
      .filter(({ id }) => evidence.state.dismissedMs?.[id] === undefined)
      .map((problem) => withUnlistedCopies(problem, evidence)),
    ...[
      trafficProblems,
      heavyShard,
      outsiderProblems,
      dataLossProblems,
      countedLossProblems,
      lostCursors,
      unstablePrimaries,
    ].flatMap((find) => find(readable(evidence))),
  ].filter((problem) => !isEffectOfMove(problem, evidence.state));
  return withSharedSuspects(explain(symptoms, evidence, earlier), evidence.state);
}

/** Servers disagree for a moment in every failover, so a cause counts only if the `earlier` views show it too. */
function explain(
  symptoms: readonly ProblemFinding[],
  evidence: DiagnosisInput,
  earlier: ServerViews,
): readonly ProblemFinding[] {
  const causes = findCauses(evidence);
  const lasting = causes.length === 0 ? [] : findCauses({ ...evidence, ...earlier }).map(({ id }) => id);
  const confirmed = causes.filter(({ id }) => lasting.includes(id));
  const problems = [...confirmed, ...symptoms.filter((symptom) => !confirmed.some((cause) => refutes(cause, symptom)))];
  const roots = rootsOf(problems, evidence.state);
  return problems.map((problem) => {
    const root = roots.get(problem);
    if (root && (confirmed.includes(root) || isRevertibleLoss(root) || diagnosisRowOf(problem).isSymptom))
      return explainedBy(root, problem);
    if (!confirmed.includes(problem))
      return {
        ...unlessRunning(withCure(problem, evidence), [evidence, { ...evidence, ...earlier }]),
        ...(root ? { causedBy: root.id } : cluesAbout(problem, evidence)),
      };
    const group = [problem, ...symptoms.filter((each) => roots.get(each) === problem || refutes(problem, each))];
    return {
      ...withCure(problem, evidence),
      ...(root && { causedBy: root.id }),
      ...(group.some(({ health }) => health === 'critical') && { health: 'critical' as const }),
      ...(group.some((each) => alertPolicyForProblem(each)?.level === 'page') && { grave: true as const }),
    };
  });
}

function refutes(cause: ProblemFinding, symptom: ProblemFinding): boolean {
  return (
    matchesProblem(diagnosisRowOf(cause).refutes, symptom) &&
    ['', subjectOfProblem(symptom)].includes(subjectOfProblem(cause))
  );
}

/** Whoever syncs through a locked member falls behind with it. */
function isLockUpstream(cause: ProblemFinding, effect: ProblemFinding, { mongoMembers }: FleetState): boolean {
  return (
    cause.kind === 'mongo.fsync-locked' &&
    matchesProblem(['mongo.lag', 'mongo.outrun'], effect) &&
    syncSourcesOf(mongoMembers, subjectOfProblem(effect)).some(({ key }) => key === subjectOfProblem(cause))
  );
}

/** Effect → its first cause. Where two problems could cause each other, the upper row of the table is the cause. */
function rootsOf(problems: readonly ProblemFinding[], state: FleetState): ReadonlyMap<ProblemFinding, ProblemFinding> {
  const roots = new Map<ProblemFinding, ProblemFinding>();
  const kinds = [
    ...Map.groupBy(
      problems.toSorted((a, b) => placeOf(a) - placeOf(b)),
      ({ kind }) => kind,
    ).values(),
  ];
  const shardOf = (nodeId: string): string | null => shardIdOf(state, nodeId);
  for (const [place, effects] of kinds.entries()) {
    const above = kinds.slice(0, place).flat();
    for (const effect of effects) {
      const cause = above.find((each) => canCause(each, effect, shardOf) || isLockUpstream(each, effect, state));
      if (cause) roots.set(effect, roots.get(cause) ?? cause);
    }
  }
  for (const [place, effects] of kinds.entries()) {
    const below = kinds.slice(place + 1).flat();
    for (const effect of effects.filter((each) => !roots.has(each))) {
      const cause = below.find(
        (each) => roots.get(each) !== effect && canCause(each, effect, shardOf) && !canCause(effect, each, shardOf),
      );
      if (cause === undefined) continue;
      const root = roots.get(cause) ?? cause;
      for (const each of problems) if (each === effect || roots.get(each) === effect) roots.set(each, root);
    }
  }
  return roots;
}

/** A symptom's own text and runbook guess at a cause, which is known now. */
function explainedBy(root: ProblemFinding, symptom: ProblemFinding): ProblemFinding {
  const { runbook: _runbook, cure: _cure, ...effect } = symptom;
  return {
    ...effect,
    causedBy: root.id,
    ...(diagnosisRowOf(symptom).isSymptom
      ? { mayCoincide: true }
      : { cause: engineText('diagnosis.follows', { cause: engineTextToWording(root.title) }) }),
  };
}

function withCure(problem: ProblemFinding, evidence: DiagnosisInput): ProblemFinding {
  const row = diagnosisRowOf(problem);
  const usual = problem.runbook ?? row.guide;
  const cure = (problem.cure ?? row.cure?.(problem, evidence) ?? suspectsOf(problem, evidence, usual)).map((step) =>
    withStartCommand(step, problem, evidence.restarts),
  );
  const offered = cure.find((step) => step.runbook && !step.isAlternative);
  const runbook = offered?.runbook ?? usual;
  return { ...problem, ...(runbook && { runbook }), ...(cure.length > 0 && { cure }) };
}

/** All are alternatives, so that a suspicion never becomes the problem's own runbook. */
function suspectsOf(
  problem: ProblemFinding,
  evidence: DiagnosisInput,
  guide: ProblemFinding['runbook'],
): readonly CureStep[] {
  const steps = diagnosisRowOf(problem).suspects?.flatMap((suspect) => suspect(problem, evidence)) ?? [];
  if (steps.length > 0 && guide) steps.push({ text: engineText('cure.guide'), isGuide: true, runbook: guide });
  return steps.map(otherwise);
}

/** A poll takes the peers' word for it. A server that has answered Marsad is running, even while the reason of its peers is unknown. */
function unlessRunning(problem: ProblemFinding, looks: readonly DiagnosisInput[]): ProblemFinding {
  if (!diagnosisRowOf(problem).isByPeers) return problem;
  const server = serverOfProblem(problem);
  // The look may be older than a crash, so the poll or the peers' views of that moment must agree.
  const isRunning = looks.some(
    (look) =>
      [...look.redis, ...look.mongo].some(({ address, failure }) => address === server && !failure) &&
      (look.state.redisNodes[subjectOfProblem(problem)]?.troubleCode === null ||
        findCauses(look).some((cause) => refutes(cause, problem))),
  );
  if (!isRunning) return problem;
  const { cure: _cure, runbook: _runbook, ...rest } = problem;
  return {
    ...rest,
    title: engineText('diagnosis.unheard.title', { server }),
    cause: engineText('diagnosis.unheard.cause'),
  };
}
