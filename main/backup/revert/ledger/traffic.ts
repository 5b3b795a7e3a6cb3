// What the tally says about the traffic of one shape: its usual rate, its bursts, and what is far above the usual. Pure.

import { limits } from '../../../../shared/limits.ts';
import type { TimePeriod } from '../../../../shared/model/redis-coverage.ts';
import { EVENT_MERGE_WINDOW_MS } from '../../../../shared/timeline/activity.ts';
import { isWithin, type Cell, type Series } from './tally.ts';

/** A server that runs one command does not rest for longer than this, unless it stalls. */
export const PAUSE_MS = 250;
/** A statement may search for this long before it writes, and a script may rest as long between its batches. */
export const STALL_MS = 15_000;
/** A rate means little over a shorter time. */
export const SHORTEST_BASELINE_MS = 3000;
/** An application sends a few writes that are not usual at any time. So many documents, keys or members at once look like a script. */
export const LEAST_OF_SCRIPT = 10;
/** So many times the usual rate is far above it. */
const FAR_ABOVE = 3;
/** Schedulers and the TTL monitor run once a minute, so they show three runs in this time. */
const SCHEDULED_MS = 120_000;

/** Writes of one shape that came much faster than usual. */
export interface Burst extends TimePeriod {
  readonly series: Series;
  readonly cells: readonly Cell[];
  readonly count: number;
}

export const countOf = (cells: readonly Cell[]): number => cells.reduce((sum, { count }) => sum + count, 0);

export const weightOf = (cells: readonly Cell[]): number =>
  cells.reduce((sum, { count, moreMembers }) => sum + count + moreMembers, 0);

export const cellsIn = ({ cells }: { readonly cells: readonly Cell[] }, period: TimePeriod): Cell[] =>
  cells.filter((cell) => isWithin(cell, period));

export const widened = ({ fromMs, toMs }: TimePeriod, ms: number): TimePeriod => ({
  fromMs: fromMs - ms,
  toMs: toMs + ms,
});

export const hullOf = (periods: readonly TimePeriod[]): TimePeriod => ({
  fromMs: periods.reduce((first, { fromMs }) => Math.min(first, fromMs), Infinity),
  toMs: periods.reduce((last, { toMs }) => Math.max(last, toMs), -Infinity),
});

export const burstOf = (cells: readonly Cell[]): Burst => ({
  ...hullOf(cells),
  series: cells[0]!.series,
  cells,
  count: countOf(cells),
});

/** They must be in the order of time. */
export function splitAtPauses<Period extends TimePeriod>(
  all: readonly Period[],
  pauseMs: number,
  isCut?: (last: Period, next: Period) => boolean,
): Period[][] {
  const runs: Period[][] = [];
  for (const next of all) {
    const last = runs.at(-1)?.at(-1);
    if (last === undefined || next.fromMs - last.toMs > pauseMs || isCut?.(last, next)) runs.push([next]);
    else runs.at(-1)!.push(next);
  }
  return runs;
}

export function countsBySession(cells: readonly Cell[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const [session, count] of cells.flatMap(({ detail }) => [...(detail.sessions ?? [])]))
    counts.set(session, (counts.get(session) ?? 0) + count);
  return counts;
}

/** The cells with only the writes whose session passes. */
function ofSessions(cells: readonly Cell[], passes: (session: string) => boolean): Cell[] {
  return cells.flatMap((cell) => {
    const all = [...(cell.detail.sessions ?? [])];
    const sum = (counts: typeof all): number => counts.reduce((total, [, count]) => total + count, 0);
    const own = all.filter(([session]) => passes(session));
    const count = sum(own) + (passes('') ? cell.count - sum(all) : 0);
    return count > 0 ? [{ ...cell, count, detail: { ...cell.detail, sessions: new Map(own) } }] : [];
  });
}

export const cellsOfSessions = (cells: readonly Cell[], sessions: readonly string[]): Cell[] =>
  ofSessions(cells, (session) => sessions.includes(session));

/** Some writes of a series. With `sessions`, its cells hold only the writes of those sessions, or of those databases of Redis. */
export interface Part {
  readonly cells: readonly Cell[];
  readonly sessions?: readonly string[] | undefined;
}

export function withoutPart(cells: readonly Cell[], { cells: own, sessions }: Part): readonly Cell[] {
  if (own.length === 0) return [...cells];
  const times = new Set(own.map(({ fromMs }) => fromMs));
  if (!sessions) return cells.filter(({ fromMs }) => !times.has(fromMs));
  return cells.flatMap((cell) =>
    times.has(cell.fromMs) ? ofSessions([cell], (session) => !sessions.includes(session)) : [cell],
  );
}

