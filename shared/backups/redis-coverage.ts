// Full backups and slices of Redis' replication stream → the times that can be restored, with the gaps between them. Pure: the same answer
// for the screen, the command line, the plan of a restore, and retention.

import type { BackupSet } from '../model/backup.ts';
import type {
  TimePeriod,
  RedisRestorePointResult,
  RedisBaseBackup,
  RedisPitrCoverage,
  RedisPitrGap,
  RedisRestorableRange,
  ReplStreamSlice,
  SavedReplStreamSegment,
  ShardReplayPlan,
} from '../model/redis-coverage.ts';
import { redisReachesAlong } from './branches.ts';
import {
  containsReplicationOffset,
  isSameShard,
  contiguousReplStreams,
  type ContiguousReplStream,
} from './stream-runs.ts';

/** A blind period up to this length makes a restore less exact. A longer one is a gap. */
const MAX_UNTIMED_STREAM_MS = 10_000;

/** Long enough for the alert of a gap to be sent. */
const LATE_GAP_REPORT_MS = 15 * 60_000;

/** A gap that has lost no write leaves nothing to repair, so it soon stops being a problem. The timeline keeps it. */
export function isRedisGapSettled({ reason, toMs }: RedisPitrGap, nowMs: number): boolean {
  return reason === 'late' && nowMs - toMs > LATE_GAP_REPORT_MS;
}

/** The sets of a profile that a stream can be replayed on, and that are not known to be damaged. */
export function redisBaseBackups(sets: readonly BackupSet[], profileId: string): readonly RedisBaseBackup[] {
  return sets.flatMap(({ id, positions, verified, profileId: of }) =>
    positions && of === profileId && verified?.ok !== false ? [{ id, ...positions }] : [],
  );
}

/** Both in any order. */
export function computeRedisPitrCoverage(
  bases: readonly RedisBaseBackup[],
  slices: readonly ReplStreamSlice[],
): RedisPitrCoverage {
  const runs = [...contiguousReplStreams(slices)].sort((a, b) => b.toMs - a.toMs);
  const savedMs = slices.reduce((latest, { upToMs }) => Math.max(latest, upToMs), 0);
  const branches = new Map(runs.map(({ branch, pieces }) => [branch, pieces[0]!.branch]));
  const reaches = [...branches]
    .flatMap(([name, begun]) => {
      const own = runs.filter(({ branch }) => branch === name);
      return bases.filter(({ atMs }) => atMs >= (begun?.atMs ?? 0)).flatMap((base) => reachOf(base, own, savedMs));
    })
    .sort((a, b) => a.base.atMs - b.base.atMs);
  const spansOn = (name: string) => redisPeriodsOf(reaches.filter(({ branch }) => branch === name));
  const spans = [...branches.keys()]
    .flatMap((branch) => spansOn(branch).map((span) => (branches.size > 1 ? { ...span, branch } : span)))
    .sort((a, b) => a.fromMs - b.fromMs);
  const forks = [...branches.values()]
    .flatMap((begun) => {
      const last = begun && spansOn(begun.parent).at(-1);
      return last ? [{ ...begun, lostMs: last.toMs }] : [];
    })
    .sort((a, b) => a.atMs - b.atMs);
  const covered = united(spans);
  const gaps = covered.slice(1).map(({ fromMs: toMs }, index): RedisPitrGap => {
    const gap = { fromMs: covered[index]!.toMs, toMs };
    const reason = reasonOf(gap, reaches, runs);
    return {
      ...gap,
      reason,
      ...(reason === 'late' && runs.some((run) => failsOverIn(gap, run)) && { hasFailover: true }),
    };
  });
  return { spans, gaps, forks, reaches };
}

/**
 * Says whether and how `atMs` can be restored: from the last full backup before it, on `branch` or its ancestors. `isPosition`: a saved
 * command arrived then, so the time names a place in the stream. That is exact even where times are not, as while a large flush or a slow
 * script blocks the server.
 */
