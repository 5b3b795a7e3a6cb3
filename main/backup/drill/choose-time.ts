// Chooses the point in time to which a drill restores.

import { randomInt } from 'node:crypto';
import { appError } from '../../kit/app-error.ts';
import type { RecoveryContext } from '../context.ts';
import { isContinuousBackupOn } from '../continuous/heartbeat.ts';
import { readRestorableTimeRanges, type RestorableTimeRanges, type SecondRanges } from '../recovery/planner.ts';
import { parseTypedTime } from '../restore/plan/request.ts';
import type { RestoreDrillPlanData } from './plan-data.ts';

/** The random second is drawn in the run, because a plan must be the same when it is confirmed. */
export async function planPointInTimeDrill(
  context: RecoveryContext,
  { until, into }: { readonly until?: string | undefined; readonly into?: string | undefined },
): Promise<Pick<RestoreDrillPlanData, 'until'>> {
  if (until === undefined) return into === undefined && (await isContinuous(context)) ? { until: 'if-covered' } : {};
  if (until === 'off') return {};
  const details = { details: { field: 'until' } };
  if (into !== undefined) throw appError('bad_request', 'drill.time-not-into', {}, details);
  if (until !== 'random') parseTypedTime(until, 'until');
  if ((await readDrillTimeRanges(context)).seconds.length === 0)
    throw appError('bad_request', 'drill.no-covered-second', {}, details);
  return { until };
}

/** Slices of the oplog alone may also come from a schedule. */
async function isContinuous(context: RecoveryContext): Promise<boolean> {
  const { redis, mongo } = (await readDrillTimeRanges(context)).kinds;
  return redis || (mongo && (await isContinuousBackupOn(context, context.profile.id)));
}

export function readDrillTimeRanges({
  backups,
  profile,
  mongo,
  redis,
}: RecoveryContext): Promise<RestorableTimeRanges> {
  return readRestorableTimeRanges(backups, profile.id, { mongo: mongo !== null, redis: redis !== null });
}

export function drawCoveredSecondMs(seconds: SecondRanges): number | undefined {
  if (seconds.length === 0) return undefined;
  let left = randomInt(seconds.reduce((sum, [from, to]) => sum + to - from + 1, 0));
  const [, last] = seconds.find(([from, to]) => (left -= to - from + 1) < 0)!;
  return (last + left + 1) * 1000;
}
