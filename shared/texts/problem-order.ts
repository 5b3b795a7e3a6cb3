// Which problem a reader sees first: what harms most, and the cause before what follows from it. Screens and the command line
// use the same order.

import type { Health, Problem } from '../model/health.ts';
import type { ProblemKind } from './texts.ts';

/**
 * 1: requests fail, or data are lost, now. 2: one more failure does that. 3: Marsad cannot tell. 4: it is getting worse.
 * 5: it could be better.
 */
const HARM: Readonly<Record<ProblemKind, number>> = {
  'redis.unreachable': 1,
  'mongo.unreachable': 1,
  'redis.split': 1,
  'redis.only-replicas': 1,
  'redis.nodes-unjoined': 1,
  'redis.wrong-announce': 1,
  'redis.restarted-empty': 1,
  'mongo.split': 1,
  'mongo.members-moved': 1,
  'mongo.no-candidate': 1,
  'redis.primary-replaced': 1.05,
  'redis.failover-stalled': 1.05,
  'redis.bus-blocked': 1.05,
  'mongo.blocking-operation': 1.2,
  'redis.slot-maps-differ': 1.3,
  'redis.stray-keys': 1.8,
  'redis.client-buffer': 1.8,
  'redis.idle-clients': 1.8,
  'redis.slow-commands': 1.8,
  'mongo.rolled-back': 1.8,
  'mongo.index-build-waits': 1.8,
  'mongo.collection-scans': 1.8,
  'redis.wrong-primary': 1.9,
  'redis.sentinels-shut-out': 1.9,
  'redis.replicas-unreachable': 1.9,
  'redis.replication-login': 1.9,
  'redis.replica-too-old': 1.9,
  'redis.sync-buffer': 1.9,
  'mongo.wrong-replset': 1.9,
  'mongo.member-isolated': 1.9,
  'mongo.too-stale': 1.9,
  'redis.half-forgotten': 2,
  'mongo.maintenance': 2,
  'redis.quorum-too-high': 2.1,
  'redis.sentinels-lost': 2.1,
  'redis.fragmented': 4.3,
  'redis.nodes-moved': 1.05,
  'redis.primary-down': 1.1,
  'redis.primary-lost': 1.1,
  'redis.stray-primary': 1.1,
  'mongo.no-primary': 1.1,
  'mongo.not-initiated': 1.1,
  'mongo.fsync-locked': 1.1,
  'mongo.writes-blocked': 1.1,
  'mongo.majority-writes': 1.2,
  'mongo.write-concern': 1.2,
  'mongo.connections-refused': 1.5,
  'mongo.writes-refused': 1.5,
  'mongo.wtimeouts': 1.5,
  'redis.cluster-fail': 1.3,
  'redis.slots-unowned': 1.4,
  'redis.no-cluster': 1.4,
  'redis.refuses-clients': 1.45,
  'redis.loading': 1.5,
  'redis.rejected': 1.5,
  'redis.save-failed': 1.6,
  'mongo.outrun': 1.6,
  'apps.none-serving': 1.7,
  'mongo.member-down': 2,
  'apps.unhealthy': 2.1,
  'redis.node-down': 2,
  'redis.link-down': 2.1,
  'redis.sentinel-quorum': 2.1,
  'redis.user-differs': 2.1,
  'redis.node-refuses': 2.1,
  'redis.replica-unfit': 2.15,
  'redis.no-healthy-replica': 2.2,
  'redis.sentinel-no-successor': 2.2,
  'redis.sentinels-disagree': 2.3,
  'redis.sentinel-down': 2.4,
  'redis.sentinel-unheard': 2.4,
  'redis.sentinel-unfit': 2.4,
  'redis.sentinel-tilt': 2.4,
  'mongo.no-spare-voter': 2.2,
  'mongo.no-standby': 2.2,
  'redis.too-few-primaries': 2.5,
  'redis.majority-on-one-host': 2.5,
  'mongo.disk-soon': 2.3,
  'redis.memory-soon': 2.3,
  'redis.shard-on-one-host': 2.5,
  'backup.none': 2.3,
  'backup.left-out': 2.3,
  'backup.no-store': 2.3,
  'backup.damaged': 2.3,
  'backup.shrunk': 2.3,
  'backup.empty': 2.3,
  'backup.drill': 2.4,
  'backup.replay-failed': 2.4,
  'backup.unreachable': 2.5,
  'redis.sentinel-refuses': 3,
  'redis.sentinel-unreached': 3,
  'redis.node-unreached': 3,
  'mongo.router': 3,
  'mongo.member-cut-off': 3,
  'mongo.member-silent': 3,
  'apps.silent': 3,
  'apps.unclear': 3,
  'apps.upstream': 3.1,
  'redis.replicas-unknown': 3.1,
  'redis.node-suspected': 3.1,
  'redis.node-partial': 3.2,
  'mongo.member-partial': 3.2,
  'mongo.missing-privilege': 3.3,
  'redis.epochs-differ': 3.4,
  'redis.lag': 4,
  'redis.lag-at-least': 4,
  'redis.own-rule': 4,
  'mongo.own-rule': 4,
  'apps.own-rule': 4,
  'mongo.lag': 4,
  'mongo.member-state': 4,
  'redis.slots-open': 4.1,
  'redis.slots-moving': 5.1,
  'redis.memory': 4.2,
  'mongo.disk': 4.2,
  'redis.evictions': 4.2,
  'redis.clients': 4.2,
  'redis.full-copies': 4.2,
  'redis.backlog': 4.3,
  'redis.refused': 4.4,
  'redis.certificate': 4.5,
  'redis.certificate-expired': 1.1,
  'mongo.connections': 4.2,
  'mongo.queue': 4.2,
  'mongo.flow-control': 4.2,
  'mongo.cache-full': 4.3,
  'mongo.cache-dirty': 4.3,
  'mongo.sign-ins': 4.4,
  'mongo.certificate': 4.5,
  'mongo.certificate-expired': 1.1,
  'mongo.oplog-window': 4.3,
  'backup.oplog-outrun': 4.4,
  'backup.oplog-gap': 4.4,
  'backup.stream-fork': 4.4,
  'backup.fork': 4.4,
  'backup.oplog-adrift': 4.4,
  'backup.not-consistent': 4.4,
  'backup.old': 4.5,
  'backup.rpo': 4.4,
  'backup.stream-gap': 4.4,
  'backup.rto': 4.5,
  'backup.housekeeping': 4.5,
  'backup.unrestorable': 4.4,
  'backup.replay-unproven': 4.5,
  'backup.oplog-late': 4.5,
  'schedule.refused': 4.5,
  'schedule.failed': 4.5,
  'run.half-done': 2,
  'clock.ahead': 4.5,
  'clock.behind': 4.5,
  'backup.store': 4.6,
  'backup.unverified': 4.7,
  'redis.no-max-memory': 5,
  'redis.node-without-address': 5,
  'redis.versions-differ': 5,
  'redis.sentinel-settings': 5,
  'mongo.versions-differ': 5,
  'apps.drained': 5,
  'apps.versions-differ': 5,
  'mongo.even-voters': 5,
  'mongo.priority': 5,
  'backup.proof-stale': 5,
  'backup.unfinished': 5.1,
  'redis.hit-ratio': 5.2,
  'redis.data-lost': 1.8,
  'mongo.data-lost': 1.8,
  'redis.node-reset': 2,
  'redis.displaced-primary': 2,
  'redis.outsider': 2.5,
  'redis.client-errors': 2.5,
  'redis.redirects': 4.3,
  'redis.repeated-flushes': 4.3,
  'redis.dropped-clients': 4.3,
  'redis.costly-commands': 4.3,
  'redis.large-replies': 4.3,
  'redis.connection-leak': 4.3,
  'redis.connection-churn': 4.3,
  'redis.heavy-shard': 4.3,
  'redis.hot-shard': 4.3,
  'mongo.outsider': 2.5,
  'mongo.writes-to-secondary': 1.5,
  'mongo.write-conflicts': 4.3,
  'mongo.client-errors': 2.5,
  'mongo.wasted-reads': 4.3,
  'mongo.slow-operations': 4.3,
  'mongo.cursor-leak': 4.3,
  'mongo.connection-leak': 4.3,
  'mongo.connection-churn': 4.3,
};

