// Says when continuous backup is on and falls behind or has left a gap, whichever console is to do it.

import { databaseName, isRpoLate, RPO_CRITICAL_MS, RPO_LATE_MS } from '../../../../shared/backups/rpo.ts';
import { SIDES } from '../../../../shared/backups/marks.ts';
import { finding, inStepsBelow, type Finding, type ProblemRule } from '../finding.ts';
import { GAP_TOLD_MS } from './oplog-problems.ts';

export const rpoProblems: ProblemRule = ({ pulse, nowMs }) => {
  if (!pulse?.on) return [];
  const isAttended = pulse.holder !== null && !isRpoLate(nowMs - pulse.atMs);
  return SIDES.flatMap((subject): Finding[] => {
    const side = pulse.sides[subject];
    if (side === undefined) return [];
    const { phase, savedUpToMs, problem } = side;
    const database = databaseName(subject);
    const behindMs = nowMs - (savedUpToMs ?? pulse.sinceMs);
    if (!isRpoLate(behindMs)) {
      if (phase !== 'saving' || problem === null) return [];
      return [finding('attention', 'backup.housekeeping', { subject, values: { database, problem } })];
    }
    if (isAttended && phase === 'base' && savedUpToMs === null) return []; // the first full backup takes its time
    const cause = !isAttended ? 'nobody' : problem ? 'error' : phase === 'base' ? 'base' : 'slow';
    const rpoMs = inStepsBelow(behindMs, behindMs > RPO_CRITICAL_MS ? 60_000 : RPO_LATE_MS);
    const values = { database, rpoMs, ...(cause === 'error' && { problem: problem! }) };
    return [finding(behindMs > RPO_CRITICAL_MS ? 'critical' : 'attention', 'backup.rpo', { subject, cause, values })];
  });
};

export const streamGapProblems: ProblemRule = ({ pulse, nowMs }) => {
  const gap = pulse?.on ? pulse.sides.redis?.gap : undefined;
  if (gap === undefined || nowMs - gap.toMs > GAP_TOLD_MS) return [];
  const { fromMs, toMs, reason: cause } = gap;
  return [finding('attention', 'backup.stream-gap', { subject: String(fromMs), cause, values: { fromMs, toMs } })];
};
