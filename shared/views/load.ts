// A load in words and rows: for its panel, for a terminal, and for the report that is copied.

import {
  LATENCY_BUCKETS_MS,
  USER_THINK_TIME_SECONDS,
  type LabClientCounters,
  type LoadTestState,
} from '../model/school/load.ts';
import type { Text } from '../text.ts';
import * as md from '../writers/markdown.ts';
import { cellOf, viewText, wordsOf, type Fact, type NamedColumn } from './view.ts';

/** What the course asks of a stage. */
export const LOAD_GOAL = { p95Ms: 50, errorShare: 0.0001, reachedShare: 0.95 } as const;

export function stageRows({ stages, status }: LoadTestState) {
  return stages.flatMap(({ perSecond, figures }, index) => {
    if (figures === null) return [];
    const { reachedPerSecond, answered, failed, unsent, p50Ms, p95Ms, p99Ms } = figures;
    const isMet =
      reachedPerSecond >= LOAD_GOAL.reachedShare * perSecond &&
      (p95Ms ?? Infinity) < LOAD_GOAL.p95Ms &&
      failed + unsent < LOAD_GOAL.errorShare * (answered + failed + unsent);
    const isLast = (stages[index + 1]?.figures ?? null) === null;
    const isOpen = isLast && (status === 'running' || (status !== 'done' && isMet));
    const users = perSecond * USER_THINK_TIME_SECONDS;
    const meetsGoal = isOpen ? null : isMet;
    return [{ stage: index + 1, users, perSecond, reachedPerSecond, p50Ms, p95Ms, p99Ms, failed, unsent, meetsGoal }];
  });
}

export const STAGE_COLUMNS: readonly NamedColumn<ReturnType<typeof stageRows>[number]>[] = [
  { id: 'users', title: 'stage.users', as: 'number' },
  { id: 'perSecond', title: 'stage.wanted', as: 'number' },
  { id: 'reachedPerSecond', title: 'stage.reached', as: 'number' },
  { id: 'p50Ms', title: 'stage.p50', as: 'ms' },
  { id: 'p95Ms', title: 'stage.p95', as: 'ms' },
  { id: 'p99Ms', title: 'stage.p99', as: 'ms' },
  { id: 'failed', title: 'stage.failed', as: 'number', tone: ({ failed }) => (failed > 0 ? 'critical' : undefined) },
  { id: 'unsent', title: 'stage.unsent', as: 'number', tone: ({ unsent }) => (unsent > 0 ? 'attention' : undefined) },
  {
    id: 'meetsGoal',
    title: 'stage.goal',
    value: ({ meetsGoal }) => (meetsGoal === null ? null : viewText(meetsGoal ? 'stage.met' : 'stage.missed')),
    tone: ({ meetsGoal }) => (meetsGoal === null ? undefined : meetsGoal ? 'healthy' : 'attention'),
  },
];

export function loadStatus({ status, passed }: LoadTestState): Text {
  return viewText(passed === null ? `stage.status.${status}` : `stage.passed.${passed}`);
}

/** What a reader must know to judge the figures. */
export function loadNotes({ guardRails, lateSeconds, failures }: LoadTestState): readonly Text[] {
  const reasons = failures.map(({ reason, count }) => `${reason} × ${count}`).join(', ');
  return [
    ...(reasons === '' ? [] : [viewText('stage.failures', { reasons })]),
    ...(lateSeconds === 0 ? [] : [viewText('stage.late', { lateSeconds })]),
    guardRails === null ? viewText('stage.no-rails') : viewText('stage.rails', { ...guardRails }),
    viewText('stage.method', { thinkMs: USER_THINK_TIME_SECONDS * 1000, p95Ms: LOAD_GOAL.p95Ms }),
  ];
}

export function histogramRows({ histogram, total }: LoadTestState) {
  return histogram.map((count, index) => {
    const upToMs = LATENCY_BUCKETS_MS[index] ?? null;
    const label = upToMs === null ? `> ${LATENCY_BUCKETS_MS.at(-1)} ms` : `≤ ${upToMs} ms`;
    return { upToMs, label, count, share: count / Math.max(1, total.answered) };
  });
}

export const HISTOGRAM_COLUMNS: readonly NamedColumn<ReturnType<typeof histogramRows>[number]>[] = [
  { id: 'label', title: 'apps.latency' },
  { id: 'count', title: 'stage.answers', as: 'number' },
  { id: 'share', title: 'stage.share', as: 'percent' },
];

export function tallyFacts({ requests, errors, acknowledgedWrites, lostWrites }: LabClientCounters): readonly Fact[] {
  const bad = (count: number | null) => ((count ?? 0) > 0 ? 'critical' : undefined);
  return [
    { title: viewText('tally.requests'), value: requests, as: 'number' },
    { title: viewText('tally.errors'), value: errors, as: 'number', tone: bad(errors) },
    { title: viewText('tally.writes'), value: acknowledgedWrites, as: 'number' },
    {
      title: viewText('tally.lost'),
      value: lostWrites,
      as: 'number',
      tone: bad(lostWrites),
      missing: viewText('tally.unknown'),
    },
  ];
}

/** As Markdown. */
export function loadReport(load: LoadTestState, say: (text: Text) => string): string {
  const table = <Row>(columns: readonly NamedColumn<Row>[], rows: readonly Row[]): md.Block =>
    md.table(
      columns.map(({ title }) => say(viewText(title))),
      rows.map((row) => columns.map((column) => wordsOf(cellOf(column, row), say))),
    );
  return md.markdownOf([
    md.heading(1, say(viewText('stage.report', { atMs: load.startedMs }))),
    md.paragraph(say(loadStatus(load))),
    table(STAGE_COLUMNS, stageRows(load)),
    table(HISTOGRAM_COLUMNS, histogramRows(load)),
    ...loadNotes(load).map((note) => md.paragraph(say(note))),
  ]);
}
