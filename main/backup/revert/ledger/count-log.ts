// Reads the log around some periods into a tally: the periods themselves, and five minutes on each side.

import {
  clusterTimeToMs,
  compareClusterTimes,
  minClusterTime,
  msToClusterTime,
  type ClusterTime,
} from '../../../../shared/backups/moment.ts';
import { limits } from '../../../../shared/limits.ts';
import type { OplogSlice } from '../../../../shared/model/coverage.ts';
import type { RedisRestorableRange, TimePeriod } from '../../../../shared/model/redis-coverage.ts';
import type { WriteShape } from '../../../../shared/model/revert.ts';
import type { WriteActivity } from '../../../../shared/timeline/activity.ts';
import { mapConcurrently } from '../../../kit/at-once.ts';
import { OVERWRITING_COMMANDS } from '../../activity/write-shapes.ts';
import type { BackupCatalogue } from '../../catalogue.ts';
import type { PlannedOplogSlice } from '../../mongo/oplog/open-slice.ts';
import {
  type ShardStreamStart,
  readReplicatedCommands,
  type ReplicatedCommand,
} from '../../redis/decoder/command-reader.ts';
import type { KeyWrite } from '../../../servers/redis/replication/commands.ts';
import type { OplogSource } from '../mongo/oplog-reader.ts';
import type { CountedLog } from './events.ts';
import { countExpiries } from './expiries.ts';
import { MigrationFilter } from './migrations.ts';
import { loggedCommand } from './redis-writes.ts';
import { isWithin, WriteTally } from './tally.ts';
import { hullOf, STALL_MS, widened } from './traffic.ts';
import { isTemporaryRunKey, printableBytes } from '../../../servers/redis/keys/key-name.ts';
import { readRdbSourceServer } from '../../redis/replay/history.ts';

export const AROUND_MS = 5 * 60_000;
const SLICES_AT_ONCE = 8;
const UNKNOWN_DATABASE = -1;

export interface LogSource {
  readonly backups: BackupCatalogue;
  readonly profileId: string;
  readonly signal: AbortSignal;
  /** How far each side is read, unless the headers of the slices show more writes there. */
  readonly around?: { readonly ms: number; readonly writes: number };
  readonly window?: TimePeriod | undefined;
}

function rangeAround(
  period: TimePeriod,
  activity: readonly (WriteActivity | undefined)[],
  { around = { ms: AROUND_MS, writes: limits.ledgerBaselineWrites } }: LogSource,
): TimePeriod {
  const [near, longestMs] = [widened(period, Math.min(around.ms, STALL_MS)), Math.max(0, around.ms - STALL_MS)];
  const counts = activity.flatMap((each) => each?.counts ?? []);
  const beyond = (edgeMs: number, direction: 1 | -1): number => {
    const outside = counts
      .map(([atMs, count]) => ({ awayMs: direction * (atMs - edgeMs), count }))
      .filter(({ awayMs }) => awayMs > 0 && awayMs <= longestMs)
      .sort((a, b) => a.awayMs - b.awayMs);
    let writes = 0;
    const tooFar = outside.findIndex(({ count }) => (writes += count) > around.writes);
    return edgeMs + direction * (tooFar < 0 ? longestMs : (outside[tooFar - 1]?.awayMs ?? 0));
  };
  return { fromMs: beyond(near.fromMs, -1), toMs: beyond(near.toMs, 1) };
}

/** The parts of the ranges that lie in `saved`, without overlaps. */
function coveredBy(ranges: readonly TimePeriod[], saved: readonly TimePeriod[]): readonly TimePeriod[] {
  const parts = ranges.flatMap((range) =>
    saved.map(({ fromMs, toMs }) => ({ fromMs: Math.max(fromMs, range.fromMs), toMs: Math.min(toMs, range.toMs) })),
  );
  const joined: TimePeriod[] = [];
  for (const part of parts.filter(({ fromMs, toMs }) => fromMs < toMs).sort((a, b) => a.fromMs - b.fromMs)) {
    const last = joined.at(-1);
    if (last && isWithin(part, last)) joined[joined.length - 1] = hullOf([last, part]);
    else joined.push(part);
  }
  return joined;
}

