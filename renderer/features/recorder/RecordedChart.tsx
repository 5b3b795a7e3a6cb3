// One figure of all its servers over any time. The line is the mean; where a point stands for many readings, the band around it reaches from
// the lowest to the highest, so that a short stall is seen in a month, too. Drawing over the chart looks closer.

import { useState, type PointerEvent, type ReactNode } from 'react';
import type { RecordedTimeSeries, RecordedSeriesSet } from '../../../shared/contract/recorder.ts';
import type { FleetEvent } from '../../../shared/model/health.ts';
import { RECORDED_FIGURE_DEFINITIONS, type RecordedFigure } from '../../../shared/readings/recorded.ts';
import { engineText } from '../../../shared/texts/texts.ts';
import { axisTicks, CHART_VIEWBOX_SIZE } from '../../charts/chart-series.ts';
import { ChartFrame } from '../../charts/ChartFrame.tsx';
import { Panel } from '../../components/Screen.tsx';
import { EmptyState, ErrorState, Skeleton } from '../../components/States.tsx';
import { call } from '../../rpc/connection.ts';
import { useAnswer } from '../../rpc/use-answer.ts';
import {
  formatDateTime,
  formatDay,
  formatLocalisedDuration,
  formatExactTime,
  formatMinute,
  formatNumber,
  formatPercent,
  formatRate,
  formatSize,
  formatTime,
} from '../../words/format.ts';
import { sayText, useWords, type UiTranslator } from '../../words/words.ts';
import { setChartCursor, useChartCursor } from './TimestampedRow.tsx';
import { useNow } from '../../stores/now-store.ts';
import en from './en.json';
import { timeRangeRefreshKey, type AbsoluteTimeRange } from './range.ts';

const HEIGHT = 150;
const POINTS = 320;
/** As many as there are colours. */
const MAX_LINES = 8;
const DAY_MS = 86_400_000;
/** The times below a chart fall between whole minutes. In a short span, a time without its seconds would stand visibly at the wrong place. */
const SECONDS_UP_TO_MS = 30 * 60_000;
/** Too short a time before the first reading has no room for words. */
const UNSEEN_SHARE = 0.2;

const FORMATS: Readonly<Record<string, (value: number) => string>> = {
  rate: formatRate,
  bytes: formatSize,
  ms: formatLocalisedDuration,
  percent: (share) => formatPercent(share, 0),
  number: formatNumber,
  ratio: formatNumber,
};

export interface RecordedChartProps {
  readonly profileId: string;
  readonly figure: RecordedFigure;
  readonly span: AbsoluteTimeRange;
  /** So much earlier is drawn beside it; 0: nothing. */
  readonly compareMs: number;
  readonly colourOf: (subject: string) => string;
  /** Each is a mark on the time axis. */
  readonly events: readonly FleetEvent[];
  readonly gaps: readonly AbsoluteTimeRange[];
  /** Before this nobody watched. */
  readonly sinceMs: number | null;
  readonly onZoom: (span: AbsoluteTimeRange) => void;
  /** Buttons at the end of its title's line. */
  readonly tools?: ReactNode;
}

export function RecordedChart(props: RecordedChartProps) {
  const t = useWords(en);
  const { profileId, figure, span, compareMs, tools } = props;
  const lines = useLines(profileId, figure, span);
  const earlier = useLines(profileId, figure, shiftedBy(span, -compareMs), compareMs > 0);
  const title = sayText(engineText(`figure.${figure}`));
  const { data } = lines;
  const aside = (
    <div className="row gap-8">
      {data && asideOf(data, t)}
      {tools && <div className="row -my-5">{tools}</div>}
    </div>
  );
  return (
    <Panel title={title} aside={aside}>
      {data === undefined && lines.error === undefined && <Skeleton lines={1} height={HEIGHT} />}
      {data === undefined && lines.error !== undefined && <ErrorState error={lines.error} onRetry={lines.ask} />}
      {data?.lines.length === 0 && (
        <div style={{ blockSize: HEIGHT }}>
          <EmptyState title={t('chart.none')} />
        </div>
      )}
      {data !== undefined && data.lines.length > 0 && (
        <Drawing {...props} title={title} data={data} earlier={compareMs > 0 ? earlier.data : undefined} />
      )}
    </Panel>
  );
}

/** How much of it is shown, and where it comes from. */
function asideOf({ left, lines, prometheus }: RecordedSeriesSet, t: UiTranslator<typeof en>): string {
  return [
    ...(left > 0 ? [t('chart.most', { lines: lines.length, all: left + lines.length })] : []),
    ...(prometheus === null ? [] : [t(`chart.${prometheus}`)]),
  ].join(' · ');
}

