// Lists what the stores hold of each connection, for whoever has the stores and nothing else.

import { DATABASE_KINDS, type DatabaseKind } from '../../../shared/backups/marks.ts';
import { maxClusterTime } from '../../../shared/backups/moment.ts';
import type { BackupSet } from '../../../shared/model/backup.ts';
import type { OplogCoverage } from '../../../shared/model/coverage.ts';
import type { RedisPitrCoverage } from '../../../shared/model/redis-coverage.ts';
import type { BackedUpDeployment } from '../../../shared/model/timeline.ts';
import { mongoTimelineCoverage, redisTimelineCoverage } from '../../../shared/timeline/lanes.ts';
import type { BackupCatalogue } from '../catalogue.ts';
import { readMongoPitrCoverage } from '../read-coverage.ts';
import { readRedisPitrCoverage } from '../redis/stream/read-stream.ts';

/** `target`: the databases of the connection that they would be restored into. */
export async function listBackedUpDeployments(
  backups: BackupCatalogue,
  target: readonly DatabaseKind[],
): Promise<readonly BackedUpDeployment[]> {
  const deployments: BackedUpDeployment[] = [];
  for (const [id, sets] of Map.groupBy(await backups.list(), ({ profileId }) => profileId)) {
    const [mongo, redis] = await Promise.all([readMongoPitrCoverage(backups, id), readRedisPitrCoverage(backups, id)]);
    const { id: newest, finishedMs, isEncrypted, keyId } = sets[0]!;
    deployments.push({
      id,
      servers: [...new Set(DATABASE_KINDS.flatMap((side) => sets.find((set) => set[side] !== null)?.sources ?? []))],
      backups: sets.length,
      newest: { id: newest, finishedMs, isEncrypted, keyId },
      lanes: [mongoTimelineCoverage(mongo), redisTimelineCoverage(redis)].filter(({ spans }) => spans.length > 0),
      restore: { from: id, ...lastState(sets, target, mongo, redis) },
    });
  }
  return deployments;
}

/** A database whose writes were not saved comes from its newest full backup. `sets`: newest first. */
function lastState(
  sets: readonly BackupSet[],
  target: readonly DatabaseKind[],
  mongo: OplogCoverage,
  redis: RedisPitrCoverage,
): Readonly<Record<string, string>> {
  const [lastMongo, lastRedis] = DATABASE_KINDS.map((side) =>
    sets.find((set) => set[side] !== null && target.includes(side)),
  );
  const until = mongo.spans.length === 0 ? undefined : mongo.spans.map(({ to }) => to).reduce(maxClusterTime);
  const savedMs = redis.spans.at(-1)?.toMs ?? 0;
  const redisUntil = lastRedis && savedMs >= lastRedis.startedMs ? new Date(savedMs).toISOString() : undefined;
  if (lastMongo === undefined)
    return { what: 'redis', ...(redisUntil ? { until: redisUntil } : { set: (lastRedis ?? sets[0]!).id }) };
  const ofMongo = until === undefined ? { set: lastMongo.id } : { until };
  if (redisUntil) return { what: 'all', mode: 'in-place', ...ofMongo, redisUntil };
  // Redis is restored as the backup holds it, which MongoDB's replay begins at.
  const withRedis = lastMongo === lastRedis && savedMs === 0;
  const named = withRedis && { set: lastMongo.id, ...(until && { collections: '*' }) };
  return { what: withRedis ? 'all' : 'mongo', mode: 'in-place', ...named, ...ofMongo };
}