export const alsoIn = (cells: readonly Cell[], others: readonly Cell[]): readonly Cell[] =>
  withoutPart(cells, { cells: withoutPart(cells, { cells: others }) });

function periodsWithout(periods: readonly TimePeriod[], holes: readonly TimePeriod[]): readonly TimePeriod[] {
  const cut = (all: readonly TimePeriod[], hole: TimePeriod): TimePeriod[] =>
    all
      .flatMap(({ fromMs, toMs }) => [
        { fromMs, toMs: Math.min(toMs, hole.fromMs - 1) },
        { fromMs: Math.max(fromMs, hole.toMs + 1), toMs },
      ])
      .filter(({ fromMs, toMs }) => toMs > fromMs);
  return holes.reduce(cut, periods);
}

const lengthOf = (periods: readonly TimePeriod[]): number =>
  periods.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);

const bySecond = (cells: readonly Cell[]) => Map.groupBy(cells, ({ fromMs }) => Math.floor(fromMs / 1000));

/** An earlier run of a job is no usual traffic, so the seconds that hold a bulk change are left out. */
function rateIn(series: Series, baseline: readonly TimePeriod[]): number {
  const inside = series.cells.filter((cell) =>
    baseline.some(({ fromMs, toMs }) => cell.fromMs >= fromMs && cell.toMs <= toMs),
  );
  const seconds = [...bySecond(inside)];
  const counts = seconds.map(([, cells]) => countOf(cells)).sort((a, b) => b - a);
  const median = counts[Math.floor(lengthOf(baseline) / 2000)] ?? 0;
  const bulk = new Set(
    seconds.flatMap(([second, cells]) => (countOf(cells) >= Math.max(limits.bulkWrites, 3 * median) ? [second] : [])),
  );
  // A bulk change may begin or end with a few writes in the second next to it.
  const usual = seconds.filter(([second]) => ![-1, 0, 1].some((step) => bulk.has(second + step)));
  const cells = usual.flatMap(([, own]) => own);
  const sinceItBegan = periodsWithout(baseline, [{ fromMs: -Infinity, toMs: cells[0]?.fromMs ?? Infinity }]);
  const isSteady = usual.length >= 2 && 2000 * usual.length >= lengthOf(sinceItBegan);
  return countOf(cells) / Math.max(1000, lengthOf(isSteady ? sinceItBegan : baseline));
}

/**
 * The stretches of these writes that are far above their usual count. Usual is what recurred up to the event: for minutes, since the log
 * began, or on both sides of it. Anything else has a usual count of zero. With `mayBeBatches`, recurring bursts are not usual either.
 */
export function unusualStretches(
  cells: readonly Cell[],
  event: TimePeriod,
  log: TimePeriod,
  mayBeBatches: boolean,
): readonly Burst[] {
  const earlier = cells.filter(({ fromMs }) => fromMs < event.fromMs);
  const sides = [earlier, cells.slice(earlier.length)];
  const baselines: (readonly Cell[])[] = [earlier, splitAtPauses(earlier, EVENT_MERGE_WINDOW_MS).at(-1) ?? []];
  // A log that begins just before the event can show only afterwards that earlier writes recur.
  if (!mayBeBatches && earlier[0] && event.fromMs - log.fromMs < STALL_MS && cells.length >= LEAST_OF_SCRIPT)
    baselines.push(cells);
  for (const baseline of baselines) {
    const seconds = [...bySecond(baseline).values()].map(weightOf).sort((a, b) => a - b);
    const { fromMs, toMs } = hullOf(baseline);
    const [lengthMs, median = 0] = [
      (baseline === cells ? log.toMs : event.fromMs) - fromMs,
      seconds[seconds.length >> 1],
    ];
    if (seconds.length < 2 || toMs - fromMs < Math.max(1000, lengthMs) / 2) continue;
    const isEven = 2000 * seconds.length >= lengthMs || median < LEAST_OF_SCRIPT;
    const isFromStart = fromMs - log.fromMs <= (3 * lengthMs) / seconds.length;
    const goesOn = cells.at(-1)!.toMs > event.toMs && !(mayBeBatches && cells[0]!.series.shape.origin === 'command');
    const isScheduled = !mayBeBatches && lengthMs >= SCHEDULED_MS && splitAtPauses(baseline, PAUSE_MS).length > 2;
    if (baseline === cells && !(isEven && isFromStart)) continue;
    if (!isScheduled && !(isEven && (isFromStart || goesOn))) continue;
    const perSecond = (1000 * seconds.reduce((sum, count) => sum + Math.min(count, FAR_ABOVE * median), 0)) / lengthMs;
    const byChance = LEAST_OF_SCRIPT + FAR_ABOVE * median;
    const perMs = (FAR_ABOVE * perSecond) / 1000;
    // After a stall, the writes of the whole pause arrive at once.
    const sinceLast = (piece: Burst): number => piece.toMs - (cells[cells.indexOf(piece.cells[0]!) - 1] ?? piece).toMs;
    return sides
      .flatMap((side) => [...piecesOf(side, perMs, byChance, STALL_MS, weightOf)])
      .filter((piece) => weightOf(piece.cells) > byChance + perMs * sinceLast(piece));
  }
  return sides.flatMap((side) => splitAtPauses(side, STALL_MS).map(burstOf));
}