function useLines(profileId: string, figure: RecordedFigure, { fromMs, toMs }: AbsoluteTimeRange, isWanted = true) {
  return useAnswer(
    `${profileId} ${figure} ${isWanted}`,
    async (signal) =>
      isWanted
        ? call('recorder.lines', { profileId, figure, fromMs, toMs, points: POINTS, most: MAX_LINES }, { signal })
        : undefined,
    useNow((ms) => timeRangeRefreshKey({ fromMs, toMs }, ms)),
  );
}

interface DrawingProps extends RecordedChartProps {
  readonly title: string;
  readonly data: RecordedSeriesSet;
  readonly earlier: RecordedSeriesSet | undefined;
}

function Drawing({
  title,
  data,
  earlier,
  figure,
  span,
  compareMs,
  colourOf,
  events,
  gaps,
  sinceMs,
  onZoom,
}: DrawingProps) {
  const t = useWords(en);
  const format = FORMATS[RECORDED_FIGURE_DEFINITIONS[figure].as]!;
  const levels = axisTicks(highestOf([data, ...(earlier ? [earlier] : [])]));
  const top = levels.at(-1) ?? 1;
  const { fromMs, toMs } = span;
  const x = (atMs: number): string => (((atMs - fromMs) / (toMs - fromMs)) * CHART_VIEWBOX_SIZE).toFixed(1);
  const place = (lines: RecordedSeriesSet, laterMs = 0): Place => ({
    x: (step) => x(lines.fromMs + laterMs + (step + 0.5) * lines.stepMs),
    y: (value) => ((1 - value / top) * CHART_VIEWBOX_SIZE).toFixed(1),
  });
  return (
    <figure
      className="relative w-full min-w-0"
      dir="ltr"
      aria-label={t('chart', { figure: title })}
      role="img"
      style={{ blockSize: HEIGHT }}
    >
      <ChartFrame
        startMs={fromMs}
        endMs={toMs}
        unseenToMs={sinceMs !== null && sinceMs - fromMs > (toMs - fromMs) * UNSEEN_SHARE ? sinceMs : null}
        levels={levels}
        labels={levels.map(format)}
        mark={null}
        formatAt={toMs - fromMs > 2 * DAY_MS ? formatDay : toMs - fromMs > SECONDS_UP_TO_MS ? formatMinute : formatTime}
      />
      <svg
        className="absolute top-14 left-68 w-[calc(100%-82px)] h-[calc(100%-44px)] [clip-path:inset(-2px_0)] pointer-events-none"
        viewBox={`0 0 ${CHART_VIEWBOX_SIZE} ${CHART_VIEWBOX_SIZE}`}
        preserveAspectRatio="none"
        fill="none"
        aria-hidden
      >
        {gaps.map((gap) => (
          <rect
            key={gap.fromMs}
            x={x(gap.fromMs)}
            width={Math.max(1, Number(x(gap.toMs)) - Number(x(gap.fromMs)))}
            height={CHART_VIEWBOX_SIZE}
            fill="var(--raised)"
          />
        ))}
        {events.map(({ id, atMs, health }) => (
          <path
            key={id}
            d={`M${x(atMs)} 0V${CHART_VIEWBOX_SIZE}`}
            stroke={`var(--${health})`}
            strokeOpacity={0.55}
            strokeDasharray="2 3"
            vectorEffect="non-scaling-stroke"
          />
        ))}
        {earlier?.lines.map(({ subject, mean }) => (
          <path
            key={`${subject} earlier`}
            d={pathOf(mean, place(earlier, compareMs))}
            stroke={colourOf(subject)}
            strokeOpacity={0.5}
            strokeDasharray="5 4"
            vectorEffect="non-scaling-stroke"
          />
        ))}
        {data.lines.map((line) => (
          <g key={line.subject}>
            <path d={bandOf(line, place(data))} fill={colourOf(line.subject)} fillOpacity={0.16} />
            <path
              d={pathOf(line.mean, place(data))}
              stroke={colourOf(line.subject)}
              strokeWidth={1.6}
              strokeLinejoin="round"
              strokeLinecap="round"
              vectorEffect="non-scaling-stroke"
            />
          </g>
        ))}
      </svg>
      <Pointer data={data} span={span} colourOf={colourOf} format={format} onZoom={onZoom} />
    </figure>
  );
}

interface Place {
  readonly x: (step: number) => string;
  readonly y: (value: number) => string;
}

/** It breaks where nothing is known; a figure that stands alone is a dot. */
function pathOf(values: readonly (number | null)[], { x, y }: Place): string {
  let path = '';
  let isDrawing = false;
  for (const [step, value] of values.entries()) {
    if (value !== null) path += `${isDrawing ? 'L' : 'M'}${x(step)} ${y(value)}${isDrawing ? '' : 'h0'}`;
    isDrawing = value !== null;
  }
  return path;
}

