// Collects the figures of one connection and writes them in batches: seconds every time, minutes and quarter hours when a quarter hour is
// over. What a dead console had not written yet is made again from its seconds.

import {
  QUARTER_HOUR_MS,
  readCompleteHistorySpan,
  historyRowRangeAt,
  HISTORY_RESOLUTIONS,
  type HistoryFile,
  type HistorySeriesKey,
} from './history-file.ts';
import type { RecordedFigureValues } from '../../../shared/readings/recorded-figures.ts';
import { downsampleIntoSpan, getOrCreateSpanSeries, type RecordedSpan } from './span.ts';

export interface HistoryBatchWriter {
  add(atMs: number, intervalMs: number, figures: RecordedFigureValues): void;
  /** Throws what the file throws: then the rows are kept, and written the next time. */
  flush(): void;
  /** The same with everything that is under way. */
  end(): void;
}

interface Row extends HistorySeriesKey {
  readonly scale: number;
  readonly span: RecordedSpan;
}

const SECOND_MS = HISTORY_RESOLUTIONS[0]!.stepMs;
/** Two readings are one line up to so many intervals; a longer pause is a gap. */
const MAX_INTERVALS = 2.5;
/** Of rows that could not be written. More would fill the memory instead of the disk. */
const MAX_WAITING = 5000;

export function createHistoryBatchWriter(file: HistoryFile, profileId: string): HistoryBatchWriter {
  /** By figure, then one for each scale: the rows that time is in now. */
  const current = new Map<string, RecordedSpan[]>();
  let over: Row[] = [];
  let lastMs = Number.NEGATIVE_INFINITY;
  let savedQuarter = 0;

  function spanAt(figure: string, scale: number, atMs: number): RecordedSpan {
    const spans = current.get(figure) ?? [];
    current.set(figure, spans);
    const before = spans[scale];
    const frame = historyRowRangeAt(scale, atMs);
    if (before?.fromMs === frame.fromMs) return before;
    if (before !== undefined) {
      if (scale === 0) foldUp(figure, before);
      over.push({ profileId, figure, scale, span: before });
    }
    const toMs = frame.fromMs + frame.steps * frame.stepMs;
    return (spans[scale] = readCompleteHistorySpan(file, { profileId, figure }, scale, frame.fromMs, toMs));
  }

  function foldUp(figure: string, seconds: RecordedSpan): void {
    const minutes = spanAt(figure, 1, seconds.fromMs);
    downsampleIntoSpan(minutes, seconds);
    downsampleIntoSpan(spanAt(figure, 2, seconds.fromMs), minutes);
  }

  function write(isAll: boolean): void {
    const quarter = Math.floor(lastMs / QUARTER_HOUR_MS);
    const scales = isAll || quarter !== savedQuarter ? HISTORY_RESOLUTIONS.length : 1;
    const open = [...current].flatMap(([figure, spans]) =>
      spans.slice(0, scales).map((span, scale): Row => ({ profileId, figure, scale, span })),
    );
    try {
      file.write([...over, ...open]);
    } catch (error) {
      over = over.slice(-MAX_WAITING);
      throw error;
    }
    over = [];
    savedQuarter = quarter;
  }

  return {
    add(atMs, intervalMs, figures) {
      const nowMs = Math.floor(atMs / SECOND_MS) * SECOND_MS;
      const isOn = nowMs - lastMs <= MAX_INTERVALS * Math.max(intervalMs, SECOND_MS);
      // Rates are those since the last reading, so the seconds between belong to this one.
      const fromMs = isOn ? Math.min(nowMs, lastMs + SECOND_MS) : nowMs;
      for (const [figure, values] of figures) {
        for (let at = fromMs; at <= nowMs; at += SECOND_MS) {
          const span = spanAt(figure, 0, at);
          const step = (at - span.fromMs) / SECOND_MS;
          for (const [subject, value] of values)
            if (value !== null) getOrCreateSpanSeries(span, subject).mean[step] = value;
        }
      }
      lastMs = nowMs;
    },
    flush: () => write(false),
    end() {
      for (const [figure, [seconds]] of current) foldUp(figure, seconds!);
      write(true);
    },
  };
}

/** Completes what a console that was killed had not written of its minutes and quarter hours. */
export function completeRollups(file: HistoryFile): void {
  for (const series of file.series()) {
    const reach = file.reach(series, 0);
    if (reach === null) continue;
    const rows = [1, 2].map((scale) => {
      const { fromMs, steps, stepMs } = historyRowRangeAt(scale, reach.toMs - 1);
      return { ...series, scale, span: readCompleteHistorySpan(file, series, scale, fromMs, fromMs + steps * stepMs) };
    });
    file.write(rows);
  }
}
