// Joins sets and slices of all stores into the timeline. It asks no server, so it also works while they are down.

import { compareClusterTimes } from '../../../shared/backups/moment.ts';
import { branchOfStreamSegment, distinctReplStreamSlices } from '../../../shared/backups/stream-runs.ts';
import type { Clock } from '../../../shared/clock.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import type { BackupSet } from '../../../shared/model/backup.ts';
import type { OplogCoverage, OplogSlice } from '../../../shared/model/coverage.ts';
import type { RedisPitrCoverage, ReplStreamSlice, ReplStreamSegment } from '../../../shared/model/redis-coverage.ts';
import type {
  TimelineDatabaseKind,
  TimelineLane,
  DataLossEvent,
  EventOffers,
  TimelineMark,
  TimePeriod,
  BackupTimeline,
  TimelineCoverage,
} from '../../../shared/model/timeline.ts';
import type { WriteActivity, DestructiveWriteMark, DestructiveWriteKind } from '../../../shared/timeline/activity.ts';
import {
  dataLossEventId,
  isBulkWriteEvent,
  isByClients,
  lossVerdictOf,
  toDataLossEvents,
  topDataLossEvents,
} from '../../../shared/timeline/marks.ts';
import { timelineColumnIndexes, timelineWriteRates } from '../../../shared/timeline/rates.ts';
import type { BackupCatalogue } from '../catalogue.ts';
import { readRestorableOplog } from '../recovery/read-coverage.ts';
import { createOfferMaker } from '../recovery/offers/offers.ts';
import { readSavedHistory } from '../recovery/planner.ts';
import { readRestorableStream } from '../redis/stream/read-stream.ts';
import { createMarkEventReader, RECENT_MS } from './mark-events.ts';
import { buildOplogSliceChains } from '../../../shared/backups/branches.ts';
import { mongoTimelineCoverage, redisTimelineCoverage, replayProofSpans } from '../../../shared/timeline/lanes.ts';
import { countsFor } from '../../../shared/backups/stores/own-sets.ts';

const MOST_LISTED = 100;
const PATIENCE_MS = 2000;
const LOSSES: readonly DestructiveWriteKind[] = ['flushall', 'flushdb', 'drop', 'drop-database', 'updates', 'deletes'];

/** Looking a burst up takes long, so the Overview remembers which of them need no second look, also for the next command. */
export interface HarmlessBursts {
  ids(): readonly string[];
  /** Replaces them. */
  note(ids: readonly string[]): void;
}

interface Asked {
  readonly profileId: string;
  readonly lengthMs: number;
  readonly toMs?: number | undefined;
  readonly patienceMs?: number | undefined;
  /** These are left out, and those that turn out to be harmless are added. */
  readonly harmless?: HarmlessBursts | undefined;
}

interface Saved extends TimelineCoverage {
  readonly activity: readonly WriteActivity[];
  readonly marks: readonly DataLossEvent[];
}

export interface BackupTimelineReader {
  (backups: BackupCatalogue, asked: Asked): Promise<BackupTimeline>;
  /** What undoes these events of the timeline at once. */
  offersFor(backups: BackupCatalogue, profileId: string, events: readonly DataLossEvent[]): Promise<EventOffers>;
}