export interface OplogToCount extends LogSource {
  /** In order, and of one line of history. */
  readonly slices: readonly (OplogSlice & PlannedOplogSlice)[];
  /** The server, if its oplog continues the last slice. Without slices it is read from `fromMs`. */
  readonly live?: (TimePeriod & { readonly client: NonNullable<OplogSource['client']> }) | undefined;
  /** By how much the primary's clock is ahead of the cluster time. */
  readonly skewMs: number;
  /** A window of cluster times. It begins and ends within a second, whose other writes are kept. */
  readonly exactly?: { readonly after: ClusterTime; readonly upTo: ClusterTime } | undefined;
  isAsked?(shape: WriteShape): boolean;
}

/** A cluster time has whole seconds, so a small difference is none. */
export function clockSkewOf(wallMs: number, at: ClusterTime): number {
  const skewMs = wallMs - clusterTimeToMs(at);
  return Math.abs(skewMs) < 2000 ? 0 : skewMs;
}

export async function countOplog(source: OplogToCount, periods: readonly TimePeriod[]): Promise<CountedLog> {
  // They load the driver, which a timeline of Redis does not need.
  const [{ openOplogSlice }, { OplogReader }, { documentIdText }, writes] = await Promise.all([
    import('../../mongo/oplog/open-slice.ts'),
    import('../mongo/oplog-reader.ts'),
    import('../mongo/document-model.ts'),
    import('./mongo-writes.ts'),
  ]);
  const { backups, profileId, signal, live, skewMs, exactly, isAsked } = source;
  const activity = source.slices.map((slice) => slice.activity);
  const ranges = periods.map((period) => rangeAround(period, activity, source));
  const [timeOf, toClusterTime] = [
    (at: ClusterTime): number => clusterTimeToMs(at) + skewMs,
    (ms: number): ClusterTime => msToClusterTime(Math.max(0, ms - skewMs)),
  ];
  // A cluster time has whole seconds, and a slice ends somewhere within its last one.
  const periodOf = ({ after, upTo, sharedUpTo = upTo }: OplogToCount['slices'][number]): TimePeriod => ({
    fromMs: timeOf(after),
    toMs: timeOf(minClusterTime(upTo, sharedUpTo)) + 999,
  });
  const whole = widened(hullOf(ranges), 1000);
  const last = source.slices.at(-1);
  const slices = source.slices.filter((slice) => isWithin(periodOf(slice), whole));
  const needsLive = live && (last === undefined || periodOf(last).toMs < whole.toMs);
  const saved = [
    ...slices.map(periodOf),
    ...(needsLive ? [{ fromMs: last ? timeOf(last.upTo) : live.fromMs, toMs: live.toMs }] : []),
  ];
  const covered = coveredBy(ranges, saved);
  const tally = new WriteTally(
    periods.map((period) => widened(period, STALL_MS)),
    source.window,
  );
  const createdMs = new Map<string, number>();
  const open = (slice: PlannedOplogSlice) => openOplogSlice({ oplog: backups.oplog, profileId, signal }, slice);
  const opened = await mapConcurrently(slices, SLICES_AT_ONCE, open, signal);
  const [from, first] = [
    toClusterTime(whole.fromMs),
    slices[0]?.after ?? last?.upTo ?? toClusterTime(live?.fromMs ?? 0),
  ];
  const after = compareClusterTimes(from, first) > 0 ? from : first;
  await new OplogReader({ slices: opened, client: needsLive ? live.client : null, signal }, after).read((operation) => {
    const { at, atMs, kind, namespace } = operation;
    const isBeside =
      exactly && (compareClusterTimes(at, exactly.after) <= 0 || compareClusterTimes(at, exactly.upTo) > 0);
    const isLeftOut = isBeside && isWithin({ fromMs: atMs, toMs: atMs }, periods[0]!);
    if (!covered.some(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs)) return;
    if (kind === 'create' && !createdMs.has(namespace)) createdMs.set(namespace, atMs);
    const shape = writes.shapeOfOperation(operation);
    if (shape) tally.add(writes.loggedOperation(operation, shape, !isLeftOut && (isAsked?.(shape) ?? true)));
  }, toClusterTime(whole.toMs));
  return {
    series: tally.end(),
    sessions: tally.sessions,
    covered,
    wanted: hullOf(ranges),
    createdMs,
    valuesOf: writes.valuesOfUpdate,
    overwrites: ({ kind }) => kind === 'update',
    subjectText: documentIdText,
  };
}

