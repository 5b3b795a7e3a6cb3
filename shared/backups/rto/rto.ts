// Holds the time that a restore to the newest second would take against the RTO, and says when a full backup is due to keep it. Pure.

import type { ContinuousBackupDatabase, RtoStatus } from '../../model/continuous.ts';
import { sum } from './restore-time.ts';

export const RTO_LIMITS = { leastMs: 1000, mostMs: 30 * 24 * 3_600_000 } as const;
/** How often continuous backup asks whether a full backup is due. */
export const RTO_CHECK_INTERVAL_MS = 60_000;
/** A replay may take this many times as long as estimated. */
const MARGIN = 1.5;
const USELESS_BACKUP_REST_MS = 30 * 60_000;

export interface DatabaseRtoForecast {
  readonly side: ContinuousBackupDatabase;
  /** A restore right after a full backup. */
  readonly baseMs: number;
  /** What the writes since then add. */
  readonly replayMs: number;
  /** How fast that grows at the recent rate of writes, in milliseconds per millisecond. */
  readonly growth: number;
  /** How long the last full backup took, and when it ended. */
  readonly backupMs: number;
  readonly finishedMs: number;
  /** A restore would begin at an older backup, for example because the last one lacks a collection. */
  readonly isPassedOver?: boolean;
}

export interface RtoForecast {
  readonly objectiveMs: number | null;
  /** A restore takes the databases one after the other. Null if the time of one of them is unknown. */
  readonly sides: readonly DatabaseRtoForecast[] | null;
}

export function rtoStatus({ objectiveMs, sides: databases }: RtoForecast): RtoStatus {
  if (databases === null) return { objectiveMs, estimateMs: null, leastMs: null, state: 'unknown' };
  const estimateMs = Math.round(sum(databases.map(({ baseMs, replayMs }) => baseMs + replayMs)));
  // Writes pile up during one backup, the rest after it, and the next backup.
  const leastMs = Math.round(
    sum(databases.map((each) => each.baseMs + each.growth * (3 * each.backupMs + RTO_CHECK_INTERVAL_MS))),
  );
  const figures = { objectiveMs, estimateMs, leastMs };
  if (objectiveMs === null) return { ...figures, state: 'not-set' };
  return { ...figures, state: leastMs > objectiveMs ? 'unreachable' : estimateMs > objectiveMs ? 'exceeded' : 'met' };
}

/** Never where a backup cannot help. After each one the servers rest for as long as it took. */
export function isBackupDueForRto(
  { objectiveMs, sides: databases }: RtoForecast,
  database: ContinuousBackupDatabase,
  nowMs: number,
): boolean {
  const own = databases?.find((each) => each.side === database);
  if (objectiveMs === null || !databases || !own || own.replayMs === 0) return false;
  const roomMs = objectiveMs - sum(databases.map(({ baseMs }) => baseMs));
  const restMs = Math.max(own.backupMs, own.isPassedOver ? USELESS_BACKUP_REST_MS : 0);
  if (roomMs <= 0 || nowMs - own.finishedMs < restMs) return false;
  // Until a backup has ended that begins at the next check and, at low priority, takes twice as long as the last.
  const leadMs = RTO_CHECK_INTERVAL_MS + 2 * own.backupMs;
  const replayThen = ({ replayMs, growth }: DatabaseRtoForecast): number => replayMs + growth * leadMs;
  const allMs = sum(databases.map(replayThen));
  return allMs * MARGIN >= roomMs && replayThen(own) >= allMs / 3;
}
