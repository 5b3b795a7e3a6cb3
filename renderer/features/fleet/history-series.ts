// One line from a chart's history, oldest first: a figure of all servers together, or the largest among them. Pure.

import type { MetricHistoryState } from '../../../shared/model/fleet.ts';

/** A line covers at least this, and grows to the five minutes that are kept. */
const WINDOW_MS = 60_000;
/** More would be noise at this size. */
const MOST_POINTS = 75;

/**
 * The last minutes of a figure. What was not watched yet of the first one is null in front, so that a few seconds
 * are not stretched over all of the line.
 */
export function aggregateHistorySeries(history: MetricHistoryState | undefined, figure: string): (number | null)[] {
  if (!history) return [];
  const places = history.columns.flatMap((column, index) => (column.figure === figure ? [index + 1] : []));
  const points = Object.values(history.points).sort((a, b) => timeOf(a) - timeOf(b));
  const values = points.map((point) => {
    const known = places.flatMap((place) => point[place] ?? []);
    return known.length === 0 ? null : Math.max(...known);
  });
  return [
    ...Array.from({ length: unseenPoints(points.map(timeOf)) }, () => null),
    ...thinned(points.map(timeOf), values),
  ];
}

/** The highest of each few seconds, so that no peak is lost. They are fixed by the clock, or the line would change its shape with every tick. */
function thinned(times: readonly number[], values: readonly (number | null)[]): (number | null)[] {
  const stepMs = Math.ceil(values.length / MOST_POINTS) * 1000;
  if (stepMs <= 1000) return [...values];
  const highest = new Map<number, number | null>();
  values.forEach((value, index) => {
    const step = Math.floor(times[index]! / stepMs);
    const before = highest.get(step) ?? null;
    highest.set(step, value === null ? before : Math.max(value, before ?? value));
  });
  return [...highest.values()];
}

function unseenPoints(times: readonly number[]): number {
  const seenMs = (times.at(-1) ?? 0) - (times[0] ?? 0);
  if (times.length < 2 || seenMs <= 0) return 0;
  const spacingMs = seenMs / (times.length - 1);
  return Math.max(0, Math.floor((WINDOW_MS - seenMs) / spacingMs));
}

function timeOf(point: readonly (number | null)[]): number {
  return point[0] ?? 0;
}
