// What happened to the servers over a time, and how one figure moved in it.

import type { RecordedEvents, RecordedSeriesSet } from '../contract/recorder.ts';
import type { Health } from '../model/health.ts';
import { RECORDED_FIGURE_DEFINITIONS, type RecordedFigure } from '../readings/recorded.ts';
import { text, wordingToText, type Text, type Wording } from '../text.ts';
import { engineText } from '../texts/texts.ts';
import { engineTextToWording } from '../texts/say-server.ts';
import { healthToColourTone, type NamedColumn } from './view.ts';

export interface HistoryView {
  readonly fromMs: number;
  readonly toMs: number;
  readonly figure: RecordedFigure | null;
  readonly stepMs: number | null;
  readonly servers: readonly FigureHistoryRow[];
  /** Oldest first; times in which nobody watched are among them. */
  readonly events: readonly HistoryEventTableRow[];
}

export interface FigureHistoryRow {
  readonly id: string;
  readonly server: string;
  readonly lowest: number | null;
  readonly mean: number | null;
  readonly highest: number | null;
  readonly atMs: readonly number[];
  readonly values: readonly (number | null)[];
}

export interface HistoryEventTableRow {
  readonly atMs: number;
  readonly health: Health;
  readonly event: Wording;
  /** Of a gap. */
  readonly untilMs: number | null;
}

export function historyView(
  { fromMs, toMs }: Pick<HistoryView, 'fromMs' | 'toMs'>,
  { events, gaps }: RecordedEvents,
  figure: RecordedFigure | null = null,
  lines: RecordedSeriesSet | null = null,
): HistoryView {
  const reported = events.map(({ atMs, health, title }): HistoryEventTableRow => ({
    atMs,
    health,
    event: engineTextToWording(title),
    untilMs: null,
  }));
  return {
    fromMs,
    toMs,
    figure,
    stepMs: lines?.stepMs ?? null,
    servers: (lines?.lines ?? []).map(({ subject: id, name: server, mean, low, high }) => ({
      id,
      server,
      lowest: least(low),
      mean: meanOf(mean),
      highest: most(high),
      atMs: mean.map((_, step) => lines!.fromMs + step * lines!.stepMs),
      values: mean,
    })),
    events: [...reported, ...gaps.map(gapRow)].sort((a, b) => a.atMs - b.atMs),
  };
}

type Gap = RecordedEvents['gaps'][number];

export function recordingGapTitle({ fromMs, toMs }: Gap): Text {
  return engineText('event.unwatched', { tookMs: toMs - fromMs });
}

function gapRow(gap: Gap): HistoryEventTableRow {
  return { atMs: gap.fromMs, health: 'unknown', event: engineTextToWording(recordingGapTitle(gap)), untilMs: gap.toMs };
}

const known = (values: readonly (number | null)[]): number[] => values.filter((value) => value !== null);
const least = (values: readonly (number | null)[]): number | null =>
  known(values).reduce<number | null>((low, value) => (low === null || value < low ? value : low), null);
const most = (values: readonly (number | null)[]): number | null =>
  known(values).reduce<number | null>((high, value) => (high === null || value > high ? value : high), null);

function meanOf(values: readonly (number | null)[]): number | null {
  const reported = known(values);
  return reported.length === 0 ? null : reported.reduce((sum, value) => sum + value, 0) / reported.length;
}

export const EVENT_COLUMNS: readonly NamedColumn<HistoryEventTableRow>[] = [
  { id: 'atMs', title: 'history.at', as: 'when' },
  {
    id: 'event',
    title: 'history.event',
    value: ({ event }) => wordingToText(event),
    tone: ({ health }) => healthToColourTone(health),
  },
];

/** Of a figure, written as that figure is. */
export function figureHistoryColumns(figure: RecordedFigure): readonly NamedColumn<FigureHistoryRow>[] {
  const { as } = RECORDED_FIGURE_DEFINITIONS[figure];
  return [
    { id: 'server', title: 'history.server' },
    { id: 'lowest', title: 'history.lowest', as },
    { id: 'mean', title: 'history.mean', as },
    { id: 'highest', title: 'history.highest', as },
    { id: 'values', title: 'history.moved', value: ({ values }) => text('value.name', { value: drawn(values) }) },
  ];
}

const BARS = '▁▂▃▄▅▆▇█';
const WIDTH = 40;

/** A figure over time in one line of text, from its lowest to its highest; nothing where nobody watched. */
function drawn(values: readonly (number | null)[]): string {
  const parts = Array.from({ length: WIDTH }, (_, place) => {
    const at = (step: number): number => Math.floor((step * values.length) / WIDTH);
    return most(values.slice(at(place), Math.max(at(place) + 1, at(place + 1))));
  });
  const [low, high] = [least(parts) ?? 0, most(parts) ?? 0];
  return parts
    .map((value) =>
      value === null ? ' ' : BARS[high === low ? 0 : Math.round(((value - low) / (high - low)) * (BARS.length - 1))],
    )
    .join('');
}
