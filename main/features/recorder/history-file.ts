// History on disk: one SQLite file for all connections. A row holds one figure of all its servers over a minute of seconds, an hour of minutes
// or a day of quarter hours, so that a chart reads a few rows however many servers there are. One console writes (`recorder.ts`), any may read.

import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import type { FleetEvent } from '../../../shared/model/health.ts';
import {
  copyIntoHistorySpan,
  emptyHistorySpan,
  downsampleIntoSpan,
  recordedUntilMs,
  encodeHistorySpan,
  decodeHistorySpan,
  type RecordedSpan,
  type HistorySpanRange,
} from './span.ts';
import { appError } from '../../kit/app-error.ts';
import { newerVersionError } from '../../kit/files/stored-version.ts';
import type { FleetEventKind } from '../../../shared/texts/texts.ts';

const SECOND_MS = 1000;
const MINUTE_MS = 60 * SECOND_MS;
export const QUARTER_HOUR_MS = 15 * MINUTE_MS;
const DAY_MS = 96 * QUARTER_HOUR_MS;

interface Scale {
  readonly stepMs: number;
  /** Of one row. */
  readonly steps: number;
  readonly keptMs: number;
  readonly isExact: boolean;
}

/** Finest first. Each step is a whole number of the one before. */
export const HISTORY_RESOLUTIONS: readonly Scale[] = [
  { stepMs: SECOND_MS, steps: 60, keptMs: DAY_MS, isExact: true },
  { stepMs: MINUTE_MS, steps: 60, keptMs: 90 * DAY_MS, isExact: false },
  { stepMs: QUARTER_HOUR_MS, steps: 96, keptMs: 730 * DAY_MS, isExact: false },
];

/** Of the finest, the newest hour stays whatever the cap is. */
const MIN_KEPT_MS = 4 * QUARTER_HOUR_MS;
/** Events are small, and are asked for as long as there are any figures. */
const EVENTS_KEPT_MS = 730 * DAY_MS;

/** `figure`: as in `recorded-figures.ts`. */
export interface HistorySeriesKey {
  readonly profileId: string;
  readonly figure: string;
}

export interface HistoryFile {
  /** All or nothing. Each span is a whole row: see {@link historyRowRangeAt}. */
  write(rows: readonly (HistorySeriesKey & { readonly scale: number; readonly span: RecordedSpan })[]): void;
  /** What is known between the two moments, on the steps of that scale. */
  read(series: HistorySeriesKey, scale: number, fromMs: number, toMs: number): RecordedSpan;
  series(): readonly HistorySeriesKey[];
  /** The first and the last second of a series that is kept in that scale; null where none is. */
  reach(series: HistorySeriesKey, scale: number): { readonly fromMs: number; readonly toMs: number } | null;
  /** What people call a server, for when it cannot be asked any more. */
  name(profileId: string, subject: string, name: string): void;
  names(profileId: string): ReadonlyMap<string, string>;
  /** Returns those that were not there yet. */
  addEvents(profileId: string, events: readonly FleetEvent[]): readonly FleetEvent[];
  /** Newest first. */
  events(profileId: string, fromMs: number, toMs: number, most: number): readonly FleetEvent[];
  /** What is in use: the file itself does not shrink, its free room is used again. */
  bytes(): number;
  /** Removes what is too old, then the oldest of the finest until the rest fits. */
  forget(nowMs: number, mostBytes: number): void;
  close(): void;
}

/** SQLite's `user_version`. The 0 of earlier releases has the same tables. */
const VERSION = 1;

const SCHEMA = `
  PRAGMA journal_mode = WAL;
  PRAGMA synchronous = NORMAL;
  CREATE TABLE IF NOT EXISTS series (id INTEGER PRIMARY KEY, profile TEXT, figure TEXT, UNIQUE (profile, figure));
  CREATE TABLE IF NOT EXISTS subjects (id INTEGER PRIMARY KEY, names TEXT UNIQUE);
  CREATE TABLE IF NOT EXISTS spans (
    series INTEGER, scale INTEGER, at INTEGER, subjects INTEGER, data BLOB, PRIMARY KEY (series, scale, at));
  CREATE INDEX IF NOT EXISTS spans_by_age ON spans (scale, at);
  CREATE TABLE IF NOT EXISTS names (profile TEXT, subject TEXT, name TEXT, PRIMARY KEY (profile, subject)) WITHOUT ROWID;
  CREATE TABLE IF NOT EXISTS events (profile TEXT, at INTEGER, id TEXT, event TEXT, PRIMARY KEY (profile, at, id)) WITHOUT ROWID;`;

