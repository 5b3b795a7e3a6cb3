// Finds the newest backup of each database, for the checks of runbooks and for `backup.verify`.

import { isBackupOf, type BackupSet } from '../../../shared/model/backup.ts';
import { redisReading } from '../../steps/shared-reading.ts';
import type { ReplayContext } from '../context.ts';
import { AppError } from '../../../shared/errors.ts';
import { DATABASE_KINDS } from '../../../shared/backups/annotations.ts';
import { countsFor } from '../../../shared/backups/stores/own-sets.ts';

export interface NewestBackups {
  readonly sets: readonly BackupSet[];
  /** The database that has no such set. */
  readonly lacking?: 'all' | 'mongo' | 'redis';
  /** Redis needs a backup and has never had one. `sets` are then those of MongoDB. */
  readonly isRedisLeftOut?: true;
}

/** The newest set of each database that `counts`: a backup of Redis says nothing of MongoDB. */
export async function readNewestBackups(
  context: ReplayContext,
  counts: (set: BackupSet) => boolean,
): Promise<NewestBackups> {
  // A check that passes lets a runbook change the servers, so a backup that is only presumed to be theirs does not count.
  const all = (await context.backups.list()).filter(
    (set) => countsFor(set, context.profile.id) && set.ownership === 'own',
  );
  const counted = all.filter(counts);
  if (counted.length === 0) return { sets: [], lacking: 'all' };
  const [mongo, redis] = DATABASE_KINDS.map((database) => counted.find((set) => isBackupOf(set, database)));
  if (context.mongo === null && context.redis === null) return { sets: counted.slice(0, 1) };
  const needsRedis = context.mongo === null || (redis !== mongo && (await keepsRedisKeys(context)));
  // A runbook may back up only MongoDB and then check the age, so this shows in the state alone.
  if (mongo && needsRedis && all.every((set) => set.redis === null)) return { sets: [mongo], isRedisLeftOut: true };
  const lacking = context.mongo !== null && !mongo ? 'mongo' : needsRedis && !redis ? 'redis' : null;
  if (lacking) return { sets: [], lacking };
  return { sets: [...new Set([...(context.mongo === null ? [] : [mongo!]), ...(needsRedis ? [redis!] : [])])] };
}

/** Beside MongoDB, a Redis that may evict any key is a cache, and may go without backups. One that cannot be read may be none. */
async function keepsRedisKeys(context: ReplayContext): Promise<boolean> {
  if (context.redis === null) return false;
  const reading = await redisReading(context).catch((error: unknown) => {
    if (error instanceof AppError) return null;
    throw error;
  });
  return (
    reading === null ||
    Object.values(reading.nodes).some(
      ({ maxMemoryPolicy }) => maxMemoryPolicy && !maxMemoryPolicy.startsWith('allkeys-'),
    )
  );
}
