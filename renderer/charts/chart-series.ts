// A MetricHistoryState as the rows a chart draws, and the ticks of its axis: pure, so that gaps and order are tested without a browser.

import { HISTORY_WINDOWS, type MetricHistoryState, type HistoryWindow } from '../../shared/model/fleet.ts';

/** One point in time; `s0`, `s1`, … are the series in the order they were asked for. */
export type ChartRow = { readonly atMs: number } & Readonly<Record<`s${number}`, number | null>>;

export interface ChartSeriesKey {
  readonly subject: string;
  readonly figure: string;
}

export interface ChartSeries extends ChartSeriesKey {
  readonly label: string;
  readonly colour: string;
  /** A second cue beside colour. */
  readonly dashed?: boolean;
}

/**
 * Rows in time order. A pause of more than three points' time becomes a row without figures, so that the line breaks there
 * instead of joining what nobody saw.
 */
export function historyToChartRows(
  history: MetricHistoryState,
  series: readonly ChartSeriesKey[],
  window: HistoryWindow,
): ChartRow[] {
  const places = series.map(({ subject, figure }) =>
    history.columns.findIndex((column) => column.subject === subject && column.figure === figure),
  );
  const pauseMs = HISTORY_WINDOWS[window] * 1000 * 3;
  const rows: ChartRow[] = [];
  const points = Object.values(history.points).sort((a, b) => (a[0] ?? 0) - (b[0] ?? 0));
  for (const point of points) {
    const atMs = point[0];
    if (typeof atMs !== 'number') continue;
    const last = rows.at(-1);
    if (last && atMs - last.atMs > pauseMs)
      rows.push(
        rowAt(
          last.atMs + 1,
          places.map(() => null),
        ),
      );
    rows.push(
      rowAt(
        atMs,
        places.map((place) => (place < 0 ? null : (point[place + 1] ?? null))),
      ),
    );
  }
  return rows;
}

function rowAt(atMs: number, values: readonly (number | null)[]): ChartRow {
  return { atMs, ...Object.fromEntries(values.map((value, index) => [`s${index}`, value])) } as ChartRow;
}

/** Of many series those that reached highest, in their own order: more lines than these nobody can tell apart. */
export function highestSeries<Series extends ChartSeriesKey>(
  history: MetricHistoryState,
  series: readonly Series[],
  most: number,
): readonly Series[] {
  if (series.length <= most) return series;
  const peaks = new Array<number>(history.columns.length).fill(-1);
  for (const point of Object.values(history.points))
    for (let column = 0; column < peaks.length; column += 1)
      peaks[column] = Math.max(peaks[column]!, point[column + 1] ?? -1);
  const nameOf = ({ subject, figure }: ChartSeriesKey): string => `${subject} ${figure}`;
  const peakOf = new Map(history.columns.map((column, index) => [nameOf(column), peaks[index]!]));
  const own = series.map((each) => peakOf.get(nameOf(each)) ?? -1);
  const places = series.map((_, place) => place).sort((a, b) => own[b]! - own[a]!);
  const shown = new Set(places.slice(0, most));
  return series.filter((_, place) => shown.has(place));
}

/** The newest figure of one column, or null. */
export function latestSeriesValue(
  history: MetricHistoryState | undefined,
  { subject, figure }: ChartSeriesKey,
): number | null {
  if (!history) return null;
  const place = history.columns.findIndex((column) => column.subject === subject && column.figure === figure);
  if (place < 0) return null;
  let newest: readonly (number | null)[] | undefined;
  for (const point of Object.values(history.points)) if ((point[0] ?? 0) > (newest?.[0] ?? 0)) newest = point;
  return newest?.[place + 1] ?? null;
}

export const HISTORY_WINDOW_MS: Readonly<Record<HistoryWindow, number>> = {
  '5m': 300_000,
  '30m': 1_800_000,
  '2h': 7_200_000,
};

/** How often the frame of a chart moves on, as a part of its window: seldom enough to be read in peace, and to cost nothing. */
const STEPS = 20;

/** The right edge of a chart now: it stands still for a step and then moves on by one. */
export function roundedChartEndMs(nowMs: number, window: HistoryWindow): number {
  const stepMs = HISTORY_WINDOW_MS[window] / STEPS;
  return Math.ceil(nowMs / stepMs) * stepMs;
}

/** The lines are drawn in a square of this size, and stretched to the place there is. */
export const CHART_VIEWBOX_SIZE = 1000;

export interface ChartScale {
  readonly startMs: number;
  readonly endMs: number;
  readonly top: number;
}

/** One series as the path of an SVG. It breaks where there is no figure; a figure that stands alone is a dot. */
export function seriesSvgPath(rows: readonly ChartRow[], index: number, { startMs, endMs, top }: ChartScale): string {
  const x = (atMs: number): string => (((atMs - startMs) / (endMs - startMs)) * CHART_VIEWBOX_SIZE).toFixed(1);
  const y = (value: number): string => ((1 - value / top) * CHART_VIEWBOX_SIZE).toFixed(1);
  let path = '';
  let isDrawing = false;
  for (const row of rows) {
    const value = row[`s${index}`] ?? null;
    if (value !== null) path += `${isDrawing ? 'L' : 'M'}${x(row.atMs)} ${y(value)}${isDrawing ? '' : 'h0'}`;
    isDrawing = value !== null;
  }
  return path;
}

// Round figures for a value axis: 0, 5, 10, … and never 0, 6, 12, 21. Pure.

const ROUND_STEPS = [1, 2, 5, 10];
const MAX_INTERVALS = 5;

/** From 0 to the first round figure that is not below `highest`, in at most five equal steps of 1, 2 or 5 × 10ⁿ. */
export function axisTicks(highest: number): number[] {
  if (!(highest > 0) || !Number.isFinite(highest)) return [0, 1];
  const power = 10 ** Math.floor(Math.log10(highest / MAX_INTERVALS));
  const factor = ROUND_STEPS.find((step) => highest / (step * power) <= MAX_INTERVALS + 1e-9) ?? 10;
  const intervals = Math.ceil(highest / (factor * power) - 1e-9);
  return Array.from({ length: intervals + 1 }, (_, index) => Number((index * factor * power).toPrecision(12)));
}
