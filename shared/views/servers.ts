// What is told alike of a node of Redis and of a member of MongoDB: how it is, and how far it is behind or why that is not known.

import type { FleetPollTick } from '../model/fleet.ts';
import type { Health } from '../model/health.ts';
import type { RedisNode } from '../model/redis.ts';
import { isBehind, lagBeyondDelayMs } from '../readings/reading.ts';
import { roundedAge } from '../text.ts';
import { healthToColourTone, viewText, type ViewColumn } from './view.ts';

/** Why a server has no lag to show, as `--json` says it. */
export const LAG_UNAVAILABLE_REASONS = [
  'primary',
  'arbiter',
  'down',
  'late',
  'unread',
  'gone',
  'loading',
  'syncing',
  'link-down',
  'no-primary',
  'not-replicating',
  'unknown',
] as const;
export type LagUnavailableReason = (typeof LAG_UNAVAILABLE_REASONS)[number];

interface ServerRow {
  readonly health: Health;
  /** How it stands, as far as is known. */
  readonly standing: RedisNode['presence'];
  readonly loadingMs?: number | null;
  readonly lagMs: number | null;
  /** A replica has it if its lag is not known, but is known to be past the alert. */
  readonly leastLagMs?: number | null;
  /** Of a member that is to follow late. */
  readonly delaySeconds?: number;
  /** Null exactly where `lagMs` is not. */
  readonly noFigure: LagUnavailableReason | null;
  /** Since it was last seen; null where it never was. */
  readonly silentMs: number | null;
}

export function msSinceLastSeen(
  { lastSeenMs }: { readonly lastSeenMs: number },
  { atMs }: FleetPollTick,
): number | null {
  return lastSeenMs === 0 ? null : roundedAge(atMs - lastSeenMs);
}

export const SERVER_HEALTH_COLUMN: ViewColumn<ServerRow> = {
  title: 'health',
  value: ({ health, standing, loadingMs = null }) =>
    viewText(
      standing === 'live' && loadingMs === null
        ? `health.${health}`
        : `condition.${standing === 'live' ? 'loading' : standing}`,
    ),
  tone: ({ health }) => healthToColourTone(health),
};

export const REPLICATION_LAG_COLUMN: ViewColumn<ServerRow> = {
  title: 'lag',
  as: 'ms',
  value: ({ lagMs, leastLagMs = null, noFigure, silentMs }) => {
    if (lagMs !== null) return lagMs;
    if (leastLagMs !== null) return viewText('lag.atLeast', { lag: leastLagMs });
    const reason = viewText(`condition.${noFigure ?? 'unknown'}`);
    const isSilent = silentMs !== null && (noFigure === 'down' || noFigure === 'late');
    return isSilent ? [reason, viewText('lastSeen', { age: silentMs })] : reason;
  },
  tone: (row) => (isBehind(withLagLowerBound(row)) ? 'attention' : row.lagMs === null ? 'muted' : undefined),
};

type Follower = Pick<ServerRow, 'lagMs' | 'leastLagMs' | 'delaySeconds'>;

/** Returns the same follower with the lag that it surely has. */
export function withLagLowerBound(row: Follower): Follower {
  return row.lagMs === null ? { lagMs: row.leastLagMs ?? null } : row;
}

/** The one that is furthest behind where it should be, of those whose lag is known at least in part. */
export function mostLaggingReplica<Row extends Follower>(rows: readonly Row[]): Row | null {
  let worst: { readonly row: Row | null; readonly lateMs: number } = { row: null, lateMs: -1 };
  for (const row of rows) {
    const lateMs = lagBeyondDelayMs(withLagLowerBound(row)) ?? -1;
    if (lateMs > worst.lateMs) worst = { row, lateMs };
  }
  return worst.row;
}
