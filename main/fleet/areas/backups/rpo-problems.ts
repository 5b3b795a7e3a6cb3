// Says when continuous backup is on and falls behind or has left a gap, whichever console is to do it.

import { databaseKindLabel, isRpoLate, RPO_CRITICAL_MS, RPO_WARNING_MS } from '../../../../shared/backups/rpo.ts';
import { roundUpEstimateMs } from '../../../../shared/backups/rto/restore-time.ts';
import { isRedisGapSettled } from '../../../../shared/backups/redis-coverage.ts';
import { DATABASE_KINDS } from '../../../../shared/backups/annotations.ts';
import { problemFinding, floorToStepMs, type ProblemFinding, type ProblemRule } from '../finding.ts';
import { PITR_GAP_REPORT_WINDOW_MS } from './oplog-problems.ts';
import { sortBackupsNewestFirst } from '../../../../shared/model/backup.ts';
import { FAILURE_CAUSES } from '../../../../shared/model/schedule.ts';
import type { RedisHistoryFork } from '../../../../shared/model/redis-coverage.ts';
import { countsFor } from '../../../../shared/backups/stores/own-sets.ts';

export const rpoProblems: ProblemRule = ({ heartbeat, nowMs, lacksPasswords }) => {
  if (!heartbeat?.on) return [];
  const isAttended = heartbeat.holder !== null && !isRpoLate(nowMs - heartbeat.atMs);
  return DATABASE_KINDS.flatMap((subject): ProblemFinding[] => {
    const side = heartbeat.sides[subject];
    if (side === undefined) return [];
    const { phase, savedUpToMs, problem, unrestorable } = side;
    const database = databaseKindLabel(subject);
    const behindMs = nowMs - (savedUpToMs ?? heartbeat.sinceMs);
    if (!isRpoLate(behindMs)) {
      if (unrestorable)
        return [
          problemFinding('attention', 'backup.unrestorable', { subject, values: { database, problem: unrestorable } }),
        ];
      if (phase !== 'saving' || problem === null) return [];
      const causes = side.failingStores?.map(FAILURE_CAUSES.store);
      return [problemFinding('attention', 'backup.housekeeping', { subject, causes, values: { database, problem } })];
    }
    if (isAttended && phase === 'base' && savedUpToMs === null) return []; // the first full backup takes its time
    const absence = lacksPasswords ? 'passwords' : 'nobody';
    const cause = !isAttended ? absence : problem ? 'error' : phase === 'base' ? 'base' : 'slow';
    const rpoMs = floorToStepMs(behindMs, behindMs > RPO_CRITICAL_MS ? 60_000 : RPO_WARNING_MS);
    const values = { database, rpoMs, ...(cause === 'error' && { problem: problem! }) };
    const details = {
      subject,
      cause,
      values,
      causes: isAttended ? undefined : [FAILURE_CAUSES[lacksPasswords ? 'passwords' : 'console']],
    };
    return [problemFinding(behindMs > RPO_CRITICAL_MS ? 'critical' : 'attention', 'backup.rpo', details)];
  });
};

export const rtoProblems: ProblemRule = ({ heartbeat }) => {
  const reported = heartbeat?.on && (heartbeat.sides.mongo?.unreachableRto ?? heartbeat.sides.redis?.unreachableRto);
  return reported
    ? [
        problemFinding('attention', 'backup.rto', {
          values: { ...reported, leastMs: roundUpEstimateMs(reported.leastMs) },
        }),
      ]
    : [];
};

export const redisPitrGapProblems: ProblemRule = ({ heartbeat, nowMs }) => {
  const { gap, forks = [] } = (heartbeat?.on && heartbeat.sides.redis) || {};
  const isOfFork = forks.some(({ lostMs }) => lostMs === gap?.fromMs);
  const ofForks = forks.filter(({ atMs }) => nowMs - atMs < PITR_GAP_REPORT_WINDOW_MS).map(forkProblem);
  if (gap === undefined || isOfFork || nowMs - gap.toMs > PITR_GAP_REPORT_WINDOW_MS) return ofForks;
  if (isRedisGapSettled(gap, nowMs)) return ofForks;
  const { fromMs, toMs, reason, hasFailover } = gap;
  return [
    ...ofForks,
    {
      ...problemFinding('attention', 'backup.stream-gap', {
        subject: String(fromMs),
        cause: reason,
        values: { fromMs, toMs },
      }),
      ...(hasFailover && { cause: { key: 'problem.backup.stream-gap.cause.failover' } }),
      isDismissible: true,
    },
  ];
};

function forkProblem({ name, parent, sharedMs, lostMs }: RedisHistoryFork): ProblemFinding {
  const parameters = { what: 'redis', until: new Date(lostMs).toISOString(), branch: parent };
  return problemFinding('attention', 'backup.stream-fork', {
    subject: name,
    cause: sharedMs === null ? 'other' : 'back',
    values: { parent, toMs: lostMs, ...(sharedMs !== null && { fromMs: Math.min(sharedMs, lostMs) }) },
    runbook: { id: 'backup.restore', parameters },
  });
}

/** The verdict of the newest backup that has one. A failure is told for as long as a gap is, even if a later proof holds. */
export const replayCheckProblems: ProblemRule = ({ backups, state, nowMs }) => {
  const own = sortBackupsNewestFirst(Object.values(backups?.sets ?? {})).filter((set) =>
    countsFor(set, state.profile.id),
  );
  return DATABASE_KINDS.flatMap((subject): ProblemFinding[] => {
    const verdicts = own.flatMap(({ id, replayed }) =>
      replayed?.[subject] ? [{ ...replayed[subject], set: id }] : [],
    );
    const verdict =
      verdicts.find(({ outcome, atMs }) => outcome === 'failed' && nowMs - atMs < PITR_GAP_REPORT_WINDOW_MS) ??
      verdicts[0];
    if (verdict === undefined || verdict.outcome === 'proven') return [];
    const { outcome, fromMs, toMs, set, runId, reason = '?' } = verdict;
    const values = { database: databaseKindLabel(subject), fromMs, toMs };
    // Without a run, the backup is one that no replay can be compared with.
    const runbook =
      runId === ''
        ? { id: 'backup.take', parameters: { what: subject } }
        : { id: 'backup.prove-replay', parameters: { set, what: subject } };
    return outcome === 'failed'
      ? [problemFinding('critical', 'backup.replay-failed', { subject, values: { ...values, runId }, runbook })]
      : [problemFinding('attention', 'backup.replay-unproven', { subject, values: { ...values, reason }, runbook })];
  });
};
