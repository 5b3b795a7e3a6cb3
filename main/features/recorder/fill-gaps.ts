// Completes the lines of a chart with what a Prometheus knows of the times in which nobody recorded here.

import { formatAddress } from '../../../shared/address.ts';
import type {
  RecordedSeriesRequest,
  RecordedTimeSeries,
  RecordedSeriesSet,
} from '../../../shared/contract/recorder.ts';
import type { Session } from '../../fleet/session.ts';
import { topSeriesByPeak } from './read-history.ts';
import type { PrometheusHistory } from '../monitoring/figures-there.ts';

/** Every server has to be asked for: one that was low here may be the highest there. */
export const ALL_CHART_SERIES_LIMIT = 1000;

/** So many steps are a gap: the newest one or two are not written yet. */
const SHORTEST_GAP = 3;

/** `reported`: of all servers. The answer has the highest, as many as were asked for. */
export async function fillGapsFromPrometheus(
  reported: RecordedSeriesSet,
  { figure, fromMs, toMs, most }: RecordedSeriesRequest,
  session: Session,
  there: PrometheusHistory,
): Promise<RecordedSeriesSet> {
  const steps = reported.lines[0]?.mean.length ?? Math.ceil((toMs - fromMs) / reported.stepMs);
  const isEmpty = Array.from({ length: steps }, (_, step) => reported.lines.every(({ mean }) => mean[step] === null));
  if (isEmpty.filter(Boolean).length < SHORTEST_GAP) return withMost(reported, most);
  const lastMs = reported.fromMs + (steps - 1) * reported.stepMs;
  const found = await there.read(session, figure, { fromMs: reported.fromMs, toMs: lastMs, stepMs: reported.stepMs });
  if (found.size === 0) return withMost(reported, most);
  const lines = new Map(reported.lines.map((line) => [line.subject, line]));
  for (const [subject, points] of found) {
    const mean: (number | null)[] = Array.from({ length: steps }, () => null);
    for (const { atMs, value } of points) mean[Math.round((atMs - reported.fromMs) / reported.stepMs)] = value;
    lines.set(subject, completed(lines.get(subject) ?? emptyLine(subject, session, steps), mean));
  }
  return withMost({ ...reported, lines: [...lines.values()], prometheus: 'filled' }, most);
}

function withMost(reported: RecordedSeriesSet, most: number): RecordedSeriesSet {
  const lines = topSeriesByPeak(reported.lines, most);
  return { ...reported, lines, left: reported.left + reported.lines.length - lines.length };
}

function completed(
  { mean, low, high, ...about }: RecordedTimeSeries,
  there: readonly (number | null)[],
): RecordedTimeSeries {
  const fill = (own: readonly (number | null)[]): (number | null)[] =>
    own.map((value, step) => value ?? there[step] ?? null);
  return { ...about, mean: fill(mean), low: fill(low), high: fill(high) };
}

function emptyLine(subject: string, session: Session, steps: number): RecordedTimeSeries {
  const { redisNodes, mongoMembers } = session.fleet.get().state;
  const server = redisNodes[subject] ?? mongoMembers[subject];
  const none = Array.from({ length: steps }, () => null);
  return { subject, name: server === undefined ? subject : formatAddress(server), mean: none, low: none, high: none };
}
