// When something that fills up steadily is full. It says nothing of what moves up and down: a guess would call people at night.

import type { RecordedTimeSeries, RecordedSeriesSet } from '../../../shared/contract/recorder.ts';

export interface TrendPoint {
  readonly atMs: number;
  readonly value: number;
}

/** Leaves out the gaps of a recorded line. */
export function toTrendPoints(
  { mean }: RecordedTimeSeries,
  { fromMs, stepMs }: RecordedSeriesSet,
): readonly TrendPoint[] {
  return mean.flatMap((value, step) => (value === null ? [] : [{ atMs: fromMs + step * stepMs, value }]));
}

const MIN_POINTS = 10;
/** A bulk load of half an hour says nothing of tomorrow. */
const MIN_MS = 3 * 3_600_000;
/** Of the movement, so much has to lie on the line. */
const STEADY = 0.8;

/** The moment at which `value` reaches `end` if it goes on like this. Null where it does not move there, or not steadily. */
export function predictLimitReachedMs(points: readonly TrendPoint[], end: number): number | null {
  const [first, last] = [points[0], points.at(-1)];
  if (points.length < MIN_POINTS || first === undefined || last === undefined) return null;
  if (last.atMs - first.atMs < MIN_MS) return null;
  const meanMs = points.reduce((sum, { atMs }) => sum + atMs, 0) / points.length;
  const mean = points.reduce((sum, { value }) => sum + value, 0) / points.length;
  const [together, times, values] = points.reduce(
    ([both, time, own], { atMs, value }) => [
      both + (atMs - meanMs) * (value - mean),
      time + (atMs - meanMs) ** 2,
      own + (value - mean) ** 2,
    ],
    [0, 0, 0],
  );
  if (times === 0 || values === 0 || together ** 2 / (times * values) < STEADY) return null;
  const perMs = together / times;
  const leftMs = (end - last.value) / perMs;
  return leftMs > 0 && Number.isFinite(leftMs) ? last.atMs + leftMs : null;
}
