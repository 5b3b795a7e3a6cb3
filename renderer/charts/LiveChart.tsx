// A live line chart over a window of time: time runs left to right in every language, and nothing is animated, because the data
// already moves. The frame stands still and moves on in steps; every reading only draws the lines anew. It must know no domain.

import type { MetricHistoryState, HistoryWindow } from '../../shared/model/fleet.ts';
import { useNow } from '../stores/now-store.ts';
import {
  axisTicks,
  seriesSvgPath,
  CHART_VIEWBOX_SIZE,
  historyToChartRows,
  roundedChartEndMs,
  HISTORY_WINDOW_MS,
  type ChartRow,
  type ChartSeries,
} from './chart-series.ts';
import { ChartFrame, type ChartReferenceLine } from './ChartFrame.tsx';
import { ChartReadout } from './ChartReadout.tsx';
import { SegmentedControl } from '../components/Field.tsx';
import { useWords } from '../words/words.ts';
import lagEn from '../features/lag/en.json';

export interface LiveChartProps {
  /** What the chart shows, for screen readers; the table beside it holds the figures. */
  readonly label: string;
  readonly history: MetricHistoryState;
  readonly window: HistoryWindow;
  /** A stretch of time instead of the window that ends now: for what has a beginning and an end. */
  readonly span?: { readonly startMs: number; readonly endMs: number };
  readonly series: readonly ChartSeries[];
  readonly format: (value: number) => string;
  /** A line that means something: an alert, a goal. */
  readonly mark?: ChartReferenceLine;
  /** The axis always reaches at least to here, so that small noise does not look like a storm. */
  readonly atLeast?: number;
  readonly highest?: number;
  /** Pixels, or a length of CSS. */
  readonly height?: number | string;
}

/** From this share of the window on, the time before the first reading is marked as such. */
const UNSEEN_SHARE = 0.25;

export function LiveChart({
  label,
  history,
  window,
  span,
  series,
  format,
  mark,
  atLeast = 0,
  highest,
  height = 220,
}: LiveChartProps) {
  const nowMs = useNow((ms) => roundedChartEndMs(ms, window));
  const rows = historyToChartRows(history, series, window);
  const endMs = span?.endMs ?? roundedChartEndMs(Math.max(nowMs, rows.at(-1)?.atMs ?? 0), window);
  const startMs = span?.startMs ?? endMs - HISTORY_WINDOW_MS[window];
  const firstMs = rows[0]?.atMs ?? endMs;
  const isYoung = span === undefined && firstMs - startMs > HISTORY_WINDOW_MS[window] * UNSEEN_SHARE;
  const levels = axisTicks(highest ?? Math.max(highestOf(rows, series.length), atLeast));
  const scale = { startMs, endMs, top: levels.at(-1) ?? 1 };
  return (
    <figure className="relative w-full min-w-0" dir="ltr" aria-label={label} role="img" style={{ blockSize: height }}>
      <ChartFrame
        startMs={startMs}
        endMs={endMs}
        unseenToMs={isYoung ? firstMs : null}
        levels={levels}
        labels={levels.map(format)}
        mark={mark ?? null}
      />
      <svg
        className="absolute top-14 left-68 w-[calc(100%-82px)] h-[calc(100%-44px)] overflow-visible [clip-path:inset(-2px_0)] pointer-events-none"
        viewBox={`0 0 ${CHART_VIEWBOX_SIZE} ${CHART_VIEWBOX_SIZE}`}
        preserveAspectRatio="none"
        fill="none"
        strokeWidth={1.6}
        strokeLinecap="round"
        strokeLinejoin="round"
        aria-hidden
      >
        {series.map(({ subject, figure, colour, dashed }, index) => (
          <path
            key={`${subject} ${figure}`}
            d={seriesSvgPath(rows, index, scale)}
            stroke={colour}
            {...(dashed ? { strokeDasharray: '5 3' } : {})}
            vectorEffect="non-scaling-stroke"
          />
        ))}
      </svg>
      <ChartReadout rows={rows} startMs={startMs} endMs={endMs} series={series} format={format} />
    </figure>
  );
}

function highestOf(rows: readonly ChartRow[], seriesCount: number): number {
  let highest = 0;
  for (const row of rows)
    for (let index = 0; index < seriesCount; index += 1) highest = Math.max(highest, row[`s${index}`] ?? 0);
  return highest;
}

// How far back a chart looks. The choice is the screen's, remembered while the page lives. Beyond two hours the recorder answers.

const DAY_MS = 86_400_000;
export const LONG_CHART_WINDOWS_MS = { '1d': DAY_MS, '7d': 7 * DAY_MS, '30d': 30 * DAY_MS } as const;
type LongWindow = keyof typeof LONG_CHART_WINDOWS_MS;
export type ChartTimeWindow = HistoryWindow | LongWindow;

/** Every chart of the console offers these. */
export const CHART_WINDOWS_MS = { '5m': 300_000, '30m': 1_800_000, '2h': 7_200_000, ...LONG_CHART_WINDOWS_MS } as const;
const WINDOWS = Object.keys(CHART_WINDOWS_MS) as readonly ChartTimeWindow[];

export function isLongChartWindow(window: ChartTimeWindow): window is LongWindow {
  return window in LONG_CHART_WINDOWS_MS;
}

export interface TimeWindowPickerProps {
  readonly value: ChartTimeWindow | undefined;
  readonly onChange: (value: ChartTimeWindow) => void;
}

export function TimeWindowPicker({ value, onChange }: TimeWindowPickerProps) {
  const t = useWords(lagEn);
  return (
    <SegmentedControl
      label={t('window')}
      value={value ?? ('' as ChartTimeWindow)}
      onChange={onChange}
      choices={WINDOWS.map((window) => ({ value: window, label: t(`window${window}`) }))}
    />
  );
}

export interface TimeSpanPickerProps {
  /** Null, or a length that zooming has made: no choice is selected. */
  readonly lengthMs: number | null;
  readonly onChange: (lengthMs: number) => void;
}

export function TimeSpanPicker({ lengthMs, onChange }: TimeSpanPickerProps) {
  return (
    <TimeWindowPicker
      value={WINDOWS.find((each) => CHART_WINDOWS_MS[each] === lengthMs)}
      onChange={(window) => onChange(CHART_WINDOWS_MS[window])}
    />
  );
}