const HEALTHS: readonly Health[] = ['critical', 'attention', 'unknown'];

/** The worst first; of the same harm the oldest. */
export function sortProblemsBySeverity(problems: Readonly<Record<string, Problem>>): Problem[] {
  return Object.values(problems).sort(
    (a, b) =>
      HEALTHS.indexOf(a.health) - HEALTHS.indexOf(b.health) ||
      problemImpactRank(a) - problemImpactRank(b) ||
      a.sinceMs - b.sinceMs ||
      (a.id < b.id ? -1 : 1),
  );
}

export function problemImpactRank(problem: Pick<Problem, 'kind'>): number {
  return HARM[problem.kind] ?? Infinity;
}

export interface ProblemGroup {
  /** The cause. It has the health of its worst effect, and after its own cure, what helps against them while it stays. */
  readonly problem: Problem;
  readonly effects: readonly Problem[];
}

/** Each cause with its effects, in the place of the worst of them. */
export function groupProblemsByCause(problems: Readonly<Record<string, Problem>>): ProblemGroup[] {
  const groups = new Map<Problem, Problem[]>();
  for (const problem of sortProblemsBySeverity(problems)) {
    const cause = problems[problem.causedBy ?? ''] ?? problem;
    if (!groups.get(cause)?.push(problem)) groups.set(cause, [problem]);
  }
  return [...groups].map(([cause, all]) => {
    const effects = all.filter((problem) => problem !== cause);
    if (effects.length === 0) return { problem: cause, effects };
    const isOffered = ({ cure }: Problem): boolean => (cause.cure ? cure?.[0]?.isAlternative === true : !cause.runbook);
    const steps = [cause, ...effects.filter(isOffered)].flatMap(({ cure = [] }) => cure);
    const cure = [...new Map(steps.map((step) => [JSON.stringify(step), step])).values()];
    return { problem: { ...cause, health: all[0]!.health, ...(cure.length > 0 && { cure }) }, effects };
  });
}

/** The same order as a flat list, with every problem as it was found. */
export function sortProblemsByCause(problems: Readonly<Record<string, Problem>>): Problem[] {
  return groupProblemsByCause(problems).flatMap(({ problem, effects }) => [problems[problem.id]!, ...effects]);
}

export function serverNameOf({ area, subject }: Pick<Problem, 'area' | 'subject'>): string | undefined {
  return subject.server ?? (area === 'apps' ? subject.id : undefined);
}

/** It is equal for problems that differ only in their server and its values. */
export function likenessOf(problem: Omit<Problem, 'sinceMs'>): string {
  const { id, health, kind, variant, runId, facts, isDismissible } = problem;
  if (serverNameOf(problem) === undefined || isDismissible) return id;
  return JSON.stringify([health, kind, variant, runId, facts.metric, facts.code, facts.state]);
}
