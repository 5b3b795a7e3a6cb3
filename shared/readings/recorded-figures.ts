// What one reading of a fleet has for its history.

import type { AlertRule } from '../model/alerting/alert.ts';
import type { FleetState } from '../model/fleet.ts';
import { MONGO_FIGURES, type MongoMember } from '../model/mongo.ts';
import { REDIS_FIGURES, type FiguresRow } from '../model/redis.ts';
import { hasEnoughLookups, wholeHitRatio, wholeSum } from './cache-totals.ts';
import { MONGO_READINGS, type MongoFigure } from './mongo.ts';
import type { Reading } from './reading.ts';
import { CLUSTER_TOTALS, RECORDED, type RecordedFigure } from './recorded.ts';

export type Values = readonly (readonly [subject: string, value: number | null])[];
export type Figures = readonly (readonly [figure: RecordedFigure, values: Values])[];

/** The subject of what is a sum over all nodes that hold data. */
export const CLUSTER = 'cluster';
/** The subject of what the console tells of itself. */
export const CONSOLE = 'console';

export function figuresOf(state: FleetState): Figures {
  const { clock, redis, mongo, backups, redisFigures, mongoFigures, mongoCollections } = state;
  const collections = Object.values(mongoCollections);
  const ofCluster = (name: (typeof CLUSTER_TOTALS)[number]) =>
    [`cluster.${name}`, [[CLUSTER, wholeSum(state, name)]]] as const;
  const figures: Figures = [
    ...ofServers('redis', REDIS_FIGURES, redisFigures),
    ...(redis === null
      ? []
      : ([...CLUSTER_TOTALS.map(ofCluster), ['cluster.hitRatio', [[CLUSTER, wholeHitRatio(state)]]]] as const)),
    ...ofServers('mongo', MONGO_FIGURES, mongoFigures),
    ...(mongo === null ? [] : ([['mongo.oplogWindowMs', [['mongo', mongo.oplogWindowMs]]]] as const)),
    ...(backups?.lastSetMs == null
      ? []
      : ([['backup.ageMs', [['backup', Math.max(0, clock.atMs - backups.lastSetMs)]]]] as const)),
    ['data.bytes', collections.map(({ namespace, dataBytes }) => [namespace, dataBytes] as const)],
    ['data.documents', collections.map(({ namespace, documents }) => [namespace, documents] as const)],
    ['console.tookMs', [[CONSOLE, clock.tookMs]]],
  ];
  if (hasEnoughLookups(state)) return figures;
  // The ratio of a handful of lookups must neither raise an alert nor stand in a report.
  return figures.map(([figure, values]) => [
    figure,
    figure.endsWith('.hitRatio') ? values.map(([subject]) => [subject, null] as const) : values,
  ]);
}

function ofServers(area: string, names: readonly string[], rows: Readonly<Record<string, FiguresRow>>): Figures {
  const servers = Object.entries(rows);
  if (servers.length === 0) return [];
  return names.flatMap((name, place) => {
    const figure = `${area}.${name}` as RecordedFigure;
    return figure in RECORDED ? [[figure, servers.map(([id, row]) => [id, row[place] ?? null] as const)] as const] : [];
  });
}

/** A rule is about the same servers as a check of a runbook: a member that is to follow late is not late. */
export function isAsked(
  { figure }: Pick<AlertRule, 'figure'>,
  subject: string,
  { mongoMembers }: Pick<FleetState, 'mongoMembers'>,
): boolean {
  const member = mongoMembers[subject];
  const reading: Reading<MongoMember> | undefined = MONGO_READINGS[figure.replace('mongo.', '') as MongoFigure];
  return member === undefined || (reading?.check?.among?.(member) ?? true);
}

/** The value that a rule would judge first: of all its servers the highest, or the lowest. Null: none tells it. */
export function valueForRule(rule: Pick<AlertRule, 'figure' | 'side'>, state: FleetState): number | null {
  const [, rows = []] = figuresOf(state).find(([figure]) => figure === rule.figure) ?? [];
  const values = rows.flatMap(([subject, value]) => (value !== null && isAsked(rule, subject, state) ? [value] : []));
  if (values.length === 0) return null;
  return values.reduce((a, b) => (rule.side === 'above' ? Math.max(a, b) : Math.min(a, b)));
}
