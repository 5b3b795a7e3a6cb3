// Which writes a revert selects at first. The user's choice overrides it. Pure.

import { EVENT_MERGE_WINDOW_MS } from '../../../../shared/timeline/activity.ts';
import type { CountedLog, LoggedEvent } from './events.ts';
import { isWithin, type Series } from './tally.ts';
import {
  alsoIn,
  cellsIn,
  cellsOfSessions,
  countOf,
  countsBySession,
  SHORTEST_BASELINE_MS,
  widened,
} from './traffic.ts';
import type { Burst, Part } from './traffic.ts';

/** A session with fewer writes may be one that the application opened during the event. */
const LEAST_OF_SESSION = 20;

export interface Suggestion extends Part {
  /** This many of its writes are known to come from another client. */
  readonly foreign?: number;
  /** The event's sessions wrote them, but so may whatever shares a connection pool with it. */
  readonly isUnsure?: boolean;
}

/** The writes of a series that belong to the events: their bursts, or else what their sessions wrote. */
export function suggestSelection(log: CountedLog, events: readonly LoggedEvent[], series: Series): Suggestion {
  const own = events.flatMap((event) =>
    event.bursts.flatMap((burst) =>
      burst.series === series
        ? series.shape.operation === ''
          ? withOwnSessions(log, burst, event)
          : withOwnDatabase(burst)
        : [],
    ),
  );
  const ofSessions = (event: LoggedEvent): Part => {
    const sessions = event.bursts.flatMap((burst) => ownSessionsOf(log, burst, event));
    return { sessions, cells: cellsOfSessions(cellsIn(series, widened(event, EVENT_MERGE_WINDOW_MS)), sessions) };
  };
  const parts = own.length > 0 ? own : events.map(ofSessions);
  const sessions = parts.every((part) => part.sessions)
    ? [...new Set(parts.flatMap((part) => part.sessions!))]
    : undefined;
  const cells = alsoIn(
    series.cells,
    parts.flatMap((part) => part.cells),
  );
  const foreign = own.reduce((sum, part) => sum + (part.foreign ?? 0), 0);
  return { cells: sessions ? cellsOfSessions(cells, sessions) : cells, sessions, foreign, isUnsure: own.length === 0 };
}

/** The sessions that wrote only during the event. */
function ownSessionsOf({ sessions }: CountedLog, { cells }: Burst, event: LoggedEvent): readonly string[] {
  const { fromMs, toMs } = widened(event, EVENT_MERGE_WINDOW_MS);
  return [...countsBySession(cells)].flatMap(([session, count]) =>
    count >= LEAST_OF_SESSION && sessions?.get(session)?.every((atMs) => fromMs <= atMs && atMs <= toMs) ? session : [],
  );
}

/** A script has sessions of its own. They tell its single writes from those that the application sends to the same fields. */
function withOwnSessions(log: CountedLog, burst: Burst, event: LoggedEvent): Suggestion {
  const sessions = ownSessionsOf(log, burst, event);
  // The application must be seen to write from other sessions, and a script's first or last writes may lie outside the burst.
  const hasOthers = burst.series.cells.some((cell) => !isWithin(cell, widened(event, SHORTEST_BASELINE_MS)));
  if (!hasOthers || 2 * countOf(cellsOfSessions(burst.cells, sessions)) < burst.count) return burst;
  return { cells: cellsOfSessions(cellsIn(burst.series, widened(burst, EVENT_MERGE_WINDOW_MS)), sessions), sessions };
}

/** A client of Redis works in one numbered database, so like writes to another one came from another client. */
function withOwnDatabase({ cells, series }: Burst): Suggestion {
  const counts = [...countsBySession(cells)].sort(([, a], [, b]) => b - a);
  const { kind, operation } = series.shape;
  if ((kind === 'drop' && operation !== 'FLUSHDB') || counts.length < 2) return { cells };
  const [database, count] = counts[0]!;
  // A rule cannot name a database that the stream has not told yet, and the number of flushes does not tell which was the mistake.
  if (Number(database) < 0 || kind === 'drop') return { cells, foreign: countOf(cells) - count };
  return { cells: cellsOfSessions(cells, [database]), sessions: [database] };
}