/**
 * The bursts of a series near a mark. A piece goes on for as long as its writes come at more than twice the usual rate. Pieces that follow
 * each other closely are one burst, as the batches of a script or the parts of a command that stalled are.
 */
export function burstsOf(series: Series, covered: readonly TimePeriod[], mark: TimePeriod): readonly Burst[] {
  // A mark may lack the beginning or the end of its burst, so the quieter side counts.
  const sides = [
    { fromMs: -Infinity, toMs: mark.toMs + EVENT_MERGE_WINDOW_MS },
    { fromMs: mark.fromMs - EVENT_MERGE_WINDOW_MS, toMs: Infinity },
  ].map((hole) => periodsWithout(covered, [hole]));
  const rates = sides.filter((side) => lengthOf(side) >= SHORTEST_BASELINE_MS).map((side) => rateIn(series, side));
  const bursts: Burst[] = [];
  let last: Burst | undefined;
  const perMs = rates.length > 0 ? 2 * Math.min(...rates) : 0;
  // Usual traffic has small clusters by chance.
  for (const piece of piecesOf(series.cells, perMs, 4 * Math.sqrt(perMs * PAUSE_MS), PAUSE_MS, countOf)) {
    const burst = bursts.at(-1);
    if (burst && continues(burst, last!, piece)) bursts[bursts.length - 1] = burstOf([...burst.cells, ...piece.cells]);
    else bursts.push(piece);
    last = piece;
  }
  return bursts;
}

/** Kadane's search for the stretches with the largest excess over `perMs`. */
function* piecesOf(
  cells: readonly Cell[],
  perMs: number,
  least: number,
  pauseMs: number,
  sizeOf: typeof countOf,
): Generator<Burst> {
  for (let first = 0; first < cells.length;) {
    let [excess, most, last] = [sizeOf([cells[first]!]), sizeOf([cells[first]!]), first];
    for (let next = first + 1; next < cells.length && cells[next]!.fromMs - cells[last]!.toMs <= pauseMs; next += 1) {
      excess -= perMs * (cells[next]!.toMs - cells[next - 1]!.toMs);
      if (excess <= 0) break;
      excess += sizeOf([cells[next]!]);
      if (excess > most) [most, last] = [excess, next];
    }
    if (most > least) yield burstOf(cells.slice(first, last + 1));
    first = last + 1;
  }
}

function continues(burst: Burst, last: Burst, piece: Burst): boolean {
  const [smaller, larger] = [Math.min(last.count, piece.count), Math.max(last.count, piece.count)];
  const isAlike = 4 * smaller >= larger || 2 * smaller >= limits.bulkWrites;
  return piece.fromMs - burst.toMs <= EVENT_MERGE_WINDOW_MS && isAlike && !repeats(piece, burst);
}

/** How many of these writes reached a document or key that `series` had written since `sinceMs`. */
export function revisitsOf(cells: readonly Cell[], series: Series, sinceMs: number): number {
  return cells.reduce((sum, { detail }) => {
    const { count = 0, earlierMs = 0 } = detail.revisits?.get(series) ?? {};
    return earlierMs >= sinceMs ? sum + count : sum;
  }, 0);
}

/** True if `later` wrote mostly the same documents or keys again, as the second run of a job does. */
function repeats(later: Burst, earlier: Burst): boolean {
  return 2 * revisitsOf(later.cells, earlier.series, earlier.fromMs) >= Math.min(later.count, earlier.count);
}

/** If nine of ten writes set one value, the number of the others. */
export function oddValuesOf(cells: readonly Cell[]): number {
  const counts = new Map<number, number>();
  for (const [value, count] of cells.flatMap(({ detail }) => [...(detail.values ?? [])]))
    counts.set(value, (counts.get(value) ?? 0) + count);
  const odd =
    countOf(cells.filter(({ detail }) => detail.values)) -
    [...counts.values()].reduce((most, count) => Math.max(most, count), 0);
  return 10 * odd <= countOf(cells) ? odd : 0;
}
