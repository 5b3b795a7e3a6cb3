// Works out what a restore to the newest second would have to do, and how long that would take. It reads only headers, and needs no key.

import { mongoRestorePointsAt } from '../../../shared/backups/coverage.ts';
import type { DatabaseKind } from '../../../shared/backups/annotations.ts';
import { clusterTimeToMs } from '../../../shared/backups/moment.ts';
import {
  estimateRestoreMs,
  mongoRestoreWorkload,
  redisRestoreWorkload,
  backupVerifyWorkload,
  writesBetween,
  type ReplaySize,
  type RestoreTiming,
  type RestoreWorkload,
} from '../../../shared/backups/rto/restore-time.ts';
import { profileDatabaseKinds } from '../../../shared/backups/rpo.ts';
import type { RtoForecast, DatabaseRtoForecast } from '../../../shared/backups/rto/rto.ts';
import { isBackupOf, type BackupSet } from '../../../shared/model/backup.ts';
import type { OplogSlice } from '../../../shared/model/coverage.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import type { WriteActivity } from '../../../shared/timeline/activity.ts';
import type { BackupCatalogue } from '../catalogue.ts';
import { readMongoPitrCoverage } from './read-coverage.ts';
import { readRedisPitrCoverage, readRestorableStream } from '../redis/stream/read-stream.ts';
import { readRtoTarget, readRestoreTimings } from './rto-files.ts';
import { countsFor } from '../../../shared/backups/stores/own-sets.ts';

/** The rate of writes is that of this period. */
const RECENT_MS = 5 * 60_000;

/** The saved writes of one database, without slices that a merged one has replaced. */
interface History {
  readonly activities: readonly WriteActivity[];
  /** The full backup that the newest second is restored from, and that second. */
  readonly newest: { readonly setId: string; readonly toMs: number } | undefined;
}

export async function readPitrHistory(
  backups: BackupCatalogue,
  profileId: string,
  side: DatabaseKind,
): Promise<History> {
  if (side === 'mongo') {
    const coverage = await readMongoPitrCoverage(backups, profileId);
    const span = coverage.spans.at(-1);
    const [point] = span ? mongoRestorePointsAt(coverage, span.to, { branch: span.branch }) : [];
    return {
      activities: [...new Set(coverage.spans.flatMap(({ slices }) => slices))].map(activityOf),
      newest:
        point && span!.slices.length > 0 ? { setId: point.set.id, toMs: clusterTimeToMs(point.moment) } : undefined,
    };
  }
  const { reaches } = await readRedisPitrCoverage(backups, profileId);
  const pieces = reaches.flatMap(({ shards }) => shards.flatMap((shard) => shard.pieces));
  const used = new Set(pieces.map(({ sliceId }) => sliceId));
  const slices = await readRestorableStream(backups.stream, profileId);
  const reach = reaches.at(-1);
  return {
    activities: slices.filter(({ id }) => used.has(id)).map(({ activity }) => activity),
    newest: reach && { setId: reach.base.id, toMs: reach.toMs },
  };
}

/** Older slices tell only their number of entries. */
function activityOf({ activity, after, upTo, entries }: OplogSlice): WriteActivity {
  const fromMs = clusterTimeToMs(after);
  return activity ?? { stepMs: clusterTimeToMs(upTo) + 1000 - fromMs, counts: [[fromMs, entries, 0]], marks: [] };
}

export function replaySizeBetween({ activities }: History, fromMs: number, toMs: number): ReplaySize {
  const slices = activities.filter((activity) => writesBetween([activity], fromMs, toMs) > 0);
  return { writes: writesBetween(slices, fromMs, toMs), slices: slices.length };
}

export async function readRtoForecast(backups: BackupCatalogue, profile: Profile): Promise<RtoForecast> {
  const [objectiveMs, timings] = await Promise.all([
    readRtoTarget(backups, profile.id),
    readRestoreTimings(backups, profile.id),
  ]);
  if (timings.length === 0) return { objectiveMs, sides: null };
  const sets = (await backups.list()).filter((set) => countsFor(set, profile.id) && set.verified?.ok !== false);
  const saved = profileDatabaseKinds(profile).filter((side) => sets.some((set) => isBackupOf(set, side)));
  const sides = await Promise.all(
    saved.map(async (side) => forecastOf(side, sets, await readPitrHistory(backups, profile.id, side), timings)),
  );
  return { objectiveMs, sides: sides.length > 0 && sides.every((each) => each !== null) ? sides : null };
}

function forecastOf(
  side: DatabaseKind,
  sets: readonly BackupSet[],
  history: History,
  timings: readonly RestoreTiming[],
): DatabaseRtoForecast | null {
  const last = sets.find((set) => isBackupOf(set, side))!;
  // Where saving stopped long before the last backup, that backup is the newest second.
  const newest = history.newest && history.newest.toMs > last.startedMs - RECENT_MS ? history.newest : undefined;
  const set = sets.find(({ id }) => id === newest?.setId) ?? last;
  if (set.sizes === undefined) return null;
  const since = (fromMs: number): number | null =>
    estimateRestoreMs(timings, workOf(set, side, newest ? replaySizeBetween(history, fromMs, Infinity) : null));
  const [baseMs, wholeMs] = [since(Infinity), since(set.startedMs)];
  if (baseMs === null || wholeMs === null) return null;
  const recentMs = since((newest?.toMs ?? 0) - RECENT_MS) ?? wholeMs;
  return {
    side,
    baseMs,
    replayMs: wholeMs - baseMs,
    growth: (recentMs - baseMs) / RECENT_MS,
    backupMs: last.finishedMs - last.startedMs,
    finishedMs: last.finishedMs,
    isPassedOver: set !== last,
  };
}

function workOf({ mongo, redis, sizes }: BackupSet, side: DatabaseKind, replay: ReplaySize | null): RestoreWorkload {
  const bytes = sizes!.bytes[side];
  if (side === 'mongo')
    return { ...backupVerifyWorkload(bytes), ...mongoRestoreWorkload({ ...mongo!, bytes }, replay) };
  return { ...(replay === null && backupVerifyWorkload(bytes)), ...redisRestoreWorkload({ ...redis!, bytes }, replay) };
}