/** How long one console waits while another one writes. */
const BUSY_MS = 2000;
/** SQLite's codes for a file that is none of its own, or is broken. */
const DAMAGED = [11, 26];

/** The frame of the row that holds this moment. */
export function historyRowRangeAt(scale: number, atMs: number): HistorySpanRange {
  const { stepMs, steps, isExact } = HISTORY_RESOLUTIONS[scale]!;
  const lengthMs = stepMs * steps;
  return { fromMs: Math.floor(atMs / lengthMs) * lengthMs, stepMs, steps, isExact };
}

/** Throws `damaged` for a file that is broken or of a newer version, and leaves it as it is. */
export function openHistoryFile(path: string): HistoryFile {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  const database = new DatabaseSync(path, { timeout: BUSY_MS });
  try {
    const version = Number(database.prepare('PRAGMA user_version').get()!['user_version']);
    if (version > VERSION) throw newerVersionError(path);
    database.exec(SCHEMA);
    if (version < VERSION) database.exec(`PRAGMA user_version = ${VERSION}`);
  } catch (cause) {
    database.close();
    const isDamaged = DAMAGED.includes((cause as { errcode?: number }).errcode ?? 0);
    throw isDamaged ? appError('damaged', 'recorder.file-damaged', { file: path }, { cause }) : cause;
  }
  const seriesIds = new Map<string, number>();
  const subjectIds = new Map<string, number>();
  const prepared = {
    span: database.prepare(
      `SELECT at, data, names FROM spans JOIN subjects ON subjects.id = subjects
       WHERE series = ? AND scale = ? AND at > ? AND at < ? ORDER BY at`,
    ),
    seriesId: database.prepare('SELECT id FROM series WHERE profile = ? AND figure = ?;'),
    put: database.prepare('INSERT OR REPLACE INTO spans VALUES (?, ?, ?, ?, ?)'),
    reach: database.prepare('SELECT min(at) AS first, max(at) AS last FROM spans WHERE series = ? AND scale = ?;'),
    oldest: database.prepare('SELECT min(at) AS first FROM spans WHERE scale = ?;'),
    forget: database.prepare('DELETE FROM spans WHERE scale = ? AND at < ?;'),
    name: database.prepare('INSERT OR REPLACE INTO names VALUES (?, ?, ?)'),
    names: database.prepare('SELECT subject, name FROM names WHERE profile = ?;'),
    addEvent: database.prepare('INSERT OR IGNORE INTO events VALUES (?, ?, ?, ?)'),
    events: database.prepare(
      'SELECT event FROM events WHERE profile = ? AND at >= ? AND at < ? ORDER BY at DESC LIMIT ?;',
    ),
    forgetEvents: database.prepare('DELETE FROM events WHERE at < ?;'),
  };

  function idIn(
    ids: Map<string, number>,
    table: string,
    columns: readonly string[],
    values: readonly string[],
  ): number {
    const name = values.join('\n');
    const known = ids.get(name);
    if (known !== undefined) return known;
    database
      .prepare(`INSERT OR IGNORE INTO ${table} (${columns.join(', ')}) VALUES (${columns.map(() => '?').join(', ')})`)
      .run(...values);
    const where = columns.map((column) => `${column} = ?`).join(' AND ');
    const { id } = database.prepare(`SELECT id FROM ${table} WHERE ${where}`).get(...values) as { id: number };
    ids.set(name, id);
    return id;
  }

  const seriesId = ({ profileId, figure }: HistorySeriesKey): number =>
    idIn(seriesIds, 'series', ['profile', 'figure'], [profileId, figure]);

  /** Whoever only reads must not wait for the one who writes. No series has the id 0. */
  function knownId({ profileId, figure }: HistorySeriesKey): number {
    return (prepared.seriesId.get(profileId, figure)?.['id'] as number | undefined) ?? 0;
  }

  function inOne(work: () => void): void {
    database.exec('BEGIN IMMEDIATE');
    try {
      work();
      database.exec('COMMIT');
    } catch (error) {
      if (database.isTransaction) database.exec('ROLLBACK');
      seriesIds.clear(); // they may have been given in what was taken back
      subjectIds.clear();
      throw error;
    }
  }

  const pragma = (name: string): number =>
    Number(Object.values(database.prepare(`PRAGMA ${name}`).get() as Record<string, number>)[0]);
  const bytes = (): number => (pragma('page_count') - pragma('freelist_count')) * pragma('page_size');

  return {
    write: (rows) =>
      inOne(() => {
        for (const { scale, span, ...series } of rows) {
          if (span.lines.size === 0) continue;
          const subjects = [...span.lines.keys()].sort();
          const names = idIn(subjectIds, 'subjects', ['names'], [JSON.stringify(subjects)]);
          prepared.put.run(seriesId(series), scale, span.fromMs, names, encodeHistorySpan(span, subjects));
        }
      }),
    read(series, scale, fromMs, toMs) {
      const { stepMs, steps, isExact } = HISTORY_RESOLUTIONS[scale]!;
      const startMs = Math.floor(fromMs / stepMs) * stepMs;
      const span = emptyHistorySpan({ fromMs: startMs, stepMs, isExact, steps: Math.ceil((toMs - startMs) / stepMs) });
      const rows = prepared.span.all(knownId(series), scale, startMs - steps * stepMs, toMs);
      for (const row of rows) {
        const { at, data, names } = row as { at: number; data: Uint8Array; names: string };
        copyIntoHistorySpan(span, decodeHistorySpan(historyRowRangeAt(scale, at), JSON.parse(names) as string[], data));
      }
      return span;
    },
    series: () =>
      database
        .prepare('SELECT profile, figure FROM series')
        .all()
        .map((row) => {
          const { profile, figure } = row as { profile: string; figure: string };
          return { profileId: profile, figure };
        }),
    reach(series, scale) {
      const { first, last } = prepared.reach.get(knownId(series), scale) as {
        first: number | null;
        last: number | null;
      };
      const { stepMs, steps } = HISTORY_RESOLUTIONS[scale]!;
      return first === null || last === null ? null : { fromMs: first, toMs: last + steps * stepMs };
    },
    name: (profileId, subject, name) => void prepared.name.run(profileId, subject, name),
    names: (profileId) =>
      new Map(prepared.names.all(profileId).map((row) => [String(row['subject']), String(row['name'])])),
    addEvents(profileId, events) {
      let news: readonly FleetEvent[] = [];
      inOne(() => {
        news = events.filter(
          (event) => prepared.addEvent.run(profileId, event.atMs, event.id, JSON.stringify(event)).changes > 0,
        );
      });
      return news;
    },
    events: (profileId, fromMs, toMs, most) =>
      prepared.events
        .all(profileId, fromMs, toMs, most)
        .map((row) => loadEvent(JSON.parse((row as { event: string }).event) as FleetEvent)),
    bytes,
    forget(nowMs, mostBytes) {
      for (const [scale, { keptMs }] of HISTORY_RESOLUTIONS.entries()) prepared.forget.run(scale, nowMs - keptMs);
      prepared.forgetEvents.run(nowMs - EVENTS_KEPT_MS);
      for (const scale of HISTORY_RESOLUTIONS.keys()) {
        while (bytes() > mostBytes) {
          const { first } = prepared.oldest.get(scale) as { first: number | null };
          if (first === null || nowMs - first <= MIN_KEPT_MS) break;
          prepared.forget.run(scale, first + Math.max((nowMs - first) / 20, QUARTER_HOUR_MS));
        }
      }
    },
    close: () => database.close(),
  };
}

/**
 * As `read`, and complete to the end: the coarser scales are written every quarter of an hour only, and what they lack is made of the finer one.
 */
export function readCompleteHistorySpan(
  file: HistoryFile,
  series: HistorySeriesKey,
  scale: number,
  fromMs: number,
  toMs: number,
): RecordedSpan {
  const span = file.read(series, scale, fromMs, toMs);
  const reach = scale === 0 ? null : file.reach(series, 0);
  if (reach === null) return span;
  const restMs = Math.max(recordedUntilMs(span) - span.stepMs, reach.toMs - 2 * QUARTER_HOUR_MS, span.fromMs);
  const fromStepMs = Math.floor(restMs / span.stepMs) * span.stepMs;
  const endMs = Math.min(toMs, reach.toMs);
  if (fromStepMs < endMs) downsampleIntoSpan(span, readCompleteHistorySpan(file, series, scale - 1, fromStepMs, endMs));
  return span;
}

/** Releases up to 0.3.0 stored an event with its title alone. */
function loadEvent(event: FleetEvent): FleetEvent {
  const [, kind] = /^event\.(.+)/.exec(event.title.key) ?? [];
  return event.kind || !kind ? event : { ...event, kind: kind as FleetEventKind, facts: event.title.values ?? {} };
}
