// Answers what a chart asks: any time, in as many points as it has room for.

import type { RecordedEvents, RecordedSeriesSet, RecordedSeriesRequest } from '../../../shared/contract/recorder.ts';
import type { FleetEvent } from '../../../shared/model/health.ts';
import { engineTextToWording } from '../../../shared/texts/say-server.ts';
import { CONSOLE_METRIC_SUBJECT } from '../../../shared/readings/recorded-figures.ts';
import {
  readCompleteHistorySpan,
  HISTORY_RESOLUTIONS,
  type HistoryFile,
  type HistorySeriesKey,
} from './history-file.ts';
import { emptyHistorySpan, downsampleIntoSpan } from './span.ts';

/** The coarsest scale that still has a step for every point, unless a coarser one reaches further back. */
function scaleFor(file: HistoryFile, series: HistorySeriesKey, fromMs: number, pointMs: number): number {
  let scale = Math.max(
    0,
    HISTORY_RESOLUTIONS.findLastIndex(({ stepMs }) => stepMs <= pointMs),
  );
  while (scale + 1 < HISTORY_RESOLUTIONS.length) {
    const reach = file.reach(series, scale)?.fromMs ?? Number.POSITIVE_INFINITY;
    const further = file.reach(series, scale + 1)?.fromMs ?? Number.POSITIVE_INFINITY;
    const { stepMs, steps } = HISTORY_RESOLUTIONS[scale + 1]!;
    // A row may begin long before its first reading.
    if (reach <= fromMs || further + stepMs * steps > reach) break;
    scale += 1;
  }
  return scale;
}

export function readHistorySeries(
  file: HistoryFile,
  { profileId, figure, fromMs, toMs, points, most }: RecordedSeriesRequest,
): RecordedSeriesSet {
  const series = { profileId, figure };
  const pointMs = (toMs - fromMs) / points;
  const scale = scaleFor(file, series, fromMs, pointMs);
  const { stepMs: finestMs } = HISTORY_RESOLUTIONS[scale]!;
  const stepMs = Math.max(1, Math.ceil(pointMs / finestMs)) * finestMs;
  const startMs = Math.floor(fromMs / stepMs) * stepMs;
  const steps = Math.ceil((toMs - startMs) / stepMs);
  const span = emptyHistorySpan({ fromMs: startMs, stepMs, steps, isExact: false });
  downsampleIntoSpan(span, readCompleteHistorySpan(file, series, scale, startMs, toMs));
  const chosen = topSeriesByPeak(
    [...span.lines].map(([subject, line]) => ({ subject, ...line })),
    most,
  );
  const names = file.names(profileId);
  return {
    fromMs: startMs,
    stepMs,
    lines: chosen.map(({ subject, mean, low, high }) => ({
      subject,
      name: names.get(subject) ?? subject,
      mean: reported(mean),
      low: reported(low),
      high: reported(high),
    })),
    left: span.lines.size - chosen.length,
    prometheus: null,
  };
}

/** So many lines as a chart has room for. */
export function topSeriesByPeak<Line extends { readonly high: Float32Array | readonly (number | null)[] }>(
  lines: readonly Line[],
  most: number,
): readonly Line[] {
  if (lines.length <= most) return lines;
  const peak = ({ high }: Line): number => {
    let top = Number.NEGATIVE_INFINITY;
    for (const value of high) if (value !== null && value > top) top = value;
    return top;
  };
  const peaks = new Map(lines.map((line) => [line, peak(line)]));
  return lines.toSorted((a, b) => peaks.get(b)! - peaks.get(a)!).slice(0, most);
}

/** Six digits are more than a chart can show. */
function reported(values: Float32Array): readonly (number | null)[] {
  return Array.from(values, (value) => (Number.isNaN(value) ? null : Number(value.toPrecision(6))));
}

const MAX_EVENTS = 500;
const MAX_SEARCHED = 50_000;
/** A shorter pause is a console that was started again. */
const SHORTEST_GAP_MS = 20_000;
/** Gaps are looked for in so many points. */
const GAP_POINTS = 2000;

