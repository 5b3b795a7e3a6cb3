// How the rows of servers go from a reading into the state, so that what does not visibly change does not travel: when each was last seen,
// and figures as precise as anybody can read them.

import type { Health } from '../../../shared/model/health.ts';
import type { FiguresRow } from '../../../shared/model/redis.ts';
import type { Reading } from '../../../shared/readings/reading.ts';
import type { Wording } from '../../../shared/text.ts';
import { isSame } from '../../../shared/wire/patch.ts';
import { changeEach, type Rows } from '../../../shared/wire/table.ts';

/** The part of a Redis node and of a MongoDB member this is about. */
export interface Seen {
  readonly presence: 'live' | 'late' | 'unread' | 'down' | 'gone';
  /** While it is live, the moment it became so; else the last moment it was. */
  readonly lastSeenMs: number;
  readonly isMissed?: true;
  readonly health: Health;
  readonly trouble: Wording | null;
}

/** How long the row of a server that left is kept. */
export const GONE_KEPT_MS = 24 * 3_600_000;

interface Times {
  readonly beforeMs: number;
  readonly nowMs: number;
}

/** `gone`: what else is true of a server that left. `removed`: those that left because a run removed them; nobody has to be told. */
export function withPresence<Row extends Seen>(
  before: Rows<Row>,
  after: Rows<Row>,
  { beforeMs, nowMs }: Times,
  gone: Partial<Row>,
  removed: readonly string[] = [],
): Rows<Row> {
  const rows = changeEach(after, (row, id): Row => {
    const was = before[id];
    if (was !== undefined && isStillSo(was, row)) return was;
    return {
      ...row,
      lastSeenMs: lastSeenMs(was, row, beforeMs, nowMs),
      ...(isMissed(was, row) && { isMissed: true }),
    };
  });
  for (const id of Object.keys(before)) {
    if (Object.hasOwn(after, id) || removed.includes(id)) continue;
    const row = before[id]!;
    const seenMs = row.presence === 'live' ? beforeMs : row.lastSeenMs;
    // One that was down for days before it left is still told as gone once.
    if (row.presence === 'gone' && nowMs - seenMs > GONE_KEPT_MS) continue;
    rows[id] = { ...row, ...gone, presence: 'gone', health: 'unknown', trouble: null, lastSeenMs: seenMs };
  }
  return rows;
}

/** True for a server that is live, and says what it said before. The number of its shard is nothing that it says. */
function isStillSo<Row extends Seen>(was: Row, row: Row): boolean {
  if (row.presence !== 'live') return false;
  let fields = Number('shardNumber' in was && !('shardNumber' in row));
  for (const field in row) {
    if (field !== 'lastSeenMs' && !isSame(was[field], row[field])) return false;
    fields += 1;
  }
  return fields === Object.keys(was).length;
}

/** The rows after a tick; what is as before is the very same row, and the very same table: then nobody looks for changes in it. */
export function keepSame<Row>(before: Rows<Row>, after: Rows<Row>): Rows<Row> {
  let isChanged = Object.keys(before).length !== Object.keys(after).length;
  const rows = changeEach(after, (row, id) => {
    if (isSame(before[id], row)) return before[id]!;
    isChanged = true;
    return row;
  });
  return isChanged ? rows : before;
}

/** A server that returns is often late for a moment before it is live: it has been missed until then. */
function isMissed(before: Seen | undefined, { presence }: Seen): boolean {
  return presence === 'down' || (presence !== 'live' && before?.isMissed === true);
}

function lastSeenMs(before: Seen | undefined, row: Seen, beforeMs: number, nowMs: number): number {
  if (row.presence === 'live') return before?.presence === 'live' ? before.lastSeenMs : nowMs;
  if (before === undefined) return row.lastSeenMs;
  return before.presence === 'live' ? beforeMs : before.lastSeenMs;
}

export const LATE = { presence: 'late', trouble: null } as const;

/** Every row of an area that did not answer. What was gone stays gone, and what was down is not late. */
export function withoutAnswer<Row extends Seen>(
  rows: Rows<Row>,
  change: Partial<Row> & Pick<Seen, 'presence' | 'trouble'>,
  beforeMs: number,
): Rows<Row> {
  return changeEach(rows, (row) => {
    if (row.presence === 'gone' || (change.presence === 'late' && row.presence === 'down')) return row;
    const seenMs = row.presence === 'live' ? beforeMs : row.lastSeenMs;
    return { ...row, ...change, health: 'unknown', lastSeenMs: seenMs };
  });
}

/** Rounds a figure to what anybody can read of it, by how it is written. Of a rate below ten a tenth matters, above it does not. */
function round(value: number, { as, grain }: Reading): number {
  if (grain !== undefined) return grain < 1 ? inParts(value, Math.round(1 / grain)) : Math.round(value / grain) * grain;
  if (as === 'percent') return inParts(value, 1000);
  if (as === 'ratio') return inParts(value, 100);
  return as === 'rate' && Math.abs(value) < 10 ? inParts(value, 10) : Math.round(value);
}

/** 0.1 is no exact number; how many of it make up a whole is one. */
const inParts = (value: number, parts: number): number => Math.round(value * parts) / parts;

/** `readings`: in the order of the columns. Only what is shown is rounded; runbooks read the servers themselves. */
export function rounded(rows: Rows<FiguresRow>, readings: readonly Reading[]): Rows<FiguresRow> {
  // Readings have many shapes. With one shape, a thousand rows take half the time.
  const columns = readings.map(({ as, grain }) => ({ as, grain }) as Reading);
  return changeEach(rows, (row) => {
    const shown = row.slice();
    for (let column = 0; column < row.length; column += 1) {
      const value = row[column]!;
      if (value !== null) shown[column] = round(value, columns[column]!);
    }
    return shown;
  });
}