export function createBackupTimelineReader({
  clock,
  lifetime,
}: {
  readonly clock: Clock;
  readonly lifetime: Lifetime;
}): BackupTimelineReader {
  const eventsOf = createMarkEventReader(clock, lifetime);
  const stop = new AbortController();
  lifetime.add(() => stop.abort());
  const makeOffers = createOfferMaker(stop.signal);
  const offersFor: BackupTimelineReader['offersFor'] = async (backups, profileId, events) =>
    (await makeOffers(backups, await readSavedHistory(backups, profileId), [events]))[0]!;
  const read = async (backups: BackupCatalogue, asked: Asked): Promise<BackupTimeline> => {
    const { profileId, lengthMs, toMs = clock.now(), patienceMs = PATIENCE_MS, harmless } = asked;
    const history = await readSavedHistory(backups, profileId);
    const sets = history.sets.filter((set) => countsFor(set, profileId));
    const branches = Map.groupBy(buildOplogSliceChains(history.oplogSlices), ({ branch }) => branch);
    const byBranch = new Map(
      [...branches].map(([branch, chains]) => [branch, distinctSlices(chains.flatMap((chain) => chain.slices))]),
    );
    const saved = [savedRedis(history.redis, history.redisSlices), savedMongo(history.mongo, byBranch)].filter(
      ({ database, activity }) => activity.length > 0 || sets.some((set) => set[database]),
    );
    const period = { fromMs: toMs - lengthMs, toMs };
    // A server's clock may be ahead of this one: what it wrote last must not be missing from a timeline that ends now.
    const endMs = toMs >= clock.now() - lengthMs / 100 ? Infinity : toMs;
    const all = saved
      .flatMap((lane) => lane.marks)
      .filter((mark) => mark.toMs >= period.fromMs && mark.atMs <= endMs)
      .sort((a, b) => b.atMs - a.atMs);
    const skipped = new Set(harmless?.ids());
    const marks = all.filter((mark) => !skipped.has(dataLossEventId(mark)));
    const listed = new Set(topDataLossEvents(marks, MOST_LISTED));
    const unlisted = (database: TimelineDatabaseKind): readonly number[] =>
      marks.filter((mark) => mark.database === database && !listed.has(mark)).map(({ atMs }) => atMs);
    const named = await eventsOf(
      [...listed],
      { profileId, backups, oplog: byBranch, redis: history.redis, stream: history.redisSlices },
      { patienceMs, isAskedAgain: harmless !== undefined },
    );
    harmless?.note(
      all
        .filter((mark) => (listed.has(mark) ? isHarmless(mark, named) : skipped.has(dataLossEventId(mark))))
        .map(dataLossEventId),
    );
    const offers = await makeOffers(
      backups,
      history,
      named.map((mark) => [mark]),
    );
    return {
      ...period,
      lanes: saved.map(({ activity, marks: _marks, ...lane }) => ({
        ...lane,
        proofs: replayProofSpans(sets, lane.database),
        ...timelineWriteRates(activity, period),
        marked: timelineColumnIndexes(unlisted(lane.database), period),
        backups: backupsOf(sets, lane.database, period),
      })),
      marks: named.map((mark, index) => ({
        ...mark,
        ...offers[index]!,
        isRestorable: offers[index]!.restore !== null,
      })),
      moreMarks: marks.length - listed.size,
    };
  };
  return Object.assign(read, { offersFor });
}

/** A run's burst is harmless for good. One that was reverted is not, because the revert may be undone. */
function isHarmless(mark: DataLossEvent, events: readonly DataLossEvent[]): boolean {
  if (mark.database !== 'redis' || !isBulkWriteEvent(mark)) return false;
  const own = events.filter(
    ({ database, kind, atMs, toMs }) =>
      database === 'redis' && kind === mark.kind && atMs <= mark.toMs && mark.atMs <= toMs,
  );
  const isSettled = (event: DataLossEvent): boolean =>
    !event.isBeingRead && Boolean(event.run ?? event.revertRun ?? (event.sample && lossVerdictOf(event) !== 'loss'));
  return own.length > 0 && own.every(isSettled);
}

export interface RecentLosses {
  /** The events by which clients have deleted or replaced data that existed. */
  readonly losses: readonly TimelineMark[];
  /** How many more may be among them, for which the store is still being read. */
  readonly unread: number;
}