/** One area for each stretch without a break; none where lowest and highest are the same. */
function bandOf({ low, high }: RecordedTimeSeries, { x, y }: Place): string {
  let path = '';
  let steps: number[] = [];
  const close = (): void => {
    if (steps.some((step) => low[step] !== high[step])) {
      const above = steps.map((step) => `${x(step)} ${y(high[step]!)}`);
      const below = steps.map((step) => `${x(step)} ${y(low[step]!)}`).reverse();
      path += `M${[...above, ...below].join('L')}Z`;
    }
    steps = [];
  };
  for (const [step, value] of low.entries()) {
    if (value === null) close();
    else steps.push(step);
  }
  close();
  return path;
}

function highestOf(all: readonly RecordedSeriesSet[]): number {
  let highest = 0;
  for (const { lines } of all)
    for (const { high } of lines) for (const value of high) highest = Math.max(highest, value ?? 0);
  return highest;
}

interface PointerProps {
  readonly data: RecordedSeriesSet;
  readonly span: AbsoluteTimeRange;
  readonly colourOf: (subject: string) => string;
  readonly format: (value: number) => string;
  readonly onZoom: (span: AbsoluteTimeRange) => void;
}

/** A click that trembles is no choice of time. */
const MIN_DRAWN = 0.01;

/** Its own component: moving the pointer draws no line again. */
function Pointer({ data, span, colourOf, format, onZoom }: PointerProps) {
  const cursorMs = useChartCursor();
  const [isOver, setIsOver] = useState(false);
  const [fromMs, setFromMs] = useState<number | null>(null);
  const lengthMs = span.toMs - span.fromMs;
  const timeAt = (event: PointerEvent<HTMLDivElement>): number => {
    const { left, width } = event.currentTarget.getBoundingClientRect();
    return span.fromMs + Math.min(1, Math.max(0, (event.clientX - left) / width)) * lengthMs;
  };
  const onUp = (event: PointerEvent<HTMLDivElement>): void => {
    const atMs = timeAt(event);
    if (fromMs !== null && Math.abs(atMs - fromMs) > lengthMs * MIN_DRAWN)
      onZoom({ fromMs: Math.min(fromMs, atMs), toMs: Math.max(fromMs, atMs) });
    setFromMs(null);
  };
  const share = cursorMs === null ? null : (cursorMs - span.fromMs) / lengthMs;
  const isShown = share !== null && share >= 0 && share <= 1;
  const from = fromMs === null ? null : (fromMs - span.fromMs) / lengthMs;
  return (
    <div
      className="absolute inset-[14px_14px_30px_68px] cursor-crosshair touch-pan-y"
      onPointerMove={(event) => {
        setIsOver(true);
        setChartCursor(timeAt(event));
      }}
      onPointerLeave={() => {
        setIsOver(false);
        setFromMs(null);
        setChartCursor(null);
      }}
      onPointerDown={(event) => setFromMs(timeAt(event))}
      onPointerUp={onUp}
    >
      {isShown && from !== null && (
        <div
          className="absolute inset-y-0 bg-information/20"
          style={{ left: `${Math.min(from, share) * 100}%`, width: `${Math.abs(share - from) * 100}%` }}
        />
      )}
      {isShown && <div className="absolute inset-y-0 w-1 bg-muted" style={{ left: `${share * 100}%` }} />}
      {isShown && isOver && cursorMs !== null && (
        <div
          className="absolute top-0 z-1 mx-10 px-10 py-8 border border-line-strong rounded-small bg-raised shadow-raised text-label whitespace-nowrap pointer-events-none"
          style={share < 0.5 ? { left: `${share * 100}%` } : { right: `${(1 - share) * 100}%` }}
        >
          <div className="mb-4 text-muted font-code">
            {lengthMs > 2 * DAY_MS ? formatDateTime(cursorMs) : formatExactTime(cursorMs)}
          </div>
          {data.lines.map(({ subject, name, mean }) => {
            const value = mean[Math.floor((cursorMs - data.fromMs) / data.stepMs)] ?? null;
            return (
              <div key={subject} className="row gap-8 [&_b]:ms-auto [&_b]:ps-14 [&_b]:font-code [&_b]:font-medium">
                <span className="w-9 h-9 rounded-[2px]" style={{ background: colourOf(subject) }} />
                <span>{name}</span>
                <b>{value === null ? '–' : format(value)}</b>
              </div>
            );
          })}
        </div>
      )}
    </div>
  );
}

function shiftedBy({ fromMs, toMs }: AbsoluteTimeRange, byMs: number): AbsoluteTimeRange {
  return { fromMs: fromMs + byMs, toMs: toMs + byMs };
}