/** `search`: words in their titles, in either language; then all of the time is gone through. */
export function readHistoryEvents(
  file: HistoryFile,
  profileId: string,
  fromMs: number,
  toMs: number,
  nowMs: number,
  search = '',
): RecordedEvents {
  const wanted = search.trim().toLowerCase();
  const has = finder(wanted);
  const found =
    wanted === ''
      ? file.events(profileId, fromMs, toMs, MAX_EVENTS + 1)
      : file.events(profileId, fromMs, toMs, MAX_SEARCHED).filter(has);
  const sinceMs = firstReadingMs(file, profileId);
  return {
    events: found.slice(0, MAX_EVENTS),
    isCut: found.length > MAX_EVENTS,
    sinceMs,
    gaps: sinceMs === null ? [] : gapsIn(file, profileId, Math.max(fromMs, sinceMs), Math.min(toMs, nowMs)),
  };
}

/**
 * Each word has to stand in the words of its kind or in its values: putting every event into words would take seconds. Whoever shows them
 * looks for the whole phrase.
 */
function finder(wanted: string): (event: FleetEvent) => boolean {
  const words = wanted.split(/\s+/);
  const kinds = new Map<string, string>();
  return ({ title: { key, values } }) => {
    if (!kinds.has(key)) kinds.set(key, Object.values(engineTextToWording({ key })).join(' ').toLowerCase());
    const text = `${kinds.get(key)} ${JSON.stringify(values ?? {}).toLowerCase()}`;
    return words.every((word) => text.includes(word));
  };
}

const watched = (profileId: string) => ({ profileId, figure: 'console.tookMs' }) as const;

/** To the step of the finest scale that still has it. */
function firstReadingMs(file: HistoryFile, profileId: string): number | null {
  const series = watched(profileId);
  const first = HISTORY_RESOLUTIONS.map((_, scale) => {
    const reach = file.reach(series, scale);
    if (reach === null) return Number.POSITIVE_INFINITY;
    const { stepMs, steps } = HISTORY_RESOLUTIONS[scale]!;
    const span = readCompleteHistorySpan(file, series, scale, reach.fromMs, reach.fromMs + stepMs * steps);
    const step = span.lines.get(CONSOLE_METRIC_SUBJECT)?.mean.findIndex((value) => !Number.isNaN(value)) ?? -1;
    return step < 0 ? Number.POSITIVE_INFINITY : span.fromMs + step * stepMs;
  });
  // The coarser a scale, the earlier its step begins, and by no more than that step.
  const found = first.reduce((best, ms, scale) => (ms + HISTORY_RESOLUTIONS[scale]!.stepMs < best ? ms : best));
  return found === Number.POSITIVE_INFINITY ? null : found;
}

/** The newest readings may not be written yet. */
const WRITTEN_MS = 60_000;

function gapsIn(file: HistoryFile, profileId: string, fromMs: number, toMs: number): RecordedEvents['gaps'] {
  if (toMs <= fromMs) return [];
  const asked = { ...watched(profileId), fromMs, toMs, points: GAP_POINTS, most: 1 };
  const { fromMs: startMs, stepMs, lines } = readHistorySeries(file, asked);
  const gaps: { fromMs: number; toMs: number }[] = [];
  let sinceMs: number | null = null;
  for (const [step, value] of lines[0]?.mean.entries() ?? []) {
    const atMs = startMs + step * stepMs;
    if (value === null) sinceMs ??= atMs;
    else if (sinceMs !== null) {
      // The first and the last step may be half of it.
      if (atMs - sinceMs + stepMs >= SHORTEST_GAP_MS) gaps.push({ fromMs: sinceMs, toMs: atMs });
      sinceMs = null;
    }
  }
  if (lines.length === 0) return [{ fromMs, toMs }];
  if (sinceMs !== null && toMs - sinceMs > Math.max(WRITTEN_MS, 2 * stepMs)) gaps.push({ fromMs: sinceMs, toMs });
  return gaps;
}
