// A write counts as saved only while a full backup leads to it. The RPO and the status of continuous backup ask here.

import type { DatabaseKind } from '../../../shared/backups/annotations.ts';
import { clusterTimeToMs, maxClusterTime } from '../../../shared/backups/moment.ts';
import type { BackupCatalogue } from '../catalogue.ts';
import { readMongoPitrCoverage } from './read-coverage.ts';
import { readRedisHistory } from '../redis/stream/read-stream.ts';

/**
 * `savedMs`: up to when the follower says that it has saved. Returns that, unless the planner cannot reach the newest slice: a slice or a
 * full backup has gone, or a command cannot be replayed. Null if no time can be restored.
 */
export async function restorableUpToMs(
  backups: BackupCatalogue,
  source: string,
  database: DatabaseKind,
  savedMs: number | null,
): Promise<number | null> {
  if (savedMs === null) return null;
  const readEnd = database === 'mongo' ? oplogEndMs : streamEndMs;
  if (((await readEnd(backups, source)) ?? 0) >= savedMs) return savedMs;
  // The listings of a bucket are remembered, and may be of different times.
  for (const catalogue of [backups, backups.oplog, backups.stream]) catalogue.expire();
  const endMs = await readEnd(backups, source);
  return endMs === null ? null : Math.min(savedMs, endMs);
}

/** Infinity if the newest slice is reached. */
async function oplogEndMs(backups: BackupCatalogue, source: string): Promise<number | null> {
  const { spans, cutOff } = await readMongoPitrCoverage(backups, source);
  if (spans.length === 0) return null;
  return cutOff ? clusterTimeToMs(spans.map(({ to }) => to).reduce(maxClusterTime)) : Infinity;
}

async function streamEndMs(backups: BackupCatalogue, source: string): Promise<number | null> {
  const {
    redis: { reaches },
    redisSlices: slices,
  } = await readRedisHistory(backups, source);
  if (reaches.length === 0) return null;
  const endMs = reaches.reduce((latest, { toMs }) => Math.max(latest, toMs), 0);
  return slices.some(({ upToMs }) => upToMs > endMs) ? endMs : Infinity;
}