export function findRedisRestorePoint(
  coverage: RedisPitrCoverage,
  atMs: number,
  { isPosition, branch }: { readonly isPosition?: boolean | undefined; readonly branch?: string | undefined } = {},
): RedisRestorePointResult {
  const reaches = redisReachesAlong(coverage, branch);
  // A full backup from within the same blind period may already hold the command.
  const periodsOf = (reach: RedisRestorableRange): readonly TimePeriod[] =>
    isPosition ? spansOf(reach, ({ fromMs }) => fromMs < reach.base.atMs) : spansOf(reach);
  const near = reaches.filter(({ base, toMs }) => base.atMs <= atMs && atMs <= toMs);
  const live = near.filter((each) => periodsOf(each).some((span) => isWithin(atMs, span)));
  const branches = [...new Set(live.map((each) => each.branch))];
  if (branch === undefined && branches.length > 1) return { possible: false, beforeMs: null, afterMs: null, branches };
  const reach = live.at(-1);
  if (reach === undefined) {
    const spans = redisPeriodsOf(reaches);
    const beforeMs = spans.filter(({ toMs }) => toMs < atMs).at(-1)?.toMs ?? null;
    return { possible: false, beforeMs, afterMs: spans.find(({ fromMs }) => fromMs > atMs)?.fromMs ?? null };
  }
  const shards = reach.shards.map((shard) => {
    const seen = shard.pieces.flatMap(({ slots }) => slots);
    const ranges = (seen.filter(({ fromMs }) => fromMs <= atMs).at(-1) ?? seen[0]!).ranges;
    const last = shard.pieces.find(({ toMs }) => toMs >= atMs) ?? shard.pieces.at(-1)!;
    return { ...shard, ranges, bytes: last.to - shard.offset };
  });
  const exactMs = piecesOf(reach).reduce((most, piece) => Math.max(most, lagAt(piece, atMs)), 0);
  return { possible: true, point: { atMs, setId: reach.base.id, exactMs, shards } };
}

/** The slices that none of the full backups needs. Those after the newest one stay: the next full backup may join them. */
export function unneededRedisSliceIds(
  bases: readonly RedisBaseBackup[],
  slices: readonly ReplStreamSlice[],
): readonly string[] {
  const { reaches } = computeRedisPitrCoverage(bases, slices);
  const needed = new Set(reaches.flatMap(piecesOf).map(({ sliceId }) => sliceId));
  const newestMs = reaches.at(-1)?.base.atMs ?? 0;
  const endMs = ({ pieces }: ReplStreamSlice): number => Math.max(...pieces.map(({ toMs }) => toMs));
  return slices.filter((slice) => !needed.has(slice.id) && endMs(slice) < newestMs).map(({ id }) => id);
}

/** Empty unless every shard of the base joins a stream. `runs`: of one branch; those that lead furthest come first. */
function reachOf(
  base: RedisBaseBackup,
  runs: readonly ContiguousReplStream[],
  savedMs: number,
): readonly RedisRestorableRange[] {
  const members: ContiguousReplStream[] = [];
  const shards: ShardReplayPlan[] = [];
  let toMs = savedMs;
  const join = (run: ContiguousReplStream, baseShard: number | null, offset: number): void => {
    members.push(run);
    const pieces = piecesAfter(run, offset, base.atMs);
    shards.push({ baseShard, offset, pieces });
    for (const stop of pieces.flatMap(({ migrations = [], unreplayable = [] }) => [...migrations, ...unreplayable]))
      if (stop.offset > offset) toMs = Math.min(toMs, stop.atMs - 1);
    if (!hasLeft(run)) toMs = Math.min(toMs, run.toMs);
  };
  for (const [index, position] of base.shards.entries()) {
    const run = runs.find((each) => containsReplicationOffset(each, position));
    if (run === undefined) return [];
    join(run, index, position.offset);
  }
  // Any other shard may have been given keys. Oldest first, so that a shard's stream after a gap does not stand in for the one before.
  for (const run of [...runs].sort((a, b) => a.fromMs - b.fromMs)) {
    if (
      run.toMs < base.atMs ||
      members.some((member) => member === run || (isSameShard(member, run) && !hasLeft(member)))
    )
      continue;
    const emptyAt = emptyOffsetOf(run, base.atMs);
    if (emptyAt === null) toMs = Math.min(toMs, run.fromMs);
    else join(run, null, emptyAt);
  }
  return toMs < base.atMs ? [] : [{ branch: runs[0]!.branch, base, toMs, shards }];
}

