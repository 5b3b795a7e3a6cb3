// How the rows of servers go from a reading into the state, so that what does not visibly change does not travel: when each was last seen,
// and figures as precise as anybody can read them.

import type { Health } from '../../../shared/model/health.ts';
import type { FiguresRow } from '../../../shared/model/redis.ts';
import type { ServerMetricDefinition } from '../../../shared/readings/reading.ts';
import type { Wording } from '../../../shared/text.ts';
import { isJsonEqual } from '../../../shared/wire/same.ts';
import {
  mapTableRows,
  hasSameIdOrder,
  tableIdsAndRows,
  rowsAlignedById,
  tableFromIdsAndRows,
  type RowsById,
} from '../../../shared/wire/table.ts';

/** The part of a Redis node and of a MongoDB member this is about. */
export interface ObservedServer {
  readonly presence: 'live' | 'late' | 'unread' | 'down' | 'gone';
  /** While it is live, the moment it became so; else the last moment it was. */
  readonly lastSeenMs: number;
  readonly isMissed?: true;
  readonly health: Health;
  readonly trouble: Wording | null;
  readonly role?: string;
  /** No server says it. A primary keeps the one that it was given. */
  readonly shardNumber?: number;
}

/** How long the row of a server that left is kept. */
export const REMOVED_SERVER_RETENTION_MS = 24 * 3_600_000;

interface Times {
  readonly beforeMs: number;
  readonly nowMs: number;
}

/** Remembers for a row of the state which row of the reading it was made of. */
const madeOf = new WeakMap<ObservedServer, ObservedServer>();

/**
 * Returns the rows after a tick. What is as before is the very same row, and the very same table: then nobody looks for changes in it.
 * `gone`: what else is true of a server that left. `isForgotten`: it left, and nobody has to be told.
 */
export function updateServerPresence<Row extends ObservedServer>(
  before: RowsById<Row>,
  after: RowsById<Row>,
  { beforeMs, nowMs }: Times,
  gone: Partial<Row>,
  isForgotten: (row: Row) => boolean = () => false,
): RowsById<Row> {
  const old = rowsAlignedById(before, after);
  let { ids } = tableIdsAndRows(after);
  const rows = tableIdsAndRows(after).rows.map((row, place): Row => {
    const was = old[place];
    if (was !== undefined && row.presence === 'live' && was.presence === 'live' && madeOf.get(was) === row) return was;
    const keepsNumber = was?.shardNumber !== undefined && was.presence !== 'gone' && row.role === 'primary';
    const made = sameOr(was, {
      ...row,
      lastSeenMs: lastSeenMs(was, row, beforeMs, nowMs),
      ...(isMissed(was, row) && { isMissed: true }),
      ...(keepsNumber && { shardNumber: was.shardNumber }),
    });
    madeOf.set(made, row);
    return made;
  });
  for (const id of hasSameIdOrder(before, after) ? [] : tableIdsAndRows(before).ids) {
    const row = before[id]!;
    if (Object.hasOwn(after, id) || isForgotten(row)) continue;
    const seenMs = row.presence === 'live' ? beforeMs : row.lastSeenMs;
    // One that was down for days before it left is still told as gone once.
    if (row.presence === 'gone' && nowMs - seenMs > REMOVED_SERVER_RETENTION_MS) continue;
    ids = [...ids, id];
    rows.push(sameOr(row, { ...row, ...gone, presence: 'gone', health: 'unknown', trouble: null, lastSeenMs: seenMs }));
  }
  const isKept = (row: Row, place: number): boolean => row === (old[place] ?? before[ids[place]!]);
  return ids.length === tableIdsAndRows(before).ids.length && rows.every(isKept)
    ? before
    : tableFromIdsAndRows(ids, rows);
}

function sameOr<Row>(was: Row | undefined, row: Row): Row {
  return isJsonEqual(was, row) ? was! : row;
}

/** A server that returns is often late for a moment before it is live: it has been missed until then. */
function isMissed(before: ObservedServer | undefined, { presence }: ObservedServer): boolean {
  return presence === 'down' || (presence !== 'live' && before?.isMissed === true);
}

function lastSeenMs(before: ObservedServer | undefined, row: ObservedServer, beforeMs: number, nowMs: number): number {
  if (row.presence === 'live') return before?.presence === 'live' ? before.lastSeenMs : nowMs;
  if (before === undefined) return row.lastSeenMs;
  return before.presence === 'live' ? beforeMs : before.lastSeenMs;
}

export const LATE_SERVER_PRESENCE = { presence: 'late', trouble: null } as const;

/** Every row of an area that did not answer. What was gone stays gone, and what was down is not late. */
export function markServersUnresponsive<Row extends ObservedServer>(
  rows: RowsById<Row>,
  change: Partial<Row> & Pick<ObservedServer, 'presence' | 'trouble'>,
  beforeMs: number,
): RowsById<Row> {
  return mapTableRows(rows, (row) => {
    if (row.presence === 'gone' || (change.presence === 'late' && row.presence === 'down')) return row;
    const seenMs = row.presence === 'live' ? beforeMs : row.lastSeenMs;
    return { ...row, ...change, health: 'unknown', lastSeenMs: seenMs };
  });
}

/** `readings`: in the order of the columns. Only what is shown is rounded; runbooks read the servers themselves. */
export function roundFigureRows(
  rows: RowsById<FiguresRow>,
  readings: readonly ServerMetricDefinition[],
): RowsById<FiguresRow> {
  const [small, large] = [0, SMALL].map((size) => Float64Array.from(readings, (reading) => grainOf(reading, size)));
  return mapTableRows(rows, (row) => roundedRow(row, small!, large!));
}

const SMALL = 10;

/** Says how finely anybody can read a figure, by how it is written. Of a small rate a tenth matters, of a large one it does not. */
function grainOf({ as, grain }: ServerMetricDefinition, size: number): number {
  if (grain !== undefined) return grain;
  if (as === 'percent') return 0.001;
  if (as === 'ratio') return 0.01;
  return as === 'rate' && size < SMALL ? 0.1 : 1;
}

function roundedRow(row: FiguresRow, small: Float64Array, large: Float64Array): FiguresRow {
  const shown = row.slice();
  for (let column = 0; column < row.length; column += 1) {
    const value = row[column]!;
    if (value === null || value === 0) continue;
    const grain = Math.abs(value) < SMALL ? small[column]! : large[column]!;
    // 0.1 is no exact number; how many of it make up a whole is one.
    const parts = Math.round(1 / grain);
    shown[column] = grain < 1 ? Math.round(value * parts) / parts : Math.round(value / grain) * grain;
  }
  return shown;
}
