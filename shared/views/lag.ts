// How far every replica and member is behind, or why there is no figure: never a guess, never a huge number for a server that is down.

import { isStillInTopology } from '../model/health.ts';
import type { FleetState } from '../model/fleet.ts';
import { isBehind, LAG_ALERT_MS } from '../readings/reading.ts';
import type { Text } from '../text.ts';
import { MONGO_COLUMNS, mongoMemberRows, type MongoMemberRow } from './mongo/members.ts';
import { LAG_ROW_COLUMNS, redisNodeRows, type RedisLagRow } from './redis/nodes.ts';
import { failoverReadinessRows } from './redis/readiness.ts';
import { mostLaggingReplica, withLagLowerBound } from './servers.ts';
import { pickColumns, viewText } from './view.ts';

/** `runs`: of all profiles. They tell when a failover was last practised. */
export function lagView(fleet: FleetState, runs?: Parameters<typeof failoverReadinessRows>[1]) {
  const servers = redisNodeRows(fleet).filter(isStillInTopology);
  return {
    atMs: fleet.clock.atMs,
    redis: servers.filter(({ role }) => role === 'replica'),
    mongo: mongoMemberRows(fleet).filter(isStillInTopology),
    readiness: failoverReadinessRows(fleet, runs),
    /** The replicas with their primaries. */
    servers,
  };
}

export const REDIS_LAG_COLUMNS = pickColumns(LAG_ROW_COLUMNS, 'server', 'role', 'primary', 'lagBytes', 'lagMs');
export const MONGO_LAG_COLUMNS = pickColumns(MONGO_COLUMNS, 'server', 'role', 'follows', 'lagMs');

export function lagSummary({
  redis,
  mongo,
}: {
  readonly redis: readonly RedisLagRow[];
  readonly mongo: readonly MongoMemberRow[];
}): Text {
  const worst = mostLaggingReplica([...redis, ...mongo]);
  if (worst === null) return viewText('lag.none');
  const values = { server: worst.server, lag: withLagLowerBound(worst).lagMs ?? 0, limit: LAG_ALERT_MS };
  if (worst.lagMs === null) return viewText('lag.behindAtLeast', values);
  if (isBehind(worst)) return viewText('lag.behind', values);
  const hasNoFigure = ({ role, lagMs }: RedisLagRow | MongoMemberRow): boolean =>
    role !== 'primary' && role !== 'arbiter' && lagMs === null;
  return viewText(redis.some(hasNoFigure) || mongo.some(hasNoFigure) ? 'lag.fineOfKnown' : 'lag.fine', values);
}