export interface StreamToCount extends LogSource {
  /** The ranges along one branch. */
  readonly reaches: readonly RedisRestorableRange[];
  /** The range that is read has to hold this time. */
  readonly atMs: number;
  readonly activity: readonly WriteActivity[];
  isAsked?(command: ReplicatedCommand, write: KeyWrite): boolean;
}

export async function countStream(source: StreamToCount, periods: readonly TimePeriod[]): Promise<CountedLog> {
  const { backups, signal, isAsked } = source;
  const ranges = periods.map((period) => rangeAround(period, source.activity, source));
  const whole = hullOf(ranges);
  const reaches = source.reaches.filter(({ base, toMs }) => base.atMs <= source.atMs && source.atMs <= toMs);
  const reach = reaches.findLast(({ base }) => base.atMs <= whole.fromMs) ?? reaches[0];
  const covered = coveredBy(ranges, reach ? [{ fromMs: reach.base.atMs, toMs: reach.toMs }] : []);
  const shards = reach ? await streamStartsNear(source, reach, whole.fromMs) : [];
  const tally = new WriteTally(
    periods.map((period) => widened(period, STALL_MS)),
    source.window,
  );
  const migrations = new MigrationFilter((write) => tally.add(write));
  for await (const commands of readReplicatedCommands(backups.stream, shards, signal, whole.fromMs)) {
    const { atMs } = commands[0]!;
    if (atMs > whole.toMs) break;
    if (!covered.some(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs)) continue;
    for (const command of commands) {
      // The writes of one transaction must reach the tally one after the other.
      if (command.transaction === null) migrations.advanceTo(command.atMs);
      if (command.name === 'RESTORE-ASKING') {
        migrations.arrived(command, command.words[1]!);
        continue;
      }
      const mayBeMove = shards.length > 1 && command.transaction === null && /^(?:DEL|UNLINK)$/.test(command.name);
      if (command.kind === 'flush' || command.kind === 'swap') tally.add(loggedCommand(command, undefined, true));
      for (const write of command.writes) {
        const logged = loggedCommand(command, write, isAsked?.(command, write) ?? true);
        if (isTemporaryRunKey(logged.shape.container)) continue;
        if (mayBeMove) migrations.deleted(command, logged);
        else tally.add(logged);
      }
    }
  }
  migrations.advanceTo(Infinity);
  const series = tally.end();
  let hasExpiries = false;
  return {
    series,
    async countExpiries(own) {
      if (reach && !hasExpiries) await countExpiries(backups, reach, series, own);
      hasExpiries = true;
    },
    sessions: null,
    covered,
    wanted: whole,
    overwrites: ({ operation }) => OVERWRITING_COMMANDS.has(operation),
    subjectText: printableBytes,
  };
}

/** Only a reader that begins at the full backup knows the selected database before the next SELECT. Far from it, that is too much to read. */
export async function streamStartsNear(
  { backups, signal }: LogSource,
  { base, shards }: RedisRestorableRange,
  fromMs: number,
): Promise<readonly ShardStreamStart[]> {
  const set = await backups.open(base.id, { signal });
  return mapConcurrently(
    shards,
    SLICES_AT_ONCE,
    async ({ baseShard, offset, pieces }) => {
      // While a server does not answer, a piece holds commands that arrived after its `toMs`. The next one that ends later bounds them.
      const ended = pieces.filter(({ toMs }) => toMs < fromMs);
      const earlier = ended.findLast(({ toMs, resumeAt, to }) => toMs < ended.at(-1)!.toMs && resumeAt <= to);
      const skipped = (earlier?.resumeAt ?? 0) - offset;
      if (skipped > limits.offerReadBytes / shards.length)
        return { offset: offset + skipped, database: UNKNOWN_DATABASE, pieces };
      const file = baseShard === null ? null : set.manifest.redis!.shards[baseShard]!;
      return { offset, database: (await readRdbSourceServer({ set, base: file })).database, pieces };
    },
    signal,
  );
}
