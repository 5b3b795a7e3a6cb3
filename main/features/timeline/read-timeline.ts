// Joins sets and slices of all stores into the timeline. It asks no server, so it also works while they are down.

import { msOfMoment } from '../../../shared/backups/moment.ts';
import { redisBasesOf, redisCoverageOf } from '../../../shared/backups/redis-coverage.ts';
import type { BackupSet } from '../../../shared/model/backup.ts';
import type { Coverage, Slice } from '../../../shared/model/coverage.ts';
import type { RedisBase, RedisSlice } from '../../../shared/model/redis-coverage.ts';
import type { Database, Lane, Period, Timeline } from '../../../shared/model/timeline.ts';
import type { Activity } from '../../../shared/timeline/activity.ts';
import { eventsOf } from '../../../shared/timeline/marks.ts';
import { ratesOf } from '../../../shared/timeline/rates.ts';
import { readOplog } from '../../backup/read-coverage.ts';
import { readRedisSlices } from '../../backup/redis/stream/read-stream.ts';
import type { Engine } from '../feature.ts';
import { markNamer } from './mark-names.ts';

const MOST_LISTED = 100;

interface Asked {
  readonly profileId: string;
  readonly lengthMs: number;
  readonly toMs?: number | undefined;
}

interface Saved extends Pick<Lane, 'database' | 'spans' | 'gaps'> {
  readonly activity: readonly Activity[];
}

export function timelineReader({ fleet, clock }: Engine): (asked: Asked) => Promise<Timeline> {
  const withNames = markNamer();
  return async ({ profileId, lengthMs, toMs = clock.now() }) => {
    const period = { fromMs: toMs - lengthMs, toMs };
    const { backups } = await fleet.storesOf(profileId);
    const [all, oplog, stream] = await Promise.all([
      backups.list(),
      readOplog(backups, profileId),
      readRedisSlices(backups.stream, profileId),
    ]);
    const sets = all.filter((set) => set.profileId === profileId);
    const saved = [savedRedis(redisBasesOf(sets, profileId), stream), savedMongo(oplog.coverage, oplog.saved)].filter(
      ({ database, activity }) => activity.length > 0 || sets.some((set) => set[database]),
    );
    // A server's clock may be ahead of this one: what it wrote last must not be missing from a timeline that ends now.
    const endMs = toMs >= clock.now() - lengthMs / 100 ? Infinity : toMs;
    const marks = saved
      .flatMap((lane) =>
        eventsOf(
          lane.activity.flatMap((each) => each.marks),
          lane,
        ),
      )
      .filter((mark) => mark.toMs >= period.fromMs && mark.atMs <= endMs)
      .sort((a, b) => b.atMs - a.atMs);
    return {
      ...period,
      lanes: saved.map(({ activity, ...lane }) => ({
        ...lane,
        ...ratesOf(activity, period),
        backups: backupsOf(sets, lane.database, period),
      })),
      marks: await withNames(marks.slice(0, MOST_LISTED), backups.oplog, oplog.saved),
      moreMarks: Math.max(0, marks.length - MOST_LISTED),
    };
  };
}

function savedRedis(bases: readonly RedisBase[], slices: readonly RedisSlice[]): Saved {
  const { spans, gaps } = redisCoverageOf(bases, slices);
  return {
    database: 'redis',
    spans,
    gaps: gaps.map(({ reason, ...gap }) => ({
      ...gap,
      reason: reason === 'outrun' ? 'backlog' : reason === 'missing' ? 'stream-missing' : reason,
    })),
    activity: slices.map(({ activity }) => activity),
  };
}

function savedMongo({ spans, gaps }: Coverage, slices: readonly Slice[]): Saved {
  const inMs = ({ from, to }: { readonly from: string; readonly to: string }): Period => ({
    fromMs: msOfMoment(from),
    toMs: msOfMoment(to),
  });
  return {
    database: 'mongo',
    spans: spans.map(inMs),
    gaps: gaps.map((gap) => ({ ...inMs(gap), reason: gap.reason })),
    // Of slices that cover the same time, a span has only one.
    activity: [...new Set(spans.length === 0 ? slices : spans.flatMap((span) => span.slices))].flatMap(
      ({ activity }) => activity ?? [],
    ),
  };
}

function backupsOf(sets: readonly BackupSet[], database: Database, { fromMs, toMs }: Period): Lane['backups'] {
  return sets
    .filter((set) => set[database])
    .map(({ id, mongo, startedMs }) => ({ id, atMs: (database === 'mongo' && mongo?.momentMs) || startedMs }))
    .filter(({ atMs }) => fromMs <= atMs && atMs <= toMs);
}
