// What the recorder and the runs tell of the last days. Only the time that was really watched counts, and less than a day proves nothing:
// it may lack the busiest hour.

import type { RecordedSeriesSet } from '../../../../../shared/contract/recorder.ts';
import type { ScorecardVerdict } from '../../../../../shared/model/readiness/scorecard.ts';
import type { RunSummary } from '../../../../../shared/model/run.ts';
import type { RecordedFigure } from '../../../../../shared/readings/recorded.ts';
import { wordingsOf } from '../../../../../shared/text.ts';
import { shippedRunbookIdOfRun } from '../../../../../shared/runbook-id.ts';
import { toTrendPoints, type TrendPoint as Sample } from '../../../../features/recorder/outlook.ts';
import { DAY_MS, HOUR_MS, pointUnknown, type ScorecardContext } from '../point.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const w = wordingsOf(en, ar);

export const WEEK_MS = 7 * DAY_MS;
const QUARTER_HOURS = 7 * 96;

export interface MonitoredSeries {
  /** Node id, member key or namespace. */
  readonly subject: string;
  /** The mean of each quarter of an hour that was watched, oldest first. */
  readonly samples: readonly Sample[];
  readonly watchedMs: number;
}

export function toMonitoredSeries(recorded: RecordedSeriesSet): readonly MonitoredSeries[] {
  return recorded.lines.map((line) => {
    const samples = toTrendPoints(line, recorded);
    return { subject: line.subject, samples, watchedMs: samples.length * recorded.stepMs };
  });
}

/** By subject. */
export async function readLastWeekSeries(
  { call, profileId, nowMs }: ScorecardContext,
  figure: RecordedFigure,
): Promise<ReadonlyMap<string, MonitoredSeries>> {
  const span = { fromMs: nowMs - WEEK_MS, toMs: nowMs };
  const recorded = await call('recorder.lines', { profileId, figure, ...span, points: QUARTER_HOURS });
  return new Map(toMonitoredSeries(recorded).map((line) => [line.subject, line]));
}

export function hasEnoughHistory(line: MonitoredSeries | undefined): line is MonitoredSeries {
  return line !== undefined && line.watchedMs >= DAY_MS;
}

/** `name`: a server, a collection, or all of Redis. */
export function historyTooShortVerdict(name: string, line: MonitoredSeries | undefined): ScorecardVerdict {
  const watchedMs = line?.watchedMs ?? 0;
  return {
    ...pointUnknown(watchedMs === 0 ? w('not-watched', { name }) : w('watched-briefly', { name, watchedMs })),
    remedy: { place: '#/recorder', says: w('keep-watching') },
  };
}

/** Real runs of these runbooks on this connection, the newest first. */
export async function readRunsOfRunbooks(
  { call, profileId }: ScorecardContext,
  ...ids: readonly string[]
): Promise<RunSummary[]> {
  const runs = await call('runs.list', { profileId, runbookIds: [...ids] });
  return runs.filter((run) => ids.includes(shippedRunbookIdOfRun(run)) && !run.dryRun);
}

/** When such a run on this collection last ended well; 0 if none did. */
export function lastSuccessfulRunMs(runs: readonly RunSummary[], namespace: string): number {
  return runs.find(({ status, subjects }) => status === 'done' && subjects?.includes(namespace))?.endedMs ?? 0;
}

/** Whether the quarter of an hour that begins at `atMs` is clear of these runs. */
export function isTimeClearOfRuns(runs: readonly RunSummary[], atMs: number): boolean {
  return runs.every(
    ({ startedMs, endedMs }) => atMs + HOUR_MS / 2 < startedMs || atMs > (endedMs ?? startedMs + HOUR_MS),
  );
}
