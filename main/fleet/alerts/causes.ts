// Names what keeps a backup or a schedule from working, so that its effects share one alert however many hours lie between them. Pure.

import type { FleetState } from '../../../shared/model/fleet.ts';
import type { Problem } from '../../../shared/model/health.ts';
import { FAILURE_CAUSES } from '../../../shared/model/schedule.ts';
import { diagnosisRowOf } from '../diagnosis/links.ts';

/** The causes that an alert about this problem reports. A database counts if its problem keeps writes from being saved. */
export function causesOfProblem(problem: Problem): readonly string[] {
  const isOutage = problem.area !== 'backup' && diagnosisRowOf(problem).anywhere?.includes('backup.rpo');
  return problem.causes ?? (isOutage ? [problem.area] : []);
}

export const causesOnBoard = ({ problems }: FleetState): readonly string[] =>
  Object.values(problems).flatMap((problem) => (problem.area === 'operations' ? [] : causesOfProblem(problem)));

const isBackupMissing = ({ kind, variant }: Problem): boolean =>
  kind === 'backup.store-behind'
    ? variant === 'empty' || variant === 'stale' || variant === 'unscheduled'
    : kind === 'backup.old' || kind === 'backup.none' || kind === 'backup.left-out';

/** True if the problem adds nothing to those that were reported and are not over. */
export function isExplainedBy(problem: Problem, reported: readonly Problem[]): boolean {
  const known = reported.flatMap(causesOfProblem);
  const { kind, subject } = problem;
  if (isBackupMissing(problem))
    return (
      reported.some(({ facts }) => facts.backup === 'missed') ||
      (kind === 'backup.store-behind' && known.includes(FAILURE_CAUSES.store(subject.id!)))
    );
  const causes = causesOfProblem(problem);
  if (kind === 'backup.rpo' && causes.length === 0) return known.includes(subject.id!);
  return causes.length > 0 && causes.every((cause) => known.includes(cause));
}

/** True for what a bad night leaves behind until the retries have made up for it. */
export function isAftermath(problem: Problem): boolean {
  const isOfStore = problem.kind === 'backup.store' || problem.kind === 'backup.housekeeping';
  return isBackupMissing(problem) || problem.facts.retry === 'soon' || (isOfStore && problem.causes !== undefined);
}