/** The last offset before `atMs` at which the shard was empty, or else the one that its stream begins with. */
function emptyOffsetOf({ pieces }: ContiguousReplStream, atMs: number): number | null {
  const before = pieces.filter(({ emptyAt, toMs }) => emptyAt !== null && toMs <= atMs);
  return (before.at(-1) ?? pieces[0]!).emptyAt;
}

/** Pieces without bytes count, too: they say that nothing was written. */
function piecesAfter(
  { pieces }: ContiguousReplStream,
  offset: number,
  atMs: number,
): readonly SavedReplStreamSegment[] {
  const first = pieces.findIndex(({ to, toMs }) => to > offset || (to === offset && toMs >= atMs));
  return pieces.slice(first);
}

function hasLeft({ pieces }: ContiguousReplStream): boolean {
  return pieces.at(-1)!.isLast;
}

function piecesOf({ shards }: RedisRestorableRange): readonly SavedReplStreamSegment[] {
  return shards.flatMap(({ pieces }) => pieces);
}

function lagAt(piece: SavedReplStreamSegment, atMs: number): number {
  const blind = piece.blind.filter(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs);
  return Math.max(isWithin(atMs, piece) ? piece.lagMs : 0, ...blind.map(({ fromMs }) => atMs - fromMs));
}

/** The times that can be restored from these full backups, oldest first. */
export function redisPeriodsOf(reaches: readonly RedisRestorableRange[]): readonly TimePeriod[] {
  return united(reaches.flatMap((reach) => spansOf(reach)));
}

/** `counts` says which of the long blind periods are gaps. */
function spansOf(reach: RedisRestorableRange, counts = (_blind: TimePeriod): boolean => true): readonly TimePeriod[] {
  const blind = piecesOf(reach).flatMap((piece) => piece.blind.filter(counts));
  const spans: TimePeriod[] = [];
  let fromMs = reach.base.atMs;
  for (const gap of united(blind.filter((period) => period.toMs - period.fromMs > MAX_UNTIMED_STREAM_MS))) {
    spans.push({ fromMs, toMs: Math.min(gap.fromMs, reach.toMs) });
    fromMs = Math.max(fromMs, gap.toMs);
  }
  return [...spans, { fromMs, toMs: reach.toMs }].filter((span) => span.fromMs <= span.toMs);
}

function united(periods: readonly TimePeriod[]): readonly TimePeriod[] {
  const all: TimePeriod[] = [];
  for (const period of [...periods].sort((a, b) => a.fromMs - b.fromMs)) {
    const last = all.at(-1);
    if (last === undefined || period.fromMs > last.toMs) all.push(period);
    else all[all.length - 1] = { fromMs: last.fromMs, toMs: Math.max(last.toMs, period.toMs) };
  }
  return all;
}

function reasonOf(
  gap: TimePeriod,
  reaches: readonly RedisRestorableRange[],
  runs: readonly ContiguousReplStream[],
): RedisPitrGap['reason'] {
  if (reaches.some(({ base, toMs }) => base.atMs <= gap.fromMs && gap.toMs <= toMs)) return 'late';
  const has = (stops: 'migrations' | 'unreplayable'): boolean =>
    runs.some(({ pieces }) => pieces.some((piece) => piece[stops]?.some(({ atMs }) => isWithin(atMs, gap))));
  if (has('migrations')) return 'migration';
  if (has('unreplayable')) return 'unreplayable';
  const begun = runs.filter((run) => isWithin(run.fromMs, gap));
  const reported = begun.map(({ pieces }) => pieces[0]!.gap).find((reason) => reason !== null);
  const isResumed = begun.some((run) => runs.some((other) => other.to < run.from && isSameShard(run, other)));
  return reported ?? (isResumed ? 'missing' : 'not-saved');
}

function failsOverIn(gap: TimePeriod, { pieces }: ContiguousReplStream): boolean {
  return pieces
    .slice(1)
    .some(
      ({ replicationId, fromMs }, index) => replicationId !== pieces[index]!.replicationId && isWithin(fromMs, gap),
    );
}

function isWithin(atMs: number, { fromMs, toMs }: TimePeriod): boolean {
  return fromMs <= atMs && atMs <= toMs;
}
