// The charts' memory: what every figure was over the last five minutes, half hour and two hours, in three rings per chart.
// It lives as long as the session and is filled while the session polls; what was there before comes from the recorder, when somebody looks. A
// time nobody watched is a gap, never a line.

import {
  HISTORY_WINDOWS,
  type FleetState,
  type MetricHistoryColumn,
  type MetricHistoryState,
  type HistoryWindow,
} from '../../shared/model/fleet.ts';
import type { Live } from '../kit/live.ts';
import { createHistoryRing, type RecordedHistoryColumn, type HistorySample } from './history-ring.ts';
import { FLEET_AREAS } from './state.ts';
import { type LiveChartId, LIVE_CHART_IDS } from '../../shared/readings/reading.ts';

/** Points of a whole window. */
const CAPACITY: Readonly<Record<HistoryWindow, number>> = { '5m': 300, '30m': 360, '2h': 360 };
const WINDOWS = Object.keys(HISTORY_WINDOWS) as HistoryWindow[];

export interface ChartHistory {
  add(state: FleetState): void;
  of(chart: LiveChartId, window: HistoryWindow): Live<MetricHistoryState>;
}

/** What was recorded of these figures since then, in about so many points. */
export type LoadRecordedFigures = (
  columns: readonly MetricHistoryColumn[],
  asked: { readonly chart: LiveChartId; readonly fromMs: number; readonly toMs: number; readonly points: number },
) => readonly RecordedHistoryColumn[];

export type ChartHistoryLoader = (
  profileId: string,
  ...asked: Parameters<LoadRecordedFigures>
) => ReturnType<LoadRecordedFigures>;

/** `watched`: what every chart is handed out as, so that looking at it makes the session poll. */
export function createChartHistory(
  watched: (chart: Live<MetricHistoryState>) => Live<MetricHistoryState> = (chart) => chart,
  recall: LoadRecordedFigures = () => [],
): ChartHistory {
  const rings = LIVE_CHART_IDS.flatMap((chart) =>
    WINDOWS.map((window) => {
      const ring = createHistoryRing({ secondsPerPoint: HISTORY_WINDOWS[window], capacity: CAPACITY[window] });
      return { chart, window, ring, live: watched(ring.live) };
    }),
  );
  const samples = new Map<LiveChartId, HistorySample>();
  /** Charts that somebody looked at, until they have what was there before this session. */
  const wanted = new Set<(typeof rings)[number]>();
  /** Charts that nobody has looked at yet. */
  const unseen = new Set(rings);

  function recallWanted(): void {
    for (const kept of wanted) {
      const { chart, window, ring } = kept;
      const { columns, points } = ring.live.get().state;
      if (columns.length === 0) continue; // the servers were not read yet
      const [first] = Object.values(points);
      const toMs = first![0]!;
      const reachMs = CAPACITY[window] * HISTORY_WINDOWS[window] * 1000;
      const newestMs = Object.values(points).at(-1)![0]!;
      wanted.delete(kept);
      if (toMs <= newestMs - reachMs) continue;
      ring.recall(recall(columns, { chart, fromMs: newestMs - reachMs, toMs, points: CAPACITY[window] }));
    }
  }

  return {
    add(state) {
      for (const chart of LIVE_CHART_IDS) samples.set(chart, sampleOf(chart, state, samples.get(chart)));
      for (const { chart, ring } of rings) ring.add(state.clock.atMs, state.clock.intervalMs, samples.get(chart)!);
      recallWanted();
    },
    of(chart, window) {
      const kept = rings.find((each) => each.chart === chart && each.window === window)!;
      if (unseen.delete(kept)) wanted.add(kept);
      recallWanted();
      return kept.live;
    },
  };
}

/** Mostly the servers are the same as in the sample before: then so are its columns, and nobody has to compare them. */
function sampleOf(chart: LiveChartId, state: FleetState, before?: HistorySample): HistorySample {
  const plotted = FLEET_AREAS.flatMap(({ charts }) => charts[chart]?.(state) ?? []);
  const isAsBefore =
    before?.columns.length === plotted.length &&
    plotted.every(([subject, figure], index) => {
      const column = before.columns[index]!;
      return column.subject === subject && column.figure === figure;
    });
  return {
    columns: isAsBefore ? before.columns : plotted.map(([subject, figure]) => ({ subject, figure })),
    values: plotted.map(([, , value]) => value),
  };
}