/** Joining a month of slices takes too long to do it every few seconds for nothing, so their headers are looked at first. */
export async function readRecentLosses(
  backups: BackupCatalogue,
  profileId: string,
  read: BackupTimelineReader,
  nowMs: number,
  harmless?: HarmlessBursts,
): Promise<RecentLosses> {
  const mayBeLoss = ({ kind, toMs }: DestructiveWriteMark): boolean =>
    LOSSES.includes(kind) && toMs >= nowMs - RECENT_MS;
  const slices = await Promise.all([
    readRestorableOplog(backups.oplog, profileId),
    readRestorableStream(backups.stream, profileId),
  ]);
  if (!slices.flat().some(({ activity }) => activity?.marks.some(mayBeLoss))) return { losses: [], unread: 0 };
  const { marks } = await read(backups, { profileId, lengthMs: RECENT_MS, harmless });
  const open = marks.filter((mark) => mark.isRestorable && isByClients(mark) && mayBeLoss(mark));
  return {
    losses: open.filter((mark) => !mark.isBeingRead && lossVerdictOf(mark) === 'loss'),
    unread: open.filter(({ isBeingRead }) => isBeingRead).length,
  };
}

function savedRedis(coverage: RedisPitrCoverage, all: readonly ReplStreamSlice[]): Saved {
  const lane = redisTimelineCoverage(coverage);
  const slices = distinctReplStreamSlices(all);
  const hasBranches = lane.spans.some(({ branch }) => branch !== undefined);
  const marks = slices.flatMap(({ activity, pieces }) =>
    activity.marks.map((mark) => ({
      ...mark,
      ...((mark.kind === 'flushall' || mark.kind === 'flushdb') && { shards: shardsAt(pieces, mark.atMs) }),
      ...(hasBranches && { branch: branchAt(pieces, mark.atMs) }),
    })),
  );
  // Events of two branches are never joined.
  const events = [...Map.groupBy(marks, ({ branch }) => branch).values()].flatMap((own) =>
    toDataLossEvents(own, 'redis'),
  );
  return { ...lane, activity: slices.map(({ activity }) => activity), marks: events };
}

/** A slice that was written across a fork has pieces of both branches. */
function branchAt(pieces: readonly ReplStreamSegment[], atMs: number): string {
  const begun = pieces.filter(({ branch }) => (branch?.atMs ?? 0) <= atMs);
  return branchOfStreamSegment(
    begun.toSorted((a, b) => (b.branch?.atMs ?? 0) - (a.branch?.atMs ?? 0))[0] ?? pieces[0]!,
  );
}

/** After a failover a shard has several pieces, so shards are told apart by their slots. */
function shardsAt(pieces: readonly ReplStreamSegment[], atMs: number): number {
  const ranges = pieces.map(({ slots }) => (slots.findLast(({ fromMs }) => fromMs <= atMs) ?? slots[0]!).ranges);
  return Math.max(1, new Set(ranges.flatMap(([first]) => (first ? [JSON.stringify(first)] : []))).size);
}

/** Without those that a merged slice holds too. Those that no backup leads to stay, because their marks explain a loss. */
function distinctSlices(slices: readonly OplogSlice[]): readonly OplogSlice[] {
  const distinct: OplogSlice[] = [];
  for (const slice of slices.toSorted(
    (a, b) => compareClusterTimes(a.after, b.after) || compareClusterTimes(b.upTo, a.upTo),
  ))
    if (compareClusterTimes(slice.upTo, distinct.at(-1)?.upTo ?? '0.0') > 0) distinct.push(slice);
  return distinct;
}

function savedMongo(coverage: OplogCoverage, byBranch: ReadonlyMap<string, readonly OplogSlice[]>): Saved {
  const lane = mongoTimelineCoverage(coverage);
  const marks = [...byBranch].flatMap(([branch, slices]) => {
    const events = toDataLossEvents(
      slices.flatMap(({ activity }) => activity?.marks ?? []),
      'mongo',
    );
    return byBranch.size > 1 ? events.map((event) => ({ ...event, branch })) : events;
  });
  return { ...lane, activity: [...byBranch.values()].flat().flatMap(({ activity }) => activity ?? []), marks };
}

function backupsOf(
  sets: readonly BackupSet[],
  database: TimelineDatabaseKind,
  { fromMs, toMs }: TimePeriod,
): TimelineLane['backups'] {
  return sets
    .filter((set) => set[database])
    .map(({ id, mongo, startedMs }) => ({ id, atMs: (database === 'mongo' && mongo?.momentMs) || startedMs }))
    .filter(({ atMs }) => fromMs <= atMs && atMs <= toMs);
}
