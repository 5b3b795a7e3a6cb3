// One chart over one window: a fixed number of points, each the mean of what was read in its span of time, and null where
// nothing was. Points travel as rows of a live table, so that a tick costs one row.

import { METRIC_HISTORY_TABLES, type MetricHistoryColumn, type MetricHistoryState } from '../../shared/model/fleet.ts';
import { createLiveState, type Live } from '../kit/live.ts';

/** What one tick has for a chart. */
export interface HistorySample {
  readonly columns: readonly MetricHistoryColumn[];
  readonly values: readonly (number | null)[];
}

type Point = readonly (number | null)[];
type Points = Readonly<Record<string, Point>>;

export interface HistoryRing {
  readonly live: Live<MetricHistoryState>;
  add(atMs: number, intervalMs: number, sample: HistorySample): void;
  /** Puts what was recorded earlier before the first point. A time in which nobody recorded is a gap. */
  recall(past: readonly RecordedHistoryColumn[]): void;
}

/** `values[n]` belongs to `fromMs + n × stepMs`. */
export interface RecordedHistoryColumn extends MetricHistoryColumn {
  readonly fromMs: number;
  readonly stepMs: number;
  readonly values: readonly (number | null)[];
}

export interface HistoryRingOptions {
  readonly secondsPerPoint: number;
  readonly capacity: number;
}

export function createHistoryRing({ secondsPerPoint, capacity }: HistoryRingOptions): HistoryRing {
  const value = createLiveState<MetricHistoryState>({ columns: [], points: {} }, METRIC_HISTORY_TABLES);
  const spanMs = secondsPerPoint * 1000;
  let bucket = -1;
  let lastMs = 0;
  let sums: number[] = [];
  let counts: number[] = [];
  let layout = layoutOf([], []);

  return {
    live: value,
    add(atMs, intervalMs, sample) {
      const before = layout;
      let { points } = value.get().state;
      if (sample.columns !== layout.of) layout = layoutOf(sample.columns, layout.columns);
      const forgotten = layout.gone.filter((place) => !hasFigure(points, place));
      if (forgotten.length > 0) {
        points = without(forgotten, points);
        layout = layoutOf(
          sample.columns,
          layout.columns.filter((_, place) => !forgotten.includes(place)),
        );
      }
      const { columns, places } = layout;
      if (columns.length === 0) return;
      const now = Math.floor(atMs / spanMs);
      if (now < bucket) return; // the machine's clock went back: wait until it has caught up
      const isGap = bucket >= 0 && atMs - lastMs > 2.5 * Math.max(spanMs, intervalMs);
      const gap = isGap ? { [bucket + 1]: emptyPoint((bucket + 1) * spanMs, columns.length) } : {};
      if (now !== bucket || columns !== before.columns) {
        sums = columns.map(() => 0);
        counts = columns.map(() => 0);
      }
      bucket = now;
      lastMs = atMs;
      for (const [index, read] of sample.values.entries()) {
        if (read === null) continue;
        sums[places[index]!]! += read;
        counts[places[index]!]! += 1;
      }
      const means = counts.map((count, place) => (count > 0 ? readable(sums[place]! / count) : null));
      const kept = newest({ ...points, ...gap, [now]: [now * spanMs, ...means] }, now - capacity);
      value.update(() => ({ columns, points: kept }));
    },
    recall(past) {
      const { columns, points } = value.get().state;
      const first = Math.min(...Object.keys(points).map(Number));
      const recalled: Record<string, (number | null)[]> = {};
      for (const { fromMs, stepMs, values, ...column } of past) {
        const place = columns.findIndex((each) => nameOf(each) === nameOf(column));
        if (place < 0) continue;
        for (const [step, read] of values.entries()) {
          const number = Math.floor((fromMs + step * stepMs) / spanMs);
          if (number >= first || number <= bucket - capacity) continue;
          recalled[number] ??= emptyPoint(number * spanMs, columns.length);
          recalled[number][place + 1] = read;
        }
      }
      value.update(() => ({ columns, points: { ...recalled, ...points } }));
    },
  };
}

interface Layout {
  /** Of the sample. */
  readonly of: readonly MetricHistoryColumn[];
  /** Those there were, then new ones: the points of the past, which have nothing there, stay as they are. */
  readonly columns: readonly MetricHistoryColumn[];
  /** Where the values of the sample stand. */
  readonly places: readonly number[];
  /** Columns that the sample does not have, as of a node that left. They stay as long as some point has a figure for them. */
  readonly gone: readonly number[];
}

function layoutOf(of: readonly MetricHistoryColumn[], before: readonly MetricHistoryColumn[]): Layout {
  const known = new Map(before.map((column, place) => [nameOf(column), place]));
  const added = of.filter((column) => !known.has(nameOf(column)));
  for (const column of added) known.set(nameOf(column), known.size);
  const places = of.map((column) => known.get(nameOf(column))!);
  const used = new Set(places);
  return {
    of,
    places,
    columns: added.length === 0 ? before : [...before, ...added],
    gone: before.flatMap((_, place) => (used.has(place) ? [] : [place])),
  };
}

function hasFigure(points: Points, place: number): boolean {
  return Object.values(points).some((point) => (point[place + 1] ?? null) !== null);
}

function without(places: readonly number[], points: Points): Points {
  const shorter = (point: Point): Point => point.filter((_, index) => !places.includes(index - 1));
  return Object.fromEntries(Object.entries(points).map(([id, point]) => [id, shorter(point)]));
}

/** Numbers of points are small whole numbers, so an object keeps them in the order of time. */
function newest(points: Points, oldest: number): Points {
  const kept: Record<string, Point> = { ...points };
  for (const id in kept) {
    if (Number(id) > oldest) break;
    delete kept[id];
  }
  return kept;
}

function nameOf({ subject, figure }: MetricHistoryColumn): string {
  return `${subject} ${figure}`;
}

function emptyPoint(atMs: number, columns: number): (number | null)[] {
  return [atMs, ...new Array<null>(columns).fill(null)];
}

/** Six digits are more than a chart can show. */
function readable(mean: number): number {
  return Number(mean.toPrecision(6));
}
